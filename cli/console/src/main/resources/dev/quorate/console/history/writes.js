// The table of the writes that an undo has planned.
import { ref } from '/lib/vue.js';
import { component, el } from '../core/dom.js';
import { badge, expandableRow, table, timestamp } from '../widgets/controls.js';
import { linesDiff, valueDiff } from '../widgets/value.js';
/** @import { Write } from '../core/types.js' */

const COLUMNS = [
  { title: '', width: '36px' },
  { title: 'Znode' },
  { title: 'Lost at', width: '130px' },
  { title: 'Effect', width: '180px' },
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

/** @param {Write} write @param {boolean} overwrite */
function effect({ missing, data, acl }, overwrite) {
  if (missing) return badge('create', 'good');
  if (!overwrite) return badge('keep as it is');
  return badge(`overwrite ${[data && 'data', acl && 'ACL'].filter(Boolean).join(' and ')}`, 'warn');
}

export const writesTable = component(
  ['writes', 'overwrite'],
  (/** @type {{ writes: Write[], overwrite: boolean }} */ props) => {
    const open = ref(props.writes[0]?.path ?? '');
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
        el('td', write.lostMs !== null && timestamp(write.lostMs)),
        el('td', effect(write, props.overwrite)),
      );
    return () => el('.listing', table(COLUMNS, props.writes.flatMap(row)));
  },
);
