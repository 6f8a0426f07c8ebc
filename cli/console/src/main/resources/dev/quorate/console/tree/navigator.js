// The tree on the left of the Tree page.
import { nextTick, onMounted, ref, watch } from '/lib/vue.js';
import { component, el } from '../core/dom.js';
import { address, go, route } from '../core/router.js';
import { usePoll } from '../core/task.js';
import { bytes, number, sentence } from '../logic/format.js';
import { nameOf, parentOf } from '../logic/paths.js';
import { input, pager } from '../widgets/controls.js';
import { icon } from '../widgets/icons.js';
import { branches, load, refresh, reveal, toggle, visibleRows } from './branches.js';
/** @import { Branch, Row } from './branches.js' */

/** A shorter list of children needs no filter. */
const FILTER_FROM = 30;

/** @param {string} path @param {boolean} [replace] */
const choose = (path, replace) => go(address('tree', path, { tab: route.value.query.tab }), replace);

/** @param {Row} row */
const hasChildren = ({ path, stat }) => path === '/' || Boolean(stat?.numChildren);

/** @param {KeyboardEvent} event */
function onKeydown(event) {
  if (event.target !== event.currentTarget || event.altKey || event.metaKey) return;
  const rows = visibleRows();
  const at = rows.findIndex((row) => row.path === route.value.path);
  const row = rows[at];
  /** @param {number} index */
  const move = (index) => rows[index] && choose(rows[index].path, true);
  /** @param {number} pages */
  async function turnPage(pages) {
    const parent = parentOf(route.value.path);
    const page = branches.get(parent)?.page;
    await load(parent, { offset: page ? page.offset + pages * page.pageSize : 0 });
    const first = visibleRows().find((each) => each.depth > 0 && parentOf(each.path) === parent);
    if (first) choose(first.path, true);
  }
  /** @type {Record<string, () => unknown>} */
  const actions = {
    ArrowDown: () => move(at + 1),
    ArrowUp: () => move(at - 1),
    ArrowRight: () => row && hasChildren(row) && (row.branch ? move(at + 1) : toggle(row.path)),
    ArrowLeft: () => (row?.branch && hasChildren(row) ? toggle(row.path) : choose(parentOf(route.value.path), true)),
    Enter: () => row && toggle(row.path),
    Home: () => move(0),
    End: () => move(rows.length - 1),
    PageDown: () => turnPage(1),
    PageUp: () => turnPage(-1),
  };
  const action = actions[event.key];
  if (action) {
    event.preventDefault();
    action();
  }
}

/** @param {Row} row */
function item(row) {
  const { path, depth, stat, branch } = row;
  const selected = path === route.value.path;
  const parent = hasChildren(row);
  /** @param {Event} event */
  function onTwist(event) {
    event.stopPropagation();
    toggle(path);
  }
  const attributes = {
    key: path,
    id: selected ? 'selected-znode' : null,
    role: 'treeitem',
    'aria-level': depth + 1,
    'aria-selected': selected,
    'aria-expanded': parent ? Boolean(branch) : null,
    style: { '--depth': depth },
    onClick: () => (selected ? parent && toggle(path) : choose(path)),
  };
  return el(
    '.node',
    attributes,
    parent ? el('span.twisty', { onClick: onTwist }, icon('right')) : el('span.twisty', el('i.leaf')),
    el('span.name', { title: path }, nameOf(path)),
    stat && stat.ephemeralOwner !== '0x0' && el('span.tag', 'ephemeral'),
    stat
      ? el(
          'span',
          { class: parent ? 'count' : 'faint' },
          parent ? number(stat.numChildren) : stat.dataLength > 0 && bytes(stat.dataLength),
        )
      : depth > 0 && icon('lock'),
  );
}

/** The line below an open znode: its filter and pager, or why it has no children. @param {Row} row @param {Branch} branch */
function branchLine(row, { page, failure, filter }) {
  const { path, depth } = row;
  const attributes = { key: `${path}/`, role: 'none', style: { '--depth': depth + 1 } };
  if (failure) return el('.branch-line.attention', attributes, sentence(failure.message));
  if (!page) return hasChildren(row) && el('.branch-line.muted', attributes, el('i.spinner'), 'Reading the children');
  return (
    (page.total >= FILTER_FROM || filter !== '') &&
    el(
      '.branch-line',
      attributes,
      input('Filter', filter, (next) => load(path, { filter: next, offset: 0 })),
      pager(page, (offset) => load(path, { offset })),
    )
  );
}

export const navigator = component([], () => {
  const tree = ref(/** @type {HTMLElement | null} */ (null));
  usePoll(2000, refresh);
  onMounted(() => tree.value?.focus());

  /** @param {string} path */
  async function show(path) {
    // Moving with the arrow keys only selects. Any other way to a znode also opens it.
    const byKey = tree.value?.dataset.input === 'keys' && document.activeElement === tree.value;
    if (!byKey && !branches.has(path)) load(path);
    await reveal(path);
    await nextTick();
    document.getElementById('selected-znode')?.scrollIntoView({ block: 'nearest' });
  }
  watch(() => route.value.path, show, { immediate: true });

  /** @param {string} input */
  const remember = (input) => () => tree.value && (tree.value.dataset.input = input);
  return () =>
    el(
      '.navigator',
      {
        ref: tree,
        role: 'tree',
        tabindex: 0,
        'aria-label': 'Znodes',
        'aria-activedescendant': visibleRows().some((row) => row.path === route.value.path) ? 'selected-znode' : null,
        onKeydown: [remember('keys'), onKeydown],
        onPointerdown: remember('pointer'),
      },
      visibleRows()
        .flatMap((row) => [item(row), row.branch && branchLine(row, row.branch)])
        .filter(Boolean),
    );
});
