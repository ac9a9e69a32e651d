// What has been lost: a panel of the totals and the most recent gaps, and an alert for a new gap.
import { $, duration, el, items, n, number, plural, rows } from './dom.js';
import { headline, setAlerts, title } from './panels.js';

// Losses that a component counts without their ranges: its name, the counter, the unit and the description.
const OTHER_LOSSES = [['nats', 'lost_slots', 'slot', 'never published'], ['ledger', 'blocks_lost', 'damaged block', 'could not be fetched again']];
// As long as the Finality row reports a gap.
const ALERT_SECONDS = 60;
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
  // A gap without an age is from an earlier run.
  const age = gap => gap.ageSeconds ?? Number.MAX_SAFE_INTEGER;
  const isNew = gaps.recent.some(gap => gap.scope === 'chain' && age(gap) < ALERT_SECONDS), total = `${plural(gaps.gaps, 'gap')}, ${plural(gaps.slots, 'slot')}`;
  headline('Slots in gaps', number(gaps.slots), isNew);
  setAlerts('losses', [
    isNew && !components.some(part => part.name === 'Finality' && part.now) && { name: 'finalized chain', state: 'loss', why: total },
    gaps.error && { name: 'ledger', state: 'error', why: gaps.error },
  ].filter(Boolean));
  const losses = [gaps.gaps && 'Finalized chain: ' + total, gaps.streamGaps && 'Streams: ' + plural(gaps.streamGaps, 'gap'),
    ...OTHER_LOSSES.map(([name, counter, unit, description]) => {
      const count = components.find(part => part.name === name)?.figures?.[counter];
      return count && `${title(name)}: ${plural(count, unit)} ${description}`;
    })].filter(Boolean);
  items($('losses'), losses);
  $('gaps').hidden = !losses.length;
  rows($('gaps').querySelector('tbody'), gaps.recent.toSorted((a, b) => age(a) - age(b)).map(gap => [
    el('td', 'lost', gap.first_slot === gap.last_slot ? gap.first_slot : `${gap.first_slot} to ${gap.last_slot}`),
    gap.scope === 'chain' ? 'all outputs' : 'a stream', gap.description.replace(/^.*?: /, ''),
    n(gap.ageSeconds === undefined ? 'earlier run' : duration(gap.ageSeconds) + ' ago'),
  ]));
}
