// One function for each topic of the event stream.
import { $, brief, el, items, key, n, number, rows, show, th } from './dom.js';
import { state } from './slots.js';

const SHOWN = 50;
const OUTCOMES = new Map([['kept', 'accepted'], ['kept before', 'duplicate'], ['of complete slots', 'late']]);
// Their packet rates cover other periods than the headline's, so only the details show them.
const WITH_RATES = new Set(['AF_XDP', 'io_uring', 'UDP', 'TVU']);
const TUNNEL_FIGURES = [
  ['http_version', 'HTTP version', value => [undefined, '1.1', '2', '3'][value]], ['echo_us', 'Round-trip time', us => (us / 1000).toFixed(1) + ' ms'],
  ['peers_direct_now', 'Leaders reached directly', number], ['peers_tunnel_now', 'Leaders through the proxy', number], ['peers_unreached_now', 'Leaders unreachable', number],
];
const body = id => $(id).querySelector('tbody');
const headlines = new Map();

// Sets one of the large numbers at the top.
export function headline(name, value) {
  if (headlines.get(name) === value) return;
  if (!headlines.has(name)) {
    const cell = el('dd');
    $('headline').append(el('div', '', el('dt', '', name), cell));
    headlines.set(name, undefined);
    cell.id = 'headline-' + name.replaceAll(' ', '-');
  }
  headlines.set(name, value);
  $('headline-' + name.replaceAll(' ', '-')).textContent = value;
}

export function slots() {
  const { newest, last } = state();
  if (newest < 0) return;
  headline('Slot', number(newest));
  if (last >= 0) headline('Finality lag (slots)', number(Math.max(0, newest - last)));
}

let startedMs, position = {}, components = [], outage = '';

export function about(it) {
  $('program').textContent = [it.program, it.name, it.version].filter(Boolean).join(' ');
  startedMs = it.sinceMs;
  facts();
}

export function chain(it) {
  position = it;
  if (it.subscribers !== undefined) headline('Subscribers', number(it.subscribers));
  facts();
}

function facts() {
  if (!startedMs || outage) return;
  const minutes = Math.max(0, Math.floor((Date.now() - startedMs) / 60000)), hours = Math.floor(minutes / 60);
  const { identity, cluster, shredVersion, epoch, epochPercent } = position;
  items($('facts'), [
    ['Identity', identity], ['Cluster', cluster], ['Shred version', shredVersion],
    ['Epoch', epoch !== undefined && `${epoch} (${epochPercent} %)`],
    ['Uptime', hours >= 24 ? `${Math.floor(hours / 24)} d ${hours % 24} h` : hours ? `${hours} h ${minutes % 60} min` : `${minutes} min`],
  ].filter(([, value]) => value).map(([name, value]) => [name + ' ', el('b', '', value)]));
}
setInterval(facts, 10000);

// Stale data must not look healthy.
export function offline(why) {
  outage = why;
  $('panels').classList.toggle('stale', Boolean(why));
  alerts();
}

const title = name => name === 'io_uring' ? name : name[0].toUpperCase() + name.slice(1);

function alert({ node, name, state, why, action }) {
  return [el('span', 'badge', state === 'ready' ? 'notice' : state), ' ', el('b', '', [node, name && title(name)].filter(Boolean).join(' / ')), ' ', why,
    action ? el('small', '', 'Fix: ' + action) : ''];
}

let nodeAlerts = [];
function alerts() {
  const all = (outage ? [{ state: 'offline', why: outage }] : [...components.filter(part => part.now), ...nodeAlerts]).map(alert);
  $('needs').classList.toggle('now', all.length > 0);
  items($('needs-list'), all.length ? all : ['None']);
  document.title = (all.length ? '(' + all.length + ') ' : '') + 'Vexor ' + $('program').textContent;
}

export function parts(list) {
  components = list;
  alerts();
  items(show('parts').querySelector('ul'), list.map(part => [el('b', '', title(part.name)), ' ', el('span', part.state, part.state),
    el('small', '', (WITH_RATES.has(part.name) || part.state !== 'ready') && part.why || part.measured || part.why)]));
  rows(body('parts'), list.map(part => [th(title(part.name)), part.measured, el('td', '', part.why, el('small', '', part.action))]));
  const sources = list.filter(part => part.name.startsWith('source '));
  $('sources').hidden = !sources.length;
  rows(body('sources'), sources.map(part => [th(part.name.slice('source '.length)), el('td', part.state, part.state), part.measured]));
  const tunnels = list.filter(part => /masque|routes/i.test(part.name));
  if (tunnels.length) {
    show('routes');
    const figures = Object.assign({}, ...tunnels.map(part => part.figures));
    rows(body('tunnels'), [
      ...tunnels.map(part => [th(title(part.name)), el('td', '', el('span', part.state, part.state), el('small', '', part.name === 'routes' ? part.measured.split('; ').slice(1).join('\n') : part.why))]),
      ...TUNNEL_FIGURES.filter(([name]) => name in figures).map(([name, label, format]) => [th(label), format(figures[name]) ?? 'none']),
    ]);
  }
}

export function traffic(now) {
  show('traffic');
  rows(body('by'), Object.entries(now.by || {}).map(([name, value]) => [th(name), value]));
  const counts = of => Object.entries(of).sort((a, b) => b[1] - a[1]).map(([name, value]) => [th(OUTCOMES.get(name) || name.replaceAll('_', ' ')), n(number(value))]);
  rows(body('became'), counts(now.became));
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

export function nodes(list) {
  show('nodes');
  $('parts').hidden = true;
  nodeAlerts = list.filter(node => node.live).flatMap(node => node.alerts.map(each => ({ ...each, node: node.name })));
  alerts();
  headline('Nodes', number(list.length));
  headline('With alerts', number(list.filter(node => node.needs || !node.live).length));
  rows(body('nodes'), list.map(node => {
    const link = el('a', '', node.name);
    link.href = '?node=' + encodeURIComponent(node.name);
    const degraded = node.alerts.filter(each => each.state !== 'ready').map(each => title(each.name));
    const [state, detail] = !node.live ? ['down', 'since ' + new Date(node.sinceMs).toLocaleTimeString()] : degraded.length ? ['degraded', degraded.join(', ')] : ['ready', ''];
    return [el('td', '', link, el('small', '', node.program === 'run' ? '' : node.program)), el('td', '', el('span', state === 'down' ? 'lost' : state, state), el('small', '', detail)),
      node.version, node.backend, n(node.slot < 0 ? '' : number(node.slot)), n(node.final < 0 ? '' : number(node.final)), n(brief(node.inPerSecond)), n(brief(node.dropped))];
  }));
}
