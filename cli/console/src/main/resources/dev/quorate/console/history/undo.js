// The dialog that previews a subtree as it was before a change, and brings it back.
import { ref, watch } from '/lib/vue.js';
import { call } from '../core/api.js';
import { component, el } from '../core/dom.js';
import { about, announce } from '../core/store.js';
import { useJustChanged, useTask, useWrite } from '../core/task.js';
import { count, dateTime, number } from '../logic/format.js';
import { lineage } from '../logic/paths.js';
import { badge, checkbox, expandableRow, select, table } from '../widgets/controls.js';
import { dialog } from '../widgets/dialog.js';
import { awaited, blank, deniedNotice, failureNotice, notice, progress } from '../widgets/states.js';
import { valueDiff } from '../widgets/value.js';
/** @import { Change, Difference, UndoPreview } from '../core/types.js' */

/** @typedef {{ change: Change, onClose: () => void, onDone: () => void }} UndoProps */

const COLUMNS = [{ title: '', width: '36px' }, { title: 'Znode' }, { title: 'Effect', width: '150px' }];

export const undoDialog = component(
  ['change', 'onClose', 'onDone'],
  (/** @type {UndoProps} */ { change, onClose, onDone }) => {
    const zxid = change.undoZxid;
    const path = ref(change.path);
    const overwrite = ref(!change.kind.startsWith('DELETE'));
    const open = ref(change.path);
    const preview = useTask((options) => call('preview-undo', { path: path.value, zxid }, options));
    const undo = useWrite(
      () => `The undo of ${path.value}`,
      (options, job) =>
        call(
          'undo',
          { path: path.value, zxid, overwrite: overwrite.value, fingerprint: preview.result?.fingerprint ?? '', job },
          options,
        ),
      true,
    );
    const justRevised = useJustChanged(() => undo.failure && preview.result);
    watch(path, preview.restart, { immediate: true });

    async function run() {
      const done = await undo.run();
      if (done) {
        announce(`Restored ${count(done.created + done.overwritten, 'znode')}`);
        onDone();
        onClose();
      } else if (undo.failure) {
        preview.restart();
      }
    }

    /** @param {Difference} difference */
    const row = ({ path: znode, missing, otherAcl, past, present }) =>
      expandableRow(
        {
          key: znode,
          open: open.value === znode,
          onToggle: () => (open.value = open.value === znode ? '' : znode),
          details: () => valueDiff({ before: present, after: past }),
        },
        el('td.mono', { title: znode }, znode),
        el(
          'td',
          missing
            ? badge('create', 'good')
            : overwrite.value
              ? badge(otherAcl ? 'overwrite, with ACL' : 'overwrite', 'warn')
              : badge('keep as it is'),
        ),
      );

    /** @param {UndoPreview} result */
    function effects({ counts: { missing, changed, unchanged, ephemerals, unreadable }, differences, denied }) {
      const tally = /** @type {const} */ ([
        [missing, 'missing'],
        [changed, 'changed since'],
        [unchanged, 'unchanged'],
        [ephemerals, 'ephemeral, skipped'],
        [unreadable, 'not compared'],
      ]);
      const notCompared = deniedNotice(
        `${count(unreadable, 'znode')} could not be compared, and may be missing or changed.`,
        denied,
      );
      if (unreadable > 0 && missing + changed + unchanged === 0) return notCompared;
      return [
        notCompared,
        el(
          '.tally',
          tally
            .filter(([value, label]) => value > 0 || label !== 'not compared')
            .map(([value, label]) => el('.figure', el('b', number(value)), el('span.muted', label))),
        ),
        differences.length > 0
          ? el('.listing', table(COLUMNS, differences.flatMap(row)))
          : unreadable === 0 && blank('check', 'Nothing to bring back', 'The subtree already has this state.'),
        missing + changed > differences.length &&
          el('p.muted', `The list has the first ${number(differences.length)} znodes.`),
        changed > 0 &&
          checkbox(
            `Give the ${count(changed, 'changed znode')} the earlier data and ACL`,
            overwrite.value,
            (next) => (overwrite.value = next),
          ),
        el(
          'p.muted',
          'Znodes that were created since stay. Restored znodes get new zxids and versions, and fire watches.',
        ),
        !about.value?.allowWrites &&
          notice(
            'plain',
            'The console is read-only. To restore this, start it with ',
            el('code', '--allow-writes'),
            '.',
          ),
      ];
    }

    return () => {
      const title = `Go back to before ${dateTime(change.timeMs)}`;
      const counts = preview.result?.counts;
      const znodes = counts ? counts.missing + (overwrite.value ? counts.changed : 0) : 0;
      const action = {
        label: znodes ? `Restore ${count(znodes, 'znode')}` : 'Restore',
        run,
        danger: overwrite.value,
        revised: Boolean(undo.failure),
        // After a failure, sequence counters may remain although no znode does.
        disabled: !(znodes || (counts && undo.failure)) || justRevised.value || !about.value?.allowWrites,
      };
      return dialog(
        { title, onClose, writing: undo.running, stop: undo.cancel, action },
        el(
          'fieldset',
          { disabled: undo.running },
          el(
            'label.row',
            'Subtree',
            select(
              'Subtree',
              lineage(change.path)
                .reverse()
                .map((each) => [each, each]),
              path.value,
              (next) => (path.value = next),
            ),
            el('span.muted', `as of zxid ${zxid}`),
          ),
        ),
        undo.running ? progress(undo) : [failureNotice(undo.failure), awaited(preview, effects)],
      );
    };
  },
);
