// Lists the keys below a prefix like the files of a folder. The work depends on the length of the
// page, not on the number of keys.

import { range, txn } from './api.js';
import { below, bytesOf, endOf, lastKeys } from './bytes.js';

/**
 * @typedef {object} Entry
 * @property {string} path the bytes of a key, or of a folder with its last slash
 * @property {import('./api.js').KeyValue} [kv] missing for a folder
 * @property {string} [count] the keys in a folder
 * @typedef {{ entries: Entry[], previous: string, next: string | undefined, total: string, groupNumber: number | undefined }} Listing
 */

const PAGE = 25;
const BATCH = 100;

/** The small batch size used after a large folder, because the next folder is probably large too. */
const PROBE = 4;

/** The folder directly below a prefix that has a key; empty if the key is in none. @param {string} prefix @param {string} key */
function folderIn(prefix, key) {
  return key.slice(0, key.indexOf('/', prefix.length) + 1);
}

/**
 * Reads a few keys at a time, and jumps over the rest of each folder.
 *
 * @param {string} prefix @param {string} from @param {import('./api.js').Options} options
 */
async function entriesFrom(prefix, from, options) {
  /** @type {Entry[]} */
  const entries = [];
  let cursor = from;
  let limit = BATCH;
  while (entries.length <= PAGE) {
    const known = entries.length;
    const { kvs = [], more } = await range({ ...below(prefix, cursor), limit, keys_only: true }, options);
    for (const kv of kvs) {
      const key = bytesOf(kv.key);
      const folder = folderIn(prefix, key);
      if (!folder) entries.push({ path: key, kv });
      else if (folder !== entries.at(-1)?.path) entries.push({ path: folder });
      cursor = folder ? endOf(folder) : `${key}\0`;
    }
    if (!more || (endOf(prefix) !== '\0' && cursor >= endOf(prefix))) break;
    limit = entries.length - known > 1 ? BATCH : PROBE;
  }
  return entries;
}

/**
 * Where the page before a key begins; empty for the first page. It reads backwards, and jumps over the rest of each folder.
 *
 * @param {string} prefix @param {string} from @param {import('./api.js').Options} options
 */
async function pageBefore(prefix, from, options) {
  /** @type {string[]} */
  const paths = [];
  for (let cursor = from; paths.length <= PAGE && cursor > prefix && cursor !== '\0';) {
    const { kvs = [], more } = await range({ ...lastKeys(prefix, cursor), limit: PAGE + 1 }, options);
    for (const key of kvs.map((kv) => bytesOf(kv.key))) {
      cursor = folderIn(prefix, key) || key;
      if (cursor !== paths.at(-1)) paths.push(cursor);
    }
    if (!more) break;
  }
  return paths.length > PAGE ? paths[PAGE - 1] : '';
}

/**
 * @param {string} prefix
 * @param {string} from the first key of the page
 * @param {import('./api.js').Options} options
 * @returns {Promise<Listing>}
 */
export async function list(prefix, from, options) {
  const first = from.startsWith(prefix) ? from : prefix;
  const [found, previous] = await Promise.all([entriesFrom(prefix, first, options), pageBefore(prefix, first, options)]);
  const entries = found.slice(0, PAGE);
  const folders = entries.filter((entry) => !entry.kv);
  const paths = [prefix, ...folders.map((folder) => folder.path)];
  const { header, responses = [] } = await txn(
    { success: paths.map((path) => ({ request_range: { ...below(path), count_only: true } })) }, options);
  const [total, ...counts] = responses.map((response) => response.response_range?.count ?? '0');
  folders.forEach((folder, index) => (folder.count = counts[index]));
  return { entries, previous, next: found[PAGE]?.path, total, groupNumber: header.group };
}
