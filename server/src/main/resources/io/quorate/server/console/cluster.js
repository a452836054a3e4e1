// The view of the nodes and groups.

import { h } from './lib/preact.js';
import { loadActivity } from './activity.js';
import { Code, call, hasCode } from './api.js';
import { loadDevNodes } from './dev.js';
import { areFarApart, distanceTable } from './distances.js';
import { eventTable, pastMoveTable } from './events.js';
import { counted, number, size } from './format.js';
import { GroupTable } from './groups.js';
import { Live, shown } from './live.js';
import { localReadsSection } from './local-reads.js';
import { nodeTable } from './nodes.js';
import { homeOf } from './overview.js';
import { loadChanges } from './placement.js';
import { problemsOf, problemsOfUser } from './problems.js';
import { Rates } from './rates.js';
import { summary } from './summary.js';
import { PagedTable, badge, code, commandBlock, empty, section } from './widgets.js';

/**
 * @typedef {import('./overview.js').Overview} Overview
 * @typedef {import('./placement.js').Changes} Changes
 */

const MOST_PROBLEMS = 10;

/** @param {import('./problems.js').Problem[]} problems @param {boolean} isConfirmed @param {string} allIsWell */
function problemList(problems, isConfirmed, allIsWell) {
  if (problems.length === 0) {
    return isConfirmed
      ? h('p', null, badge('good', 'No problems'), ` ${allIsWell}`)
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
  changes = this.poll(2000, loadChanges);

  /** @type {import('./live.js').Poll<import('./problems.js').Status>} */
  status = this.poll(5000, (signal) => call('/quorate/v1/Inspect/Status', {}, { signal }));

  /** @type {import('./live.js').Poll<import('./activity.js').Activity>} */
  activity = this.poll(2000, (signal) => loadActivity(this.activity.data, signal));

  devNodes = this.poll(1000, loadDevNodes);

  /** Only the role root gets the changes. This also holds for a client certificate, and without authentication. */
  get isRoot() {
    const { data, error } = this.changes;
    return data !== undefined || (error !== undefined && !hasCode(error, Code.PERMISSION_DENIED));
  }

  /** @param {Overview} overview @param {Map<string, import('./activity.js').Report>} reports */
  health(overview, reports) {
    const { isConfirmed } = this.props;
    const changes = this.changes.data;
    if (this.isRoot) {
      const problems = problemsOf(overview, this.status.data ?? {}, reports, changes, Boolean(this.devNodes.data?.length));
      return [changes && summary(overview, changes), problemList(problems, isConfirmed, 'All nodes answer, and each group has a leader.')];
    }
    if (!this.changes.error) return empty('Loading…');
    const home = homeOf(overview);
    return problemList(problemsOfUser(overview), isConfirmed,
      home ? `All voters of ${home} answer, and it has a leader.` : 'Each of your groups has a leader and all its voters.');
  }

  render() {
    const { overview } = this.props;
    const reports = this.activity.data?.reports ?? new Map();
    const changes = this.changes.data;
    const isOwner = !this.isRoot && overview.data && homeOf(overview.data);
    const events = section('events', 'Recent changes of leader', shown(overview, eventTable));
    return [
      section('problems', 'Health', shown(overview, (data) => this.health(data, reports))),
      section('nodes', 'Nodes', shown(overview, (data) => nodeTable(data, reports, changes, this.devNodes.data ?? []))),
      changes && areFarApart(changes.distances) && section('distances', 'Round trips between zones', distanceTable(changes.distances)),
      localReadsSection(overview.data?.groups ?? []),
      // The charts count the requests of all owners.
      !isOwner && section('rates', 'Requests', shown(this.activity, (activity) => h(Rates, { nodes: overview.data?.nodes ?? [], activity }))),
      section('groups', 'Groups', shown(overview, (data) => h(GroupTable, { overview: data, isRoot: changes !== undefined }))),
      Boolean(changes?.placed.size) && section('past-moves', 'Recent moves of replicas', shown(overview, pastMoveTable)),
      this.isRoot ? h('div', { class: 'columns' }, section('changes', 'Changes under way', shown(this.changes, changeTable)), events) : events,
    ];
  }
}
