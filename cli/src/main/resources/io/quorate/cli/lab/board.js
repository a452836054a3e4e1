// Shows the state of the lock or the transaction that a scene is about.

import { html } from './dom.js';
import { upTo } from './recording.js';

/** @import { Board, Field } from './types.js' */

/**
 * @param {Field} field
 * @param {number} time
 */
function fieldOf({ label, text, tone, since, until }, time) {
  const left = Math.max(0, until - time);
  const amount = until - since < 1e6 ? `${Math.round(left / 1e3)} ms` : `${(left / 1e6).toFixed(1)} s`;
  const content = until === 0
    ? [text]
    : [`${amount} ${text}`, html('progress', { max: until - since, value: left })];
  return html('div', { class: tone.toLowerCase() }, html('dt', {}, label), html('dd', {}, ...content));
}

export class BoardView {
  constructor() {
    this.element = html('section', { class: 'board' });
  }

  /**
   * @param {Board[]} boards
   * @param {number} time
   */
  draw(boards, time) {
    const board = upTo(boards, time).at(-1);
    this.element.hidden = !board;
    if (!board) return;
    this.element.className = `board ${board.kind}`;
    const fields = board.fields.map((field) => fieldOf(field, time));
    this.element.replaceChildren(html('h3', {}, board.title), html('dl', {}, ...fields));
  }
}
