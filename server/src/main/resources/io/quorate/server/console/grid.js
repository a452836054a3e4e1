// The grid of the map: a row for each group, and a column for each node.

import { h } from './lib/preact.js';
import { number } from './format.js';
import { hasReplica } from './overview.js';
import { zoneName, zonesOf } from './placement.js';
import { href } from './route.js';

/**
 * @typedef {import('./placement.js').Changes} Changes
 * @typedef {import('./placement.js').Placed} Placed
 * @typedef {Changes['nodes'][number]} Node
 * @typedef {keyof typeof MARKS} Mark
 */

/** With more nodes than this, the columns are narrow, and their texts run upwards. */
const MOST_WIDE_COLUMNS = 10;

/** Each mark has a shape or a sign of its own, and not only a colour. */
const MARKS = {
  leader: { sign: 'L', text: 'leader' },
  voter: { sign: '', text: 'voter' },
  learner: { sign: '', text: 'learner' },
  gains: { sign: '+', text: 'gains a vote' },
  loses: { sign: '−', text: 'loses its vote' },
};

/** @param {Placed} group @param {string} node @param {string | undefined} leader @returns {Mark | undefined} */
function markOf({ voters, learners, gaining, losing }, node, leader) {
  if (gaining.includes(node)) return 'gains';
  if (losing.includes(node)) return 'loses';
  if (voters.includes(node)) return node === leader ? 'leader' : 'voter';
  return learners.includes(node) ? 'learner' : undefined;
}

/** @param {Mark} mark */
function sign(mark) {
  return h('span', { class: `mark ${mark}`, 'aria-hidden': true }, MARKS[mark].sign);
}

/** @param {Node} node */
function stateOf({ is_up, is_drained, stage }) {
  return [!is_up && 'down', is_drained && 'drained', stage === 'LEAVING' && 'leaving'].filter(Boolean).join(', ');
}

/** The classes of a node's column. @param {Node} node @param {number} index @param {Node[]} all */
function columnOf(node, index, all) {
  const tint = node.is_up ? node.is_drained && 'drained' : 'down';
  return [node.zone !== all[index - 1]?.zone && 'first', tint].filter(Boolean).join(' ');
}

/** @param {Changes} changes @param {string[]} columns */
function head(changes, columns) {
  const zones = zonesOf(changes);
  return h('thead', null,
    zones.some(({ zone }) => zone) && h('tr', { class: 'zones' },
      h('th', { scope: 'row' }, 'Zone'),
      zones.map(({ zone, nodes }) =>
        h('th', { scope: 'colgroup', colSpan: nodes.length, class: 'first' }, h('span', null, zoneName(zone))))),
    h('tr', null,
      h('th', { scope: 'col' }, 'Group'),
      changes.nodes.map((node, index) => h('th', { scope: 'col', class: columns[index] },
        h('span', null, node.name, stateOf(node) && h('em', null, ` ${stateOf(node)}`))))));
}

/** @param {Placed} group @param {Node[]} nodes @param {string[]} columns @param {string | undefined} leader */
function row(group, nodes, columns, leader) {
  const cells = nodes.map(({ id, name }, index) => {
    const mark = markOf(group, id, leader);
    const text = mark && MARKS[mark].text + (mark === 'loses' && id === leader ? ', still leader' : '');
    return h('td', { class: columns[index], title: text && `${group.name} on ${name}: ${text}` },
      mark && [sign(mark), h('span', { class: 'unseen' }, text)]);
  });
  return h('tr', { key: group.name },
    h('th', { scope: 'row' },
      h('a', { href: href({ view: 'keys', group: group.name }) }, group.name),
      group.neededZones.length > 0 && h('div', { class: 'needs' }, `needs ${group.neededZones.map(zoneName).join(', ')}`)),
    cells);
}

/**
 * @param {Changes} changes
 * @param {Placed[]} groups the rows
 * @param {Map<string, string | undefined>} leaders by the name of the group
 */
export function grid(changes, groups, leaders) {
  const { nodes } = changes;
  const columns = nodes.map(columnOf);
  const all = [...changes.placed.values()];
  const totals = (/** @type {string} */ title, /** @type {(group: Placed, node: string) => boolean} */ counts) =>
    h('tr', null, h('th', { scope: 'row' }, title), nodes.map(({ id }, index) =>
      h('td', { class: columns[index] }, h('span', null, number(all.filter((group) => counts(group, id)).length)))));
  return h('div', { class: 'scroller', tabIndex: 0, role: 'group', 'aria-label': 'Replicas by group and node' },
    h('table', { class: `grid ${nodes.length > MOST_WIDE_COLUMNS ? 'dense' : ''}` },
      head(changes, columns),
      h('tbody', null, groups.map((group) => row(group, nodes, columns, leaders.get(group.name)))),
      h('tfoot', null,
        totals('All replicas', hasReplica),
        totals('All leaders', (group, node) => leaders.get(group.name) === node))));
}

export function legend() {
  return h('p', { class: 'marks hint' }, Object.entries(MARKS).map(([mark, { text }]) =>
    h('span', null, sign(/** @type {Mark} */ (mark)), ` ${text}`)));
}
