// The state machine that programs replicate in a group, as `quorate machine status` shows it.

import { h } from './lib/preact.js';
import { range } from './api.js';
import { below, bytesOf, shortened } from './bytes.js';
import { counted, number, size } from './format.js';
import { Live, shown } from './live.js';
import { PagedTable, badge, code, empty, section, table, twoLines } from './widgets.js';

/**
 * @typedef {Map<string, string>} Fields
 *
 * @typedef {object} Machine
 * @property {Fields} head
 * @property {number} bundles the entries of the log, each with one or more commands
 * @property {Fields} report the latest position that a copy has reported
 * @property {{ id: string, fields: Fields }[]} copies
 */

const PREFIX = 'quorate/machine/';
const COPIES = `${PREFIX}copies/`;

/**
 * Parses a value into fields. Each line has a name, a space and a text.
 *
 * @param {import('./api.js').KeyValue | undefined} kv @returns {Fields}
 */
function fieldsOf(kv) {
  return new Map(Array.from(bytesOf(kv?.value).matchAll(/^(\S+) (.*)$/gm), ([, name, text]) => [name, text]));
}

/** The number in a field; 0 if the field is unreadable. @param {Fields} fields @param {string} name */
function numberIn(fields, name) {
  return Number(/^0*\d{1,15}$/.exec(fields.get(name) ?? '')?.[0] ?? 0);
}

/**
 * The number of commands in the log. The number is not exact if no copy has reported the latest ones.
 *
 * @param {Machine} machine
 */
function positionOf({ head, report, bundles }) {
  const latest = numberIn(report, 'bundles') > numberIn(head, 'bundles') ? report : head;
  return { commands: numberIn(latest, 'position'), isExact: numberIn(latest, 'bundles') >= bundles };
}

/** @param {Machine} machine */
function facts(machine) {
  const { head, copies } = machine;
  const saved = numberIn(head, 'version');
  const { commands, isExact } = positionOf(machine);
  return table(['Type', 'Version', 'Position', 'Latest snapshot'], [{
    key: 'machine',
    cells: [
      code(shortened(head.get('type') ?? '')),
      // If no copy is running, only the log shows whether the version has risen since the snapshot.
      copies.length ? Math.max(saved, Math.min(...copies.map(({ fields }) => numberIn(fields, 'version')))) : `${saved} or higher`,
      counted(commands, 'command') + (isExact ? '' : ' or more'),
      numberIn(head, 'bundles') === 0
        ? 'none yet'
        : twoLines(`version ${saved}`, `${counted(numberIn(head, 'position'), 'command')}, ${size(numberIn(head, 'bytes'))}`),
    ],
  }]);
}

/**
 * The table of the machine's running copies. A copy reports its position only while it lags. Nothing is known about a copy whose
 * key names no host.
 *
 * @param {Machine} machine
 */
function copyTable(machine) {
  if (machine.copies.length === 0) return empty('No copy is running.');
  const { commands } = positionOf(machine);
  const rows = machine.copies.map(({ id, fields }) => {
    const host = fields.get('host');
    const position = fields.has('behind-at') ? numberIn(fields, 'behind-at') : commands;
    const progress = [number(position), position < commands ? badge('warn', counted(commands - position, 'command')) : 'none'];
    return {
      key: id,
      cells: [code(shortened(id)), shortened(host ?? 'unknown'), numberIn(fields, 'version'), ...(host ? progress : ['unknown', 'unknown'])],
    };
  });
  return h(PagedTable, { size: 10, headings: ['Copy', 'Host and process', 'Version', 'Position', 'Lag'], rows });
}

/** @typedef {{ group: string }} MachineSectionProps */

/**
 * The section on a group's state machine. It is hidden unless the group has a machine that the user may read.
 *
 * @extends {Live<MachineSectionProps>}
 */
export class MachineSection extends Live {
  machine = this.poll(3000, async (signal) => {
    const options = { group: this.props.group, signal };
    const read = async (/** @type {string} */ name, keys_only = false) => (await range({ key: btoa(PREFIX + name), keys_only }, options)).kvs?.[0];
    const head = fieldsOf(await read('head'));
    if (head.get('format') !== '1') return undefined;
    const [report, log, { kvs = [] }] = await Promise.all([read('position'), read('log', true), range({ ...below(COPIES), limit: 10_000 }, options)]);
    const copies = kvs.map((copy) => ({ id: bytesOf(copy.key).slice(COPIES.length), fields: fieldsOf(copy) }));
    return { head, bundles: Number(log?.version ?? 0), report: fieldsOf(report), copies };
  });

  render() {
    return this.machine.data && section('machine', 'Machine',
      shown(this.machine, (machine) => machine && [facts(machine), copyTable(machine)]),
      h('p', { class: 'hint' }, 'Keep the code of an old version until the latest snapshot has a newer one.'
        + ' A change of the keys below stops all copies.'));
  }
}
