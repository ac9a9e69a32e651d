// The aggregator's table of all nodes.
import { $, brief, duration, el, n, number, rows, show } from './dom.js';
import { headline, setAlerts, title, withReadiness } from './panels.js';

// In the order of the table.
const STATES = ['down', 'not ready', 'degraded', 'starting', 'ready'];
const isStarting = node => node.alerts.some(each => each.name === 'startup');

// Returns a node's state, its CSS class and the reason.
function status(node) {
  if (!node.live) return ['down', 'lost', 'no report since ' + (node.sinceMs === null ? 'the aggregator started' : new Date(node.sinceMs).toLocaleString())];
  if (isStarting(node)) return ['starting', 'starting', node.alerts.find(each => each.name === 'startup').why];
  if (node.notReadyComponent === 'startup') return ['starting', 'starting', node.notReady];
  const stale = node.staleSeconds ? 'no new slot for ' + duration(node.staleSeconds) : '';
  const degraded = node.alerts.filter(each => each.state !== 'ready').map(each => title(each.name)).join(', ');
  if (node.notReady) return ['not ready', 'degraded', [node.notReady, stale].filter(Boolean).join('; ')];
  return degraded || stale ? ['degraded', 'degraded', [degraded, stale].filter(Boolean).join('; ')] : ['ready', 'ready', ''];
}

function row(node) {
  const link = el('a', '', node.name);
  link.href = '?node=' + encodeURIComponent(node.name);
  const [state, style, reason] = status(node), hasTraffic = node.version && !isStarting(node);
  const count = value => n(value < 0 ? '' : number(value));
  const slots = [count(node.slot), count(node.final)], gaps = count(node.gapSlots);
  const totals = [gaps, n(hasTraffic && node.live && node.inPerSecond >= 0 ? brief(node.inPerSecond) : ''), n(hasTraffic ? brief(node.dropped) : '')];
  gaps.classList.toggle('lost', node.gapSlots > 0);
  for (const cell of !node.live ? [...slots, ...totals] : node.staleSeconds ? slots : []) cell.toggleAttribute('data-stale');
  return [el('td', '', link, el('small', '', node.program === 'run' ? '' : node.program)), el('td', '', el('span', style, state), el('small', '', reason)),
    ...slots, ...totals, node.version, node.backend];
}

export function nodes(list) {
  show('nodes');
  setAlerts('nodes', list.filter(node => node.live)
    .flatMap(node => withReadiness(node.alerts, node.notReady, node.notReadyComponent).map(each => ({ ...each, node: node.name }))));
  const states = list.map(node => status(node)[0]), count = (...names) => states.filter(state => names.includes(state)).length;
  const unhealthy = count('degraded', 'not ready'), down = count('down');
  headline('Nodes', number(list.length));
  headline('Ready', number(count('ready')));
  headline('Starting', number(count('starting')));
  headline('Unhealthy', number(unhealthy), unhealthy > 0);
  headline('Down', number(down), down > 0);
  const rank = node => STATES.indexOf(status(node)[0]);
  const focused = document.activeElement.href;
  rows($('nodes').querySelector('tbody'), list.toSorted((a, b) => rank(a) - rank(b) || (b.gapSlots > 0) - (a.gapSlots > 0)).map(row));
  // A row that has changed was replaced, with its link.
  if (focused) [...$('nodes').querySelectorAll('a')].find(link => link.href === focused)?.focus({ preventScroll: true });
}
