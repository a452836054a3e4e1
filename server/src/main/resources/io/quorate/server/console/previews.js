// The beginnings of the values in a list. The store sends only whole values, so each is read once.

import { range } from './api.js';
import { byteBoundary, bytesOf, escaped, invisibleIn, toText } from './bytes.js';
import { size } from './format.js';

/** @typedef {{ version: string, text: string, isEscaped: boolean, size: string }} Preview */

const SHOWN_BYTES = 120;
const AT_ONCE = 3;

/** A load stops reading values after this many bytes. The next load continues from there. */
const BUDGET = 2_000_000;

/**
 * The beginning of a value as one line, in which a sign stands for each line break with its indentation.
 *
 * @param {string} bytes
 */
function beginningOf(bytes) {
  const start = bytes.slice(0, byteBoundary(bytes, SHOWN_BYTES));
  const text = toText(start);
  const isEscaped = text === undefined || invisibleIn(text.replace(/\p{Zs}/gu, '')).length > 0;
  const line = isEscaped ? escaped(start) : text.replace(/\r?\n[\t ]*/g, '↵');
  return { text: line + (start.length < bytes.length ? '…' : ''), isEscaped };
}

/** @param {import('./api.js').KeyValue} kv @param {number | undefined} group the group's number */
function versionOf(kv, group) {
  return `${group} ${kv.mod_revision}`;
}

/**
 * @param {import('./listing.js').Listing} listing
 * @param {Map<string, Preview> | undefined} known the last result
 * @param {import('./api.js').Options} options
 * @returns {Promise<Map<string, Preview>>} by the key in base64. It lacks outdated previews
 */
export async function previewsOf({ entries, groupNumber }, known, options) {
  /** @type {Map<string, Preview>} */
  const previews = new Map();
  const missing = [];
  for (const kv of entries.flatMap((entry) => entry.kv ?? [])) {
    const preview = known?.get(kv.key);
    if (preview?.version === versionOf(kv, groupNumber)) previews.set(kv.key, preview);
    else missing.push(kv);
  }
  // Keys that change all the time come last, so that they cannot use up the budget of each load.
  missing.sort((a, b) => Number(a.mod_revision) - Number(b.mod_revision));
  for (let spent = 0; missing.length > 0 && spent < BUDGET;) {
    for (const { header, kvs } of await Promise.all(missing.splice(0, AT_ONCE).map(({ key }) => range({ key }, options)))) {
      for (const kv of kvs ?? []) {
        const bytes = bytesOf(kv.value);
        previews.set(kv.key, { version: versionOf(kv, header.group), ...beginningOf(bytes), size: size(bytes.length) });
        spent += bytes.length;
      }
    }
  }
  return previews;
}
