// Lists of drafts and rollouts, and the rules that require approval.
import * as api from './api.js';
import {alertsSection, readAlerts} from './alerts.js';
import {address, ask, badge, bar, button, count, element, field, fill, input, note, table, time} from './dom.js';
import {every, livePart} from './live.js';
import {addressOf, folderOf, placeOf} from './places.js';
import {mayChange, mayCreateIn, rights} from './rights.js';
import {shownName} from './text.js';

const POLL_MILLIS = 3000;
const SHOWN_STEP = 50;
const MOODS = {running: 'accent', paused: 'warn', completed: 'good', 'rolled-back': 'bad'};

export const isActive = ({state}) => state === 'running' || state === 'paused';
/** A completed rollout is not in effect until its instances have restarted. */
export function stateBadge({state, restarting, awaitingRestart}) {
  if (state === 'completed' && (restarting || awaitingRestart)) {
    return restarting ? badge('restarting', 'accent') : badge('restart required', 'warn');
  }
  return badge(`${state.replace('-', ' ')}${restarting ? ', restarting' : ''}`, MOODS[state]);
}

export const stageText = ({stage, stages}) => `stage ${stage + 1} of ${stages.length}`;
/** Whether it restarts instances without stages, as a revert does. */
export const restartsAtOnce = ({restart, stages}) => Boolean(restart) && stages.length === 0;
export const hasStoppedRestarts = rollout => restartsAtOnce(rollout) && rollout.reason !== undefined;
/** Names one draft, whichever other applications use its name. */
export const referenceOf = ({name, draftId}) => `${name}@${draftId}`;
/** Updates the count of the inbox at once. */
export const draftsChanged = () => window.dispatchEvent(new Event('draftschanged'));
export const rolloutLink = ({name, draftId}) => element('a', {href: address('rollout', referenceOf({name, draftId})), class: 'line'}, element('strong', {}, shownName(name)));
export const layersOf = ({layers, reachedLayers}) => reachedLayers ?? layers;
/** Of a draft of several applications, a user may see only some layers. */
export const mayWriteAll = ({layers, reachedLayers, author}) => layers.every(prefix => (reachedLayers && author !== rights.user ? mayChange({prefix}) : mayCreateIn(prefix)));
export const applicationOf = rollout => ({...placeOf(layersOf(rollout)[0]), profile: ''});
const newestFirst = (one, other) => Date.parse(other.createdAt) - Date.parse(one.createdAt);

/** Few users may watch the keys that hold rollouts, so the part also polls. */
export function polledPart(signal, render) {
  const part = livePart(signal, () => false, render);
  every(POLL_MILLIS, part.refresh, signal);
  return part;
}

/** @param {function(): boolean} isWanted whether they matter now */
export function alertsPart(signal, layers, isWanted = () => true) {
  const part = polledPart(signal, async () => isWanted() && alertsSection(await readAlerts(layers), part.refresh));
  fill(part);
  return part;
}

const rolloutsOf = async place => (await api.get('rollouts', {target: folderOf(place), reaching: true})).rollouts.sort(newestFirst);

/** Tells the other tabs of an application that some instances do not run with the stored values. */
export function rolloutBanner(place, signal) {
  const part = polledPart(signal, async () => {
    // The tab Rollouts shows why they cannot be listed.
    const rollouts = await rolloutsOf(place).catch(() => []);
    return rollouts.filter(rollout => isActive(rollout) || rollout.restarting).map(rollout => element('p', {class: 'notice warn'},
      'The rollout ', rolloutLink(rollout), rollout.restarting ? ' is restarting instances, which do not all run with the stored values yet.'
        : ` is ${rollout.state}. The instances that it has selected run with its values instead of the stored ones.`));
  });
  fill(part);
  return part;
}

export function rolloutsTab(place, signal) {
  const folder = folderOf(place);
  return listing(signal, () => rolloutsOf(place), ({prefix}) => folder.startsWith(prefix) || prefix.startsWith(folder) || prefix.startsWith(`${folder.slice(0, -1)},`), folder);
}

export const rolloutsPage = (name, signal) =>
  [element('h1', {}, 'Rollouts'), listing(signal, async () => (await api.get('rollouts')).rollouts, () => true, '')];

/** @param {string} folder of the application; empty for all */
function listing(signal, read, isRelevant, folder) {
  let shown = SHOWN_STEP;
  const list = polledPart(signal, async () => {
    const rollouts = (await read()).sort((one, other) => isActive(other) - isActive(one));
    return [
      rollouts.length === 0 ? note('No drafts or rollouts. To create one, edit an application’s properties, and choose “Save as draft” when you review the changes.')
        : table('Drafts and rollouts', ['Rollout', 'State', 'Application', 'Changes', 'Created'], rollouts.slice(0, shown).map(row)),
      rollouts.length > shown && bar(button('Show more', () => {
        shown *= 2;
        list.refresh();
      })),
    ];
  });
  const rules = polledPart(signal, async () => rulesSection((await api.get('approval-rules')).rules.filter(isRelevant), folder, rules.refresh));
  return [list, alertsPart(signal, [folder]), rules];
}

const row = rollout => [
  [rolloutLink(rollout), rollout.message && note(rollout.message)],
  [stateBadge(rollout), isActive(rollout) && note(stageText(rollout)), rollout.state === 'draft' && rollout.approver && note(`approved by ${rollout.approver}`),
    rollout.rejection && note(`rejected by ${rollout.rejection.user}`),
    (rollout.state === 'rolled-back' || hasStoppedRestarts(rollout)) && note(rollout.reason)],
  element('a', {href: addressOf('rollouts-of', applicationOf(rollout)), class: 'key line'}, shownName(layersOf(rollout).join(' '))),
  element('span', {class: 'whole'}, count(rollout.keys, 'key')),
  [time(rollout.createdAt, true), rollout.author && note(`by ${rollout.author}`)],
];

function rulesSection(rules, folder, refresh) {
  const mayManage = rights.usersOn && rights.root;
  const add = () => ask('Require approval', 'Require approval',
    data => api.change('PUT', 'approval-rules', {prefix: data.get('prefix').trim(), approverRole: data.get('role').trim() || undefined}),
    note('Direct writes under the prefix will be refused, as will other keys and documents that set its properties. These then change only through drafts that another user has approved.'),
    field('Prefix', input('prefix', {value: folder, required: true, class: 'key'})),
    field('Role that approvers need (optional)', input('role'))).then(refresh);
  const remove = prefix => ask('Remove the approval rule', 'Remove', () => api.change('DELETE', 'approval-rules', {prefix}),
    note('Anyone with write permission can then change ', element('code', {}, prefix), ' directly.')).then(refresh);
  return [
    bar(element('h2', {class: 'grow'}, 'Approval rules'), mayManage && button('Require approval', add)),
    rules.length === 0 ? note(rights.usersOn ? 'There are no approval rules here.' : 'Approval rules require authentication to be enabled.')
      : table('Approval rules', ['Prefix', 'Approvers', ...(mayManage ? ['Action'] : [])], rules.map(({prefix, approverRole}) => [
        element('span', {class: 'key'}, shownName(prefix)),
        approverRole ? `Users with write permission and the role ${approverRole}` : 'Users with write permission',
        ...(mayManage ? [button('Remove', () => remove(prefix), {'aria-label': `Remove the rule for ${prefix}`, class: 'danger whole'})] : [])])),
  ];
}
