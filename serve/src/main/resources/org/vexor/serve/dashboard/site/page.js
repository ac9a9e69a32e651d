// Subscribes to the server's events while the page is visible.
import { $, parse, repaint, storedTheme, THEMES, withStorage } from './dom.js';
import { live, stale } from './live.js';
import * as slots from './slots.js';
import * as charts from './charts.js';
import * as panels from './panels.js';
import * as clients from './clients.js';
import * as fleet from './fleet.js';
import * as gaps from './gaps.js';
import * as resources from './resources.js';
import * as sources from './sources.js';

// The server sends at least the topic `process` every two seconds.
const SILENCE_MS = 15000, RETRY_MS = 1000;
// At an aggregator, `node` is the state of the connection of the node that the page shows.
let about, node, source, timer, isFirstEvent;

const topics = {
  about: it => {
    // The program has restarted or finished its start-up, so the panels may no longer apply.
    if (about && about.sinceMs !== it.sinceMs) location.reload();
    panels.about(about = it, node);
  },
  ready: panels.ready,
  startup: panels.startup,
  gaps: it => { gaps.update(it); slots.setGaps(it.recent); },
  subscribers: clients.subscribers,
  clients: clients.proxyClients,
  chain: panels.chain,
  history: charts.update,
  parts: it => { panels.parts(it); gaps.parts(it); sources.parts(it); },
  sources: sources.update,
  slots: it => { slots.update(it); panels.slots(); },
  traffic: panels.traffic,
  process: it => { panels.uptime(it); if (about?.program !== 'aggregate') resources.process(it); },
  disk: resources.disk,
  transactions: panels.transactions,
  routes: panels.routes,
  gossip: it => { slots.setPeers(it); panels.gossip(it); },
  nodes: fleet.nodes,
  node: it => {
    // The node has stopped while the page was disconnected, so some panels are older than its last report.
    if (isFirstEvent && node?.live && !it.live) location.reload();
    panels.about(about, node = it);
  },
};

function reconnectAfter(ms, reason) {
  clearTimeout(timer);
  timer = setTimeout(() => {
    if (reason) stale(reason);
    listen();
  }, ms);
}

function onEvent({ type, data }) {
  topics[type](parse(data));
  isFirstEvent = false;
  const isLive = !node || node.live;
  if (isLive) live();
  else if (node.unknown) stale('The aggregator knows no node named ' + node.name);
  else stale(`Node ${node.name} does not report to the aggregator`, node.sinceMs);
  // A frozen process or a broken network path leaves the connection open, and raises no error.
  reconnectAfter(node?.unknown ? RETRY_MS : SILENCE_MS, isLive && 'The server does not respond');
}

function listen() {
  source?.close();
  clearTimeout(timer);
  if (document.hidden) return;
  source = new EventSource('events' + location.search);
  isFirstEvent = true;
  reconnectAfter(SILENCE_MS, 'The server does not respond');
  // Leaving the page raises an error too, which the delay hides.
  source.onerror = () => reconnectAfter(RETRY_MS, 'No connection to the server');
  for (const topic in topics) source.addEventListener(topic, onEvent);
}

document.addEventListener('visibilitychange', listen);
$('back').hidden = !location.search;

const root = document.documentElement;
function paint(theme) {
  root.dataset.theme = theme;
  $('theme').textContent = 'theme: ' + theme;
  repaint();
  slots.draw();
  charts.repaint();
}
$('theme').addEventListener('click', () => {
  const next = THEMES[(THEMES.indexOf(root.dataset.theme) + 1) % THEMES.length];
  withStorage(storage => storage.setItem('theme', next));
  paint(next);
});
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => paint(root.dataset.theme));
paint(storedTheme());
listen();
