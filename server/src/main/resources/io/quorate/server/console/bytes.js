// Keys and values. "Bytes" are strings with one character per byte, as atob returns them. They
// compare in the order of the store.

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const encoder = new TextEncoder();

const segmenter = new Intl.Segmenter();

/** A sequence of UTF-8 beyond ASCII, or else a single high byte. */
const SEQUENCE = /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[\x80-\xff]/g;

/** Control characters, and those that reverse the letters after them. */
const NOT_TEXT = /(?![\t\n]|\r\n)[\p{Cc}\u202d\u202e]/u;

/** The direction marks and the letters of right-to-left scripts. In other text, the marks would only reorder digits. */
const RIGHT_TO_LEFT = { mark: /[\u061c\u200f\u202b\u2067]/, letter: /(?=\p{L})[\u0590-\u08ff\ufb1d-\ufefc\u{1e800}-\u{1efff}]/u };

/** Spaces that a reader can tell apart, and the joiners and selectors that shape the characters next to them. */
const SHAPING = [
  /[ \u3000]/u,
  /(?<=[\u0600-\u0dff\u1780-\u18af])(?:\u200c|\u200d)/u,
  /(?<=\p{Extended_Pictographic}|\p{Emoji_Modifier}|\ufe0f)\u200d(?=\p{Extended_Pictographic})/u,
  /(?<=\p{Extended_Pictographic}|\p{Ideographic})\p{Variation_Selector}|\ufe0f(?=\u20e3)/u,
  /\u{1f3f4}[\u{e0061}-\u{e007a}]+\u{e007f}/u,
].map((each) => each.source).join('|');

/** Matches each character that a reader cannot see. The capture group matches those that are exempt. */
const INVISIBLE = new RegExp(String.raw`(${SHAPING})|[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}]`, 'gu');

/** The search for the beginning of a character looks this far back. An emoji can have 35 bytes. */
const LONGEST_CHARACTER = 64;

const LONGEST_NAME = 200;

/** @param {string | undefined} base64 */
export function bytesOf(base64) {
  return atob(base64 ?? '');
}

/** The number of bytes, without decoding them. @param {string | undefined} base64 with padding */
export function lengthOf(base64 = '') {
  return (3 * base64.length) / 4 - base64.slice(-2).replace(/[^=]/g, '').length;
}

/** @param {string} text */
export function fromText(text) {
  return Array.from(encoder.encode(text), (byte) => String.fromCharCode(byte)).join('');
}

/** Converts bytes to a Uint8Array with a loop, because Uint8Array.from is many times slower. @param {string} bytes */
export function arrayOf(bytes) {
  const array = new Uint8Array(bytes.length);
  for (let i = 0; i < bytes.length; i++) array[i] = bytes.charCodeAt(i);
  return array;
}

/** @param {string} bytes @returns {string | undefined} undefined if the bytes are not UTF-8 */
export function decode(bytes) {
  if (!/[\x80-\xff]/.test(bytes)) return bytes;
  try {
    return decoder.decode(arrayOf(bytes));
  } catch {
    return undefined;
  }
}

/** @param {string} bytes @returns {string | undefined} undefined unless the bytes are text, in any script */
export function toText(bytes) {
  const text = decode(bytes);
  if (text === undefined || NOT_TEXT.test(text)) return undefined;
  return RIGHT_TO_LEFT.mark.test(text) && !RIGHT_TO_LEFT.letter.test(text) ? undefined : text;
}

/**
 * @param {string} bytes @returns {string | undefined} undefined unless a text field or a terminal would leave the bytes unchanged
 */
export function toInput(bytes) {
  return bytes.includes('\r') ? undefined : toText(bytes);
}

/** The characters of a text that a reader cannot see, such as `U+200B`. @param {string} text */
export function invisibleIn(text) {
  const found = new Set();
  for (const [character, exempt] of text.matchAll(INVISIBLE)) {
    if (!exempt && character > ' ') found.add(character.codePointAt(0));
  }
  return [...found].map((point) => `U+${point.toString(16).toUpperCase().padStart(4, '0')}`);
}

/** @param {string} bytes */
function hexEscapes(bytes) {
  return Array.from(bytes, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`).join('');
}

/**
 * Writes any bytes as one line of visible text, with `\xNN` for a byte and `\\` for a backslash. Two keys do not look
 * alike because of an invisible character.
 *
 * @param {string} bytes
 */
export function escaped(bytes) {
  return bytes.replaceAll('\\', '\\\\')
    // A single high byte is never UTF-8, and the decoder's exception is slow.
    .replace(SEQUENCE, (sequence) => (sequence.length > 1 && decode(sequence)) || hexEscapes(sequence))
    .replace(INVISIBLE, (character, exempt) => exempt ?? hexEscapes(character < '\x80' ? character : fromText(character)));
}

/** Like {@link escaped}, but keeps the line breaks of valid UTF-8. @param {string} bytes */
export function escapedLines(bytes) {
  return decode(bytes) === undefined ? escaped(bytes) : bytes.split('\n').map(escaped).join('\n');
}

/** The last place up to an index at which a cut splits no character, accent or emoji. @param {string} text @param {number} index */
export function textBoundary(text, index) {
  if (index >= text.length) return text.length;
  const from = Math.max(0, index - LONGEST_CHARACTER);
  return from + (segmenter.segment(text.slice(from, index + 2)).containing(index - from)?.index ?? 0);
}

/** Like {@link textBoundary}, for bytes. @param {string} bytes @param {number} index */
export function byteBoundary(bytes, index) {
  if (index >= bytes.length) return bytes.length;
  const [from, at, to] = [index - LONGEST_CHARACTER, index, index + 4].map((place) => {
    let start = Math.max(0, place);
    while (start > Math.max(0, place - 3) && /[\x80-\xbf]/.test(bytes.charAt(start))) start--;
    return start;
  });
  const [before, after] = [decode(bytes.slice(from, at)), decode(bytes.slice(at, to))];
  if (before === undefined || after === undefined) return at;
  return from + fromText(before.slice(0, textBoundary(before + after, before.length))).length;
}

/** Like {@link escaped}, but without the middle of a long name. @param {string} bytes */
export function shortened(bytes) {
  if (bytes.length <= LONGEST_NAME) return escaped(bytes);
  const [head, tail] = [LONGEST_NAME / 2, bytes.length - LONGEST_NAME / 2].map((index) => byteBoundary(bytes, index));
  return `${escaped(bytes.slice(0, head))}…${escaped(bytes.slice(tail))}`;
}

/** The name of a user or role. A space is written as `\x20` unless it stands alone between words. @param {string} name */
export function visibleName(name) {
  return shortened(fromText(name)).replace(/^\s+|\s+$|\s{2,}/g, (spaces) => hexEscapes(fromText(spaces)));
}

/**
 * A folded form that is equal for texts that differ only in case, or in how their accents are encoded.
 *
 * @param {string} bytes @returns {string} bytes
 */
export function caseFolded(bytes) {
  return bytes.replace(/[a-z]+|[\x80-\xff]+/g, (run) => {
    if (run < '\x80') return run.toUpperCase();
    const text = decode(run);
    // U+0307 is the dot of the Turkish İ. It is removed because the lower case of İ is i.
    return text === undefined ? run : fromText(text.toLowerCase().toUpperCase().normalize('NFD').replaceAll('\u0307', ''));
  });
}

/**
 * The reverse of {@link escaped}.
 *
 * @param {string} text
 * @throws {Error} if a backslash begins no escape
 */
export function unescaped(text) {
  return fromText(text).replace(/\\(x[0-9a-fA-F]{2}|\\)?/g, (_, escape) => {
    if (!escape) throw new Error('write a backslash as \\\\, and a byte as \\x with two hexadecimal digits');
    return escape === '\\' ? escape : String.fromCharCode(parseInt(escape.slice(1), 16));
  });
}

/** A key up to its last slash. @param {string} key */
export function folderOf(key) {
  return key.slice(0, key.lastIndexOf('/') + 1);
}

/**
 * The first key after all keys with a prefix. A zero byte stands for no end.
 *
 * @param {string} prefix
 */
export function endOf(prefix) {
  let last = prefix.length - 1;
  while (prefix[last] === '\xff') last--;
  return last < 0 ? '\0' : prefix.slice(0, last) + String.fromCharCode(prefix.charCodeAt(last) + 1);
}

/**
 * The fields of a request for the keys with a prefix.
 *
 * @param {string} prefix
 * @param {string} [from] the first key
 */
export function below(prefix, from = prefix) {
  return { key: btoa(from || '\0'), range_end: btoa(endOf(prefix)) };
}

/** The fields of a request for the names of the keys with a prefix before `end`, the last first. @param {string} prefix @param {string} end */
export function lastKeys(prefix, end) {
  return { ...below(prefix), range_end: btoa(end), sort_target: 'KEY', sort_order: 'DESCEND', keys_only: true };
}
