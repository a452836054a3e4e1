// The round trips between the zones, and how long a write takes from each zone.

import { h } from './lib/preact.js';
import { zoneName } from './placement.js';
import { badge, table } from './widgets.js';

/** @typedef {import('./placement.js').ZoneDistances} ZoneDistances */

/**
 * The threshold for calling zones far apart. The pauses of a busy host can make nodes in one room seem a few milliseconds apart.
 */
const NOTABLE_MICROS = 10_000;

/** @param {ZoneDistances[]} zones */
export function areFarApart(zones) {
  return zones.some((zone) => zone.round_trip_micros.some((micros) => Number(micros) >= NOTABLE_MICROS));
}

/** @param {string} micros */
function millis(micros) {
  return `${(Number(micros) / 1000).toFixed(Number(micros) < NOTABLE_MICROS ? 1 : 0)} ms`;
}

/** @param {ZoneDistances[]} zones */
export function distanceTable(zones) {
  const headings = ['From', ...zones.map(({ zone }) => `To ${zoneName(zone)}`), 'A write to default'];
  const rows = zones.map(({ zone, round_trip_micros, write_micros, has_leader }, row) => ({
    key: zone,
    cells: [
      [zoneName(zone), has_leader && [' ', badge('good', 'leader')]],
      ...round_trip_micros.map((micros, column) => (column === row ? '–' : millis(micros))),
      write_micros === undefined ? 'unknown' : millis(write_micros),
    ],
  }));
  return [
    table(headings, rows),
    h('p', { class: 'hint' }, 'The nodes measure these round trips. A write also waits for the disks.'),
  ];
}
