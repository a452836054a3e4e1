// Draws each client beside the node of its latest request.

import { html, svg } from './dom.js';
import { outcomeOf } from './recording.js';

/** @import { Geometry } from './geometry.js' */
/** @import { Moment } from './recording.js' */
/** @import { Call } from './types.js' */

const GAP = 5;
const MIN_TEXT_WIDTH = 100;

export class Clients {
  /** @param {Geometry} geometry */
  constructor(geometry) {
    this.geometry = geometry;
    this.element = svg('g');
    this.drawn = '';
  }

  /** @param {Moment} moment */
  draw({ calls, time }) {
    const latest = [...new Map(calls.map((call) => [call.client, call])).values()];
    const version = JSON.stringify(latest.map((call) => [call, outcomeOf(call, time).kind]));
    if (version === this.drawn) return;
    this.drawn = version;
    const isLeft = (/** @type {Call} */ call) => this.geometry.place(call.node).x < this.geometry.width / 2 - 1;
    this.element.replaceChildren(
      ...this.column(latest.filter(isLeft), true, time),
      ...this.column(latest.filter((call) => !isLeft(call)), false, time),
    );
  }

  /**
   * Puts each card at the height of its node, or as near to it as the other cards allow.
   * @param {Call[]} calls
   * @param {boolean} isLeft
   * @param {number} time
   */
  column(calls, isLeft, time) {
    const { geometry } = this;
    const { width, height } = geometry.card;
    const x = isLeft ? 0 : geometry.width - width;
    let free = 0;
    return calls
      .map((call) => ({ call, node: geometry.place(call.node) }))
      .sort((a, b) => a.node.y - b.node.y)
      .map(({ call, node }, position) => {
        const lowest = geometry.height + GAP - (calls.length - position) * (height + GAP);
        const y = Math.max(free, Math.min(lowest, node.y - height / 2));
        free = y + height + GAP;
        const line = svg('line', { x1: isLeft ? width : x, y1: y + height / 2, x2: node.x, y2: node.y });
        const card = svg('foreignObject', { x, y, width, height }, html('div', { class: 'holder' }, this.card(call, time)));
        return svg('g', { class: 'client', 'data-client': call.client }, line, card);
      });
  }

  /**
   * @param {Call} call
   * @param {number} time
   */
  card(call, time) {
    const { kind, text } = outcomeOf(call, time);
    const name = call.client.length === 1 ? `Client ${call.client}` : call.client;
    const lines = this.geometry.card.width < MIN_TEXT_WIDTH
      ? [html('strong', {}, call.client.slice(0, 1))]
      : [html('strong', {}, name), html('p', {}, call.request), html('p', { class: 'answer' }, text)];
    return html('div', { class: `card ${kind}`, title: `${name}: ${call.request}: ${text}` }, ...lines);
  }
}
