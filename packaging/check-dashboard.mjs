// Opens a node's dashboard in headless Chromium. Fails on a console error, or if a chart lacks its colours.
//
//   node check-dashboard.mjs URL [SCREENSHOT.png]
import { spawn } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';

const [url, screenshot] = process.argv.slice(2), profile = mkdtempSync(tmpdir() + '/vexor-chromium-');
const browser = spawn(process.env.CHROMIUM || 'chromium', [
  '--headless', '--disable-gpu', '--hide-scrollbars', '--remote-debugging-pipe', '--user-data-dir=' + profile,
  '--disable-background-networking', '--no-proxy-server', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
  ...process.getuid() ? [] : ['--no-sandbox'], 'about:blank',
], { stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe'] });

const replies = [], errors = [];
let waitingFor = 'the browser', buffer = '', sessionId;
browser.on('exit', async () => {
  await rm(profile, { recursive: true, force: true, maxRetries: 10 }).catch(error => console.warn(error.message));
  if (waitingFor) errors.push('timeout or browser exit while waiting for ' + waitingFor);
  console.log(errors.join('\n') || 'dashboard: no console errors, and every chart has its colours');
  process.exit(errors.length ? 1 : 0);
});
setTimeout(() => browser.kill(), 150_000);

// The DevTools protocol: JSON messages, each terminated by a zero byte.
browser.stdio[4].setEncoding('utf8').on('data', text => {
  const messages = (buffer + text).split('\0');
  buffer = messages.pop();
  for (const { id, result, error, method, params } of messages.map(each => JSON.parse(each))) {
    if (error || method === 'Runtime.exceptionThrown' || params?.type === 'error' || params?.entry?.level === 'error') errors.push(JSON.stringify(error || params));
    if (id) replies[id - 1](result);
  }
});
const call = (method, params) => new Promise(reply => browser.stdio[3].write(JSON.stringify({ id: replies.push(reply), method, params, sessionId }) + '\0'));

// Runs in the page. Text and grid lines are grey, so saturated pixels are data.
function chartsAreColoured() {
  const canvases = [...document.querySelectorAll('canvas')];
  return canvases.length > 1 && canvases.every(canvas => canvas.width && canvas.height && canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height).data
    .some((red, i, all) => i % 4 === 0 && all[i + 3] > 200 && Math.max(red, all[i + 1], all[i + 2]) - Math.min(red, all[i + 1], all[i + 2]) > 60));
}

const { targetId } = await call('Target.createTarget', { url: 'about:blank' });
({ sessionId } = await call('Target.attachToTarget', { targetId, flatten: true }));
await call('Runtime.enable');
await call('Log.enable');
await call('Emulation.setDeviceMetricsOverride', { width: 1400, height: 972, deviceScaleFactor: 1, mobile: false });
await call('Emulation.setEmulatedMedia', { features: [{ name: 'prefers-color-scheme', value: 'dark' }] });
await call('Page.navigate', { url });
waitingFor = 'coloured charts';
do await new Promise(wake => setTimeout(wake, 4000));
while (!errors.length && !(await call('Runtime.evaluate', { expression: `(${chartsAreColoured})()` }))?.result.value);
if (screenshot) writeFileSync(screenshot, (await call('Page.captureScreenshot')).data, 'base64');
waitingFor = '';
browser.kill();
