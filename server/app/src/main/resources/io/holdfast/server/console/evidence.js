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

export const evidenceTable = ({evidence}) => evidence.length > 0 && [
  element('h2', {}, 'Evidence'),
  table('Evidence', ['Property', 'State', 'Instances'], evidence.map(({property, state, detail, instances}) => [
    element('span', {class: 'key'}, shownName(property)),
    [badge(...STATES[state] ?? [state]), detail && note(detail)],
    instances && listed(instances)])),
];
