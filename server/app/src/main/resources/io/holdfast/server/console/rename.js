// Renames a key or a folder: one reviewed change that writes the new keys and deletes the old ones.
import * as api from './api.js';
import {address, ask, button, field, input, note} from './dom.js';
import {APPLIED, review, sparingLeases} from './review.js';
import {mayChange, nameOf} from './rights.js';

export const renameButton = scope => button('Rename', async () => {
  let target;
  let changes;
  const isPlanned = await ask(`Rename ${nameOf(scope)}`, 'Review changes', async data => {
    target = scope.key === undefined ? data.get('name').replace(/\/?$/, '/') : data.get('name');
    changes = await renaming(scope, target);
  }, field('New name', input('name', {value: nameOf(scope), required: true, class: 'key'})),
  note('The history stays with the old name. Under another name, a secret may no longer be masked.'));
  const keys = changes?.filter(({movedTo}) => movedTo).map(({movedTo}) => movedTo.slice(target.length));
  if (isPlanned && await review(`Rename to ${target}`, 'Rename', changes, {update: {source: nameOf(scope), target, keys, move: true}}) === APPLIED) {
    location.hash = address(scope.key === undefined ? 'folder' : 'key', target);
  }
});

async function renaming(scope, target) {
  const source = nameOf(scope);
  const isFolder = scope.key === undefined;
  if (source === target || (isFolder && target.startsWith(source))) {
    throw new Error(isFolder ? 'Enter a name outside this folder.' : 'Enter a different name.');
  }
  const targetScope = isFolder ? {prefix: target} : {key: target};
  if (!mayChange(targetScope)) {
    throw new Error(`You do not have permission to change ${target}.`);
  }
  const [entries, existing] = await Promise.all([api.readAll(scope), api.readAll(targetScope)]);
  // Each deletion follows its copy, so that nothing is lost between batches.
  return [...entries].flatMap(([key, entry]) => {
    const movedTo = target + key.slice(source.length);
    if (existing.has(movedTo)) {
      throw new Error(`The key ${movedTo} already exists. Delete it first, or choose another name.`);
    }
    const deletion = sparingLeases({key, before: entry, movedTo});
    return [{key: movedTo, after: entry, lease: entry.lease, skipped: deletion.skipped}, deletion];
  });
}
