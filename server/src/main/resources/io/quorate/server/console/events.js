// The tables of the recent changes of leader, and of the recent moves of replicas.

import { h } from './lib/preact.js';
import { PROTOCOLS } from './actions.js';
import { clock } from './format.js';
import { PagedTable, empty, twoLines } from './widgets.js';

/** @typedef {import('./overview.js').LeaderEvent} LeaderEvent */

/** Advice for the operator, by the reason for a change of leader. @type {Record<string, string>} */
const ADVICE = {
  ELECTION_TIMEOUT: 'Check that node and the network. If it was only slow, raise --election-timeout.',
  CONNECTION_LOST: 'Check that node, unless you stopped it.',
  HOST_SILENT: 'Check the host of that node, and the network.',
  CANDIDATE: 'If this repeats, look for the reason in the console or the log of that node.',
  STEPPED_DOWN: 'The console of that node shows why.',
  NO_QUORUM: 'Check the other nodes and the network.',
  IMPAIRED: 'Check the disk for errors, and for other programs that load it.',
  HEARD_AGAIN: 'If this repeats, check the network between the two nodes.',
  WITHHELD: 'See the error in the log of this node.',
};

/** A node keeps at most this many events of each kind. */
const MOST_EVENTS = 100;

/** @param {string[]} headings @param {{ key: string, cells: import('./widgets.js').Children[] }[]} rows */
function latest(headings, rows) {
  return [
    h(PagedTable, { size: 8, headings, rows }),
    rows.length >= MOST_EVENTS && h('p', { class: 'hint' }, `Only the latest ${MOST_EVENTS} are listed.`),
  ];
}

/** @param {LeaderEvent} event @param {LeaderEvent[]} older @returns {[string, string | undefined]} a text and a hint */
function describe({ group, protocol, era, leader, term, cause, reason, description }, older) {
  if (!term) return [description, undefined];
  const state = `${leader ? `${leader} is the leader` : 'no leader'} in ${term}`;
  if (reason === 'ERA_ENDED') return [`${state}: the protocol, its options or the members change`, undefined];
  if (reason !== 'NAMED') return [`${state}: ${cause}`, ADVICE[reason]];
  const before = older.find((each) => each.group === group && each.era !== era);
  if (before && before.protocol !== protocol) {
    return [
      `${state}: the group has switched from ${PROTOCOLS[before.protocol]} to ${PROTOCOLS[protocol]}`,
      'No election was needed. Each protocol has its own numbers.',
    ];
  }
  return [`${state}: ${cause}`, 'A new group needs no election, and neither does a change of members or protocol.'];
}

/** @param {number} now @param {string | undefined} ageMillis */
function timeOf(now, ageMillis) {
  const age = Number(ageMillis ?? 0);
  const day = age > 43_200_000 ? `${new Date(now - age).toLocaleDateString('en-CA')} ` : '';
  return day + clock(now - age);
}

/** @param {import('./overview.js').Overview} overview */
export function eventTable({ events, at }) {
  if (events.length === 0) return empty('This node has seen no change of leader.');
  return latest(['Time', 'Group', 'What happened'], events.map((event, index) => ({
    key: String(index),
    cells: [
      timeOf(at, event.age_millis),
      twoLines(event.group, PROTOCOLS[event.protocol]),
      twoLines(...describe(event, events.slice(index + 1))),
    ],
  })));
}

/** @param {import('./overview.js').Overview} overview */
export function pastMoveTable({ moves, at }) {
  if (moves.length === 0) return empty('No node that is up has planned a move since its start.');
  return latest(['Time', 'Group', 'From', 'To', 'Why'], moves.map(({ age_millis, group, from_nodes = ['–'], to_nodes = ['–'], cause }, index) =>
    ({ key: String(index), cells: [timeOf(at, age_millis), group, from_nodes.join(', '), to_nodes.join(', '), cause] })));
}
