// Starts the console, and draws what surrounds the pages: navigation, health, shortcuts and dialogs.
import { createApp, ref, watchEffect } from '/lib/vue.js';
import { clientsPage } from './clients/page.js';
import { serverFailure, signIn } from './core/api.js';
import { component, el } from './core/dom.js';
import { address, go, route } from './core/router.js';
import { about, dark, isOutdated, overview, refreshOverview, toast, toggleTheme, warnings } from './core/store.js';
import { usePoll } from './core/task.js';
import { historyPage } from './history/page.js';
import { sentence, time, visible } from './logic/format.js';
import { normalize } from './logic/paths.js';
import { health } from './overview/health.js';
import { overviewPage } from './overview/page.js';
import { treePage } from './tree/page.js';
import { badge, form, iconButton, input } from './widgets/controls.js';
import { dialog, hasUnfinishedEdit } from './widgets/dialog.js';
import { icon } from './widgets/icons.js';
import { blank, notice } from './widgets/states.js';

const PAGES = /** @type {const} */ ([
  { name: 'overview', title: 'Overview', icon: 'pulse', view: overviewPage },
  { name: 'tree', title: 'Tree', icon: 'tree', view: treePage },
  { name: 'history', title: 'History', icon: 'history', view: historyPage },
  { name: 'clients', title: 'Clients', icon: 'users', view: clientsPage },
]);

const SHORTCUTS = /** @type {const} */ ([
  [['1', '2', '3', '4'], 'Open a page'],
  [['/'], 'Go to a path'],
  [['↑', '↓', '←', '→'], 'Move in the tree'],
  [['Page Up', 'Page Down'], 'Turn the page of a large parent'],
  [['Ctrl', 'Enter'], 'Confirm a dialog'],
  [['Esc'], 'Close a dialog, or leave a field'],
  [['t'], 'Switch between light and dark'],
  [['?'], 'Show this list'],
]);

const helpOpen = ref(false);

/** Shortens a connect string to its first server. */
function ensembleName() {
  const [first = '', ...others] = about.value?.ensemble.split(',') ?? [];
  return others.length > 0 ? `${first} +${others.length}` : first;
}

/** The Tree and History pages pass their znode to each other. @param {(typeof PAGES)[number]} page */
const addressOf = ({ name }) => address(name, name === 'clients' ? '/' : route.value.path);

/** @param {KeyboardEvent} event */
function onShortcut(event) {
  const field = event.target instanceof Element ? event.target.closest('input, textarea, select') : null;
  if (event.ctrlKey || event.metaKey || event.altKey || document.querySelector('dialog')) return;
  if (field instanceof HTMLElement) {
    if (event.key === 'Escape') field.blur();
    return;
  }
  const page = PAGES[Number(event.key) - 1];
  if (page) go(addressOf(page));
  else if (event.key === '/') document.getElementById('go-to')?.focus();
  else if (event.key === 't') toggleTheme();
  else if (event.key === '?') helpOpen.value = true;
  else return;
  event.preventDefault();
}

const goTo = component([], () => {
  const text = ref('');
  function submit() {
    document.getElementById('go-to')?.blur();
    go(address('tree', normalize(text.value)));
    text.value = '';
  }
  return () =>
    form(
      '.go-to',
      submit,
      icon('search'),
      input('Go to a path', text.value, (next) => (text.value = next), { id: 'go-to' }),
      el('kbd', '/'),
    );
});

function header() {
  const state = overview.value && !isOutdated() && health(overview.value);
  return el(
    'header.top',
    el(
      '.brand',
      el('img', { src: '/app/icon.svg', alt: '' }),
      el('b', 'Quorate'),
      el('span.ensemble', { title: about.value?.ensemble }, ensembleName()),
    ),
    el(
      'nav',
      PAGES.map((page) =>
        el(
          'a',
          { href: addressOf(page), 'aria-current': page.name === route.value.page ? 'page' : null },
          icon(page.icon),
          page.title,
        ),
      ),
    ),
    el(
      '.tools',
      goTo({}),
      state && el('a.health', { href: '/', class: state.tone }, el('i.dot'), state.title),
      about.value &&
        (about.value.allowWrites
          ? badge([icon('edit'), 'Writes allowed'], 'accent')
          : badge([icon('lock'), 'Read-only'], 'plain', 'Start the console with --allow-writes to change znodes')),
      iconButton(dark.value ? 'sun' : 'moon', 'Switch between light and dark', toggleTheme),
      iconButton('help', 'Keyboard shortcuts', () => (helpOpen.value = true)),
    ),
  );
}

const help = () =>
  dialog(
    { title: 'Keyboard shortcuts', narrow: true, onClose: () => (helpOpen.value = false) },
    el(
      'dl.facts',
      SHORTCUTS.map(([keys, effect]) => [
        el('dt', effect),
        el(
          'dd',
          keys.map((key) => el('kbd', key)),
        ),
      ]),
    ),
    el('p.muted', `Quorate ${about.value?.version}. Times are in ${Intl.DateTimeFormat().resolvedOptions().timeZone}.`),
  );

/** @param {[string, string]} entry */
const warning = ([job, message]) =>
  notice(
    'warn',
    el(
      '.row',
      el('b', { role: 'alert' }, sentence(message)),
      el(
        '.tools',
        iconButton('close', 'Dismiss', () => warnings.delete(job)),
      ),
    ),
  );

const outdatedNotice = () =>
  serverFailure.value
    ? notice(
        'bad',
        el('b', 'The console does not answer, so this page is no longer current. '),
        'If its command is suspended, resume it. If it has exited, run it again and open the new address.',
      )
    : overview.value?.stale &&
      notice('bad', el('b', `The console has had no news of the ensemble since ${time(overview.value.timeMs)}.`));

/** Keys scroll only what has the focus. The Tree page focuses its tree. @param {import('/lib/vue.js').VNode} main */
function focusScroller({ el: element }) {
  if (element instanceof HTMLElement && !element.contains(document.activeElement)) element.focus();
}

const app = component([], () => {
  const currentPage = () => PAGES.find((page) => page.name === route.value.page) ?? PAGES[0];
  usePoll(1000, refreshOverview);
  watchEffect(() => {
    const place = route.value.path === '/' ? '' : route.value.path;
    document.title = visible([place, currentPage().title, ensembleName(), 'Quorate'].filter(Boolean).join(' · '));
  });
  return () =>
    serverFailure.value?.code === 'SIGNED_OUT' && !hasUnfinishedEdit()
      ? el(
          'main.centered',
          blank(
            'lock',
            'This browser is not signed in',
            'Open the address that the command has printed last. Each address works once.',
          ),
        )
      : [
          header(),
          outdatedNotice(),
          el('.warnings', [...warnings].map(warning)),
          el(
            'main',
            { key: route.value.page, class: route.value.page, tabindex: -1, onVnodeMounted: focusScroller },
            ['history', 'clients'].includes(route.value.page) && el('h1.unseen', currentPage().title),
            currentPage().view({}),
          ),
          el('.toasts', { role: 'status' }, toast.value && el('.toast', icon('check'), toast.value)),
          helpOpen.value && help(),
        ];
});

// Pasting a printed address into an open tab changes only the fragment.
addEventListener('hashchange', () => location.reload());
addEventListener('keydown', onShortcut);
await signIn();
createApp(() => app({})).mount('#app');
