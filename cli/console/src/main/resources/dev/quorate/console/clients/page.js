// The Clients page: the load of this moment, and below it the sessions, slow requests and locks.
import { ref, watch } from '/lib/vue.js';
import { call } from '../core/api.js';
import { component, el } from '../core/dom.js';
import { route, setQuery } from '../core/router.js';
import { isOutdated } from '../core/store.js';
import { usePoll } from '../core/task.js';
import { number, sentence } from '../logic/format.js';
import { button, choice, input } from '../widgets/controls.js';
import { missingRequirement } from '../widgets/requirement.js';
import { notice, polled } from '../widgets/states.js';
import { loadCards } from './load.js';
import { locksTable, sessionsTable } from './sessions.js';
import { matchingRequests, slowTable } from './slow.js';
/** @import { SessionOrder } from '../core/types.js' */

const INTERVAL_MS = 3000;

/** @param {string} title @param {number | undefined} amount */
const tabTitle = (title, amount) => [title, amount !== undefined && el('span.count', number(amount))];

export const clientsPage = component([], () => {
  const filter = () => route.value.query.filter ?? '';
  const order = ref(/** @type {SessionOrder} */ ('NEWEST'));
  const offset = ref(0);
  watch([filter, order], () => (offset.value = 0));
  const query = () => ({ filter: filter(), order: order.value, offset: offset.value });
  const paused = ref(false);
  const sessions = usePoll(INTERVAL_MS, (options) => call('sessions', query(), options), {
    paused,
    input: () => JSON.stringify(query()),
  });
  const load = usePoll(INTERVAL_MS, (options) => call('load', {}, options), { paused });
  const slow = usePoll(INTERVAL_MS, (options) => call('slow', {}, options), { paused });

  /** @param {string} tab */
  function content(tab) {
    if (tab === 'slow') return polled(slow, (result) => slowTable(result, filter()));
    if (tab === 'locks') return polled(sessions, (result) => locksTable(result, filter()));
    return polled(sessions, (page) =>
      sessionsTable({
        page,
        order: order.value,
        onOrder: (next) => (order.value = next),
        onOffset: (next) => (offset.value = next),
      }),
    );
  }

  return () => {
    const tab = route.value.query.tab ?? 'sessions';
    const halt = paused.value ? 'Paused' : (load.failure || isOutdated()) && 'Not current';
    const remarks = new Set([sessions, load, slow].flatMap((task) => task.result?.remarks ?? []));
    return (
      missingRequirement(
        'Clients',
        'It shows paths, addresses and identities, whatever the ACLs say.',
        sessions.failure,
      ) ?? [
        remarks.size > 0 &&
          notice(
            'warn',
            [...remarks].map((remark) => el('p', sentence(remark))),
          ),
        loadCards(load, [
          el('i.dot', { class: halt ? 'warn' : 'good' }),
          el('span.muted', halt || 'Sampled for 1 s, every 3 s'),
          button(paused.value ? 'Resume' : 'Pause', () => (paused.value = !paused.value)),
        ]),
        el(
          'section.card',
          el(
            'header.tab-row',
            choice(
              'tabs',
              [
                ['sessions', tabTitle('Sessions', sessions.result?.matches)],
                [
                  'slow',
                  tabTitle('Slow requests', slow.result ? matchingRequests(slow.result, filter()).length : undefined),
                ],
                ['locks', tabTitle('Locks', sessions.result?.locks.length)],
              ],
              tab,
              (next) => setQuery({ tab: next }),
            ),
            el(
              '.tools',
              input('Filter by session, address, identity or path', filter(), (next) => setQuery({ filter: next }), {
                type: 'search',
                class: 'filter',
              }),
            ),
          ),
          content(tab),
        ),
      ]
    );
  };
});
