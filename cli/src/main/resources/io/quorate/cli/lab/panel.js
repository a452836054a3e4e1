// Shows the run of one protocol: its cluster, its steps, its logs and its counts.

import { BoardView } from './board.js';
import { Diagram } from './diagram.js';
import { html, setText } from './dom.js';
import { Geometry } from './geometry.js';
import { Inspector } from './inspector.js';
import { logTables } from './logs.js';
import { Moment, countUpTo, isNote, outcomeOf, seconds, stepsOf, titleOf, upTo } from './recording.js';

/** @import { Subject } from './inspector.js' */
/** @import { Action, Call, Detail, Recording, Step, Style } from './types.js' */

const EARLIER_STEPS = 4;

/** How many log entries and requests fit into a panel of each size. */
const ROOM = {
  large: { entries: 5, calls: 6 },
  medium: { entries: 3, calls: 0 },
  small: { entries: 3, calls: 2 },
};

export class Panel {
  /**
   * @param {Recording} recording
   * @param {{delay: number, showsRoundTrips: boolean, size: keyof typeof ROOM, caption: string, pause: () => void,
   *   act?: (action: Action) => void}} options the one-way delay, and a title in place of the protocol's
   */
  constructor(recording, { delay, showsRoundTrips, size, caption, pause, act }) {
    this.recording = recording;
    this.delay = delay;
    this.room = ROOM[size];
    this.hasCards = size !== 'small';
    this.caption = caption;
    this.group = recording.groups[0]?.number ?? 0;
    /**
     * The group that the notes are about. The user may choose another group until the notes move to a different one.
     */
    this.focus = this.group;
    this.groups = document.createElement('select');
    /** @type {Step[]} */
    this.steps = [];
    this.withUpkeep = false;
    /** @type {Style} */
    this.style = 'FULL';
    /** @type {Subject | undefined} What the inspector shows. */
    this.subject = undefined;
    this.pause = pause;
    this.time = recording.from;
    /** A note of the scene that is true of this run alone. */
    this.remark = '';
    const geometry = new Geometry(size, recording.nodes.length, delay > 0);
    this.diagram = new Diagram(recording, geometry, (subject) => this.inspect(subject), act);
    if (showsRoundTrips) this.diagram.labelLinks(`round trip ${(2 * delay) / 1000} ms`);
    this.inspector = new Inspector(act, () => this.closeInspector());
    this.heading = html('h2');
    this.quorums = html('p', { class: 'quorums' });
    this.sentence = html('p', { class: 'sentence', 'aria-live': 'polite' });
    this.earlier = html('ol', { class: 'earlier', 'aria-label': 'Earlier steps' });
    this.counts = html('dl', { class: 'counts' });
    this.board = new BoardView();
    this.logs = html('div', { class: 'logs' });
    this.calls = html('div', { class: 'calls' });
    /** @type {Map<Element, string>} */
    this.drawn = new Map();
    this.violation = html('p', { class: 'violation' });
    this.element = html(
      'section',
      { class: `panel ${size}`, 'data-protocol': recording.protocol, 'aria-label': caption || titleOf(recording.protocol) },
      html('div', { class: 'stage' }, html('div', { class: 'caption' }, this.heading, this.groupChoice(), this.counts),
        this.violation, this.diagram.element, this.quorums, this.sentence),
      html('div', { class: 'facts' }, this.inspector.element, this.board.element, this.logs, this.calls, this.earlier),
    );
    this.element.addEventListener('keydown', (event) => {
      if (event.key === 'Escape' && this.subject) this.closeInspector();
    });
  }

  /**
   * Opens the inspector. Inspecting a message pauses playback, because the message would be gone in a moment.
   * @param {Subject} subject
   */
  inspect(subject) {
    this.subject = subject;
    if ('packet' in subject) this.pause();
    this.draw(this.time);
    this.inspector.element.focus();
  }

  closeInspector() {
    this.diagram.focusOn(this.subject);
    this.subject = undefined;
    this.draw(this.time);
  }

  groupChoice() {
    const { groups } = this.recording;
    if (groups.length < 2) return '';
    const select = this.groups;
    select.append(...groups.map((group) => new Option(group.name, String(group.number))));
    select.addEventListener('change', () => {
      this.group = Number(select.value);
      this.draw(this.time);
    });
    return html('label', {}, 'Roles in ', select);
  }

  /**
   * Takes a longer or changed recording of the same cluster. The elements stay, and so does the focus.
   * @param {Recording} recording
   * @param {Detail} detail
   * @param {Style} style
   */
  update(recording, detail, style) {
    this.diagram.update(recording, style, detail.heartbeats);
    if (this.subject && 'packet' in this.subject) {
      const { id, at } = this.subject.packet;
      const packet = recording.packets.find((each) => each.id === id && each.at === at);
      this.subject = packet && { packet };
    }
    this.style = style;
    this.recording = recording;
    this.steps = stepsOf(recording, detail);
    this.withUpkeep = detail.upkeep;
    this.drawn.clear();
    setText(this.violation, recording.violation && `Violated invariant ${recording.violation}`);
  }

  /**
   * Fills an element again if what it shows has changed.
   * @param {Element} element
   * @param {unknown} version
   * @param {() => Node[]} content
   */
  refill(element, version, content) {
    const key = JSON.stringify(version);
    if (this.drawn.get(element) !== key) element.replaceChildren(...content());
    this.drawn.set(element, key);
  }

  /** @param {number} time */
  draw(time) {
    this.time = time;
    const { recording } = this;
    const moment = new Moment(recording, time);
    this.followFocus();
    const count = countUpTo(this.steps, time);
    const told = this.steps.slice(Math.max(0, count - EARLIER_STEPS - 3), count).filter((step) => !isNote(step));
    const step = told.pop();
    this.diagram.draw(moment, this.group, step?.node ?? -1, this.subject);
    this.inspector.draw(moment, this.subject, this.group, this.style);

    const now = moment.states.findLast((state) => state.group === this.group)?.protocol ?? recording.protocol;
    const hasSwitched = now !== recording.protocol && recording.groups.length === 1;
    const title = this.style === 'PROPOSERS' ? 'Paxos' : titleOf(hasSwitched ? recording.protocol : now);
    setText(this.heading, this.caption || (hasSwitched ? `${title} → ${titleOf(now)}` : title));
    setText(this.sentence, this.remark || (step?.text ?? 'Each step of a node is described here.'));
    this.sentence.classList.toggle('remark', this.remark !== '');
    this.refill(this.earlier, count, () =>
      told.slice(-EARLIER_STEPS).reverse().map((each) => html('li', {}, html('span', {}, seconds(each.at)), each.text)),
    );
    this.drawCounts(moment);
    this.drawQuorums(moment);
    this.board.draw(recording.boards, time);
    this.refill(this.logs, [moment.states.length, moment.lives.length, moment.data.length], () =>
      logTables(moment, { columns: this.room.entries, withUpkeep: this.withUpkeep, withData: this.delay > 0, style: this.style }),
    );
    const calls = this.listedCalls(moment.calls);
    const version = calls.map((call) => [call.at, outcomeOf(call, time).kind]);
    this.refill(this.calls, version, () => (calls.length ? [this.callTable(calls, moment.calls.length - calls.length)] : []));
  }

  followFocus() {
    const { focuses, groups } = this.recording;
    const focus = upTo(focuses, this.time).at(-1)?.group ?? groups[0]?.number ?? 0;
    if (focus === this.focus) return;
    this.focus = this.group = focus;
    this.groups.value = String(focus);
  }

  /**
   * The last requests. They include the latest one of each client, unless the picture has that on a card.
   * @param {Call[]} calls
   */
  listedCalls(calls) {
    const latest = new Map(this.hasCards ? [] : calls.map((call) => [call.client, call]));
    return calls.filter((call, position) => position >= calls.length - this.room.calls || latest.get(call.client) === call);
  }

  /** @param {Moment} moment */
  drawQuorums(moment) {
    const quorums = moment.quorumsOf(this.group);
    this.refill(this.quorums, quorums, () =>
      quorums.map(({ subject, members, needed, isReached }) => {
        const names = members.map((node) => this.recording.nodes[node]).join(', ');
        const verdict = isReached ? 'a quorum ✓' : `${members.length} of the ${needed} needed`;
        return html('span', { class: isReached ? 'reached' : '' }, `${subject}: ${names} (${verdict})`);
      }),
    );
  }

  /** @param {Moment} moment */
  drawCounts(moment) {
    const { messages, heartbeats, lost, leaders } = moment.counts();
    const counts = { Messages: messages, Lost: lost, Heartbeats: heartbeats, 'New leaders': leaders };
    this.refill(this.counts, counts, () =>
      Object.entries(counts).map(([name, count]) =>
        html('div', { 'data-count': name }, html('dt', {}, name), html('dd', {}, count.toLocaleString('en'))),
      ),
    );
  }

  /**
   * @param {Call[]} calls
   * @param {number} omitted the number of earlier requests
   */
  callTable(calls, omitted) {
    const rows = calls.map((call) => {
      const { kind, text } = outcomeOf(call, this.time);
      return html(
        'tr',
        { class: kind, title: `Sent at ${seconds(call.at)}` },
        html('td', { class: 'route' }, `${call.client} → ${this.recording.nodes[call.node]}`),
        html('td', {}, call.request),
        html('td', {}, text),
        html('td', {}, kind === 'ok' ? ((call.ends - call.at) / this.delay).toFixed(0) : ''),
      );
    });
    const requests = omitted > 0 ? `Request (+${omitted} earlier)` : 'Request';
    const head = ['Client', requests, 'Answer', 'Delays'].map((name) => html('th', { scope: 'col' }, name));
    return html('table', { title: `One delay is ${this.delay / 1000} ms.` }, html('tr', {}, ...head), ...rows);
  }
}
