// Untrusted data is always inserted as text, never as markup.
export const $ = id => document.getElementById(id);

export function el(tag, className, ...children) {
  const element = document.createElement(tag);
  if (className) element.className = className;
  element.append(...children.filter(each => each !== undefined && each !== '').map(each => each instanceof Node ? each : String(each)));
  return element;
}

// With bidirectional controls, remote text could reorder its surroundings.
export const escapeBidi = text => text.replace(/\p{Bidi_Control}/gu, control => '\\u' + control.charCodeAt(0).toString(16).padStart(4, '0'));
export const parse = json => JSON.parse(json, (_, value) => typeof value === 'string' ? escapeBidi(value) : value);

const integer = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const short = new Intl.NumberFormat('en', { notation: 'compact', maximumFractionDigits: 1 });
export const number = value => integer.format(value);
export const plural = (count, noun) => `${number(count)} ${noun}${count === 1 ? '' : 's'}`;
export const brief = value => Math.abs(value) < 10000 ? integer.format(value) : short.format(value);

export const milliseconds = ms => ms < 10 ? String(Number(ms.toFixed(2))) : brief(ms);

export const duration = seconds => {
  const minutes = Math.floor(seconds / 60), hours = Math.floor(minutes / 60);
  return hours >= 24 ? `${Math.floor(hours / 24)} d ${hours % 24} h` : hours ? `${hours} h ${minutes % 60} min` : minutes ? `${minutes} min` : `${Math.floor(seconds)} s`;
};

// Dims a panel or a headline, and adds `note` to its title. An empty note removes the mark.
export function markStale(element, note) {
  if (!element) return;
  element.toggleAttribute('data-stale', Boolean(note));
  const title = element.querySelector('h2, dt');
  if (note) title.dataset.note = note;
  else delete title.dataset.note;
}

export const key = text => {
  const cell = el('span', 'key', text.length > 16 ? text.slice(0, 8) + '…' + text.slice(-4) : text);
  cell.title = text;
  return cell;
};

// Updates a table. Unchanged rows are kept, which preserves the selection and a screen reader's position.
export function rows(body, list) {
  const existing = body.children, headers = body.parentElement.tHead?.rows[0].cells;
  list.forEach((cells, at) => {
    const row = el('tr', '', ...cells.map((cell, i) => cell instanceof HTMLTableCellElement ? cell : el('td', '', cell)));
    // On a narrow screen, the style sheet shows these labels in place of the header row.
    if (headers) [...row.cells].forEach((cell, i) => cell.dataset.label = headers[i].textContent);
    if (at >= existing.length) body.append(row);
    else if (!existing[at].isEqualNode(row)) existing[at].replaceWith(row);
  });
  while (existing.length > list.length) body.lastChild.remove();
}

export const n = text => el('td', 'n', text);
export function th(text) { const cell = el('th', '', text); cell.scope = 'row'; return cell; }

export function items(list, texts) {
  const now = texts.map(text => el('li', '', ...[text].flat()));
  if (list.textContent !== now.map(each => each.textContent).join('')) list.replaceChildren(...now);
}

export const show = id => { const panel = $(id); panel.hidden = false; return panel; };

// Resolves a CSS variable in the current theme, because a canvas cannot use variables.
const colours = new Map(), probe = document.body.appendChild(el('i'));
probe.hidden = true;
export function colour(name) {
  if (!colours.has(name)) {
    probe.style.color = `var(${name})`;
    colours.set(name, getComputedStyle(probe).color);
  }
  return colours.get(name);
}
export const repaint = () => colours.clear();

export const THEMES = ['auto', 'light', 'dark'];
// A browser that blocks storage throws. The theme then lasts only until the page is closed.
export function withStorage(use) {
  try { return use(localStorage); } catch (error) { console.info('cannot store the theme: ' + error.message); }
}
export const storedTheme = () => THEMES.find(theme => theme === withStorage(storage => storage.getItem('theme'))) ?? 'auto';
