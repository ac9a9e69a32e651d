// Opens a node's dashboard in headless Chromium. Fails on a console error, or if a chart lacks its colours.
//
//   node check-dashboard.mjs URL [SCREENSHOT.png]
import { writeFileSync } from 'node:fs';
import { call, close, errors, evaluate, open } from './chromium.mjs';

const [url, screenshot] = process.argv.slice(2);

// Runs in the page. Text and grid lines are grey, so saturated pixels are data.
function chartsAreColoured() {
  const canvases = [...document.querySelectorAll('canvas')];
  return canvases.length > 1 && canvases.every(canvas => canvas.width && canvas.height && canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height).data
    .some((red, i, all) => i % 4 === 0 && all[i + 3] > 200 && Math.max(red, all[i + 1], all[i + 2]) - Math.min(red, all[i + 1], all[i + 2]) > 60));
}

await call('Emulation.setEmulatedMedia', { features: [{ name: 'prefers-color-scheme', value: 'dark' }] });
await open(url, 1400, 972);
do await new Promise(wake => setTimeout(wake, 4000));
while (!errors.length && !await evaluate(chartsAreColoured));
if (screenshot) writeFileSync(screenshot, (await call('Page.captureScreenshot')).data, 'base64');
close('dashboard: no console errors, and every chart has its colours');
