// Numbers, times and commands as text.

import { Code, hasCode, session } from './api.js';
import { toInput } from './bytes.js';

/** The most bytes of a key in a command. A system limits the length of arguments, and the browser is slow to lay out long words. */
const LONGEST_ARGUMENT = 10_000;

/** @param {string | number | bigint | undefined} whole */
export function number(whole) {
  return BigInt(whole ?? 0).toLocaleString('en');
}

/** @param {string | number | bigint | undefined} count @param {string} one @param {string} [many] */
export function counted(count, one, many = `${one}s`) {
  return `${number(count)} ${BigInt(count ?? 0) === 1n ? one : many}`;
}

/** Compares names, so that n2 comes before n10. */
export const byName = new Intl.Collator('en', { numeric: true }).compare;

/** The first few names. @param {string[]} names */
export function some(names) {
  return names.slice(0, 3).join(', ') + (names.length > 3 ? ` and ${counted(names.length - 3, 'other')}` : '');
}

/** The id of a node or lease, as the command line writes it. @param {string | undefined} id */
export function hex(id) {
  return BigInt.asUintN(64, BigInt(id ?? 0)).toString(16);
}

/** A size, as the command line writes it. @param {string | number | undefined} bytes */
export function size(bytes) {
  const value = Number(bytes ?? 0);
  const power = Math.min(3, Math.floor(Math.log2(Math.max(1, value)) / 10));
  return power ? `${(value / 1024 ** power).toFixed(1)} ${' KMG'[power]}iB` : `${value} B`;
}

/** @param {number} seconds */
export function duration(seconds) {
  if (seconds < 120) return `${Math.floor(seconds)} s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)} min`;
  return seconds < 172_800 ? `${Math.floor(seconds / 3600)} h` : `${Math.floor(seconds / 86_400)} days`;
}

/** @param {number} millis since the epoch */
export function clock(millis) {
  return new Date(millis).toLocaleTimeString('en-GB');
}

/** An error as a sentence. @param {unknown} error */
export function sentence(error) {
  const text = error instanceof Error ? error.message : String(error);
  return `${/^[a-z]+\b(?![-.])/.test(text) ? text[0].toUpperCase() + text.slice(1) : text}.`;
}

/** Describes the error of a write, which may have taken effect nevertheless. @param {unknown} error */
export function writeFailure(error) {
  const text = sentence(error);
  if (hasCode(error, Code.NO_ANSWER, Code.UNAVAILABLE, Code.DEADLINE_EXCEEDED)) {
    return `${text} The change may still take effect. Check before you repeat it.`;
  }
  if (hasCode(error, Code.PERMISSION_DENIED)) return `${text} Log in as a user who has this right.`;
  return text.includes('database space exceeded') ? 'The group has reached its storage quota. The view Cluster shows the remedy.' : text;
}

/** @param {string} word */
function quoted(word) {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

/**
 * A command for a POSIX shell, with the options that reach this cluster.
 *
 * @param {string[]} words the words after `--` are arguments, which may begin with a dash
 * @param {string} [group] @param {string[]} [urls]
 */
export function commandAt(words, group = 'default', urls = session.endpoints) {
  const options = [
    ...(group === 'default' ? [] : ['--group', group]),
    ...(urls.length ? ['--endpoints', urls.join(',')] : []),
    ...(session.user ? ['--user', session.user] : []),
  ];
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  const [start, rest] = [words.slice(0, end), words.slice(end + 1)];
  const all = rest.some((word) => word.startsWith('-')) ? [...start, ...options, '--', ...rest] : [...start, ...rest, ...options];
  return commandOnFiles(all);
}

/** A command without the options that reach a cluster. @param {string[]} words */
export function commandOnFiles(words) {
  return ['quorate', ...words].map(quoted).join(' ');
}

/** A command that calls only this node. @param {string[]} words */
export function commandHere(words) {
  return commandAt(words, 'default', [location.origin]);
}

/** @param {string} bytes @returns {string | undefined} undefined unless the bytes are text that fits into a command */
export function argumentOf(bytes) {
  return bytes.length > LONGEST_ARGUMENT ? undefined : toInput(bytes);
}

/** @param {string[]} words @param {string} key bytes @param {string} group @returns {string | undefined} see {@link argumentOf} */
export function keyCommand(words, key, group) {
  const text = argumentOf(key);
  return text === undefined ? undefined : commandAt([...words, '--', text], group);
}
