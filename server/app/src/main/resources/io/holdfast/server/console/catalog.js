// The applications and layers that the member lists, with their last changes and their encryption.
import * as api from './api.js';
import {badge, element, note, time} from './dom.js';
import {mayRead} from './rights.js';

const ENCRYPTION = {application: ['encrypted', 'good'], partial: ['partly encrypted', 'warn'], none: ['not encrypted', '']};

/**
 * Each is {layer, prefix, application, profile, empty, encryption, changes}, and so also a place.
 *
 * @param scope {prefix, application}; without a prefix, the member looks in the usual places
 */
export async function readLayers({prefix, application} = {}) {
  const layers = [];
  let after;
  do {
    const page = await api.get('layers', {prefix, application, after});
    layers.push(...page.layers.map(layer => ({profile: '', ...layer})));
    ({after} = page);
  } while (after);
  return layers;
}

export const isReadable = ({prefix, application, profile}) =>
  profile.split(',').every(one => mayRead({prefix: `${prefix}${application}${one && ','}${one}/`}));

/** Each has its `place`, and what the member says of it: profiles, approvalRules, protections and encryption. */
export const readApplications = async prefix => (await api.get('applications', {prefix})).applications
  .map(one => ({...one, place: {prefix: one.prefix, application: one.name, profile: ''}}));

/** {application, exists, users, roles, settings} */
export const describe = ({prefix, application}, framework) => api.get('application', {prefix, name: application, framework});

export const encryptionBadge = state => Object.assign(badge(...ENCRYPTION[state]), {title: 'Whether new values are encrypted at rest'});

/** Who and when; the revision only if the history has neither. */
export const shownChange = ({revision, by, at}) => element('div', {class: 'changed', title: `Revision ${revision}`},
  at ? time(at, true) : element('span', {class: 'whole'}, `revision ${revision}`), by && [' ', note(`by ${by}`)]);
