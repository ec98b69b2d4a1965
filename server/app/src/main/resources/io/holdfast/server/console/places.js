// Where an application's keys are. A place is {prefix, application, profile}; `profile` is comma-separated, and later ones win.
import * as api from './api.js';
import {address} from './dom.js';
import {visibleLevel} from './rights.js';

export const DEFAULT_PREFIX = 'config/';
export const SHARED = 'application';

/** The place that is named like a layer: config/shop,prod. */
export function placeOf(name) {
  const [, prefix, application, profile = ''] = /^([^,]*\/|)([^,/]*)(?:,(.*))?$/s.exec(name.replace(/\/$/, ''));
  return {prefix, application, profile};
}

export const folderOf = ({prefix, application}) => `${prefix}${application}/`;

/** What the keys start with that declare the application's secrets. */
export const secretsOf = place => `holdfast/schemas/${folderOf(place)}@secret/`;

/** The application's highest layer. */
export const layerOf = ({prefix, application, profile}) => `${prefix}${application}${profile && ','}${profile.split(',').at(-1)}/`;

export const profileTitle = profile => profile || '(no profile)';

/** What precedes the application's name in a key under config/, which may follow a tenant's prefix; undefined for other keys. */
export const usualPrefixOf = key => /^(?:|.*?\/)config\//s.exec(key)?.[0];

/** The prefix of the applications that read some of these keys; undefined if none is known to. */
export async function prefixOf(keys) {
  const usual = keys.map(usualPrefixOf).find(Boolean);
  const reads = ({place}) => keys.some(key => !key.startsWith('holdfast/') && concerns(place)(key));
  return usual ?? (await readSchemas()).find(reads)?.place.prefix;
}

export const addressOf = (page, {prefix, application, profile}) =>
  address(page, `${prefix}${application}${profile && ','}${profile}`).replaceAll('%2C', ',');

/** The place that an instance reads, from its layers. */
export function placeOfReport({layers}) {
  const {prefix, application} = placeOf(layers[0]);
  const profiles = layers.filter(layer => layer.startsWith(`${prefix}${application},`)).map(layer => placeOf(layer).profile);
  return {prefix, application, profile: profiles.reverse().join(',')};
}

/** The places of the layers whose names begin with a text. */
export async function storedPlaces(start) {
  const folders = (await visibleLevel(start, 1000)).scopes.map(scope => scope.prefix).filter(folder => folder !== undefined);
  // A permission for all profiles is one for a prefix such as config/shop, with the comma.
  return (await Promise.all(folders.map(folder => (folder.includes('/', start.length) ? placeOf(folder.slice(0, folder.indexOf('/', start.length) + 1))
    : storedPlaces(folder))))).flat().filter(place => place.application);
}

/** The schemas of applications that are in effect, each with its `place`. */
export const readSchemas = async () => (await api.get('schemas')).schemas.filter(schema => schema.kind === 'application' && schema.active)
  .map(schema => ({...schema, place: {...placeOf(schema.target), profile: (schema.profiles ?? []).join(',')}}));

/** With the values of secrets, which the pages mask themselves. */
export const readProperties = ({prefix, application, profile}) =>
  api.get('properties', {prefix, application, profile: profile || undefined, reveal: true, maskEncrypted: true});

/** The keys that give a property a value, the strongest first. */
export const sourcesOf = ({source, hidden = []}) => (source ? [source, ...hidden] : hidden);

/** By the folder of an application, the named shared layers in its latest description. */
export const sharedLayersOf = new Map();

/** Whether a key can affect the application's properties, whatever the profile. */
export const concerns = place => key => key.startsWith('holdfast/schemas/')
  || [place.application, ...sharedLayersOf.get(folderOf(place)) ?? [], SHARED].some(name => ['/', ','].some(end => key.startsWith(`${place.prefix}${name}${end}`)));
