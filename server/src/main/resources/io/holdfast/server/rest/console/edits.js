// Unsaved edits of an application's properties, and the changes of keys that they amount to.
import * as api from './api.js';
import {LITERAL, expansionWarning, isExpanded} from './literal.js';
import {placeOf, readProperties} from './places.js';
import {sameEntry} from './review.js';
import {mayChange} from './rights.js';

const TEXT = 'text/plain; charset=utf-8';

/** Keeps a line break at the end of a value, and a byte order mark at its start. */
const VERBATIM = 'text/plain; charset=utf-8; verbatim=true';

/**
 * By the page's address, for as long as the tab lasts: a Map by name of {property, revision, start, value, layer, isPlaced, isRemoved,
 * isLiteral, wasLiteral}.
 * `property` and `revision` are those that the edit began from.
 */
const drafts = new Map();

/** With a chosen layer, an unchanged value is copied there. */
export const changedEdits = edits => [...edits.values()]
  .filter(({isRemoved, isNew, isPlaced, start, value, isLiteral, wasLiteral}) =>
    isRemoved || isNew || value !== start || (isPlaced && value !== '') || (isLiteral !== wasLiteral && isExpanded(value)));

window.addEventListener('beforeunload', event =>
  [...drafts.values()].some(edits => changedEdits(edits).length > 0) && event.preventDefault());

export function editsOf(page) {
  if (!drafts.has(page)) {
    drafts.set(page, new Map());
  }
  return drafts.get(page);
}

export const sourcesOf = ({source, hidden = []}) => (source ? [source, ...hidden] : hidden);

/** The keys that set a property in a layer by themselves, not as documents; the strongest first. */
export const plainKeysIn = (property, layer) => sourcesOf(property).filter(one => one.layer === layer && !one.inDocument).map(({key}) => key);

export const keyFor = (property, layer) => plainKeysIn(property, layer)[0] ?? layer + (property.path || property.name);

/** The highest one comes first and is the default, so that an edit on a profile's page changes no other profile. */
export const writableLayers = (property, layers) => layers.filter(layer => mayChange({key: keyFor(property, layer)}));

/** The name that all elements of a list share. */
export const listOf = name => name.replace(/\[\d+](?=$|[.[]).*/s, '');

/** Whether applications get the property's current value without expanding it. */
export const isLiteralNow = async ({source, value = ''}) => isExpanded(value) && (await api.read(source.key))?.contentType === LITERAL;

/** Only a value that expansion would change needs the mark. */
function typeFor(value, isLiteral, before) {
  if (isLiteral && isExpanded(value)) {
    return LITERAL;
  } else if (/^\ufeff|[\r\n]$/.test(value)) {
    return VERBATIM;
  }
  return before?.contentType === LITERAL && isExpanded(value) ? TEXT : before?.contentType;
}

/** The change after which a layer gives a property exactly this value. */
export async function setting(property, layer, value, isLiteral) {
  const key = keyFor(property, layer);
  const before = await api.read(key);
  return {key, before, after: {value, contentType: typeFor(value, isLiteral, before)}, isSecret: property.secret || undefined};
}

/** The changes after which no key of a layer sets a property by itself. */
export const removing = async (property, layer) => (await Promise.all(plainKeysIn(property, layer)
  .map(async key => ({key, before: await api.read(key), isSecret: property.secret || undefined})))).filter(({before}) => before);

export const inOrder = changes => changes.filter(({before, after}) => !sameEntry(before, after)).sort((one, other) => (one.key < other.key ? -1 : 1));

async function changesOfEdit({property, revision, value, layer, isRemoved, isLiteral}, layers) {
  const winner = property.source?.layer;
  return (isRemoved ? await removing(property, layer) : [await setting(property, layer, value, isLiteral)]).map(change => {
    const {key, before} = change;
    const isContested = before ? before.modRevision > revision : sourcesOf(property).some(one => one.key === key);
    const warning = [
      isContested && 'Another client changed this key after you began to edit. Select it to overwrite that change.',
      !isRemoved && winner && layers.indexOf(winner) < layers.indexOf(layer) && `This has no effect here, because ${winner} overrides it.`,
      !isRemoved && property.secret && !isLiteral && expansionWarning(value, 'select “Literal”'),
    ].filter(Boolean).join(' ');
    const overrides = !before && winner && layers.indexOf(winner) >= layers.indexOf(layer);
    return {...change, warning: warning || undefined, skipped: isContested, note: overrides && `This overrides the value in ${property.source.key}.`};
  });
}

/** A list is overridden as a whole, so a layer that gets its first key for a list also gets the other elements. */
async function otherElements(edits, layer, place) {
  const lists = new Set(edits.filter(({property, isRemoved}) => !isRemoved && listOf(property.name) !== property.name && plainKeysIn(property, layer).length === 0)
    .map(({property}) => listOf(property.name)));
  if (lists.size === 0) {
    return [];
  }
  const edited = new Set(edits.map(({property}) => property.name));
  const {properties} = await readProperties(place);
  return Promise.all(properties.filter(({name, source}) => source && lists.has(listOf(name)) && !lists.has(name) && !edited.has(name))
    .map(async property => ({
      ...await setting(property, layer, property.value, await isLiteralNow(property)),
      note: 'A list is overridden as a whole, so this element is copied.',
    })));
}

export async function changesOf(edits, layers, place) {
  const changed = changedEdits(edits);
  // A lower layer keeps the list that it has itself, not the one of this page's profile.
  const viewOf = layer => (layer === layers[0] ? place : placeOf(layer));
  return inOrder((await Promise.all([
    ...changed.map(edit => changesOfEdit(edit, layers)),
    ...[...Map.groupBy(changed, edit => edit.layer)].map(([layer, own]) => otherElements(own, layer, viewOf(layer))),
  ])).flat());
}
