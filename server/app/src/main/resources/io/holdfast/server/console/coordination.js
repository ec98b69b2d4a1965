// An application's locks, leaders, scheduled jobs and service instances, as the member derives them.
import * as api from './api.js';
import {badge, bar, button, count, element, note, table, time} from './dom.js';
import {polledPart} from './rollouts.js';
import {shownName} from './text.js';

/**
 * @typedef {{instance?: string, lease: string, mode?: string, proclamation?: string}} Contender
 * @typedef {{name: string, kind: string, permits?: number, holders: Contender[], waiters: Contender[]}} Queue
 * @typedef {{name: string, scheduler: string, instance?: string, from?: string, until?: string, held: boolean}} Job
 * @typedef {{id: string, instance?: string, address?: string, port: number}} Registration
 * @typedef {{profile: string, locks: Queue[], elections: Queue[], jobs: Job[], registrations: Registration[]}} Profile
 */

const ROWS_STEP = 50;
const CONTENDERS_STEP = 10;

const nameOf = (/** @type {string} */ name) => element('span', {class: 'key'}, shownName(name));

/** @param {{instance?: string}} holder */
const instanceOf = ({instance}) => (instance ? element('strong', {}, shownName(instance)) : element('span', {class: 'quiet'}, 'unnamed instance'));

/** @param {Contender} one */
const contender = one => element('li', {}, instanceOf(one), one.mode && [' ', badge(one.mode)],
  one.proclamation && note('value ', element('code', {}, shownName(one.proclamation))), note('lease ', element('code', {}, one.lease)));

/** @param {Queue} lock */
const kindOf = ({kind, permits}) => (permits ? `semaphore with ${count(permits, 'permit')}` : kind.replace(/-lock$/, ' lock'));

/** @param {Job} job */
function claimOf({until, held}) {
  if (until === undefined) {
    return [badge('invalid', 'bad'), note('Delete the key of this job.')];
  }
  return held ? [badge('held', 'warn'), note('until ', time(until))] : badge('free');
}

/** @param {Registration} registration */
function addressOf({address, port}) {
  if (address === undefined) {
    return badge('invalid', 'bad');
  }
  return element('code', {}, shownName(address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`));
}

/** @param {Profile} profile */
const hasUnnamed = ({locks, elections, jobs, registrations}) =>
  [...[...locks, ...elections].flatMap(({holders, waiters}) => [...holders, ...waiters]), ...jobs, ...registrations].some(({instance}) => !instance);

/**
 * @param {Profile} shown
 * @param {number} factor how many steps of each list are shown
 * @param {() => void} showMore
 */
function section({profile, locks, elections, jobs, registrations}, factor, showMore) {
  const [rowsMax, contendersMax] = [ROWS_STEP * factor, CONTENDERS_STEP * factor];
  const more = (/** @type {number} */ hidden) => hidden > 0 && bar(button(`Show more (${hidden} not shown)`, showMore, {class: 'small'}));
  const listed = (/** @type {Contender[]} */ all) =>
    all.length > 0 && [element('ol', {class: 'contenders'}, all.slice(0, contendersMax).map(contender)), more(all.length - contendersMax)];
  /**
   * @template T
   * @param {string} title
   * @param {string[]} heads
   * @param {T[]} items
   * @param {(item: T) => unknown[]} row
   */
  const part = (title, heads, items, row) => items.length > 0
    && [element('h3', {}, title), table(`${title} in ${profile}`, heads, items.slice(0, rowsMax).map(row)), more(items.length - rowsMax)];
  return element('section', {class: 'coordination'}, element('h2', {}, 'Profile ', shownName(profile)),
    part('Locks', ['Lock', 'Held by', 'Waiting'], locks,
      lock => [[nameOf(lock.name), lock.kind !== 'lock' && note(kindOf(lock))], listed(lock.holders), listed(lock.waiters)]),
    part('Leaders', ['Election', 'Leader', 'Candidates'], elections, ({name, holders, waiters}) => [nameOf(name), listed(holders), listed(waiters)]),
    part('Scheduled jobs', ['Job', 'Last run', 'Lock'], jobs, job => [
      [nameOf(job.name), note(job.scheduler === 'shedlock' ? 'ShedLock' : 'Quarkus scheduler')],
      job.from && element('div', {}, instanceOf(job), note(time(job.from))), claimOf(job)]),
    part('Service instances', ['Instance', 'Address', 'ID'], registrations, one => [instanceOf(one), addressOf(one), nameOf(one.id)]));
}

/**
 * Shows all profiles that the user may read, the selected one first.
 *
 * @param {{prefix: string, application: string, profile: string}} place
 * @param {AbortSignal} signal
 */
export function coordinationTab({prefix, application, profile}, signal) {
  let factor = 1;
  const isSelected = (/** @type {Profile} */ one) => Number((profile || 'default').split(',').includes(one.profile));
  const part = /** @type {HTMLElement & {refresh: () => void}} */ (polledPart(signal, async () => {
    /** @type {{profiles: Profile[]}} */
    const {profiles} = await api.get('application-coordination', {prefix, name: application}, signal);
    const showMore = () => {
      factor *= 2;
      part.refresh();
    };
    return [
      profiles.length === 0 && note('No instance holds a lock, leads an election, has run a scheduled job or is registered as a service.'),
      profiles.toSorted((one, other) => isSelected(other) - isSelected(one)).map(one => section(one, factor, showMore)),
      profiles.some(hasUnnamed) && note('An unnamed instance has a library of an earlier release, or a connection of its own instead of the injected locks and services.'),
    ];
  }));
  return part;
}
