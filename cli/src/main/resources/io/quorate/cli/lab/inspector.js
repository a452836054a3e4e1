// Shows the state of a node or the fields of a message, with the fault that the user can cause there.

import { html, setText } from './dom.js';
import { cellOf } from './logs.js';
import { lostAt, roleOf, seconds } from './recording.js';

/** @import { Moment } from './recording.js' */
/** @import { Action, Packet, State, Style } from './types.js' */
/** @typedef {{node: number} | {packet: Packet}} Subject */
/** @typedef {{title: string, parts: () => Node[], version: unknown, offer: string, action?: Action}} Content */

const ENTRIES = 5;

/** @type {Record<string, {term: string, vote: string, decided: string}>} */
const LABELS = {
  raft: { term: 'Term', vote: 'Voted for', decided: 'Commit index' },
  paxos: { term: 'Ballot', vote: 'Promised ballot', decided: 'Chosen up to' },
  zab: { term: 'Epoch', vote: 'Accepted epoch', decided: 'Committed up to' },
};

/** @param {string[]} fields each as `name: value` */
function listOf(fields) {
  return html('dl', {}, ...fields.map((field) => {
    const colon = field.indexOf(': ');
    return html('div', {}, html('dt', {}, field.slice(0, colon)), html('dd', {}, field.slice(colon + 2)));
  }));
}

/**
 * @param {Moment} moment
 * @param {State} state
 * @param {Style} style
 */
function partsOf(moment, state, style) {
  const labels = LABELS[state.protocol];
  const fields = listOf([
    `Role: ${moment.isUp(state.node) ? roleOf(state, style) : 'down'}`,
    `${labels.term}: ${state.term.split(' ').at(-1) || 'none'}`,
    `${labels.vote}: ${state.vote || 'none'}`,
    `${labels.decided}: ${state.decided}`,
    `Last index: ${state.last}`,
  ]);
  const log = moment.logOf(state).slice(-ENTRIES);
  const table = html(
    'table',
    { 'aria-label': 'The end of its log' },
    html('tr', {}, ...log.map(({ index }) => html('th', { scope: 'col' }, String(index)))),
    html('tr', {}, ...log.map((entry) => cellOf(state, entry, entry.index, true))),
  );
  return [fields, table];
}

/**
 * @param {Moment} moment
 * @param {number} node
 * @param {number} group
 * @param {Style} style
 * @returns {Content}
 */
function describeNode(moment, node, group, style) {
  const state = moment.stateOf(node, group);
  const isUp = moment.isUp(node);
  return {
    title: `Node ${moment.recording.nodes[node]}${moment.isSlow(node) ? ', slowed down' : ''}`,
    parts: () => (state ? partsOf(moment, state, style) : [html('p', {}, 'It has no replica of this group.')]),
    version: [state, isUp, style],
    offer: isUp ? 'Crash' : 'Restart',
    action: { kind: isUp ? 'crash' : 'restart', node },
  };
}

/**
 * @param {Moment} moment
 * @param {Packet} packet
 * @returns {Content}
 */
function describePacket({ recording, time }, packet) {
  const { nodes, protocol } = recording;
  const isFlying = packet.at <= time && time < Math.min(packet.ends, lostAt(packet));
  const fate = isFlying ? 'on its way' : time < packet.at ? 'not sent yet' : packet.isLost ? 'lost' : 'arrived';
  return {
    title: `From ${nodes[packet.from]} to ${nodes[packet.to]} at ${seconds(packet.at)}: ${fate}`,
    parts: () => packet.messages.map((name, position) => listOf([`Message: ${name}`, ...packet.fields[position]])),
    version: packet,
    offer: 'Drop',
    action: isFlying ? { kind: 'drop', protocol, packet: packet.id } : undefined,
  };
}

export class Inspector {
  /**
   * @param {((action: Action) => void) | undefined} act performs an action, if the run can be changed
   * @param {() => void} close
   */
  constructor(act, close) {
    /** @type {Action | undefined} */
    this.action = undefined;
    this.drawn = '';
    this.title = html('h3');
    this.content = html('div');
    this.fault = html('button', { type: 'button', class: 'fault' });
    this.fault.addEventListener('click', () => this.action && act?.(this.action));
    /** @type {Action | undefined} */
    this.changeOfSpeed = undefined;
    this.slow = html('button', { type: 'button', class: 'slow' });
    this.slow.addEventListener('click', () => this.changeOfSpeed && act?.(this.changeOfSpeed));
    const closer = html('button', { type: 'button', class: 'close', 'aria-keyshortcuts': 'Escape' }, 'Close');
    closer.addEventListener('click', close);
    this.element = html(
      'section',
      { class: 'inspector', 'aria-label': 'Inspector', tabindex: -1, hidden: '' },
      html('div', { class: 'bar' }, this.title, ...(act ? [this.fault, this.slow] : []), closer),
      this.content,
    );
  }

  /**
   * @param {Moment} moment
   * @param {Subject | undefined} subject
   * @param {number} group
   * @param {Style} style
   */
  draw(moment, subject, group, style) {
    this.element.hidden = !subject;
    if (!subject) return;
    const { title, parts, version, offer, action } =
      'node' in subject ? describeNode(moment, subject.node, group, style) : describePacket(moment, subject.packet);
    this.action = action;
    const isSlow = 'node' in subject && moment.isSlow(subject.node);
    this.changeOfSpeed = 'node' in subject ? { kind: isSlow ? 'speed-up' : 'slow', node: subject.node } : undefined;
    this.slow.hidden = !this.changeOfSpeed;
    setText(this.slow, isSlow ? 'Speed up' : 'Slow down');
    setText(this.title, title);
    setText(this.fault, offer);
    // A disabled button would lose the focus.
    this.fault.setAttribute('aria-disabled', String(!action));
    const key = JSON.stringify(version);
    if (key !== this.drawn) this.content.replaceChildren(...parts());
    this.drawn = key;
  }
}
