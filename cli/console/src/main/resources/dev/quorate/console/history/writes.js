// The table of the writes that an undo has planned.
import { ref } from '/lib/vue.js';
import { component, el } from '../core/dom.js';
import { badge, checkbox, expandableRow, table, timestamp } from '../widgets/controls.js';
import { linesDiff, valueDiff } from '../widgets/value.js';
/** @import { Write } from '../core/types.js' */

const COLUMNS = [
  { title: '', width: '36px' },
  { title: 'Znode' },
  { title: 'First changed', width: '150px' },
  { title: 'Effect', width: '260px' },
];

/** @param {Write} write */
const details = ({ missing, data, acl, past, present }) =>
  el(
    '.stack',
    data && valueDiff({ before: present?.value ?? null, after: past.value }),
    acl
      ? linesDiff(present?.acl ?? [], past.acl)
      : el('p.muted', `Its ACL stays ${present?.acl.join(', ') ?? 'as it is'}.`),
    acl && !missing && present?.acl.join() === past.acl.join() && el('p.muted', 'The hash of a password differs.'),
  );

/** @param {Write} write */
const effect = ({ missing, data, acl }) =>
  missing
    ? badge('create', 'good')
    : badge(`overwrite ${[data && 'data', acl && 'ACL'].filter(Boolean).join(' and ')}`, 'warn');

/** @typedef {{ writes: Write[], isIncluded: (path: string) => boolean, onInclude: (path: string, included: boolean) => unknown }} WritesProps */

export const writesTable = component(['writes', 'isIncluded', 'onInclude'], (/** @type {WritesProps} */ props) => {
  const open = ref(props.writes[0]?.path ?? '');
  /** @param {Write} write */
  function choice(write) {
    const included = props.isIncluded(write.path);
    return el(
      '.inclusion',
      { onClick: (/** @type {Event} */ event) => event.stopPropagation() },
      checkbox('Include', included, (next) => props.onInclude(write.path, next)),
      included ? effect(write) : badge(`${write.missing ? 'deleted' : 'written'} since: left alone`),
    );
  }
  /** @param {Write} write */
  const row = (write) =>
    expandableRow(
      {
        key: write.path,
        open: open.value === write.path,
        onToggle: () => (open.value = open.value === write.path ? '' : write.path),
        details: () => details(write),
      },
      el('td.mono', { title: write.path }, write.path),
      el('td', write.lostMs === null ? el('span.muted', 'a missing ancestor') : timestamp(write.lostMs)),
      el('td', write.changedSince ? choice(write) : effect(write)),
    );
  return () => el('.listing', table(COLUMNS, props.writes.flatMap(row)));
});
