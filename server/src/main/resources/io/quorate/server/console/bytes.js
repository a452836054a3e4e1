// Keys and values. "Bytes" are strings with one character per byte, as atob returns them. They
// compare in the order of the store.

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const encoder = new TextEncoder();

/** A sequence of UTF-8, or else any single byte. */
const SEQUENCE = /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[^]/g;

/** Characters that a reader cannot see, or that reorder the text around them. */
const HIDDEN = /(?! )[\p{C}\p{Z}]/u;

/** Selects a glyph or joins two. Text may contain it, but two keys must not look alike because of it. */
const IGNORABLE = /\p{Default_Ignorable_Code_Point}/u;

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

/** Uint8Array.from is many times slower. @param {string} bytes */
export function arrayOf(bytes) {
  const array = new Uint8Array(bytes.length);
  for (let i = 0; i < bytes.length; i++) array[i] = bytes.charCodeAt(i);
  return array;
}

/** @param {string} bytes @returns {string | undefined} undefined if they are not UTF-8 */
export function decode(bytes) {
  if (!/[\x80-\xff]/.test(bytes)) return bytes;
  try {
    return decoder.decode(arrayOf(bytes));
  } catch {
    return undefined;
  }
}

/**
 * @param {string} bytes
 * @returns {string | undefined} undefined unless a text field can show and return them unchanged
 */
export function toText(bytes) {
  const text = decode(bytes);
  return text === undefined || HIDDEN.test(text.replace(/[\n\t]/g, '')) ? undefined : text;
}

/**
 * Writes any bytes as one line of visible text, with `\xNN` for a byte and `\\` for a backslash.
 *
 * @param {string} bytes
 */
export function escaped(bytes) {
  return bytes.replace(SEQUENCE, (sequence) => {
    // A single high byte is never UTF-8, and the decoder's exception is slow.
    const text = sequence.length === 1 && sequence >= '\x80' ? undefined : decode(sequence);
    if (text === '\\') return '\\\\';
    if (text !== undefined && !HIDDEN.test(text) && !IGNORABLE.test(text)) return text;
    return Array.from(sequence, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`).join('');
  });
}

/** Like {@link escaped}, but without the middle of a long name. @param {string} bytes */
export function shortened(bytes) {
  const half = LONGEST_NAME / 2;
  return bytes.length > LONGEST_NAME ? `${escaped(bytes.slice(0, half))}…${escaped(bytes.slice(-half))}` : escaped(bytes);
}

/** The name of a user or role. A space is written as `\x20` unless it stands alone between words. @param {string} name */
export function visibleName(name) {
  return shortened(fromText(name)).replace(/^ +| +$| {2,}/g, (spaces) => '\\x20'.repeat(spaces.length));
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
  const kept = prefix.replace(/\xff+$/, '');
  return kept ? kept.slice(0, -1) + String.fromCharCode(kept.charCodeAt(kept.length - 1) + 1) : '\0';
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
