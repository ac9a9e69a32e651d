// Tests the dashboard's sources in headless Chromium against scripted events, at a desktop's and a phone's width.
//
//   node packaging/dashboard-test.mjs
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { isDeepStrictEqual } from 'node:util';
import { close, errors, evaluate, open } from './chromium.mjs';

const SITE = new URL('../serve/src/main/resources/org/vexor/serve/dashboard/site', import.meta.url).pathname;
const TYPES = { html: 'text/html', css: 'text/css', js: 'text/javascript' };

const part = (name, state = 'ready', why = '') => ({ name, state, why, measured: '', action: '', now: state === 'degraded' });
const healthy = {
  parts: [part('AF_XDP', 'off'), part('UDP'), part('TVU'), part('ledger')],
  ready: { reason: '' },
  gaps: { gaps: 0, slots: 0, streamGaps: 0, error: '', recent: [] },
  process: { cpuPercent: 1, cores: 2, heapBytes: 1, maxHeapBytes: 2, threads: [['main', 1]] },
};
const longName = 'x'.repeat(200), waitReason = 'waiting for the RPC node: Connection refused';
const node = (name, fields) => ({ name, live: true, program: 'run', version: '1', alerts: [], slot: 1, final: 1, gapSlots: 0, inPerSecond: 0, dropped: 0, ...fields });

// These run in the page.
const HELPERS = `
  const visible = selector => [...document.querySelectorAll(selector)].filter(each => each.checkVisibility());
  const texts = selector => visible(selector).map(each => each.innerText.trim());
  const isRed = selector => { const [red, green] = getComputedStyle(visible(selector)[0]).color.match(/\\d+/g); return red > 1.5 * green; };`;

// Each test has the topics that the server sends, a function that reads the page, and its expected result.
const TESTS = {
  'a healthy node collapses its components': [healthy,
    () => [texts('#needs li'), texts('#parts td'), texts('#parts summary'), texts('#gaps'), isRed('#headline-Slots-in-gaps')],
    [['None'], [], ['3 ready, 1 unused backend'], [], false]],
  'a gap is an alert, is red, and is on the first screen': [
    { ...healthy, gaps: { ...healthy.gaps, gaps: 1, slots: 8, recent: [{ first_slot: 1, last_slot: 8, scope: 'chain', description: 'gap: too old' }] } },
    () => [texts('#needs li'), isRed('#headline-Slots-in-gaps'), visible('#gaps')[0].getBoundingClientRect().bottom < innerHeight],
    [['loss Finalized chain 1 gap, 8 slots'], true, true]],
  'the losses of outputs are alerts': [
    { ...healthy, gaps: { ...healthy.gaps, streamGaps: 2 }, parts: [{ ...part('nats'), figures: { lost_slots: 3 } }, { ...part('ledger'), figures: { blocks_lost: 1 } }] },
    () => texts('#needs li'),
    ['loss Streams 2 gaps', 'loss NATS 3 slots never published', 'loss Ledger 1 damaged block could not be fetched again']],
  'components that are not ready stay visible': [{ ...healthy, parts: [part('TVU'), part('ledger', 'degraded', 'disk full'), part('MASQUE', 'off')] },
    () => [texts('#needs li'), texts('#parts td:first-child')],
    [['degraded Ledger disk full'], ['Ledger degraded', 'MASQUE off']]],
  'start-up shows its error once': [
    { parts: [part('startup', 'degraded', waitReason)], ready: { reason: waitReason }, process: healthy.process,
      startup: [{ subject: 'waiting for the RPC node', detail: 'Connection refused', done: false, seconds: 3 }] },
    () => [document.body.innerText.match(/Connection refused/g).length, texts('h2')],
    [1, ['Start-up']]],
  'a long name stays in its cell': [
    { ...healthy, parts: [part('token ' + longName, 'degraded', longName)],
      subscribers: { count: 1, list: [{ name: longName, address: '127.0.0.1:1', protocol: 'SSE', lagSlots: 0, queuedBytes: 0, ageSeconds: 1 }] } },
    () => visible('td, li, .scroll, html').filter(each => each.scrollWidth > each.clientWidth).length,
    0],
  'bidirectional controls are escaped': [{ ...healthy, ready: { reason: 'a\u202eb\u2066c' } },
    () => texts('#needs li'),
    ['not ready a\\u202eb\\u2066c']],
  'a chart has no line across a pause': [{ history: { time: [0, 2, 4, 56, 58, 60], transactions: [5, 5, 5, 9, 9, 9] } },
    () => [.55, .95].map(share => {
      const canvas = visible('#charts canvas')[0], plot = visible('#charts .u-over')[0];
      return canvas.getContext('2d').getImageData(plot.offsetLeft + share * plot.offsetWidth, 0, 1, canvas.height).data
        .some((red, i, all) => i % 4 === 0 && all[i + 3] > 200 && all[i + 1] - red > 60);
    }),
    [false, true]],
  'the fleet lists failed nodes first': [
    { nodes: [node('a'), node('b', { gapSlots: 8 }), node('c', { notReady: 'no shreds' }), node('d', { live: false, sinceMs: 0 })] },
    () => [texts('#nodes a'), texts('#needs li'), isRed('#headline-Down')],
    [['d', 'c', 'b', 'a'], ['loss b / Finalized chain 8 slots in gaps', 'not ready c no shreds'], true]],
};

let topics;
const server = createServer(({ url }, response) => {
  const path = url === '/' ? '/index.html' : url;
  response.setHeader('Content-Type', path === '/events' ? 'text/event-stream' : TYPES[path.split('.').at(-1)] + '; charset=utf-8');
  if (path !== '/events') return response.end(readFileSync(SITE + path));
  for (const [topic, value] of Object.entries(topics)) response.write(`event: ${topic}\ndata: ${JSON.stringify(value)}\n\n`);
});
await new Promise(listening => server.listen(0, '127.0.0.1', listening));

for (const [width, height] of [[1280, 720], [390, 844]]) {
  for (const [name, [events, read, expected]] of Object.entries(TESTS)) {
    // The last topic sets the heading, which shows that the page has handled the others.
    const version = `${name} at ${width} px`;
    topics = { ...events, about: { program: 'run', version, sinceMs: 0 } };
    await open(`http://127.0.0.1:${server.address().port}/`, width, height);
    while (await evaluate(() => document.getElementById('program')?.textContent) !== 'run ' + version) await new Promise(wake => setTimeout(wake, 50));
    const actual = await evaluate(`() => { ${HELPERS} try { return (${read})(); } catch (error) { return String(error); } }`);
    if (!isDeepStrictEqual(actual, expected)) errors.push(`${version}: expected ${JSON.stringify(expected)}, got ${JSON.stringify(actual)}`);
  }
}
close(`dashboard-test: ${Object.keys(TESTS).length} tests passed at both widths`);
