// Lists of drafts and rollouts, and the rules that require approval.
import * as api from './api.js';
import {alertsSection, readAlerts} from './alerts.js';
import {address, ask, badge, bar, button, count, element, field, fill, input, note, table, time} from './dom.js';
import {explained} from './errors.js';
import {Filter} from './filter.js';
import {livePart} from './live.js';
import {addressOf, folderOf, placeOf} from './places.js';
import {rights} from './rights.js';
import {shownName} from './text.js';

const POLL_MILLIS = 3000;
const MOODS = {good: 'good', busy: 'accent', warning: 'warn', bad: 'bad'};

export const isActive = ({state}) => state === 'running' || state === 'paused';
/** The member words the state of each rollout, stage and instance. */
export const labelBadge = ({text, level}) => badge(text, MOODS[level]);
export const stateBadge = ({status}) => labelBadge(status.label);
/** Returns the action if the member offers it. */
export const offered = ({actions}, name) => actions.find(one => one.name === name);
export const stageText = ({stage, stages}) => `stage ${stage + 1} of ${stages.length}`;
/** Whether it restarts instances without stages, as a revert does. */
export const restartsAtOnce = ({restart, stages}) => Boolean(restart) && stages.length === 0;
/** Names one draft, whichever other applications use its name. */
export const referenceOf = ({name, draftId}) => `${name}@${draftId}`;
/** Updates the count of the inbox at once. */
export const draftsChanged = () => window.dispatchEvent(new Event('draftschanged'));
export const rolloutLink = ({name, draftId}) => element('a', {href: address('rollout', referenceOf({name, draftId})), class: 'line'}, element('strong', {}, shownName(name)));
export const layersOf = ({layers, reachedLayers}) => reachedLayers ?? layers;
export const applicationOf = rollout => ({...placeOf(layersOf(rollout)[0]), profile: ''});
const newestFirst = (one, other) => Date.parse(other.createdAt) - Date.parse(one.createdAt);

/** Few users may watch the keys that hold rollouts, so the part polls more often. */
export const polledPart = (signal, render) => livePart(signal, () => false, render, POLL_MILLIS);

/** @param {function(): boolean} isWanted whether they matter now */
export function alertsPart(signal, layers, isWanted = () => true) {
  const part = polledPart(signal, async () => isWanted() && alertsSection(await readAlerts(layers), part.refresh));
  fill(part);
  return part;
}

const rolloutsOf = async (place, review) => (await api.get('rollouts', {target: folderOf(place), reaching: true, review})).rollouts.sort(newestFirst);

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
  return listing(signal, () => rolloutsOf(place, true), ({prefix}) => folder.startsWith(prefix) || prefix.startsWith(folder) || prefix.startsWith(`${folder.slice(0, -1)},`), folder);
}

export const rolloutsPage = (name, signal) =>
  [element('h1', {}, 'Rollouts'), listing(signal, async () => (await api.get('rollouts', {review: true})).rollouts, () => true, '')];

/** @param {string} folder of the application; empty for all */
function listing(signal, read, isRelevant, folder) {
  const filter = new Filter('Filter rollouts and rules', () => [list, rules].forEach(part => part.refresh()));
  const list = polledPart(signal, async () => {
    const rollouts = (await read()).sort((one, other) => isActive(other) - isActive(one));
    return rollouts.length === 0 ? note('No drafts or rollouts. To create one, edit an application’s properties, and choose “Save as draft” when you review the changes.')
      : filter.list(rollouts, 'rollout', one => [one.name, one.message, one.author, one.status.label.text, ...layersOf(one)].join(' '),
        shown => table('Drafts and rollouts', ['Rollout', 'State', 'Application', 'Changes', 'Created'], shown.map(row)));
  });
  const rules = polledPart(signal, async () => rulesSection((await api.get('approval-rules')).rules.filter(isRelevant), folder, rules.refresh, filter));
  return [bar(filter.input), list, alertsPart(signal, [folder]), rules];
}

/** What the badge does not say. */
export const statusNote = ({status: {label, summary}}) => summary !== label.text && note(explained(summary));

const row = rollout => [
  [rolloutLink(rollout), rollout.message && note(rollout.message)],
  [stateBadge(rollout), statusNote(rollout)],
  element('a', {href: addressOf('rollouts-of', applicationOf(rollout)), class: 'key line'}, shownName(layersOf(rollout).join(' '))),
  element('span', {class: 'whole'}, count(rollout.keys, 'key')),
  [time(rollout.createdAt, true), rollout.author && note(`by ${rollout.author}`)],
];

function rulesSection(rules, folder, refresh, filter) {
  const mayManage = rights.usersOn && rights.root;
  const add = () => ask('Require approval', 'Require approval',
    data => api.change('PUT', 'approval-rules', {prefix: data.get('prefix').trim(), approverRole: data.get('role').trim() || undefined, approvers: data.get('approvers'), stages: data.get('stages').trim()}),
    note('Direct writes under the prefix will be refused, as will other keys and documents that set its properties. These then change only through drafts that another user has approved.'),
    field('Prefix', input('prefix', {value: folder, required: true, class: 'key'})),
    field('Role that approvers need (optional)', input('role')),
    field('Number of approvers', input('approvers', {type: 'number', min: 1, max: 10, value: 1, required: true, class: 'short'})),
    field('Stages of every rollout (optional)', input('stages', {value: '1@1m,100%', class: 'key'})),
    note('Separated by commas, each with its bake time after @. Only an emergency skips them.')).then(refresh);
  const remove = prefix => ask('Remove the approval rule', 'Remove', () => api.change('DELETE', 'approval-rules', {prefix}),
    note('Anyone with write permission can then change ', element('code', {}, prefix), ' directly.')).then(refresh);
  return [
    bar(element('h2', {class: 'grow'}, 'Approval rules'), mayManage && button('Require approval', add)),
    rules.length === 0 ? note(rights.usersOn ? 'There are no approval rules here.' : 'Approval rules require authentication to be enabled.')
      : filter.list(rules, 'rule', rule => [rule.prefix, rule.approverRole].join(' '), shown => table('Approval rules', ['Prefix', 'Approvers', 'Stages', ...(mayManage ? ['Action'] : [])], shown.map(({prefix, approverRole, approvers, stages}) => [
        element('span', {class: 'key'}, shownName(prefix)),
        `${count(approvers, 'user')} with write permission${approverRole ? ` and the role ${approverRole}` : ''}`,
        stages ? element('span', {class: 'key'}, stages) : 'None',
        ...(mayManage ? [button('Remove', () => remove(prefix), {'aria-label': `Remove the rule for ${prefix}`, class: 'danger whole'})] : [])]))),
  ];
}
