// The History page: who changed a znode or a subtree, when, and how.
import { ref, shallowRef, watch } from '/lib/vue.js';
import { call } from '../core/api.js';
import { component, el } from '../core/dom.js';
import { address, go, route, setQuery } from '../core/router.js';
import { useTask } from '../core/task.js';
import { bytes, count, dateTime, number } from '../logic/format.js';
import { normalize } from '../logic/paths.js';
import {
  badge,
  button,
  card,
  choice,
  clientName,
  expandableRow,
  form,
  iconButton,
  input,
  pathLink,
  select,
  sessionLink,
  table,
  timestamp,
} from '../widgets/controls.js';
import { icon } from '../widgets/icons.js';
import { missingRequirement } from '../widgets/requirement.js';
import { awaited, blank } from '../widgets/states.js';
import { linesDiff, valueDiff } from '../widgets/value.js';
import { kindBadge } from './kinds.js';
import { undoDialog } from './undo.js';
/** @import { Change, ChangeKind, ChangePage } from '../core/types.js' */

/** @type {Record<string, ChangeKind[] | undefined>} */
const KINDS = { deletes: ['DELETE', 'DELETE_CHILDREN'], writes: ['SET_DATA'], creates: ['CREATE'], acls: ['SET_ACL'] };
/** @type {Record<string, string | undefined>} */
const CAUSES = {
  expireSession: 'its session expired',
  closeSession: 'its session was closed',
  deleteContainer: 'an empty container, or an expired TTL',
};
const CUT =
  'This delete may have begun before the period or the retained log. Its preview shows the changes before it.';
const NEWEST = { until: '', since: '' };
const COLUMNS = [
  { title: '', width: '36px' },
  { title: 'Time', width: '150px' },
  { title: 'Change', width: '96px' },
  { title: 'Path' },
  { title: 'Client', width: '25%' },
  { title: 'Session', width: '130px' },
  { title: 'Zxid', width: '130px' },
];

/** @param {Change} change */
function remark({ kind, operation, znodes, before, after }) {
  if (kind === 'DELETE_CHILDREN') return `${count(znodes, 'znode')} below it`;
  if (znodes > 1) return `and ${count(znodes - 1, 'znode')} below it`;
  const [from, to] = [before, after].map((side) => bytes(side?.value?.storedBytes ?? 0));
  return kind === 'SET_DATA' && from !== to ? `${from} → ${to}` : CAUSES[operation];
}

/** @param {Change} change @param {() => unknown} onUndo */
function details(change, onUndo) {
  const { kind, before, after, author, operation, restorable } = change;
  return el(
    '.stack',
    kind === 'SET_ACL'
      ? linesDiff(before?.acl ?? [], after?.acl ?? [])
      : before || after
        ? valueDiff({ before: before?.value ?? null, after: after?.value ?? null })
        : el(
            'p',
            restorable
              ? `One session deleted ${count(change.znodes, 'znode')}. The preview lists them, with their data.`
              : `All ${count(change.znodes, 'znode')} were ephemeral, so no undo restores them.`,
          ),
    el(
      '.row',
      (restorable || kind === 'CREATE') && button('Preview the undo', onUndo, { icon: 'undo' }),
      el('a.button', { href: address('history', '/', { session: author.session }) }, 'All changes by this session'),
      el('.tools.muted', `${operation} at ${new Date(change.timeMs).toISOString()}`),
    ),
  );
}

/** Says where the list ends, and why. @param {ChangePage} page @param {number} sinceMs */
function end({ changes, matches, older, logStartMs }, sinceMs) {
  const log = logStartMs
    ? `The retained log starts at ${dateTime(logStartMs)}. Earlier changes are only in backups.`
    : route.value.query.minutes
      ? 'The retained log covers this whole period.'
      : 'The retained log goes back to the start of the ensemble.';
  return el(
    'footer',
    icon('history'),
    log,
    el(
      '.tools',
      route.value.query.until && button('Newest', () => setQuery(NEWEST)),
      matches > changes.length && `${number(matches - changes.length)} more`,
      older &&
        button('Older changes', () =>
          go(address('history', route.value.path, { ...route.value.query, until: older, since: `${sinceMs || ''}` })),
        ),
    ),
  );
}

export const historyPage = component([], () => {
  const typed = ref('');
  const open = ref(-1);
  const undoing = shallowRef(/** @type {Change | null} */ (null));
  let sinceMs = 0;
  const history = useTask((options) => {
    const { path, query } = route.value;
    const kinds = KINDS[query.kind ?? ''] ?? Object.values(KINDS).flatMap((each) => each ?? []);
    // Older pages keep the period of the first one, whose replay has already read them.
    sinceMs = Number(query.since) || (query.minutes ? Date.now() - 60_000 * Number(query.minutes) : 0);
    return call('history', { path, kinds, sinceMs, before: query.until ?? '', session: query.session ?? '' }, options);
  });
  function reload() {
    typed.value = route.value.path;
    open.value = -1;
    history.restart();
  }
  watch(route, ({ page }) => page === 'history' && reload(), { immediate: true });

  /** @param {Change} change @param {number} i */
  function row(change, i) {
    const { identities, client, session } = change.author;
    return expandableRow(
      {
        key: `${i}`,
        open: open.value === i,
        onToggle: () => (open.value = open.value === i ? -1 : i),
        details: () => details(change, () => (undoing.value = change)),
      },
      el('td', timestamp(change.timeMs)),
      el('td', kindBadge(change.kind)),
      el(
        'td',
        el(
          '.remarked',
          pathLink(change.path),
          el('span.remark', remark(change)),
          change.cut && badge('may be cut', 'warn', CUT),
        ),
      ),
      el('td', client ? clientName(identities, client) : el('span.muted', 'The ensemble')),
      el('td', session !== '0x0' && sessionLink(session)),
      el('td.mono.muted', change.zxid),
    );
  }

  /** @param {ChangePage} page */
  const list = (page) =>
    card(
      count(page.matches, 'change'),
      el('span.muted', 'Newest first'),
      page.changes.length > 0
        ? table(COLUMNS, page.changes.flatMap(row))
        : blank('history', 'No changes', 'Nothing in the retained log matches this path and these filters.'),
      end(page, sinceMs),
    );

  function toolbar() {
    const { query } = route.value;
    /** @param {Record<string, string>} changes */
    const filter = (changes) => setQuery({ ...changes, ...NEWEST });
    return form(
      '.row.toolbar',
      () => go(address('history', normalize(typed.value), { ...query, ...NEWEST })),
      input('Znode or subtree', typed.value, (next) => (typed.value = next), { class: 'mono' }),
      choice(
        'segments',
        [
          ['', 'All'],
          ['deletes', 'Deletes'],
          ['writes', 'Writes'],
          ['creates', 'Creates'],
          ['acls', 'ACLs'],
        ],
        query.kind ?? '',
        (kind) => filter({ kind }),
      ),
      select(
        'Period',
        [
          ['', 'Whole retained log'],
          ['10', 'Last 10 minutes'],
          ['60', 'Last hour'],
          ['1440', 'Last 24 hours'],
        ],
        query.minutes ?? '',
        (minutes) => filter({ minutes }),
      ),
      query.session &&
        badge(
          [`Session ${query.session}`, iconButton('close', 'Show all sessions', () => filter({ session: '' }))],
          'accent',
        ),
      el('button.button.primary', 'Show changes'),
    );
  }

  return () =>
    missingRequirement('History', "It reads the members' log, which bypasses ACLs.", history.failure) ?? [
      toolbar(),
      awaited(history, list),
      undoing.value && undoDialog({ change: undoing.value, onClose: () => (undoing.value = null), onDone: reload }),
    ];
});
