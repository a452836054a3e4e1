// What the node knows about the cluster. The node answers these calls without a quorum.

import { call, diagnose, session } from './api.js';
import { byName, hex } from './format.js';

/**
 * @typedef {{ name: string, protocol: string, leader_node_id?: string, revision?: string,
 *   size_in_use?: string, options?: string, alarms?: { memberID?: string, alarm?: string }[],
 *   settings?: { quota_bytes?: string, owner?: string, replicas?: number, max_calls?: string, max_write_bytes?: string,
 *     retention_millis?: string, retention_revisions?: string, fits_history?: boolean,
 *     zones?: { names: string[] }, learner_zones?: { names: string[] }, leader_zone?: string },
 *   following?: { phase: string, endpoints: string[], revisions_behind?: string, millis_since_report?: string },
 *   local_reads_millis?: number, suggested_local_reads_millis?: number,
 *   tree?: { sessions?: string, znodes?: string } }} GroupFacts
 * @typedef {GroupFacts & { voters?: string[], learners?: string[] }} ListedGroup
 * @typedef {{ group: string, calls_per_second?: number, is_machine?: boolean, local_reads?: number, waiting_reads?: number }} GroupActivity
 * @typedef {GroupFacts & { voters: string[], learners: string[], calls: number, isMachine: boolean,
 *   localReads: number, waitingReads: number }} Group
 *   `calls` is the rate at all nodes
 * @typedef {{ group: string, age_millis?: string, from_nodes?: string[], to_nodes?: string[], cause: string }} Move
 * @typedef {{ id: string, name: string, is_connected?: boolean, has_reported?: boolean,
 *   lags?: { group: string, entries: string }[] }} Report
 * @typedef {{ ID: string, clientURLs?: string[], isLearner?: boolean }} Member
 * @typedef {Report & { urls: string[], isLearner: boolean }} Node
 * @typedef {{ group: string, age_millis?: string, description: string, reason: string, protocol: string,
 *   era?: string, term?: string, leader?: string, cause?: string }} LeaderEvent
 * @typedef {{ self: string, nodes: Node[], groups: Group[], events: LeaderEvent[], moves: Move[], lacksQuorum: boolean, at: number }} Overview
 */

/** @param {AbortSignal} signal @returns {Promise<Overview>} */
export async function loadOverview(signal) {
  const options = { signal, millis: 4000 };
  /** @type {[{ header: { member_id: string }, nodes?: Report[], events?: LeaderEvent[], groups?: GroupActivity[], moves?: Move[],
   *   lacks_quorum?: boolean }, { groups: ListedGroup[] }, { members?: Member[] }]} */
  const [overview, listed, { members }] = await Promise.all([
    call('/quorate/v1/Groups/Overview', {}, options),
    call('/quorate/v1/Groups/List', { serializable: true }, options),
    call('/v3/cluster/member/list', {}, options),
  ]);
  const nodes = (overview.nodes ?? []).map((node) => {
    const member = members?.find((each) => each.ID === node.id);
    return { ...node, urls: member?.clientURLs ?? [], isLearner: member?.isLearner ?? false };
  });
  nodes.sort((a, b) => byName(a.name, b.name));
  const activities = new Map(overview.groups?.map((each) => [each.group, each]));
  const groups = listed.groups.map((group) => {
    const { calls_per_second = 0, is_machine = false, local_reads = 0, waiting_reads = 0 } = activities.get(group.name) ?? {};
    return { voters: [], learners: [], ...group, calls: calls_per_second, isMachine: is_machine, localReads: local_reads, waitingReads: waiting_reads };
  });
  groups.sort((a, b) => Number(b.name === 'default') - Number(a.name === 'default') || byName(a.name, b.name));
  session.endpoints = nodes.flatMap((node) => node.urls.slice(0, 1));
  return { self: overview.header.member_id, nodes, groups, events: overview.events ?? [], moves: overview.moves ?? [],
    lacksQuorum: overview.lacks_quorum ?? false, at: Date.now() };
}

/** Succeeds only if a quorum confirms that the node is up to date. @param {AbortSignal} signal */
export async function confirmQuorum(signal) {
  await call('/v3/cluster/member/list', { linearizable: true }, { signal, millis: 3000 }).catch(diagnose);
  return true;
}

/** @param {Overview} overview @param {string | undefined} id */
export function nameOf(overview, id) {
  return overview.nodes.find((node) => node.id === id)?.name ?? hex(id);
}

/** The group of the user's tenant. All other users see `default`. @param {Overview} overview */
export function homeOf({ groups }) {
  return groups.length === 1 && groups[0].name !== 'default' ? groups[0].name : undefined;
}

/** @param {{ voters: string[], learners: string[] }} group @param {string} node */
export function hasReplica({ voters, learners }, node) {
  return voters.includes(node) || learners.includes(node);
}

/** The voters of a group that this node reaches. @param {Overview} overview @param {Group} group */
export function answeringVoters({ nodes }, { voters }) {
  return nodes.filter((node) => node.is_connected && voters.includes(node.id));
}

/** The storage quota at this node, in bytes; Infinity for none. @param {Group} group */
export function quotaOf({ settings }) {
  const bytes = Number(settings?.quota_bytes ?? 0);
  return bytes > 0 ? bytes : Infinity;
}

/** @param {Node} node @returns {string | undefined} */
export function consoleOf(node) {
  const url = node.urls.find((each) => /^https?:\/\//.test(each));
  return url && `${url.replace(/\/$/, '')}/console/`;
}
