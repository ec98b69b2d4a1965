// Unsaved edits of an application's properties, and the changes of keys that the member makes of them.
import * as api from './api.js';
import {LITERAL, expansionWarning, isExpanded, typeFor} from './literal.js';
import {folderOf, sourcesOf} from './places.js';
import {sameEntry} from './review.js';
import {mayChange} from './rights.js';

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

/** Whether a key of a layer sets a property by itself, not as a document. */
export const hasKeyIn = (property, layer) => sourcesOf(property).some(one => one.layer === layer && !one.inDocument);

/**
 * The first layer is the default. It is the highest one, so that an edit on a profile's page changes no other profile. On the page without a
 * profile it is the base layer, although Spring's profile `default` is higher, unless that profile sets the property and would hide the edit.
 */
export function writableLayers(property, layers, place) {
  const writable = layers.filter(layer =>
    mayChange({key: layer + property.path}) || sourcesOf(property).some(one => one.layer === layer && !one.inDocument && mayChange(one)));
  const base = folderOf(place);
  const prefersBase = !place.profile && writable.includes(base) && !layers.slice(0, layers.indexOf(base)).includes(property.source?.layer);
  return prefersBase ? [base, ...writable.filter(layer => layer !== base)] : writable;
}

/** Whether applications get the value of a key without expanding it. */
const isLiteralNow = async (key, value = '') => isExpanded(value) && (await api.read(key))?.contentType === LITERAL;

/** Asks the member which keys an update of properties writes. Each change has the member's `write`. */
export async function changesFor({prefix, application, profile}, update, edits) {
  const {writes} = await api.post('property-update', {prefix, application, profile, ...update});
  return (await Promise.all(writes.map(async write => {
    const {key, property, action, secret, source} = write;
    const before = await api.read(key);
    const {value, isLiteral} = action === 'set' ? edits.get(property) : {value: write.value, isLiteral: await isLiteralNow(source, write.value)};
    return {key, before, after: action === 'remove' ? undefined : {value, contentType: typeFor(value, isLiteral, before)}, isSecret: secret || undefined, write};
  }))).filter(({before, after}) => !sameEntry(before, after));
}

function withRemarks(change, edits) {
  const {before, after, write: {property: name, action, hiddenBy}} = change;
  if (action === 'copy') {
    return {...change, note: 'A list is overridden as a whole, so this element is copied.'};
  }
  const {property, revision, layer, isLiteral} = edits.get(name);
  const isContested = before ? before.modRevision > revision : hasKeyIn(property, layer);
  const warning = [
    isContested && 'Another client changed this key after you began to edit. Select it to overwrite that change.',
    after && hiddenBy && `This has no effect here, because ${hiddenBy} overrides it.`,
    after && property.secret && !isLiteral && expansionWarning(after.value, 'select “Literal”'),
  ].filter(Boolean).join(' ');
  return {...change, warning: warning || undefined, skipped: isContested};
}

export async function changesOf(edits, place) {
  const names = some => some.map(({property}) => property.name);
  const byLayer = await Promise.all([...Map.groupBy(changedEdits(edits), ({layer}) => layer)].map(([layer, own]) =>
    changesFor(place, {layer, set: names(own.filter(edit => !edit.isRemoved)), remove: names(own.filter(edit => edit.isRemoved))}, edits)));
  return byLayer.flat().map(change => withRemarks(change, edits));
}
