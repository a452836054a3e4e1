// Shows the last entries of each node's log, and the data that they have led to.

import { html } from './dom.js';
import { hasStar } from './recording.js';

/** @import { Moment } from './recording.js' */
/** @import { Group, LogEntry, State, Style } from './types.js' */
/** @typedef {{columns: number, withUpkeep: boolean, withData: boolean, style: Style}} Options */

/** @type {Record<string, string>} */
const PURPOSES = {
  'no-op': 'a new leader settles the earlier entries',
  'become lessor': 'a new leader takes over the timers of leases',
  directory: 'the first list of nodes',
  publish: 'a node records its address and version',
  'raise level': 'turns on the features that all nodes support',
  'change plan': 'the wish for another protocol or other members',
  'create group': 'adds a group',
  'open session': 'lets a client number its writes',
  'txn forget': 'drops a decision that all groups have followed',
};

/**
 * @param {State | undefined} state
 * @param {LogEntry | undefined} entry
 * @param {number} index
 * @param {boolean} withUpkeep
 */
export function cellOf(state, entry, index, withUpkeep) {
  const isDecided = index <= (state?.decided ?? 0);
  if (!entry) return html('td', { class: isDecided ? 'decided' : 'vacant' }, isDecided ? '✓' : '');
  const isRefused = isDecided && entry.isRefused;
  const [kind, sign, meaning] = isRefused
    ? ['refused', '✕ refused', 'decided, but it changed nothing']
    : isDecided ? ['decided', '✓', 'decided'] : ['open', '', 'not decided yet'];
  return html(
    'td',
    { class: entry.isInternal ? `${kind} internal` : kind, title: `${entry.commands.join(', ') || entry.text} (${meaning})` },
    html('small', {}, html('span', { class: 'term' }, `${entry.term} `), sign),
    entry.isInternal && !withUpkeep ? 'internal' : entry.text,
  );
}

/** @param {{pairs: string[], omitted: number}} data */
function dataCell({ pairs, omitted }) {
  const more = html('em', { title: 'These keys are stored too. Read one to see its value.' }, `+${omitted} older`);
  return html('td', { class: 'data' }, pairs.join(' '), ...(omitted > 0 ? [' ', more] : []));
}

/**
 * @param {Moment} moment
 * @param {Group} group
 * @param {Options} options
 * @returns {{table: HTMLElement, shown: LogEntry[]}}
 */
function tableOf(moment, group, { columns, withUpkeep, withData, style }) {
  const { nodes, groups } = moment.recording;
  const states = nodes.map((_, node) => moment.stateOf(node, group.number));
  const logs = states.map((state) => moment.logOf(state));
  const wanted = logs.flat().filter((entry) => withUpkeep || !entry.isInternal);
  const indexes = [...new Set(wanted.map((entry) => entry.index))].sort((a, b) => a - b).slice(-columns);
  const padding = (kind = '') => Array.from({ length: columns - indexes.length }, () => html('td', { class: kind }));
  const rows = states.map((state, node) => {
    const isUp = moment.isUp(node);
    const name = `${isUp && hasStar(state, style) ? '★ ' : ''}${nodes[node]}`;
    const remark = !isUp ? 'down' : state && state.last < (indexes[0] ?? 0) - columns ? `at ${state.last}` : '';
    return html(
      'tr',
      { 'data-node': node },
      html('th', { scope: 'row' }, name, html('small', {}, remark)),
      ...indexes.map((index) => cellOf(state, logs[node]?.find((entry) => entry.index === index), index, withUpkeep)),
      ...padding('vacant'),
      ...(withData ? [dataCell(moment.dataOf(node, group.number))] : []),
    );
  });
  const head = html(
    'tr',
    {},
    html('th', { scope: 'col', class: 'title' }, groups.length > 1 ? group.name : 'Log'),
    ...indexes.map((index) => html('th', { scope: 'col' }, style === 'PLAIN' ? '' : String(index))),
    ...padding(),
    ...(withData ? [html('th', { scope: 'col', class: 'data' }, 'Data')] : []),
  );
  // The runs without data are seeds, whose values are long.
  const attributes = { class: withData ? '' : 'terse', 'aria-label': `Logs of the group ${group.name}` };
  return {
    table: html('table', attributes, head, ...rows.filter((_, node) => states[node])),
    shown: logs.flat().filter((entry) => indexes.includes(entry.index)),
  };
}

/**
 * A table for each group, and what the entries with several commands and the cluster's own entries in them mean.
 * @param {Moment} moment
 * @param {Options} options
 */
export function logTables(moment, options) {
  const tables = moment.recording.groups.map((group) => tableOf(moment, group, options));
  const entries = tables.flatMap(({ shown }) => shown);
  // Most entries of a seed have several commands, which leaves room only for their tooltips.
  const joined = new Set(entries.filter(({ commands }) => options.withData && commands.length > 0)
    .map(({ text, commands }) => `${text}: one entry for requests that arrived together, applied in the order ${commands.join(', ')}.`));
  const own = entries.filter((entry) => options.withUpkeep && entry.isInternal);
  const glossary = [...new Set(own.map((entry) => entry.text.replace(/ \+\d+$/, '')))]
    .map((text) => `${text}: ${PURPOSES[text] ?? 'an entry of the cluster itself'}.`);
  return [...tables.map(({ table }) => table), html('p', { class: 'glossary' }, [...joined, ...glossary].join(' '))];
}
