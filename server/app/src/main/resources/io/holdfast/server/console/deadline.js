// Temporary changes: the duration in a review, and the deadline beside a property and on its rollout's page.
import * as api from './api.js';
import {address, ask, badge, button, duration, element, field, input, note, time} from './dom.js';
import {Overrides} from './overrides.js';
import {draftsChanged, offered, referenceOf} from './rollouts.js';
import {rights} from './rights.js';

/**
 * @typedef {{durationSeconds: number, state: string, dueAt?: string, detail?: string, cancelRequestedBy?: string,
 *   rollout?: string, properties?: string[]}} Deadline
 * @typedef {{name: string, draftId: string, layers: string[], reachedLayers: string[], author: string, approver?: string,
 *   deadline?: Deadline, revertedBy?: string, actions: {name: string}[]}} Rollout
 */

const MINUTES_MAX = 30 * 24 * 60;
const NAMES_MAX = 10;

/** The field of a review that makes its changes temporary. */
export class DurationField {
  #minutes = /** @type {HTMLInputElement} */ (input('minutes', {type: 'number', min: 0.1, max: MINUTES_MAX, step: 'any', class: 'short'}));
  element = field('Undo after (minutes, optional)', this.#minutes);

  /** @param {Rollout} [replaced] a new version of a draft keeps its duration */
  constructor(replaced) {
    this.#minutes.value = replaced?.deadline ? String(replaced.deadline.durationSeconds / 60) : '';
  }

  get text() {
    return this.#minutes.value;
  }

  set text(minutes) {
    this.#minutes.value = minutes;
  }

  /** An unreadable number counts too, so that it never makes a change permanent. */
  get isSet() {
    return this.#minutes.value !== '' || this.#minutes.validity.badInput;
  }

  /** Undefined for a permanent change. */
  get seconds() {
    return this.isSet ? this.#minutes.valueAsNumber * 60 : undefined;
  }

  /** @param {boolean} isPossible whether the changes can be a temporary draft */
  offer(isPossible) {
    this.element.hidden = !isPossible && !this.isSet;
  }
}

/** @param {number} seconds */
export const durationText = seconds => `The previous values are restored ${duration(seconds)} after the publication, without another approval.`;

/** @param {Deadline} deadline */
const isTroubled = ({state, detail}) => state === 'failing' || (state === 'pending' && detail !== undefined);

/** @param {Deadline} deadline */
const untilLink = deadline => element('a', {href: address('rollout', deadline.rollout), class: 'inline'},
  deadline.state === 'failing' ? 'since ' : 'until ', time(deadline.dueAt, true));

/**
 * @param {Deadline[]} deadlines those of an application's properties
 * @param {string} name
 */
export const deadlineOf = (deadlines, name) => deadlines.find(({properties}) => properties?.includes(name));

/** @param {Deadline} [deadline] */
export const deadlineMark = deadline => deadline
  && element('div', {}, deadline.state === 'failing' ? badge('overdue', 'bad') : badge('temporary', 'warn'), ' ', untilLink(deadline));

/**
 * Says what no row shows: why a restore fails, and which properties are removed for a time.
 *
 * @param {Deadline[]} deadlines
 * @param {{name: string}[]} rows
 */
export function deadlineNotices(deadlines, rows) {
  const names = new Set(rows.map(({name}) => name));
  return deadlines.map(deadline => {
    const removed = (deadline.properties ?? []).filter(name => !names.has(name));
    return [
      isTroubled(deadline) && element('p', {class: 'notice bad'}, 'A temporary change cannot be undone (', untilLink(deadline), `): ${deadline.detail}.`),
      removed.length > 0 && element('p', {class: 'notice warn'}, 'Temporarily removed (', untilLink(deadline),
        `): ${removed.slice(0, NAMES_MAX).join(', ')}${removed.length > NAMES_MAX ? ', …' : ''}`),
    ];
  });
}

/** @param {Deadline} deadline */
function stateText({state, durationSeconds, dueAt, detail}) {
  const rest = detail ? ` (${detail}).` : '.';
  switch (state) {
    case 'unpublished': return ['Temporary: ', durationText(durationSeconds)];
    case 'pending': return ['Temporary: ', ['The previous values are restored on ', time(dueAt), rest]];
    case 'failing': return ['Overdue: ', ['The restore was due on ', time(dueAt), `. It fails and is retried${rest}`]];
    case 'restored': return ['Ended: ', ['The deadline passed on ', time(dueAt), rest]];
    default: return ['Permanent: ', `The deadline was cancelled${rest}`];
  }
}

/**
 * @param {Rollout} rollout
 * @param {boolean} grants whether another user has asked for it
 */
function cancel(rollout, grants) {
  const overrides = new Overrides();
  overrides.offerEmergency(!grants && /** @type {string[]} */ (rights.privileges).includes('emergency-write') && Boolean(rollout.approver ?? rollout.deadline?.cancelRequestedBy));
  return ask(`Cancel the deadline of ${rollout.name}`, 'Make permanent',
    () => overrides.send((/** @type {object} */ headers) => api.post(`rollouts/${encodeURIComponent(referenceOf(rollout))}/cancel-deadline`, {}, headers)),
    note('The change stays in effect. ', grants ? 'You approve that.' : 'Where approval is required, this creates a draft, and the change stays temporary until that is approved.'),
    overrides.element);
}

/**
 * The part of a rollout's page about its deadline.
 *
 * @param {Rollout} rollout
 * @param {() => void} refresh
 */
export function deadlineSection(rollout, refresh) {
  const {deadline} = rollout;
  // After a revert, the deadline has nothing left to restore.
  if (!deadline || (rollout.revertedBy && ['pending', 'failing'].includes(deadline.state))) {
    return undefined;
  }
  const {state, cancelRequestedBy: asker} = deadline;
  const [title, text] = stateText(deadline);
  const grants = asker !== undefined && asker !== rights.user;
  const mood = {failing: 'bad', restored: '', cancelled: ''}[state] ?? 'warn';
  return element('p', {class: `notice ${mood}`}, element('strong', {}, title), text,
    asker && ` ${asker} asks to make it permanent, which needs approval.`, ' ',
    offered(rollout, 'cancel-deadline')
      && button(grants ? 'Approve the cancellation' : 'Cancel the deadline', () => cancel(rollout, grants).finally(refresh).finally(draftsChanged), {class: 'small'}));
}
