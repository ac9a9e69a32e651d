// Tests every page in headless Chromium with a real localnet, two nodes and an aggregator, which it stops, kills and restarts.
//
//   node system-tests/browser/dashboard-outage-test.mjs [SCREENSHOT_DIRECTORY]
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { allowFailedRequests, beginStep, call, close, evaluate, newWindow, open, until } from './chromium.mjs';

const VEXOR = new URL('../../vexor', import.meta.url).pathname, screenshots = process.argv[2];
const children = [];
process.on('exit', code => children.forEach(child => {
  child.kill('SIGKILL');
  if (code) console.log(`--- vexor ${child.spawnargs[1]}\n${child.output.slice(-2000)}`);
}));
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => close());

// Starts a command, and waits until its output matches `pattern`.
function start(command, pattern) {
  const child = Object.assign(spawn(VEXOR, command.split(' ')), { output: '' });
  children.push(child);
  beginStep('starting vexor ' + command);
  child.on('exit', () => child.isStopping || close());
  return new Promise(started => [child.stdout, child.stderr].forEach(stream => stream.on('data', text => {
    child.output += text;
    if (child.match ??= pattern.exec(child.output)) started(child);
  })));
}

async function kill(child) {
  child.isStopping = true;
  child.kill('SIGKILL');
  await once(child, 'exit');
}

// Returns a free address below the range of ephemeral ports, which outgoing connections could take during a restart.
async function freeAddress() {
  const server = createServer().listen(20000 + Math.floor(Math.random() * 10000), '127.0.0.1');
  const port = await once(server, 'listening').then(() => server.address().port, error => error.code === 'EADDRINUSE' ? 0 : Promise.reject(error));
  server.close();
  return port ? '127.0.0.1:' + port : freeAddress();
}

const [rpcAddress, nodeAddress, aggregatorAddress] = [await freeAddress(), await freeAddress(), await freeAddress()];
const [secondAddress, fedAddress, ...feeds] = [await freeAddress(), await freeAddress(), await freeAddress(), await freeAddress()];
const startAggregator = () => start('aggregate --listen ' + aggregatorAddress, /dashboard/);
const localnet = await start('localnet --nodes 2 --tps 20 --slot-ms 1000 --rpc-port ' + rpcAddress.split(':')[1], /--entrypoint \S+ --rpc \S+(?=\n)/);
const startNode = () => start(`run ${localnet.match[0]} --status-socket none --metrics ${nodeAddress} --report-to http://${aggregatorAddress} --report-as one`, /slot \d+ complete/);
let aggregator = await startAggregator(), node = await startNode();
// The second node stays in gossip while the cluster is stopped. It also feeds a third, which is not in gossip.
const fed = await start(`run --shred-version ${/shred version (\d+)/.exec(localnet.output)[1]} --rpc http://${rpcAddress} --tvu-bind 127.0.0.1:0 --status-socket none --metrics ${fedAddress} ${feeds.map(feed => '--source udp://' + feed).join(' ')}`, /TVU started/);
const second = await start(`run ${localnet.match[0]} --tvu-bind 127.0.0.1:0 --gossip-bind 127.0.0.1:0 --status-socket none --metrics ${secondAddress} ${feeds.map(feed => '--forward ' + feed).join(' ')}`, /slot \d+ complete/);

allowFailedRequests();
const URLS = { node: nodeAddress, figures: nodeAddress + '/figures', overview: aggregatorAddress, details: aggregatorAddress + '/?node=one', second: secondAddress, fed: fedAddress }, windows = {};
for (const name in URLS) {
  windows[name] = await newWindow();
  await open('http://' + URLS[name], ...name === 'second' ? [390, 720] : [1280, 800]);
}

function on(page, name, script, expected) {
  windows[page]();
  return until(`${page}: ${name}`, script, expected);
}

async function capture(phase) {
  for (const name in screenshots ? windows : {}) {
    windows[name]();
    writeFileSync(`${screenshots}/${phase}-${name}.png`, (await call('Page.captureScreenshot')).data, 'base64');
  }
}

// A node on a loaded host may have alerts of its own.
async function awaitLive(name) {
  for (const page of ['node', 'details']) await on(page, name, () => [staleness(), visible('#slots:not([data-stale]), #charts').length], [false, 2]);
  await on('overview', name, () => [staleness(), texts('#headline-Nodes'), texts('#headline-Down')], [false, ['1'], ['0']]);
  await on('figures', name, () => [staleness(), texts('#rows td').some(text => text.startsWith('vexor_tvu_blocks_complete_total'))], [false, true]);
}

await awaitLive('a running node');
await on('node', 'the backend', () => texts('#facts li').at(-1), 'Backend UDP (AF_XDP, io_uring: not tried, all entrypoints are on loopback)');
await on('fed', 'only sources feed it', () => [texts('#sources tbody tr').length, texts('#chart-shreds li').length, parseFloat(texts('[id="headline-Packets-in/s"]')) > 0], [2, 2, true]);
await capture('healthy');
await kill(fed);

localnet.kill('SIGSTOP');
const oneAlert = () => texts('#needs li').map(text => /^not ready.*no shreds received for \d+ s; the RPC node has reported no slot for \d+ s; .*the checklist/s.test(text) || text);
for (const page of ['node', 'second', 'details', 'overview']) await on(page, 'a stopped cluster', oneAlert, [true]);
await capture('cluster-stopped');

await kill(second);
await kill(node);
for (const page of ['node', 'figures']) await on(page, 'a dead node', () => staleness(), 'No connection to the server.');
await on('overview', 'a dead node', () => [staleness(), texts('#headline-Down')], [false, ['1']]);
await on('details', 'a dead node', () => staleness(), 'Node one does not report to the aggregator.');
await evaluate(() => { window.isOld = true; location.reload(); });
await on('details', 'the last report and its age', () => [window.isOld ?? /No update for \d/.test(texts('#stale')) + ' ' + /has reported no slot/.test(texts('#needs li'))], ['true true']);
await capture('node-dead');

await kill(aggregator);
for (const page of ['overview', 'details']) await on(page, 'a dead aggregator', () => staleness(), 'No connection to the server.');
await capture('aggregator-dead');
aggregator = await startAggregator();
await on('details', 'a restarted aggregator', () => staleness(), 'The aggregator knows no node named one.');
await on('overview', 'a restarted aggregator', () => [staleness(), texts('#headline-Nodes')], [false, ['0']]);
await capture('node-unknown');

localnet.kill('SIGCONT');
node = await startNode();
await awaitLive('a restarted node');
close('dashboard-outage-test: passed');
