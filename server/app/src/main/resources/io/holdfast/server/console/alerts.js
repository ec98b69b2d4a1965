// The firing alerts that block staged rollouts.
import * as api from './api.js';
import {ask, badge, button, element, note, table, time} from './dom.js';
import {mayCreateIn} from './rights.js';
import {shownName} from './text.js';

const SHOWN_MAX = 20;

/** @param {string[]} layers those that the alerts concern; an empty one stands for all applications */
export async function readAlerts(layers) {
  const found = await Promise.all(layers.map(layer => api.get('alerts', {layer})));
  return [...new Map(found.flatMap(({alerts}) => alerts).map(one => [`${one.layer} ${one.user} ${one.fingerprint}`, one])).values()];
}

const clear = ({layer, name}) => ask(`Clear ${name}`, 'Clear', () => api.change('DELETE', 'alerts', {layer, name}),
  note('Do this for an alert that is silenced or no longer exists. One that is still firing comes back with its next notification.'));

export const alertsSection = (alerts, refresh) => alerts.length > 0 && [
  element('h2', {}, 'Firing alerts'),
  note('Staged rollouts of these layers cannot start until the alerts are resolved, unless you start them despite the alerts.'),
  table('Firing alerts', ['Alert', 'Layer', 'Since', 'Action'], alerts.slice(0, SHOWN_MAX).map(one => [
    [element('strong', {class: 'prose'}, shownName(one.name)), one.ignored && [' ', badge('ignored', 'warn')], one.summary && note(one.summary)],
    element('span', {class: 'key'}, shownName(one.layer)),
    [time(one.since, true), note('expires ', time(one.expires, true))],
    one.name !== '' && mayCreateIn(one.layer) && button('Clear', () => clear(one).then(refresh), {'aria-label': `Clear ${one.name}`, class: 'whole'})])),
  alerts.length > SHOWN_MAX && note(`And ${alerts.length - SHOWN_MAX} more; see holdfast alert list.`),
];
