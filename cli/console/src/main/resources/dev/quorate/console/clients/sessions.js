// The tables of sessions and of locks.
import { ref } from '/lib/vue.js';
import { component, el } from '../core/dom.js';
import { address } from '../core/router.js';
import { duration, NONE, number } from '../logic/format.js';
import { badge, clientName, expandableRow, pager, pathLink, sessionLink, table } from '../widgets/controls.js';
import { icon } from '../widgets/icons.js';
import { blank, notice } from '../widgets/states.js';
/** @import { VNodeChild } from '/lib/vue.js' */
/** @import { Client, Contender, SessionOrder, SessionRow, Sessions } from '../core/types.js' */

/** @typedef {{ page: Sessions, order: SessionOrder, onOrder: (order: SessionOrder) => unknown, onOffset: (offset: number) => unknown }} SessionsProps */

/** @param {Client} client @param {boolean} partial Whether a member's connections are left out. */
const who = ({ identities, address: ip, tenant, own }, partial) => [
  ip !== null
    ? clientName(identities, ip, tenant)
    : partial
      ? badge('client unknown', 'plain', 'It may be connected to a member that is left out')
      : badge('no connection', 'warn', 'No member has its connection'),
  own && el('span.remark', 'this console'),
];

const MAY_BE_LEFT_OUT = 'A member is left out, so the addresses, identities and tenants of its clients are unknown.';

/** @param {string} title @param {string[]} paths @param {number} total */
const pathList = (title, paths, total) =>
  el(
    'div',
    el('h3', title),
    el(
      'ul.paths',
      paths.map((path) => el('li', pathLink(path))),
      total === 0 && el('li.muted', 'None'),
      total > paths.length && el('li.muted', `and ${number(total - paths.length)} more`),
    ),
  );

/** @param {SessionRow} row */
const details = (row) =>
  el(
    '.stack',
    el(
      '.columns',
      pathList('Ephemeral znodes', row.ephemeralPaths, row.ephemerals),
      row.client.address === null
        ? el('div', el('h3', 'Watches'), el('p.muted', 'Unknown without its connection'))
        : pathList('Watches', row.watchedPaths, row.watches),
    ),
    el(
      'div',
      el(
        'a.button',
        { href: address('history', '/', { session: row.client.sessionId }) },
        icon('history'),
        'All changes by this session',
      ),
    ),
  );

export const sessionsTable = component(
  ['page', 'order', 'onOrder', 'onOffset'],
  (/** @type {SessionsProps} */ props) => {
    const open = ref('');
    /** @param {string} title @param {SessionOrder} order */
    const sorter = (title, order) => ({
      title,
      control: el(
        'button.sorter',
        { type: 'button', 'aria-pressed': props.order === order, onClick: () => props.onOrder(order) },
        title,
      ),
    });

    /** @param {SessionRow} row */
    function sessionRow(row) {
      const id = row.client.sessionId;
      const connected = row.client.address !== null;
      return expandableRow(
        {
          key: id,
          open: open.value === id,
          onToggle: () => (open.value = open.value === id ? '' : id),
          details: () => details(row),
        },
        el('td.mono', id),
        el('td', el('.remarked', who(row.client, props.page.partial))),
        el('td.numeric', row.member),
        el('td.numeric', duration(row.timeoutMs)),
        el('td.numeric', { class: { faint: !row.ephemerals } }, number(row.ephemerals)),
        el('td.numeric', { class: { faint: !row.watches } }, connected ? number(row.watches) : NONE),
        el('td.numeric', { class: { faint: !row.queuedRequests } }, connected ? number(row.queuedRequests) : NONE),
      );
    }

    return () => {
      const { page } = props;
      if (page.matches === 0 && page.total > 0 && page.partial)
        return blank('alert', 'No known match', MAY_BE_LEFT_OUT);
      if (page.matches === 0) {
        return blank(
          'users',
          page.total ? 'No session matches' : 'No sessions',
          page.total
            ? 'A session that has ended is no longer listed. The History page still has its changes.'
            : 'No client is connected.',
        );
      }
      const columns = [
        { title: '', width: '36px' },
        { ...sorter('Session', 'NEWEST'), width: '170px' },
        { title: 'Client' },
        { title: 'Member', numeric: true, width: '90px' },
        { title: 'Timeout', numeric: true, width: '100px' },
        { ...sorter('Ephemerals', 'EPHEMERALS'), numeric: true, width: '120px' },
        { ...sorter('Watches', 'WATCHES'), numeric: true, width: '110px' },
        { ...sorter('Queued requests', 'QUEUED'), numeric: true, width: '150px' },
      ];
      return [
        table(columns, page.rows.flatMap(sessionRow)),
        page.matches > page.pageSize && el('footer', pager(page, props.onOffset)),
      ];
    };
  },
);

/** @param {Contender} contender @param {boolean} partial */
const contender = ({ path, client }, partial) =>
  client
    ? el('li', sessionLink(client.sessionId), who(client, partial))
    : el('li', badge('no listed session', 'warn', 'A lock that is not ephemeral outlives its session'), pathLink(path));

/** @param {Contender[]} first @param {number} total @param {string} none @param {boolean} partial @param {VNodeChild} [remark] */
const contenders = (first, total, none, partial, remark) =>
  el(
    'td',
    el(
      'ul.contenders',
      first.map((each) => contender(each, partial)),
      remark && el('li', remark),
      total === 0 && el('li.muted', none),
      total > first.length && el('li.muted', `and ${number(total - first.length)} more`),
    ),
  );

/** @param {Sessions} result @param {string} filter */
export const locksTable = ({ locks, denied, unanswered, partial }, filter) => [
  denied.length + unanswered.length > 0 &&
    notice(
      'warn',
      el('b', 'The holders of some kazoo locks are not confirmed, and kazoo semaphores may be missing. '),
      'The first client in line holds a lock, unless a contender with a persistent znode precedes it. ',
      denied.length > 0 && `The console's login may not read some znodes, such as ${denied.join(', ')}. `,
      unanswered.length > 0 && `The console's session got no answer for some znodes, such as ${unanswered.join(', ')}.`,
    ),
  locks.length === 0
    ? filter.trim()
      ? blank('lock', 'No lock matches', partial ? MAY_BE_LEFT_OUT : 'No lock has this path or session.')
      : blank('lock', 'No locks', 'No session holds a lock of Curator or kazoo with an ephemeral znode.')
    : table(
        [
          { title: 'Lock, semaphore or election' },
          { title: 'Held by', width: '34%' },
          { title: 'Waiting, in order', width: '36%' },
        ],
        locks.map(({ path, holders, holding, confirmed, waiters, waiting }) =>
          el(
            'tr.tall',
            el('td', pathLink(path)),
            contenders(holders, holding, 'None that is known', partial, !confirmed && badge('not confirmed', 'warn')),
            contenders(waiters, waiting, 'No session', partial),
          ),
        ),
      ),
  el('footer', 'Locks are recognized by the names that the recipes of Curator and kazoo give their ephemeral znodes.'),
];
