// What has been lost: the totals, and the most recent gaps.
import { duration, el, items, n, number, rows, show } from './dom.js';
import { headline } from './panels.js';

// Losses that a component counts without their ranges: its name, the counter and the label.
const OTHER_LOSSES = [['nats', 'lost_slots', 'slots missing from NATS'], ['ledger', 'blocks_lost', 'damaged blocks lost from the ledger']];
let gaps, components = [];

export function update(now) {
  gaps = now;
  render();
}

export function parts(list) {
  components = list;
  if (gaps) render();
}

function render() {
  show('delivery');
  const panel = show('gaps'), total = (label, count) => [label + ' ', el('b', count ? 'lost' : '', number(count))];
  headline('Slots in gaps', number(gaps.slots));
  const others = OTHER_LOSSES.map(([name, counter, label]) => [label, components.find(part => part.name === name)?.figures?.[counter]]);
  items(panel.querySelector('ul'), [
    total('in the finalized chain', gaps.gaps), total('slots in them', gaps.slots), total('in streams', gaps.streamGaps),
    ...others.filter(([, count]) => count).map(each => total(...each)), ...gaps.error ? [el('span', 'lost', gaps.error)] : [],
  ]);
  // A gap without an age is from an earlier run.
  const age = gap => gap.ageSeconds ?? Number.MAX_SAFE_INTEGER;
  rows(panel.querySelector('tbody'), gaps.recent.toSorted((a, b) => age(a) - age(b)).map(gap => [
    el('td', '', gap.first_slot === gap.last_slot ? gap.first_slot : `${gap.first_slot} to ${gap.last_slot}`),
    gap.scope === 'chain' ? 'all outputs' : 'a stream', gap.description.replace(/^.*?: /, ''),
    n(gap.ageSeconds === undefined ? 'earlier run' : duration(gap.ageSeconds) + ' ago'),
  ]));
}
