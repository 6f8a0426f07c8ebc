// The busiest clients and paths.
import { el } from '../core/dom.js';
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

const idle = () => blank('pulse', 'No requests', 'The clients sent only pings during the last sample.');

/** @param {Load} load */
const clientsTable = ({ sample, clients }) =>
  sample.clients.length === 0
    ? idle()
    : table(
        [{ title: 'Client' }, { title: 'Session', width: '120px' }, ...RATE_COLUMNS],
        sample.clients.map((each) =>
          el(
            'tr',
            el(
              'td',
              clients[each.sessionId]?.own
                ? badge('this console')
                : clientName(clients[each.sessionId]?.identities ?? [], each.address, clients[each.sessionId]?.tenant),
            ),
            el('td', sessionLink(each.sessionId)),
            rateCells(each, sample),
          ),
        ),
      );

/** @param {Load} load */
const pathsTable = ({ sample }) => [
  sample.paths.length === 0
    ? idle()
    : table(
        [{ title: 'Path' }, ...RATE_COLUMNS],
        sample.paths.map((each) => el('tr', el('td', pathLink(each.path)), rateCells(each, sample))),
      ),
  sample.paths.length > 0 &&
    el(
      'footer',
      'A parent includes load that is spread over ten or more children. Each KiB written ranks as one operation. ',
      sample.approximate && 'There are so many paths that these rates may be too low.',
    ),
];

/** @param {Task<Load>} load @param {VNodeChild} controls */
export const loadCards = (load, controls) =>
  el(
    '.columns.load',
    card('Busiest clients', legend(['blue', 'Reads'], ['orange', 'Writes']), polled(load, clientsTable)),
    card('Busiest paths', controls, polled(load, pathsTable)),
  );
