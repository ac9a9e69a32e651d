// The last ten minutes, which the server records. A chart without data stays hidden.
import { $, brief, colour, el, items, milliseconds, show } from './dom.js';
import { headline } from './panels.js';
import { isBuiltIn } from './sources.js';

const SECONDS = 600, SMOOTHING = 3;
// The server takes a sample every two seconds, unless it is paused.
const PAUSE_SECONDS = 6;
const SOURCE = 'source ', SOURCE_INKS = ['--received', '--recovered', '--final', '--extra', '--dim', '--missing'];
const CHARTS = {
  'chart-delay': [['delayP50', 'p50', '--received'], ['delayP99', 'p99', '--recovered']],
  'chart-transactions': [['transactions', 'in blocks', '--final']],
  'chart-shreds': [['in', 'turbine', '--received'], ['repair', 'repair', '--recovered']],
  'chart-lag': [['lag', 'behind the newest slot', '--recovered']],
  'chart-packets': [['allIn', 'in', '--received'], ['out', 'out', '--final'], ['dropped', 'dropped', '--missing']],
  'chart-tunnels': [['tunnels', 'tunnels', '--received'], ['clients', 'clients', '--final']],
};
const plots = new Map();

export function update(history) {
  const known = name => (history[name] || []).filter(value => value !== null);
  // A proxy reports one total, which is not of shreds.
  if (!known('allIn').length) Object.assign(history, { allIn: history.in, allInBytes: history.inBytes, in: [] });
  const latest = name => (history[name] || []).slice(-SMOOTHING).filter(value => value !== null);
  const mean = name => latest(name).reduce((sum, value, _, all) => sum + value / all.length, 0);
  if (known('transactions').length) headline('Transactions/s', brief(mean('transactions')));
  // The same means as in the legends.
  if (known('allIn').length) {
    headline('Packets in/s', brief(mean('allIn')));
    headline('Mbit/s in', (mean('allInBytes') * 8 / 1e6).toFixed(1));
  }
  if (known('dropped').length) headline('Dropped/s', brief(mean('dropped')));
  for (const name of ['delayP50', 'delayP99']) history[name] = history[name + 'Us']?.map(us => us === null ? null : us / 1000);
  // The source `repair` omits backfill, which the series `repair` includes.
  const sources = Object.keys(history).filter(name => name.startsWith(SOURCE))
    .map((name, at) => [name === SOURCE + 'repair' ? 'repair' : name, name.slice(SOURCE.length), SOURCE_INKS[at % SOURCE_INKS.length]])
    .filter(([name, label]) => !isBuiltIn(label) || known(name).some(Boolean));
  for (const [id, all] of Object.entries(sources.length ? { ...CHARTS, 'chart-shreds': sources } : CHARTS)) {
    if (!known(all[0][0]).length) continue;
    const series = all.filter(([name]) => known(name).length), isDelay = id === 'chart-delay', format = isDelay ? milliseconds : brief;
    show('charts');
    items(show(id).querySelector('ul'), series.map(([name, label, ink]) => {
      const swatch = el('i');
      swatch.style.color = `var(${ink})`;
      return [swatch, label + ' ', el('b', '', latest(name).length ? format(isDelay ? latest(name).at(-1) : mean(name)) : 'unknown')];
    }));
    const data = withPauses(history.time, series.map(([name]) => history[name]));
    if (plots.get(id)?.shown === String(series)) plots.get(id).setData(data);
    else {
      plots.get(id)?.destroy();
      plots.set(id, Object.assign(plot($(id).querySelector('.chart'), series, data, format, isDelay ? 1 : 10), { shown: String(series) }));
    }
  }
}

// Returns uPlot's columns, with a null in each pause, at which the lines break.
function withPauses(times, columns) {
  const followsPause = at => at > 0 && times[at] - times[at - 1] > PAUSE_SECONDS;
  return [times.flatMap((time, at) => followsPause(at) ? [time - 1, time] : [time]),
    ...columns.map(values => values.flatMap((value, at) => followsPause(at) ? [null, value] : [value]))];
}

function plot(container, series, data, format, minHeight) {
  const size = () => ({ width: container.clientWidth, height: container.clientHeight });
  const rem = parseFloat(getComputedStyle(document.documentElement).fontSize);
  const axis = { stroke: () => colour('--dim'), font: .8 * rem + 'px system-ui, sans-serif', grid: { stroke: () => colour('--line'), width: 1 }, ticks: { show: false } };
  const clock = (seconds, _, ticks) => new Date(seconds * 1000).toTimeString().slice(0, ticks.some(tick => tick % 60) ? 8 : 5);
  const chart = new uPlot({
    ...size(), legend: { show: false }, cursor: { show: false },
    padding: [null, 2 * rem, null, null], // for half of a time label at the right edge
    scales: {
      x: { range: (_, from, to) => [Math.max(to - SECONDS, Math.min(from, to - 60)), to] },
      y: { range: (_, from, to) => [0, Math.max(minHeight, to * 1.1)] },
    },
    axes: [
      { ...axis, values: (_, at) => at.map(clock), incrs: [15, 30, 60, 120, 180, 300], space: 4.5 * rem, size: 1.6 * rem },
      { ...axis, values: (_, at) => at.map(format), size: 3.2 * rem, space: 1.5 * rem },
    ],
    series: [{}, ...series.map(([, , ink]) => ({ stroke: () => colour(ink), width: 2, points: { show: false } }))],
  }, data, container);
  const observer = new ResizeObserver(() => chart.setSize(size()));
  observer.observe(container);
  chart.hooks.destroy = [() => observer.disconnect()];
  return chart;
}

export const repaint = () => plots.forEach(chart => chart.redraw());
