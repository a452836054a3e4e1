// The elements that all views share.

import { Component, h } from './lib/preact.js';
import { number } from './format.js';

/** @typedef {import('./lib/preact.js').ComponentChildren} Children */

/** @param {string} id @param {Children} title @param {Children[]} content */
export function section(id, title, ...content) {
  return h('section', { id, 'aria-labelledby': `${id}-title` }, h('h2', { id: `${id}-title` }, title), ...content);
}

/** @param {string} text */
export function empty(text) {
  return h('p', { class: 'empty' }, text);
}

/** @param {string} text */
export function code(text) {
  return h('code', null, text);
}

/** A block that shows a command. Its lines break between words, not at the dashes of options. @param {string} text */
export function commandBlock(text) {
  return h('pre', { class: 'command' }, text.split(/(\s)/).map((word) => (word.startsWith('-') ? h('span', null, word) : word)));
}

/** A cell with details below its main text. @param {Children} main @param {Children} details */
export function twoLines(main, details) {
  return h('div', { class: 'lines' }, h('div', null, main), details && h('div', { class: 'hint' }, details));
}

/** A state, told by a sign and words as well as by colour. @param {'good' | 'warn' | 'bad'} level @param {string} text */
export function badge(level, text) {
  const sign = { good: '✓', warn: '!', bad: '✕' }[level];
  return h('span', { class: `badge ${level}` }, h('span', { 'aria-hidden': true }, `${sign} `), text);
}

/** A bar that shows how full something is, with a text beside it. @param {number} value @param {number} max @param {string} text */
export function meter(value, max, text) {
  return h('span', { class: 'time' }, h('progress', { value, max, 'aria-hidden': true }), ` ${text}`);
}

/** @param {string} text @param {() => void} onClick @param {string} [subject] what the button acts on, for screen readers */
export function button(text, onClick, subject) {
  return h('button', { type: 'button', onClick, 'aria-label': subject && `${text} ${subject}` }, text);
}

/** The text of the field that an event comes from. @param {Event} event */
export function valueOf(event) {
  return /** @type {HTMLInputElement} */ (event.currentTarget).value;
}

/** @param {() => void} action */
export function submitting(action) {
  return (/** @type {Event} */ event) => {
    event.preventDefault();
    action();
  };
}

/**
 * A table. On a narrow screen, each row becomes a block with the headings as labels.
 *
 * @param {string[]} headings an empty heading marks a column of buttons
 * @param {{ key: string, cells: Children[] }[]} rows
 */
export function table(headings, rows) {
  return h('table', null,
    h('thead', null, h('tr', null, headings.map((heading) =>
      h('th', { scope: 'col' }, heading || h('span', { class: 'unseen' }, 'Actions'))))),
    h('tbody', null, rows.map(({ key, cells }) => h('tr', { key }, cells.map((cell, column) =>
      h('td', { 'data-label': headings[column], class: headings[column] ? undefined : 'buttons' }, cell))))));
}

/**
 * Buttons for the pages of a list. A button keeps the focus when the end of the list is reached.
 *
 * @param {Children} text @param {(() => void) | false} previous @param {(() => void) | false} next
 */
export function pager(text, previous, next) {
  const step = (/** @type {string} */ label, /** @type {(() => void) | false} */ action) =>
    h('button', { type: 'button', 'aria-disabled': !action, onClick: action || undefined }, label);
  return h('div', { class: 'pager' },
    h('span', null, text), (previous || next) && [step('Previous', previous), step('Next', next)]);
}

/**
 * The pager of a list whose length is known.
 *
 * @param {number} first @param {number} size @param {number} total @param {(first: number) => void} move
 */
export function numberedPager(first, size, total, move) {
  return total > size && pager(
    `${number(first + 1)} to ${number(Math.min(total, first + size))} of ${number(total)}`,
    first > 0 && (() => move(first - size)),
    first + size < total && (() => move(first + size)));
}

/** The start of the page that is nearest to `first`. @param {number} first @param {number} size @param {number} total */
export function pageStart(first, size, total) {
  return Math.max(0, Math.min(first, Math.floor((total - 1) / size) * size));
}

/** @typedef {{ headings: string[], rows: { key: string, cells: Children[] }[], size: number }} PagedTableProps */
/** @typedef {{ first: number }} PagedTableState */

/**
 * A table with pages.
 *
 * @extends {Component<PagedTableProps, PagedTableState>}
 */
export class PagedTable extends Component {
  state = { first: 0 };

  render() {
    const { headings, rows, size } = this.props;
    const first = pageStart(this.state.first, size, rows.length);
    return [
      table(headings, rows.slice(first, first + size)),
      numberedPager(first, size, rows.length, (to) => this.setState({ first: to })),
    ];
  }
}
