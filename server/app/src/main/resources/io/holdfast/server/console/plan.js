// Plans: the properties that a change of keys changes, for each application and profile, as the member resolves them.
import {badge, bar, button, count, element, fill, note, table} from './dom.js';
import {explained} from './errors.js';
import {DEFAULT_PREFIX, SHARED, profileTitle} from './places.js';
import {MASK, concealedValue} from './secrets.js';
import {compare} from './sorting.js';
import {shownName} from './text.js';
import {layerName, quiet, shownProperty} from './values.js';

const ROWS_STEP = 50;
const UNFOLDED_APPLICATIONS = 3;

/** Each change once, with the profiles that get it. */
export function distinctChanges(profiles) {
  const all = profiles.flatMap(({profiles: active, changes}) => changes.map(change => ({change, profile: active.join(',')})));
  return [...Map.groupBy(all, ({change}) => JSON.stringify(change)).values()]
    .map(same => ({...same[0].change, profiles: same.map(({profile}) => profile)})).sort((one, other) => compare(one.name, other.name));
}

function side(change, value, place) {
  const both = field => [change.before?.[field], change.after?.[field]];
  if (!value) {
    return quiet('not set');
  } else if (!value.key) {
    return [value.value === undefined ? quiet('unknown') : shownProperty(change, value.value, both('value')), note('in the application')];
  }
  // Some plans come without the values of secrets.
  return [value.value === undefined ? element('code', {}, MASK) : shownProperty(change, value.value, both('value')),
    value.expanded !== undefined && element('div', {class: 'value'}, quiet('expands to'), shownProperty(change, value.expanded, both('expanded'))),
    note('in ', layerName(value.layer, place))];
}

/** The definitions of feature flags, as far as one side differs from the other. */
function flagSide(change, which, place) {
  const lines = change.flags.map(flag => `${flag.name}: ${flag[which] ?? 'not defined'}`);
  const value = lines.length === 0 ? 'no flag changes' : lines.join('\n');
  return change[which] ? [concealedValue({value, secret: change.secret}, text => text.split('\n').map(line => element('div', {}, element('code', {}, shownName(line))))),
    note('in ', layerName(change[which].layer, place))] : quiet('not set');
}

function row(change, place) {
  const {name, profiles, restartRequired, problem} = change;
  const shown = which => (change.flags ? flagSide(change, which, place) : side(change, change[which], place));
  return [
    [element('span', {class: 'key'}, shownName(name)), restartRequired && [' ', badge('restart required', 'warn')]],
    profiles.map(profile => [badge(profileTitle(profile), profile && 'profile'), ' ']),
    shown('before'),
    [shown('after'), problem && element('p', {class: 'notice bad'}, problem)],
  ];
}

export function changeTable(changes, place, wanted = ROWS_STEP) {
  const made = element('div', {class: 'plan', tabindex: '-1'});
  const render = shown => fill(made,
    table(`Properties that change in ${place.application}`, ['Property', 'Profiles', 'Before', 'After'], changes.slice(0, shown).map(change => row(change, place))),
    changes.length > shown && button(`Show more (${changes.length - shown} not shown)`, () => {
      render(shown + ROWS_STEP * 4);
      made.focus({preventScroll: true});
    }, {class: 'small'}));
  render(wanted);
  return made;
}

const titleOf = ({prefix, application}) =>
  `${prefix === DEFAULT_PREFIX ? '' : prefix}${application}${application === SHARED ? ' (the shared layers)' : ''}`;

function section(plan, isFolded) {
  const {application, suggestion, problems, changes} = plan;
  const [affected, spared] = [true, false].map(hasChanges =>
    plan.profiles.filter(one => (one.changes.length > 0) === hasChanges).map(one => profileTitle(one.profiles.join(','))));
  const troubles = changes.filter(({problem}) => problem).length + problems.length;
  const head = [element('strong', {}, shownName(titleOf(plan))), ' ',
    changes.length > 0 && quiet(`${count(new Set(changes.map(({name}) => name)).size, 'property changes', 'properties change')} in ${affected.join(', ')}.`
      + `${spared.length > 0 ? ` Unchanged: ${spared.join(', ')}.` : ''}`), ' ', troubles > 0 && badge(count(troubles, 'problem'), 'bad')];
  const body = () => [
    suggestion && element('p', {class: 'notice warn'}, `No application named ${application} is known. Did you mean ${suggestion}?`),
    problems.map(text => element('p', {class: 'notice bad'}, text)),
    changes.length > 0 && changeTable(changes, plan),
  ];
  return isFolded ? element('details', {ontoggle: ({target}) => target.children.length === 1 && target.append(element('div', {}, body()))}, element('summary', {}, head))
    : [bar(head), body()];
}

export const needsRestart = ({applications}) => applications.some(({profiles}) => profiles.some(({changes}) => changes.some(one => one.restartRequired)));

export function planView({applications, notes}) {
  const all = applications.map(one => ({...one, changes: distinctChanges(one.profiles)}));
  const reached = all.filter(({application, changes}) => application !== SHARED && changes.length > 0);
  const isShared = all.some(({application}) => application === SHARED);
  return [
    (reached.length > 1 || (isShared && reached.length > 0))
      && element('p', {class: 'notice warn'}, `This reaches ${count(reached.length, 'application')}: ${reached.map(titleOf).join(', ')}.`),
    all.every(({changes}) => changes.length === 0) && note('No property changes.'),
    needsRestart({applications}) && note('Some changes take effect only when an instance starts. A draft that is started with the option “Restart” can restart the instances for you.'),
    all.map(one => section(one, all.length > UNFOLDED_APPLICATIONS)),
    notes.map(text => note(`Note: ${explained(text)}.`)),
  ];
}
