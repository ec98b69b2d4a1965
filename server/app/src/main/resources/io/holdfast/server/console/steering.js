// The buttons of a draft or rollout, and the dialogs that confirm them.
import * as api from './api.js';
import {readAlerts} from './alerts.js';
import {difference, listDifference} from './diff.js';
import {address, ask, bar, button, checkbox, count, element, field, input, note, select} from './dom.js';
import {explained} from './errors.js';
import {Overrides} from './overrides.js';
import {addressOf} from './places.js';
import {needsRestart} from './plan.js';
import {readPreview} from './preview.js';
import {restartButtons} from './restart.js';
import {revise} from './revise.js';
import {isOnCall, mayRead, rights} from './rights.js';
import {applicationOf, draftsChanged, isActive, layersOf, offered, referenceOf, restartsAtOnce} from './rollouts.js';
import {shownName} from './text.js';

const SHOWN_CHANGES = 20;
const UNITS = {1: 'seconds', 60: 'minutes', 3600: 'hours'};

const pathOf = rollout => `rollouts/${encodeURIComponent(referenceOf(rollout))}`;
const post = (rollout, action, message, headers) => api.post(`${pathOf(rollout)}/${action}`, message, headers);
const postReviewed = (rollout, action, message, headers) => post(rollout, action, {draftId: rollout.draftId, ...message}, headers);

/**
 * @param {function()} refresh is called after each action, whatever came of it
 * @param {string} [shownId] the ID that came with the plan that the page shows
 */
export function actionsFor(rollout, refresh, shownId) {
  const {state, kind, author, needsApproval, rejection} = rollout;
  const show = (text, run, look) => button(text, () => run(rollout).finally(refresh).finally(draftsChanged), {class: look});
  const action = (name, ...shown) => offered(rollout, name) && show(...shown);
  const startText = state === 'draft' ? 'Start' : 'Start again';
  return [
    shownId === rollout.draftId && action('approve', 'Approve', approve, 'main'),
    !rejection && action('reject', 'Reject', reject, 'danger'),
    state === 'draft' && kind === 'keys' && author === rights.user && action('delete', 'Revise', () => revise(rollout, pathOf(rollout)), rejection && 'main'),
    action('start', startText, start, !needsApproval && 'main'),
    action('emergency-start', startText, start),
    action('pause', 'Pause', () => postReviewed(rollout, 'pause')),
    action('resume', 'Resume', () => postReviewed(rollout, 'resume'), 'main'),
    action('promote', 'Promote', promote),
    action('emergency-promote', 'Promote', promote),
    action('revert', 'Revert', revert),
    action('force-revert', 'Revert', revert),
    action('delete', 'Delete', remove, 'danger'),
    isActive(rollout) ? action('abort', 'Abort', abort, 'danger') : action('abort', 'Stop restarts', stopRestarts, 'danger'),
    offered(rollout, 'restart') && restartButtons(layersOf(rollout)),
  ];
}

/** What the member says to know before the first of these actions that it offers. */
const noteOn = (rollout, ...names) => names.map(name => offered(rollout, name)?.note).filter(Boolean).map(text => element('p', {class: 'notice warn'}, explained(text)));

const approve = rollout => ask(`Approve ${rollout.name}`, 'Approve', () => postReviewed(rollout, 'approve'),
  rollout.kind !== 'keep' && [note(`You approve the changes to ${count(rollout.keys, 'key')}. Anyone who may write them can then start the rollout.`),
    note('The approval ends if other changes alter what they do to the protected properties.')],
  noteOn(rollout, 'approve'),
  !rollout.layers.every(prefix => mayRead({prefix})) && note('Its changes to keys that you may not read need no approval.'));

const reject = rollout => ask(`Reject ${rollout.name}`, 'Reject', data => postReviewed(rollout, 'reject', {message: data.get('message').trim()}),
  note('Its author sees your comment, and can revise or delete the draft.'), field('Comment', input('message', {required: true, maxlength: 1000, spellcheck: 'true'})));

async function start(rollout) {
  const alerts = [...new Set((await readAlerts(rollout.layers)).map(({name}) => name))];
  const overrides = new Overrides(layersOf(rollout));
  overrides.offerEmergency(Boolean(rollout.needsApproval || rollout.approver));
  const said = noteOn(rollout, 'start', 'emergency-start');
  if (restartsAtOnce(rollout) || rollout.kind === 'keep') {
    return ask(`Start ${rollout.name}`, 'Start', () => overrides.send(headers => postReviewed(rollout, 'start', {}, headers)),
      note('It is published at once.'), said, overrides.element);
  }
  const hasCandidates = rollout.instances.some(({state}) => state !== 'ineligible');
  // The rollout's page shows why there is no preview, and a start does not depend on one.
  const restarts = hasCandidates && await readPreview({storedDraft: referenceOf(rollout)}).then(({plan}) => needsRestart(plan), () => false);
  const unit = select('unit', UNITS);
  unit.value = '60';
  return ask(`Start ${rollout.name}`, 'Start', data => overrides.send(headers =>
    postReviewed(rollout, 'start', {
      stages: data.get('stages').trim(),
      bakeSeconds: data.get('bake') * data.get('unit'),
      ...Object.fromEntries(['restart', 'allowDowntime', 'requireTried', 'ignoreAlerts'].filter(option => data.has(option)).map(option => [option, true])),
    }, headers)),
  said,
  field('Stages', input('stages', {value: hasCandidates ? '1,50%,100%' : '', placeholder: 'none: publish at once', class: 'key'})),
  note('Counts, percentages or labels, separated by commas, such as 1,zone=a,50%,100%. Without stages here or in an approval rule, all instances get the changes at once.'),
  bar(field('Bake time per stage', input('bake', {type: 'number', min: 0, step: 'any', value: 5, required: true, class: 'short'})), field('Unit', unit)),
  restarts && element('p', {class: 'notice warn'}, 'This draft changes a property that is read only at startup, so it needs a rollout with restarts.'),
  checkbox('restart', 'Restart: give the changes to instances as they start', restarts),
  note('Instances with ', element('code', {}, 'holdfast.config.restart=exit'), ' restart by themselves, one at a time. You restart any others.'),
  checkbox('allowDowntime', 'Allow downtime: even the last ready instance may stop'),
  checkbox('requireTried', 'Roll back if no instance has read a changed property (--require-tried)'),
  alerts.length > 0 && [element('p', {class: 'notice warn'}, `Firing, and blocking stages: ${alerts.slice(0, 3).join(', ')}${alerts.length > 3 ? ', …' : ''}`),
    checkbox('ignoreAlerts', 'Start despite these alerts (is audited)')],
  overrides.element);
}

function promote(rollout) {
  const overrides = new Overrides(layersOf(rollout));
  overrides.offerEmergency(!offered(rollout, 'promote'));
  return ask(`Promote ${rollout.name}`, 'Promote', () => overrides.send(headers => postReviewed(rollout, 'promote', {}, headers)),
    note('All instances get the changes now. The remaining stages and bake times are skipped.'), overrides.element);
}

export const abort = rollout => ask(`Abort ${rollout.name}`, 'Abort', data => post(rollout, 'abort', {reason: data.get('reason').trim()}),
  note('The selected instances return to the stored values.'), field('Reason (optional)', input('reason')));

const stopRestarts = rollout => ask(`Stop the restarts of ${rollout.name}`, 'Stop restarts', data => post(rollout, 'abort', {reason: data.get('reason').trim()}),
  note('No further instance is restarted. The keys keep their values.'), field('Reason (optional)', input('reason')));

export async function revert(rollout) {
  // The revert does not depend on the plan, which is unknown after a compaction.
  const restarts = rollout.restart || await api.get(`${pathOf(rollout)}/plan`).then(needsRestart, () => false);
  const {changes} = await api.get(`${pathOf(rollout)}/changes`, {draftId: rollout.draftId, reveal: true});
  const overrides = new Overrides(layersOf(rollout));
  overrides.offerEmergency(Boolean(rollout.approver ?? rollout.approvalSkipped) || isOnCall(layersOf(rollout)));
  return ask(`Revert ${rollout.name}`, 'Revert', async data => {
    const choice = data.has('restart') ? !rollout.restart && {restart: true} : rollout.restart && {noRestart: true};
    const undo = await overrides.send(headers => post(rollout, 'revert', {force: data.has('force'), ...choice}, headers));
    location.hash = address('rollout', referenceOf(undo));
  },
  note('The former values are stored at once. Where approval is required, this creates a draft instead.'),
  changes.slice(0, SHOWN_CHANGES).map(({key, before, after}) => element('div', {class: 'change'},
    element('span', {class: 'key'}, rollout.kind === 'shared-layers' ? 'Shared layers' : shownName(key ?? '')),
    (rollout.kind === 'shared-layers' ? listDifference : difference)({before: after, after: before}))),
  rollout.keys > SHOWN_CHANGES && note(`And ${count(rollout.keys - SHOWN_CHANGES, 'more key')}.`),
  restarts && !rollout.restart && element('p', {class: 'notice warn'}, 'It has changed a property that is read only at startup. An instance that has started since keeps that value until it restarts.'),
  checkbox('restart', 'Restart the instances, one at a time', restarts),
  restarts && noteOn(rollout, 'revert', 'force-revert'),
  !offered(rollout, 'revert') && checkbox('force', 'Overwrite keys that have changed since the rollout'), overrides.element);
}

const remove = rollout => ask(`Delete ${rollout.name}`, 'Delete', async () => {
  await api.change('DELETE', pathOf(rollout), {draftId: rollout.draftId});
  location.hash = addressOf('rollouts-of', applicationOf(rollout));
}, rollout.keys > 0 && rollout.kind !== 'keep' && note(rollout.state === 'completed' ? 'The keys keep their values, but the rollout can no longer be reverted.' : 'Its changes are discarded.'));
