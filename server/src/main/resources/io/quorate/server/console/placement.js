// Which nodes have the replicas of which groups. The node answers this call without a quorum, and only to the role root.

import { call } from './api.js';
import { visibleName } from './bytes.js';
import { byName, hex } from './format.js';

/**
 * @typedef {{ id: string, name?: string, version?: string, stage?: string, is_up?: boolean, zone?: string,
 *   is_drained?: boolean, planned_groups?: number, current_groups?: number, received_bytes?: string,
 *   stored_bytes?: string, disk_bytes?: string, free_bytes?: string, down_millis?: string }} NodeState
 * @typedef {{ group: string, replicas?: number, voters?: string[], learners?: string[], planned_voters?: string[],
 *   needed_zones?: string[] }} GroupNodes
 * @typedef {{ zone: string, round_trip_micros: string[], write_micros?: string, has_leader?: boolean }} ZoneDistances
 *
 * @typedef {object} Placed the nodes of a group, by their ids
 * @property {string} name
 * @property {number} replicas 0 if the group has no number of its own
 * @property {string[]} voters
 * @property {string[]} learners
 * @property {string[]} gaining the nodes that will get a vote
 * @property {string[]} losing the voters that will lose their vote
 * @property {string[]} neededZones the zones without which the group has no quorum
 *
 * @typedef {object} Changes
 * @property {(NodeState & { name: string, zone: string })[]} nodes by zone and name
 * @property {{ group: string, description: string }[]} groups the groups that have not reached their plan
 * @property {ZoneDistances[]} distances empty while all nodes are near each other. The write times are for `default`
 * @property {number} groupCount
 * @property {string[]} withoutQuorum the groups with too few voters up for a quorum
 * @property {string[]} lackingReplica the other groups with a voter that is down, has stopped following, or is being replaced
 * @property {Map<string, Placed>} placed by name, `default` first. Empty unless the cluster uses placement or zones
 */

/** @param {GroupNodes} group @returns {Placed} */
function placedOf({ group, replicas = 0, voters = [], learners = [], planned_voters = [], needed_zones = [] }) {
  return {
    name: group,
    replicas,
    voters,
    learners,
    gaining: planned_voters.filter((id) => !voters.includes(id)),
    losing: voters.filter((id) => !planned_voters.includes(id)),
    neededZones: needed_zones,
  };
}

/** @param {AbortSignal} signal @returns {Promise<Changes>} */
export async function loadChanges(signal) {
  return changesOf(await call('/quorate/v1/Members/Changes', {}, { signal }));
}

/**
 * @param {{ nodes?: NodeState[], groups?: Changes['groups'], group_count: number,
 *   placements?: GroupNodes[], groups_without_quorum?: string[], groups_lacking_replica?: string[],
 *   zone_distances?: ZoneDistances[] }} response
 * @returns {Changes}
 */
export function changesOf(response) {
  const {
    nodes = [], groups = [], group_count, placements = [], groups_without_quorum = [], groups_lacking_replica = [],
    zone_distances = [],
  } = response;
  const placed = placements.map(placedOf)
    .sort((a, b) => Number(b.name === 'default') - Number(a.name === 'default') || byName(a.name, b.name));
  return {
    nodes: nodes.map((node) => ({ ...node, name: node.name ?? hex(node.id), zone: node.zone ?? '' }))
      // The collator treats "a1" and "a01" as equal, but the nodes of a zone must stay together.
      .sort((a, b) => byName(a.zone, b.zone) || a.zone.localeCompare(b.zone) || byName(a.name, b.name)),
    groups,
    distances: zone_distances,
    groupCount: group_count,
    withoutQuorum: groups_without_quorum,
    lackingReplica: groups_lacking_replica,
    placed: new Map(placed.map((group) => [group.name, group])),
  };
}

/** @param {string} zone */
export function zoneName(zone) {
  return zone ? visibleName(zone) : 'no zone';
}

/** @param {{ names: string[] }} zones */
export function zoneList({ names }) {
  return names.map(visibleName).join(', ');
}

/** @param {Placed} group */
export function isMoving({ gaining, losing }) {
  return gaining.length + losing.length > 0;
}

/**
 * The zones with their nodes, and with the names of two kinds of groups. The `dependents` would not survive the loss of
 * the zone. The `exposed` would survive it only if their voters that are down returned.
 *
 * @param {Changes} changes
 */
export function zonesOf({ nodes, placed }) {
  const groups = [...placed.values()];
  const down = new Set(nodes.filter((node) => !node.is_up).map((node) => node.id));
  const weakened = groups.filter(({ voters }) => voters.some((id) => down.has(id)));
  return [...new Set(nodes.map((node) => node.zone))].map((zone) => {
    const own = nodes.filter((node) => node.zone === zone);
    const isExposed = (/** @type {Placed} */ { voters, neededZones }) => {
      const up = voters.filter((id) => !down.has(id));
      const outside = up.filter((id) => !own.some((node) => node.id === id));
      return !neededZones.includes(zone) && outside.length <= voters.length / 2;
    };
    return {
      zone,
      nodes: own,
      dependents: groups.filter((group) => group.neededZones.includes(zone)).map((group) => group.name),
      exposed: weakened.filter(isExposed).map((group) => group.name),
    };
  });
}
