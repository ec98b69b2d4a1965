// One layer as text, with a line for each key. The editor holds the real values and only covers the secrets, so no mask is ever saved.
import * as api from './api.js';
import {bar, button, element, form, note, submit} from './dom.js';
import {creating} from './layers.js';
import {LITERAL, expansionWarning, typeFor} from './literal.js';
import {addressOf, layerOf} from './places.js';
import {APPLIED, changesBetween, review} from './review.js';
import {MASK, withMasks} from './secrets.js';
import {keyLink} from './text.js';
import {ValueEditor} from './valueeditor.js';

const AS_WRITTEN = {format: 'properties', names: 'keys', encoding: 'UTF-8', asWritten: true, inlineProfiles: true};
const ESCAPES = {'\\': '\\\\', '\n': '\\n', '\r': '\\r', '\t': '\\t'};

/** By layer, for as long as the tab lasts: the unsaved text, and the state that it began from. */
const drafts = new Map();

window.addEventListener('beforeunload', event => drafts.size > 0 && event.preventDefault());

const escaped = text => text.replace(/[\\\p{Cc}\ufeff\u2028\u2029]/gu, sign => ESCAPES[sign] ?? `\\u${sign.charCodeAt(0).toString(16).padStart(4, '0')}`);
/** Spring would take an unescaped [] for a list. */
const escapedName = name => escaped(name).replace(/[ =:#!]|(?<=\[)]/g, '\\$&');
const escapedValue = value => escaped(value).replace(/^ /, '\\ ');

/** Returns {stored, listed, others, secrets}: all keys by name, those with a line, those without, and the secret ones of the listed. */
function sorted(stored) {
  const {listed = [], others = []} = Object.groupBy([...stored.values()].filter(({key}) => !key.endsWith('/')),
    ({value}) => (value === undefined || /\n./s.test(value) ? 'others' : 'listed'));
  return {stored, listed, others, secrets: listed.filter(({value, secret = true}) => value !== '' && secret)};
}

const textOf = (entries, layer) => entries.map(({key, value}) => `${escapedName(key.slice(layer.length))}=${escapedValue(value)}\n`).join('');

/** The [from, to] of each value in the text that is a secret. */
function masksOf(text, layer, secrets) {
  const names = new Set(secrets.map(({key}) => escapedName(key.slice(layer.length))));
  const values = new Set(secrets.map(({value}) => escapedValue(value)));
  return [...text.matchAll(/[^\r\n]+/g)].flatMap(({0: line, index}) => {
    const [start, name] = /^\s*((?:\\.|[^\\=:\s])*)\s*[=:]?\s*/s.exec(line);
    const value = line.slice(start.length);
    return value !== '' && (names.has(name) || values.has(value)) ? [[index + start.length, index + line.length]] : [];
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

/** The draft of the changes that a review has left out: the layer as it is now, with their keys as they were when the edit began. */
async function draftOf(unsaved, layer) {
  const stored = await api.readAll({prefix: layer});
  unsaved.forEach(({key, before}) => (before ? stored.set(key, before) : stored.delete(key)));
  const start = sorted(stored);
  const typed = new Map(start.listed.map(entry => [entry.key, entry]));
  unsaved.forEach(({key, after}) => (after ? typed.set(key, {...after, key}) : typed.delete(key)));
  return {start, text: textOf([...typed.values()], layer)};
}

export async function textTab(place, signal) {
  const layer = layerOf(place);
  const start = drafts.get(layer)?.start ?? sorted(await api.readAll({prefix: layer}));
  const original = textOf(start.listed, layer);
  const area = new ValueEditor(`Keys of ${layer}`,
    {value: drafts.get(layer)?.text ?? original, isCode: true, findMasks: text => ({masks: masksOf(text, layer, start.secrets)})}, signal);
  await area.ready;
  area.code.highlight('properties');
  area.element.addEventListener('input', () => (area.value === original ? drafts.delete(layer) : drafts.set(layer, {start, text: area.value})));
  const leave = () => {
    drafts.delete(layer);
    location.hash = addressOf('properties', place);
  };
  const made = form(async () => {
    const {keys, messages: [, ...warnings]} = await api.parse(AS_WRITTEN, area.value);
    const changes = await changesOf(keys, layer, start);
    const unsaved = new Map(changes.map(change => [change.key, change]));
    const outcome = await review(`Review the changes to ${place.application}`, 'Save', changes,
      {prefix: place.prefix, update: creating(changes), notes: warnings.map(({text}) => text), onSaved: saved => saved.forEach(key => unsaved.delete(key))});
    if (unsaved.size > 0 && unsaved.size < changes.length) {
      drafts.set(layer, await draftOf([...unsaved.values()], layer));
      if (!signal.aborted) {
        window.dispatchEvent(new Event('hashchange'));
      }
    } else if (outcome === APPLIED) {
      leave();
    } else if (outcome) {
      drafts.delete(layer);
    }
  },
  drafts.has(layer) && note('Unsaved text restored. Cancel discards it.'), area.labelled(),
  note('Each line is name=value, as in a properties file; a slash in a name equals a dot. Deleting a line deletes its key.'),
  start.others.length > 0 && element('details', {}, element('summary', {}, 'Keys with several lines or binary values stay as they are'),
    start.others.map(({key}) => element('p', {}, keyLink(key)))),
  bar(submit('Review changes'), button('Cancel', leave), area.toggle));
  made.addEventListener('keydown', event => event.key === 'Enter' && (event.ctrlKey || event.metaKey) && made.requestSubmit());
  return made;
}
