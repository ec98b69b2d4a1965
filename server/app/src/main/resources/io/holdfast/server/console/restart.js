// The buttons that restart the instances which wait for a restart.
import * as api from './api.js';
import {address, ask, button, checkbox, element, field, input, note, say} from './dom.js';
import {folderOf, placeOf} from './places.js';
import {mayChange} from './rights.js';
import {referenceOf} from './rollouts.js';
import {shownName} from './text.js';

const LABEL = 'Restart waiting instances';

/**
 * One button for each of these layers that the user may write. That of a base layer includes the profiles.
 *
 * @param {string[]} layers
 * @returns {HTMLButtonElement[]}
 */
export function restartButtons(layers) {
  const permitted = [...new Set(layers)].filter(prefix => mayChange({prefix}));
  const needed = permitted.filter(layer => !placeOf(layer).profile || !permitted.includes(folderOf(placeOf(layer))));
  return needed.map(layer => button(needed.length > 1 ? [`${LABEL} of `, shownName(layer)] : LABEL, () => restart(layer), {class: 'main'}));
}

/**
 * Asks for confirmation, and opens the page that shows the progress.
 *
 * @param {string} layer
 * @returns {Promise<void>}
 */
async function restart(layer) {
  let started;
  const isDone = await ask(LABEL, 'Restart', async (/** @type {FormData} */ data) => {
    started = (await api.post('restarts', {layer, allowDowntime: data.has('allowDowntime')}, api.messageHeader(String(data.get('reason'))))).rollout;
  },
  note('The instances that read ', element('code', {}, shownName(layer)), ' and wait for a restart exit one at a time, and start with the stored values. The restarts stop at the first instance that does not come back.'),
  note('An instance needs ', element('code', {}, 'holdfast.config.restart=exit'), ' for this. You restart any others.'),
  field('Reason (optional)', input('reason', {maxlength: 1000, spellcheck: 'true'})),
  checkbox('allowDowntime', 'Allow downtime: even the last ready instance may stop'));
  if (started) {
    location.hash = address('rollout', referenceOf(started));
  } else if (isDone) {
    say('No instance waits for a restart.');
  }
}
