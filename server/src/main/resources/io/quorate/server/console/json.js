// Indents JSON. It moves only white space, so large numbers, escapes and repeated names stay as they are.

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:"]+/g;
const MOST_CHARACTERS = 500_000;

/** Levels deeper than this are not indented further, so that the result stays small. */
const MOST_LEVELS = 16;

/** @param {string} text */
function isJson(text) {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** @param {string} text @returns {string | undefined} undefined unless the text is a JSON object or an array */
export function indented(text) {
  if (text.length > MOST_CHARACTERS || !/^\s*[{[]/.test(text) || !isJson(text)) return undefined;
  let level = 0;
  const newLine = (/** @type {number} */ step) => `\n${'  '.repeat(Math.min(MOST_LEVELS, (level += step)))}`;
  return (text.match(TOKEN) ?? []).map((token) => {
    if (token === '{' || token === '[') return token + newLine(1);
    if (token === '}' || token === ']') return newLine(-1) + token;
    if (token === ',') return token + newLine(0);
    return token === ':' ? ': ' : token;
  }).join('');
}
