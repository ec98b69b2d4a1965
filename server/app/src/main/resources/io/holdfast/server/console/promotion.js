// Shows the member's preview of a promotion for review. The member chooses the changes, leaves out the secrets, and creates the draft.
import * as api from './api.js';
import {targetOf} from './draft.js';
import {say} from './dom.js';
import {prefixOf} from './places.js';
import {review} from './review.js';

/**
 * @typedef {{key: string, source?: string, sourceRevision: number, value?: string, contentType?: string, required: boolean}} PromotedKey
 * @typedef {{revision: number, changes: PromotedKey[], secretKeys: string[], leasedKeys: string[], warnings: string[],
 *   orderConflict?: string, atomic: boolean, previewId: string}} Preview
 * @typedef {{source: string, target: string, prefix?: string, replace?: boolean, properties?: string[]}} Request
 * @typedef {{key: string, skipped?: boolean}} ReviewedChange
 */

const REQUIRED = 'This keeps the right key in effect: of two keys that set a property, the more recently modified one wins.';

/**
 * Reads the values of some changes, for the review.
 *
 * @param {PromotedKey[]} changes
 * @param {number} revision
 * @param {string[]} folders are read as a whole, and other keys one by one
 */
async function withValues(changes, revision, folders) {
  const known = new Map((await Promise.all(folders.map(prefix => api.readAll({prefix, key: undefined}, revision)))).flatMap(keys => [...keys]));
  const entry = (/** @type {string} */ key) => (folders.some(folder => key.startsWith(folder)) ? known.get(key) : api.read(key, revision));
  return Promise.all(changes.map(async ({key, source, value, contentType, required}) => ({
    key,
    before: await entry(key),
    after: value === undefined ? source && await entry(source) : {value, contentType},
    ...required && {isRequired: true, note: REQUIRED},
  })));
}

/**
 * @param {Preview} preview
 * @param {string} target
 */
function remarks({secretKeys, leasedKeys, warnings}, target) {
  const named = (/** @type {string[]} */ keys) => keys.map(key => (key.startsWith(target) ? key.slice(target.length) : key)).join(', ');
  return [
    secretKeys.length > 0 && `Left out because they hold secrets: ${named(secretKeys)}. Set them separately if they are needed.`,
    leasedKeys.length > 0 && `Left out because they are attached to leases: ${named(leasedKeys)}.`,
    ...warnings.map(text => `Warning: ${text}`),
  ].filter(text => text !== false);
}

/**
 * Resolves with the outcome of the review.
 *
 * @param {string} title
 * @param {Request} wanted
 */
export async function promote(title, wanted) {
  const prefix = wanted.prefix ?? await prefixOf([wanted.target]);
  const request = {...wanted, prefix};
  const isInLayer = prefix !== undefined && targetOf([`${wanted.target}any`], prefix) !== undefined;
  /** @type {Preview} */
  const first = await api.post('promotions', {...request, preview: true});
  if (first.changes.length === 0) {
    say(['No changes to apply.', ...remarks(first, wanted.target)].join(' '), 15_000);
    return undefined;
  }
  const offered = first.changes.filter(({required}) => !required);
  const shown = new Map(offered.map(({key, sourceRevision}) => [key, sourceRevision]));
  const correct = async (/** @type {ReviewedChange[]} */ changes) => {
    const selected = {...request, excludedKeys: changes.filter(({skipped}) => skipped).map(({key}) => key)};
    /** @type {Preview} */
    const preview = await api.post('promotions', {...selected, preview: true});
    const own = new Set(preview.changes.filter(({required}) => !required));
    if (preview.orderConflict) {
      throw new Error(`One revision cannot keep the effective properties: ${preview.orderConflict}. Remove the property from one of these keys.`);
    } else if ([...own].some(({key, sourceRevision}) => shown.get(key) !== sourceRevision)) {
      throw new Error('The source or the target has changed. Cancel, and review the promotion again.');
    }
    const kept = new Set([...own].map(({key}) => key));
    return {
      required: await withValues(preview.changes.filter(change => !own.has(change)), preview.revision, []),
      dropped: new Set(changes.filter(({key, skipped}) => !skipped && !kept.has(key)).map(({key}) => key)),
      isAtomic: preview.atomic,
      createDraft: isInLayer && (async (/** @type {{name: string, message: string}} */ {name, message}, /** @type {object} */ headers) =>
        ({...await api.post('promotions', {...selected, draft: name, message, previewId: preview.previewId}, headers), name})),
    };
  };
  const changes = await withValues(offered, first.revision, wanted.properties ? [] : [wanted.source, wanted.target]);
  return review(title, 'Promote', changes, {prefix, notes: remarks(first, wanted.target), correct});
}
