// The view Load: who causes the load of all nodes, as `quorate top` shows it.

import { h } from './lib/preact.js';
import { call } from './api.js';
import { bytesOf, shortened } from './bytes.js';
import { number, size, some } from './format.js';
import { Live, shown } from './live.js';
import { PagedTable, badge, code, empty, section } from './widgets.js';

/**
 * @typedef {{ group: string, name?: string, calls?: string, refusals?: string, conflicts?: string, request_bytes?: string,
 *   response_bytes?: string, held_bytes?: string }} Load
 * @typedef {{ groups?: Load[], users?: Load[], addresses?: Load[], prefixes?: Load[], missing_nodes?: string[] }} Top
 */

const ROWS = 10;

/** The nodes report at most this many loads of each kind. */
const MOST_LOADS = 50;

/** @param {AbortSignal} signal @returns {Promise<Top>} */
function loadTop(signal) {
  return call('/quorate/v1/Groups/Top', {}, { signal, millis: 5000 });
}

/** @param {string} title @param {string} kind the heading of the names; empty for groups @param {Load[]} [loads] */
function loadTable(title, kind, loads = []) {
  const hasMemory = kind !== 'Prefix';
  const hasConflicts = kind === '' || kind === 'Prefix';
  const headings = [kind, 'Group', 'Calls/s', 'Refused/s', hasConflicts ? 'Conflicts/s' : '', 'In/s', 'Out/s', hasMemory ? 'Memory' : '']
    .filter(Boolean);
  const rows = loads.map((load) => ({
    key: `${load.group} ${load.name}`,
    cells: [
      ...(kind ? [load.name ? code(shortened(bytesOf(load.name))) : '(none)'] : []),
      load.group,
      number(load.calls),
      number(load.refusals),
      ...(hasConflicts ? [load.conflicts ? badge('warn', number(load.conflicts)) : '0'] : []),
      size(load.request_bytes),
      size(load.response_bytes),
      ...(hasMemory ? [size(load.held_bytes)] : []),
    ],
  }));
  return section(`load-${kind.toLowerCase() || 'group'}`, title,
    rows.length ? h(PagedTable, { size: ROWS, headings, rows }) : empty('No calls in the last second.'),
    rows.length >= MOST_LOADS && h('p', { class: 'hint' }, `Only the ${MOST_LOADS} heaviest are listed.`));
}

/** @extends {Live<{}>} */
export class LoadView extends Live {
  top = this.poll(1000, loadTop);

  render() {
    return shown(this.top, (top) => h('div', { class: 'side' },
      h('p', { class: 'hint' }, 'The heaviest loads of one second, summed over all nodes. This page’s own calls count too.',
        ' A conflict aborts a transaction, and counts for the group and the prefix of the key that caused it.',
        top.missing_nodes && ` The load of ${some(top.missing_nodes)} is missing.`),
      loadTable('Groups', '', top.groups),
      loadTable('Users', 'User', top.users),
      loadTable('Addresses', 'Address', top.addresses),
      loadTable('Key prefixes', 'Prefix', top.prefixes),
    ), 'Only root and the administrators of tenants may see the load.');
  }
}
