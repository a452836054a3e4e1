// The figures that answer an operator's first questions.

import { h } from './lib/preact.js';
import { counted, number, size, some } from './format.js';

/**
 * @typedef {import('./placement.js').Changes} Changes
 * @typedef {import('./widgets.js').Children} Children
 */

/** @param {string} title @param {string} figure @param {Children} details @param {'warn' | 'bad' | false} [level] */
function tile(title, figure, details, level) {
  return h('li', { key: title, class: level || undefined },
    h('h3', null, title), h('p', { class: 'figure' }, figure), h('p', { class: 'hint' }, details));
}

/** @param {Changes} changes */
function ofNodes({ nodes }) {
  const absent = nodes.filter((node) => !node.is_up);
  const down = absent.filter((node) => node.stage !== 'ADDED' && node.stage !== 'LEAVING');
  const awaited = absent.filter((node) => node.stage === 'ADDED');
  const drained = nodes.filter((node) => node.is_drained);
  const details = Object.entries({ down, awaited, drained }).filter(([, those]) => those.length > 0)
    .map(([state, those]) => `${state}: ${some(those.map((node) => node.name))}`);
  return tile('Nodes up', `${nodes.length - absent.length} of ${nodes.length}`, details.join('; '), absent.length > 0 && 'warn');
}

/** @param {string} title @param {string[]} names @param {number} all @param {'warn' | 'bad'} level */
function ofGroups(title, names, all, level) {
  return tile(title, number(names.length), names.length > 0 ? some(names) : `of ${counted(all, 'group')}`, names.length > 0 && level);
}

/** @param {Changes} changes */
function ofDisks({ nodes }) {
  const [fullest] = nodes.filter((node) => node.disk_bytes)
    .map(({ name, free_bytes, disk_bytes }) => ({ name, used: 100 - (100 * Number(free_bytes ?? 0)) / Number(disk_bytes) }))
    .sort((a, b) => b.used - a.used);
  const stored = nodes.reduce((sum, node) => sum + Number(node.stored_bytes ?? 0), 0);
  return tile('Data of all replicas', size(stored), fullest && `fullest disk: ${fullest.name}, ${Math.round(fullest.used)}%`);
}

/** @param {import('./overview.js').Overview} overview */
function ofCalls({ groups }) {
  const busy = groups.filter((group) => group.calls > 0).sort((a, b) => b.calls - a.calls);
  return tile('Calls per second', number(busy.reduce((sum, group) => sum + group.calls, 0)),
    some(busy.map(({ name, calls }) => `${number(calls)} in ${name}`)));
}

/** @param {import('./overview.js').Overview} overview @param {Changes} changes */
export function summary(overview, changes) {
  return h('ul', { id: 'summary', class: 'cards tiles' },
    ofNodes(changes),
    ofGroups('Groups without a quorum', changes.withoutQuorum, changes.groupCount, 'bad'),
    ofGroups('Groups lacking a replica', changes.lackingReplica, changes.groupCount, 'warn'),
    ofDisks(changes),
    ofCalls(overview));
}
