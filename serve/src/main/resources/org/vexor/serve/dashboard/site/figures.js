// The table of all metrics, which polls /metrics.
import { $, el, escapeBidi, n, storedTheme } from './dom.js';
import { live, setTitle, stale } from './live.js';

const SHOWN_MS = 120000, POLL_MS = 1000, TIMEOUT_MS = 5000;
const decimal = new Intl.NumberFormat('en', { maximumFractionDigits: 2 });
const svg = tag => document.createElementNS('http://www.w3.org/2000/svg', tag);
const rows = new Map();
let previousReports = new Map();

function addRow(name, help) {
  const graph = svg('svg'), line = graph.appendChild(svg('polyline'));
  Object.entries({ viewBox: `0 0 ${SHOWN_MS} 20`, preserveAspectRatio: 'none', 'aria-hidden': true }).forEach(each => graph.setAttribute(...each));
  const tr = $('rows').appendChild(el('tr', '', el('td', '', escapeBidi(name), el('small', '', escapeBidi(help))), n(''), n(''), el('td', '', graph)));
  return rows.set(name, { tr, line, points: [], text: (name + ' ' + help).toLowerCase() }).get(name);
}

// `atMs` is undefined if the time of the sample is unknown, so that it gives no rate.
function setValue(row, value, isCounter, atMs) {
  // A counter that has decreased was reset by a restart.
  const y = !isCounter ? value : value >= row.value ? (value - row.value) * 1000 / (atMs - row.atMs) : NaN;
  Object.assign(row, { value, atMs });
  row.tr.cells[1].textContent = decimal.format(value);
  row.tr.cells[2].textContent = isCounter && Number.isFinite(y) ? decimal.format(y) : '';
  row.points = [...row.points, [atMs, y]].filter(point => point[0] > atMs - SHOWN_MS && Number.isFinite(point[1]));
  const max = Math.max(0, ...row.points.map(point => point[1])) || 1;
  row.line.setAttribute('points', row.points.map(point => [point[0] - atMs + SHOWN_MS, 19 - 18 * point[1] / max]).join(' '));
}

// Parses the Prometheus text format. An aggregator repeats a node's samples until that node's next report.
function update(text, atMs) {
  const comments = new Map([...text.matchAll(/^# (\w+ \S+) (.*)$/gm)].map(([, key, value]) => [key, value]));
  const samples = [...text.matchAll(/^(([A-Za-z_:][\w:]*)(?:\{.*\})?) (\S+)$/gm)], names = new Set(samples.map(sample => sample[1]));
  const reports = Map.groupBy(samples, ([, name]) => /[{,]node="([^"]*)"/.exec(name)?.[1]);
  for (const [node, report] of reports) {
    if (node && String(report) === String(previousReports.get(node))) continue;
    for (const [, name, family, value] of report) {
      const row = rows.get(name) ?? addRow(name, comments.get('HELP ' + family) ?? '');
      setValue(row, Number(value), comments.get('TYPE ' + family) === 'counter', node && !previousReports.has(node) ? undefined : atMs);
    }
  }
  previousReports = reports;
  for (const [name, row] of rows) if (!names.has(name) && rows.delete(name)) row.tr.remove();
  applyFilter();
}

function applyFilter() {
  const query = $('search').value.toLowerCase();
  $('idle').textContent = [...rows.values()].filter(each => !each.value).length;
  for (const each of rows.values()) each.tr.hidden = !each.text.includes(query) || !(each.value || $('zeros').checked || query);
  $('no-match').hidden = !query || [...rows.values()].some(each => !each.tr.hidden);
}

async function poll() {
  try {
    const response = await fetch('metrics', { signal: AbortSignal.timeout(TIMEOUT_MS) });
    if (response.ok) {
      update(await response.text(), performance.now());
      live();
    } else stale(response.status === 503 ? 'The server is not available yet (HTTP 503); the dashboard shows its start-up' : 'The server responds with HTTP ' + response.status);
  } catch (error) { stale(error.name === 'TimeoutError' ? 'The server does not respond' : 'No connection to the server'); }
  setTimeout(poll, POLL_MS);
}
$('search').addEventListener('input', applyFilter);
$('zeros').addEventListener('change', applyFilter);
document.addEventListener('keydown', e => { if (e.key === '/' && e.target !== $('search')) { e.preventDefault(); $('search').focus(); } });
document.documentElement.dataset.theme = storedTheme();
setTitle(location.host + ' - Vexor metrics');
poll();
