// One layer as text, with a line for each key. The editor holds the real values and only covers the secrets, so no mask is ever saved.
import * as api from './api.js';
import {codeEditor} from './code.js';
import {bar, button, element, form, note, submit} from './dom.js';
import {revealButton} from './editor.js';
import {creating} from './layers.js';
import {LITERAL, expansionWarning, typeFor} from './literal.js';
import {addressOf, layerOf} from './places.js';
import {APPLIED, changesBetween, review} from './review.js';
import {MASK, withMasks} from './secrets.js';
import {keyLink} from './text.js';

const AS_WRITTEN = {format: 'properties', names: 'keys', encoding: 'UTF-8', asWritten: true, inlineProfiles: true};
const ESCAPES = {'\\': '\\\\', '\n': '\\n', '\r': '\\r', '\t': '\\t'};

/** By layer, for as long as the tab lasts: the unsaved text, and the state that it began from. */
const drafts = new Map();

window.addEventListener('beforeunload', event => drafts.size > 0 && event.preventDefault());

const escaped = text => text.replace(/[\\\p{Cc}\ufeff\u2028\u2029]/gu, sign => ESCAPES[sign] ?? `\\u${sign.charCodeAt(0).toString(16).padStart(4, '0')}`);
/** Spring would take an unescaped [] for a list. */
const escapedName = name => escaped(name).replace(/[ =:#!]|(?<=\[)]/g, '\\$&');
const escapedValue = value => escaped(value).replace(/^ /, '\\ ');

/** Resolves with {stored, listed, others, secrets}: all keys by name, those with a line, those without, and the secret ones of the listed. */
async function readLayer(layer) {
  const stored = await api.readAll({prefix: layer});
  const {listed = [], others = []} = Object.groupBy([...stored.values()].filter(({key}) => !key.endsWith('/')),
    ({value}) => (value === undefined || /\n./s.test(value) ? 'others' : 'listed'));
  return {stored, listed, others, secrets: listed.filter(({value, secret = true}) => value !== '' && secret)};
}

/** For each line, the [from, to] of its value if that is a secret. */
function spansOf(lines, layer, secrets) {
  const names = new Set(secrets.map(({key}) => escapedName(key.slice(layer.length))));
  const values = new Set(secrets.map(({value}) => escapedValue(value)));
  return lines.map(line => {
    const [start, name] = /^\s*((?:\\.|[^\\=:\s])*)\s*[=:]?\s*/s.exec(line);
    const value = line.slice(start.length);
    return value !== '' && (names.has(name) || values.has(value)) ? [start.length, line.length] : undefined;
  });
}

/** A user who cannot see a secret may damage it unawares, so such a change must be selected in the review. */
function guarded(change, secrets, typed) {
  const {key, before, after} = change;
  if (after?.value.includes(MASK)) {
    throw new Error(`The value of ${key} contains the mask ${MASK}. Enter the real value, or undo the edit of that line.`);
  }
  const wasSecret = secrets.includes(before);
  const isSecret = wasSecret || secrets.some(({value}) => after?.value.includes(value)) || undefined;
  if (wasSecret && !after?.value) {
    return {...change, isSecret, skipped: true, warning: 'This secret would be lost. Select it if you mean that.'};
  } else if (wasSecret && after.value.includes(before.value)) {
    return {...change, isSecret, skipped: true, warning: 'Your text is added to the old secret, and does not replace it. Select it if you mean that.'};
  }
  const expands = after && after.contentType !== LITERAL && (isSecret || typed.secret);
  return {...change, isSecret, warning: expands ? expansionWarning(after.value, 'edit it under Properties, and select “Literal”') : change.warning};
}

/** Compares with the state that the text began from, so that other clients' changes stay, or conflict. */
async function changesOf(parsed, layer, {stored, listed, secrets}) {
  const wanted = new Map(stored);
  listed.forEach(({key}) => wanted.delete(key));
  for (const {key: name, value} of parsed) {
    const before = stored.get(layer + name);
    wanted.set(layer + name, before?.value === value ? before : {value, contentType: typeFor(value, before?.contentType === LITERAL, before)});
  }
  const changes = changesBetween(stored, wanted, true);
  const typed = await withMasks(changes.map(({key, after}) => ({...after, key})));
  return changes.map((change, at) => guarded(change, secrets, typed[at]));
}

export async function textTab(place, signal) {
  const layer = layerOf(place);
  const start = drafts.get(layer)?.start ?? await readLayer(layer);
  const original = start.listed.map(({key, value}) => `${escapedName(key.slice(layer.length))}=${escapedValue(value)}\n`).join('');
  const area = await codeEditor(`Keys of ${layer}`, drafts.get(layer)?.text ?? original, signal);
  area.highlight('properties');
  area.element.addEventListener('input', () => (area.value === original ? drafts.delete(layer) : drafts.set(layer, {start, text: area.value})));
  const mask = () => area.mask(spansOf(area.value.split('\n'), layer, start.secrets));
  const leave = () => {
    drafts.delete(layer);
    location.hash = addressOf('properties', place);
  };
  const made = form(async () => {
    const {keys, messages: [, ...warnings]} = await api.parse(AS_WRITTEN, area.value);
    const changes = await changesOf(keys, layer, start);
    const outcome = await review(`Review the changes to ${place.application}`, 'Save', changes,
      {prefix: place.prefix, update: creating(changes), notes: warnings.map(({text}) => text)});
    if (outcome === APPLIED) {
      leave();
    } else if (outcome) {
      drafts.delete(layer);
    }
  },
  drafts.has(layer) && note('Unsaved text restored. Cancel discards it.'), area.field,
  note('Each line is name=value, as in a properties file; a slash in a name equals a dot. Deleting a line deletes its key.'),
  start.others.length > 0 && element('details', {}, element('summary', {}, 'Keys with several lines or binary values stay as they are'),
    start.others.map(({key}) => element('p', {}, keyLink(key)))),
  bar(submit('Review changes'), button('Cancel', leave), mask() && revealButton(area, mask)));
  made.addEventListener('keydown', event => event.key === 'Enter' && (event.ctrlKey || event.metaKey) && made.requestSubmit());
  return made;
}
