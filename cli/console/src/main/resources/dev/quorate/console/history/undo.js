// The dialog that previews what a change has deleted or overwritten, or a whole subtree before it, and brings it back.
import { ref, shallowRef, watch } from '/lib/vue.js';
import { call } from '../core/api.js';
import { component, el } from '../core/dom.js';
import { about, announce, warnings } from '../core/store.js';
import { useJustChanged, useTask, useWrite } from '../core/task.js';
import { count, dateTime, duration, number, sentence, time } from '../logic/format.js';
import { lineage } from '../logic/paths.js';
import { checkbox, select } from '../widgets/controls.js';
import { dialog } from '../widgets/dialog.js';
import { awaited, blank, deniedNotice, failureNotice, notice, progress } from '../widgets/states.js';
import { writesTable } from './writes.js';
/** @import { CallOptions } from '../core/api.js' */
/** @import { Change, UndoPreview } from '../core/types.js' */

/** @typedef {{ change: Change, onClose: () => void, onDone: () => void }} UndoProps */

/** @type {Partial<Record<Change['kind'], string>>} */
const PARTS = { SET_DATA: 'data', SET_ACL: 'ACL' };

/**
 * A preview reads only as far back as its change, so the list may know more of what came before.
 * @param {Change} listed @param {Change} previewed @returns {Change}
 */
const merged = (listed, previewed) => ({
  ...previewed,
  earlier:
    !listed.cut && (listed.earlier?.znodes ?? 0) > (previewed.earlier?.znodes ?? 0)
      ? listed.earlier
      : previewed.earlier,
  otherSession: previewed.otherSession ?? listed.otherSession,
});

/** Says why the undo of a delete may restore too little, or too much. @param {Change} change @param {boolean} withEarlier */
function doubts({ cut, slow, earlier, otherSession, firstTimeMs, timeMs }, withEarlier) {
  return [
    (cut || (withEarlier && earlier?.cut)) &&
      notice(
        'warn',
        el('b', 'This may be only a part of the delete. '),
        'It may have begun before the retained log. Only a backup has what was deleted then.',
      ),
    otherSession &&
      notice(
        'warn',
        el('b', `Session ${otherSession} also deleted znodes there, just before or at the same time. `),
        'They are in rows of their own, which this undo leaves out.',
      ),
    slow &&
      notice(
        'warn',
        el('b', `These deletes took ${duration(timeMs - firstTimeMs)}. `),
        'The log cannot tell a slow recursive delete from routine deletes before one, such as those of finished jobs. ',
        'Check the times in the list. To leave out the first deletes, run ',
        el('code', 'quorate backup --at'),
        ' with a time after them, and restore from that backup.',
      ),
  ];
}

/** @param {UndoPreview['counts']} counts */
function tally({ missing, changed, unchanged, ephemerals, unreadable, counterSteps }) {
  /** @param {number} value @param {string} label */
  const figure = (value, label) => el('.figure', el('b', number(value)), el('span.muted', label));
  return el(
    '.tally',
    figure(missing, 'missing'),
    figure(changed, 'changed since'),
    figure(unchanged, 'unchanged'),
    figure(ephemerals, 'ephemeral, skipped'),
    unreadable > 0 && figure(unreadable, 'not compared'),
    counterSteps > 0 && figure(counterSteps, counterSteps === 1 ? 'counter step' : 'counter steps'),
  );
}

export const undoDialog = component(
  ['change', 'onClose', 'onDone'],
  (/** @type {UndoProps} */ { change: listed, onClose, onDone }) => {
    const change = shallowRef(listed);
    /** Empty for only what the change has deleted or overwritten. */
    const subtree = ref('');
    const withEarlier = ref(false);
    const overwrite = ref(!listed.kind.startsWith('DELETE'));

    /** Returns the start of the change, or of the earlier deletes if they are included. */
    function start() {
      const { undoZxid, firstTimeMs, cut, earlier } = change.value;
      return withEarlier.value && earlier ? earlier : { undoZxid, timeMs: firstTimeMs, cut };
    }

    /** @param {CallOptions} options */
    async function fetchPreview(options) {
      const { undoZxid: zxid, timeMs, cut } = start();
      if (subtree.value) return call('preview-subtree', { path: subtree.value, zxid, timeMs }, options);
      const choice = { id: listed.id, session: listed.author.session, withEarlier: withEarlier.value };
      const result = await call('preview-undo', { ...choice, fromMs: cut ? 0 : timeMs }, options);
      if (result.change) change.value = withEarlier.value ? result.change : merged(change.value, result.change);
      return result;
    }

    const preview = useTask(fetchPreview);
    const undo = useWrite(
      () => `The undo of ${subtree.value || change.value.path}`,
      (options, job) => call('undo', { plan: preview.result?.plan ?? '', overwrite: overwrite.value, job }, options),
      true,
    );
    const justRevised = useJustChanged(() => undo.failure && preview.result);
    watch([subtree, withEarlier], preview.restart, { immediate: true });

    async function run() {
      const done = await undo.run();
      if (done) {
        const restored = count(done.created + done.overwritten, 'znode');
        announce(`Restored ${restored}`);
        if (done.remarks.length > 0) warnings.set(listed.id, done.remarks.map(sentence).join(' '));
        onDone();
        onClose();
      } else if (undo.failure) {
        preview.restart();
      }
    }

    /** @param {UndoPreview} result */
    function effects({ counts, writes, counters, denied, justDeleted }) {
      const { missing, changed, unchanged, unreadable, counterSteps } = counts;
      const notCompared = deniedNotice(
        `${count(unreadable, 'znode')} could not be compared, and may be missing or changed.`,
        denied,
      );
      if (unreadable > 0 && missing + changed + unchanged === 0) return notCompared;
      const parts = (!subtree.value && PARTS[listed.kind]) || 'data and ACL';
      return [
        doubts(change.value, withEarlier.value),
        justDeleted > 0 &&
          notice(
            'warn',
            el('b', `This state lacks what was deleted there in the minute before: ${count(justDeleted, 'znode')}. `),
            'If that was the start of a recursive delete, undo its own row.',
          ),
        notCompared,
        tally(counts),
        writes.length > 0
          ? writesTable({ writes, overwrite: overwrite.value })
          : unreadable + counterSteps === 0 &&
            blank('check', 'Nothing to bring back', 'These znodes already have this state.'),
        missing + changed > writes.length && el('p.muted', `The list has the first ${number(writes.length)} znodes.`),
        changed > 0 &&
          checkbox(
            `Give the ${count(changed, 'changed znode')} the earlier ${parts}`,
            overwrite.value,
            (next) => (overwrite.value = next),
          ),
        counters.map((remark) => notice('plain', sentence(remark))),
        el('p.muted', 'The undo deletes nothing. Restored znodes get new zxids and versions, and fire watches.'),
        !about.value?.allowWrites &&
          notice(
            'plain',
            'The console is read-only. To restore this, start it with ',
            el('code', '--allow-writes'),
            '.',
          ),
      ];
    }

    function choices() {
      const { path, kind, earlier } = change.value;
      /** @type {[string, string][]} */
      const subtrees = lineage(path).map((each) => [each, `All of ${each}, as it was before`]);
      return el(
        'fieldset.stack',
        { disabled: undo.running },
        el(
          'label.row',
          'Restore',
          select(
            'Restore',
            [['', `What this change ${kind.startsWith('DELETE') ? 'deleted' : 'overwrote'}`], ...subtrees.reverse()],
            subtree.value,
            (next) => (subtree.value = next),
          ),
          subtree.value && el('span.muted', `as of zxid ${start().undoZxid}`),
        ),
        earlier &&
          notice(
            'warn',
            el('b', `This session deleted ${count(earlier.znodes, 'more znode')} in ${earlier.path} earlier, `),
            `since ${time(earlier.timeMs)}. They may be the start of the same recursive delete, or ordinary work.`,
            checkbox('Include the earlier deletes', withEarlier.value, (next) => (withEarlier.value = next)),
          ),
      );
    }

    return () => {
      const title = `Undo the change of ${change.value.path} that began at ${dateTime(start().timeMs)}`;
      const counts = preview.result?.counts;
      const znodes = counts ? counts.missing + (overwrite.value ? counts.changed : 0) : 0;
      const action = {
        label: znodes ? `Restore ${count(znodes, 'znode')}` : counts?.counterSteps ? 'Advance the counters' : 'Restore',
        run,
        danger: overwrite.value,
        revised: Boolean(undo.failure),
        disabled: !(znodes || counts?.counterSteps) || justRevised.value || !about.value?.allowWrites,
      };
      return dialog(
        { title, onClose, writing: undo.running, stop: undo.cancel, action },
        choices(),
        undo.running ? progress(undo) : [failureNotice(undo.failure), awaited(preview, effects)],
      );
    };
  },
);
