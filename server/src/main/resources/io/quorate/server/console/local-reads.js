// The delay of each group's local reads, and how many reads were local.

import { h } from './lib/preact.js';
import { counted } from './format.js';
import { PagedTable, code, section } from './widgets.js';

/** @typedef {import('./overview.js').Group} Group */

/** @param {Group} group */
function shareOf({ local_reads_millis, localReads, waitingReads }) {
  const reads = localReads + waitingReads;
  if (!local_reads_millis) return '–';
  return reads === 0 ? 'no reads' : `${Math.floor((100 * localReads) / reads)}% of ${counted(reads, 'read')}`;
}

/** Shows nothing unless a group has local reads, or could gain from them. @param {Group[]} groups */
export function localReadsSection(groups) {
  const rows = [
    ...groups.filter((group) => group.local_reads_millis),
    ...groups.filter((group) => !group.local_reads_millis && group.suggested_local_reads_millis),
  ].map((group) => ({
    key: group.name,
    cells: [
      group.name,
      group.local_reads_millis ? `${group.local_reads_millis} ms` : 'off',
      group.suggested_local_reads_millis ? `${group.suggested_local_reads_millis} ms` : '–',
      shareOf(group),
    ],
  }));
  return rows.length > 0 && section('local-reads', 'Local reads', [
    h(PagedTable, { size: 8, headings: ['Group', 'Delay', 'Suggested delay', 'Local in the last 10 s'], rows }),
    h('p', { class: 'hint' }, 'Each write takes longer by the delay, and most linearizable reads need no round trip. Set it with ',
      code('quorate group set NAME --local-reads DELAY'), '.'),
  ]);
}
