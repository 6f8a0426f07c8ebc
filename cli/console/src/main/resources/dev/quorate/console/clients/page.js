// The Clients page: the load of this moment, and below it the sessions, slow requests and locks.
import { computed, ref, watch } from '/lib/vue.js';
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
  // The rankings hold still while the keyboard is on one of their links.
  const held = ref(false);
  const checkFocus = () => (held.value = document.querySelector('.load a:focus-visible') !== null);
  const loadPaused = computed(() => paused.value || held.value);
  const load = usePoll(INTERVAL_MS, (options) => call('load', {}, options), { paused: loadPaused });

  // A link sets the filter of a table that may lie below the screen.
  const tables = ref(/** @type {HTMLElement | null} */ (null));
  function showTables() {
    if (!filter() || tables.value?.contains(document.activeElement)) return;
    tables.value?.focus({ preventScroll: true });
    tables.value?.scrollIntoView({ block: 'start' });
  }
  watch(route, showTables, { flush: 'post' });
  watch(() => Boolean(sessions.result), showTables, { flush: 'post' });
  watch(
    () => Boolean(load.result),
    () => tables.value === document.activeElement && tables.value?.scrollIntoView(),
    { flush: 'post' },
  );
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
    const halt = loadPaused.value ? 'Paused' : (load.failure || isOutdated()) && 'Not current';
    const allRemarks = [sessions, load, slow].flatMap((task) => task.result?.remarks ?? []);
    // The calls can word the cause differently, which follows the colon.
    const remarks = new Map(allRemarks.map((remark) => [remark.split(': ')[0], remark]));
    return (
      missingRequirement(
        'Clients',
        'It shows paths, addresses and identities, whatever the ACLs say.',
        sessions.failure,
      ) ?? [
        remarks.size > 0 &&
          notice(
            'warn',
            [...remarks.values()].map((remark) => el('p', sentence(remark))),
          ),
        loadCards(
          load,
          [
            el('i.dot', { class: halt ? 'warn' : 'good' }),
            el('span.muted', halt || 'Sampled for 1 s, every 3 s'),
            button(paused.value ? 'Resume' : 'Pause', () => (paused.value = !paused.value)),
          ],
          { onFocusin: checkFocus, onFocusout: checkFocus, onVnodeUpdated: checkFocus },
        ),
        el(
          'section.card',
          { ref: tables, tabindex: -1 },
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
