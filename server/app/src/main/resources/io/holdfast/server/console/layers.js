// Asks the member what a change of keys needs beside it to give applications the promised properties.
// An update is {target, keys, source, revision, move}, as /api/v1/layer-update takes it.
import * as api from './api.js';

const OTHER_SPELLING = 'Another key sets this property now, or replaces its list.';
const REWRITTEN = 'It is written again unchanged: of two keys that set a property, the more recently modified one wins.';
const UNCHECKED = {403: 'you cannot read the whole layer', 410: 'their earlier order has been compacted', 413: 'the layer is too large to check'};

export const NO_CORRECTIONS = {required: [], dropped: new Set()};
export const CHANGED_LATER = {skipped: true, warning: 'This key was changed again later. Select it to revert the later change too.'};

/** The update for keys that are written for the first time. */
export const creating = changes => ({target: '', keys: changes.filter(({before}) => !before).map(({key}) => key)});

/** The update that gives some keys of a scope their state at an earlier revision. */
export const restoringTo = (revision, keys, {key, prefix = key}) =>
  ({target: prefix, source: prefix, revision: Number(revision), keys: [...new Set(keys)].map(one => one.slice(prefix.length))});

/**
 * Resolves with {required, dropped, isAtomic, warning}: further changes, and the keys whose changes must not be made.
 * Rejects if one revision cannot keep the properties.
 */
export async function correctionsFor(update, changes, prefix) {
  const skipped = new Set(changes.filter(change => change.skipped).map(change => change.key));
  const keys = update.keys.filter(name => !skipped.has(update.target + name));
  if (keys.length === 0) {
    return NO_CORRECTIONS;
  }
  try {
    const {rewrite, remove, omit, atomic} = await api.post('layer-update', {...update, keys, prefix});
    const deleted = new Set(changes.filter(change => !change.after).map(change => change.key));
    const removed = remove.filter(key => !skipped.has(key) && !deleted.has(key));
    const required = await Promise.all([...removed, ...rewrite].map(async (key, at) => {
      const before = await api.read(key);
      return at < removed.length ? {key, before, isRequired: true, note: OTHER_SPELLING} : {key, before, after: before, isRequired: true, note: REWRITTEN};
    }));
    return {required: required.filter(({before}) => before), dropped: new Set([...omit, ...removed]), isAtomic: atomic};
  } catch (refusal) {
    if (!UNCHECKED[refusal.status]) {
      throw refusal;
    }
    return {...NO_CORRECTIONS, warning: `Other keys may set the same properties: ${UNCHECKED[refusal.status]}.`};
  }
}
