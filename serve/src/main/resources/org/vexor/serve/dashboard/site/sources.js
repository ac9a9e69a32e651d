// The comparison of a node's shred sources, with the winner first.
import { $, el, n, rows } from './dom.js';

// Every node with a `--source` lists these two, even if it does not use them.
export const isBuiltIn = name => name === 'turbine' || name === 'repair';
let sources = [], components = [];

export function update(list) {
  sources = list;
  draw();
}

export function parts(list) {
  components = list;
  draw();
}

function draw() {
  const state = source => components.find(part => part.name === 'source ' + source.name)?.state ?? 'ready';
  const shown = sources.filter(source => source.shreds || !isBuiltIn(source.name) || state(source) !== 'ready')
    .toSorted((a, b) => (b.firstPercent ?? -1) - (a.firstPercent ?? -1));
  const percent = (value = 0) => n(value.toFixed(1) + ' %');
  $('sources').hidden = !shown.length;
  rows($('sources').querySelector('tbody'), shown.map((source, at) => [
    el('td', '', source.name, ' ', state(source) !== 'ready' ? el('span', state(source), state(source)) : !at && source.firstPercent ? el('span', 'badge ready', 'first') : ''),
    percent(source.firstPercent), percent(source.deliveredPercent), n(source.p50), n(source.p99)]));
}
