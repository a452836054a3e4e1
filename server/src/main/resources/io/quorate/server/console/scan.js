// Reads all keys below a prefix in batches, so that the node and the page hold only a few at a time.

import { range } from './api.js';
import { below, bytesOf } from './bytes.js';

/** A batch grows while it stays below this size. */
const BATCH_CHARACTERS = 1_000_000;
const FIRST_BATCH = 4;

/** @param {import('./api.js').KeyValue[]} kvs */
export function charactersOf(kvs) {
  return kvs.reduce((sum, { key, value = '' }) => sum + key.length + value.length, 0);
}

/**
 * Yields the keys in batches. All batches are read at the revision of the first one.
 *
 * @param {string} prefix @param {string} from the first key @param {boolean} isKeysOnly
 * @param {import('./api.js').Options} options
 */
export async function* scan(prefix, from, isKeysOnly, options) {
  const largest = isKeysOnly ? 2000 : 128;
  let [cursor, limit, revision] = [from, FIRST_BATCH, ''];
  for (;;) {
    const request = { ...below(prefix, cursor), limit, revision: revision || '0', keys_only: isKeysOnly };
    const { header, kvs = [], more, count = '0' } = await range(request, options);
    revision ||= header.revision ?? '';
    yield { kvs, revision, left: Number(count) - kvs.length };
    if (!more) return;
    cursor = `${bytesOf(kvs[kvs.length - 1].key)}\0`;
    limit = Math.min(largest, 4 * limit, Math.ceil((limit * BATCH_CHARACTERS) / charactersOf(kvs)));
  }
}
