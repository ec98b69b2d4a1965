// Replaces a draft with a new version, such as after a rejection.
import * as api from './api.js';
import {ask, bar, button, element, note} from './dom.js';
import {changedEdits, editsOf} from './edits.js';
import {placeOf} from './places.js';
import {review} from './review.js';
import {withMasks} from './secrets.js';
import {ValueEditor} from './valueeditor.js';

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

/** The editor of a change's value. What is typed goes to `edits`, by key. */
function fieldFor(change, edits, prefix, signal) {
  const {key, after: {value: start, secret = true, masks, contentType}} = change;
  const findMasks = async value => (await withMasks([{key, value, contentType}], prefix))[0];
  const editor = new ValueEditor(key, {value: edits.get(key)?.value ?? start, stored: start, secret, findMasks, isCode: Boolean(masks)}, signal);
  editor.element.addEventListener('input', () => edits.set(key, {change, start, value: editor.value}));
  editor.element.addEventListener('keydown', event => event.key === 'Enter' && (event.ctrlKey || event.metaKey) && editor.element.closest('form').requestSubmit());
  editor.toggle.classList.add('small');
  return {editor, element: element('div', {class: 'revised'}, editor.labelled(), editor.toggle)};
}

/** Resolves with whether the user wants to review the edits. */
async function askForEdits(draft, changes, edits) {
  const shown = new AbortController();
  const fields = changes.filter(({after}) => after?.value !== undefined)
    .map(change => fieldFor(change, edits, placeOf(draft.target).prefix, shown.signal));
  await Promise.all(fields.map(({editor}) => editor.ready));
  const discard = button('Discard', () => {
    edits.clear();
    discard.closest('dialog').close();
  }, {class: 'small'});
  const asked = ask(`Revise ${draft.name}`, 'Review changes', async () => {}, draft.rejection && element('p', {class: 'notice warn'}, draft.rejection.message),
    changedEdits(edits).length > 0 && bar(note('Unsaved edits restored.'), discard),
    fields.map(one => one.element), note('In the review, you can leave out keys.'));
  fields[0]?.editor.element.closest('dialog').classList.toggle('wide', fields.some(({editor}) => editor.code));
  fields[0]?.editor.focus();
  return asked.finally(() => shown.abort());
}

/** Resolves with the outcome of the review. */
async function reviewEdits(draft, revised, edits) {
  const changes = await Promise.all(revised.map(async ({key, after, conflict}) => ({
    key,
    before: await api.read(key),
    after: after && edits.has(key) ? {...after, value: edits.get(key).value} : after,
    warning: conflict && 'This key has changed since the draft was created.',
  })));
  return review(`Review the new version of ${draft.name}`, 'Save', changes.filter(({before, after}) => before || after),
    {prefix: placeOf(draft.target).prefix, message: draft.message, replaced: draft, onSaved: keys => keys.forEach(key => edits.delete(key))});
}

export async function revise(draft, path) {
  if (draft.keys > FIELDS_MAX) {
    throw new Error(`This draft has more than ${FIELDS_MAX} keys. Import the corrected file as a new draft, and delete this one.`);
  }
  const edits = editsOf(`${draft.author} revises ${draft.name} of ${draft.target}`);
  // An unsaved edit can be of a key that the last version has left out.
  const changes = [...new Map([...changedEdits(edits).map(({change}) => change), ...await readChanges(path, draft)].map(one => [one.key, one])).values()];
  const page = location.hash;
  for (let isOpen = true; isOpen && location.hash === page;) {
    isOpen = await askForEdits(draft, changes, edits) && !await reviewEdits(draft, changes, edits);
  }
}
