// The two helpers with which every view is written. A string child always becomes a text node, never markup.
import { defineComponent, h, isVNode } from '/lib/vue.js';
/** @import { VNode, VNodeChild } from '/lib/vue.js' */

/**
 * Returns an element, such as el('td.number', { title }, text). A child that is false or null is left out.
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
  return h(tag || 'div', { ...attributes, class: [classes, attributes.class] }, children);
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
