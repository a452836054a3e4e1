// The table of the nodes.

import { h } from './lib/preact.js';
import { drainMember, replaceMember } from './actions.js';
import { devButton, devNotes } from './dev.js';
import { counted, duration, hex, size } from './format.js';
import { consoleOf, hasReplica, homeOf } from './overview.js';
import { zoneName } from './placement.js';
import { PagedTable, badge, button, code, meter, twoLines } from './widgets.js';

/**
 * @typedef {import('./overview.js').Overview} Overview
 * @typedef {import('./overview.js').Node} Node
 * @typedef {import('./placement.js').Changes} Changes
 * @typedef {import('./placement.js').NodeState} Member
 * @typedef {import('./activity.js').Report} Report
 */

/** One word that sums up the health warning about a node. @param {Node} node @param {string[]} warnings */
function sicknessOf({ name }, warnings) {
  if (warnings.some((warning) => warning.includes(`: ${name} is slow`))) return 'slow';
  return warnings.some((warning) => warning.includes(`: ${name} has no link to`)) ? 'lacks a link' : undefined;
}

/** @param {Overview} overview @param {Node} node @param {boolean} isSlow */
function lagOf({ nodes }, { has_reported, lags = [] }, isSlow) {
  const isAlone = nodes.length > 1 && nodes.filter((node) => node.has_reported).length === 1;
  if (!has_reported || isAlone) return 'unknown';
  const entries = lags.reduce((sum, lag) => sum + BigInt(lag.entries), 0n);
  if (entries) return twoLines(counted(entries, 'entry', 'entries'), `in ${counted(lags.length, 'group')}`);
  return isSlow ? twoLines('0 entries', 'but answers late') : 'none';
}

/** A node's role in the groups that the user may see. @param {Overview} overview @param {Node} node */
function roleOf({ groups }, { id }) {
  const led = groups.filter((group) => group.leader_node_id === id);
  if (led.length > 0) {
    return twoLines(h('strong', null, 'leader'), `of ${led.length === 1 ? led[0].name : counted(led.length, 'group')}`);
  }
  const votes = groups.filter((group) => group.voters.includes(id)).length;
  if (votes > 0) return twoLines('voter', votes < groups.length && `in ${counted(votes, 'group')}`);
  return groups.some((group) => group.learners.includes(id)) ? 'learner' : 'no replica';
}

/**
 * @param {Node} node @param {Report | undefined} report @param {Member | undefined} member
 * @param {import('./dev.js').DevNode | undefined} inDev @param {string | undefined} sickness
 */
function stateOf(node, report, member, inDev, sickness) {
  const absence = member?.down_millis && `for ${duration(Number(member.down_millis) / 1000)}`;
  if (inDev && inDev.state !== 'RUNNING') return twoLines(badge(inDev.state === 'STOPPED' ? 'bad' : 'warn', inDev.state.toLowerCase()), absence);
  if (member?.stage === 'ADDED') return badge('warn', 'awaited');
  if (!node.is_connected) return twoLines(badge('bad', 'down'), absence);
  return twoLines(sickness ? badge('warn', sickness) : badge('good', 'up'), report && `${sickness ? 'up ' : ''}for ${duration(Number(report.uptime_millis ?? 0) / 1000)}`);
}

/** @param {Report | undefined} report @param {Member | undefined} member */
function resourcesOf(report, member) {
  const [all, free] = [Number(report?.disk_bytes ?? 0), Number(report?.disk_free_bytes ?? 0)];
  return [
    report?.resident_bytes ? twoLines(size(report.resident_bytes), `heap ${size(report.heap_bytes)}`) : '–',
    member?.is_up ? size(member.stored_bytes) : '–',
    all ? twoLines(meter(all - free, all, `${Math.round(100 - (100 * free) / all)}%`), `${size(free)} free`) : '–',
  ];
}

/** The action buttons of a node. Only a node that does not answer can be replaced. @param {Node} node @param {Member} member */
function actionsFor(node, member) {
  return [
    member.is_drained
      ? button('End drain…', () => drainMember(node, true), `of ${node.name}`)
      : button('Drain…', () => drainMember(node, false), node.name),
    !member.is_up && member.stage !== 'ADDED' && button('Replace…', () => replaceMember(node), node.name),
  ];
}

/**
 * The table of the nodes. The owner of a group sees only that group's nodes, and not their resources.
 *
 * @param {Overview} overview
 * @param {Map<string, Report>} reports
 * @param {Changes | undefined} changes only the role root gets them. They also have the versions of nodes that do not report
 * @param {import('./dev.js').DevNode[]} devNodes
 * @param {string[]} warnings the findings of the node that serves the page
 */
export function nodeTable(overview, reports, changes, devNodes, warnings) {
  const isOwner = !changes && homeOf(overview) !== undefined;
  const rows = overview.nodes.filter((node) => !isOwner || hasReplica(overview.groups[0], node.id)).map((node) => {
    const isSelf = node.id === overview.self;
    const link = !isSelf && consoleOf(node);
    const report = node.is_connected ? reports.get(node.id) : undefined;
    const member = changes?.nodes.find((each) => each.id === node.id);
    const sickness = sicknessOf(node, warnings);
    const name = [link ? h('a', { href: link }, node.name) : node.name, isSelf && h('span', { class: 'hint' }, ' (this node)')];
    return {
      key: node.id,
      cells: [
        twoLines(name, code(hex(node.id))),
        [node.urls.map((url) => h('div', null, url)), member?.zone && h('div', { class: 'hint' }, `zone ${zoneName(member.zone)}`)],
        stateOf(node, report, member, devNodes.find((each) => each.name === node.name), sickness),
        [roleOf(overview, node), member?.is_drained && h('div', null, badge('warn', 'drained'))],
        lagOf(overview, node, sickness === 'slow'),
        ...(isOwner ? [] : [
          ...resourcesOf(report, member),
          report?.version ?? member?.version ?? '–',
          [devButton(overview, devNodes, node.name, member?.stage === 'ADDED'), member && actionsFor(node, member)],
        ]),
      ],
    };
  });
  const headings = ['Node', 'Address', 'State', 'Role', 'Lag', ...(isOwner ? [] : ['Memory', 'Data', 'Disk used', 'Version', ''])];
  return [h(PagedTable, { size: 12, headings, rows }), devNotes(devNodes)];
}
