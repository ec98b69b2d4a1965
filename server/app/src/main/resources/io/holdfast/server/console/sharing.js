// An application's named shared layers. The member decides all of it.
import * as api from './api.js';
import {address, ask, bar, button, count, element, field, fill, input, note, say} from './dom.js';
import {previewOf, sentence} from './findings.js';
import {throttled} from './live.js';
import {addressOf, folderOf} from './places.js';
import {planView} from './plan.js';
import {mayChange} from './rights.js';
import {shownName} from './text.js';

/** @typedef {{prefix: string, application: string, profile: string}} Place */
/** @typedef {{sharedLayers: string[], usedBy: string[], usedByOthers: number}} Application */
/** @typedef {{sharedLayers: string[], author: string, rollout: string}} Proposal */

/** @param {string[]} layers */
const listed = layers => layers.join(', ') || 'none';

/** @type {(place: Place, names: string[]) => unknown[]} */
const links = ({prefix}, names) => names.map((application, at) =>
  [at > 0 && ', ', element('a', {href: addressOf('properties', {prefix, application, profile: ''}), class: 'inline'}, shownName(application))]);

/** @type {(place: Place, application: Application) => unknown[]} */
const usersOf = (place, {usedBy, usedByOthers}) =>
  [links(place, usedBy), usedByOthers > 0 && `${usedBy.length > 0 ? ' and ' : ''}${count(usedByOthers, 'application')} that you may not read`];

/** @param {Application} application */
const isUsed = ({usedBy, usedByOthers}) => usedBy.length + usedByOthers > 0;

/**
 * For the top of each page of an application.
 *
 * @param {Place} place
 * @param {{application: Application, findings: import('./findings.js').Finding[], proposal?: Proposal}} description
 */
export const layerNotices = (place, {application, findings, proposal}) => [
  findings.map(one => element('p', {class: 'notice warn'}, sentence(one))),
  proposal && element('p', {class: 'notice warn'}, `${proposal.author} has asked for other shared layers: ${listed(proposal.sharedLayers)}. `,
    element('a', {href: address('rollout', proposal.rollout), class: 'inline'}, 'See the draft'), '.'),
  isUsed(application) && note('This is a shared layer. Its changes reach ', usersOf(place, application), '.'),
];

/**
 * @param {Place} place
 * @param {Application} application
 */
export function sharedLayersSection(place, application) {
  const {sharedLayers} = application;
  const isOffered = !isUsed(application) && mayChange({prefix: folderOf(place)});
  return [
    bar(element('h2', {class: 'grow'}, 'Shared layers'),
      isOffered && button('Change shared layers', () => use(place, sharedLayers))),
    isUsed(application) ? note('Other applications use it, so it cannot use shared layers itself.')
      : note(sharedLayers.length > 0 ? ['It uses ', links(place, sharedLayers), '. Later ones take precedence.'] : 'It uses no named shared layer.'),
  ];
}

/**
 * @param {Place} place
 * @param {string[]} initial
 */
async function use({prefix, application: name}, initial) {
  const layers = input('layers', {class: 'key', value: initial.join(', ')});
  const message = input('message', {placeholder: 'Why this change is needed', maxlength: 1000, spellcheck: 'true'});
  const shown = element('div', {role: 'status'});
  const typed = () => ({prefix, name, sharedLayers: layers.value.split(/[\s,]+/).filter(Boolean)});
  let previewed = '';
  const preview = async () => {
    const request = typed();
    const found = await api.post('shared-layers/use', {...request, preview: true})
      .catch((/** @type {Error} */ failure) => ({findings: [{refusal: true, message: failure.message.replace(/\.$/, '')}], parts: []}));
    if (JSON.stringify(request) === JSON.stringify(typed())) {
      previewed = JSON.stringify(request);
      fill(shown, previewOf(found, 'This stores:'), found.plan && planView(found.plan));
    }
  };
  await preview();
  let result = '';
  let created;
  const isDone = await ask(`Shared layers of ${name}`, 'Save', async () => {
    if (previewed !== JSON.stringify(typed())) {
      await preview();
      throw new Error('Review what this list changes, and choose Save again.');
    }
    const {needsApproval, rollout} = await api.post('shared-layers/use', typed(), api.messageHeader(message.value));
    result = needsApproval ? 'The list waits for approval.' : 'Saved.';
    created = rollout;
  }, element('div', {oninput: throttled(preview)}, field('Shared layers, separated by commas', layers), note('Later ones take precedence.')),
  field('Message (optional)', message), shown);
  if (isDone) {
    if (created) {
      location.hash = address('rollout', created);
    } else {
      window.dispatchEvent(new Event('hashchange'));
    }
    say(result);
  }
}
