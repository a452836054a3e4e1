// Saves a backup of all groups, in the layout of `quorate snapshot save --all-groups`.

import { messages } from './api.js';
import { arrayOf, bytesOf } from './bytes.js';
import { confirm } from './dialog.js';
import { downloadFolder, timestamp } from './download.js';
import { commandHere, commandOnFiles, counted, size } from './format.js';
import { commandBlock } from './widgets.js';

/** The size limit of a backup. The browser holds the whole backup before it saves the file. */
const MOST_BYTES = 250 * 2 ** 20;

/** A snapshot ends with its SHA-256. */
const CHECKSUM_BYTES = 32;

/** @param {AbortSignal} signal @returns {Promise<Map<string, Blob>>} the snapshots by group */
async function receive(signal) {
  const snapshots = new Map();
  const ended = new AbortController();
  /** @type {Blob[]} */
  let pieces = [];
  let total = 0;
  try {
    for await (const { group, piece, last } of messages('/quorate/v1/Backups/Save', {}, AbortSignal.any([signal, ended.signal]))) {
      const blob = new Blob([arrayOf(bytesOf(piece.blob))]);
      pieces.push(blob);
      total += blob.size;
      if (total + Number(piece.remaining_bytes ?? 0) > MOST_BYTES) {
        throw new Error(`the console saves at most ${size(MOST_BYTES)}. Use the command for this backup`);
      }
      if (last) {
        snapshots.set(group, new Blob(pieces));
        pieces = [];
      }
    }
  } finally {
    ended.abort();
  }
  return snapshots;
}

/**
 * The file name of a group's snapshot. Names that differ only in case get a suffix, as in ClusterSnapshot.
 *
 * @param {string} group @param {Map<string, Blob>} files
 */
function fileOf(group, files) {
  const isTaken = [...files.keys()].some((name) => name.toLowerCase() === `${group.toLowerCase()}.db`);
  const capitals = [...group].reduce((bits, letter, index) => (/[A-Z]/.test(letter) ? bits | (1n << BigInt(index)) : bits), 0n);
  return isTaken ? `${group}~${capitals.toString(16)}.db` : `${group}.db`;
}

export function saveBackup() {
  const folder = `quorate-backup-${timestamp()}`;
  confirm({
    title: 'Save a backup',
    effect: 'It shows all groups at one moment, and writes pause briefly for it. It contains all keys, and the'
      + ' hashes of passwords. Unpack the archive to restore it.',
    verb: 'Save backup',
    isReadOnly: true,
    command: () => commandHere(['snapshot', 'save', folder, '--all-groups']),
    run: async (_, closed) => {
      const snapshots = await receive(closed);
      /** @type {Map<string, Blob>} */
      const files = new Map();
      const list = [];
      for (const [group, snapshot] of snapshots) {
        const sum = new Uint8Array(await snapshot.slice(-CHECKSUM_BYTES).arrayBuffer());
        list.push(`${Array.from(sum, (byte) => byte.toString(16).padStart(2, '0')).join('')}  ${group}\n`);
        files.set(fileOf(group, files), snapshot);
      }
      downloadFolder(folder, files.set('groups.txt', new Blob(list)));
      return [
        `${folder}.tar has ${counted(snapshots.size, 'group')}. To unpack and verify it, run this in its folder:`,
        commandBlock(`tar -xf ${folder}.tar && ${commandOnFiles(['snapshot', 'status', folder])}`),
      ];
    },
  });
}
