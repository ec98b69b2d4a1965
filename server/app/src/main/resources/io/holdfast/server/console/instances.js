// The running instances, in the states that the member gives them.
import * as api from './api.js';
import {badge, bar, count, element, fill, note, time} from './dom.js';
import {livePart} from './live.js';
import {layerOf, placeOfReport} from './places.js';
import {restartButtons} from './restart.js';
import {mayRead, rights} from './rights.js';
import {Sorting} from './sorting.js';
import {shownName} from './text.js';

export const REPORTS = 'holdfast/instances/';
const MOODS = {'last-good-start': 'bad', rejected: 'bad', 'restart-required': 'warn', behind: 'warn', unknown: '', current: 'good'};

/** Where the user may read the reports of one application, or of all. */
export function reportScopes(application) {
  const prefix = application === undefined ? REPORTS : `${REPORTS}${application}/`;
  return mayRead({prefix}) ? [{prefix}] : rights.roots.filter(root => root.prefix?.startsWith(prefix));
}

/**
 * The instances of one application or of all as `reports`, and the number of invalid ones; undefined without permission.
 *
 * @param place adds `states`: by property, the states on the instances of that place
 */
export async function readReports(application, place) {
  const found = reportScopes(application).length > 0
    && await api.get('instances', {application, ...(place && {properties: true, prefix: place.prefix, profile: place.profile || undefined})});
  const sets = found.sets?.map(set => set.map(at => found.instances[at].name));
  return found.permitted ? {
    reports: found.instances,
    invalid: found.invalid,
    states: Map.groupBy(found.states.map(one => ({...one, names: sets[one.set]})), ({property}) => property),
  } : undefined;
}

export const reportsNote = isPermitted => (isPermitted
  ? note('An instance is listed while it runs, except in a test, in dev mode or with ', element('code', {}, 'holdfast.config.report=false'), '.')
  : note('Listing instances requires read permission on ', element('code', {}, REPORTS), ', or an application’s folder in it.'));

const rank = ({state}) => Object.keys(MOODS).indexOf(state);

/** Those that need attention come first. */
export const byAttention = reports => reports.toSorted((one, other) => rank(one) - rank(other) || one.name.localeCompare(other.name, 'en', {numeric: true}));

/** What the instance has not applied, and why. */
function details({rejected, restartRequired, startFallback, overridden}) {
  return [
    startFallback.length > 0 && note('Started with the last good values after a failed start. Changed since then: ',
      element('code', {}, startFallback.join(', '))),
    ...rejected.map(({target, reason}) => note(element('code', {}, target), `: ${reason}`)),
    restartRequired.length > 0 && note('Restart required for ', element('code', {}, restartRequired.join(', '))),
    overridden.length > 0 && note('Another source overrides ', element('code', {}, overridden.join(', '))),
  ];
}

export function currentBadge(instances) {
  const current = instances.filter(instance => instance.state === 'current').length;
  const unknown = instances.filter(instance => instance.state === 'unknown').length;
  return badge(`${current} of ${instances.length} current${unknown ? `, ${unknown} unknown` : ''}`, current === instances.length ? 'good' : 'warn');
}

export const instanceSorting = onChange =>
  new Sorting({Instance: one => one.name, State: one => one.state, Revision: one => one.revision, Since: one => one.since}, onChange);

const waitsForRestart = ({state}) => state === 'restart-required' || state === 'last-good-start';

function restartBar(instances) {
  const buttons = restartButtons(instances.filter(waitsForRestart).map(one => layerOf(placeOfReport(one))));
  return buttons.length > 0 && bar(buttons);
}

/** Says that an undo is not in effect yet. */
export function restartBanner(place, signal) {
  const part = livePart(signal, key => key.startsWith(`${REPORTS}${place.application}/`), async () => {
    const reports = (await readReports(place.application))?.reports ?? [];
    const waiting = reports.filter(one => waitsForRestart(one) && one.layers.includes(layerOf(place)));
    return waiting.length > 0 && [
      element('p', {class: 'notice warn'}, `${count(waiting.length, 'instance waits', 'instances wait')} for a restart to get the stored values.`),
      restartBar(waiting)];
  });
  fill(part);
  return part;
}

export const instanceTable = (name, instances, sorting, all = instances) => [
  restartBar(all),
  sorting.table(`Instances of ${name}`, ['Instance', 'State', 'Revision', 'Since', 'Top layer'], instances, one => [
    element('strong', {}, shownName(one.name)), element('div', {}, badge(one.state.replaceAll('-', ' '), MOODS[one.state]), details(one)), one.revision, time(one.since),
    element('span', {class: 'key', title: one.layers.join(' > ')}, shownName(one.layers[0] ?? ''))]),
];
