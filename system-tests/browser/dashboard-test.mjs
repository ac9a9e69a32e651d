// Tests the dashboard's sources in headless Chromium against scripted events, at a desktop's and a phone's width.
//
//   node system-tests/browser/dashboard-test.mjs
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { isDeepStrictEqual } from 'node:util';
import { allowFailedRequests, call, close, errors, evaluate, open, until } from './chromium.mjs';

const SITE = new URL('../../serve/src/main/resources/org/vexor/serve/dashboard/site', import.meta.url).pathname;
const TYPES = { html: 'text/html', css: 'text/css', js: 'text/javascript' };

const part = (name, state = 'ready', why = '') => ({ name, state, why, measured: '', action: '', now: state === 'degraded' });
const healthy = {
  parts: [part('AF_XDP', 'off'), part('UDP'), part('TVU'), part('ledger')],
  ready: { reason: '' },
  gaps: { gaps: 0, slots: 0, streamGaps: 0, error: '', recent: [] },
  process: { cpuPercent: 1, cores: 2, heapBytes: 1, maxHeapBytes: 2, threads: [['main', 1]] },
};
const gap = ageSeconds => ({ ...healthy.gaps, gaps: 1, slots: 8, recent: [{ first_slot: 1, last_slot: 8, scope: 'chain', description: 'gap: too old', ageSeconds }] });
const longName = 'x'.repeat(200), waitReason = 'waiting for the RPC node: Connection refused';
const node = (name, fields) => ({ name, live: true, program: 'run', version: '1', alerts: [], slot: 1, final: 1, gapSlots: 0, inPerSecond: 0, dropped: 0, ...fields });

const feed = (name, firstPercent, p50) => ({ name, shreds: 9, firstPercent, deliveredPercent: 99.5, p50, p99: '< 50 ms' });
const fedBySources = {
  ...healthy,
  parts: [...healthy.parts, part('source udp://:3', 'degraded', 'silent')],
  sources: [{ name: 'turbine', shreds: 0 }, { name: 'repair', shreds: 0 }, feed('udp://:1', 20, '< 3 ms'), feed('udp://:2', 80, '0 ms'), { name: 'udp://:3', shreds: 0 }],
  chain: { subscribers: 1, delayP50Us: 450, delayP99Us: 2500 },
  history: { time: [0, 2], in: [0, 0], allIn: [8, 8], allInBytes: [9, 9], dropped: [0, 0], transactions: [1, 1], lag: [1, 1], delayP50Us: [450, 450], delayP99Us: [2500, 2500],
    'source turbine': [0, 0], 'source repair': [0, 0], 'source udp://:1': [5, 5], 'source udp://:2': [3, 3], 'source udp://:3': [0, 0] },
};

// Each test has the topics that the server sends, a function that reads the page, and its expected result.
const TESTS = {
  'a healthy node collapses its components': [healthy,
    () => [texts('#needs li'), texts('#parts td'), texts('#parts summary'), texts('#gaps'), isRed('#headline-Slots-in-gaps')],
    [['None'], [], ['3 ready, 1 unused backend'], [], false]],
  'sources are ordered by wins, and each has a line': [fedBySources,
    () => [texts('#sources td:first-child'), texts('#sources tr:first-child td.n'), texts('#chart-shreds li'), texts('#chart-delay li'), texts('#headline-Delay-p50, #headline-Delay-p99')],
    [['udp://:2 first', 'udp://:1', 'udp://:3 degraded'], ['80.0 %', '99.5 %', '0 ms', '< 50 ms'], ['udp://:1 5', 'udp://:2 3', 'udp://:3 0'], ['p50 0.45', 'p99 2.5'], ['0.45 ms', '2.5 ms']]],
  'every source is on the first screen, as is the delay chart of a desktop': [fedBySources,
    () => visible(innerWidth > 999 ? '#sources td, #chart-delay' : '#sources td').map(each => each.getBoundingClientRect()).filter(box => box.bottom > innerHeight || box.right > innerWidth).length,
    0],
  'a start raises no alert': [{ ...healthy, ready: { reason: 'no block yet', component: 'startup' } },
    () => [texts('#needs li'), visible('#needs.now').length, document.title.startsWith('(')],
    [['starting no block yet'], 0, false]],
  'a time that the aggregator does not know is not shown': [{ nodes: [node('a', { live: false, sinceMs: null })] },
    () => texts('#nodes td:nth-child(2) small'),
    ['no report since the aggregator started']],
  'a new gap is an alert, is red, and is on the first screen': [{ ...healthy, gaps: gap(5) },
    () => [texts('#needs li'), isRed('#headline-Slots-in-gaps'), visible('#gaps')[0].getBoundingClientRect().bottom < innerHeight],
    [['loss Finalized chain 1 gap, 8 slots'], true, true]],
  'an old gap is only in its panel': [{ ...healthy, gaps: gap(60) },
    () => [texts('#needs li'), isRed('#headline-Slots-in-gaps'), texts('#gaps td:first-child')],
    [['None'], false, ['1 to 8']]],
  'the losses of outputs are listed': [
    { ...healthy, gaps: { ...healthy.gaps, streamGaps: 2 }, parts: [{ ...part('nats'), figures: { lost_slots: 3 } }, { ...part('ledger'), figures: { blocks_lost: 1 } }] },
    () => texts('#gaps li'),
    ['Streams: 2 gaps', 'NATS: 3 slots never published', 'Ledger: 1 damaged block could not be fetched again']],
  'the first screen has the backend and its reason': [{ ...healthy, parts: [part('AF_XDP', 'off', '<b>no</b>'), part('io_uring'), part('UDP', 'off', 'unused')] },
    () => [texts('#facts li'), visible('#facts')[0].getBoundingClientRect().bottom < innerHeight],
    [['Backend io_uring (AF_XDP: <b>no</b>)'], true]],
  'readiness joins the alert that it names, whatever their texts': [
    { parts: [part('aggregator', 'degraded', 'no route'), part('ledger', 'degraded', 'disk full')], ready: { reason: 'no route', component: 'ledger' } },
    () => texts('#needs li'),
    ['not ready Ledger disk full', 'degraded Aggregator no route']],
  'readiness that names no alert is its own': [{ parts: [part('ledger', 'degraded', 'disk full')], ready: { reason: 'disk full', component: '' } },
    () => texts('#needs li'),
    ['not ready disk full', 'degraded Ledger disk full']],
  'tiles have a fixed order, and charts show what is measured': [{ history: { time: [0, 2], in: [1, 1], allIn: [2, 2], dropped: [0, 0] }, gaps: healthy.gaps },
    () => [visible('#headline dt').toSorted((a, b) => a.offsetTop - b.offsetTop || a.offsetLeft - b.offsetLeft)[0].innerText, texts('#chart-shreds li')],
    ['Slots in gaps', ['turbine 1']]],
  'a tunnel shows no rates that it does not measure': [{ history: { time: [0, 2], in: [null, null], inBytes: [null, null], dropped: [0, 0] } },
    () => texts('#headline dt'),
    ['Dropped/s']],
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
    [['d', 'c', 'b', 'a'], ['not ready c no shreds'], true]],
};

// With an error status, the server acts as a reverse proxy whose backend is down.
let topics, metrics, status = 200;
const streams = new Set();
const send = (events, to = streams) => to.forEach(stream => Object.entries(events).forEach(([topic, value]) => stream.write(`event: ${topic}\ndata: ${JSON.stringify(value)}\n\n`)));
const server = createServer(({ url }, response) => {
  const path = url.split('?')[0], file = { '/': '/index.html', '/figures': '/figures.html' }[path] ?? path;
  if (path !== '/events' && path !== '/metrics') return response.setHeader('Content-Type', TYPES[file.split('.').at(-1)] + '; charset=utf-8').end(readFileSync(SITE + file));
  if (status !== 200) return response.writeHead(status).end('<h1>Bad Gateway</h1>');
  if (path === '/metrics') return response.end(metrics());
  streams.add(response.setHeader('Content-Type', 'text/event-stream').on('close', () => streams.delete(response)));
  send(topics, [response]);
});
await new Promise(listening => server.listen(0, '127.0.0.1', listening));
const site = `http://127.0.0.1:${server.address().port}/`;

for (const [width, height] of [[1280, 800], [390, 720]]) {
  for (const [name, [events, read, expected]] of Object.entries(TESTS)) {
    // The last topic sets the heading, which shows that the page has handled the others.
    const version = `${name} at ${width} px`;
    topics = { ...events, about: { program: 'run', version, sinceMs: 0 } };
    await open(site, width, height);
    await until(version, () => texts('#program'), ['run ' + version]);
    const actual = await evaluate(`() => { try { return (${read})(); } catch (error) { return String(error); } }`);
    if (!isDeepStrictEqual(actual, expected)) errors.push(`${version}: expected ${JSON.stringify(expected)}, got ${JSON.stringify(actual)}`);
  }
}

// The remaining tests change the server while a page is open.
allowFailedRequests();
await call('Page.enable');
await call('Page.addScriptToEvaluateOnNewDocument', { source: `Object.defineProperty(window, 'localStorage', { get() { throw new Error('blocked'); } })` });
const slots = newest => ({ slots: Array.from({ length: 64 }, (_, i) => [newest - 63 + i, 1, 0, 0, 1, 5, '']), leaders: [], skipped: [], final: 0 });

topics = { ...healthy, slots: slots(100) };
await open(site, 390, 2000);
await until('a page opens without local storage', () => [staleness(), texts('#headline-Slot')], [false, ['100']]);
const [x, y] = await evaluate(() => (({ left, top }) => [left + 1, top + 9])(visible('#strips')[0].getBoundingClientRect()));
await call('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [{ x, y }] });
await call('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
await until('a tap selects a slot', () => [document.activeElement.id, texts('#slot')[0].split(':')[0]], ['strips', 'slot 37']);
send(topics = { ...topics, slots: slots(200) });
await until('the selection outlasts the slot', () => [texts('#headline-Slot'), texts('#slot')[0].split(':')[0]], [['200'], 'slot 37']);

status = 502;
streams.forEach(stream => stream.end());
await until('an error status makes the page stale', () => staleness(), 'No connection to the server.');
status = 200;
await until('the page reconnects', () => staleness(), false);

// The page's timers run 20 times as fast, from its next event on.
await evaluate(() => { const real = setTimeout; window.setTimeout = (task, ms) => real(task, ms / 20); });
topics = {};
send({ ready: healthy.ready });
await until('a silent server makes the page stale', () => staleness(), 'The server does not respond.');

topics = { nodes: [node('a'), node('b')] };
await open(site, 1280, 720);
await until('a link has the focus', () => { visible('#nodes a')[1].focus(); return document.activeElement.innerText; }, 'b');
send(topics = { nodes: [node('a'), node('b', { notReady: 'no shreds' })] });
await until('the focus stays on a row that changes', () => [texts('#nodes a'), document.activeElement.innerText], [['b', 'a'], 'b']);

topics = { node: { name: '<i>a</i>', unknown: true } };
await open(site + '?node=a', 1280, 720);
await until('an unknown name is text', () => [staleness(), texts('#needs li')], ['The aggregator knows no node named <i>a</i>.', []]);

// Two nodes at an aggregator: one counts 100 a second and reports at every third request.
let requests = 0, reportedMs = Date.now(), other = 'a_total{node="<i>"} 1\n';
metrics = () => `# TYPE a_total counter\na_total{node="a"} ${Math.round((++requests % 3 === 2 ? reportedMs = Date.now() : reportedMs) / 10)}\n${other}`;
await open(site + 'figures', 1280, 720);
await until('a rate spans two reports', () => Math.abs(texts('#rows td:nth-child(3)')[0] - 100) < 30);
await until('metric names are text', () => texts('#rows td:first-child'), ['a_total{node="a"}', 'a_total{node="<i>"}']);
await evaluate(() => { Object.assign(document.getElementById('search'), { value: 'zzz' }).dispatchEvent(new Event('input')); });
await until('a search without a match says so', () => texts('#no-match'), ['No metric matches.']);
await evaluate(() => { Object.assign(document.getElementById('search'), { value: '' }).dispatchEvent(new Event('input')); });
other = '';
await until('a metric that has ended is removed', () => visible('#rows tr').length, 1);
status = 502;
await until('an error status makes the metrics stale', () => staleness(), 'The server responds with HTTP 502.');
close('dashboard-test: passed');
