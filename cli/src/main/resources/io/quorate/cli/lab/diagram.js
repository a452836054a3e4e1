// Draws the nodes with their timers, their links, the quorums and the messages in flight.

import { Clients } from './clients.js';
import { fill, setText, svg } from './dom.js';
import { moveTo } from './geometry.js';
import { hasStar, isHeartbeat, lostAt, roleOf } from './recording.js';

/** @import { Action, Packet, Recording, State, Style } from './types.js' */
/** @import { Subject } from './inspector.js' */
/** @import { Box, Geometry } from './geometry.js' */
/** @import { Moment } from './recording.js' */

/** The time that a full timer ring represents, in microseconds. No election timer is longer. */
const LONGEST_TIMER = 2_000_000;

/** The limit on drawn packets. A busy seed has more messages in flight than anyone could tell apart. */
const MAX_PACKETS = 120;
const MAX_LABELS = 10;

/**
 * The message labels of a plain scene, which names no protocol yet. Other messages have no label there.
 * @type {Record<string, string>}
 */
const PLAIN_LABELS = {
  AppendEntries: 'Copy', 'Accept (2a)': 'Copy', PROPOSE: 'Copy',
  'Append OK': 'Confirmation', 'Accepted (2b)': 'Confirmation', ACK: 'Confirmation',
  'Commit index': 'Decision', Chosen: 'Decision', COMMIT: 'Decision',
  'Forwarded write': 'Forwarded write',
};

/** The messages that only monitor the leader. Heartbeats among them also confirm reads. */
const OF_LEADERSHIP = /^(Heartbeat|Leader )/;

/**
 * Makes a shape a button.
 * @param {SVGElement} shape
 * @param {() => void} press
 */
function makeButton(shape, press) {
  // A message may have moved on by the time the button of the mouse is released.
  shape.addEventListener('mousedown', (event) => {
    if (event.button !== 0 || !shape.classList.contains('packet')) return;
    event.preventDefault();
    press();
  });
  shape.addEventListener('click', (event) => {
    if (event.detail === 0 || !shape.classList.contains('packet')) press();
  });
  shape.addEventListener('keydown', (event) => {
    if (event.key !== 'Enter' && event.key !== ' ') return;
    event.preventDefault();
    press();
  });
  return fill(shape, { role: 'button', tabindex: 0 });
}

/**
 * The class that gives a running node its colour.
 * @param {State | undefined} state
 * @param {Style} style
 */
function colourOf(state, style) {
  if (state && style === 'PROPOSERS') return roleOf(state, style);
  return hasStar(state, style) ? 'leader' : (state?.leader ?? -1) < 0 ? 'searching' : 'follower';
}

export class Diagram {
  /**
   * @param {Recording} recording
   * @param {Geometry} geometry
   * @param {(subject: Subject) => void} inspect
   * @param {((action: Action) => void) | undefined} act performs an action, if the run can be changed
   */
  constructor(recording, geometry, inspect, act) {
    this.recording = recording;
    this.geometry = geometry;
    this.clients = new Clients(geometry);
    this.bands = svg('g');
    this.inspect = inspect;
    this.act = act;
    /** @type {Style} */
    this.style = 'FULL';
    this.withHeartbeats = true;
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
      { class: geometry.isCrowded ? 'diagram crowded' : 'diagram', viewBox: geometry.viewBox, role: 'group', 'aria-label': 'Cluster', tabindex: -1 },
      this.bands,
      this.clients.element,
      svg('g', {}, ...this.links.map((link) => link.shape)),
      svg('g', {}, ...this.nodes.map((node) => node.shape)),
      this.air,
    );
  }

  /**
   * @param {Recording} recording of the same cluster; its packets may reuse the ids of the old ones
   * @param {Style} style
   * @param {boolean} wantsHeartbeats whether to draw heartbeats in any style
   */
  update(recording, style, wantsHeartbeats) {
    this.recording = recording;
    this.style = style;
    this.withHeartbeats = wantsHeartbeats || style === 'FULL';
    if (this.air.contains(document.activeElement)) this.element.focus();
    this.air.replaceChildren();
    this.packets.clear();
  }

  /** @param {number} node */
  place(node) {
    return this.geometry.place(node);
  }

  /** @param {Subject | undefined} subject */
  shapeOf(subject) {
    if (!subject) return undefined;
    return ('node' in subject ? this.nodes[subject.node] : this.packets.get(subject.packet.id))?.shape;
  }

  /** @param {Subject | undefined} subject */
  focusOn(subject) {
    (this.shapeOf(subject) ?? this.element).focus();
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
      { 'data-link': `${node}-${other}`, role: 'img' },
      title,
      svg('line', { ...ends, class: 'reach' }),
      svg('line', { ...ends, class: 'wire' }),
      svg('g', { transform: `${moveTo(middle)} rotate(${middle.degrees})` }, sign),
    );
    const { act } = this;
    if (act) makeButton(shape, () => act({ kind: this.moment?.isCut(node, other) ? 'mend' : 'cut', node, other }));
    return { node, other, shape, sign, title };
  }

  /**
   * Writes a text along each link, so that it is upright.
   * @param {string} text
   */
  labelLinks(text) {
    for (const { node, other, shape } of this.links) {
      const middle = this.geometry.along(this.place(node), this.place(other), 0.5);
      const degrees = Math.abs(middle.degrees) > 90 ? middle.degrees + 180 : middle.degrees;
      const transform = `${moveTo(middle)} rotate(${degrees})`;
      shape.append(svg('text', { class: 'round-trip', y: 4, transform }, text));
    }
  }

  /** @param {number} node */
  createNode(node) {
    const { radius } = this.geometry;
    const name = svg('text', { class: 'name', y: -9 });
    const role = svg('text', { y: 6 });
    const term = svg('text', { y: 19 });
    const timer = svg('circle', { class: 'timer', r: radius + 4, pathLength: 1, transform: 'rotate(-90)' });
    // The badge is on the outer side, where no messages fly.
    const isUpper = this.place(node).y < this.geometry.height / 2;
    const badge = svg(
      'g',
      { class: 'badge', transform: moveTo({ x: 0, y: isUpper ? -radius : radius }) },
      svg('rect', { x: -20, y: -8, width: 40, height: 16, rx: 8 }),
      svg('text', { y: 4 }, 'slow'),
    );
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
      badge,
    );
    makeButton(shape, () => this.inspect({ node }));
    return { shape, name, role, term, timer, title };
  }

  /** @param {Packet} packet */
  createPacket(packet) {
    const { nodes } = this.recording;
    const { degrees } = this.geometry.along(this.place(packet.from), this.place(packet.to), 0);
    const what = `${packet.messages.join(', ')} from ${nodes[packet.from]} to ${nodes[packet.to]}`;
    const label = svg('text');
    const shape = svg(
      'g',
      { 'data-packet': packet.id },
      svg('title', {}, `${what}: inspect it`),
      svg('circle', { class: 'reach', r: 12 }),
      isHeartbeat(packet)
        ? svg('circle', { class: 'ring', r: 3.5 })
        : svg('path', { d: 'M9 0L-7 7L-3 0L-7 -7Z', transform: `rotate(${degrees})` }),
      label,
    );
    this.air.append(makeButton(shape, () => this.inspect({ packet })));
    return { shape, label };
  }

  /**
   * @param {Moment} moment
   * @param {number} group the group whose roles the nodes show
   * @param {number} acting the node of the current step
   * @param {Subject | undefined} inspected
   */
  draw(moment, group, acting, inspected) {
    this.moment = moment;
    this.drawLinks(moment);
    this.drawNodes(moment, group, acting);
    this.drawQuorums(moment, group);
    this.clients.draw(moment);
    this.drawPackets(moment);
    this.shapeOf(inspected)?.classList.add('inspected');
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
      const kind = isUp ? colourOf(state, this.style) : 'down';
      const isSlow = moment.isSlow(node);
      fill(shape, { class: `node ${kind}${node === acting ? ' acting' : ''}${isSlow ? ' slowed' : ''}` });
      setText(name, `${hasStar(state, this.style) ? '★ ' : ''}${this.recording.nodes[node]}`);
      setText(role, !isUp ? 'down' : state ? roleOf(state, this.style) : 'no replica');
      setText(term, this.style === 'PLAIN' ? '' : (state?.term ?? ''));
      fill(timer, { 'stroke-dasharray': `${(moment.timerOf(node, group) / LONGEST_TIMER).toFixed(3)} 1` });
      const facts = [this.recording.nodes[node], role.textContent, term.textContent, isSlow ? 'slowed down' : ''].filter(Boolean);
      setText(title, `${facts.join(', ')}: inspect it`);
    });
  }

  /**
   * The names of the messages to draw for a packet.
   * @param {Packet} packet
   */
  messagesOf({ messages, heartbeats }) {
    if (this.withHeartbeats) return messages;
    return messages.slice(0, messages.length - heartbeats).filter((name) => !OF_LEADERSHIP.test(name));
  }

  /** @param {Packet} packet */
  labelOf(packet) {
    const [first, ...others] = this.messagesOf(packet);
    if (this.style === 'PLAIN') return PLAIN_LABELS[first] ?? '';
    return others.length > 0 ? `${first} +${others.length}` : first;
  }

  /** @param {Moment} moment */
  drawPackets(moment) {
    const flying = moment.flying.filter((packet) => this.messagesOf(packet).length > 0).slice(-MAX_PACKETS);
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
      // The recording does not say what happens to a message that is due after its end.
      const isDoomed = packet.due >= this.recording.end && share >= 0.5 && moment.isCut(packet.from, packet.to);
      const isLost = isDoomed || lostAt(packet) <= moment.time;
      const point = this.geometry.along(this.place(packet.from), this.place(packet.to), isLost ? 0.5 : share, 10);
      fill(drawn.shape, { class: isLost ? 'packet lost' : 'packet', transform: moveTo(point) });
      const text = `${isLost ? '✕ ' : ''}${this.labelOf(packet)}`;
      const isWanted = !isHeartbeat(packet) && labelled.length < MAX_LABELS;
      const box = isWanted ? this.geometry.roomForLabel(point, text.length, labelled) : undefined;
      if (box) labelled.push(box);
      fill(drawn.label, { x: (box?.x ?? point.x) - point.x, y: (box?.y ?? point.y) - point.y + 4 });
      setText(drawn.label, box ? text : isLost ? '✕' : '');
    }
  }
}
