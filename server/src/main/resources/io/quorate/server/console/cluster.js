// The view of the nodes and groups.

import { h } from './lib/preact.js';
import { loadActivity } from './activity.js';
import { Code, call, confirmAdministrator, hasCode } from './api.js';
import { loadDevNodes } from './dev.js';
import { areFarApart, distanceTable } from './distances.js';
import { eventTable, pastMoveTable } from './events.js';
import { counted, number, size } from './format.js';
import { GroupTable } from './groups.js';
import { Live, shown } from './live.js';
import { localReadsSection } from './local-reads.js';
import { nodeTable } from './nodes.js';
import { answeringVoters, homeOf } from './overview.js';
import { loadChanges } from './placement.js';
import { problemsOf, problemsOfUser } from './problems.js';
import { Rates } from './rates.js';
import { showSizes } from './sizes.js';
import { summary } from './summary.js';
import { PagedTable, badge, button, code, commandBlock, empty, section } from './widgets.js';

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
    problems.slice(0, MOST_PROBLEMS).map(({ level, what, remedy, commands, fullGroup }) =>
      h('div', { class: `notice ${level}` },
        h('p', null, badge(level, level === 'bad' ? 'Problem' : 'Warning'), ' ', h('strong', null, what)),
        h('p', null, remedy),
        commands && commands.map(commandBlock),
        fullGroup && h('p', null, button('Show the largest prefixes', () => showSizes(fullGroup), `of ${fullGroup}`)))),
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

/**
 * Reconciles the responses about nodes, which arrive at different times. A node counts as down if any of them says so, so that
 * all sections agree.
 *
 * @param {Overview} overview @param {Changes | undefined} changes @param {import('./dev.js').DevNode[]} devNodes
 * @returns {{ overview: Overview, changes: Changes | undefined }}
 */
function reconciled(overview, changes, devNodes) {
  const nodes = overview.nodes.map((node) => {
    const isDown = changes?.nodes.some(({ id, is_up }) => id === node.id && !is_up)
      || devNodes.some(({ name, state }) => name === node.name && state === 'STOPPED');
    return isDown ? { ...node, is_connected: false, has_reported: false } : node;
  });
  const agreed = { ...overview, nodes };
  const weakened = overview.groups.filter((group) => answeringVoters(agreed, group).length < group.voters.length);
  return {
    overview: agreed,
    changes: changes && {
      ...changes,
      nodes: changes.nodes.map((node) => ({ ...node, is_up: node.is_up && !nodes.some(({ id, is_connected }) => id === node.id && !is_connected) })),
      lackingReplica: [...new Set([...changes.lackingReplica, ...weakened.map((group) => group.name)])]
        .filter((name) => !changes.withoutQuorum.includes(name)),
    },
  };
}

/** @typedef {{ overview: import('./live.js').Poll<Overview>, isConfirmed: boolean }} ClusterViewProps */

/** @extends {Live<ClusterViewProps>} */
export class ClusterView extends Live {
  changes = this.poll(2000, loadChanges);

  /** @type {import('./live.js').Poll<import('./problems.js').Status>} */
  status = this.poll(5000, (signal) => call('/quorate/v1/Inspect/Status', {}, { signal }));

  /** @type {import('./live.js').Poll<import('./activity.js').Activity>} */
  activity = this.poll(2000, (signal) => loadActivity(this.activity.data, signal));

  devNodes = this.poll(1000, loadDevNodes);

  /** A poll that has data only if the user administers a tenant. */
  tenant = this.poll(5000, async (signal) => {
    const { data } = this.props.overview;
    return data && homeOf(data) && confirmAdministrator(signal);
  });

  /**
   * Whether the user has root's rights, judged by the call Members/Changes, which only root may make. This test also works with a
   * client certificate, and without authentication.
   */
  get isRoot() {
    const { data, error } = this.changes;
    return data !== undefined || (error !== undefined && !hasCode(error, Code.PERMISSION_DENIED));
  }

  /** @param {Overview} overview @param {Changes | undefined} changes @param {Map<string, import('./activity.js').Report>} reports */
  health(overview, changes, reports) {
    const { isConfirmed } = this.props;
    if (this.isRoot) {
      const problems = problemsOf(overview, this.status.data ?? {}, reports, changes, Boolean(this.devNodes.data?.length));
      const isKnown = isConfirmed && this.status.isCurrent && this.changes.isCurrent;
      return [changes && summary(overview, changes), problemList(problems, isKnown, 'All nodes answer, and each group has a leader.')];
    }
    if (!this.changes.error) return empty('Loading…');
    const home = homeOf(overview);
    return problemList(problemsOfUser(overview, Boolean(this.tenant.data)), isConfirmed,
      home ? `All voters of ${home} answer, and it has a leader.` : 'Each of your groups has a leader and all its voters.');
  }

  render() {
    const { overview } = this.props;
    if (!overview.data) return null;
    const reports = this.activity.data?.reports ?? new Map();
    const devNodes = this.devNodes.data ?? [];
    const { overview: data, changes } = reconciled(overview.data, this.changes.data, devNodes);
    const isOwner = homeOf(data);
    const events = section('events', 'Recent changes of leader', shown(overview, eventTable));
    return [
      section('problems', 'Health', shown(overview, () => this.health(data, changes, reports))),
      section('nodes', 'Nodes', shown(overview, () => nodeTable(data, reports, changes, devNodes, this.status.data?.warnings ?? []))),
      changes && areFarApart(changes.distances) && section('distances', 'Round trips between zones', distanceTable(changes.distances)),
      localReadsSection(overview),
      // The charts count the requests of all owners.
      !isOwner && section('rates', 'Requests', shown(this.activity, (activity) => h(Rates, { nodes: data.nodes, activity }))),
      section('groups', 'Groups', shown(overview, () => h(GroupTable, { overview: data, isRoot: changes !== undefined }))),
      Boolean(changes?.placed.size) && section('past-moves', 'Recent moves of replicas', shown(overview, pastMoveTable)),
      this.isRoot ? h('div', { class: 'columns' }, section('changes', 'Changes under way', shown(this.changes, changeTable)), events) : events,
    ];
  }
}
