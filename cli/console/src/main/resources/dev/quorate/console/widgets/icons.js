// The icons, as strokes on a grid of 16 by 16.
import { el } from '../core/dom.js';

const CIRCLE = 'M14.25 8a6.25 6.25 0 1 1-12.5 0 6.25 6.25 0 0 1 12.5 0';
const STROKES = {
  alert: 'M8 2.2 1.6 13.4h12.8zM8 6.6v3M8 11.5v.01',
  check: `${CIRCLE}M5.4 8.2l1.8 1.8 3.5-3.8`,
  close: 'M4 4l8 8M12 4l-8 8',
  copy: 'M5.5 5.5h8v8h-8zM10.5 5.5v-3h-8v8h3',
  edit: 'M2.5 13.5l.7-3 7.8-7.8 2.3 2.3-7.8 7.8zM9.5 4.2l2.3 2.3',
  help: `${CIRCLE}M6.2 6.3A1.85 1.85 0 1 1 8 8.3v.8M8 11.3v.01`,
  history: `${CIRCLE}M8 4.6V8l2.3 1.5`,
  info: `${CIRCLE}M8 7.4v3.6M8 5v.01`,
  left: 'M10 4 6 8l4 4',
  lock: 'M3.5 7.2h9v6.3h-9zM5.5 7.2V5a2.5 2.5 0 0 1 5 0v2.2',
  moon: 'M13.5 9.6A5.8 5.8 0 0 1 6.4 2.5a5.8 5.8 0 1 0 7.1 7.1',
  plus: 'M8 3v10M3 8h10',
  pulse: 'M1.5 8h3l2-5 3 10 2-5h3',
  refresh: 'M13.2 9.2A5.3 5.3 0 1 1 12.4 5M13 2.3v3.2H9.8',
  right: 'M6 4l4 4-4 4',
  search: 'M11.5 7a4.5 4.5 0 1 1-9 0 4.5 4.5 0 0 1 9 0M10.4 10.4 14 14',
  sun: 'M10.7 8a2.7 2.7 0 1 1-5.4 0 2.7 2.7 0 0 1 5.4 0M8 1.5v1.2M8 13.3v1.2M1.5 8h1.2M13.3 8h1.2M3.4 3.4l.9.9M11.7 11.7l.9.9M3.4 12.6l.9-.9M11.7 4.3l.9-.9',
  trash: 'M2.5 4.3h11M6 4.3V2.5h4v1.8M4 4.3l.6 9.2h6.8l.6-9.2',
  tree: 'M2.5 2.5h4v3h-4zM9.5 6.5h4v3h-4zM9.5 11h4v3h-4zM4.5 5.5v7h5M4.5 8h5',
  undo: 'M5.5 3 2.5 6l3 3M2.5 6h7a3.7 3.7 0 0 1 0 7.4H6',
  users:
    'M8.6 5.2a2.4 2.4 0 1 1-4.8 0 2.4 2.4 0 0 1 4.8 0M1.7 13.4a4.5 4 0 0 1 9 0M10.8 3a2.4 2.4 0 0 1 0 4.5M12.3 10a4 4 0 0 1 2 3.4',
};

/** @typedef {keyof typeof STROKES} IconName */

/** @param {IconName} name */
export const icon = (name) =>
  el('svg.icon', { viewBox: '0 0 16 16', 'aria-hidden': true }, el('path', { d: STROKES[name] }));
