// The history of an application: who changed which properties, when and why, and the ways back.
import * as api from './api.js';
import {bar, button, element, note, time} from './dom.js';
import {renamesAcross, undoKeys} from './history.js';
import {CHANGED_LATER, restoringTo} from './layers.js';
import {livePart} from './live.js';
import {SHARED, addressOf, concerns, layerOf, placeOf} from './places.js';
import {changeTable, distinctChanges} from './plan.js';
import {review} from './review.js';
import {mayCreateIn} from './rights.js';

const ENTRIES_PER_PAGE = 20;
const UNFOLDED_ROWS = 5;
const TEXT = 'text/plain; charset=utf-8';
const BINARY = 'application/octet-stream';

const parametersOf = ({prefix, application, profile}) => ({prefix, application, profile: profile.split(',').at(-1) || undefined});

export function historyTab(place, signal) {
  /** Where each page begins that was turned to. Only the first page changes. */
  const pages = [];
  const turn = (text, step) => button(text, () => {
    step();
    part.refresh();
    part.scrollIntoView();
  });
  const part = livePart(signal, key => pages.length === 0 && concerns(place)(key), async () => {
    const start = pages.at(-1);
    const {entries, before, notes = []} = await api.get('application-history', {...parametersOf(place), before: start, limit: ENTRIES_PER_PAGE, reveal: true});
    return [
      note(place.profile ? `The changes that reach ${parametersOf(place).profile}. Rolling back here leaves the other profiles as they are.` : 'The changes of all profiles.'),
      entries.length === 0 ? note('No changes found.')
        : element('ol', {class: 'history', 'aria-label': 'History'}, entries.map((entry, at) => entryItem(place, entry, at === 0 && !start))),
      notes.map(text => note(`Note: ${text}.`)),
      bar(start && turn('Newer', () => pages.pop()), before && turn('Older', () => pages.at(-1) === before || pages.push(before))),
    ];
  });
  return part;
}

function entryItem(place, entry, isNewest) {
  const {revision, time: at, user, message, origin, layers, profiles = [], sharedLayersChanged} = entry;
  const shared = layers.filter(layer => placeOf(layer).application !== place.application);
  const changes = distinctChanges(profiles);
  return element('li', {class: 'card'},
    bar(element('strong', {}, `Revision ${revision}`),
      element('span', {class: 'quiet grow'}, user && ['by ', element('strong', {}, user), ' · '], at && time(at), origin && ` · ${origin}`),
      mayCreateIn(layerOf(place)) && !isNewest && button('Roll back', () => rollBack(place, revision),
        {'aria-label': `Roll back to revision ${revision}`, title: 'Restore the properties as they were after this change'}),
      layers.some(mayCreateIn) && changes.length > 0 && !sharedLayersChanged && button('Undo', () => undo(place, revision),
        {'aria-label': `Undo revision ${revision}`, title: 'Revert only this change'})),
    message && element('p', {class: 'prose message'}, message),
    shared.map(layer => note(placeOf(layer).application === SHARED ? 'All applications share ' : 'Other applications can share ',
      element('a', {href: addressOf('history-of', placeOf(layer)), class: 'key inline'}, layer),
      mayCreateIn(layer) ? ', so Undo reaches them too.' : '. Someone who may write it can undo this change in its history.')),
    changes.length === 0 ? note('No property changed.') : changeTable(changes, place, UNFOLDED_ROWS));
}

/** Resolves with {changes, notes, changedLater}. */
async function readRollback(parameters) {
  const {changes: batch, notes, changedLater} = await api.get('application-history/rollback', parameters);
  const changes = await Promise.all(batch.map(async ({key, deleted, modRevision, ...after}) => {
    const before = await api.read(key);
    if ((before?.modRevision ?? 0) !== modRevision) {
      throw new Error(`Another client has just changed ${key}. Try again.`);
    }
    // A type that follows from the content is not part of the batch.
    return {key, before, after: deleted ? undefined : {contentType: after.value === undefined ? BINARY : TEXT, ...after}};
  }));
  return {changes, notes, changedLater};
}

/** For a profile that cannot be restored as a whole. The member's notes name the keys of the base layer that stay as they are. */
async function readLayerRollback(parameters) {
  const {changes, notes} = await readRollback({...parameters, layerOnly: true});
  return {changes, notes: [`only the layer of ${parameters.profile} is rolled back`, ...notes]};
}

async function rollBack(place, revision) {
  const parameters = {...parametersOf(place), revision};
  const {changes, notes} = await readRollback(parameters).catch(refusal =>
    (refusal.type === 'history-unavailable' && parameters.profile ? readLayerRollback(parameters) : Promise.reject(refusal)));
  const title = `Roll back to revision ${revision}`;
  await review(title, 'Roll back', changes, {notes, prefix: place.prefix, message: title});
}

/** Opens the review of the changes that take back one revision. */
export async function undo(place, revision) {
  const {changes, notes, changedLater} = await readRollback({...parametersOf(place), revision, undo: true});
  const keys = new Set(changes.map(({key}) => key));
  // The other name of a renamed key can be in a layer that this history does not cover.
  const across = await renamesAcross(revision, key => keys.has(key));
  if (across.renames.length > 0) {
    await undoKeys(revision, [...keys].map(key => ({key})), across);
    return;
  }
  const title = `Undo revision ${revision}`;
  await review(title, 'Undo', changes.map(change => (changedLater?.includes(change.key) ? {...change, ...CHANGED_LATER} : change)),
    {notes, prefix: place.prefix, message: title, update: changedLater && restoringTo(revision - 1, changes.map(({key}) => key), {prefix: ''})});
}
