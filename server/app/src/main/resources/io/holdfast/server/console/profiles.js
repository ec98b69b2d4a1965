// The profiles of an application side by side, and the promotion of properties from one to another.
import {bar, button, checkbox, count, element, field, fill, input, note, say, table} from './dom.js';
import {livePart} from './live.js';
import {concerns, layerOf, profileTitle, readProperties} from './places.js';
import {promote} from './promotion.js';
import {protectionBadge} from './protection.js';
import {mayCreateIn} from './rights.js';
import {compare} from './sorting.js';
import {keyLink, relaxed, shownName} from './text.js';
import {layerName, quiet, shownProperty} from './values.js';

const ROWS_STEP = 100;
const COLUMNS_MAX = 4;

const effective = property => property?.value ?? property?.declared?.default;

/** {byName, unreadableLayers} */
async function readSide(place, profile) {
  const {properties, unreadableLayers} = await readProperties({...place, profile});
  return {byName: new Map(properties.map(property => [property.name, property])), unreadableLayers};
}

const choice = (profiles, chosen) => element('select', {}, profiles.map(value => element('option', {value, selected: value === chosen}, profileTitle(value))));

export function profilesTab(place, signal, profiles, searched, protections) {
  if (profiles.length === 1) {
    return note('This application has no profiles yet. To create one, choose “Other …” as the profile and set a property.');
  }
  /** By the member's group, such as a list, one of its names. */
  const selected = new Map();
  let wanted = ROWS_STEP;
  const first = [...new Set([place.profile, ...profiles.filter(Boolean), ''])].slice(0, COLUMNS_MAX);
  const columns = profiles.map(profile => checkbox('profile', profileTitle(profile), first.includes(profile), profile));
  const filter = input('filter', {type: 'search', class: 'filter', 'aria-label': 'Filter by name', placeholder: 'Filter by name …'});
  const equal = checkbox('equal', 'Show equal values');
  const promotion = promotionBar(place, profiles, protections, selected, () => part.refresh(), () => part.focus({preventScroll: true}));
  const tick = (name, group) => promotion && element('input', {
    type: 'checkbox',
    checked: selected.has(group),
    'aria-label': `Select ${name}`,
    onchange: ({target}) => {
      selected[target.checked ? 'set' : 'delete'](group, name);
      promotion.refresh();
    },
  });
  const part = livePart(signal, concerns(place), async () => {
    const compared = profiles.filter((profile, at) => columns[at].firstChild.checked);
    const sides = await Promise.all(compared.map(profile => readSide(place, profile)));
    const unreadable = [...new Set(sides.flatMap(({unreadableLayers}) => unreadableLayers))];
    const names = [...new Set(sides.flatMap(({byName}) => [...byName.keys()]))].sort(compare);
    const differing = new Set(names.filter(name => new Set(sides.map(({byName}) => effective(byName.get(name)))).size > 1));
    const groupOf = name => sides.find(({byName}) => byName.has(name)).byName.get(name).group;
    const groups = new Set([...differing].map(groupOf));
    const shown = names.filter(name => (equal.firstChild.checked || groups.has(groupOf(name))) && relaxed(name).includes(relaxed(filter.value.trim())));
    return element('div', {class: 'comparison'},
      unreadable.length > 0 && element('p', {class: 'notice warn'}, `You cannot read ${unreadable.join(', ')}. The profiles may differ there.`),
      note(`Differences: ${differing.size} of ${count(names.length, 'property', 'properties')}`, promotion && shown.length > 0 && '. Select those to promote.'),
      shown.length > 0 && table('Profiles', ['Property', ...compared.map(profileTitle)], shown.slice(0, wanted).map(name => [
        element(promotion ? 'label' : 'span', {class: 'check'}, tick(name, groupOf(name)),
          element(differing.has(name) && equal.firstChild.checked ? 'mark' : 'span', {class: 'key'}, shownName(name))),
        ...sides.map(({byName}, at) => cell(byName.get(name), {...place, profile: compared[at]}, sides.some(side => side.byName.get(name)?.secret)))])),
      shown.length > wanted && button(`Show more (${shown.length - wanted} not shown)`, () => {
        wanted *= 2;
        part.refresh();
      }));
  });
  return [element('div', {class: 'bar spaced', oninput: part.refresh}, filter,
    element('div', {class: 'bar spaced grow', role: 'group', 'aria-label': 'Columns'}, columns), equal), part, promotion];
}

function cell(property, place, secret) {
  if (effective(property) === undefined) {
    return quiet('not set');
  }
  const {source} = property;
  return [shownProperty({...property, secret}, effective(property)),
    source?.layer !== layerOf(place) && note(source ? ['from ', keyLink(source.key, layerName(source.layer, place))] : 'default')];
}

/** Undefined if the user may change no profile. */
function promotionBar(place, profiles, protections, selected, onChange, onClear) {
  const targets = profiles.filter(profile => mayCreateIn(layerOf({...place, profile})));
  if (targets.length === 0) {
    return undefined;
  }
  const to = choice(targets, targets.findLast(profile => profile && profile !== place.profile) ?? targets.at(-1));
  const from = choice(profiles, [place.profile, ...profiles].find(profile => profile && profile !== to.value));
  const tally = element('strong', {class: 'grow', role: 'status'});
  const clear = () => {
    selected.clear();
    made.refresh();
    onClear();
  };
  const protection = element('span', {role: 'status'}, protectionBadge(protections, to.value));
  to.addEventListener('change', () => fill(protection, protectionBadge(protections, to.value)));
  const made = element('div', {class: 'bar pending inline', hidden: true}, tally, field('Promote from', from), field('To', to), protection,
    button('Review changes', async () => await promoteSelected(place, from.value, to.value, selected) && clear(), {class: 'main'}), button('Clear', clear));
  made.refresh = () => {
    made.hidden = selected.size === 0;
    fill(tally, `${selected.size} selected`);
    onChange();
  };
  return made;
}

function promoteSelected(place, from, to, selected) {
  const [source, target] = [from, to].map(profile => `${place.prefix}${place.application}${profile && ','}${profile}/`);
  return from === to ? say('Choose two different profiles.')
    : promote(`Promote from ${profileTitle(from)} to ${profileTitle(to)}`, {source, target, prefix: place.prefix, properties: [...selected.values()]});
}
