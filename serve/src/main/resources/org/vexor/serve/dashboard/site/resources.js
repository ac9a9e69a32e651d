// CPU, memory and disk of the process.
import { $, el, n, rows, show, th } from './dom.js';

const THREADS = 8;
const size = bytes => bytes >= 2 ** 30 ? (bytes / 2 ** 30).toFixed(1) + ' GiB' : Math.round(bytes / 2 ** 20) + ' MiB';

function meter(name, share, text) {
  if (share === undefined) return [th(name), '', n(text)];
  const bar = Object.assign(el('meter'), { value: share, low: .9, optimum: 0 });
  bar.ariaLabel = name;
  return [th(name), bar, n(text)];
}

let space;
export function disk(now) { space = now; }

export function process(now) {
  show('process');
  rows($('usage').tBodies[0], [
    meter('CPU', now.cpuPercent / 100 / now.cores, `${(now.cpuPercent / 100).toFixed(2)} of ${now.cores} cores`),
    meter('Heap', now.heapBytes / now.maxHeapBytes, size(now.heapBytes) + ' of ' + size(now.maxHeapBytes)),
    now.residentBytes && meter('Memory (RSS)', undefined, size(now.residentBytes)),
    space && (space.error ? meter('Ledger disk', undefined, space.error) : meter('Ledger disk', 1 - space.freeBytes / space.totalBytes, size(space.freeBytes) + ' free')),
  ].filter(Boolean));
  // Sorted by name, so that rows do not jump.
  const busiest = now.threads.sort((a, b) => b[1] - a[1]).slice(0, THREADS).sort((a, b) => a[0].localeCompare(b[0]));
  rows($('threads').tBodies[0], busiest.map(([name, percent]) => meter(name, percent / 100, percent.toFixed(1))));
}
