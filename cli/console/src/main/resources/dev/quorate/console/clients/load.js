// The busiest clients and paths.
import { el } from '../core/dom.js';
import { address } from '../core/router.js';
import { bytes, number } from '../logic/format.js';
import { badge, bar, card, clientName, legend, pathLink, sessionLink, table } from '../widgets/controls.js';
import { blank, polled } from '../widgets/states.js';
/** @import { VNodeChild } from '/lib/vue.js' */
/** @import { Column } from '../widgets/controls.js' */
/** @import { Task } from '../core/task.js' */
/** @import { Load, Ranked } from '../core/types.js' */

/** @type {Column[]} */
const RATE_COLUMNS = [
  { title: 'Share', width: '60px' },
  { title: 'Reads/s', numeric: true, width: '72px' },
  { title: 'Writes/s', numeric: true, width: '72px' },
  { title: 'Written/s', numeric: true, width: '92px' },
];

/** @param {Ranked} counts @param {Load['sample']} sample */
function rateCells({ reads, writes, writtenBytes }, sample) {
  const all = sample.reads + sample.writes;
  return [
    el(
      'td',
      { title: `${Math.round((100 * (reads + writes)) / all)}% of all operations` },
      bar(['blue', reads / all], ['orange', writes / all]),
    ),
    [reads, writes].map((value) =>
      el('td.numeric', { class: { faint: value === 0 } }, number((1000 * value) / sample.durationMs)),
    ),
    el('td.numeric', { class: { faint: !writtenBytes } }, bytes((1000 * writtenBytes) / sample.durationMs)),
  ];
}

/** @param {boolean} partial */
const idle = (partial) =>
  partial
    ? blank('alert', 'The load is unknown', 'A member is left out, and the others have counted no request.')
    : blank('pulse', 'No requests', 'The clients sent only pings during the last sample.');

/** @param {Load['sample']['clients'][number]} busy @param {Load} load */
function clientRow(busy, { sample, clients, disconnected }) {
  const { sessionId: id, member } = busy;
  const client = clients[id];
  const gone = disconnected.includes(id);
  return el(
    'tr',
    { key: `${id} ${member} ${busy.address}` },
    el(
      'td',
      client?.own
        ? badge('this console')
        : el(
            '.client',
            clientName(client?.identities ?? [], busy.address, client?.tenant),
            !client && badge('login unknown'),
            gone && badge('disconnected', 'plain', 'Its connection has closed, so the link shows its changes'),
          ),
    ),
    el('td', gone ? el('a.mono', { href: address('history', '/', { session: id }) }, id) : sessionLink(id)),
    rateCells(busy, sample),
  );
}

/** @param {Load} load */
const clientsTable = (load) =>
  load.sample.clients.length === 0
    ? idle(load.partial)
    : [
        table(
          [{ title: 'Client' }, { title: 'Session', width: '120px' }, ...RATE_COLUMNS],
          load.sample.clients.map((each) => clientRow(each, load)),
        ),
        load.partial && el('footer', 'A member is left out, so the load of its clients is unknown.'),
      ];

/** @param {Load} load */
const pathsTable = ({ sample, partial }) => [
  sample.paths.length === 0
    ? idle(partial)
    : table(
        [{ title: 'Path' }, ...RATE_COLUMNS],
        sample.paths.map((each) =>
          el('tr', { key: each.path }, el('td', pathLink(each.path)), rateCells(each, sample)),
        ),
      ),
  sample.paths.length > 0 &&
    el(
      'footer',
      'A parent includes load that is spread over ten or more children. Each KiB written ranks as one operation. ',
      sample.approximate && 'There are so many paths that these rates may be too low.',
    ),
];

/** @param {Task<Load>} load @param {VNodeChild} controls @param {Record<string, unknown>} listeners */
export const loadCards = (load, controls, listeners) =>
  el(
    '.columns.load',
    listeners,
    card('Busiest clients', legend(['blue', 'Reads'], ['orange', 'Writes']), polled(load, clientsTable)),
    card('Busiest paths', controls, polled(load, pathsTable)),
  );
