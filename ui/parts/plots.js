// The last five minutes of this node: writes, latency and lag.
import { h, memo } from '../lib/dom.js';
import { read } from '../lib/store.js';
import { rounded } from '../lib/words.js';
import { faint, shown } from './basics.js';

const LONGEST_MS = 5 * 60000;
const SHORTEST_MS = 60000;
const RECENT_MS = 10000; // an older sample does not stand for now

/** @typedef {{ name: string, of: (sample: Sample) => number | undefined }} Series undefined: nothing was measured */

/** @param {Calls} calls */
const meanMs = ({ count, time_us: time }) => (count ? time / count / 1000 : undefined);

/** @type {{ title: string, unit: string, series: Series[] }[]} */
const PLOTS = [
  { title: 'Writes', unit: 'per second', series: [{ name: 'whole cluster', of: (s) => (1000 * s.entries) / s.length_ms }] },
  {
    title: 'Latency', unit: 'ms',
    series: [{ name: 'write', of: (s) => meanMs(s.writes) ?? meanMs(s.commits) }, { name: 'read', of: (s) => meanMs(s.reads) }],
  },
  { title: 'Lag', unit: 'behind', series: [{ name: 'log entries', of: (s) => s.apply_lag }, { name: 'sink events', of: (s) => s.sink_lag }] },
];

/** @param {number[][]} points x and y, from 0 to 1 @param {number} index */
function line(points, index) {
  if (!points.length) return null;
  const steps = points.map(([x, y]) => `${(300 * x).toFixed(1)} ${(58 - 54 * y).toFixed(1)}`).join('L');
  return h('g', { class: `series-${index}` },
    index === 0 && h('path.area', { d: `M${300 * points[0][0]} 60L${steps}V60z` }), h('path.line', { d: `M${steps}h0` }));
}

/** @param {(typeof PLOTS)[0]} plot @param {Sample[]} samples */
function draw({ title, unit, series }, samples) {
  const times = samples.map((sample) => Date.parse(sample.at));
  const end = times.at(-1) ?? 0;
  const length = Math.min(LONGEST_MS, Math.max(SHORTEST_MS, end - (times[0] ?? 0)));
  const lines = series.map(({ of }) => samples.flatMap((sample, i) => {
    const value = of(sample);
    return value === undefined || end - times[i] > length ? [] : [[1 - (end - times[i]) / length, value]];
  }));
  const peak = Math.max(0, ...lines.flat().map(([, value]) => value));
  const latest = lines.map((points) => points.findLast(([x]) => (1 - x) * length < RECENT_MS)?.[1]);
  const [first] = latest;
  return h('section.card.plot', {},
    h('div.row.apart', {}, h('h2', {}, title), faint(`peak ${rounded(peak)} in ${Math.round(length / 60000)} min`)),
    h('p', {}, h('strong', {}, first === undefined ? '–' : rounded(first)), ' ', faint(unit)),
    h('svg', { viewBox: '0 0 300 60', preserveAspectRatio: 'none', 'aria-hidden': 'true' },
      lines.map((points, i) => line(points.map(([x, value]) => [x, value / (peak || 1)]), i))),
    h('p.legend', {}, series.map(({ name }, i) =>
      h('span', {}, h('i', { class: `series-${i}` }), name, i > 0 && `: ${latest[i] === undefined ? 'none' : rounded(latest[i])}`))));
}

const drawAll = memo((/** @type {{ samples: Sample[] }} */ { samples }) => h('div.thirds', {}, PLOTS.map((plot) => draw(plot, samples))));

export const plots = () => shown(read('v1/load'), drawAll);
