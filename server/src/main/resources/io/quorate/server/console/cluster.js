// The view of the nodes and groups.

import { h } from './lib/preact.js';
import { loadActivity } from './activity.js';
import { loadDevNodes } from './dev.js';
import { areFarApart, distanceTable } from './distances.js';
import { eventTable, pastMoveTable } from './events.js';
import { counted, number, size } from './format.js';
import { GroupTable } from './groups.js';
import { Live, shown } from './live.js';
import { localReadsSection } from './local-reads.js';
import { nodeTable } from './nodes.js';
import { homeOf } from './overview.js';
import { loadHealth, problemList } from './problems.js';
import { Rates } from './rates.js';
import { summary } from './summary.js';
import { PagedTable, empty, section } from './widgets.js';

/**
 * @typedef {import('./overview.js').Overview} Overview
 * @typedef {import('./placement.js').Changes} Changes
 */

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
 * the tables agree with the section Health.
 *
 * @param {Overview} overview @param {Changes | undefined} changes @param {import('./dev.js').DevNode[]} devNodes
 * @returns {Overview}
 */
function reconciled(overview, changes, devNodes) {
  const nodes = overview.nodes.map((node) => {
    const isDown = changes?.nodes.some(({ id, is_up }) => id === node.id && !is_up)
      || devNodes.some(({ name, state }) => name === node.name && state === 'STOPPED');
    return isDown ? { ...node, is_connected: false, has_reported: false } : node;
  });
  return { ...overview, nodes };
}

/** @typedef {{ overview: import('./live.js').Poll<Overview>, isConfirmed: boolean }} ClusterViewProps */

/** @extends {Live<ClusterViewProps>} */
export class ClusterView extends Live {
  health = this.poll(2000, loadHealth);

  /** @type {import('./live.js').Poll<import('./activity.js').Activity>} */
  activity = this.poll(2000, (signal) => loadActivity(this.activity.data, signal));

  devNodes = this.poll(1000, loadDevNodes);

  /** @param {Overview} overview @param {import('./problems.js').Health} health */
  verdict(overview, { findings, changes }) {
    const home = homeOf(overview);
    const ofUser = home ? `All voters of ${home} answer, and it has a leader.` : 'Each of your groups has a leader and all its voters.';
    return [
      changes && summary(overview, changes),
      problemList(findings, this.props.isConfirmed && this.health.isCurrent, changes ? 'All nodes answer, and each group has a leader.' : ofUser),
    ];
  }

  render() {
    const { overview } = this.props;
    if (!overview.data) return null;
    const reports = this.activity.data?.reports ?? new Map();
    const devNodes = this.devNodes.data ?? [];
    const { findings = [], changes } = this.health.data ?? {};
    const data = reconciled(overview.data, changes, devNodes);
    const isOwner = homeOf(data);
    const events = section('events', 'Recent changes of leader', shown(overview, eventTable));
    return [
      section('problems', 'Health', shown(this.health, (health) => this.verdict(data, health))),
      section('nodes', 'Nodes', shown(overview, () => nodeTable(data, reports, changes, devNodes, findings.map(({ what }) => what)))),
      changes && areFarApart(changes.distances) && section('distances', 'Round trips between zones', distanceTable(changes.distances)),
      localReadsSection(overview),
      // The charts count the requests of all owners.
      !isOwner && section('rates', 'Requests', shown(this.activity, (activity) => h(Rates, { nodes: data.nodes, activity }))),
      section('groups', 'Groups', shown(overview, () => h(GroupTable, { overview: data, isRoot: changes !== undefined }))),
      Boolean(changes?.placed.size) && section('past-moves', 'Recent moves of replicas', shown(overview, pastMoveTable)),
      changes ? h('div', { class: 'columns' }, section('changes', 'Changes under way', shown(this.health, () => changeTable(changes))), events) : events,
    ];
  }
}
