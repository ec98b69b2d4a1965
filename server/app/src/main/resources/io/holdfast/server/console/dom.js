// The pieces that pages are made of. Texts become text, whatever they hold: nothing is ever read as HTML.

const present = children => children.flat(Infinity).filter(child => child !== null && child !== undefined && child !== false);

/**
 * @param {Object<string, *>} properties event handlers as onclick; else attributes, false for none
 * @param {...*} children nodes, texts and lists of them; null, undefined and false are left out
 */
export function element(tag, properties = {}, ...children) {
  const made = document.createElement(tag);
  for (const [name, value] of Object.entries(properties)) {
    if (name.startsWith('on')) {
      made.addEventListener(name.slice(2), value);
    } else if (value !== false && value !== undefined && value !== null) {
      made.setAttribute(name, value === true ? '' : value);
    }
  }
  made.append(...present(children));
  return made;
}

export function fill(place, ...children) {
  place.replaceChildren(...present(children));
}

export const address = (page, name = '') => `#/${page}/${encodeURIComponent(name).replaceAll('%2F', '/')}`;
export const bar = (...children) => element('div', {class: 'bar'}, children);
export const note = (...children) => element('p', {class: 'quiet'}, children);
export const problem = (...children) => element('p', {class: 'notice bad', role: 'alert'}, children);
export const badge = (text, mood = '') => element('span', {class: `badge ${mood}`}, text);
export const submit = (text, kind = 'main') => element('button', {class: kind}, text);
export const input = (name, more = {}) =>
  element('input', {name, autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false', ...more});
export const checkbox = (name, text, checked = false, value = 'on') =>
  element('label', {class: 'check'}, element('input', {type: 'checkbox', name, checked, value}), text);
export const select = (name, choices) =>
  element('select', {name}, Object.entries(choices).map(([value, text]) => element('option', {value}, text)));

let fieldCount = 0;

export function field(label, control) {
  control.id = `field-${++fieldCount}`;
  return element('div', {class: 'field'}, element('label', {for: control.id}, label), control);
}

/** Runs a control's action, unless it is running already. */
async function whileBusy(control, action) {
  if (!control.ariaBusy) {
    control.ariaBusy = 'true';
    try {
      await action();
    } finally {
      control.ariaBusy = null;
    }
  }
}

export const button = (text, action, more = {}) =>
  element('button', {type: 'button', onclick: ({currentTarget}) => whileBusy(currentTarget, action), ...more}, text);

/** A form that gives its FormData to an action, and shows above its last child why that failed. */
export function form(action, ...children) {
  const failure = element('div');
  const made = element('form', {
    onsubmit: event => {
      event.preventDefault();
      fill(failure);
      whileBusy(made, () => action(new FormData(made))).catch(cause => fill(failure, problem(cause.message)));
    },
  }, children);
  made.lastChild.before(failure);
  return made;
}

/** Opens a modal dialog, which is removed when it closes. */
export function dialog(title, ...children) {
  const made = element('dialog', {'aria-label': title, onclose: () => made.remove()}, element('h2', {}, title), children);
  fill(document.getElementById('message'));
  document.body.append(made);
  made.showModal();
  return made;
}

export const closed = box => new Promise(resolve => {
  box.addEventListener('close', () => resolve(box.returnValue === 'done'));
});

/** A dialog with a form; resolves with whether its action was done. */
export function ask(title, verb, action, ...children) {
  const box = dialog(title, form(async data => {
    await action(data);
    box.close('done');
  }, children, bar(submit(verb), button('Cancel', () => box.close()))));
  return closed(box);
}

/** On a phone each row becomes a block, and its cells are named by data-label. */
export const tableRow = (heads, cells) => element('tr', {}, cells.map((cell, column) => element('td', {'data-label': heads[column]}, cell)));

export const table = (label, heads, rows, heading = head => element('th', {scope: 'col'}, head)) => element('table', {'aria-label': label},
  element('thead', {}, element('tr', {}, heads.map(head => heading(head)))),
  element('tbody', {}, rows.map(cells => tableRow(heads, cells))));

export const facts = pairs => element('dl', {class: 'facts'}, pairs.filter(([, value]) => value !== undefined)
  .map(([name, value]) => element('div', {}, element('dt', {}, name), element('dd', {}, value))));

export const count = (number, one, many = `${one}s`) => `${number.toLocaleString('en')} ${number === 1 ? one : many}`;

export function size(bytes) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return power === 0 ? count(bytes, 'byte') : `${(bytes / 1024 ** power).toFixed(1)} ${'KMGT'[power - 1]}iB`;
}

/** In its two largest units. */
export function duration(seconds) {
  const parts = [[seconds / 86_400, 'd'], [seconds / 3600 % 24, 'h'], [seconds / 60 % 60, 'min'], [seconds % 60, 's']]
    .map(([number, unit]) => number >= 1 && `${Math.floor(number)}\u00a0${unit}`);
  return parts.slice(parts.findIndex(Boolean)).slice(0, 2).filter(Boolean).join('\u00a0') || `${seconds}\u00a0s`;
}

const TIME = new Intl.DateTimeFormat(undefined, {dateStyle: 'medium', timeStyle: 'medium'});
const SHORT_TIME = new Intl.DateTimeFormat(undefined, {dateStyle: 'short', timeStyle: 'short'});

export const time = (instant, isShort = false) => element('time', {datetime: instant, title: instant},
  Number.isNaN(Date.parse(instant)) ? instant : (isShort ? SHORT_TIME : TIME).format(new Date(instant)));

export function download(name, blob) {
  const href = URL.createObjectURL(blob);
  element('a', {href, download: name}).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

let clearing;

/** Says something for a while, to screen readers too. */
export function say(text, millis = 5000) {
  const message = document.getElementById('message');
  message.textContent = text;
  clearTimeout(clearing);
  clearing = setTimeout(() => fill(message), millis);
}
