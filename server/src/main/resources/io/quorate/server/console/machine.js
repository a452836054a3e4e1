// The state machine that programs replicate in a group, as `quorate machine status` shows it.

import { h } from './lib/preact.js';
import { range } from './api.js';
import { below, bytesOf, shortened } from './bytes.js';
import { counted, size } from './format.js';
import { Live, shown } from './live.js';
import { code, section, table, twoLines } from './widgets.js';

/** @typedef {{ head: Map<string, string>, copies: number[] }} Machine the copies are the versions of their code */

const PREFIX = 'quorate/machine/';

/** Each line of a value has a name, a space and a text. @param {import('./api.js').KeyValue} kv */
function fieldsOf({ value }) {
  return new Map(Array.from(bytesOf(value).matchAll(/^(\S+) (.*)$/gm), ([, name, text]) => [name, text]));
}

/** 0 if the field is unreadable. @param {Map<string, string>} fields @param {string} name */
function numberIn(fields, name) {
  return Number(/^\d{1,15}$/.exec(fields.get(name) ?? '')?.[0] ?? 0);
}

/** @param {Machine} machine */
function facts({ head, copies }) {
  const saved = numberIn(head, 'version');
  const byVersion = [...new Set(copies)].sort((a, b) => a - b).map((version) =>
    h('div', null, `${copies.filter((each) => each === version).length} of version ${version}`));
  return table(['Type', 'Version', 'Latest snapshot', 'Running copies'], [{
    key: 'machine',
    cells: [
      code(shortened(head.get('type') ?? '')),
      // Without a copy, only the log knows whether the version has risen since the snapshot.
      copies.length ? Math.max(saved, Math.min(...copies)) : `${saved} or higher`,
      twoLines(`version ${saved}`, `${counted(numberIn(head, 'position'), 'command')}, ${size(numberIn(head, 'bytes'))}`),
      copies.length ? byVersion : 'none',
    ],
  }]);
}

/** It shows nothing unless the group has a machine that the user may read. @extends {Live<{ group: string }>} */
export class MachineSection extends Live {
  machine = this.poll(3000, async (signal) => {
    const options = { group: this.props.group, signal };
    const head = (await range({ key: btoa(`${PREFIX}head`) }, options)).kvs?.map(fieldsOf)[0];
    if (head?.get('format') !== '1') return undefined;
    const { kvs = [] } = await range({ ...below(`${PREFIX}copies/`), limit: 10_000 }, options);
    return { head, copies: kvs.map((copy) => numberIn(fieldsOf(copy), 'version')) };
  });

  render() {
    return this.machine.data && section('machine', 'Machine',
      shown(this.machine, (machine) => machine && facts(machine)),
      h('p', { class: 'hint' }, 'Keep the code of an old version until the latest snapshot has a newer one.'
        + ' A change of the keys below stops all copies.'));
  }
}
