// Shows the node's findings about the health of the cluster. The node judges, and the console has no rules of its own.

import { h } from './lib/preact.js';
import { call } from './api.js';
import { commandAt } from './format.js';
import { changesOf } from './placement.js';
import { showSizes } from './sizes.js';
import { badge, button, commandBlock, empty } from './widgets.js';

/**
 * @typedef {{ severity?: 'FAILURE' | 'OUTAGE', what: string, remedy: string, commands?: { words: string[], group?: string }[],
 *   full_group?: string }} Finding a finding without a severity is a warning
 * @typedef {{ findings: Finding[], changes?: import('./placement.js').Changes }} Health only the role root gets `changes`
 */

const MOST_FINDINGS = 10;

/** @param {AbortSignal} signal @returns {Promise<Health>} */
export async function loadHealth(signal) {
  const { findings = [], changes } = await call('/quorate/v1/Groups/Health', {}, { signal });
  return { findings, changes: changes && changesOf(changes) };
}

/** @param {Finding} finding */
function notice({ severity, what, remedy, commands = [], full_group }) {
  const level = severity ? 'bad' : 'warn';
  return h('div', { class: `notice ${level}` },
    h('p', null, badge(level, severity ? 'Problem' : 'Warning'), ' ', h('strong', null, what)),
    h('p', null, remedy),
    commands.map(({ words, group }) => commandBlock(commandAt(words, group))),
    full_group && h('p', null, button('Show the largest prefixes', () => showSizes(full_group), `of ${full_group}`)));
}

/** @param {Finding[]} findings @param {boolean} isConfirmed @param {string} allIsWell */
export function problemList(findings, isConfirmed, allIsWell) {
  if (findings.length === 0) {
    return isConfirmed
      ? h('p', null, badge('good', 'No problems'), ` ${allIsWell}`)
      : empty('The state of the cluster is not known.');
  }
  return [
    findings.slice(0, MOST_FINDINGS).map(notice),
    findings.length > MOST_FINDINGS && [h('p', null, `To list all ${findings.length} problems:`), commandBlock(commandAt(['status']))],
  ];
}
