// What changed in a key or a folder, by whom and when, and the ways back.
import * as api from './api.js';
import {difference} from './diff.js';
import {ask, bar, button, count, element, field, input, note, time} from './dom.js';
import {CHANGED_LATER, restoringTo} from './layers.js';
import {NEVER, livePart, within} from './live.js';
import {changesBetween, kindOf, review, sameEntry} from './review.js';
import {foldersAbove, mayChange, mayRead} from './rights.js';
import {keyLink, shownName} from './text.js';

const UNFOLDED_KEYS = 3;
const SINGLE_READS_MAX = 100;

export function historyOf(scope, signal) {
  /** Where each page begins that was turned to. Only the first page changes. */
  const pages = [];
  const turn = (text, step) => button(text, () => {
    step();
    part.refresh();
    part.scrollIntoView();
  });
  const part = livePart(signal, key => pages.length === 0 && within(scope)(key), async () => {
    const start = pages.at(-1);
    const {changes, before, compactRevision} = await api.get('changes', {...scope, before: start});
    return [
      changes.length === 0 ? note('No changes found.')
        : element('ol', {class: 'history', 'aria-label': 'History'},
          changes.map((change, at) => revisionItem(scope, change, at === 0 && !start))),
      compactRevision > 0 && note(`Changes up to revision ${compactRevision} have been compacted.`),
      changes.length > 0 && !changes.some(change => change.at)
        && note('To record the author and time of each change, start the members with ', element('code', {}, '--audit-log'), '.'),
      bar(start && turn('Newer', () => pages.pop()), before && turn('Older', () => pages.at(-1) === before || pages.push(before)),
        mayChange(scope) && button('Restore a revision by number', () => askForRevision(scope))),
    ];
  }, NEVER);
  return part;
}

function revisionItem(scope, change, isNewest) {
  const {modRevision: revision, keys, by, at} = change;
  const items = keys.map(one => element('div', {class: 'change'},
    scope.key === undefined && bar(one.key === undefined ? `base64: ${one.keyBase64}`
      : keyLink(one.key, shownName(one.key.slice(scope.prefix.length) || one.key)), kindOf(one)),
    difference(one)));
  const others = count(change.count - UNFOLDED_KEYS, 'more key');
  return element('li', {class: 'card'},
    bar(element('strong', {}, `Revision ${revision}`), scope.key !== undefined && kindOf(keys[0]),
      element('span', {class: 'quiet grow'}, by && ['by ', element('strong', {}, by), ' · '], at && time(at)),
      mayChange(scope) && !isNewest && button('Restore', async () => review(...await restoring(scope, revision)),
        {'aria-label': `Restore revision ${revision}`, title: 'Roll back to this revision'}),
      keys.every(one => one.key !== undefined && mayChange(one)) && button('Undo', () => undoInScope(scope, change),
        {'aria-label': `Undo revision ${revision}`, title: 'Revert only this change'})),
    items.slice(0, UNFOLDED_KEYS),
    items.length > UNFOLDED_KEYS && element('details', {},
      element('summary', {'aria-label': `${others} of revision ${revision}`}, others), items.slice(UNFOLDED_KEYS)),
    change.count > keys.length && note(`Showing the first ${keys.length} of ${count(change.count, 'key')}.`));
}

async function restoring(scope, revision) {
  const [now, then] = await Promise.all([api.readAll(scope), api.readAll(scope, revision)]);
  return [`Restore revision ${revision}`, 'Restore', changesBetween(now, then, true), {update: restoringTo(revision, [...now.keys(), ...then.keys()], scope)}];
}

async function askForRevision(scope) {
  let plan;
  if (await ask('Restore a revision', 'Review changes', async data => { plan = await restoring(scope, data.get('revision')); },
    field('Revision', input('revision', {type: 'number', min: 1, required: true})))) {
    await review(...plan);
  }
}

/** What to read for some keys: each by itself, or the folder that holds them all if they are many. */
function scopesOf(keys) {
  const prefix = keys.length > SINGLE_READS_MAX ? foldersAbove(keys[0]).findLast(folder => keys.every(key => key.startsWith(folder))) : undefined;
  return prefix && mayRead({prefix}) ? [{prefix}] : keys.map(key => ({key}));
}

/**
 * Resolves with the member's {renames, otherKeys} for the renames of a revision that have only one of their two names among the keys
 * to undo. Undoing that half alone would lose the value, or leave it under both names.
 */
export async function renamesAcross(revision, isUndone) {
  const {renames, otherKeys} = await api.get('renames', {revision});
  const across = renames.filter(({from, to}) => isUndone(from) !== isUndone(to));
  return {renames: across, otherKeys: across.length === renames.length ? otherKeys : []};
}

async function undoInScope(scope, {modRevision: revision, keys, count: total}) {
  await undoKeys(revision, total > keys.length ? [scope] : keys.map(({key}) => ({key})), await renamesAcross(revision, within(scope)));
}

/** Takes back what one revision did in some scopes, with the other halves of its renames. It leaves all other keys alone. */
export async function undoKeys(revision, scopes, {renames, otherKeys}) {
  const [single, folders] = [new Set(scopes.map(({key}) => key)), scopes.filter(({key}) => key === undefined)];
  const isInScopes = key => single.has(key) || folders.some(({prefix}) => key.startsWith(prefix));
  const halves = renames.flatMap(({from, to}) => [from, to]).filter(key => !isInScopes(key));
  const further = new Set([...halves, ...otherKeys]);
  const read = [...scopes, ...scopesOf(halves), ...otherKeys.map(key => ({key}))];
  const readAt = async at => new Map((await Promise.all(read.map(one => api.readAll(one, at)))).flatMap(part => [...part])
    .filter(([key]) => further.has(key) || isInScopes(key)));
  const [earlier, later, now] = await Promise.all([readAt(revision - 1), readAt(revision), readAt()]);
  // A key that the revision wrote with an unchanged value also returns to its place among the others.
  const touched = [...earlier.keys(), ...later.keys()].filter(key => earlier.get(key)?.modRevision !== later.get(key)?.modRevision
    && (!sameEntry(earlier.get(key), later.get(key)) || sameEntry(earlier.get(key), now.get(key))));
  const changes = changesBetween(now, earlier, true)
    .filter(({key}) => !sameEntry(earlier.get(key), later.get(key)))
    .map(change => (sameEntry(change.before, later.get(change.key)) ? change : {...change, ...CHANGED_LATER}));
  await review(`Undo revision ${revision}`, 'Undo', movingBack(changes, renames, now), {
    update: restoringTo(revision - 1, touched, {prefix: ''}),
    notes: renames.length > 0 ? [`This revision renamed ${count(renames.length, 'key')}, so both names are included.`] : [],
  });
}

/** As in a rename, a value keeps its lease, and its deletion comes last and needs the write under the other name. */
function movingBack(changes, renames, now) {
  const [oldNames, newNames] = [new Map(renames.map(({from, to}) => [to, from])), new Map(renames.map(({from, to}) => [from, to]))];
  return changes.map(change => {
    const lease = !change.before && now.get(newNames.get(change.key))?.lease;
    return lease ? {...change, lease, warning: undefined} : {...change, movedTo: change.after ? undefined : oldNames.get(change.key)};
  }).sort((one, other) => Boolean(one.movedTo) - Boolean(other.movedTo));
}
