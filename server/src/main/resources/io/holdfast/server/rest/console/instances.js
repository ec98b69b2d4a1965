// The instances that report which revision they run, and whether their keys have changed since.
import * as api from './api.js';
import {prefixRange, toWire} from './bytes.js';
import {badge, element, note, time} from './dom.js';
import {mayRead, rights} from './rights.js';
import {Sorting} from './sorting.js';
import {shownName} from './text.js';

export const REPORTS = 'holdfast/instances/';
const MOODS = {'last good start': 'bad', rejected: 'bad', 'restart required': 'warn', behind: 'warn', unknown: '', current: 'good'};

/** Where the user may read the reports of one application, or of all. */
export function reportScopes(application) {
  const prefix = application === undefined ? REPORTS : `${REPORTS}${application}/`;
  return mayRead({prefix}) ? [{prefix}] : rights.roots.filter(root => root.prefix?.startsWith(prefix));
}

/** The reports of one application or of all, and the number of invalid ones; undefined without permission. */
export async function readReports(application) {
  const scopes = reportScopes(application);
  if (scopes.length === 0) {
    return undefined;
  }
  const entries = (await Promise.all(scopes.map(scope => api.readAll(scope)))).flatMap(all => [...all.values()]);
  const reports = entries.map(reportIn).filter(Boolean);
  return {reports, invalid: entries.length - reports.length};
}

export const reportsNote = isPermitted => (isPermitted
  ? note('An instance is listed while it runs with ', element('code', {}, 'holdfast.config.report=true'), '.')
  : note('Listing instances requires read permission on ', element('code', {}, REPORTS), ', or an application’s folder in it.'));

/**
 * Adds each one's `state`; those that need attention come first.
 *
 * @param layers from the catalog; the member is asked only about those that have no history there
 */
export async function withStates(reports, layers = []) {
  const asked = new Map();
  const ask = (prefix, {revision, storedAt}) => {
    const question = `${revision} ${prefix}`;
    if (!asked.has(question)) {
      // A report can name a revision that this store has not reached.
      const listed = revision <= storedAt ? listedState(layers, prefix, revision) : undefined;
      asked.set(question, mayRead({prefix}) ? listed ?? stateOfPrefix(prefix, revision) : 'unknown');
    }
    return asked.get(question);
  };
  const rank = ({state}) => Object.keys(MOODS).indexOf(state);
  return (await Promise.all(reports.map(async report => ({...report, state: await stateOf(report, ask)}))))
    .sort((one, other) => rank(one) - rank(other) || one.instance.localeCompare(other.instance, 'en', {numeric: true}));
}

/** Undefined for a value that is no report: any program may write there. */
function reportIn({key, value, modRevision}) {
  try {
    const {format, instance, revision, since, prefixes, rejected = [], restartRequired = [], startFallback = []} = JSON.parse(value);
    const isWhole = format === 1 && Number.isSafeInteger(revision) && revision >= 0
      && [instance, since, ...prefixes, ...restartRequired, ...startFallback, ...rejected.flatMap(one => [one.target, one.reason])]
        .every(text => text.isWellFormed())
      && [prefixes, restartRequired, startFallback].every(Array.isArray) && fitsProfiles(key, prefixes);
    const application = key.slice(REPORTS.length).split('/')[0];
    return isWhole ? {application, instance, revision, storedAt: modRevision, since, prefixes, rejected, restartRequired, startFallback} : undefined;
  } catch {
    return undefined;
  }
}

/** A key that names its instance's profiles cannot report for the layers of others. */
function fitsProfiles(key, prefixes) {
  const profiles = key.slice(REPORTS.length).match(/^[^/]+\/@([^/@]*)@/)?.[1].replaceAll('+', ' ').split(',').map(decodeURIComponent);
  return !profiles || prefixes.map(prefix => prefix.match(/,([^/,]+)\/$/)?.[1]).every(profile => !profile || profiles.includes(profile));
}

async function stateOf(report, ask) {
  const {prefixes, rejected, restartRequired, startFallback} = report;
  if (startFallback.length > 0) {
    return 'last good start';
  }
  if (rejected.length > 0) {
    return 'rejected';
  }
  if (restartRequired.length > 0) {
    return 'restart required';
  }
  const states = await Promise.all(prefixes.map(prefix => ask(prefix, report)));
  return ['behind', 'unknown'].find(state => states.includes(state)) ?? 'current';
}

/** Undefined if the list does not decide it. A layer that is missing under a prefix with a history has had no key. */
function listedState(layers, name, revision) {
  const listed = layers.find(({layer}) => layer === name);
  if (!listed) {
    return layers.some(({prefix, changes}) => changes[0]?.at && prefix === name.replace(/[^/]+\/$/, '')) ? 'current' : undefined;
  }
  const [last] = listed.changes;
  return last?.at && (last.revision > revision ? 'behind' : 'current');
}

/** Behind if a key is newer than the revision, or if there are fewer keys than then. */
async function stateOfPrefix(prefix, revision) {
  const range = toWire(prefixRange(prefix));
  const now = await api.call('kv/range', {...range, min_mod_revision: revision + 1, keys_only: true, limit: 1});
  if (now.kvs) {
    return 'behind';
  }
  if (revision > Number(now.header.revision)) {
    return 'unknown';
  }
  try {
    return (await api.call('kv/range', {...range, revision, count_only: true})).count === now.count ? 'current' : 'behind';
  } catch (refusal) {
    // Configuration that has not changed for long is older than the history.
    if (refusal.type === 'compacted') {
      return 'current';
    }
    throw refusal;
  }
}

/** What the instance has not applied, and why. */
function details({rejected, restartRequired, startFallback}) {
  return [
    startFallback.length > 0 && note('Started with the last good values after a failed start. Changed since then: ',
      element('code', {}, startFallback.join(', '))),
    ...rejected.map(({target, reason}) => note(element('code', {}, target), `: ${reason}`)),
    restartRequired.length > 0 && note('Restart required for ', element('code', {}, restartRequired.join(', '))),
  ];
}

export function currentBadge(instances) {
  const current = instances.filter(instance => instance.state === 'current').length;
  const unknown = instances.filter(instance => instance.state === 'unknown').length;
  return badge(`${current} of ${instances.length} current${unknown ? `, ${unknown} unknown` : ''}`, current === instances.length ? 'good' : 'warn');
}

export const instanceSorting = onChange =>
  new Sorting({Instance: one => one.instance, State: one => one.state, Revision: one => one.revision, Since: one => one.since}, onChange);

export const instanceTable = (name, instances, sorting) =>
  sorting.table(`Instances of ${name}`, ['Instance', 'State', 'Revision', 'Since', 'Top layer'], instances, one => [
    element('strong', {}, shownName(one.instance)), element('div', {}, badge(one.state, MOODS[one.state]), details(one)), one.revision, time(one.since),
    element('span', {class: 'key', title: one.prefixes.join(' > ')}, shownName(one.prefixes[0] ?? ''))]);
