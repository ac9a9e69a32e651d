// Subscribes to the server's events while the page is visible.
import { $, parse, repaint } from './dom.js';
import * as slots from './slots.js';
import * as charts from './charts.js';
import * as panels from './panels.js';
import * as clients from './clients.js';
import * as fleet from './fleet.js';
import * as gaps from './gaps.js';
import * as resources from './resources.js';

// The server sends at least the topic `process` every two seconds.
const SILENCE_MS = 15000;
let about;

const topics = {
  about: it => {
    // The program has restarted or finished its start-up, so the panels may no longer apply.
    if (about && about.sinceMs !== it.sinceMs) location.reload();
    panels.about(about = it);
  },
  ready: panels.ready,
  startup: panels.startup,
  gaps: it => { gaps.update(it); slots.setGaps(it.recent); },
  subscribers: clients.subscribers,
  clients: clients.proxyClients,
  chain: panels.chain,
  history: charts.update,
  parts: it => { panels.parts(it); gaps.parts(it); },
  slots: it => { slots.update(it); panels.slots(); },
  traffic: panels.traffic,
  process: it => { panels.uptime(it); if (about?.program !== 'aggregate') resources.process(it); },
  disk: resources.disk,
  transactions: panels.transactions,
  routes: panels.routes,
  gossip: it => { slots.setPeers(it); panels.gossip(it); },
  nodes: fleet.nodes,
  node: it => {
    live(it.name + (it.live ? ', live' : ', down'));
    panels.offline(it.live ? '' : it.name + ' has not reported since ' + new Date(it.sinceMs).toLocaleString());
  },
};

let source, silenceTimer;
const live = text => { if ($('live').textContent !== text) $('live').textContent = text; };

// A frozen process or a broken network path leaves the connection open, and raises no error.
function restartSilenceTimer() {
  clearTimeout(silenceTimer);
  silenceTimer = setTimeout(() => {
    if (document.hidden || panels.isOffline()) return;
    live('no updates');
    panels.offline(`No update from the server for ${SILENCE_MS / 1000} s; reconnecting`);
    source.close();
    listen();
  }, SILENCE_MS);
}

function listen() {
  source = new EventSource('events' + location.search);
  source.onopen = () => { live('live'); panels.offline(''); restartSilenceTimer(); };
  source.onerror = ({ target }) => {
    live('disconnected');
    panels.offline('No connection to the server; retrying');
    // Browsers give up after an error status, such as a reverse proxy's 502.
    if (target.readyState === EventSource.CLOSED) setTimeout(() => source === target && !document.hidden && listen(), 3000);
  };
  for (const topic in topics) source.addEventListener(topic, event => { restartSilenceTimer(); topics[topic](parse(event.data)); });
}

document.addEventListener('visibilitychange', () => {
  source.close();
  if (!document.hidden) listen();
});
$('back').hidden = !location.search;

const themes = ['auto', 'light', 'dark'], root = document.documentElement;
function paint(theme) {
  root.dataset.theme = theme;
  $('theme').textContent = 'theme: ' + theme;
  repaint();
  slots.draw();
  charts.repaint();
}
$('theme').addEventListener('click', () => {
  const next = themes[(themes.indexOf(root.dataset.theme) + 1) % themes.length];
  localStorage.setItem('theme', next);
  paint(next);
});
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => paint(root.dataset.theme));
paint(themes.includes(localStorage.getItem('theme')) ? localStorage.getItem('theme') : 'auto');
listen();
