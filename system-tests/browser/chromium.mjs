// Drives pages in headless Chromium. The process exits with the browser, and fails if `errors` is not empty; console errors are added to it.
import { spawn } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';

const profile = mkdtempSync(tmpdir() + '/vexor-chromium-');
const browser = spawn(process.env.CHROMIUM || 'chromium', [
  '--headless', '--disable-gpu', '--hide-scrollbars', '--remote-debugging-pipe', '--user-data-dir=' + profile,
  '--disable-background-networking', '--no-proxy-server', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
  ...process.getuid() ? [] : ['--no-sandbox'], 'about:blank',
], { stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe'] });

export const errors = [];
const replies = [];
let successMessage, buffer = '', sessionId, pending = 'the checks did not pass', allowsFailedRequests = false;
browser.on('exit', async () => {
  await rm(profile, { recursive: true, force: true, maxRetries: 10 }).catch(error => console.warn(error.message));
  if (!successMessage) errors.push('the browser exited, or 300 s have passed: ' + pending);
  console.log(errors.join('\n') || successMessage);
  process.exit(errors.length ? 1 : 0);
});
const deadline = setTimeout(() => browser.kill(), 300_000);

// The DevTools protocol: JSON messages, each terminated by a zero byte.
browser.stdio[4].setEncoding('utf8').on('data', text => {
  const messages = (buffer + text).split('\0');
  buffer = messages.pop();
  for (const { id, result, error, method, params } of messages.map(each => JSON.parse(each))) {
    const isLogged = params?.entry?.level === 'error' && !(allowsFailedRequests && params.entry.source === 'network');
    // A script fails if the page reloads meanwhile, and then has no result.
    const isRefused = error && replies[id - 1].method !== 'Runtime.evaluate';
    if (isRefused || isLogged || method === 'Runtime.exceptionThrown' || params?.type === 'error') errors.push(JSON.stringify(error || params));
    if (id) replies[id - 1].reply(result);
  }
});
export const call = (method, params) => new Promise(reply => browser.stdio[3].write(JSON.stringify({ id: replies.push({ method, reply }), method, params, sessionId }) + '\0'));

// For tests that stop the server.
export const allowFailedRequests = () => { allowsFailedRequests = true; };

// These functions are available to scripts.
const HELPERS = `
  const visible = selector => [...document.querySelectorAll(selector)].filter(each => each.checkVisibility());
  const texts = selector => visible(selector).map(each => each.innerText.trim());
  const isRed = selector => { const [red, green] = getComputedStyle(visible(selector)[0]).color.match(/\\d+/g); return red > 1.5 * green; };
  // The reason in the banner, provided that the page is dimmed and its title says so too; false if the page is live.
  const staleness = () => {
    const marks = [visible('#stale').length > 0, getComputedStyle(visible('main')[0]).opacity < 1, document.title.startsWith('(stale)'), texts('#live')[0] !== 'live'];
    return marks.every(Boolean) ? texts('#stale [role=alert]')[0] : marks.some(Boolean) && marks;
  };`;

// Calls `script` in the page, and returns its result.
export async function evaluate(script) {
  const reply = await call('Runtime.evaluate', { expression: `{ ${HELPERS} (${script})() }`, returnByValue: true, awaitPromise: true });
  return reply?.exceptionDetails ? undefined : reply?.result.value;
}

// Restarts the deadline. `text` describes the failure if it expires.
export function beginStep(text) {
  pending = text;
  deadline.refresh();
}

// Waits until `script` returns `expected`. Each wait has its own deadline.
export async function until(name, script, expected = true) {
  beginStep(name);
  for (let actual; !isDeepStrictEqual(actual = await evaluate(script), expected); await sleep(100)) {
    pending = `${name}: expected ${JSON.stringify(expected)}, got ${JSON.stringify(actual)}`;
  }
}

export async function open(url, width, height) {
  beginStep('opening ' + url);
  await call('Emulation.setDeviceMetricsOverride', { width, height, deviceScaleFactor: 1, mobile: false });
  const failure = (await call('Page.navigate', { url }))?.errorText;
  if (failure) errors.push(`cannot open ${url}: ${failure}`);
}

export function close(message) {
  successMessage = message;
  browser.kill();
}

// Opens a window, to which the other functions then apply. Returns a function that switches back to it.
export async function newWindow() {
  sessionId = undefined;
  const { targetId } = await call('Target.createTarget', { url: 'about:blank', newWindow: true });
  const session = sessionId = (await call('Target.attachToTarget', { targetId, flatten: true })).sessionId;
  await call('Runtime.enable');
  await call('Log.enable');
  return () => { sessionId = session; };
}
await newWindow();
