// Searches a subtree by name and data.
import { ref } from '/lib/vue.js';
import { call } from '../core/api.js';
import { component, el, exact } from '../core/dom.js';
import { address, route, setQuery } from '../core/router.js';
import { useTask } from '../core/task.js';
import { count, lastIndexInAnyCase } from '../logic/format.js';
import { card, checkbox, form, input } from '../widgets/controls.js';
import { awaited, blank, deniedNotice } from '../widgets/states.js';
/** @import { VNodeChild } from '/lib/vue.js' */
/** @import { Matches } from '../core/types.js' */

/** @param {string} text @param {string} wanted @param {(part: string) => VNodeChild} [show] */
function marked(text, wanted, show = (part) => part) {
  const at = lastIndexInAnyCase(text, wanted);
  return at < 0
    ? show(text)
    : [
        show(text.slice(0, at)),
        el('mark', show(text.slice(at, at + wanted.length))),
        show(text.slice(at + wanted.length)),
      ];
}

/** @param {Matches} result @param {string} wanted */
const results = ({ matches, searched, complete, denied }, wanted) =>
  card(
    count(matches.length, 'match', 'matches'),
    el('span.muted', `${count(searched, 'znode')} searched`),
    deniedNotice('A part of this subtree was not searched.', denied),
    matches.length === 0 &&
      denied.length === 0 &&
      blank('search', 'Nothing matches', 'Try a shorter text, or search from a parent.'),
    el(
      'ul.matches',
      matches.map(({ path, excerpt }) =>
        el(
          'li',
          el('a.mono', { href: address('tree', path) }, excerpt === null ? marked(path, wanted) : path),
          excerpt !== null && el('p.mono.muted', marked(excerpt, wanted, exact)),
        ),
      ),
    ),
    !complete && el('footer', 'The search stopped here. Use a longer text, or a smaller subtree.'),
  );

export const searchTab = component(['path'], (/** @type {{ path: string }} */ { path }) => {
  const wanted = () => route.value.query.text ?? '';
  const text = ref(wanted());
  const inData = ref(route.value.query.in !== 'names');
  const search = useTask((options) => call('search', { path, text: wanted(), inData: inData.value }, options));
  function submit() {
    setQuery({ text: text.value, in: inData.value ? '' : 'names' });
    search.restart();
  }
  if (text.value) search.run();
  return () => [
    form(
      '.row.search',
      submit,
      input('Text to find', text.value, (next) => (text.value = next), { required: true }),
      checkbox('Also in the data', inData.value, (next) => (inData.value = next)),
      el('button.button.primary', 'Find'),
    ),
    awaited(search, (result) => results(result, wanted())) ??
      el(
        '.card',
        blank(
          'search',
          'Search this subtree',
          'It reads every znode below this one, and looks inside gzipped data. Case does not matter.',
        ),
      ),
  ];
});
