// What has been lost: the totals as alerts, and a panel of the most recent gaps.
import { $, duration, el, n, number, plural, rows } from './dom.js';
import { headline, setAlerts } from './panels.js';

// Losses that a component counts without their ranges: its name, the counter, the unit and the description.
const OTHER_LOSSES = [['nats', 'lost_slots', 'slot', 'never published'], ['ledger', 'blocks_lost', 'damaged block', 'could not be fetched again']];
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
  headline('Slots in gaps', number(gaps.slots), gaps.slots > 0);
  setAlerts('losses', [
    ['finalized chain', gaps.gaps && `${plural(gaps.gaps, 'gap')}, ${plural(gaps.slots, 'slot')}`],
    ['streams', gaps.streamGaps && plural(gaps.streamGaps, 'gap')],
    ...OTHER_LOSSES.map(([name, counter, unit, description]) => {
      const count = components.find(part => part.name === name)?.figures?.[counter];
      return [name, count && `${plural(count, unit)} ${description}`];
    }),
    ['ledger', gaps.error, 'error'],
  ].filter(([, why]) => why).map(([name, why, state = 'loss']) => ({ name, why, state })));
  $('gaps').hidden = !gaps.recent.length;
  // A gap without an age is from an earlier run.
  const age = gap => gap.ageSeconds ?? Number.MAX_SAFE_INTEGER;
  rows($('gaps').querySelector('tbody'), gaps.recent.toSorted((a, b) => age(a) - age(b)).map(gap => [
    el('td', 'lost', gap.first_slot === gap.last_slot ? gap.first_slot : `${gap.first_slot} to ${gap.last_slot}`),
    gap.scope === 'chain' ? 'all outputs' : 'a stream', gap.description.replace(/^.*?: /, ''),
    n(gap.ageSeconds === undefined ? 'earlier run' : duration(gap.ageSeconds) + ' ago'),
  ]));
}
