// The table of the nodes.

import { h } from './lib/preact.js';
import { replaceMember } from './actions.js';
import { devButton, devNotes } from './dev.js';
import { counted, duration, hex, size } from './format.js';
import { consoleOf } from './overview.js';
import { zoneName } from './placement.js';
import { PagedTable, badge, button, code, twoLines } from './widgets.js';

/**
 * @typedef {import('./overview.js').Overview} Overview
 * @typedef {import('./overview.js').Node} Node
 * @typedef {import('./placement.js').Changes} Changes
 * @typedef {import('./activity.js').Report} Report
 */

/** @param {Overview} overview @param {Node} node */
function lagOf({ nodes }, { has_reported, lags = [] }) {
  const isAlone = nodes.length > 1 && nodes.filter((node) => node.has_reported).length === 1;
  if (!has_reported || isAlone) return 'unknown';
  const entries = lags.reduce((sum, lag) => sum + BigInt(lag.entries), 0n);
  return entries ? twoLines(counted(entries, 'entry', 'entries'), `in ${counted(lags.length, 'group')}`) : 'none';
}

/** @param {Overview} overview @param {Node} node @param {Changes | undefined} changes */
function roleOf({ groups }, node, changes) {
  const led = groups.filter((group) => group.leader_node_id === node.id);
  if (led.length === 0) {
    if (!changes?.placed.size) return node.isLearner ? 'learner' : 'voter';
    const votes = [...changes.placed.values()].filter((group) => group.voters.includes(node.id)).length;
    return votes ? twoLines('voter', `in ${counted(votes, 'group')}`) : 'learner';
  }
  return twoLines(h('strong', null, 'leader'), `of ${led.length === 1 ? led[0].name : counted(led.length, 'group')}`);
}

/** @param {Node} node @param {Report | undefined} report @param {import('./dev.js').DevNode | undefined} inDev */
function stateOf(node, report, inDev) {
  if (inDev && inDev.state !== 'RUNNING') return badge(inDev.state === 'STOPPED' ? 'bad' : 'warn', inDev.state.toLowerCase());
  if (!node.is_connected) return badge('bad', 'no answer');
  return twoLines(badge('good', 'up'), report && `for ${duration(Number(report.uptime_millis ?? 0) / 1000)}`);
}

/** @param {Report | undefined} report */
function resourcesOf(report) {
  return [
    report?.resident_bytes
      ? twoLines(size(report.resident_bytes), `heap ${size(report.heap_bytes)} of ${size(report.max_heap_bytes)}`)
      : '–',
    report?.disk_bytes ? twoLines(`${size(report.disk_free_bytes)} free`, `of ${size(report.disk_bytes)}`) : '–',
  ];
}

/**
 * @param {Overview} overview
 * @param {Map<string, Report>} reports
 * @param {Changes | undefined} changes only the role root gets them. They also have the versions of nodes that do not report
 * @param {import('./dev.js').DevNode[]} devNodes
 */
export function nodeTable(overview, reports, changes, devNodes) {
  const rows = overview.nodes.map((node) => {
    const isSelf = node.id === overview.self;
    const link = !isSelf && consoleOf(node);
    const report = reports.get(node.id);
    const member = changes?.nodes.find((each) => each.id === node.id);
    const name = [link ? h('a', { href: link }, node.name) : node.name, isSelf && h('span', { class: 'hint' }, ' (this node)')];
    return {
      key: node.id,
      cells: [
        twoLines(name, code(hex(node.id))),
        [node.urls.map((url) => h('div', null, url)), member?.zone && h('div', { class: 'hint' }, `zone ${zoneName(member.zone)}`)],
        stateOf(node, report, devNodes.find((each) => each.name === node.name)),
        [roleOf(overview, node, changes), member?.is_drained && h('div', null, badge('warn', 'drained'))],
        lagOf(overview, node),
        ...resourcesOf(report),
        report?.version ?? member?.version ?? '–',
        [devButton(overview, devNodes, node.name), changes && button('Replace…', () => replaceMember(node), node.name)],
      ],
    };
  });
  const headings = ['Node', 'Address', 'State', 'Role', 'Lag', 'Memory', 'Disk', 'Version', ''];
  return [h(PagedTable, { size: 12, headings, rows }), devNotes(devNodes)];
}
