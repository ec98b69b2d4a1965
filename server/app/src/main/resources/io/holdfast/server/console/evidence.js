// What the selected instances of a rollout have done with each changed property.
import {badge, element, note, table} from './dom.js';
import {shownName} from './text.js';

/** By state: its name and mood. */
const STATES = {
  applied: ['applied', 'good'],
  startup: ['read only at startup', 'bad'],
  'build-time': ['fixed at build time', 'bad'],
  overridden: ['overridden', 'warn'],
  rejected: ['rejected', 'bad'],
  unread: ['not read', 'warn'],
};

/** A user who may not read the instances' reports gets only the count. */
const listed = ({count, names}) => (names.length === 0 ? count.toLocaleString('en')
  : [names.map((name, at) => [at > 0 && ', ', shownName(name)]), count > names.length && ` and ${(count - names.length).toLocaleString('en')} more`]);

const remark = (label, some) => some && element('p', {class: 'notice warn'}, element('strong', {}, `${label}: `), listed(some));

/** What the state of a rollout does not say about its change. */
export const remarks = ({unread, withoutEvidence, stillRunning, awaitingRestart, unconfirmed, endedAt, waitingFor}) => [
  remark(endedAt ? 'Properties that no instance has read, and that were not applied' : 'Properties that no instance has read so far', unread),
  remark('Instances without evidence, because their ConfigSource is of an earlier release', withoutEvidence),
  remark(`${endedAt && waitingFor ? 'Instances that' : 'Restart these instances, which'} still run with what they read from the draft at startup`, stillRunning),
  remark('Instances that wait for a restart', awaitingRestart),
  remark('Instances that have not reported the stored values yet', unconfirmed && {count: unconfirmed, names: []}),
];

export const evidenceTable = ({evidence}) => evidence.length > 0 && [
  element('h2', {}, 'Evidence'),
  table('Evidence', ['Property', 'State', 'Instances'], evidence.map(({property, state, detail, instances}) => [
    element('span', {class: 'key'}, shownName(property)),
    [badge(...STATES[state] ?? [state]), detail && note(detail)],
    instances && listed(instances)])),
];
