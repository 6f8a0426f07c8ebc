// A modal dialog. The browser keeps the focus inside it, and closes it on Escape.
import { ref } from '/lib/vue.js';
import { el } from '../core/dom.js';
import { button, form } from './controls.js';
/** @import { VNode, VNodeChild } from '/lib/vue.js' */

/**
 * @typedef {object} DialogOptions
 * @property {string} title
 * @property {() => unknown} onClose
 * @property {boolean} [narrow]
 * @property {boolean} [edited] Whether Escape must ask before it discards the user's input.
 * @property {{ running: boolean, cancel: () => void }} [writes] While they run, Escape stops them and closes nothing.
 * @property {{ label: string, run: () => unknown, disabled?: boolean, danger?: boolean }} [action]
 */

/** Only one dialog is open at a time. */
const askingToDiscard = ref(false);

/** @param {VNode} node */
const element = (node) => /** @type {HTMLDialogElement} */ (node.el);

/** @param {DialogOptions} options @param {VNodeChild[]} body */
export function dialog({ title, onClose, narrow, edited, writes, action }, ...body) {
  const submit = () => action && !action.disabled && action.run();
  /** @param {KeyboardEvent} event */
  function onKeydown(event) {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) submit();
    const asks = event.key === 'Escape' && Boolean(edited);
    if (asks) event.preventDefault();
    if (asks || event.target instanceof HTMLTextAreaElement) askingToDiscard.value = asks;
  }
  /** @param {Event} event */
  function onCancel(event) {
    if (writes?.running) event.preventDefault();
    writes?.cancel();
  }
  const attributes = {
    'aria-label': title,
    class: { narrow },
    onClose,
    onCancel,
    onKeydown,
    onVnodeBeforeMount: () => (askingToDiscard.value = false),
    onVnodeMounted: (/** @type {VNode} */ node) => element(node).showModal(),
    // Closing it returns the focus to the control that opened it.
    onVnodeBeforeUnmount: (/** @type {VNode} */ node) => element(node).close(),
  };
  return el(
    'dialog',
    attributes,
    form(
      '',
      submit,
      el('h2', title),
      el('.body', ...body),
      el(
        'footer',
        askingToDiscard.value && el('span.attention', { role: 'alert' }, 'Discard your changes?'),
        !writes?.running && button(askingToDiscard.value ? 'Discard' : action ? 'Cancel' : 'Close', onClose),
        action &&
          el('button.button', { class: action.danger ? 'danger' : 'primary', disabled: action.disabled }, action.label),
      ),
    ),
  );
}
