// The table of the groups.

import { Component, h } from './lib/preact.js';
import { PROTOCOLS, configureGroup, createGroup, moveLeader, successors, switchProtocol } from './actions.js';
import { saveBackup } from './backup.js';
import { visibleName } from './bytes.js';
import { counted, number, size, some } from './format.js';
import { answeringVoters, hasReplica, nameOf, quotaOf } from './overview.js';
import { zoneList } from './placement.js';
import { href } from './route.js';
import { PagedTable, badge, button, empty, meter, twoLines, valueOf } from './widgets.js';

/**
 * @typedef {import('./overview.js').Overview} Overview
 * @typedef {import('./overview.js').Group} Group
 * @typedef {keyof typeof ORDERS} Order
 */

/** With more groups than this, the table can be filtered and sorted. */
const FEW_GROUPS = 5;

/** A retention is shown in the largest unit that needs no rounding. @type {[number, string][]} */
const RETENTION_UNITS = [[3_600_000, 'h'], [60_000, 'min'], [1000, 's'], [1, 'ms']];

/** The comparators for sorting the table. The groups arrive sorted by name already. */
const ORDERS = {
  name: () => 0,
  calls: (/** @type {Group} */ a, /** @type {Group} */ b) => b.calls - a.calls,
  size: (/** @type {Group} */ a, /** @type {Group} */ b) => Number(b.size_in_use ?? 0) - Number(a.size_in_use ?? 0),
};

/** @param {NonNullable<Group['following']>} following */
function describeMove({ phase, endpoints, revisions_behind }) {
  const activity = { copying: 'copies', following: 'follows' }[phase] ?? 'is cutting over from';
  return `${activity} etcd at ${some(endpoints)}, ${counted(revisions_behind, 'revision')} behind`;
}

/** @param {Group} group */
function nameCell({ name, alarms, tree, following, isMachine, settings }) {
  return [
    h('a', { href: href({ view: 'keys', group: name }) }, name),
    alarms && [' ', badge('bad', 'alarm')],
    tree && h('div', { class: 'hint' }, `tree: ${counted(tree.sessions, 'session')}, ${counted(tree.znodes, 'znode')}`),
    following && following.phase !== 'open' && h('div', { class: 'hint' }, describeMove(following)),
    isMachine && h('div', { class: 'hint' }, 'machine'),
    settings?.owner && h('div', { class: 'hint' }, `owner: ${visibleName(settings.owner)}`),
    settings?.zones && h('div', { class: 'hint' }, `voters in ${zoneList(settings.zones)}`),
    settings?.learner_zones && h('div', { class: 'hint' }, `learners in ${zoneList(settings.learner_zones)}`),
    settings?.leader_zone && h('div', { class: 'hint' }, `leader in ${visibleName(settings.leader_zone)}`),
  ];
}

/** @param {Overview} overview @param {Group} group */
function replicasOf(overview, group) {
  const [up, all] = [answeringVoters(overview, group).length, group.voters.length];
  return up < all ? badge(2 * up > all ? 'warn' : 'bad', `${up} of ${all}`) : all;
}

/** @param {Overview} overview @param {Group} group */
function lagsOf({ nodes }, group) {
  return nodes.flatMap(({ id, name, has_reported, lags }) => {
    if (!has_reported) return hasReplica(group, id) ? [`${name}: unknown`] : [];
    const lag = lags?.find((each) => each.group === group.name);
    return lag ? [`${name}: ${number(lag.entries)}`] : [];
  }).join(', ') || 'none';
}

/** How much history a group keeps. @param {Group} group */
function historyOf({ settings }) {
  if (settings?.fits_history) return 'what fits';
  if (Number(settings?.retention_revisions) > 0) return counted(settings?.retention_revisions, 'revision');
  const millis = Number(settings?.retention_millis ?? 0);
  const unit = RETENTION_UNITS.find(([length]) => millis % length === 0);
  return millis > 0 && unit ? `${number(millis / unit[0])} ${unit[1]}` : 'all';
}

/** @param {Group} group */
function sizeAndQuota(group) {
  const [bytes, quota] = [Number(group.size_in_use ?? 0), quotaOf(group)];
  return twoLines(
    quota === Infinity ? `${size(bytes)}, no quota` : meter(bytes, quota, `${size(bytes)} of ${size(quota)}`), `history: ${historyOf(group)}`);
}

/** @param {Group} group */
function callsOf({ calls, settings }) {
  const limits = [
    Number(settings?.max_calls) > 0 && `${counted(settings?.max_calls, 'call')}/s`,
    Number(settings?.max_write_bytes) > 0 && `${size(settings?.max_write_bytes)}/s of writes`,
  ].filter(Boolean);
  return twoLines(number(calls), limits.length > 0 && `limit at each node: ${limits.join(', ')}`);
}

/** @param {Overview} overview @param {Group} group */
function actionsFor(overview, group) {
  const others = successors(overview, group);
  return [
    group.leader_node_id && others.length > 0 && button('Move leader…', () => moveLeader(overview, group, others), `of ${group.name}`),
    button('Switch protocol…', () => switchProtocol(group), `of ${group.name}`),
    button('Settings…', () => configureGroup(group), `of ${group.name}`),
  ];
}

/** @typedef {{ overview: Overview, isRoot: boolean }} GroupTableProps */
/** @typedef {{ filter: string, order: Order }} GroupTableState */

/** @extends {Component<GroupTableProps, GroupTableState>} */
export class GroupTable extends Component {
  state = { filter: '', order: /** @type {Order} */ ('name') };

  choices() {
    const onInput = (/** @type {Event} */ event) => this.setState({ filter: valueOf(event) });
    const onChange = (/** @type {Event} */ event) => this.setState({ order: /** @type {Order} */ (valueOf(event)) });
    return h('div', { class: 'row choices' },
      h('label', null, 'Filter by name', h('input', { type: 'search', value: this.state.filter, onInput })),
      h('label', null, 'Sort by', h('select', { value: this.state.order, onChange },
        Object.keys(ORDERS).map((order) => h('option', { value: order }, order)))));
  }

  /** @param {Group} group */
  row(group) {
    const { overview, isRoot } = this.props;
    return {
      key: group.name,
      cells: [
        nameCell(group),
        [PROTOCOLS[group.protocol] ?? group.protocol, group.options && h('span', { class: 'hint' }, ` ${group.options}`)],
        replicasOf(overview, group),
        group.leader_node_id ? nameOf(overview, group.leader_node_id) : badge('bad', 'none'),
        lagsOf(overview, group),
        // A group without a replica on this node has no revision unless a voter has answered.
        ...(group.revision ? [group.revision, sizeAndQuota(group)] : ['unknown', 'unknown']),
        callsOf(group),
        isRoot && actionsFor(overview, group),
      ],
    };
  }

  render() {
    const { overview, isRoot } = this.props;
    const { filter, order } = this.state;
    const groups = overview.groups.filter((group) => group.name.includes(filter)).sort(ORDERS[order]);
    const headings = ['Group', 'Protocol', 'Replicas', 'Leader', 'Lag', 'Revision', 'Size and quota', 'Calls/s', ''];
    return [
      (overview.groups.length > FEW_GROUPS || filter) && this.choices(),
      groups.length === 0
        ? empty('No group has such a name.')
        : h(PagedTable, { key: `${order} ${filter}`, size: 15, headings, rows: groups.map((group) => this.row(group)) }),
      h('p', { class: 'hint' }, 'Sizes are estimates after compression, so they can be far below the sum of the values.'
        + ' They include the history. A group that keeps what fits compacts its oldest history near its quota.'),
      isRoot && h('div', { class: 'row actions' }, button('Create group…', createGroup), button('Save backup…', saveBackup)),
    ];
  }
}
