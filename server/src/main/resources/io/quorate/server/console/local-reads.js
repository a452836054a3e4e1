// The delay of each group's local reads, and how many reads were local.

import { h } from './lib/preact.js';
import { counted, some } from './format.js';
import { shown } from './live.js';
import { PagedTable, badge, section } from './widgets.js';

/** @typedef {import('./overview.js').Group} Group */

/** @param {Group} group */
function mostlyWaits({ local_reads_millis, localReads, waitingReads }) {
  return Boolean(local_reads_millis) && waitingReads > localReads;
}

/** @param {Group} group */
function shareOf(group) {
  const { local_reads_millis, localReads, waitingReads } = group;
  const reads = localReads + waitingReads;
  if (!local_reads_millis) return '–';
  if (reads === 0) return 'no reads';
  const share = `${Math.floor((100 * localReads) / reads)}% of ${counted(reads, 'read')}`;
  return mostlyWaits(group) ? badge('warn', share) : share;
}

/**
 * The section on local reads. It is hidden unless a group has local reads, or could gain from them.
 *
 * @param {import('./live.js').Poll<import('./overview.js').Overview>} overview
 */
export function localReadsSection(overview) {
  const groups = overview.data?.groups ?? [];
  const waiting = groups.filter(mostlyWaits).map((group) => group.name);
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
  return rows.length > 0 && section('local-reads', 'Local reads', shown(overview, () => [
    h(PagedTable, { size: 8, headings: ['Group', 'Delay', 'Suggested delay', 'Local in the last 10 s'], rows }),
    waiting.length > 0 && h('p', { class: 'notice warn' },
      `Most reads of ${some(waiting)} are not local. If that lasts, raise the delay, or turn it off to speed up the writes.`),
    h('p', { class: 'hint' }, 'Each write takes longer by the delay. With at least the suggested delay, a linearizable read rarely'
      + ' waits for a round trip. The role root sets it under Groups, with Settings.'),
  ]));
}
