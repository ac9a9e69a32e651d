// Drives one page in headless Chromium. The process exits with the browser, and fails if `errors` is not empty; console errors are added to it.
import { spawn } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';

const profile = mkdtempSync(tmpdir() + '/vexor-chromium-');
const browser = spawn(process.env.CHROMIUM || 'chromium', [
  '--headless', '--disable-gpu', '--hide-scrollbars', '--remote-debugging-pipe', '--user-data-dir=' + profile,
  '--disable-background-networking', '--no-proxy-server', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
  ...process.getuid() ? [] : ['--no-sandbox'], 'about:blank',
], { stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe'] });

export const errors = [];
const replies = [];
let successMessage, buffer = '', sessionId;
browser.on('exit', async () => {
  await rm(profile, { recursive: true, force: true, maxRetries: 10 }).catch(error => console.warn(error.message));
  if (!successMessage) errors.push('the browser exited, or the checks did not pass within 150 s');
  console.log(errors.join('\n') || successMessage);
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
export const call = (method, params) => new Promise(reply => browser.stdio[3].write(JSON.stringify({ id: replies.push(reply), method, params, sessionId }) + '\0'));

// Calls `script` in the page, and returns its result.
export const evaluate = async script => (await call('Runtime.evaluate', { expression: `(${script})()`, returnByValue: true }))?.result.value;

export async function open(url, width, height) {
  await call('Emulation.setDeviceMetricsOverride', { width, height, deviceScaleFactor: 1, mobile: false });
  const failure = (await call('Page.navigate', { url }))?.errorText;
  if (failure) errors.push(`cannot open ${url}: ${failure}`);
}

export function close(message) {
  successMessage = message;
  browser.kill();
}

const { targetId } = await call('Target.createTarget', { url: 'about:blank' });
({ sessionId } = await call('Target.attachToTarget', { targetId, flatten: true }));
await call('Runtime.enable');
await call('Log.enable');
