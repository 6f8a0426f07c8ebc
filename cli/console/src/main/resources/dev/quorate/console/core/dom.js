// The helpers with which every view is written. A string child always becomes a text node, never markup.
import { createTextVNode, defineComponent, h, isVNode } from '/lib/vue.js';
import { visible } from '../logic/format.js';
/** @import { VNode, VNodeChild } from '/lib/vue.js' */

/** @param {VNodeChild} child @returns {VNodeChild} */
const escaped = (child) =>
  typeof child === 'string' ? visible(child) : Array.isArray(child) ? child.map(escaped) : child;

/** Returns a znode's data as a child that el does not escape. @param {string} data */
export const exact = (data) => createTextVNode(data);

/**
 * Returns an element, such as el('td.number', { title }, text). A child that is false or null is left out.
 * Its text and its title are escaped, so that a name cannot pass for another.
 * @param {string} selector
 * @param {VNodeChild | Record<string, unknown>} [first] The attributes and listeners, or the first child.
 * @param {VNodeChild[]} rest
 * @returns {VNode}
 */
export function el(selector, first, ...rest) {
  const [tag, ...classes] = selector.split('.');
  const hasAttributes = typeof first === 'object' && first !== null && !Array.isArray(first) && !isVNode(first);
  const attributes = hasAttributes ? first : {};
  const children = hasAttributes || first === undefined ? rest : [first, ...rest];
  const title = typeof attributes.title === 'string' ? { title: visible(attributes.title) } : {};
  return h(tag || 'div', { ...attributes, ...title, class: [classes, attributes.class] }, children.map(escaped));
}

/**
 * Defines a view with state of its own, and returns the function that places it. Another key gives it a fresh state.
 * @template {object} P
 * @param {(keyof P & string)[]} names
 * @param {(props: P) => () => VNodeChild} setup
 * @returns {(props: P & { key?: string }) => VNode}
 */
export function component(names, setup) {
  const definition = defineComponent({
    props: /** @type {string[]} */ (names),
    setup: (props) => setup(/** @type {P} */ (props)),
  });
  return (props) => h(definition, props);
}

/** Returns the text of the field that fired an event. @param {Event} event */
export const valueOf = (event) => /** @type {HTMLInputElement} */ (event.target).value;
