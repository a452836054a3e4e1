// The largest prefixes of a group. The node must read all key names to measure them, so they load only on request.

import { h } from './lib/preact.js';
import { Code, call, confirmAdministrator, hasCode, isRefusal } from './api.js';
import { bytesOf, shortened } from './bytes.js';
import { clock, counted, number, sentence, size } from './format.js';
import { Live } from './live.js';
import { go, href } from './route.js';
import { button, code, meter, section, table } from './widgets.js';

/**
 * @typedef {{ prefix?: string, keys?: string, live_bytes?: string, old_versions?: string, history_bytes?: string }} Size
 * @typedef {{ total: Size, by_bytes?: Size[], by_keys?: Size[], is_tree?: boolean, size_in_use?: string }} Result
 */

const HOUR_MILLIS = 3_600_000;

/** The group that is measured as soon as its view opens. It is not in the address, so that a reload measures nothing. */
let requested = '';

/** @param {string} group */
export function showSizes(group) {
  requested = group;
  go({ view: 'keys', group });
}

/** @param {Size} of */
function bytesIn({ live_bytes = '0', history_bytes = '0' }) {
  return Number(live_bytes) + Number(history_bytes);
}

/**
 * The part of the total that the rows leave out, such as many small keys without a slash. Only a prefix that ends with a slash
 * contains other rows.
 * @param {Size} total @param {Size[]} rows @returns {Size}
 */
function rest(total, rows) {
  const folders = rows.map((each) => bytesOf(each.prefix)).filter((prefix) => prefix.endsWith('/'));
  const outermost = rows.filter((each) => {
    const prefix = bytesOf(each.prefix);
    return !folders.some((folder) => folder !== prefix && prefix.startsWith(folder));
  });
  /** @param {Exclude<keyof Size, 'prefix'>} field */
  const left = (field) => String(outermost.reduce((sum, each) => sum - Number(each[field] ?? 0), Number(total[field] ?? 0)));
  return { keys: left('keys'), live_bytes: left('live_bytes'), old_versions: left('old_versions'), history_bytes: left('history_bytes') };
}

/** @param {unknown} error */
function explained(error) {
  if (hasCode(error, Code.PERMISSION_DENIED)) return 'Only root and the owner of the group, or another administrator of its tenant, may measure it.';
  return sentence(error);
}

/** @typedef {{ route: import('./route.js').Route }} SizesProps */

/** @extends {Live<SizesProps>} */
export class Sizes extends Live {
  /** @type {AbortController | undefined} */
  running;
  /** @type {Result | undefined} */
  result;
  at = 0;
  error = '';

  componentDidMount() {
    this.guard((signal) => this.result !== undefined && confirmAdministrator(signal), (error) => this.fail(error));
    super.componentDidMount();
    if (requested === this.props.route.group) {
      this.measure('').then(() => this.forceUpdate(() => document.getElementById('sizes')?.scrollIntoView()));
    }
    requested = '';
  }

  componentWillUnmount() {
    super.componentWillUnmount();
    this.running?.abort();
  }

  /** @param {unknown} error */
  fail(error) {
    this.error = explained(error);
    if (isRefusal(error)) this.result = undefined;
  }

  /** @param {string} prefix bytes */
  async measure(prefix) {
    this.running?.abort();
    const running = (this.running = new AbortController());
    this.error = '';
    this.forceUpdate();
    try {
      const options = { group: this.props.route.group, signal: running.signal, millis: HOUR_MILLIS };
      this.result = await call('/quorate/v1/Inspect/Prefixes', { prefix: btoa(prefix) }, options);
      this.at = Date.now();
    } catch (error) {
      if (!running.signal.aborted) this.fail(error);
    }
    if (this.running === running) this.running = undefined;
    this.forceUpdate();
  }

  /** @param {string} order @param {Size[] | undefined} largest @param {Result} result */
  ranking(order, largest, { total, is_tree }) {
    const { view, group } = this.props.route;
    if (!largest) return undefined;
    /** @param {Size} each */
    const figures = (each) => [
      order === 'bytes' ? meter(bytesIn(each), bytesIn(total), size(bytesIn(each))) : size(bytesIn(each)),
      size(each.live_bytes),
      size(each.history_bytes),
      order === 'bytes' ? number(each.keys) : meter(Number(each.keys), Number(total.keys), number(each.keys)),
      number(each.old_versions),
    ];
    /** @type {Parameters<typeof table>[1]} */
    const rows = largest.map((each) => {
      const prefix = bytesOf(each.prefix);
      const name = shortened(prefix);
      return {
        key: prefix,
        cells: [
          h('a', { href: href({ view, group, prefix }), onClick: () => scrollTo(0, 0) }, code(name)),
          ...figures(each),
          prefix.endsWith('/') && button('Look below', () => this.measure(prefix), name),
        ],
      };
    });
    const others = rest(total, largest);
    if (Number(others.keys) + Number(others.old_versions) > 0) rows.push({ key: '', cells: ['(in none of these rows)', ...figures(others), ''] });
    const headings = ['Prefix', 'Size', 'Live', 'History', is_tree ? 'Znodes' : 'Keys', 'Old versions', ''];
    return h('div', { class: `by-${order}` }, h('h3', null, `Largest by ${order}`), table(headings, rows));
  }

  /** @param {Result} result */
  report(result) {
    const { total, by_bytes, by_keys, is_tree, size_in_use } = result;
    const noun = is_tree ? 'znode' : 'key';
    return [
      h('p', { class: 'total' },
        h('strong', null, counted(total.keys, noun)), total.prefix && [' with the prefix ', code(shortened(bytesOf(total.prefix)))],
        `: ${size(total.live_bytes)} live, ${size(total.history_bytes)} of history in ${counted(total.old_versions, 'old version')}.`),
      h('p', { class: 'hint' }, `Measured at ${clock(this.at)}, before compression. The whole group has ${size(size_in_use)} in use.`
        + ' A row includes the rows with longer prefixes.'),
      this.ranking('bytes', by_bytes, result),
      this.ranking(`${noun}s`, by_keys, result),
    ];
  }

  render() {
    const { prefix } = this.props.route;
    return section('sizes', 'Largest prefixes',
      h('div', { class: 'row' },
        button('Measure the group', () => this.measure('')),
        prefix && button('Measure this prefix', () => this.measure(prefix)),
        this.running && button('Cancel', () => this.running?.abort()),
        h('span', { class: 'hint', role: 'status' }, this.running ? 'Measuring…' : 'The node reads all names in the background.')),
      this.error && h('p', { class: 'notice bad', role: 'alert' }, this.error),
      this.result && this.report(this.result));
  }
}
