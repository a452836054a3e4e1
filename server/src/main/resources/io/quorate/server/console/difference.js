// Shows how two values differ, line by line.

import { h } from './lib/preact.js';
import { byteBoundary, escaped, fromText, textBoundary, toText } from './bytes.js';
import { indented } from './json.js';

/** @typedef {{ sign: ' ' | '-' | '+', text: string, other?: string }} Line `other` is the line that it replaces, or is replaced by */

/** If there are more pairs of lines than this to compare, the whole changed part is shown as replaced. */
const MOST_PAIRS = 1_000_000;
const MOST_LINES = 100;
const CONTEXT = 2;

/** A line longer than this is shown only in part. That part begins LEAD characters before the first change. */
const WIDTH = 300;
const LEAD = 60;
const LONGEST_WORD = 20;

/** @type {Line} stands for unchanged lines that are left out */
const GAP = { sign: ' ', text: '' };

/** @param {Line['sign']} sign @param {string[]} texts @returns {Line[]} */
function marked(sign, texts) {
  return texts.map((text) => ({ sign, text }));
}

/** Aligns two lists of lines along a longest common subsequence. @param {string[]} old @param {string[]} now */
function align(old, now) {
  if (old.length * now.length > MOST_PAIRS) return [...marked('-', old), ...marked('+', now)];
  const common = Array.from({ length: old.length + 1 }, () => new Uint16Array(now.length + 1));
  for (let i = old.length - 1; i >= 0; i--) {
    for (let j = now.length - 1; j >= 0; j--) {
      common[i][j] = old[i] === now[j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
    }
  }
  /** @type {Line[]} */
  const lines = [];
  let [i, j] = [0, 0];
  while (i < old.length && j < now.length) {
    if (old[i] === now[j]) {
      lines.push({ sign: ' ', text: old[i++] });
      j++;
    } else if (common[i + 1][j] >= common[i][j + 1]) {
      lines.push({ sign: '-', text: old[i++] });
    } else {
      lines.push({ sign: '+', text: now[j++] });
    }
  }
  return [...lines, ...marked('-', old.slice(i)), ...marked('+', now.slice(j))];
}

/** Of the equal lines at both ends, it keeps the context and one more, for the gap. @param {string[]} old @param {string[]} now */
function compare(old, now) {
  const shorter = Math.min(old.length, now.length);
  let [head, tail] = [0, 0];
  while (head < shorter && old[head] === now[head]) head++;
  while (head + tail < shorter && old.at(-1 - tail) === now.at(-1 - tail)) tail++;
  return [
    ...marked(' ', old.slice(Math.max(0, head - CONTEXT - 1), head)),
    ...align(old.slice(head, old.length - tail), now.slice(head, now.length - tail)),
    ...marked(' ', old.slice(old.length - tail, old.length - tail + CONTEXT + 1)),
  ];
}

/** Pairs the removed lines of each changed block with its added lines, in their order. @param {Line[]} lines */
function pair(lines) {
  /** @type {Line[]} */
  let removed = [];
  let paired = 0;
  for (const line of lines) {
    if (line.sign === '-') {
      removed.push(line);
    } else if (line.sign === '+' && paired < removed.length) {
      line.other = removed[paired].text;
      removed[paired++].other = line.text;
    } else if (removed.length > 0) {
      [removed, paired] = [[], 0];
    }
  }
}

/**
 * Where a line differs from the other one, widened to whole words unless they are long.
 *
 * @param {string} text @param {string} other
 */
function changedPart(text, other) {
  const shorter = Math.min(text.length, other.length);
  let [head, tail] = [0, 0];
  while (head < shorter && text[head] === other[head]) head++;
  while (head + tail < shorter && text.at(-1 - tail) === other.at(-1 - tail)) tail++;
  const end = text.length - tail;
  const before = /[\w.\x80-\uffff]*$/.exec(text.slice(Math.max(0, head - LONGEST_WORD), head))?.[0] ?? '';
  const after = /^[\w.\x80-\uffff]*/.exec(text.slice(end, end + LONGEST_WORD))?.[0] ?? '';
  return [head - before.length, end + after.length];
}

/** @param {string} text */
function visiblePart(text) {
  return text.replace(/[\r\p{Default_Ignorable_Code_Point}]/gu, '').replace(/\p{Z}/gu, ' ');
}

/** A line of text gets escapes if its change would otherwise be invisible. @param {Line} line @param {boolean} isText */
function excerpt({ text, other }, isText) {
  const looksSame = other !== undefined && visiblePart(text) === visiblePart(other);
  const visible = (/** @type {string} */ part) => (isText && !looksSame ? part : escaped(isText ? fromText(part) : part));
  const boundary = (/** @type {number} */ index) => (isText ? textBoundary : byteBoundary)(text, index);
  const [start, end] = other === undefined ? [0, 0] : changedPart(text, other).map(boundary);
  const from = text.length <= WIDTH ? 0 : boundary(Math.max(0, start - LEAD));
  const to = boundary(from + WIDTH);
  return [
    from > 0 && '⋯',
    visible(text.slice(from, start)),
    start < end && h('mark', null, visible(text.slice(start, Math.min(end, to)))),
    visible(text.slice(end, to)),
    to < text.length && '⋯',
  ];
}

/** @param {Line[]} lines @param {boolean} isText whether the lines are text and not bytes */
function draw(lines, isText) {
  return h('pre', { class: 'difference', tabIndex: 0 },
    lines.slice(0, MOST_LINES).map((line) =>
      h({ '-': 'del', '+': 'ins', ' ': 'span' }[line.sign], { dir: isText ? 'auto' : 'ltr' }, `${line.sign} `, line === GAP ? '⋯' : excerpt(line, isText))),
    lines.length > MOST_LINES && h('span', null, `⋯ and ${lines.length - MOST_LINES} more lines`));
}

/**
 * Prepares two values for comparison: JSON is indented, unless that hides the change.
 *
 * @param {string | undefined} old @param {string | undefined} now
 */
function comparable(old, now) {
  const both = [old, now].map((text) => text && indented(text));
  return both.includes(undefined) || both[0] === both[1] ? [old, now] : both;
}

/** @param {string | undefined} before bytes; undefined if the key did not exist @param {string} after bytes */
export function difference(before, after) {
  if (before === after) return h('p', { class: 'hint' }, 'The value is the same.');
  const [old, now] = comparable(toText(before ?? ''), toText(after));
  const isText = old !== undefined && now !== undefined;
  const lines = compare(before === undefined ? [] : (isText ? old : before).split('\n'), (isText ? now : after).split('\n'));
  pair(lines);
  const isNear = new Uint8Array(lines.length);
  lines.forEach(({ sign }, index) => sign !== ' ' && isNear.fill(1, Math.max(0, index - CONTEXT), index + CONTEXT + 1));
  return draw(lines.flatMap((line, index) => {
    if (isNear[index]) return [line];
    return index === 0 || isNear[index - 1] ? [GAP] : [];
  }), isText);
}

/** Shows a value whose earlier version is not known. @param {string} bytes */
export function withoutDifference(bytes) {
  const text = toText(bytes);
  return draw(marked(' ', (text === undefined ? bytes : indented(text) ?? text).split('\n')), text !== undefined);
}
