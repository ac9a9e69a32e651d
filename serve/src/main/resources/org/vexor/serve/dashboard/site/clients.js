// Who is connected: a node's stream subscribers, and a proxy's clients.
import { duration, el, n, number, rows, show } from './dom.js';

// A subscriber that is further behind is highlighted.
const MAX_LAG_SLOTS = 32;
const size = bytes => bytes >= 2 ** 20 ? (bytes / 2 ** 20).toFixed(1) + ' MiB' : Math.ceil(bytes / 2 ** 10) + ' KiB';
const client = ({ name, address }) => el('td', '', name || (address ?? 'hidden'), el('small', '', name ? address : ''));

function table(id, { count, list }, order, row) {
  const panel = show(id);
  panel.querySelector('p').textContent = !count ? 'None' : [
    count > list.length && `The ${list.length} of ${number(count)} with ${order}.`,
    list.some(each => each.address === undefined) && 'To see names and addresses, open this page at localhost, for example through ssh -L.',
  ].filter(Boolean).join(' ');
  rows(panel.querySelector('tbody'), list.map(row));
}

export function subscribers(now) {
  table('subscribers', now, 'the highest lag', each => [client(each), each.protocol,
    el('td', each.lagSlots > MAX_LAG_SLOTS ? 'n lost' : 'n', number(each.lagSlots)), n(size(each.queuedBytes)), n(duration(each.ageSeconds))]);
}

export function proxyClients(now) {
  const tunnels = counts => Object.entries(counts).filter(([, count]) => count).map(([kind, count]) => `${number(count)} ${kind === 'BIND' ? 'bound UDP' : kind}`).join(', ');
  table('clients', now, 'the most tunnels', each => [client(each), each.protocol, tunnels(each.tunnels), n(duration(each.ageSeconds))]);
}
