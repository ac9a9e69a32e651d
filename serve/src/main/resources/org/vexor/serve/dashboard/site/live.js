// Whether a page's data is current. While it is not, every page has the same banner, and is dimmed.
import { $, duration, el } from './dom.js';

let updatedMs, outage, title = document.title;

export function live() {
  updatedMs = Date.now();
  outage = undefined;
  render();
}

// `sinceMs` is the time of the last update, if the page has had one.
export function stale(reason, sinceMs = outage ? outage.sinceMs : updatedMs) {
  outage = { reason, sinceMs };
  render();
}

export function setTitle(text) {
  title = text;
  render();
}

const setText = (element, text) => { if (element.textContent !== text) element.textContent = text; };
const reason = el('span'), age = el('span');
// A screen reader announces only the reason, since the age changes every second.
reason.role = 'alert';
$('stale').append(el('span', 'badge', 'stale'), ' ', reason, ' ', age);

function render() {
  const { sinceMs } = outage ?? {};
  document.body.toggleAttribute('data-stale', Boolean(outage));
  setText($('live'), outage ? 'stale' : updatedMs ? 'live' : 'connecting');
  setText(reason, outage ? outage.reason + '.' : '');
  setText(age, sinceMs ? `No update for ${duration(Math.max(0, Date.now() - sinceMs) / 1000)}, since ${new Date(sinceMs).toLocaleString()}.` : '');
  document.title = (outage ? '(stale) ' : '') + title;
}
setInterval(render, 1000);
