// The resources and the recent requests of all nodes.

import { call } from './api.js';

/**
 * @typedef {{ count?: number, median_micros?: number, p99_micros?: number }} Counts
 * @typedef {{ age_millis?: number, millis?: number, reads?: Counts, writes?: Counts }} Sample
 * @typedef {{ id: string, version: string, uptime_millis?: string, resident_bytes?: string, heap_bytes?: string,
 *   max_heap_bytes?: string, disk_free_bytes?: string, disk_bytes?: string, samples?: Sample[] }} Report
 * @typedef {{ at: number, sample?: Sample }} Point `at` is in seconds. A point without a sample is a gap
 * @typedef {{ reports: Map<string, Report>, points: Map<string, Point[]> }} Activity by the id of the node
 */

export const WINDOW_SECONDS = 300;

/**
 * A node that has stopped keeps the points that the page has seen, followed by a gap.
 *
 * @param {Activity | undefined} before @param {AbortSignal} signal @returns {Promise<Activity>}
 */
export async function loadActivity(before, signal) {
  /** @type {{ nodes?: Report[] }} */
  const { nodes = [] } = await call('/quorate/v1/Groups/Activity', {}, { signal, millis: 4000 });
  const now = Date.now() / 1000;
  const points = new Map(before?.points);
  for (const { id, uptime_millis, samples = [] } of nodes) {
    const start = now - Number(uptime_millis ?? 0) / 1000;
    const earlier = (points.get(id) ?? []).filter(({ at, sample }) => sample && at < start && at > now - WINDOW_SECONDS);
    const latest = samples.map((sample) => ({ at: now - (sample.age_millis ?? 0) / 1000, sample }));
    points.set(id, [...earlier.flatMap(withGapAfter), ...latest]);
  }
  return { reports: new Map(nodes.map((node) => [node.id, node])), points };
}

/** @param {Point} point @param {number} index @param {Point[]} all @returns {Point[]} */
function withGapAfter(point, index, all) {
  const next = all[index + 1];
  const isFollowed = next && next.at - point.at < (1.5 * (next.sample?.millis ?? 0)) / 1000;
  return isFollowed ? [point] : [point, { at: point.at + 0.001 }];
}
