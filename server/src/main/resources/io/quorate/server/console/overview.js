// What the node knows about the cluster. It answers this without a quorum.

import { call, session } from './api.js';
import { byName, hex } from './format.js';

/**
 * @typedef {{ name: string, protocol: string, leader_node_id?: string, revision?: string,
 *   size_in_use?: string, options?: string, alarms?: { memberID?: string, alarm?: string }[],
 *   applied?: string, calls_per_second?: number, settings?: { quota_bytes?: string, owner?: string },
 *   tree?: { sessions?: string, znodes?: string } }} Group
 * @typedef {{ id: string, name: string, is_connected?: boolean, has_reported?: boolean,
 *   lags?: { group: string, entries: string }[] }} Report
 * @typedef {{ ID: string, clientURLs?: string[], isLearner?: boolean }} Member
 * @typedef {Report & { urls: string[], isLearner: boolean }} Node
 * @typedef {{ group: string, age_millis?: string, description: string, reason: string, protocol: string,
 *   era?: string, term?: string, leader?: string, cause?: string }} LeaderEvent
 * @typedef {{ self: string, nodes: Node[], groups: Group[], events: LeaderEvent[], at: number }} Overview
 */

/** @param {AbortSignal} signal @returns {Promise<Overview>} */
export async function loadOverview(signal) {
  const options = { signal, millis: 4000 };
  /** @type {[{ header: { member_id: string }, nodes?: Report[], events?: LeaderEvent[] }, { groups: Group[] }, { members?: Member[] }]} */
  const [overview, { groups }, { members }] = await Promise.all([
    call('/quorate/v1/Groups/Overview', {}, options),
    call('/quorate/v1/Groups/List', { serializable: true }, options),
    call('/v3/cluster/member/list', {}, options),
  ]);
  const nodes = (overview.nodes ?? []).map((node) => {
    const member = members?.find((each) => each.ID === node.id);
    return { ...node, urls: member?.clientURLs ?? [], isLearner: member?.isLearner ?? false };
  });
  nodes.sort((a, b) => byName(a.name, b.name));
  groups.sort((a, b) => Number(b.name === 'default') - Number(a.name === 'default') || byName(a.name, b.name));
  session.endpoints = nodes.flatMap((node) => node.urls.slice(0, 1));
  return { self: overview.header.member_id, nodes, groups, events: overview.events ?? [], at: Date.now() };
}

/** Succeeds only if a quorum confirms that the node is up to date. @param {AbortSignal} signal */
export async function confirmQuorum(signal) {
  await call('/v3/cluster/member/list', { linearizable: true }, { signal, millis: 3000 });
  return true;
}

/** @param {Overview} overview @param {string | undefined} id */
export function nameOf(overview, id) {
  return overview.nodes.find((node) => node.id === id)?.name ?? hex(id);
}

/** The group that the user owns. With a client certificate, the user's name is not known. @param {Overview} overview */
export function homeOf({ groups }) {
  const owner = groups.length === 1 && groups[0].settings?.owner;
  return owner && (!session.user || owner === session.user) ? groups[0].name : undefined;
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
