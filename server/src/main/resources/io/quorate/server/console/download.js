// Saves files in the browser's folder for downloads.

/** How long a download's content is kept, because the browser reads it only after the click. */
const KEEP_MILLIS = 60_000;

const BLOCK = 512;

/** @param {string} name @param {BlobPart[]} parts */
export function download(name, parts) {
  const href = URL.createObjectURL(new Blob(parts));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), KEEP_MILLIS);
}

/** The time in UTC, for the name of a file. */
export function timestamp() {
  return new Date().toISOString().replace(/[-:]|\.\d+/g, '');
}

/**
 * A file in a tar archive (POSIX ustar). Only its owner may read it.
 *
 * @param {string} folder @param {string} name ASCII, at most 100 characters @param {Blob} content
 * @returns {BlobPart[]}
 */
function tarEntry(folder, name, content) {
  const header = new Uint8Array(BLOCK);
  const write = (/** @type {number} */ at, /** @type {string} */ text) => header.set(new TextEncoder().encode(text), at);
  const octal = (/** @type {number} */ value, /** @type {number} */ digits) => value.toString(8).padStart(digits, '0');
  write(0, name);
  write(100, [0o600, 0, 0].map((field) => octal(field, 7)).join('\0')); // mode, user and group
  write(124, octal(content.size, 11));
  write(136, octal(Math.floor(Date.now() / 1000), 11));
  write(148, ' '.repeat(8)); // the checksum field counts as spaces in the sum
  write(156, '0'); // a regular file
  write(257, 'ustar\x0000');
  write(345, folder);
  write(148, `${octal(header.reduce((sum, byte) => sum + byte), 6)}\0`);
  return [header, content, new Uint8Array((BLOCK - (content.size % BLOCK)) % BLOCK)];
}

/** Saves `FOLDER.tar`. @param {string} folder @param {Map<string, Blob>} files by name */
export function downloadFolder(folder, files) {
  const entries = [...files].flatMap(([name, content]) => tarEntry(folder, name, content));
  download(`${folder}.tar`, [...entries, new Uint8Array(2 * BLOCK)]);
}
