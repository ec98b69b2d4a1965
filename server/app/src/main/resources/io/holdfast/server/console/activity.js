// The changes, rollouts and restarts of all applications that the user may read, each with its undo.
import * as api from './api.js';
import {badge, bar, button, count, element, field, form, input, note, select, submit, time} from './dom.js';
import {livePart} from './live.js';
import {DEFAULT_PREFIX, addressOf, placeOf} from './places.js';
import {changeTable, distinctChanges} from './plan.js';
import {draftsChanged, referenceOf, rolloutLink, stateBadge} from './rollouts.js';
import {abort, revert} from './steering.js';
import {shownName} from './text.js';
import {undo as undoRevision} from './timeline.js';

/**
 * @typedef {object} Details
 * @property {number} revision
 * @property {string} [time]
 * @property {string} [user]
 * @property {string} [message]
 * @property {string} [origin]
 * @property {string[]} keys
 * @property {string[]} layers
 * @property {object[]} profiles
 * @property {string[]} problems
 */

/**
 * @typedef {object} Entry
 * @property {'change' | 'rollout' | 'restart' | 'deletion'} kind
 * @property {string} prefix
 * @property {string} application
 * @property {Details} details
 * @property {number} omittedChanges
 * @property {{name: string, draftId: string, state: string, startedAt: string, restart: boolean, automatic: boolean, dueAt?: string,
 *   status: {label: {text: string}, remarks: string[], problems: string[]}, reason?: string}} [rollout]
 * @property {{user: string, reason?: string}} [approvalSkipped]
 * @property {{kind: 'revert' | 'abort' | 'rollback' | 'none', note?: string}} undo
 */

/** @typedef {{entries: Entry[], nextPageToken?: string, gaps: string[], notes: string[]}} Page */
/** @typedef {{since?: string, until?: string}} Period */

const ENTRIES_PER_PAGE = 20;
const UNFOLDED_ROWS = 5;
const CUSTOM = 'custom';
const PERIODS = {'': 'Any time', '15m': 'Last 15 minutes', '1h': 'Last hour', '24h': 'Last 24 hours', '7d': 'Last 7 days', [CUSTOM]: 'From … to …'};

/**
 * @param {string} name is not used
 * @param {AbortSignal} signal
 */
export function activityPage(name, signal) {
  /** @type {Period} */
  let period = {};
  /** @type {string[]} The token of each page that was turned to. */
  let tokens = [];
  /** @type {(text: string, next: string[]) => HTMLElement} */
  const turn = (text, next) => button(text, () => {
    tokens = next;
    part.refresh();
    part.scrollIntoView();
    part.focus({preventScroll: true});
  });
  const part = livePart(signal, (/** @type {string} */ key) => tokens.length === 0 && !key.includes('holdfast/') && key.includes(DEFAULT_PREFIX), async () => {
    const shown = tokens;
    const {entries, nextPageToken, gaps, notes} = await readPage(period, shown.at(-1));
    return [
      gaps.map(text => element('p', {class: 'notice warn'}, `Incomplete: ${text}.`)),
      entries.length === 0 ? note(`No activity is recorded for the applications that you may read${period.since || period.until ? ' in this period' : ''}.`)
        : element('ol', {class: 'history', 'aria-label': 'Activity'}, entries.map(entry => entryItem(entry, part.refresh))),
      notes.map(text => note(`Note: ${text}.`)),
      bar(shown.length > 0 && turn('Newer', shown.slice(0, -1)), nextPageToken && turn('Older', [...shown, nextPageToken])),
    ];
  });
  return [element('h1', {}, 'Activity'), periodForm(chosen => {
    period = chosen;
    tokens = [];
    part.refresh();
  }), part];
}

/**
 * The member may end a page before it has found an entry.
 *
 * @param {Period} period
 * @param {string} [pageToken]
 * @returns {Promise<Page>}
 */
async function readPage(period, pageToken) {
  /** @type {Page} */
  const page = await api.get('activity', {...period, pageToken, limit: ENTRIES_PER_PAGE, reveal: true});
  return page.entries.length === 0 && page.nextPageToken ? readPage(period, page.nextPageToken) : page;
}

/** @param {(period: Period) => void} choose */
function periodForm(choose) {
  const choice = select('period', PERIODS);
  const [from, to] = ['from', 'to'].map(name => input(name, {type: 'datetime-local'}));
  const custom = [field('From', from), field('To', to), submit('Show')];
  const apply = async () => {
    custom.forEach(one => { one.hidden = choice.value !== CUSTOM; });
    if (choice.value !== CUSTOM) {
      choose({since: choice.value || undefined});
    } else if (from.value && to.value && from.value > to.value) {
      throw new Error('The period ends before it starts. Choose a later time under To.');
    } else {
      // The last minute is included.
      choose({since: instantOf(from.value, 0), until: instantOf(to.value, 59_999)});
    }
  };
  custom.forEach(one => { one.hidden = true; });
  const made = form(apply, bar(field('Period', choice), custom), note(`Times are in your time zone, ${Intl.DateTimeFormat().resolvedOptions().timeZone}.`));
  choice.addEventListener('change', () => made.dispatchEvent(new Event('submit', {cancelable: true})));
  return made;
}

/** @type {(local: string, moreMillis: number) => string | undefined} */
const instantOf = (local, moreMillis) => (local ? new Date(new Date(local).getTime() + moreMillis).toISOString() : undefined);

/**
 * @param {Entry} entry
 * @param {() => void} refresh
 */
function entryItem(entry, refresh) {
  const {kind, prefix, application, details, omittedChanges, rollout, approvalSkipped, undo} = entry;
  const changes = distinctChanges(details.profiles);
  const subject = rollout && undo.kind !== 'rollback' ? `rollout ${rollout.name}` : `revision ${details.revision} of ${application}`;
  return element('li', {class: 'card'},
    bar(element('strong', {}, details.time ? time(details.time) : 'Unknown time'), details.layers.map(layerLink),
      element('span', {class: 'grow'}, title(entry), details.user && [' by ', element('strong', {}, details.user)],
        rollout?.automatic && ' automatically', rollout && rollout.status.label.text !== rollout.state.replace('-', ' ') && [' ', stateBadge(rollout)],
        approvalSkipped && [' ', badge('approval skipped', 'bad')]),
      undo.kind !== 'none' && button('Undo', () => startUndo(entry).finally(refresh), {'aria-label': `Undo ${subject}`})),
    details.message && element('p', {class: 'prose message'}, details.message),
    note(`Revision ${details.revision}`, details.origin && ` · ${details.origin}`,
      rollout && kind === 'rollout' && [' · started ', time(rollout.startedAt), rollout.restart && ' with restarts'],
      rollout?.dueAt && [' · temporary until ', time(rollout.dueAt)]),
    rollout?.reason && note(`Reason: ${rollout.reason}`),
    rollout?.status.remarks.map(text => element('p', {class: 'notice warn'}, text)),
    [...details.problems, ...rollout?.status.problems ?? []].map(text => element('p', {class: 'notice bad'}, text)),
    changes.length > 0 ? changeTable(changes, {prefix, application}, UNFOLDED_ROWS)
      : details.keys.length > 0 && note('Keys: ', element('span', {class: 'key'}, shownName(details.keys.join(', ')))),
    omittedChanges > 0 && note(`The application’s history has ${count(omittedChanges, 'more change')}.`),
    undo.note && note(undo.kind === 'none' ? `No undo: ${undo.note}.` : `Before you undo it: ${undo.note}.`));
}

/** @param {string} layer */
const layerLink = layer => element('a', {href: addressOf('history-of', placeOf(layer)), class: 'key inline'},
  shownName(layer.slice(layer.startsWith(DEFAULT_PREFIX) ? DEFAULT_PREFIX.length : 0, -1)));

/** @param {Entry} entry */
function title({kind, rollout}) {
  if (!rollout) {
    return kind === 'deletion' ? 'Application deleted' : 'Change';
  }
  const link = rolloutLink(rollout);
  link.className = 'inline';
  return [kind === 'restart' ? 'Restart ' : 'Rollout ', link, ` ${rollout.state.replace('-', ' ')}`];
}

/**
 * Opens the dialog of the undo that the member has named.
 *
 * @param {Entry} entry
 */
async function startUndo({prefix, application, details, rollout, undo}) {
  if (!rollout || undo.kind === 'rollback') {
    await undoRevision({prefix, application, profile: ''}, details.revision);
  } else {
    const current = await api.get(`rollouts/${encodeURIComponent(referenceOf(rollout))}`);
    await (undo.kind === 'abort' ? abort(current) : revert(current));
    draftsChanged();
  }
}
