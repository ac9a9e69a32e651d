// One column per slot, in four rows: received, recovered and missing shreds, and the outcome.
import { $, colour, el, key, n, number, rows, show } from './dom.js';

const SHOWN = 64, WINDOW = 4, FILLING = 0, COMPLETE = 1;
const canvas = $('strips');
let slots = new Map(), leaders = new Map(), clients = new Map(), newest = -1, last = -1, selected = -1, samples = [];
let skipped = new Set(), gaps = [], staleSeconds = 0;

export const state = () => ({ newest, last, staleSeconds });

export function update(now) {
  show('slots');
  slots = new Map(now.slots.map(each => [each[0], each]));
  leaders = new Map(now.leaders);
  skipped = new Set(now.skipped);
  staleSeconds = now.staleSeconds || 0;
  last = now.final;
  newest = now.slots.length ? now.slots.at(-1)[0] : -1;
  if (staleSeconds) samples = [];
  samples.push([performance.now(), newest]);
  if (samples.length > 40) samples.shift();
  draw();
  showDetails();
  showLeaders();
}

export function setPeers(nodes) { clients = new Map(nodes.map(node => [node[0], node[2] + ' ' + node[1]])); }

export function setGaps(recent) {
  gaps = recent.filter(gap => gap.scope === 'chain');
  draw();
}

// Returns 'in a gap', 'finalized', 'aborted' or 'skipped', or '' if the outcome is not known.
function outcome(slot) {
  if (gaps.some(gap => gap.first_slot <= slot && slot <= gap.last_slot)) return 'in a gap';
  const known = slots.get(slot);
  if (!known) return skipped.has(slot) ? 'skipped' : '';
  return known[6] === 'finalized' && known[4] !== COMPLETE ? '' : known[6];
}

// Each outcome has its own shape as well as its own colour, as in the legend.
function drawOutcome(context, name, x, y, width, height) {
  if (name === 'finalized') {
    context.fillStyle = colour('--final');
    context.fillRect(x, y, width, height);
  } else if (name === 'aborted') {
    context.fillStyle = colour('--recovered');
    context.fill(new Path2D(`M${x} ${y + height}h${width}l${-width / 2} ${-height}z`));
  } else if (name === 'skipped') {
    context.strokeStyle = colour('--dim');
    context.strokeRect(x + .5, y + .5, width - 1, height - 1);
  } else if (name === 'in a gap') {
    context.fillStyle = colour('--missing');
    context.fillRect(x, y + height / 3, width, height / 3);
  }
}

const leader = slot => leaders.get(slot - slot % WINDOW);

function draw() {
  const width = canvas.clientWidth, height = canvas.clientHeight, ratio = devicePixelRatio || 1;
  if (!width) return;
  if (canvas.width !== Math.round(width * ratio) || canvas.height !== Math.round(height * ratio)) {
    canvas.width = Math.round(width * ratio);
    canvas.height = Math.round(height * ratio);
  }
  const context = canvas.getContext('2d'), step = width / SHOWN, row = height / 4, gap = step > 6 ? 2 : 1;
  const colours = ['--received', '--recovered', '--missing', '--line', '--ink'].map(colour);
  context.setTransform(ratio, 0, 0, ratio, 0, 0);
  context.clearRect(0, 0, width, height);
  for (let i = 0; i < SHOWN; i++) {
    const number = newest - SHOWN + 1 + i, slot = slots.get(number), x = i * step, maxHeight = row - 6;
    context.fillStyle = colours[3];
    for (let strip = 0; strip < 4; strip++) context.fillRect(x, (strip + 1) * row - 3, step - gap, 1);
    drawOutcome(context, outcome(number), x, 3 * row + 3, step - gap, maxHeight);
    if (selected >= 0 && number === selected) {
      context.strokeStyle = colours[4];
      context.strokeRect(x - .5, .5, step - gap + 1, height - 1);
    }
    if (!slot) continue;
    const all = Math.max(1, slot[1] + slot[2] + slot[3]);
    for (let strip = 0; strip < 3; strip++) {
      const part = slot[strip + 1];
      if (!part) continue;
      const barHeight = Math.max(3, maxHeight * part / all);
      context.fillStyle = colours[strip];
      context.fillRect(x, (strip + 1) * row - 3 - barHeight, step - gap, barHeight);
    }
  }
}

function describe(number_) {
  const slot = slots.get(number_), identity = leader(number_), by = identity ? ', leader ' + (clients.get(identity) || '') + ' ' + identity.slice(0, 8) : '';
  const fate = outcome(number_);
  if (!slot) return 'slot ' + number(number_) + by + ': no shreds received' + (fate ? '; ' + fate : '');
  const [, received, recovered, missing, state, ms] = slot;
  const progress = state === COMPLETE ? 'complete after ' + ms + ' ms' : state === FILLING ? 'incomplete' : 'abandoned';
  const summary = progress + (fate ? ', ' + fate : state === COMPLETE && number_ > last ? ', not finalized' : '');
  return `slot ${number(number_)}${by}: ${received} received, ${recovered} recovered, ${missing} missing; ${summary}`;
}

function showDetails() {
  const at = selected >= 0 ? selected : Math.max(0, newest - 1);
  // A selected slot that has left the strips keeps its last description.
  if (newest < 0 || at <= newest - SHOWN) return;
  $('slot').textContent = describe(at);
  // A screen reader would announce every new slot of a strip that has the focus.
  if (selected < 0 && document.activeElement === canvas) return;
  Object.assign(canvas, { ariaValueMin: Math.max(0, newest - SHOWN + 1), ariaValueMax: newest, ariaValueNow: at, ariaValueText: describe(at) });
}

function select(slot) {
  selected = Math.min(newest, Math.max(0, newest - SHOWN + 1, slot));
  draw();
  showDetails();
}

function deselect() {
  selected = -1;
  draw();
  showDetails();
}

const moves = { ArrowLeft: -1, ArrowDown: -1, ArrowRight: 1, ArrowUp: 1, PageDown: -WINDOW, PageUp: WINDOW, Home: -1e9, End: 1e9 };
canvas.addEventListener('keydown', event => {
  if (event.key === 'Escape') deselect();
  if (!(event.key in moves)) return;
  event.preventDefault();
  select((selected < 0 ? newest : selected) + moves[event.key]);
});
// A click or a tap focuses the strips, which keeps the selection.
const selectAt = event => select(newest - SHOWN + 1 + Math.floor(event.offsetX / canvas.clientWidth * SHOWN));
canvas.addEventListener('click', selectAt);
canvas.addEventListener('pointermove', event => document.activeElement === canvas || selectAt(event));
canvas.addEventListener('pointerleave', () => document.activeElement === canvas || deselect());
canvas.addEventListener('blur', deselect);
new ResizeObserver(draw).observe(canvas);
export { draw };

// The mean duration of recent slots.
function slotMs() {
  const [from, to] = [samples[0], samples.at(-1)];
  return to[1] > from[1] ? (to[0] - from[0]) / (to[1] - from[1]) : 400;
}

function showLeaders() {
  const identity = leader(newest);
  if (!identity) return;
  show('leaders');
  const client = clients.get(identity);
  $('leader').replaceChildren(key(identity), ' ', el('small', 'dim', `${client ? client + ', ' : ''}slot ${newest % WINDOW + 1} of ${WINDOW}`));
  const ahead = [...leaders].filter(([slot]) => slot > newest).slice(0, 5);
  rows($('leaders').querySelector('tbody'), ahead.map(([slot, next]) =>
    [staleSeconds ? 'slot ' + number(slot) : 'in ' + Math.max(1, Math.round((slot - newest) * slotMs() / 1000)) + ' s', key(next), clients.get(next) || '']));
}
