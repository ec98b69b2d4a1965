// Masks secrets on the screen until they are revealed. It protects from onlookers, not from the user, who may read the keys.
// The member decides what is a secret.
import * as api from './api.js';
import {button, element, fill} from './dom.js';
import {changed} from './live.js';

export const MASK = '••••••••';

/**
 * Resolves with copies of some entries that have the member's `secret` and `masks`, as those of its listings do.
 * Without its response, each is masked as a whole.
 */
export async function withMasks(entries, prefix) {
  const values = entries.map(({key, value, contentType}) => (value === undefined ? {key, value: ''} : {key, value, contentType}));
  const found = await api.post('masks', {values, prefix}).then(response => response.values, () => []);
  return entries.map((entry, at) => ({...entry, secret: found[at]?.secret ?? true, masks: entry.value && found[at]?.masks}));
}

/** For each line of an entry's value, the [from, to] of its secret part, or undefined. An entry without `secret` is masked as a whole. */
function secretSpans({value = '', secret = true, masks}) {
  let start = 0;
  let next = 0;
  return value.split('\n').map(line => {
    const offset = start;
    start += line.length + 1;
    if (masks) {
      return masks[next]?.[0] < start ? masks[next++].map(at => at - offset) : undefined;
    }
    return secret && line.trim() !== '' ? [0, line.replace(/\r$/, '').length] : undefined;
  });
}

export function maskedLines(entry) {
  const spans = secretSpans(entry);
  return (entry.value ?? '').split('\n').map((line, at) => (spans[at] ? line.slice(0, spans[at][0]) + MASK + line.slice(spans[at][1]) : line));
}

export const masked = entry => (entry.value && entry.secret !== false && !entry.masks ? MASK : maskedLines(entry).join('\n'));

let isRevealed = false;
/** How to render each element that depends on the switch. */
const renderers = new WeakMap();

function following(made, render) {
  renderers.set(made, () => fill(made, render(!isRevealed)));
  renderers.get(made)();
  return made;
}

function setRevealed(wanted) {
  isRevealed = wanted;
  document.querySelectorAll('.concealed, .reveal').forEach(one => renderers.get(one)());
}

/** Called when the user leaves a page. */
export const maskAll = () => setRevealed(false);

/** Reveals all secrets of a page or a dialog. The style sheet hides it where there are none. */
export const revealSwitch = () => following(button('', () => {
  setRevealed(!isRevealed);
  // A masked part that looked unchanged has kept the value that it was first rendered with.
  changed();
}, {class: 'small reveal'}), mask => (mask ? 'Reveal values' : 'Hide values'));

/** Content that follows the switch. `render` is told whether to mask. */
export const concealed = (hasSecret, render) => (hasSecret ? following(element('div', {class: 'concealed'}), render) : render(false));

/** The value of an entry that `render(text)` displays, masked until it is revealed. */
export function concealedValue(entry, render) {
  const hidden = masked(entry);
  return concealed(hidden !== entry.value, mask => render(mask ? hidden : entry.value));
}
