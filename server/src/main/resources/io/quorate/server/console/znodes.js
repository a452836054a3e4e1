// Reads the znodes and sessions of a tree from its keys. The classes TreeKeys, Znode and TreeSession
// of the store define their layout.

import { range } from './api.js';
import { below, bytesOf, folderOf, lastKeys } from './bytes.js';
import { hex } from './format.js';

/**
 * @typedef {import('./api.js').Options} Options
 * @typedef {{ permissions: number, scheme: string, id: string }} AclEntry a digest's id lacks its hash
 * @typedef {ReturnType<typeof znodeIn>} Znode
 */

const PAGE = 25;
const KINDS = ['persistent', 'ephemeral', 'container', 'TTL'];
const OPEN_ACL = [{ permissions: 31, scheme: 'world', id: 'anyone' }];

class Reader {
  #bytes;
  #at = 0;

  /** @param {string | undefined} base64 */
  constructor(base64) {
    this.#bytes = bytesOf(base64);
  }

  /** @param {number} length */
  raw(length) {
    if (length < 0 || this.#at + length > this.#bytes.length) throw new Error('a record of this tree is damaged');
    return this.#bytes.slice(this.#at, (this.#at += length));
  }

  byte() {
    return this.raw(1).charCodeAt(0);
  }

  /** Reads a four-byte big-endian integer. */
  int() {
    return (this.byte() << 24) | (this.byte() << 16) | (this.byte() << 8) | this.byte();
  }

  varint() {
    let value = 0n;
    for (let shift = 0n, byte = 0x80; byte >= 0x80; shift += 7n) {
      byte = this.byte();
      value |= BigInt(byte & 0x7f) << shift;
    }
    return BigInt.asIntN(64, value);
  }

  /** @returns {AclEntry[]} */
  acl() {
    const entries = [];
    for (let left = this.int(); left > 0; left--) {
      const [permissions, scheme, id] = [this.int(), this.raw(this.int()), this.raw(this.int())];
      entries.push({ permissions, scheme, id: scheme === 'digest' ? id.split(':')[0] : id });
    }
    return entries;
  }
}

/**
 * Decodes a znode. `lifetime` is the session of an ephemeral, or the TTL in milliseconds.
 *
 * @param {import('./api.js').KeyValue} kv
 */
function znodeIn(kv) {
  const reader = new Reader(kv.value);
  const kind = KINDS[reader.byte()];
  const [lifetime, czxid, ctime, mzxid, mtime, version, length, pzxid, made, children, aversion] =
    Array.from({ length: 11 }, () => reader.varint());
  return {
    kind, lifetime, czxid, ctime, mzxid, mtime, version, pzxid, children, aversion,
    cversion: BigInt.asIntN(32, 2n * made - children),
    dataLength: Math.max(0, Number(length) - 1),
    isNull: length === 0n,
    acl: reader.byte() ? OPEN_ACL : reader.acl(),
  };
}

/**
 * The key that holds the Stat of a path. For a path that ends with a slash, it is the prefix of the children's Stat keys.
 *
 * @param {string} path
 */
function statKey(path) {
  const folder = folderOf(path);
  return `stat${folder}/${path.slice(folder.length)}`;
}

/** @param {string} path @param {Options} options @returns {Promise<Znode | undefined>} */
export async function znodeAt(path, options) {
  const { kvs } = await range({ key: btoa(path === '/' ? 'stat' : statKey(path)) }, options);
  return kvs && znodeIn(kvs[0]);
}

/**
 * One page of the children of a znode, by name.
 *
 * @param {string} prefix the parent's path with a slash, and perhaps the beginning of the names
 * @param {string} from the path of the first child @param {Options} options
 */
export async function childrenOf(prefix, from, options) {
  const [folder, keys] = [folderOf(prefix), statKey(prefix)];
  const first = from.startsWith(prefix) ? keys + from.slice(prefix.length) : keys;
  const [{ kvs = [], count: left = '0' }, all, before] = await Promise.all([
    range({ ...below(keys, first), limit: PAGE + 1 }, options),
    first === keys ? undefined : range({ ...below(keys), count_only: true }, options),
    first === keys ? undefined : range({ ...lastKeys(keys, first), limit: PAGE }, options),
  ]);
  const pathOf = (/** @type {import('./api.js').KeyValue} */ kv) => folder + bytesOf(kv.key).slice(statKey(folder).length);
  const found = kvs.map((kv) => ({ path: pathOf(kv), znode: znodeIn(kv) }));
  const previous = before?.kvs && before.more ? pathOf(before.kvs[PAGE - 1]) : '';
  return { children: found.slice(0, PAGE), previous, next: found.at(PAGE)?.path, total: all ? all.count ?? '0' : left };
}

/** @param {bigint} id @param {Options} options @returns undefined if the session has ended */
export async function sessionOf(id, options) {
  const { kvs } = await range({ key: btoa(`session/${hex(String(id)).padStart(16, '0')}`) }, options);
  if (!kvs) return undefined;
  const reader = new Reader(kvs[0].value);
  const timeoutMillis = reader.varint();
  reader.raw(Number(reader.varint())); // the hash of the session's password
  reader.varint(); // the number of the session's connection
  return { timeoutMillis, ephemerals: reader.varint() };
}
