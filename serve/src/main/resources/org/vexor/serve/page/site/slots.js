// Four strips, a column for each slot: what came, what was rebuilt, what is missing, and whether it is final.
import { $, colour, el, key, n, number, rows, show } from './dom.js';

const SHOWN = 64, WINDOW = 4, FILLING = 0, COMPLETE = 1;
const canvas = $('strips');
let slots = new Map(), leaders = new Map(), clients = new Map(), newest = -1, last = -1, chosen = -1, pace = [];

export const state = () => ({ newest, last });

export function take(now) {
  show('slots');
  slots = new Map(now.slots.map(each => [each[0], each]));
  leaders = new Map(now.leaders);
  last = now.final;
  newest = now.slots.length ? now.slots.at(-1)[0] : -1;
  pace.push([performance.now(), newest]);
  if (pace.length > 40) pace.shift();
  draw();
  tell();
  lead();
}

export function know(nodes) { clients = new Map(nodes.map(node => [node[0], node[2] + ' ' + node[1]])); }

const leader = slot => leaders.get(slot - slot % WINDOW);

function draw() {
  const wide = canvas.clientWidth, high = canvas.clientHeight, ratio = devicePixelRatio || 1;
  if (!wide) return;
  if (canvas.width !== Math.round(wide * ratio) || canvas.height !== Math.round(high * ratio)) {
    canvas.width = Math.round(wide * ratio);
    canvas.height = Math.round(high * ratio);
  }
  const pen = canvas.getContext('2d'), step = wide / SHOWN, row = high / 4, gap = step > 6 ? 2 : 1;
  const ink = ['--received', '--recovered', '--missing', '--final', '--line', '--ink'].map(colour);
  pen.setTransform(ratio, 0, 0, ratio, 0, 0);
  pen.clearRect(0, 0, wide, high);
  for (let i = 0; i < SHOWN; i++) {
    const number = newest - SHOWN + 1 + i, slot = slots.get(number), x = i * step, room = row - 6;
    pen.fillStyle = ink[4];
    for (let strip = 0; strip < 4; strip++) pen.fillRect(x, (strip + 1) * row - 3, step - gap, 1);
    if (!slot) continue;
    const all = Math.max(1, slot[1] + slot[2] + slot[3]);
    for (let strip = 0; strip < 3; strip++) {
      const part = slot[strip + 1];
      if (!part) continue;
      const tall = Math.max(3, room * part / all);
      pen.fillStyle = ink[strip];
      pen.fillRect(x, (strip + 1) * row - 3 - tall, step - gap, tall);
    }
    if (slot[4] === COMPLETE && number <= last) {
      pen.fillStyle = ink[3];
      pen.fillRect(x, 3 * row + 3, step - gap, room);
    }
    if (number === chosen) {
      pen.strokeStyle = ink[5];
      pen.strokeRect(x - .5, .5, step - gap + 1, high - 1);
    }
  }
}

function words(number_) {
  const slot = slots.get(number_), who = leader(number_), by = who ? ', led by ' + (clients.get(who) || '') + ' ' + who.slice(0, 8) : '';
  if (!slot) return 'slot ' + number(number_) + by + ': no shreds received';
  const [, received, recovered, missing, state, ms] = slot;
  const how = state === COMPLETE ? 'complete after ' + ms + ' ms' + (number_ <= last ? ', finalized' : ', not finalized') : state === FILLING ? 'incomplete' : 'abandoned';
  return `slot ${number(number_)}${by}: ${received} received, ${recovered} recovered, ${missing} missing; ${how}`;
}

function tell() {
  const at = chosen > newest - SHOWN ? chosen : newest - 1;
  if (newest >= 0) $('slot').textContent = words(at);
}

function choose(slot) {
  chosen = Math.min(newest, Math.max(newest - SHOWN + 1, slot));
  canvas.setAttribute('aria-valuemin', newest - SHOWN + 1);
  canvas.setAttribute('aria-valuemax', newest);
  canvas.setAttribute('aria-valuenow', chosen);
  canvas.setAttribute('aria-valuetext', words(chosen));
  draw();
  tell();
}

const moves = { ArrowLeft: -1, ArrowDown: -1, ArrowRight: 1, ArrowUp: 1, PageDown: -WINDOW, PageUp: WINDOW, Home: -1e9, End: 1e9 };
canvas.addEventListener('keydown', event => {
  if (event.key === 'Escape') { chosen = -1; draw(); tell(); }
  if (!(event.key in moves)) return;
  event.preventDefault();
  choose((chosen < 0 ? newest : chosen) + moves[event.key]);
});
canvas.addEventListener('pointermove', event => choose(newest - SHOWN + 1 + Math.floor(event.offsetX / canvas.clientWidth * SHOWN)));
canvas.addEventListener('pointerleave', () => { chosen = -1; draw(); tell(); });
new ResizeObserver(draw).observe(canvas);
export { draw };

// A slot's time, as the last ones were.
function slotMs() {
  const [from, to] = [pace[0], pace.at(-1)];
  return to[1] > from[1] ? (to[0] - from[0]) / (to[1] - from[1]) : 400;
}

function lead() {
  const who = leader(newest);
  if (!who) return;
  show('leaders');
  const client = clients.get(who);
  $('leader').replaceChildren(key(who), ' ' + (client || '') + ', slot ' + (newest % WINDOW + 1) + ' of ' + WINDOW);
  const ahead = [...leaders].filter(([slot]) => slot > newest).slice(0, 5);
  rows($('leaders').querySelector('tbody'), ahead.map(([slot, next]) =>
    ['in ' + Math.max(1, Math.round((slot - newest) * slotMs() / 1000)) + ' s', key(next), clients.get(next) || '']));
}
