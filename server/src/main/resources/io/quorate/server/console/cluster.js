// The view of the nodes and groups.

import { h } from './lib/preact.js';
import { PROTOCOLS, createGroup, moveLeader, successors, switchProtocol } from './actions.js';
import { loadActivity } from './activity.js';
import { call } from './api.js';
import { saveBackup } from './backup.js';
import { visibleName } from './bytes.js';
import { loadDevNodes } from './dev.js';
import { eventTable } from './events.js';
import { counted, number, size } from './format.js';
import { Live, shown } from './live.js';
import { nodeTable } from './nodes.js';
import { nameOf, quotaOf } from './overview.js';
import { hasReplica, loadChanges } from './placement.js';
import { problemsOf } from './problems.js';
import { Rates } from './rates.js';
import { href } from './route.js';
import { PagedTable, badge, button, code, commandBlock, empty, section, valueOf } from './widgets.js';

/**
 * @typedef {import('./overview.js').Overview} Overview
 * @typedef {import('./placement.js').Changes} Changes
 */

const MOST_PROBLEMS = 10;

/** @param {import('./problems.js').Problem[]} problems @param {boolean} isConfirmed */
function problemList(problems, isConfirmed) {
  if (problems.length === 0) {
    return isConfirmed
      ? h('p', null, badge('good', 'No problems'), ' All nodes answer, and each group has a leader.')
      : empty('The state of the cluster is not known.');
  }
  return [
    problems.slice(0, MOST_PROBLEMS).map(({ level, what, remedy, commands }) =>
      h('div', { class: `notice ${level}` },
        h('p', null, badge(level, level === 'bad' ? 'Problem' : 'Warning'), ' ', h('strong', null, what)),
        h('p', null, remedy),
        commands && commands.map(commandBlock))),
    problems.length > MOST_PROBLEMS && h('p', null, code('quorate status'), ` lists all ${problems.length} problems.`),
  ];
}

/** @param {import('./overview.js').Group} group */
function sizeAndQuota(group) {
  const [bytes, quota] = [Number(group.size_in_use ?? 0), quotaOf(group)];
  return quota === Infinity ? `${size(bytes)}, no quota` : h('span', { class: 'time' },
    h('progress', { value: bytes, max: quota, 'aria-hidden': true }), ` ${size(bytes)} of ${size(quota)}`);
}

/**
 * Without a replica here, the number is that of another node, and the index of applied entries is missing.
 *
 * @param {Overview} overview @param {import('./overview.js').Group} group @param {import('./placement.js').Placed} [placed]
 */
function callsHere({ self }, { applied, calls_per_second }, placed) {
  if (placed && !hasReplica(placed, self)) return h('span', { class: 'hint' }, 'no replica');
  return !applied && calls_per_second ? '–' : number(calls_per_second);
}

/** @param {Overview} overview @param {string} filter @param {Changes | undefined} changes only the role root gets them */
function groupTable(overview, filter, changes) {
  /** @type {Map<string, string[]>} */
  const lags = new Map();
  for (const node of overview.nodes) {
    for (const { group, entries } of node.lags ?? []) {
      lags.set(group, [...(lags.get(group) ?? []), `${node.name}: ${number(entries)}`]);
    }
  }
  const silent = overview.nodes.filter((node) => !node.has_reported);
  const groups = overview.groups.filter((group) => group.name.includes(filter));
  if (groups.length === 0) return empty('No group has such a name.');
  return h(PagedTable, {
    key: filter,
    size: 15,
    headings: ['Group', 'Protocol', 'Leader', 'Lag in entries', 'Revision', 'Size and quota', 'Calls/s here', ''],
    rows: groups.map((group) => {
      const placed = changes?.placed.get(group.name);
      const unknown = silent.filter((node) => !placed || hasReplica(placed, node.id)).map((node) => `${node.name}: unknown`);
      const others = successors(overview, group, placed);
      return {
        key: group.name,
        cells: [
          [h('a', { href: href({ view: 'keys', group: group.name }) }, group.name), group.alarms && [' ', badge('bad', 'alarm')],
            group.tree && h('div', { class: 'hint time' }, `tree: ${counted(group.tree.sessions, 'session')}, ${counted(group.tree.znodes, 'znode')}`),
            group.settings?.owner && h('div', { class: 'hint' }, `owner: ${visibleName(group.settings.owner)}`)],
          [PROTOCOLS[group.protocol] ?? group.protocol, group.options && h('span', { class: 'hint' }, ` ${group.options}`)],
          group.leader_node_id ? nameOf(overview, group.leader_node_id) : badge('bad', 'none'),
          [...(lags.get(group.name) ?? []), ...unknown].join(', ') || 'none',
          // A group without a replica here has no revision unless a voter has answered.
          ...(group.revision ? [group.revision, sizeAndQuota(group)] : ['unknown', 'unknown']),
          callsHere(overview, group, placed),
          changes && [
            group.leader_node_id && others.length > 0
              && button('Move leader…', () => moveLeader(overview, group, others), `of ${group.name}`),
            button('Switch protocol…', () => switchProtocol(group), `of ${group.name}`),
          ],
        ],
      };
    }),
  });
}

/** @param {import('./placement.js').NodeState} node @param {number} all @returns {string | undefined} */
function stepOf({ stage, current_groups, planned_groups, received_bytes }, all) {
  const groups = planned_groups ?? all;
  return {
    ADDED: 'waits for its node: start it with an empty data directory',
    CATCHING_UP: `catching up: ${number(current_groups)} of ${counted(groups, 'group')}, ${size(received_bytes)} received`,
    LEAVING: 'leaving the cluster',
  }[stage ?? ''];
}

/** @param {Changes} changes */
function changeTable({ nodes, groups, groupCount }) {
  const rows = [
    ...nodes.filter((node) => node.stage).map((node) =>
      ({ key: node.id, cells: [`node ${node.name}`, stepOf(node, groupCount)] })),
    ...groups.map(({ group, description }) => ({ key: `group ${group}`, cells: [`group ${group}`, description] })),
  ];
  return rows.length
    ? h(PagedTable, { size: 8, headings: ['Subject', 'State'], rows })
    : empty('No member or protocol is changing.');
}

/** @extends {Live<{ overview: import('./live.js').Poll<Overview>, isConfirmed: boolean }>} */
export class ClusterView extends Live {
  filter = '';

  changes = this.poll(2000, loadChanges);

  /** @type {import('./live.js').Poll<import('./problems.js').Status>} */
  status = this.poll(5000, (signal) => call('/quorate/v1/Inspect/Status', {}, { signal }));

  /** @type {import('./live.js').Poll<import('./activity.js').Activity>} */
  activity = this.poll(2000, (signal) => loadActivity(this.activity.data, signal));

  devNodes = this.poll(1000, loadDevNodes);

  render() {
    const { overview, isConfirmed } = this.props;
    const reports = this.activity.data?.reports ?? new Map();
    const devNodes = this.devNodes.data ?? [];
    // Only the role root gets the changes. This also holds for a client certificate, and without authentication.
    const changes = this.changes.data;
    const onInput = (/** @type {Event} */ event) => {
      this.filter = valueOf(event);
      this.forceUpdate();
    };
    return [
      section('problems', 'Health',
        shown(overview, (data) => problemList(problemsOf(data, this.status.data ?? {}, reports, changes, devNodes.length > 0), isConfirmed))),
      section('nodes', 'Nodes', shown(overview, (data) => nodeTable(data, reports, changes, devNodes))),
      section('rates', 'Requests', shown(this.activity, (activity) => h(Rates, { nodes: overview.data?.nodes ?? [], activity }))),
      section('groups', 'Groups', shown(overview, (data) => [
        (data.groups.length > 5 || this.filter)
          && h('label', null, 'Filter by name', h('input', { type: 'search', value: this.filter, onInput })),
        groupTable(data, this.filter, changes),
        changes && h('div', { class: 'row actions' }, button('Create group…', createGroup), button('Save backup…', saveBackup)),
      ])),
      h('div', { class: 'columns' },
        section('changes', 'Changes under way', shown(this.changes, changeTable, 'Only the role root may see them.')),
        section('events', 'Recent changes of leader', shown(overview, eventTable))),
    ];
  }
}
