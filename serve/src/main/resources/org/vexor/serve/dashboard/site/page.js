// Subscribes to the server's events while the page is visible.
import { $, repaint } from './dom.js';
import * as slots from './slots.js';
import * as charts from './charts.js';
import * as panels from './panels.js';
import * as resources from './resources.js';

const topics = {
  about: panels.about,
  chain: panels.chain,
  history: charts.update,
  parts: panels.parts,
  slots: it => { slots.update(it); panels.slots(); },
  traffic: panels.traffic,
  process: resources.process,
  disk: resources.disk,
  transactions: panels.transactions,
  routes: panels.routes,
  gossip: it => { slots.setPeers(it); panels.gossip(it); },
  nodes: panels.nodes,
  node: it => {
    live(it.name + (it.live ? ', live' : ', down'));
    panels.offline(it.live ? '' : it.name + ' has not reported since ' + new Date(it.sinceMs).toLocaleString());
  },
};

let source;
const live = text => { if ($('live').textContent !== text) $('live').textContent = text; };

function listen() {
  source = new EventSource('events' + location.search);
  source.onopen = () => { live('live'); panels.offline(''); };
  source.onerror = ({ target }) => {
    live('disconnected');
    panels.offline('No connection to the server; retrying');
    // Browsers give up after an error status, such as a reverse proxy's 502.
    if (target.readyState === EventSource.CLOSED) setTimeout(() => source === target && !document.hidden && listen(), 3000);
  };
  for (const topic in topics) source.addEventListener(topic, event => topics[topic](JSON.parse(event.data)));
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
