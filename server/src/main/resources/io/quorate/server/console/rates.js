// Charts of the rates and latencies at each node.

import { Component, h } from './lib/preact.js';
import { Chart } from './chart.js';
import { valueOf } from './widgets.js';

/**
 * @typedef {import('./activity.js').Sample} Sample
 * @typedef {import('./chart.js').Line} Line
 * @typedef {'median_micros' | 'p99_micros'} Quantile
 */

/** The time between two samples of a node. */
const SAMPLE_SECONDS = 2;

/** @param {'reads' | 'writes'} kind @returns {(sample: Sample) => number} */
function rate(kind) {
  return (sample) => (1000 * (sample[kind]?.count ?? 0)) / (sample.millis ?? 1);
}

/** @param {'reads' | 'writes'} kind @param {Quantile} quantile @returns {(sample: Sample) => number | null} */
function latency(kind, quantile) {
  return (sample) => (sample[kind]?.count ? (sample[kind][quantile] ?? 0) / 1000 : null);
}

/** The sum of some lines, at the times of the longest. The nodes take their samples at different times. @param {Line[]} lines @returns {Line} */
function totalOf(lines) {
  const { times } = lines.reduce((a, b) => (b.times.length > a.times.length ? b : a));
  const valueAt = (/** @type {Line} */ line, /** @type {number} */ time) =>
    line.values[line.times.findLastIndex((at) => Math.abs(at - time) <= SAMPLE_SECONDS)] ?? 0;
  return {
    label: 'all',
    times,
    values: times.map((time) => lines.reduce((sum, line) => sum + valueAt(line, time), 0)),
    now: lines.reduce((sum, line) => sum + (line.now ?? 0), 0),
    isTotal: true,
  };
}

/** @typedef {{ nodes: import('./overview.js').Node[], activity: import('./activity.js').Activity }} RatesProps */
/** @typedef {{ quantile: Quantile }} RatesState */

/**
 * @extends {Component<RatesProps, RatesState>}
 */
export class Rates extends Component {
  state = { quantile: /** @type {Quantile} */ ('median_micros') };

  /** @param {string} title @param {(sample: Sample) => number | null} measure @param {boolean} [hasTotal] */
  chart(title, measure, hasTotal) {
    const { nodes, activity } = this.props;
    const lines = nodes.map(({ id, name }) => {
      const points = activity.points.get(id) ?? [];
      const values = points.map(({ sample }) => (sample ? measure(sample) : null));
      return { label: name, times: points.map(({ at }) => at), values, now: activity.reports.has(id) ? values.at(-1) : null };
    });
    return h(Chart, { key: title + nodes.length, title, lines: hasTotal && lines.length > 1 ? [...lines, totalOf(lines)] : lines });
  }

  render() {
    const { quantile } = this.state;
    const onChange = (/** @type {Event} */ event) => this.setState({ quantile: /** @type {Quantile} */ (valueOf(event)) });
    return [
      h('div', { class: 'charts' },
        this.chart('Reads per second', rate('reads'), true),
        this.chart('Writes and transactions per second', rate('writes'), true),
        this.chart('Read latency in ms', latency('reads', quantile)),
        this.chart('Write latency in ms', latency('writes', quantile))),
      h('div', { class: 'row' },
        h('span', { class: 'hint grow' }, 'A request counts at the node that its client has called.'),
        h('label', { class: 'hint' }, 'Latency', h('select', { value: quantile, onChange },
          h('option', { value: 'median_micros' }, 'median'), h('option', { value: 'p99_micros' }, '99th percentile')))),
    ];
  }
}
