// What changed in a key or a folder, by whom and when, and the ways back.
import * as api from './api.js';
import {difference} from './diff.js';
import {ask, bar, button, count, element, field, input, note, time} from './dom.js';
import {CHANGED_LATER, restoringTo} from './layers.js';
import {livePart, within} from './live.js';
import {changesBetween, kindOf, review, sameEntry} from './review.js';
import {mayChange} from './rights.js';
import {keyLink, shownName} from './text.js';

const UNFOLDED_KEYS = 3;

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
  });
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
      keys.every(one => one.key !== undefined && mayChange(one)) && button('Undo', () => undo(scope, change),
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

/** Takes back one revision, and leaves alone the keys that it did not touch. */
async function undo(scope, {modRevision: revision, keys, count: total}) {
  const scopes = total > keys.length ? [scope] : keys.map(({key}) => ({key}));
  const readAt = async at => new Map((await Promise.all(scopes.map(one => api.readAll(one, at)))).flatMap(part => [...part]));
  const [earlier, later, now] = await Promise.all([readAt(revision - 1), readAt(revision), readAt()]);
  // A key that the revision wrote with an unchanged value also returns to its place among the others.
  const touched = [...earlier.keys(), ...later.keys()].filter(key => earlier.get(key)?.modRevision !== later.get(key)?.modRevision
    && (!sameEntry(earlier.get(key), later.get(key)) || sameEntry(earlier.get(key), now.get(key))));
  await review(`Undo revision ${revision}`, 'Undo', changesBetween(now, earlier, true)
    .filter(({key}) => !sameEntry(earlier.get(key), later.get(key)))
    .map(change => (sameEntry(change.before, later.get(change.key)) ? change : {...change, ...CHANGED_LATER})),
  {update: restoringTo(revision - 1, touched, scope)});
}
