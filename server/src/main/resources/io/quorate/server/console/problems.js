// Finds what is wrong with a cluster, and says what to do about it.

import { commandAt, size, some } from './format.js';
import { nameOf, quotaOf } from './overview.js';
import { zoneName, zonesOf } from './placement.js';

/**
 * @typedef {import('./overview.js').Overview} Overview
 * @typedef {import('./placement.js').Changes} Changes
 * @typedef {{ version?: string, warnings?: string[], problems?: string[], refusals?: string[] }} Status
 * @typedef {{ level: 'warn' | 'bad', what: string, remedy: string, commands?: string[] }} Problem
 */

/** A smaller lag can come from the different times at which the nodes report. */
const NOTABLE_LAG = 5000;

/** A group or a disk that is fuller gets a warning. */
const NEARLY_FULL = { quota: 0.8, disk: 0.95 };

/** @param {import('./overview.js').Node} node @param {boolean} isInDev @returns {Problem[]} */
function ofNode(node, isInDev) {
  if (!node.is_connected) {
    return [isInDev ? { level: 'bad', what: `${node.name} does not answer.`, remedy: 'Start it under Nodes.' } : {
      level: 'bad',
      what: `${node.name} does not answer.`,
      remedy: 'If it runs, check the network. Otherwise start it with its usual flags and data, and it catches up.'
        + ' Watch it return with the first command. Use the second only if its data are lost.',
      commands: [commandAt(['status', '--watch']), commandAt(['member', 'replace', node.name])],
    }];
  }
  const behind = (node.lags ?? []).filter((lag) => Number(lag.entries) >= NOTABLE_LAG);
  return behind.length === 0 ? [] : [{
    level: 'warn',
    what: `${node.name} is far behind in ${some(behind.map((lag) => lag.group))}.`,
    remedy: 'It catches up by itself. If the lag keeps growing, check its disk and its network.',
  }];
}

/** @param {Overview} overview @param {import('./overview.js').Group} group @returns {Problem[]} */
function ofAlarms(overview, { name, alarms = [], revision = '0', tree }) {
  const disarm = commandAt(['alarm', 'disarm'], name);
  return alarms.map(({ alarm, memberID }) => {
    const node = nameOf(overview, memberID);
    if (alarm === 'NOSPACE' && tree) {
      return {
        level: 'bad',
        what: `The tree ${name} has reached its storage quota on ${node}, and cannot grow.`,
        remedy: 'Delete znodes, or raise the quota. The alarm ends by itself below three quarters of the quota.',
      };
    }
    if (alarm === 'NOSPACE') {
      return {
        level: 'bad',
        what: `The group ${name} has reached its storage quota on ${node}, and refuses puts.`,
        remedy: 'Delete keys that you do not need. Then discard the history and end the alarm:',
        commands: [commandAt(['compact', revision], name), disarm],
      };
    }
    if (alarm === 'CORRUPT') {
      return {
        level: 'bad',
        what: `The replicas of ${name} hold different data, and refuse writes.`,
        remedy: `Stop ${memberID ? node : 'the nodes that differ'}, and move the data directory away.`
          + ' Then end the alarm, and replace the member:',
        commands: memberID ? [disarm, commandAt(['member', 'replace', node])] : [commandAt(['hashkv'], name), disarm],
      };
    }
    return { level: 'warn', what: `A client has raised an alarm in ${name}.`, remedy: 'To end it:', commands: [disarm] };
  });
}

/** @param {Overview} overview @returns {Problem[]} */
function ofLeaders({ groups }) {
  const names = groups.filter((group) => !group.leader_node_id).map((group) => group.name);
  return names.length === 0 ? [] : [{
    level: 'bad',
    what: `This node knows no leader of ${some(names)}.`,
    remedy: 'An election takes a few seconds. If it lasts longer, start a majority of the nodes, and check their network.',
  }];
}

/** @param {Status} status @returns {Problem[]} */
function ofStatus({ refusals = [], problems = [], warnings = [] }) {
  return [
    ...problems.map((problem) => /** @type {Problem} */ ({
      level: 'bad',
      what: `On this node, ${problem}.`,
      remedy: 'See "When something fails" in docs/operations.md.',
    })),
    ...refusals.map((refusal) => /** @type {Problem} */ ({
      level: 'bad',
      what: `Another node rejects this one: ${refusal}.`,
      remedy: 'Put back the data directory of its last run, or replace the member.',
    })),
    ...warnings.map((warning) => /** @type {Problem} */ ({
      level: 'warn',
      what: `This node warns: ${warning}.`,
      remedy: warning.startsWith('connections to') ? 'See "When something fails" in docs/operations.md.'
        : 'The manual explains TLS for clients and peers in docs/tls.md.',
    })),
  ];
}

/** @param {Overview} overview @param {Map<string, import('./activity.js').Report>} reports @returns {Problem[]} */
function ofSpace(overview, reports) {
  const groups = overview.groups.filter((group) => !group.alarms && Number(group.size_in_use) > NEARLY_FULL.quota * quotaOf(group));
  const nodes = [...reports.values()].filter((report) =>
    Number(report.disk_free_bytes ?? 0) < (1 - NEARLY_FULL.disk) * Number(report.disk_bytes ?? 0));
  return [
    ...groups.map((group) => /** @type {Problem} */ ({
      level: 'warn',
      what: `The group ${group.name} takes ${size(group.size_in_use)} of its quota of ${size(quotaOf(group))}.`,
      remedy: 'At the quota, it refuses puts. Raise the quota, or discard the history:',
      commands: [commandAt(['compact', group.revision ?? '0'], group.name)],
    })),
    ...nodes.map(({ id, disk_free_bytes }) => /** @type {Problem} */ ({
      level: 'warn',
      what: `The disk of ${nameOf(overview, id)} has only ${size(disk_free_bytes)} free.`,
      remedy: 'Its groups refuse puts while only the reserve is free. Enlarge the disk, or drain the node.',
    })),
  ];
}

/**
 * Without a majority, this node cannot tell which others are down, and no member can be replaced.
 *
 * @param {Overview} overview @param {Changes | undefined} changes @param {boolean} isInDev @returns {Problem[]}
 */
function ofNodes({ nodes, groups }, changes, isInDev) {
  const ofDefault = changes?.placed.get('default');
  const voters = nodes.filter((node) => ofDefault?.voters.includes(node.id) ?? !node.isLearner);
  const silent = voters.filter((node) => !node.is_connected).map((node) => node.name);
  const [up, majority] = [voters.length - silent.length, Math.floor(voters.length / 2) + 1];
  if (up < majority) {
    return [{
      level: 'bad',
      what: `This node reaches no majority. It gets no answer from ${some(silent)}.`,
      remedy: isInDev ? 'Start a node under Nodes.' : 'Start the nodes that are down, or repair the network. If their'
        + ' data are lost, see "A lost quorum" in docs/operations.md.',
    }];
  }
  const hasCustomQuorums = groups.some((group) => /\d (elect|decide)/.test(group.options ?? ''));
  /** @type {Problem[]} */
  const margin = silent.length === 0 || up > majority ? [] : [{
    level: 'warn',
    what: 'One more failure stops the cluster.',
    remedy: `${up} of ${voters.length} voters answer, and a majority is ${majority}. Do not restart or upgrade another node now.`
      + (hasCustomQuorums ? ' Groups with custom quorums may need more or fewer.' : ''),
  }];
  return [...nodes.flatMap((node) => ofNode(node, isInDev)), ...margin];
}

/** @param {Overview} overview @param {Changes} changes @returns {Problem[]} */
function ofPlacement({ nodes }, changes) {
  const up = new Set(nodes.filter((node) => node.is_connected).map((node) => node.id));
  const fragile = [...changes.placed.values()].filter(({ name, replicas, voters }) => {
    const answering = voters.filter((id) => up.has(id)).length;
    return name !== 'default' && replicas > 0 && answering < voters.length && answering === Math.floor(voters.length / 2) + 1;
  });
  /** @type {Problem[]} */
  const margin = fragile.length === 0 ? [] : [{
    level: 'warn',
    what: `One more failure can stop ${some(fragile.map((group) => group.name))}.`,
    remedy: 'Do not restart or upgrade another node now. The view Map shows the groups with a voter that is down.',
  }];
  return [
    ...margin,
    ...[...new Set(changes.waiting.map(({ description }) => description))].map((why) => /** @type {Problem} */ ({
      level: 'warn',
      what: `The repair of ${some(changes.waiting.filter((each) => each.description === why).map((each) => each.group))} waits.`,
      remedy: `Reason: ${why}.`,
    })),
    ...zonesOf(changes).filter(({ dependents }) => dependents.length > 0).map(({ zone, dependents }) => /** @type {Problem} */ ({
      level: 'warn',
      what: `The loss of zone ${zoneName(zone)} would stop ${some(dependents)}.`,
      remedy: 'A group needs a quorum outside each zone, as with three replicas in three zones. The view Map shows its voters.',
    })),
  ];
}

/**
 * @param {Overview} overview @param {Status} status @param {Map<string, import('./activity.js').Report>} reports
 * @param {Changes | undefined} changes only the role root gets them
 * @param {boolean} isInDev whether the console can start nodes
 */
export function problemsOf(overview, status, reports, changes, isInDev) {
  return [
    ...ofNodes(overview, changes, isInDev),
    ...ofLeaders(overview),
    ...overview.groups.flatMap((group) => ofAlarms(overview, group)),
    ...ofSpace(overview, reports),
    ...ofStatus(status),
    ...(changes ? ofPlacement(overview, changes) : []),
  ];
}
