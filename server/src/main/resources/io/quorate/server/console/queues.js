// Reads locks, elections and leases.

import { Code, call, hasCode, range } from './api.js';
import { below, bytesOf, endOf } from './bytes.js';

/**
 * @typedef {import('./api.js').KeyValue} KeyValue
 * @typedef {import('./api.js').Options} Options
 * @typedef {{ name: string, isShared: boolean, holders: KeyValue[], waiters: KeyValue[], waiting: number,
 *   lease: Lease | undefined }} Queue `waiters` are the first of the `waiting` keys
 * @typedef {{ ID: string, TTL?: string, grantedTTL?: string, keys?: string[] }} Lease
 */

export const LOCKS = 'quorate/lock/';
export const ELECTIONS = 'quorate/election/';
export const PAGE = 10;

/** The most keys that are read of a queue. One transaction can remove this many holders of a read lock. */
const MOST_KEYS = 128;

/** @param {string} id @param {boolean} keys @param {Options} options @returns {Promise<Lease>} */
export async function leaseOf(id, keys, options) {
  try {
    return await call('/v3/lease/timetolive', { ID: id, keys }, options);
  } catch (error) {
    if (!hasCode(error, Code.PERMISSION_DENIED)) throw error;
    return keys ? leaseOf(id, false, options) : { ID: id };
  }
}

/** @param {KeyValue} kv */
function isShared(kv) {
  return /\/read-[^/]*$/.test(bytesOf(kv.key));
}

/** @param {string} parent @param {string} directory @param {Options} options @returns {Promise<Queue[]>} */
async function queueIn(parent, directory, options) {
  const { kvs = [], count } = await range(
    { ...below(directory), sort_target: 'CREATE', sort_order: 'ASCEND', limit: MOST_KEYS }, options);
  if (kvs.length === 0) return [];
  const firstExclusive = kvs.findIndex((kv) => !isShared(kv));
  const held = firstExclusive < 0 ? kvs.length : Math.max(1, firstExclusive);
  return [{
    name: directory.slice(parent.length, -1).replaceAll('%2F', '/').replaceAll('%25', '%'),
    isShared: isShared(kvs[0]),
    holders: kvs.slice(0, held),
    waiters: kvs.slice(held),
    waiting: Number(count) - held,
    lease: kvs[0].lease ? await leaseOf(kvs[0].lease, false, options) : undefined,
  }];
}

/**
 * One page of the queues below a parent, by name.
 *
 * @param {string} parent @param {string} from the first key @param {Options} options
 */
export async function queuesFrom(parent, from, options) {
  /** @type {Queue[]} */
  const queues = [];
  for (let cursor = from; ;) {
    const { kvs } = await range({ ...below(parent, cursor), limit: 1, keys_only: true }, options);
    if (!kvs || queues.length === PAGE) return { queues, next: kvs && cursor };
    const key = bytesOf(kvs[0].key);
    const directory = key.slice(0, key.indexOf('/', parent.length) + 1);
    if (directory) queues.push(...(await queueIn(parent, directory, options)));
    cursor = directory ? endOf(directory) : `${key}\0`;
  }
}
