// Draws the nodes with their timers, their links, the quorums and the messages in flight.

import { Clients } from './clients.js';
import { fill, setText, svg } from './dom.js';
import { moveTo } from './geometry.js';
import { isHeartbeat, lostAt } from './recording.js';

/** @import { Action, Packet, Recording } from './types.js' */
/** @import { Box, Geometry } from './geometry.js' */
/** @import { Moment } from './recording.js' */

/** A full ring is this much time, in microseconds. No election timer is longer. */
const LONGEST_TIMER = 2_000_000;

/** A busy seed has more messages in flight than anyone could tell apart. */
const MAX_PACKETS = 120;
const MAX_LABELS = 10;

export class Diagram {
  /**
   * @param {Recording} recording
   * @param {Geometry} geometry
   * @param {((action: Action) => void) | undefined} act performs an action, if the run can be changed
   */
  constructor(recording, geometry, act) {
    this.recording = recording;
    this.geometry = geometry;
    this.clients = new Clients(geometry);
    this.bands = svg('g');
    this.act = act;
    /** @type {Moment | undefined} */
    this.moment = undefined;
    /** @type {Map<number, {shape: SVGElement, label: SVGElement}>} */
    this.packets = new Map();
    this.links = recording.nodes.flatMap((_, one) =>
      recording.nodes.slice(one + 1).map((_, offset) => this.createLink(one, one + 1 + offset)),
    );
    this.nodes = recording.nodes.map((_, node) => this.createNode(node));
    this.air = svg('g');
    this.element = svg(
      'svg',
      { class: 'diagram', viewBox: geometry.viewBox, role: 'group', 'aria-label': 'Cluster', tabindex: -1 },
      this.bands,
      this.clients.element,
      svg('g', {}, ...this.links.map((link) => link.shape)),
      svg('g', {}, ...this.nodes.map((node) => node.shape)),
      this.air,
    );
  }

  /** @param {Recording} recording of the same cluster; its packets may reuse the ids of the old ones */
  update(recording) {
    this.recording = recording;
    if (this.air.contains(document.activeElement)) this.element.focus();
    this.air.replaceChildren();
    this.packets.clear();
  }

  /** @param {number} node */
  place(node) {
    return this.geometry.place(node);
  }

  /**
   * Makes a shape a button, if the run can be changed.
   * @param {SVGElement} shape
   * @param {() => Action} action
   */
  offer(shape, action) {
    const act = this.act;
    if (!act) return fill(shape, { role: 'img' });
    // A message may have moved on by the time the button of the mouse is released.
    shape.addEventListener('pointerdown', (event) => {
      if (event.button === 0 && shape.classList.contains('packet')) act(action());
    });
    shape.addEventListener('click', (event) => {
      if (event.detail === 0 || !shape.classList.contains('packet')) act(action());
    });
    shape.addEventListener('keydown', (event) => {
      if (event.key !== 'Enter' && event.key !== ' ') return;
      event.preventDefault();
      act(action());
    });
    return fill(shape, { role: 'button', tabindex: 0 });
  }

  /**
   * @param {number} node
   * @param {number} other
   */
  createLink(node, other) {
    const [from, to] = [this.place(node), this.place(other)];
    const ends = { x1: from.x, y1: from.y, x2: to.x, y2: to.y };
    const middle = this.geometry.along(from, to, 0.5);
    const sign = svg('text', { y: 5 });
    const title = svg('title');
    const shape = svg(
      'g',
      { 'data-link': `${node}-${other}` },
      title,
      svg('line', { ...ends, class: 'reach' }),
      svg('line', { ...ends, class: 'wire' }),
      svg('g', { transform: `${moveTo(middle)} rotate(${middle.degrees})` }, sign),
    );
    this.offer(shape, () => ({ kind: this.moment?.isCut(node, other) ? 'mend' : 'cut', node, other }));
    return { node, other, shape, sign, title };
  }

  /** @param {number} node */
  createNode(node) {
    const { radius } = this.geometry;
    const name = svg('text', { class: 'name', y: -9 });
    const role = svg('text', { y: 6 });
    const term = svg('text', { y: 19 });
    const timer = svg('circle', { class: 'timer', r: radius + 4, pathLength: 1, transform: 'rotate(-90)' });
    const title = svg('title');
    const shape = svg(
      'g',
      { 'data-node': node, transform: moveTo(this.place(node)) },
      title,
      svg('circle', { class: 'halo', r: radius + 9 }),
      svg('circle', { class: 'body', r: radius }),
      timer,
      name,
      role,
      term,
    );
    this.offer(shape, () => ({ kind: this.moment?.isUp(node) ? 'crash' : 'restart', node }));
    return { shape, name, role, term, timer, title };
  }

  /** @param {Packet} packet */
  createPacket(packet) {
    const { nodes, protocol } = this.recording;
    const { degrees } = this.geometry.along(this.place(packet.from), this.place(packet.to), 0);
    const what = `${packet.messages.join(', ')} from ${nodes[packet.from]} to ${nodes[packet.to]}`;
    const label = svg('text');
    const shape = svg(
      'g',
      { 'data-packet': packet.id },
      svg('title', {}, this.act ? `${what}: drop it` : what),
      svg('circle', { class: 'reach', r: 12 }),
      isHeartbeat(packet)
        ? svg('circle', { class: 'ring', r: 3.5 })
        : svg('path', { d: 'M9 0L-7 7L-3 0L-7 -7Z', transform: `rotate(${degrees})` }),
      label,
    );
    this.air.append(this.offer(shape, () => ({ kind: 'drop', protocol, packet: packet.id })));
    return { shape, label };
  }

  /**
   * @param {Moment} moment
   * @param {number} group the group whose roles the nodes show
   * @param {number} acting the node of the current step
   */
  draw(moment, group, acting) {
    this.moment = moment;
    this.drawLinks(moment);
    this.drawNodes(moment, group, acting);
    this.drawQuorums(moment, group);
    this.clients.draw(moment);
    this.drawPackets(moment);
  }

  /**
   * Puts a band around the nodes that have agreed.
   * @param {Moment} moment
   * @param {number} group
   */
  drawQuorums(moment, group) {
    const bands = moment.quorumsOf(group).map(({ members, isReached }) => {
      const corners = members.map((node) => this.place(node)).map(({ x, y }) => `${x} ${y}`);
      const outline = { d: `M${corners.join('L')}Z`, 'stroke-width': 2 * this.geometry.radius + 22 };
      return svg('path', { ...outline, class: isReached ? 'band reached' : 'band' });
    });
    this.bands.replaceChildren(...bands);
  }

  /** @param {Moment} moment */
  drawLinks(moment) {
    const names = this.recording.nodes;
    for (const { node, other, shape, sign, title } of this.links) {
      const [there, back] = [moment.isCut(node, other), moment.isCut(other, node)];
      const state = there && back ? 'cut' : there || back ? 'cut in one direction' : 'open';
      fill(shape, { class: there || back ? 'link cut' : 'link' });
      setText(sign, there && back ? '✕' : there ? '→✕' : back ? '✕←' : '');
      const offer = this.act ? `: ${there ? 'mend' : 'cut'} it` : '';
      setText(title, `The link between ${names[node]} and ${names[other]} is ${state}${offer}`);
    }
  }

  /**
   * @param {Moment} moment
   * @param {number} group
   * @param {number} acting
   */
  drawNodes(moment, group, acting) {
    this.nodes.forEach(({ shape, name, role, term, timer, title }, node) => {
      const isUp = moment.isUp(node);
      const state = isUp ? moment.stateOf(node, group) : undefined;
      const leads = state?.leader === node;
      const kind = !isUp ? 'down' : leads ? 'leader' : (state?.leader ?? -1) < 0 ? 'searching' : 'follower';
      fill(shape, { class: `node ${kind}${node === acting ? ' acting' : ''}` });
      setText(name, `${leads ? '★ ' : ''}${this.recording.nodes[node]}`);
      setText(role, isUp ? (state?.role ?? 'no replica') : 'down');
      setText(term, state?.term ?? '');
      fill(timer, { 'stroke-dasharray': `${(moment.timerOf(node, group) / LONGEST_TIMER).toFixed(3)} 1` });
      const offer = this.act ? `: ${isUp ? 'crash' : 'restart'} it` : '';
      const facts = [this.recording.nodes[node], role.textContent, term.textContent].filter(Boolean);
      setText(title, facts.join(', ') + offer);
    });
  }

  /** @param {Moment} moment */
  drawPackets(moment) {
    const flying = moment.flying.slice(-MAX_PACKETS);
    for (const [id, { shape }] of this.packets) {
      if (flying.some((packet) => packet.id === id)) continue;
      if (document.activeElement === shape) this.element.focus();
      shape.remove();
      this.packets.delete(id);
    }
    /** @type {Box[]} */
    const labelled = [];
    for (const packet of flying) {
      const drawn = this.packets.get(packet.id) ?? this.createPacket(packet);
      this.packets.set(packet.id, drawn);
      const share = Math.min(1, (moment.time - packet.at) / Math.max(1, packet.due - packet.at));
      // The recording does not have the fate of a message that is due after its end.
      const isDoomed = packet.due >= this.recording.end && share >= 0.5 && moment.isCut(packet.from, packet.to);
      const isLost = isDoomed || lostAt(packet) <= moment.time;
      const point = this.geometry.along(this.place(packet.from), this.place(packet.to), isLost ? 0.5 : share, 10);
      fill(drawn.shape, { class: isLost ? 'packet lost' : 'packet', transform: moveTo(point) });
      const more = packet.messages.length > 1 ? ` +${packet.messages.length - 1}` : '';
      const text = `${isLost ? '✕ ' : ''}${packet.messages[0]}${more}`;
      const isWanted = !isHeartbeat(packet) && labelled.length < MAX_LABELS;
      const box = isWanted ? this.geometry.roomForLabel(point, text.length, labelled) : undefined;
      if (box) labelled.push(box);
      fill(drawn.label, { x: (box?.x ?? point.x) - point.x, y: (box?.y ?? point.y) - point.y + 4 });
      setText(drawn.label, box ? text : isLost ? '✕' : '');
    }
  }
}
