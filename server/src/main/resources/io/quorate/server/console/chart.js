// A chart of the last minutes.

import { Component, createRef, h } from './lib/preact.js';
import uPlot from './lib/uplot.js';
import { WINDOW_SECONDS } from './activity.js';
import { clock } from './format.js';

/** @typedef {{ label: string, times: number[], values: (number | null)[], now: number | null | undefined, isTotal?: boolean }} Line */

const HEIGHT = 130;
const COLOURS = 9;

/** The uPlot join mode in which a gap in one line also covers the times that only other lines have. */
const WIDEN_GAPS = 2;

/** Dash patterns, so that lines differ in more than their colour. The legend has the same styles. */
const DASHES = [[], [6, 3], [2, 3]];

const SCHEME = matchMedia('(prefers-color-scheme: dark)');

/** @param {string} name */
function colour(name) {
  return () => getComputedStyle(document.documentElement).getPropertyValue(name);
}

/**
 * The colour and dash pattern of a line. A colour that is reused gets a different pattern.
 *
 * @param {Line} line @param {number} index
 */
function styleOf({ isTotal }, index) {
  return isTotal
    ? { paint: '--text', dash: 0 }
    : { paint: `--series-${index % COLOURS}`, dash: (index + Math.floor(index / COLOURS)) % DASHES.length };
}

/** @param {number | null | undefined} value */
function rounded(value) {
  return value?.toLocaleString('en', { maximumSignificantDigits: 3 }) ?? '–';
}

/**
 * The range of the time axis. The chart of a new cluster starts out one minute wide.
 *
 * @param {number | null} first @returns {[number, number]}
 */
function timeRange(first) {
  const now = Date.now() / 1000;
  return [Math.max(now - WINDOW_SECONDS, Math.min(now - 60, first ?? now)), now];
}

/** A value between two gaps has no line, so it gets a dot. @param {uPlot} plot @param {number} series */
function isolatedPoints(plot, series) {
  const own = Array.from(plot.data[series], (value, index) => ({ value, index })).filter(({ value }) => value !== undefined);
  const isGap = (/** @type {number} */ at) => (own[at]?.value ?? null) === null;
  return own.filter((_, at) => !isGap(at) && isGap(at - 1) && isGap(at + 1)).map(({ index }) => index);
}

/** @typedef {{ title: string, lines: Line[] }} ChartProps */

/**
 * A line chart that also shows its latest values as text.
 *
 * @extends {Component<ChartProps>}
 */
export class Chart extends Component {
  /** @type {import('./lib/preact.js').RefObject<HTMLDivElement>} */
  box = createRef();
  /** @type {uPlot | undefined} */
  plot;
  resizing = new ResizeObserver(([{ contentRect }]) => this.plot?.setSize({ width: contentRect.width, height: HEIGHT }));
  redraw = () => this.plot?.redraw();

  componentDidMount() {
    const box = this.box.current;
    if (!box) return;
    const axis = { stroke: colour('--faint'), grid: { stroke: colour('--line'), width: 1 }, ticks: { show: false } };
    this.plot = new uPlot({
      width: box.clientWidth,
      height: HEIGHT,
      padding: [10, 24, 0, 0],
      legend: { show: false },
      cursor: { show: false },
      scales: {
        x: { range: (_plot, first) => timeRange(first) },
        y: { range: (_plot, _least, most) => [0, most * 1.15 || 1] },
      },
      axes: [
        { ...axis, size: 28, space: 70, values: (_, ticks) => ticks.map((tick) => clock(tick * 1000)) },
        { ...axis, size: 48, space: 22, values: (_, ticks) => ticks.map(rounded) },
      ],
      series: [{}, ...this.props.lines.map(styleOf).map(({ paint, dash }) => ({
        stroke: colour(paint),
        width: 2,
        dash: DASHES[dash],
        points: { show: false, size: 4, fill: colour(paint), filter: isolatedPoints },
      }))],
    }, this.data(), box);
    this.resizing.observe(box);
    SCHEME.addEventListener('change', this.redraw);
  }

  /** @returns {uPlot.AlignedData} */
  data() {
    const { lines } = this.props;
    return lines.length ? uPlot.join(lines.map(({ times, values }) => [times, values]), lines.map(() => [WIDEN_GAPS, WIDEN_GAPS])) : [[]];
  }

  componentDidUpdate() {
    this.plot?.setData(this.data());
  }

  componentWillUnmount() {
    this.resizing.disconnect();
    SCHEME.removeEventListener('change', this.redraw);
    this.plot?.destroy();
  }

  render() {
    return h('figure', null,
      h('figcaption', null,
        h('h3', null, this.props.title),
        this.props.lines.map((line, index) => {
          const { paint, dash } = styleOf(line, index);
          return h('span', { class: `legend dash-${dash}`, style: { '--series': `var(${paint})` } },
            `${line.label} `, h('strong', null, rounded(line.now)));
        })),
      h('div', { ref: this.box, class: 'plot', 'aria-hidden': true }));
  }
}
