// The actions on folders, and on the versions of a key.

import { call, range, txn } from './api.js';
import { below, bytesOf, decode, shortened } from './bytes.js';
import { confirm } from './dialog.js';
import { download, timestamp } from './download.js';
import { counted, hex, keyCommand, number, size } from './format.js';
import { charactersOf, scan } from './scan.js';

/** @typedef {import('./api.js').KeyValue} KeyValue */

/** The limits of an export. The browser holds the whole export before it saves the file. */
const MOST_EXPORTED = { keys: 100_000, bytes: 50 * 2 ** 20 };

/** @param {string} prefix */
function keysBelow(prefix) {
  return prefix ? `the keys that begin with ${shortened(prefix)}` : 'all keys';
}

/** @param {string} group @param {string} prefix not empty @param {string} total */
export function deleteKeys(group, prefix, total) {
  confirm({
    title: `Delete ${keysBelow(prefix)}`,
    effect: `The group ${group} has ${counted(total, 'such key')} now. The console cannot undo this.`,
    verb: 'Delete keys',
    command: () => keyCommand(['del', '--prefix'], prefix, group),
    run: async () => {
      const { deleted } = await call('/v3/kv/deleterange', below(prefix), { group, millis: 60_000 });
      return `Deleted ${counted(deleted, 'key')}.`;
    },
  });
}

/** A key as `quorate get -o json` writes it. @param {KeyValue} kv */
function exported({ key, value = '', create_revision, mod_revision, version, lease }) {
  const field = (/** @type {string} */ name, /** @type {string} */ base64) => {
    const text = decode(bytesOf(base64));
    return text === undefined ? { [`${name}Base64`]: base64 } : { [name]: text };
  };
  return JSON.stringify({
    ...field('key', key),
    ...field('value', value),
    createRevision: Number(create_revision),
    modRevision: Number(mod_revision),
    version: Number(version),
    lease: lease && hex(lease),
  });
}

/** @param {string} group @param {string} prefix */
export function exportKeys(group, prefix) {
  confirm({
    title: `Export ${keysBelow(prefix)}`,
    effect: `The JSON file has their values in the group ${group}, all at one revision.`,
    verb: 'Export',
    isReadOnly: true,
    command: () => keyCommand(['get', '--prefix', '--output=json'], prefix, group),
    run: async (_, signal) => {
      const parts = [];
      let [count, bytes, at] = [0, 0, ''];
      for await (const { kvs, left, revision } of scan(prefix, prefix, false, { group, signal })) {
        parts.push(new Blob([count ? ',\n' : '', kvs.map(exported).join(',\n')]));
        [count, bytes, at] = [count + kvs.length, bytes + 0.75 * charactersOf(kvs), revision];
        if (count + left > MOST_EXPORTED.keys || bytes > MOST_EXPORTED.bytes) {
          throw new Error(`the console exports at most ${number(MOST_EXPORTED.keys)} keys and ${size(MOST_EXPORTED.bytes)}.`
            + ' Choose a longer prefix, or use the command');
        }
      }
      const name = `quorate-${group}-${timestamp()}.json`;
      download(name, [`{"revision":${at},"count":${count},"more":false,"keyValues":[\n`, ...parts, '\n]}\n']);
      return `${name} has ${counted(count, 'key')}.`;
    },
  });
}

/**
 * Writes an earlier value, unless the key has changed since the user has seen it.
 *
 * @param {string} group @param {KeyValue} earlier
 * @param {KeyValue | undefined} current undefined if the key is deleted
 * @param {number | undefined} groupNumber distinguishes the group from a later one with the same name
 */
export function restoreVersion(group, earlier, current, groupNumber) {
  const { key, value, version, mod_revision } = earlier;
  const lease = current?.lease ? [`--lease=${hex(current.lease)}`] : [];
  const read = keyCommand(['get', `--rev=${mod_revision}`, '--raw'], bytesOf(key), group);
  confirm({
    title: `Restore version ${version} of ${shortened(bytesOf(key))}`,
    effect: current ? `Its value replaces that of version ${current.version}, which stays in the history.` : 'The key is created again with this value.',
    verb: 'Restore',
    command: () => read && `${read} >value.bin &&\n${keyCommand(['put', ...lease], bytesOf(key), group)} <value.bin`,
    run: async () => {
      const { header } = await range({ key, count_only: true }, { group });
      const result = header.group === groupNumber && await txn({
        compare: [{ key, target: 'MOD', mod_revision: current?.mod_revision ?? '0' }],
        success: [{ request_put: { key, value, ignore_lease: lease.length > 0 } }],
      }, { group });
      if (!result || !result.succeeded) throw new Error('the key has changed, so it stays as it is. Close this and look again');
      return `Restored at revision ${result.header.revision}.`;
    },
  });
}
