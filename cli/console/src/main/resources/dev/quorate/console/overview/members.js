// The table of members.
import { el } from '../core/dom.js';
import { bytes, duration, NONE, number } from '../logic/format.js';
import { badge, bar, card, table } from '../widgets/controls.js';
import { isServing } from './health.js';
/** @import { Member, MemberStatus, Overview } from '../core/types.js' */

/** @param {boolean} hasZones */
const columns = (hasZones) => [
  { title: 'Member' },
  { title: 'Role', width: '116px' },
  ...(hasZones ? [{ title: 'Zone', width: '124px' }] : []),
  { title: 'Last zxid', width: '120px' },
  { title: 'Lag', numeric: true, width: '68px' },
  { title: 'Clients', numeric: true, width: '68px' },
  { title: 'Requests/s', numeric: true, width: '92px' },
  { title: 'Fsync', numeric: true, width: '80px' },
  { title: 'Heap', width: '190px' },
  { title: 'Disk free', numeric: true, width: '88px' },
  { title: 'Version', width: '84px' },
];

/** @param {MemberStatus} status */
function role(status) {
  if (status.stayOutReason !== null) return badge('excluded', 'bad', status.stayOutReason);
  const name = status.role === 'founding' ? 'bootstrapping' : status.role;
  return badge(name, !isServing(status) ? 'warn' : name === 'leader' ? 'accent' : 'plain');
}

/** @param {MemberStatus['memoryBudget']} budget */
const heapTitle = (budget) =>
  [
    'The used heap includes garbage.',
    budget?.containerBytes && `Memory limit: ${bytes(budget.containerBytes)}`,
    budget?.treeBytes && `For the tree: ${bytes(budget.treeBytes)}`,
    budget && `For watches: ${bytes(budget.watchBytes)}`,
  ]
    .filter(Boolean)
    .join('\n');

/** @param {MemberStatus} status */
const heap = ({ heap, memoryBudget }) =>
  heap
    ? el(
        '.row',
        { title: heapTitle(memoryBudget) },
        bar(['blue', heap.usedBytes / heap.maxBytes]),
        el('span.heap', `${Math.round((100 * heap.usedBytes) / heap.maxBytes)}% of ${bytes(heap.maxBytes)}`),
      )
    : NONE;

/** @param {Member} member @param {boolean} hasProblem @param {boolean} hasZones */
function memberRow({ row, asked, servesAnyway, requestsPerSecond, fsyncMs }, hasProblem, hasZones) {
  const { id, endpoint, lag, status } = row;
  const error = asked ? row.error : 'Its admin port is unknown. Name it in --endpoints.';
  const tone = !asked ? 'plain' : !status ? 'bad' : hasProblem || !isServing(status) ? 'warn' : 'good';
  const name = el(
    'td',
    el('i.dot', { class: tone }),
    el('b.member-id', id ?? '?'),
    el('span.mono.muted', { title: endpoint }, endpoint),
  );
  if (!status) {
    return el(
      'tr',
      name,
      el('td', asked ? badge('unreachable', 'bad') : badge(servesAnyway ? 'serving' : 'unknown')),
      el('td.muted', { colspan: columns(hasZones).length - 2, title: error }, error),
    );
  }
  return el(
    'tr',
    name,
    el('td', role(status)),
    hasZones && el('td', { title: status.zone }, status.zone || NONE),
    el('td.mono', status.appliedZxid),
    el(
      'td.numeric',
      { class: { attention: hasProblem && lag }, title: 'Transactions that it has not acknowledged' },
      number(lag),
    ),
    el('td.numeric', number(status.connections)),
    el('td.numeric', number(requestsPerSecond)),
    el('td.numeric', duration(fsyncMs)),
    el('td', heap(status)),
    el('td.numeric', { class: { attention: status.diskShort } }, bytes(status.diskUsableBytes)),
    el('td', { title: `Feature level ${status.level}` }, status.version),
  );
}

/** @param {Overview} overview */
export function membersCard({ members, findings }) {
  const hasZones = members.some((member) => member.row.status?.zone);
  const withProblem = new Set(findings.map((finding) => finding.member));
  const rows = members.map((member) => memberRow(member, withProblem.has(member.row.id), hasZones));
  return card('Members', null, table(columns(hasZones), rows));
}
