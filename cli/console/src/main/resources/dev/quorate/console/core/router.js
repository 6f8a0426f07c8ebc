// Keeps the page, the znode and the page's options in the address, so that each view can be bookmarked.
import { shallowRef } from '/lib/vue.js';
import { decodeSegment } from '../logic/paths.js';

/** @typedef {'overview' | 'tree' | 'history' | 'clients'} PageName */
/** @typedef {Record<string, string | undefined>} Query */

function parse() {
  const [, first = '', ...segments] = location.pathname.split('/');
  return {
    page: /** @type {PageName} */ (first || 'overview'),
    path: '/' + segments.filter(Boolean).map(decodeSegment).join('/'),
    query: /** @type {Query} */ (Object.fromEntries(new URLSearchParams(location.search))),
  };
}

export const route = shallowRef(parse());
/** Without the fragment, which has a token at first. */
const currentUrl = () => location.pathname + location.search;
let shownUrl = currentUrl();
let mayLeave = () => true;

/** Lets a check keep the page when the user presses Back or Forward. @param {() => boolean} check */
export const guardHistory = (check) => (mayLeave = check);

function show() {
  shownUrl = currentUrl();
  route.value = parse();
}

addEventListener('popstate', () => (mayLeave() ? show() : history.pushState(null, '', shownUrl)));

/** @param {PageName} page @param {string} [path] @param {Query} [query] */
export function address(page, path = '/', query = {}) {
  const search = new URLSearchParams(Object.entries(query).flatMap(([key, value]) => (value ? [[key, value]] : [])));
  const znode = path === '/' ? '' : path.split('/').map(encodeURIComponent).join('/');
  return (page === 'overview' ? '/' : `/${page}${znode}`) + (search.size ? `?${search}` : '');
}

/** @param {string} url @param {boolean} [replace] Whether the Back button skips the current address. */
export function go(url, replace = false) {
  history[replace ? 'replaceState' : 'pushState'](null, '', url);
  show();
}

/** Changes options of the current page. @param {Query} changes */
export function setQuery(changes) {
  const { page, path, query } = route.value;
  go(address(page, path, { ...query, ...changes }), true);
}

addEventListener('click', (event) => {
  const link = event.target instanceof Element ? event.target.closest('a') : null;
  if (link && !event.ctrlKey && !event.metaKey && !event.shiftKey) {
    event.preventDefault();
    go(link.href);
  }
});
