// The dialog of an undo. A row proposes a selection of changes, which the user sees, can change, and then takes back.
import { reactive, ref, shallowRef, watch } from '/lib/vue.js';
import { call } from '../core/api.js';
import { component, el } from '../core/dom.js';
import { about, announce, warnings } from '../core/store.js';
import { useJustChanged, useTask, useWrite } from '../core/task.js';
import { count, dateTime, number, sentence, time } from '../logic/format.js';
import { commonAncestor } from '../logic/paths.js';
import { moved, proposal, tallyOf, unselectedLosses } from '../logic/selection.js';
import { button, checkbox } from '../widgets/controls.js';
import { dialog } from '../widgets/dialog.js';
import { awaited, deniedNotice, failureNotice, notice, progress } from '../widgets/states.js';
import { figures, leftCount, leftLists, summary } from './account.js';
import { boundaryList, selectionFields } from './boundaries.js';
import { writesTable } from './writes.js';
/** @import { VNodeChild } from '/lib/vue.js' */
/** @import { Change, UndoPreview, UndoResult, UndoSelection } from '../core/types.js' */

/** @typedef {{ change: Change, onClose: () => void, onDone: () => void }} UndoProps */

/** The preview counts the changes up to this far beyond a boundary. */
const MARGIN_MS = 60_000;

/**
 * Says where the selection may lack a part of the accident.
 * @param {Change} row @param {UndoSelection} selection @param {UndoPreview} preview @param {(next: UndoSelection) => unknown} onSelect
 */
function omissions({ earlier }, selection, { nearby, logStartMs }, onSelect) {
  /** @param {UndoSelection} wider @param {VNodeChild[]} text */
  const offer = (wider, ...text) =>
    notice(
      'warn',
      el(
        '.with-action',
        el('span', ...text),
        button('Select them too', () => onSelect(wider)),
      ),
    );
  const inside = unselectedLosses(selection, nearby, 'PATH_AND_SESSION');
  const outside = unselectedLosses(selection, nearby, 'SESSION');
  /** @param {number} changes */
  const losses = (changes) =>
    `${selection.session ? 'This session' : 'Clients'} made ${count(changes, 'more delete or overwrite', 'more deletes or overwrites')}`;
  const doubt =
    'They are not selected, and may be a part of the same accident, or ordinary work such as finished jobs.';
  return [
    inside && offer(inside.wider, el('b', `${losses(inside.changes)} in ${selection.path} within a minute. `), doubt),
    outside &&
      offer(
        outside.wider,
        el('b', `${losses(outside.changes)} outside ${selection.path} within a minute. `),
        `They are not selected. Selecting them widens the path to ${outside.wider.path}.`,
      ),
    // The list has read further back than the preview does.
    earlier &&
      earlier.timeMs < selection.first.timeMs - MARGIN_MS &&
      offer(
        {
          ...moved(selection, 'first', { id: '', timeMs: earlier.timeMs }),
          path: commonAncestor(selection.path, earlier.path),
        },
        el('b', `This session has deleted znodes in ${earlier.path} since ${time(earlier.timeMs)}. `),
        doubt,
      ),
    logStartMs !== null &&
      notice(
        'warn',
        el('b', `The retained log starts only at ${dateTime(logStartMs)}, so the accident may have begun before it. `),
        'Only a backup has what was changed then.',
      ),
  ];
}

/** @param {UndoResult} result */
const resultView = ({ account, failure, remarks }) => [
  failure && notice('bad', sentence(failure)),
  figures(account.counts, 'restored'),
  leftLists(account),
  remarks.map((remark) => notice('plain', sentence(remark))),
];

export const undoDialog = component(
  ['change', 'onClose', 'onDone'],
  (/** @type {UndoProps} */ { change: row, onClose, onDone }) => {
    const proposed = proposal(row);
    const selection = shallowRef(proposed);
    const typing = ref(false);
    /** The znodes that the user restores although they have changed since. Each preview starts without them. */
    const include = reactive({ all: false, paths: /** @type {Set<string>} */ (new Set()) });
    /** Set if the undo was no full success. */
    const result = shallowRef(/** @type {UndoResult | null} */ (null));

    const preview = useTask((options) => {
      Object.assign(include, { all: false, paths: new Set() });
      return call('preview-undo', selection.value, options);
    });
    const undo = useWrite(
      () => `The undo in ${selection.value.path}`,
      (options, job) => {
        const plan = preview.result?.plan ?? '';
        return call('undo', { plan, include: [...include.paths], includeAll: include.all, job }, options);
      },
      true,
      ({ account, failure }) => [summary(account), failure].filter(Boolean).join('. '),
    );
    // A repeated click must neither dismiss a result nor confirm another preview.
    const repeated = ref(false);
    const justRevised = useJustChanged(() => result.value ?? (repeated.value && preview.result));
    watch(selection, preview.restart, { immediate: true });
    /** @param {UndoSelection} next */
    const onSelect = (next) => (selection.value = next);

    function previewAgain() {
      result.value = null;
      repeated.value = true;
      // An end that lay in the future would now take in the writes that the undo has skipped.
      const last = preview.result && tallyOf(preview.result.nearby, 'BETWEEN', 'PATH_AND_SESSION')?.all.last;
      if (last && !selection.value.last.id) onSelect(moved(selection.value, 'last', last));
      else preview.restart();
    }

    async function run() {
      const done = await undo.run();
      if (!done) return undo.failure && previewAgain();
      onDone();
      if (done.failure || leftCount(done.account) > 0) return (result.value = done);
      announce(summary(done.account));
      if (done.remarks.length > 0) warnings.set(row.id, done.remarks.map(sentence).join(' '));
      return onClose();
    }

    /** @param {UndoPreview} shown */
    const includedCount = ({ account }) => (include.all ? account.counts.CHANGED_SINCE : include.paths.size);

    /** @param {UndoPreview} shown */
    function writes(shown) {
      const { RESTORED: planned, CHANGED_SINCE: changed } = shown.account.counts;
      const listed = shown.writes.filter((write) => write.changedSince).map((write) => write.path);
      /** @param {string} path @param {boolean} included */
      function onInclude(path, included) {
        if (include.all) Object.assign(include, { all: false, paths: new Set(listed) });
        include.paths[included ? 'add' : 'delete'](path);
      }
      return [
        shown.writes.length > 0 &&
          writesTable({
            writes: shown.writes,
            isIncluded: (path) => include.all || include.paths.has(path),
            onInclude,
          }),
        planned + changed > shown.writes.length &&
          el('p.muted', `The list has ${number(shown.writes.length)} of these ${count(planned + changed, 'znode')}.`),
      ];
    }

    /** @param {UndoPreview} shown */
    function changedSince(shown) {
      const changed = shown.account.counts.CHANGED_SINCE;
      const label =
        changed === 1 ? 'Include it, and lose that change' : `Include all ${number(changed)}, and lose those changes`;
      return (
        changed > 0 &&
        notice(
          'warn',
          el(
            'b',
            `${count(changed, 'znode')} changed again outside the selection${changed === 1 ? ':' : ', such as'} ${shown.writes[0]?.path}. `,
          ),
          'The undo leaves such a znode alone, unless you include it. The list of znodes below starts with them.',
          checkbox(label, includedCount(shown) === changed, (all) => Object.assign(include, { all, paths: new Set() })),
        )
      );
    }

    /** @param {UndoPreview} shown */
    function previewView(shown) {
      const { account, nearby, counterSteps } = shown;
      const { counts } = account;
      const changes = tallyOf(nearby, 'BETWEEN', 'PATH_AND_SESSION')?.all.changes ?? 0;
      const included = includedCount(shown);
      const idle = counts.RESTORED + leftCount(account) + counterSteps === 0;
      return [
        omissions(row, selection.value, shown, onSelect),
        selection.value === proposed &&
          changes > row.znodes &&
          notice(
            'warn',
            el('b', `The row has ${count(row.znodes, 'change')}. `),
            `The selection also has the ${number(changes - row.znodes)} that its session made between them.`,
          ),
        figures(
          { ...counts, RESTORED: counts.RESTORED + included, CHANGED_SINCE: counts.CHANGED_SINCE - included },
          'to restore',
          counterSteps,
        ),
        changedSince(shown),
        deniedNotice(
          `${count(counts.UNREADABLE, 'znode')} could not be compared, and may be missing or changed.`,
          shown.denied,
        ),
        idle &&
          notice(
            'plain',
            el('b', 'Nothing to bring back. '),
            counts.ALREADY_RIGHT > 0
              ? 'The selected znodes already have that state.'
              : 'No persistent znode is selected.',
          ),
        !about.value?.allowWrites &&
          notice(
            'plain',
            'The console is read-only. To restore this, start it with ',
            el('code', '--allow-writes'),
            '.',
          ),
        el(
          'div',
          el('h3', 'Selected changes'),
          el(
            'p.muted',
            'Check where the accident starts and ends. If it was a deploy, widen the path above, and choose all sessions if it used several.',
          ),
        ),
        boundaryList({ nearby, selection: selection.value, onSelect }),
        !idle && el('h3', 'Each znode returns to its state before its first selected change'),
        writes(shown),
        leftLists(account, ['CHANGED_SINCE']),
        shown.counters.map((remark) => notice('plain', sentence(remark))),
        el('p.muted', 'The undo deletes nothing. Restored znodes get new zxids and versions, and fire watches.'),
      ];
    }

    /** @param {UndoResult} done */
    function resultDialog(done) {
      const left = leftCount(done.account);
      const state =
        left > 0 ? `${count(left, 'znode')} ${left === 1 ? 'is' : 'are'} not as before` : 'a step has failed';
      const title = `The undo in ${selection.value.path} is incomplete: ${done.account.counts.UNKNOWN > 0 ? 'its outcome is unknown' : state}`;
      const again = button('Preview again', previewAgain, { icon: 'refresh', disabled: justRevised.value });
      return dialog(
        { title, onClose, wide: true },
        el('.stack', { role: 'status' }, resultView(done)),
        el('div', again),
      );
    }

    return () => {
      if (result.value) return resultDialog(result.value);
      const shown = preview.result;
      const znodes = shown ? shown.account.counts.RESTORED + includedCount(shown) : 0;
      const action = {
        label: znodes ? `Restore ${count(znodes, 'znode')}` : shown?.counterSteps ? 'Advance the counters' : 'Restore',
        run,
        danger: Boolean(
          shown && (includedCount(shown) > 0 || shown.writes.some((write) => !write.missing && !write.changedSince)),
        ),
        revised: repeated.value,
        disabled: !(znodes || shown?.counterSteps) || typing.value || justRevised.value || !about.value?.allowWrites,
      };
      return dialog(
        {
          title: `Undo changes in ${selection.value.path}`,
          onClose,
          wide: true,
          writing: undo.running,
          stop: undo.cancel,
          action,
        },
        selectionFields({
          row,
          selection: selection.value,
          onSelect,
          onTyping: (next) => (typing.value = next),
          disabled: undo.running,
        }),
        undo.running ? progress(undo) : [failureNotice(undo.failure), awaited(preview, previewView)],
      );
    };
  },
);
