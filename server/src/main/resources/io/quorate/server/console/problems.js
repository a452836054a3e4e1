// Finds what is wrong with a cluster, and says what to do about it.

import { commandAt, size, some } from './format.js';
import { answeringVoters, nameOf, quotaOf } from './overview.js';
import { fateOf, zoneName, zonesOf } from './placement.js';

/**
 * @typedef {import('./overview.js').Overview} Overview
 * @typedef {import('./placement.js').Changes} Changes
 * @typedef {{ version?: string, warnings?: string[], problems?: string[], refusals?: string[] }} Status
 * @typedef {{ level: 'warn' | 'bad', what: string, remedy: string, commands?: string[], fullGroup?: string }} Problem
 *   the console offers to measure the `fullGroup`
 */

/** The threshold for reporting a lag. A smaller lag can come from the different times at which the nodes report. */
const NOTABLE_LAG = 5000;

/** A move counts as silent after this long. `quorate move follow` reports every few seconds. */
const SILENT_MOVE_MILLIS = 30_000;

/** A group or a disk that is fuller than this fraction gets a warning. */
const NEARLY_FULL = { quota: 0.9, disk: 0.95 };

export const REGAIN_QUORUM = 'Start the nodes that are down, or repair the network. If their data are lost, see'
  + ' "A lost quorum" in docs/operations/recovery.md.';

const FULL_DISK = 'A group goes on without a full node if its other voters have room, and refuses puts otherwise.'
  + ' See "A full disk" in docs/operations/recovery.md.';

/** @param {import('./overview.js').Node} node @param {Changes | undefined} changes @param {boolean} isInDev @returns {Problem[]} */
function ofNode(node, changes, isInDev) {
  if (!node.is_connected) {
    const fate = fateOf(changes?.nodes.find(({ id }) => id === node.id));
    const what = `${node.name} does not answer${fate ? `: ${fate}` : ''}.`;
    return [isInDev ? { level: 'bad', what, remedy: 'Start it under Nodes.' } : {
      level: 'bad',
      what,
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
        remedy: 'Delete znodes, or raise the quota. The alarm ends by itself below 95% of the quota.',
        fullGroup: name,
      };
    }
    if (alarm === 'NOSPACE') {
      return {
        level: 'bad',
        what: `The group ${name} has reached its storage quota on ${node}, and refuses puts.`,
        remedy: 'Delete keys that you do not need. Then discard the history and end the alarm.'
          + ' After root has raised the quota, the second command is enough:',
        commands: [commandAt(['compact', revision], name), disarm],
        fullGroup: name,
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

/** @param {import('./overview.js').Group} group @returns {Problem[]} */
function ofMove({ name, following }) {
  if (!following || following.phase === 'open') return [];
  if (following.phase === 'paused' || following.phase === 'stopping') {
    return [{
      level: 'warn',
      what: `The group ${name} is cutting over from etcd, so neither side may take writes.`,
      remedy: 'If quorate move cut-over has ended, repeat it, or run quorate move undo.',
    }];
  }
  return Number(following.millis_since_report ?? 0) < SILENT_MOVE_MILLIS ? [] : [{
    level: 'warn',
    what: `The group ${name} gets no news of the etcd that it follows.`,
    remedy: 'Check that quorate move follow runs.',
  }];
}

/** @param {Overview} overview @returns {Problem[]} */
function ofLeaders({ groups }) {
  const names = groups.filter((group) => !group.leader_node_id).map((group) => group.name);
  return names.length === 0 ? [] : [{
    level: 'bad',
    what: `This node knows no leader of ${some(names)}.`,
    remedy: 'An election takes a few seconds. If it lasts longer, start a majority of the nodes that hold the group,'
      + ' and check their network.',
  }];
}

/** @param {string} warning */
function remedyOf(warning) {
  if (warning.includes('ZooKeeper')) return 'See docs/guides/zookeeper.md.';
  if (/(is|are) full|no room|have room|frees no space/.test(warning)) return FULL_DISK;
  if (/ is slow\b|although other nodes have|a healthier node/.test(warning)) return 'See docs/operations/slow-nodes.md.';
  if (warning.includes('receiving a snapshot')) return 'The replica serves again when the transfer is complete.';
  return !warning.startsWith('connections to') && /TLS|certificate|plaintext|peer port/.test(warning)
    ? 'The manual explains TLS for clients and peers in docs/operations/tls.md.'
    : 'See "When something fails" in docs/operations/troubleshooting.md.';
}

/** @param {Status} status @returns {Problem[]} */
function ofStatus({ refusals = [], problems = [], warnings = [] }) {
  return [
    ...problems.map((problem) => /** @type {Problem} */ ({
      level: 'bad',
      what: `On this node, ${problem}.`,
      remedy: remedyOf(problem),
    })),
    ...refusals.map((refusal) => /** @type {Problem} */ ({
      level: 'bad',
      what: `Another node rejects this one: ${refusal}.`,
      remedy: 'Put back the data directory of its last run, or replace the member.',
    })),
    ...warnings.map((warning) => /** @type {Problem} */ ({
      level: 'warn',
      what: `This node warns: ${warning}.`,
      remedy: remedyOf(warning),
    })),
  ];
}

/** @param {import('./overview.js').Group} group */
function isNearlyFull(group) {
  return !group.alarms && Number(group.size_in_use) > NEARLY_FULL.quota * quotaOf(group);
}

/** @param {import('./overview.js').Group} group @returns {Problem} */
function ofQuota(group) {
  return {
    level: 'warn',
    what: `The group ${group.name} takes ${size(group.size_in_use)} of its quota of ${size(quotaOf(group))}.`,
    remedy: group.tree
      ? 'At the quota, it cannot grow. Delete znodes, or let the role root raise the quota.'
      : 'At the quota, it refuses puts. Delete keys that you do not need, or let the role root raise the quota. To discard the history:',
    commands: group.tree ? [] : [commandAt(['compact', group.revision ?? '0'], group.name)],
    fullGroup: group.name,
  };
}

/** @param {Overview} overview @param {Map<string, import('./activity.js').Report>} reports @returns {Problem[]} */
function ofSpace(overview, reports) {
  const nodes = [...reports.values()].filter((report) =>
    Number(report.disk_free_bytes ?? 0) < (1 - NEARLY_FULL.disk) * Number(report.disk_bytes ?? 0));
  return [
    ...overview.groups.filter(isNearlyFull).map(ofQuota),
    ...nodes.map(({ id, disk_free_bytes }) => /** @type {Problem} */ ({
      level: 'warn',
      what: `The disk of ${nameOf(overview, id)} has only ${size(disk_free_bytes)} free.`,
      remedy: FULL_DISK,
    })),
  ];
}

/**
 * The names of the unreachable voters of `default`, the number of reachable voters, and the size of a majority.
 *
 * @param {Overview} overview
 */
export function quorumOf({ nodes, groups }) {
  const ofDefault = groups.find((group) => group.name === 'default');
  const voters = nodes.filter((node) => ofDefault?.voters.includes(node.id) ?? !node.isLearner);
  const silent = voters.filter((node) => !node.is_connected).map((node) => node.name);
  return { silent, up: voters.length - silent.length, majority: Math.floor(voters.length / 2) + 1 };
}

/**
 * The problems of the nodes. Without a majority, this node cannot tell which other nodes are down, and no member can be replaced.
 *
 * @param {Overview} overview @param {Changes | undefined} changes @param {boolean} isInDev @returns {Problem[]}
 */
function ofNodes(overview, changes, isInDev) {
  const { nodes, groups } = overview;
  const { silent, up, majority } = quorumOf(overview);
  if (up < majority) {
    return [{
      level: 'bad',
      what: `This node reaches no majority. It gets no answer from ${some(silent)}.`,
      remedy: isInDev ? 'Start a node under Nodes.' : REGAIN_QUORUM,
    }];
  }
  const hasCustomQuorums = groups.some((group) => /\d (elect|decide)/.test(group.options ?? ''));
  /** @type {Problem[]} */
  const margin = silent.length === 0 || up > majority ? [] : [{
    level: 'warn',
    what: 'One more failure stops the cluster.',
    remedy: `${up} of ${up + silent.length} voters answer, and a majority is ${majority}. Do not restart or upgrade another node now.`
      + (hasCustomQuorums ? ' Groups with custom quorums may need more or fewer.' : ''),
  }];
  return [...nodes.flatMap((node) => ofNode(node, changes, isInDev)), ...margin];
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
  /** @type {Problem[]} */
  const lost = changes.withoutQuorum.length === 0 || changes.withoutQuorum.includes('default') ? [] : [{
    level: 'bad',
    what: `Too many voters are down in ${some(changes.withoutQuorum)}.`,
    remedy: 'Start them. If their data are lost, see "A group without a quorum" in docs/operations/recovery.md.',
  }];
  return [
    ...lost,
    ...margin,
    ...[...new Set(changes.waiting.map(({ description }) => description))].map((why) => {
      const groups = changes.waiting.filter((each) => each.description === why);
      const names = some(groups.map((each) => each.group));
      const what = groups[0].reason === 'zones_unmet' ? `The zones of ${names} cannot be met.` : `The repair of ${names} waits.`;
      return /** @type {Problem} */ ({ level: 'warn', what, remedy: `Reason: ${why}.` });
    }),
    ...zonesOf(changes).filter(({ dependents }) => dependents.length > 0).map(({ zone, dependents }) => /** @type {Problem} */ ({
      level: 'warn',
      what: `The loss of zone ${zoneName(zone)} would stop ${some(dependents)}.`,
      remedy: 'A group needs a quorum outside each zone, as with three replicas in three zones. The view Map shows its voters.',
    })),
  ];
}

/**
 * The problem of missing replicas. A replica can be missing although its node is up.
 *
 * @param {Changes} changes @returns {Problem[]}
 */
function ofReplicas({ nodes, lackingReplica }) {
  return lackingReplica.length === 0 || nodes.some((node) => !node.is_up) ? [] : [{
    level: 'warn',
    what: `A replica of ${some(lackingReplica)} does not follow its leader.`,
    remedy: 'If this lasts, the status of that group names the node:',
    commands: [commandAt(['status'], lackingReplica[0])],
  }];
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
    ...overview.groups.flatMap(ofMove),
    ...ofSpace(overview, reports),
    ...ofStatus(status),
    ...(changes ? [...ofPlacement(overview, changes), ...ofReplicas(changes)] : []),
  ];
}

/** @param {Overview} overview @param {import('./overview.js').Group} group @returns {Problem[]} */
function ofVoters(overview, group) {
  const [up, all] = [answeringVoters(overview, group).length, group.voters.length];
  const what = `${up} of the ${all} voters of ${group.name} answer.`;
  if (!group.leader_node_id || 2 * up <= all) {
    return [{
      level: 'bad',
      what: up < all ? what : `The group ${group.name} has no leader.`,
      remedy: 'The group accepts no writes. If that lasts longer than a few seconds, tell the operator of the cluster.',
    }];
  }
  return up < all ? [{ level: 'warn', what, remedy: 'They are a quorum, so the group works as usual.' }] : [];
}

/**
 * The problems of the groups of a user without the role root, with the remedies that this user may apply.
 *
 * @param {Overview} overview @param {boolean} isAdministrator of a tenant @returns {Problem[]}
 */
export function problemsOfUser(overview, isAdministrator) {
  return overview.groups.flatMap((group) => {
    const isCorrupt = group.alarms?.some(({ alarm }) => alarm === 'CORRUPT');
    const ofData = [...ofAlarms(overview, group), ...(isNearlyFull(group) ? [ofQuota(group)] : [])];
    return [
      ...ofVoters(overview, group),
      ...(isAdministrator && !isCorrupt ? ofData : ofData.map(({ level, what }) => ({ level, what, remedy: 'Tell the operator of the cluster.' }))),
    ];
  });
}
