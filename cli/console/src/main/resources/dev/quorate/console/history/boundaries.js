// The fields of an undo's selection, and the list of the changes on both sides of its boundaries.
import { reactive, ref, watch } from '/lib/vue.js';
import { component, el, valueOf } from '../core/dom.js';
import { count, dateTime, duration, milliseconds, number, parseTime, time } from '../logic/format.js';
import { commonAncestor, lineage } from '../logic/paths.js';
import { including, moved, tallyOf } from '../logic/selection.js';
import { select } from '../widgets/controls.js';
import { kindBadge } from './kinds.js';
/** @import { Change, Entry, Nearby, Tally, UndoSelection, Zone } from '../core/types.js' */

/** @typedef {{ selection: UndoSelection, onSelect: (next: UndoSelection) => unknown }} SelectionProps */

/** For each side of a boundary, until the user asks for more. */
const SHOWN = 3;
const LONGEST_PAUSES = 3;

/** @param {string} label @param {() => unknown} onClick */
const link = (label, onClick) => el('button.link', { type: 'button', onClick: () => onClick() }, label);

/** @param {number} timeMs */
const exactTime = (timeMs) => time(timeMs) + milliseconds(timeMs);

export const selectionFields = component(
  ['row', 'selection', 'onSelect', 'onTyping', 'disabled'],
  (
    /** @type {SelectionProps & { row: Change, onTyping: (typing: boolean) => unknown, disabled: boolean }} */ props,
  ) => {
    /** What the user has typed, until it is a valid time that has moved the boundary. */
    const typed = reactive(/** @type {{ first?: string, last?: string }} */ ({}));
    const error = ref('');
    watch(
      () => props.selection,
      () => {
        Object.assign(typed, { first: undefined, last: undefined });
        error.value = '';
      },
    );
    watch(
      () => (typed.first ?? typed.last) !== undefined,
      (pending) => props.onTyping(pending),
    );

    /** @param {'first' | 'last'} side @param {string} label */
    function timeField(side, label) {
      const { timeMs } = props.selection[side];
      const shown = dateTime(timeMs) + milliseconds(timeMs);
      function apply() {
        const text = typed[side];
        if (text === undefined) return;
        const next = parseTime(text, timeMs, side === 'last');
        if (next === null) error.value = `Write the time as ${shown}. The date and the milliseconds are optional.`;
        else
          props.onSelect(
            text === shown ? { ...props.selection } : moved(props.selection, side, { id: '', timeMs: next }),
          );
      }
      /** Enter must not confirm the undo. @param {KeyboardEvent} event */
      function onKeydown(event) {
        if (event.key !== 'Enter') return;
        event.preventDefault();
        apply();
      }
      const onInput = (/** @type {Event} */ event) => (typed[side] = valueOf(event));
      return el(
        'label.field',
        label,
        el('input.mono', { value: typed[side] ?? shown, onInput, onBlur: apply, onKeydown }),
      );
    }

    return () => {
      const { row, selection, onSelect } = props;
      /** @type {[string, string][]} */
      const paths = lineage(row.path).map((each) => [each, each]);
      /** @type {[string, string][]} */
      const sessions = [
        [row.author.session, `Session ${row.author.session}`],
        ['', 'All sessions'],
      ];
      return [
        el(
          'fieldset.selection',
          { disabled: props.disabled },
          el(
            'label.field',
            'Changes in',
            select('Changes in', paths.reverse(), selection.path, (path) => onSelect({ ...selection, path })),
          ),
          el(
            'label.field',
            'Made by',
            select('Made by', sessions, selection.session, (session) => onSelect({ ...selection, session })),
          ),
          timeField('first', 'From'),
          timeField('last', 'Until'),
        ),
        error.value && el('p.attention', { role: 'alert' }, error.value),
      ];
    };
  },
);

/** @param {Tally} tally @param {UndoSelection} selection */
function describe({ scope, all }, { path, session }) {
  const own = scope === 'PATH_AND_SESSION' || scope === 'SESSION';
  const who = session ? (own ? ' by this session' : ' by other sessions') : '';
  const outside = `outside ${path}${all.top === '/' ? '' : `, in ${all.top}`}`;
  return `${count(all.changes, 'change')}${who} ${scope.startsWith('PATH') ? `in ${path}` : outside}`;
}

export const boundaryList = component(
  ['nearby', 'selection', 'onSelect'],
  (/** @type {SelectionProps & { nearby: Nearby }} */ props) => {
    const expanded = reactive(/** @type {Set<Zone>} */ (new Set()));
    /** @param {'first' | 'last'} side @param {Entry} entry */
    const move = (side, entry) => props.onSelect(moved(props.selection, side, entry));

    /** Counts what is not selected in a zone. @param {Zone} zone @param {string} title */
    function counts(zone, title) {
      const { nearby, selection, onSelect } = props;
      const tallies = nearby.tallies.filter(
        (each) => each.zone === zone && (zone !== 'BETWEEN' || each.scope !== 'PATH_AND_SESSION'),
      );
      if (tallies.length === 0 && zone === 'BETWEEN') return null;
      /** One click must not take everything that other clients did in the ensemble. @param {Tally} tally */
      const isOffered = ({ scope, all }) =>
        scope.startsWith('PATH') ||
        (scope === 'SESSION' && selection.session) ||
        commonAncestor(selection.path, all.top) !== '/';
      return el(
        'li.beyond',
        { key: zone },
        el('b', title),
        tallies.length === 0 && 'no changes',
        tallies.map((tally) =>
          el(
            'span',
            describe(tally, selection),
            ' ',
            isOffered(tally) && link('Select', () => onSelect(including(selection, tally))),
          ),
        ),
      );
    }

    return () => {
      const { before, head, tail, omitted, after } = props.nearby;
      const between = [...head, ...tail];
      const all = [...before, ...between, ...after];
      /** The time since the previous listed change, by id. */
      const pauses = new Map(all.slice(1).map((entry, i) => [entry.id, entry.timeMs - (all[i]?.timeMs ?? 0)]));
      if (omitted > 0) pauses.delete(tail[0]?.id ?? '');
      const longest = [...pauses]
        .filter(([, ms]) => ms > 0)
        .sort((one, other) => other[1] - one[1])
        .slice(0, LONGEST_PAUSES)
        .map(([id]) => id);

      /** @param {Entry} entry @param {Zone} zone */
      function line(entry, zone) {
        const { id, timeMs, kind, path, ephemeral, session, scope } = entry;
        const pauseMs = pauses.get(id);
        const selected = zone === 'BETWEEN' && scope === 'PATH_AND_SESSION';
        return el(
          'li',
          { key: id, class: { selected } },
          el('span.unseen', selected ? 'Selected' : 'Not selected'),
          el('time', exactTime(timeMs)),
          el(
            'span.pause',
            { class: { attention: longest.includes(id) }, title: 'The time since the change above it' },
            pauseMs ? `+${duration(pauseMs)}` : null,
          ),
          el('span.kind', kindBadge(kind)),
          el('span.path.mono', path, ephemeral && el('span.remark', 'ephemeral')),
          el('span.mono', { title: 'The session' }, session === '0x0' ? 'the ensemble' : session),
          el(
            '.tools',
            link('Start here', () => move('first', entry)),
            link('End here', () => move('last', entry)),
          ),
        );
      }

      /**
       * Shows the changes next to a boundary, and on both sides of the longest pauses.
       * @param {Entry[]} entries @param {Zone} zone
       */
      function lines(entries, zone) {
        const beforeLongest = longest.map((id) => all[all.findIndex((each) => each.id === id) - 1]?.id);
        /** @param {Entry} entry @param {number} i */
        const isShown = ({ id }, i) =>
          expanded.has(zone) ||
          (zone !== 'BEFORE' && i < SHOWN) ||
          (zone !== 'AFTER' && i >= entries.length - SHOWN) ||
          longest.includes(id) ||
          beforeLongest.includes(id);
        const result = [];
        let hidden = 0;
        let unlisted = 0;
        for (let i = 0; i <= entries.length; i++) {
          const entry = entries[i];
          if (zone === 'BETWEEN' && i === head.length) unlisted = omitted;
          if (entry && !isShown(entry, i)) {
            hidden++;
            continue;
          }
          if (hidden + unlisted > 0) result.push(gap(`${zone} ${i}`, zone, hidden, unlisted));
          hidden = unlisted = 0;
          if (entry) result.push(line(entry, zone));
        }
        return result;
      }

      /** @param {string} key @param {Zone} zone @param {number} hidden @param {number} unlisted */
      const gap = (key, zone, hidden, unlisted) =>
        el(
          'li',
          { key },
          hidden > 0 && link(`⋯ Show ${number(hidden)} more`, () => expanded.add(zone)),
          unlisted > 0 &&
            `${count(unlisted, 'change')} here are not listed. To reach them, move a boundary or type a time.`,
        );

      const changes = tallyOf(props.nearby, 'BETWEEN', 'PATH_AND_SESSION')?.all.changes ?? 0;
      return el(
        'ol.boundaries',
        { 'aria-label': 'The changes around the selection' },
        counts('BEFORE', 'In the minute before:'),
        lines(before, 'BEFORE'),
        el('li.boundary', { key: 'first' }, el('b', `▼ Start of the selection: ${count(changes, 'change')}`)),
        lines(between, 'BETWEEN'),
        counts('BETWEEN', 'Meanwhile, not selected:'),
        el('li.boundary', { key: 'last' }, el('b', '▲ End of the selection')),
        lines(after, 'AFTER'),
        counts('AFTER', 'In the minute after:'),
      );
    };
  },
);
