// Stops and starts the nodes of `quorate dev`.

import { h } from './lib/preact.js';
import { Code, call, hasCode } from './api.js';
import { confirm } from './dialog.js';
import { sentence } from './format.js';
import { consoleOf } from './overview.js';
import { button } from './widgets.js';

/**
 * @typedef {{ name: string, state: 'RUNNING' | 'STOPPING' | 'STOPPED' | 'STARTING', failure?: string }} DevNode
 * @typedef {import('./overview.js').Overview} Overview
 */

const PATH = '/quorate/v1/Dev/';

/** Whether the node is a regular server, not part of `quorate dev`. Known after the first answer. */
let isServer = false;

/** @param {AbortSignal} signal @returns {Promise<DevNode[]>} empty unless the cluster is that of `quorate dev` */
export async function loadDevNodes(signal) {
  try {
    return isServer ? [] : (await call(`${PATH}List`, {}, { signal, millis: 4000 })).nodes;
  } catch (error) {
    isServer = hasCode(error, Code.UNIMPLEMENTED);
    if (isServer) return [];
    throw error;
  }
}

/** @param {string} method @param {string} name */
function curl(method, name) {
  return `curl --fail-with-body ${location.origin}${PATH}${method} -d '${JSON.stringify({ name })}'`;
}

/** @param {Overview} overview @param {string} name @param {DevNode[]} others the nodes that keep running */
function stop(overview, name, others) {
  const node = overview.nodes.find((each) => each.name === name);
  const successor = node?.id === overview.self && overview.nodes.find((each) => each.name === others[0].name);
  const address = successor && consoleOf(successor);
  const leads = overview.groups.some((group) => group.leader_node_id === node?.id);
  const keepsMajority = 2 * others.length > overview.nodes.filter((each) => !each.isLearner).length;
  const then = leads ? 'The other nodes elect a new leader.' : 'The other nodes continue without it.';
  confirm({
    title: `Stop ${name}`,
    effect: `${keepsMajority ? then : 'No majority is left, so writes fail until you start a node.'} ${name} keeps its data.`
      + (address ? ` It serves this page, so you continue in the console of ${others[0].name}.` : ''),
    verb: 'Stop node',
    command: () => curl('Stop', name),
    run: async () => {
      await call(`${PATH}Stop`, { name });
      if (address) location.replace(address + location.hash);
      return undefined;
    },
  });
}

/** @param {string} name @param {boolean} isReplaced */
function start(name, isReplaced) {
  confirm({
    title: `Start ${name}`,
    effect: `It starts with ${isReplaced ? 'an empty data directory, because it was replaced' : 'its data'}, and catches up with the others.`,
    verb: 'Start node',
    command: () => curl('Start', name),
    run: async () => {
      await call(`${PATH}Start`, { name });
      return undefined;
    },
  });
}

/**
 * The button that stops or starts a node. The last running node has none, because it serves the page.
 *
 * @param {Overview} overview @param {DevNode[]} all @param {string} name @param {boolean} isReplaced
 */
export function devButton(overview, all, name, isReplaced) {
  const state = all.find((each) => each.name === name)?.state;
  const others = all.filter((each) => each.name !== name && each.state === 'RUNNING');
  if (state === 'STOPPED') return button('Start…', () => start(name, isReplaced), name);
  return state === 'RUNNING' && others.length > 0 && button('Stop…', () => stop(overview, name, others), name);
}

/** @param {DevNode[]} all */
export function devNotes(all) {
  return [
    all.map(({ name, failure }) =>
      failure && h('p', { class: 'notice bad', role: 'alert' }, `${name} does not run. ${sentence(failure)}`)),
    all.length > 2 && h('p', { class: 'hint' }, 'Stop the leader to watch a failover. These nodes share one process and its memory.'),
  ];
}
