// What is shown of others is always text, never markup.
export const $ = id => document.getElementById(id);

export function el(tag, what, ...inside) {
  const made = document.createElement(tag);
  if (what) made.className = what;
  made.append(...inside.filter(each => each !== undefined).map(each => each instanceof Node ? each : String(each)));
  return made;
}

const whole = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const short = new Intl.NumberFormat('en', { notation: 'compact', maximumFractionDigits: 1 });
export const number = value => whole.format(value);
export const brief = value => Math.abs(value) < 10000 ? whole.format(value) : short.format(value);

export const key = text => {
  const cell = el('span', 'key', text.length > 16 ? text.slice(0, 8) + '…' + text.slice(-4) : text);
  cell.title = text;
  return cell;
};

// The rows of a table; those that say the same as before are left as they are, so that a selection and the reading of it stay.
export function rows(body, list) {
  const had = body.children;
  list.forEach((cells, at) => {
    const row = el('tr', '', ...cells.map((cell, i) => cell instanceof HTMLTableCellElement ? cell : el('td', '', cell)));
    if (at >= had.length) body.append(row);
    else if (had[at].textContent !== row.textContent) had[at].replaceWith(row);
  });
  while (had.length > list.length) body.lastChild.remove();
}

export const n = text => el('td', 'n', text);
export function th(text) { const cell = el('th', '', text); cell.scope = 'row'; return cell; }

export function items(list, texts) {
  const now = texts.map(text => el('li', '', ...[text].flat()));
  if (list.textContent !== now.map(each => each.textContent).join('')) list.replaceChildren(...now);
}

export const show = id => { const panel = $(id); panel.hidden = false; return panel; };

// What a variable of the style sheet is in the theme of now; canvases know no variables.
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
