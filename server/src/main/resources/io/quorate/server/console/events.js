// The table of the recent changes of leader.

import { h } from './lib/preact.js';
import { PROTOCOLS } from './actions.js';
import { clock } from './format.js';
import { PagedTable, empty, twoLines } from './widgets.js';

/** @typedef {import('./overview.js').LeaderEvent} LeaderEvent */

/** What to do about a reason. @type {Record<string, string>} */
const ADVICE = {
  ELECTION_TIMEOUT: 'Check that node and the network. If it was only slow, raise --election-timeout.',
  CONNECTION_LOST: 'Check that node, unless you stopped it.',
  CANDIDATE: 'If this repeats, look for the reason in the console or the log of that node.',
  STEPPED_DOWN: 'The console of that node shows why.',
  NO_QUORUM: 'Check the other nodes and the network.',
  IMPAIRED: 'Check the disk for errors, and for other programs that load it.',
  HEARD_AGAIN: 'If this repeats, check the network between the two nodes.',
  WITHHELD: 'See the error in the log of this node.',
};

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
  return [`${state}: appointed without an election`, 'This is normal for a new group, and after a change of members or protocol.'];
}

/** @param {import('./overview.js').Overview} overview */
export function eventTable({ events, at }) {
  if (events.length === 0) return empty('This node has seen no change of leader.');
  return h(PagedTable, {
    size: 8,
    headings: ['Time', 'Group', 'What happened'],
    rows: events.map((event, index) => {
      const age = Number(event.age_millis ?? 0);
      const day = age > 43_200_000 ? `${new Date(at - age).toLocaleDateString('en-CA')} ` : '';
      return {
        key: String(index),
        cells: [
          day + clock(at - age),
          twoLines(event.group, PROTOCOLS[event.protocol]),
          twoLines(...describe(event, events.slice(index + 1))),
        ],
      };
    }),
  });
}
