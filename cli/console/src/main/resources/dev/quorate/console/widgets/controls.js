// The small parts that every page is made of.
import { isVNode } from '/lib/vue.js';
import { el, valueOf } from '../core/dom.js';
import { address } from '../core/router.js';
import { about } from '../core/store.js';
import { ago, fromVisible, number, time, visible } from '../logic/format.js';
import { sum } from '../logic/treemap.js';
import { icon } from './icons.js';
/** @import { VNodeChild } from '/lib/vue.js' */
/** @import { IconName } from './icons.js' */
/** @import { Page } from '../core/types.js' */

/** @typedef {'good' | 'warn' | 'bad' | 'accent' | 'plain'} Tone */
/** @typedef {{ icon?: IconName, kind?: 'primary' | 'danger', disabled?: boolean, title?: string }} ButtonOptions */

/** @param {string} label @param {() => unknown} onClick @param {ButtonOptions} [options] */
export const button = (label, onClick, { icon: name, kind, ...rest } = {}) =>
  el('button.button', { type: 'button', class: kind, onClick: () => onClick(), ...rest }, name && icon(name), label);

/** A button that a read-only console disables. @param {string} label @param {() => unknown} onClick @param {ButtonOptions} [options] */
export const writeButton = (label, onClick, options) =>
  button(
    label,
    onClick,
    about.value?.allowWrites
      ? options
      : { ...options, disabled: true, title: 'The console is read-only. Start it with --allow-writes.' },
  );

/** @param {IconName} name @param {string} label @param {() => unknown} onClick @param {boolean} [disabled] */
export const iconButton = (name, label, onClick, disabled = false) =>
  el(
    'button.icon-button',
    { type: 'button', title: label, 'aria-label': label, disabled, onClick: () => onClick() },
    icon(name),
  );

/** @param {VNodeChild} label @param {Tone} [tone] @param {string} [title] */
export const badge = (label, tone = 'plain', title) => el('span.badge', { class: tone, title }, label);

/** @param {string} title @param {VNodeChild} tools @param {VNodeChild[]} body */
export const card = (title, tools, ...body) =>
  el('section.card', { 'aria-label': title }, el('header', el('h2', title), el('.tools', tools)), ...body);

/**
 * One choice of several, drawn as tabs or as a segmented button.
 * @template {string} T
 * @param {'tabs' | 'segments'} style @param {[T, VNodeChild][]} options @param {string} chosen @param {(value: T) => unknown} onChoose
 */
export const choice = (style, options, chosen, onChoose) =>
  el(
    `.${style}`,
    { role: 'group' },
    options.map(([value, label]) =>
      el('button', { type: 'button', 'aria-pressed': value === chosen, onClick: () => onChoose(value) }, label),
    ),
  );

/** @param {string} label @param {string} value @param {(value: string) => unknown} onInput @param {Record<string, unknown>} [attributes] */
export const input = (label, value, onInput, attributes) =>
  el('input', {
    'aria-label': label,
    placeholder: label,
    value: visible(value),
    spellcheck: false,
    autocomplete: 'off',
    onInput: (/** @type {Event} */ event) => onInput(fromVisible(valueOf(event), value)),
    ...attributes,
  });

/** @param {string} label @param {[string, string][]} options @param {string} chosen @param {(value: string) => unknown} onChoose */
export const select = (label, options, chosen, onChoose) =>
  el(
    'select',
    { 'aria-label': label, onChange: (/** @type {Event} */ event) => onChoose(valueOf(event)) },
    options.map(([value, text]) => el('option', { value, selected: value === chosen }, text)),
  );

/** @param {string} label @param {boolean} checked @param {(checked: boolean) => unknown} onChange */
export const checkbox = (label, checked, onChange) =>
  el('label.checkbox', el('input', { type: 'checkbox', checked, onChange: () => onChange(!checked) }), label);

/** @param {string} selector @param {() => unknown} onSubmit @param {VNodeChild[]} fields */
export function form(selector, onSubmit, ...fields) {
  /** @param {Event} event */
  const submit = (event) => {
    event.preventDefault();
    onSubmit();
  };
  return el(`form${selector}`, { onSubmit: submit }, ...fields);
}

/** @typedef {{ title: string, control?: VNodeChild, numeric?: boolean, width?: string }} Column */

/** Returns the pixels that a column needs at least. @param {Column} column */
const minWidth = ({ width }) => (!width ? 180 : width.endsWith('px') ? parseInt(width) : 115);

/** @param {unknown} children */
const elements = (children) => [children].flat(Infinity).filter(isVNode);

/**
 * Columns without a width share the rest. Where they do not fit, each row becomes a block of labelled cells.
 * @param {Column[]} columns The one without a title has the buttons of expandable rows. @param {VNodeChild} rows
 */
export function table(columns, rows) {
  for (const row of elements(rows)) {
    elements(row.children).forEach(({ props }, i) => {
      const { title, width } = columns[i] ?? {};
      if (props && !props.colspan) Object.assign(props, { 'data-label': title, 'data-long': !width?.endsWith('px') });
    });
  }
  /** @param {Column} column */
  const header = ({ title, control, numeric, width }) =>
    el('th', { class: { numeric }, style: { width } }, control ?? (title || el('span.unseen', 'Details')));
  return el(
    '.table',
    { style: { '--min-width': `${sum(columns.map(minWidth))}px` } },
    el('table', el('thead', el('tr', columns.map(header))), el('tbody', rows)),
  );
}

/**
 * A row, and the details below it while it is open.
 * @param {{ key: string, open: boolean, onToggle: () => unknown, details: () => VNodeChild }} options @param {VNodeChild[]} cells
 */
export function expandableRow({ key, open, onToggle, details }, ...cells) {
  const toggle = el(
    'button.disclosure',
    { type: 'button', 'aria-label': 'Details', 'aria-expanded': open },
    icon('right'),
  );
  /** @param {Event} event */
  const onClick = (event) => !(/** @type {Element} */ (event.target).closest('a')) && onToggle();
  return [
    el('tr.expandable', { key, class: { open }, onClick }, el('td', toggle), ...cells),
    open && el('tr.details', { key: `${key} details` }, el('td', { colspan: cells.length + 1 }, details())),
  ];
}

/** @param {Page} page @param {(offset: number) => unknown} onOffset */
export const pager = ({ offset, pageSize, matches }, onOffset) =>
  el(
    '.pager',
    el(
      'span',
      `${number(Math.min(offset + 1, matches))}–${number(Math.min(offset + pageSize, matches))} of ${number(matches)}`,
    ),
    iconButton('left', 'Previous page', () => onOffset(offset - pageSize), offset === 0),
    iconButton('right', 'Next page', () => onOffset(offset + pageSize), offset + pageSize >= matches),
  );

/** A bar of coloured parts. @param {[string, number][]} parts The class and the share, from 0 to 1, of each. */
export const bar = (...parts) =>
  el(
    'span.bar',
    parts.map(([kind, share]) => el('span', { class: kind, style: { width: `${100 * share}%` } })),
  );

/** @param {[string, string][]} entries The class and the label of each colour. */
export const legend = (...entries) =>
  el(
    '.legend',
    entries.map(([kind, label]) => el('span', el('i.swatch', { class: kind }), label)),
  );

/** @param {number} timeMs */
export const timestamp = (timeMs) =>
  el('time', { title: `${new Date(timeMs).toISOString()}, ${ago(timeMs)}` }, time(timeMs));

/** @param {string} path */
export const pathLink = (path) => el('a.mono', { href: address('tree', path), title: path }, path);

/** @param {string} id */
export const sessionLink = (id) => el('a.mono', { href: address('clients', '/', { filter: id }) }, id);

/**
 * Names a client by its tenant, its identities and its address. One login can prove several identities with the same
 * name, so each name stands once.
 * @param {string[]} identities @param {string | null} ip @param {string} [tenant]
 */
export function clientName(identities, ip, tenant) {
  const names = identities.map((identity) => identity.slice(identity.indexOf(':') + 1));
  return el(
    'span.client',
    { title: [...identities, ip].join(' ') },
    tenant ? badge(tenant, 'plain', 'The tenant') : null,
    names.map(
      (name, i) =>
        name !== tenant &&
        names.indexOf(name) === i &&
        el('span', el('span.faint', identities[i]?.slice(0, -name.length)), el('b', name)),
    ),
    ip && el('span.mono', { class: { muted: identities.length } }, ip),
  );
}
