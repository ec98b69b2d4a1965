// Replaces a draft with a new version, such as after a rejection.
import * as api from './api.js';
import {ask, element, field, note} from './dom.js';
import {placeOf} from './places.js';
import {review} from './review.js';
import {inputFor} from './values.js';

const FIELDS_MAX = 200;

async function readChanges(path, {draftId, keys}) {
  const all = [];
  for (let page = 0, hasMore = true; hasMore; page++) {
    const {changes, next} = await api.get(`${path}/changes`, {draftId, page, reveal: true});
    all.push(...changes);
    hasMore = next !== undefined;
  }
  if (all.length < keys || all.some(({key}) => key === undefined)) {
    throw new Error('You cannot read all keys of this draft in the console. Create a new draft instead.');
  }
  return all;
}

export async function revise(draft, path) {
  if (draft.keys > FIELDS_MAX) {
    throw new Error(`This draft has more than ${FIELDS_MAX} keys. Import the corrected file as a new draft, and delete this one.`);
  }
  const fields = (await readChanges(path, draft)).map(change => {
    const {key, after} = change;
    const control = after?.value !== undefined && inputFor({name: key, secret: after.secret !== false}, after.value);
    return {...change, control, start: control.value};
  });
  if (await ask(`Revise ${draft.name}`, 'Review changes', async () => {}, draft.rejection && element('p', {class: 'notice warn'}, draft.rejection.message),
    fields.map(({key, control}) => control && field(key, control)), note('In the review, you can leave out keys.'))) {
    const changes = await Promise.all(fields.map(async ({key, after, conflict, control, start}) => ({
      key,
      before: await api.read(key),
      // A text area has only line feeds, so an untouched value is kept as it was.
      after: control.value === start ? after : {...after, value: control.value},
      warning: conflict && 'This key has changed since the draft was created.',
    })));
    await review(`Review the new version of ${draft.name}`, 'Save', changes.filter(({before, after}) => before || after),
      {prefix: placeOf(draft.target).prefix, message: draft.message, replaced: draft});
  }
}
