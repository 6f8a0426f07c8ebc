// The Tree page: the navigator, and the selected znode with its data, stat and ACL.
import { ref, shallowRef, watch } from '/lib/vue.js';
import { call } from '../core/api.js';
import { component, el } from '../core/dom.js';
import { address, route, setQuery } from '../core/router.js';
import { announce, overview } from '../core/store.js';
import { usePoll } from '../core/task.js';
import { ago, bytes, dateTime, number } from '../logic/format.js';
import { lineage, nameOf, parentOf } from '../logic/paths.js';
import { lacksQuorum } from '../overview/health.js';
import { badge, card, choice, iconButton, sessionLink, writeButton } from '../widgets/controls.js';
import { icon } from '../widgets/icons.js';
import { blank, notice, polled } from '../widgets/states.js';
import { valueCard } from '../widgets/value.js';
import { aclDialog, PERMISSIONS } from './acl.js';
import { refresh } from './branches.js';
import { createDialog, deleteDialog, editDialog } from './edits.js';
import { navigator } from './navigator.js';
import { searchTab } from './search.js';
import { spaceTab } from './space.js';
/** @import { VNodeChild } from '/lib/vue.js' */
/** @import { AclEntry, Stat, Znode } from '../core/types.js' */

/** @param {string} path */
const breadcrumbs = (path) =>
  el(
    'h1.breadcrumbs',
    { 'aria-label': path },
    lineage(path).map((each, i) => [
      i > 1 && el('span.faint', '/'),
      el('a', { href: address('tree', each, { tab: route.value.query.tab }) }, nameOf(each)),
    ]),
  );

/** @param {Stat} stat */
function statCard(stat) {
  /** @param {string} time */
  const when = (time) =>
    Date.parse(time)
      ? [dateTime(Date.parse(time)), el('span.muted', ` · ${ago(Date.parse(time))}`)]
      : 'With the ensemble';
  /** @type {[string, VNodeChild][]} */
  const facts = [
    ['Modified', when(stat.mtime)],
    ['Created', when(stat.ctime)],
    [
      'Owner',
      stat.ephemeralOwner === '0x0'
        ? el('span.muted', 'None: not ephemeral')
        : ['Session ', sessionLink(stat.ephemeralOwner)],
    ],
    ['Children', number(stat.numChildren)],
    ['Data length', bytes(stat.dataLength)],
  ];
  const counters = /** @type {const} */ (['version', 'cversion', 'aversion', 'czxid', 'mzxid', 'pzxid']);
  return card(
    'Stat',
    null,
    el(
      '.stat',
      el(
        'dl.facts',
        facts.map(([name, value]) => [el('dt', name), el('dd', value)]),
      ),
      el(
        'dl.facts',
        counters.map((name) => [el('dt', name), el('dd.mono', stat[name])]),
      ),
    ),
  );
}

/** @param {AclEntry[]} acl @param {VNodeChild} tools */
const aclCard = (acl, tools) =>
  card(
    'ACL',
    tools,
    el(
      'ul.acl',
      acl.map(({ scheme, id, permissions }) =>
        el(
          'li',
          el('span.mono', el('span.muted', `${scheme}:`), id),
          el(
            '.tools',
            PERMISSIONS.map(([letter, name]) => permissions.includes(letter) && badge(name)),
          ),
        ),
      ),
    ),
  );

/** @param {string} path */
const missing = (path) =>
  el(
    '.card',
    blank(
      'search',
      'This znode does not exist',
      'The page shows it as soon as a client creates it.',
      el('a.button.primary', { href: address('history', path) }, icon('history'), 'See whether it was deleted'),
      el('a.button', { href: address('tree', parentOf(path)) }, 'Go to its parent'),
    ),
  );

/** Explains why reads hang or fail. */
const quorumNotice = () =>
  lacksQuorum(overview.value?.findings ?? []) &&
  notice(
    'bad',
    el('b', 'The tree cannot be read without a quorum. '),
    el('a', { href: '/' }, 'The Overview says what to do.'),
  );

const OVERDUE_MS = 5000;

const details = component(['path'], (/** @type {{ path: string }} */ { path }) => {
  const open = shallowRef(/** @type {(() => VNodeChild) | null} */ (null));
  const justChanged = ref(false);
  /** @type {Znode | null} */
  let last = null;
  const znode = usePoll(1000, async (options) => {
    const knownMzxid = last?.readable ? last.stat.mzxid : '';
    const next = await call('znode', { path, knownMzxid }, options);
    justChanged.value = last !== null && last.stat.mzxid !== next.stat.mzxid;
    last = next.stat.mzxid === knownMzxid ? { ...next, value: last?.value ?? null } : next;
    return last;
  });
  const overdue = ref(false);
  watch(
    () => znode.running,
    (running, _, onCleanup) => {
      overdue.value = false;
      if (!running) return;
      const timer = setTimeout(() => (overdue.value = true), OVERDUE_MS);
      onCleanup(() => clearTimeout(timer));
    },
  );

  function onClose() {
    open.value = null;
    znode.run();
    refresh();
  }

  /** A dialog keeps the znode as it was when it opened. @param {typeof editDialog} view @param {Znode} shown */
  const opener = (view, shown) => () => (open.value = () => view({ path, znode: shown, onClose }));

  /** @param {Znode} shown */
  function dataTab(shown) {
    const refusal = shown.value?.cut
      ? 'Too large to edit here.'
      : shown.value?.trailingBytes
        ? 'An edit would drop the bytes after the gzip data.'
        : null;
    const edit = writeButton('Edit', opener(editDialog, shown), {
      icon: 'edit',
      disabled: refusal !== null,
      title: refusal ? `${refusal} Use quorate set.` : undefined,
    });
    return [
      shown.readable
        ? valueCard({ value: shown.value, tools: edit })
        : card(
            'Data',
            null,
            blank(
              'lock',
              'The ACL denies reading the data',
              'Start the console with credentials that have the read permission.',
            ),
          ),
      statCard(shown.stat),
      aclCard(shown.acl, writeButton('Set ACL', opener(aclDialog, shown), { icon: 'lock' })),
    ];
  }

  return () => {
    const tab = route.value.query.tab ?? 'znode';
    const gone = znode.failure?.code === 'NOT_FOUND';
    const shown = gone ? null : znode.result;
    const ephemeral = shown !== null && shown.stat.ephemeralOwner !== '0x0';
    return el(
      '.znode',
      el(
        '.row',
        breadcrumbs(path),
        iconButton('copy', 'Copy the path', () =>
          window.navigator.clipboard.writeText(path).then(() => announce('Copied the path')),
        ),
        ephemeral && badge('ephemeral', 'warn'),
        el(
          '.tools',
          el('a.button', { href: address('history', path) }, icon('history'), 'History'),
          shown && !ephemeral && writeButton('New child', opener(createDialog, shown), { icon: 'plus' }),
          shown && path !== '/' && writeButton('Delete', opener(deleteDialog, shown), { icon: 'trash' }),
        ),
      ),
      el(
        '.row.tab-row',
        choice(
          'tabs',
          [
            ['znode', 'Znode'],
            ['search', 'Search'],
            ['space', 'Space'],
          ],
          tab,
          (next) => setQuery({ tab: next }),
        ),
        tab === 'znode' &&
          shown &&
          !znode.failure &&
          el(
            '.tools.muted',
            el('i.dot', { class: overdue.value || justChanged.value ? 'warn' : 'good' }),
            overdue.value ? 'No answer' : justChanged.value ? 'Just changed' : 'Live',
          ),
      ),
      quorumNotice(),
      gone
        ? missing(path)
        : tab === 'search'
          ? searchTab({ path })
          : tab === 'space'
            ? spaceTab({ path })
            : polled(znode, dataTab),
      open.value?.(),
    );
  };
});

export const treePage = component([], () => () => [
  navigator({}),
  details({ path: route.value.path, key: route.value.path }),
]);
