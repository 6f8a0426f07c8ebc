// A modal dialog. The browser keeps the focus inside it. Only its buttons discard the user's input without asking.
import { ref } from '/lib/vue.js';
import { el } from '../core/dom.js';
import { guardHistory } from '../core/router.js';
import { button, form } from './controls.js';
/** @import { VNode, VNodeChild } from '/lib/vue.js' */

/**
 * @typedef {object} DialogOptions
 * @property {string} title
 * @property {() => unknown} onClose
 * @property {boolean} [narrow]
 * @property {boolean} [wide]
 * @property {boolean} [edited] Whether Escape and the browser's Back must ask before they discard the user's input.
 * @property {boolean} [writing] Whether the action is running.
 * @property {() => void} [stop] While the action runs, Escape calls this and closes nothing.
 * @property {Action} [action]
 */

/**
 * @typedef {object} Action
 * @property {string} label
 * @property {() => unknown} run
 * @property {boolean} [disabled]
 * @property {boolean} [danger]
 * @property {boolean} [revised] Whether it now does something else than the user has confirmed. It then has no shortcut.
 */

/** Only one dialog is open at a time. */
let open = /** @type {DialogOptions | null} */ (null);
const askingToDiscard = ref(false);

/** Returns whether the user would lose input, or the outcome of a write, with the page. */
export const hasUnfinishedEdit = () => Boolean(open?.edited || open?.writing);

/** Returns whether the dialog may close. Otherwise it asks. */
const mayClose = () => !(askingToDiscard.value = Boolean(open?.edited));

/** @param {DialogOptions} options */
const submit = ({ action, writing }) => action && !action.disabled && !writing && action.run();

guardHistory(mayClose);
addEventListener('beforeunload', (event) => hasUnfinishedEdit() && event.preventDefault());
// The dialog itself gets no keys after its focused button has been disabled.
addEventListener('keydown', (event) => {
  if (!open) return;
  if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) {
    event.preventDefault();
    if (!event.repeat && !open.action?.revised) submit(open);
  } else if (event.key === 'Escape' && open.writing && open.stop) {
    event.preventDefault();
    open.stop();
  } else if (event.key === 'Escape' && !mayClose()) {
    event.preventDefault();
  }
});

/** @param {VNode} node */
const element = (node) => /** @type {HTMLDialogElement} */ (node.el);

/** @param {DialogOptions} options @param {VNodeChild[]} body */
export function dialog(options, ...body) {
  const { title, onClose, narrow, wide, writing, stop, action } = options;
  const attributes = {
    'aria-label': title,
    class: { narrow, wide },
    onClose,
    onCancel: (/** @type {Event} */ event) => mayClose() || event.preventDefault(),
    onInput: () => (askingToDiscard.value = false),
    onVnodeMounted: (/** @type {VNode} */ node) => {
      open = options;
      element(node).showModal();
    },
    onVnodeUpdated: () => (open = options),
    onVnodeBeforeUnmount: (/** @type {VNode} */ node) => {
      open = null;
      askingToDiscard.value = false;
      // Closing it returns the focus to the control that opened it.
      element(node).close();
    },
  };
  return el(
    'dialog',
    attributes,
    form(
      '',
      () => submit(options),
      el('h2', title),
      el('.body', ...body),
      el(
        'footer',
        askingToDiscard.value && el('span.attention', { role: 'alert' }, 'Discard your changes?'),
        writing && !stop && el('span.row.muted', el('i.spinner'), 'Waiting for the ensemble'),
        !(writing && stop) && button(askingToDiscard.value ? 'Discard' : action ? 'Cancel' : 'Close', onClose),
        action &&
          el(
            'button.button',
            { class: action.danger ? 'danger' : 'primary', disabled: action.disabled || writing },
            action.label,
          ),
      ),
    ),
  );
}
