// Looks up what a recording holds for a moment.

/** @import { Call, Detail, Packet, Recording, State, Step, Style } from './types.js' */

/** @type {Record<string, string>} */
export const TITLES = { raft: 'Raft', paxos: 'Multi-Paxos', zab: 'Zab' };

/** @param {string} protocol */
export const titleOf = (protocol) => TITLES[protocol] ?? protocol;

/** @param {number} micros */
export const seconds = (micros) => `${(micros / 1e6).toFixed(3)} s`;

/** @param {Packet} packet */
export const isHeartbeat = (packet) => packet.heartbeats === packet.messages.length;

/**
 * When a packet is shown as lost: in the middle of its way, unless the user has dropped it.
 * @param {Packet} packet
 */
export function lostAt(packet) {
  if (!packet.isLost) return Infinity;
  return packet.ends === packet.due ? (packet.at + packet.due) / 2 : packet.ends;
}

/**
 * The number of events up to a time.
 * @param {{at: number}[]} events ordered by time
 * @param {number} time
 */
export function countUpTo(events, time) {
  let low = 0;
  let high = events.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((events[middle]?.at ?? Infinity) <= time) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * @template {{at: number}} E
 * @param {E[]} events
 * @param {number} time
 */
export const upTo = (events, time) => events.slice(0, countUpTo(events, time));

/**
 * The steps at which playback stops.
 * @param {Recording} recording
 * @param {Detail} detail
 * @returns {Step[]}
 */
export const stepsOf = (recording, { heartbeats, upkeep }) =>
  recording.steps.filter(({ kind }) => (heartbeats || kind !== 'HEARTBEAT') && (upkeep || kind !== 'UPKEEP'));

/** @param {Step} step */
export const isNote = ({ kind }) => kind === 'NOTE' || kind === 'LESSON';

/**
 * What a client knows of its request at a time.
 * @param {Call} call
 * @param {number} time
 */
export function outcomeOf(call, time) {
  if (call.ends < 0 || call.ends > time) return { kind: 'waiting', text: 'waiting…' };
  if (call.isWrong) return { kind: 'failed', text: `wrong: ${call.answer}` };
  return call.isOk ? { kind: 'ok', text: call.answer } : { kind: 'failed', text: `✕ ${call.answer}` };
}

/**
 * Marks the successful answers of a mutant that the real code does not give.
 * @param {Recording[]} recordings the real run, and that of the mutant
 */
export function markWrongAnswers([real, broken]) {
  broken?.calls.forEach((call, position) => {
    call.isWrong = call.isOk && call.answer !== real?.calls[position]?.answer;
  });
}

/**
 * The role of a replica. Paxos for one value has no leader, so there the leader is called a proposer.
 * @param {State} state
 * @param {Style} style
 */
export const roleOf = ({ role }, style) => (style === 'PROPOSERS' && role === 'leader' ? 'proposer' : role);

/**
 * Whether a replica is drawn as a leader.
 * @param {State | undefined} state
 * @param {Style} style
 */
export const hasStar = (state, style) => state !== undefined && state.leader === state.node && style !== 'PROPOSERS';

/** How long a quorum stays in the picture after its last answer, in microseconds. */
const AFTERGLOW = 40_000;

/** The cluster at one time. */
export class Moment {
  /**
   * @param {Recording} recording
   * @param {number} time
   */
  constructor(recording, time) {
    this.recording = recording;
    this.time = time;
    this.timers = upTo(recording.timers, time);
    this.quorums = upTo(recording.quorums, time);
    this.data = upTo(recording.data, time);
    this.calls = upTo(recording.calls, time);
    this.states = upTo(recording.states, time);
    this.lives = upTo(recording.lives, time);
    this.slowdowns = upTo(recording.slowdowns, time);
    this.links = upTo(recording.links, time);
    this.sent = upTo(recording.packets, time);
    this.flying = this.sent.filter((packet) => time < packet.ends);
  }

  /** @param {number} node */
  isUp(node) {
    return this.lives.findLast((life) => life.node === node)?.isUp ?? false;
  }

  /** @param {number} node */
  isSlow(node) {
    return this.slowdowns.findLast((each) => each.node === node)?.isSlow ?? false;
  }

  /**
   * @param {number} from
   * @param {number} to
   */
  isCut(from, to) {
    return this.links.findLast((link) => link.from === from && link.to === to)?.isCut ?? false;
  }

  /**
   * @param {number} node
   * @param {number} group
   * @returns {State | undefined}
   */
  stateOf(node, group) {
    return this.states.findLast((state) => state.node === node && state.group === group);
  }

  /**
   * The entries of a replica that the recording has.
   * @param {State | undefined} state
   */
  logOf(state) {
    return (state?.log ?? []).flatMap((position) => this.recording.entries[position] ?? []);
  }

  /**
   * The microseconds until the election timer of a node expires; 0 if it has none.
   * @param {number} node
   * @param {number} group
   */
  timerOf(node, group) {
    const timer = this.timers.findLast((each) => each.node === node && each.group === group);
    return this.isUp(node) && timer ? Math.max(0, timer.due - this.time) : 0;
  }

  /**
   * The quorums that nodes are collecting, or have just reached.
   * @param {number} group
   */
  quorumsOf(group) {
    return this.recording.nodes.flatMap((_, node) => {
      const quorum = this.quorums.findLast((each) => each.node === node && each.group === group);
      if (!quorum?.subject || !this.isUp(node)) return [];
      const isReached = quorum.members.length >= quorum.needed;
      return isReached && this.time - quorum.at > AFTERGLOW ? [] : [{ ...quorum, isReached }];
    });
  }

  /**
   * @param {number} node
   * @param {number} group
   */
  dataOf(node, group) {
    return this.data.findLast((each) => each.node === node && each.group === group) ?? { pairs: [], omitted: 0 };
  }

  /** Counts the messages so far, and the leaders that followed the first leader of each group. */
  counts() {
    const counts = { messages: 0, heartbeats: 0, lost: 0, leaders: 0 };
    for (const packet of this.sent) {
      const messages = packet.messages.length - packet.heartbeats;
      counts.messages += messages;
      counts.heartbeats += packet.heartbeats;
      if (lostAt(packet) <= this.time) counts.lost += messages;
    }
    const start = this.states[0]?.at;
    /** @type {Set<string>} */
    const seen = new Set();
    for (const state of this.states.filter((each) => each.leader === each.node)) {
      const leadership = `${state.group} ${state.node} ${state.term}`;
      if (!seen.has(leadership) && state.at !== start) counts.leaders++;
      seen.add(leadership);
    }
    return counts;
  }
}
