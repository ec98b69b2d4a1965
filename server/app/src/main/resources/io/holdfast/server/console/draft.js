// Saves reviewed changes as a draft, which is approved and rolled out later.
import * as api from './api.js';
import {durationText} from './deadline.js';
import {ask, field, input, note} from './dom.js';
import {folderOf, placeOf} from './places.js';
import {foldersAbove} from './rights.js';
import {draftsChanged, referenceOf} from './rollouts.js';
import {postInParts} from './uploads.js';

/** The folder of the application under `prefix` whose layers hold all the keys; undefined if there is none. */
export function targetOf(keys, prefix) {
  const targets = new Set(keys.map(key => {
    const layer = key.startsWith(prefix) && foldersAbove(key).find(folder => folder.length > prefix.length);
    return layer ? folderOf(placeOf(layer)) : undefined;
  }));
  return targets.size === 1 ? [...targets][0] : undefined;
}

/** For keys outside the usual prefix: the outermost layer that they share, below one folder if possible. */
export const guessTarget = keys => [...foldersAbove(keys[0]).slice(0, 1), ''].map(prefix => targetOf(keys, prefix)).find(Boolean) ?? '';

/** Such as shop-20260102-150405, in UTC. */
export const proposedName = target =>
  `${placeOf(target).application.replace(/[^A-Za-z0-9]+/g, '-').replace(/^-/, '').slice(0, 30) || 'draft'}-${new Date().toISOString().replace(/[-:]|\..*/g, '').replace('T', '-')}`;

/** A draft's ID changes with its content. */
const requireUnchanged = draft => api.get(`rollouts/${encodeURIComponent(referenceOf(draft))}`).catch(failure => {
  throw failure.status === 404
    ? new Error(`The draft ${draft.name} has been replaced or deleted since you opened it. Save your version under another name.`, {cause: failure})
    : failure;
});

const withDoubt = (failure, name) => (failure.status !== undefined && api.isUnconfirmed(failure)
  ? new Error(`${failure.message.replace(/\.?$/, '.')} The draft may have been saved. If you try again and the name ${name} is in use, it was.`, {cause: failure})
  : failure);

/**
 * Resolves with the draft's name and ID, or with undefined if the visitor cancels. `create` replaces the request that stores the changes.
 * It asks for a message only if `message` is undefined. In an emergency, it also publishes the draft.
 */
export async function saveAsDraft(target, changes, {overrides, message, replaced, needsApproval, create, durationSeconds}) {
  let name;
  const {emergency} = overrides.selected;
  const [title, verb] = emergency ? ['Publish without approval', 'Publish'] : needsApproval ? ['Request approval', 'Send request'] : ['Save as draft', 'Save draft'];
  await ask(title, verb, async data => {
    const draft = {name: data.get('name').trim(), target: data.get('target').trim().replace(/\/?$/, '/'), message: (message ?? data.get('message')).trim(),
      replace: data.get('name').trim() === (name?.split('@')[0] ?? replaced?.name), durationSeconds};
    if (!name && draft.replace) {
      await requireUnchanged(replaced);
    }
    name = referenceOf(await overrides.send(headers => (create ? create(draft, headers) : postInParts('rollouts', draft, changes, headers)))
      .catch(failure => Promise.reject(withDoubt(failure, draft.name))));
    if (emergency) {
      await overrides.send(headers => api.post(`rollouts/${encodeURIComponent(name)}/start`, {}, headers));
    }
    draftsChanged();
  },
  emergency ? note('All instances get the changes at once.')
    : note(needsApproval && 'The changes become a draft in the inbox of its approvers. ', 'No instance sees a draft until you start its rollout.'),
  durationSeconds !== undefined && note(durationText(durationSeconds)),
  message === undefined && field('Message (optional)', input('message', {placeholder: 'Why this change is needed'})),
  field('Name', input('name', {value: replaced?.name ?? proposedName(target), required: true, class: 'key'})),
  field('Application folder', input('target', {value: target, required: true, readonly: Boolean(create), class: 'key'})));
  return name;
}
