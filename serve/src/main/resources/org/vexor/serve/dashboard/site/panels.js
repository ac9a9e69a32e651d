// One function for each topic of the event stream.
import { $, duration, el, items, key, markStale, milliseconds, n, number, plural, rows, show, th } from './dom.js';
import { setTitle } from './live.js';
import { state } from './slots.js';

const SHOWN = 50;
const OUTCOMES = new Map([['kept', 'accepted'], ['kept before', 'duplicate'], ['of complete slots', 'late']]);
// A packet backend is off when another one is in use.
const BACKENDS = new Set(['AF_XDP', 'io_uring', 'UDP']);
const TUNNEL_FIGURES = [
  ['http_version', 'HTTP version', value => [undefined, '1.1', '2', '3'][value]], ['echo_us', 'Round-trip time', us => (us / 1000).toFixed(1) + ' ms'],
  ['peers_direct_now', 'Leaders reached directly', number], ['peers_tunnel_now', 'Leaders through the proxy', number], ['peers_unreached_now', 'Leaders unreachable', number],
];
const REQUEST_COUNTERS = /^(requests|refused|tunnels|clients|connections|handshakes|udp_sockets)_/;
// The order of the large numbers, whichever arrives first.
const HEADLINES = ['Delay p50', 'Delay p99', 'Slot', 'Finality lag (slots)', 'Slots in gaps', 'Subscribers', 'Clients', 'Open tunnels', 'Transactions/s', 'Packets in/s', 'Mbit/s in', 'Dropped/s'];
const body = id => $(id).querySelector('tbody');

// Sets one of the large numbers at the top. One that reports a fault is red.
export function headline(name, value, isFault = false) {
  const id = 'headline-' + name.replaceAll(' ', '-');
  if (!$(id)) $('headline').append(el('div', '', el('dt', '', name), Object.assign(el('dd'), { id })));
  if ($(id).textContent !== value) $(id).textContent = value;
  $(id).parentElement.classList.toggle('lost', isFault);
  $(id).parentElement.style.order = HEADLINES.indexOf(name);
}

export function slots() {
  const { newest, last, staleSeconds } = state();
  if (newest < 0) return;
  headline('Slot', number(newest));
  if (last >= 0) headline('Finality lag (slots)', number(Math.max(0, newest - last)));
  for (const name of ['Slot', 'Finality-lag-(slots)']) markStale($('headline-' + name)?.parentElement, staleSeconds && 'stale');
  for (const id of ['slots', 'leaders']) markStale($(id), staleSeconds && 'stale: no new slot for ' + duration(staleSeconds));
}

let program, pageName, uptimeMs, backend, position = {}, components = [], notReady = '', notReadyComponent = '';

export function about(it, node) {
  program = it?.program;
  pageName = node?.name;
  $('program').textContent = [program, it?.version, pageName && 'on ' + pageName].filter(Boolean).join(' ');
  alerts();
}

export function uptime(it) {
  uptimeMs = it.uptimeMs;
  facts();
}

export function chain(it) {
  position = it;
  if (it.subscribers !== undefined) {
    headline('Subscribers', number(it.subscribers));
    for (const [name, us] of [['Delay p50', it.delayP50Us], ['Delay p99', it.delayP99Us]]) headline(name, us === undefined ? 'no data' : milliseconds(us / 1000) + ' ms');
  }
  facts();
}

// Why the faster backends are not used, with each reason once.
function skippedBackends() {
  const all = components.filter(part => BACKENDS.has(part.name)), used = all.findIndex(part => part.state !== 'off');
  return [...Map.groupBy(all.slice(0, Math.max(0, used)), part => part.why)].map(([why, group]) => ` (${group.map(part => part.name).join(', ')}: ${why})`).join('');
}

function facts() {
  const { identity, cluster, shredVersion, epoch, epochPercent } = position;
  items($('facts'), [
    ['Identity', identity], ['Cluster', cluster], ['Shred version', shredVersion],
    ['Epoch', epoch !== undefined && `${epoch} (${epochPercent} %)`], ['Uptime', uptimeMs && duration(uptimeMs / 1000)],
    ['Backend', components.find(part => BACKENDS.has(part.name) && part.state !== 'off')?.name ?? backend, skippedBackends()],
  ].filter(([, value]) => value).map(([name, value, note]) => [name + ' ', el('b', '', value), note]));
}

export function ready(it) {
  notReady = it.reason;
  notReadyComponent = it.component;
  alerts();
}

const sentence = text => text.charAt(0).toUpperCase() + text.slice(1);

export function startup(steps) {
  const list = steps.map(({ subject, detail, done, seconds }) => done
    ? [el('span', 'ready', 'Done'), ` after ${duration(seconds)}: ${subject}`]
    : [el('b', 'starting', sentence(subject)), ` for ${duration(seconds)}`, el('small', '', detail)]);
  if (steps.every(step => step.done)) list.push([el('b', 'starting', 'Starting'), el('small', '', 'contacting the cluster, and opening the ledger and the ports')]);
  items(show('startup').querySelector('ol'), list);
  alerts();
}

export const title = name => name === 'io_uring' ? name : name === 'nats' ? 'NATS' : sentence(name);

function alert({ node, name, state, why, action }) {
  return [el('span', state === 'starting' ? 'badge starting' : 'badge', state === 'ready' ? 'notice' : state), ' ', el('b', '', [node, name && title(name)].filter(Boolean).join(' / ')), ' ', why,
    action ? el('small', '', 'Fix: ' + action) : ''];
}

// Adds the reason for not being ready to the alerts of the components, unless `component` is among them.
export function withReadiness(list, reason, component) {
  if (!reason) return list;
  const cause = list.find(each => each.name === (component || 'startup'));
  return [{ why: reason, ...cause, state: component === 'startup' || cause?.name === 'startup' ? 'starting' : 'not ready' }, ...list.filter(each => each !== cause)];
}

const otherAlerts = { nodes: [], losses: [] };
export function setAlerts(source, list) {
  otherAlerts[source] = list;
  alerts();
}

function alerts() {
  // The start-up panel already says why the node is not ready.
  const isStarting = components.some(part => part.name === 'startup');
  $('panels').classList.toggle('startup', isStarting);
  const own = withReadiness(components.filter(part => part.now && !(isStarting && part.name === 'startup')), !isStarting && notReady, notReadyComponent);
  const all = [...own, ...Object.values(otherAlerts).flat()], count = all.filter(each => each.state !== 'starting').length;
  $('needs').classList.toggle('now', count > 0);
  $('needs').classList.toggle('waiting', all.length > count);
  items($('needs-list'), all.length || !components.length ? all.map(alert) : ['None']);
  setTitle(`${count ? `(${count}) ` : ''}${pageName ?? location.host} - Vexor ${program ?? ''}`);
}

export function parts(list) {
  components = list;
  alerts();
  facts();
  // The fleet page shows only the alerts of the aggregator's own components.
  if (program === 'aggregate') return;
  markStale($('gossip'), list.some(part => part.name === 'Gossip' && part.state !== 'ready') && 'may be stale: gossip is degraded');
  const isCollapsed = part => part.state === 'ready' || (part.state === 'off' && BACKENDS.has(part.name));
  // The alerts already give the reason and the fix of a component that is among them.
  const row = part => [el('td', '', title(part.name), ' ', el('span', part.state, part.state)),
    el('td', '', part.now ? '' : part.why, el('small', '', part.measured), el('small', '', part.now ? '' : part.action))];
  const collapsed = list.filter(isCollapsed), unused = collapsed.filter(part => part.state === 'off').length;
  rows(body('parts-open'), list.filter(part => !isCollapsed(part)).map(row));
  rows(body('parts-collapsed'), collapsed.map(row));
  show('parts').querySelector('details').hidden = !collapsed.length;
  $('parts').querySelector('summary').textContent = `${collapsed.length - unused} ready` + (unused ? ', ' + plural(unused, 'unused backend') : '');
  const tunnels = list.filter(part => /masque|routes/i.test(part.name) && part.name !== 'MASQUE proxy');
  if (tunnels.length) {
    show('routes');
    const figures = Object.assign({}, ...tunnels.map(part => part.figures));
    rows(body('tunnels'), [
      ...tunnels.map(part => [th(title(part.name)), el('td', '', el('span', part.state, part.state), el('small', '', part.name === 'routes' ? part.measured.split('; ').slice(1).join('\n') : part.why))]),
      ...TUNNEL_FIGURES.filter(([name]) => name in figures).map(([name, label, format]) => [th(label), format(figures[name]) ?? 'none']),
    ]);
  }
}

const counterLabel = name => name.replace(/http_?(\d)(_1)?/, (_, major, minor) => 'HTTP/' + major + (minor ? '.1' : ''))
  .replaceAll('_', ' ').replace(/\b(udp|tcp|ip)\b/, word => word.toUpperCase()).replace(/ now$/, ' (current)');

export function traffic(now) {
  show('traffic');
  backend = now.by?.backend;
  rows(body('by'), Object.entries(now.by || {}).map(([name, value]) => [th(name), value]));
  rows(body('ports'), (now.ports || []).map(([role, received, sent]) => [th(role), n(number(received)), n(number(sent))]));
  const counts = of => Object.entries(of).sort((a, b) => b[1] - a[1]).map(([name, value]) => [th(OUTCOMES.get(name) || name.replaceAll('_', ' ')), n(number(value))]);
  const isRequestCounter = ([name]) => now.tunnels !== undefined && REQUEST_COUNTERS.test(name);
  const outcomes = Object.entries(now.became), requests = outcomes.filter(isRequestCounter);
  rows(body('became'), counts(Object.fromEntries(outcomes.filter(each => !isRequestCounter(each)))));
  if (now.tunnels !== undefined) {
    headline('Clients', number(now.clients));
    headline('Open tunnels', number(now.tunnels));
    show('requests');
    rows(body('requests'), requests.length ? requests.map(([name, value]) => [th(counterLabel(name)), n(number(value))]) : [[th('none'), n('0')]]);
  }
  rows(body('drops'), counts(now.drops).length ? counts(now.drops) : [[th('none'), n('0')]]);
}

export function transactions(now) {
  $('transactions').hidden = !now.steps.accepted && !now.steps.refused;
  const { last } = state(), steps = now.steps;
  items($('steps'), [['accepted', steps.accepted], ['in blocks', steps.seen], ['expired', steps.expired], ['rejected', steps.refused], ['pending', now.open]]
    .map(([name, count]) => [name + ' ', el('b', '', number(count))]));
  rows(body('transactions'), now.last.map(one => {
    const isFinal = one.commitment === 'finalized' || (one.seen && one.seen <= last);
    const status = one.error ? 'failed: ' + one.error : isFinal ? 'finalized' : one.seen ? 'in a block' : one.reason ? one.stage + ': ' + one.reason : one.stage;
    const landed = n(!one.seen ? '' : one.sent === undefined ? number(one.seen) : '+' + (one.seen - one.sent));
    if (one.seen) landed.title = 'in slot ' + number(one.seen);
    return [key(one.signature), el('td', isFinal ? 'ready' : /refused|expired|failed/.test(status) ? 'lost' : '', status),
      n(one.sent === undefined ? '' : number(one.sent)), landed, n(one.ms === undefined ? '' : number(one.ms) + ' ms')];
  }));
}

export function routes(decisions) {
  show('routes');
  rows(body('decisions'), decisions.map(([at, line]) => [new Date(at).toLocaleTimeString(), line]));
}

let peers = [];
export function gossip(nodes) {
  show('gossip');
  peers = nodes;
  const kinds = new Map();
  nodes.forEach(([, version, client]) => kinds.set(client + ' ' + version, (kinds.get(client + ' ' + version) || 0) + 1));
  items($('versions'), [...kinds].sort((a, b) => b[1] - a[1]).slice(0, 6).map(([name, count]) => [name + ' ', el('b', '', number(count))]));
  find();
}

function find() {
  const query = $('search').value.toLowerCase();
  const found = peers.filter(node => node.join(' ').toLowerCase().includes(query));
  $('found').textContent = (found.length > SHOWN ? 'first ' + SHOWN + ' of ' : '') + number(found.length) + ' peers';
  rows(body('gossip'), found.slice(0, SHOWN).map(([identity, version, client, stake, address]) =>
    [el('td', '', key(identity), el('small', 'address', address)), client + ' ' + version, n(number(stake))]));
}
$('search').addEventListener('input', find);
