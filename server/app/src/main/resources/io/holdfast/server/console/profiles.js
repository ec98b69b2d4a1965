// The profiles of an application side by side, and the promotion of properties from one to another.
import {badge, bar, button, checkbox, count, element, field, fill, input, note, say, table} from './dom.js';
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

/** Resolves with {properties, unreadableLayers, find}. `find` returns this profile's property for that of another, in any spelling. */
async function readSide(place, profile) {
  const {properties, unreadableLayers} = await readProperties({...place, profile});
  const [byName, byIdentity] = ['name', 'identity'].map(field => new Map(properties.map(property => [property[field], property])));
  return {properties, unreadableLayers, find: ({name, identity}) => byName.get(name) ?? byIdentity.get(identity)};
}

/** Returns {name, group, cells, differs} for each property. Spellings that the same keys set in every profile share a row. */
function rowsOf(sides) {
  const rows = sides.flatMap(({properties}) => properties).sort((one, other) => compare(one.name, other.name)).map(property => {
    const cells = sides.map(({find}) => find(property));
    const values = new Set(cells.map(one => JSON.stringify([effective(one), Boolean(one?.source?.literal)])));
    return {...property, cells, differs: values.size > 1};
  });
  return [...Map.groupBy(rows, ({identity, cells}) => JSON.stringify([identity, cells.map(one => one?.source?.key)])).values()].map(([first]) => first);
}

const choice = profiles => element('select', {}, profiles.map(value => element('option', {value}, profileTitle(value))));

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
  const shownProfiles = () => profiles.filter((profile, at) => columns[at].firstChild.checked);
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
    const compared = shownProfiles();
    const sides = await Promise.all(compared.map(profile => readSide(place, profile)));
    const unreadable = [...new Set(sides.flatMap(({unreadableLayers}) => unreadableLayers))];
    const rows = rowsOf(sides);
    const differing = rows.filter(({differs}) => differs);
    const groups = new Set(differing.map(({group}) => group));
    const text = relaxed(filter.value.trim());
    const shown = rows.filter(({group, cells}) => (equal.firstChild.checked || groups.has(group)) && cells.some(one => one && relaxed(one.name).includes(text)));
    return element('div', {class: 'comparison'},
      unreadable.length > 0 && element('p', {class: 'notice warn'}, `You cannot read ${unreadable.join(', ')}. The profiles may differ there.`),
      note(`Differences: ${differing.length} of ${count(rows.length, 'property', 'properties')}`, promotion && shown.length > 0 && '. Select those to promote.'),
      shown.length > 0 && table('Profiles', ['Property', ...compared.map(profileTitle)], shown.slice(0, wanted).map(({name, group, cells, differs}) => [
        element(promotion ? 'label' : 'span', {class: 'check'}, tick(name, group),
          element(differs && equal.firstChild.checked ? 'mark' : 'span', {class: 'key'}, shownName(name))),
        ...cells.map((property, at) => cell(property, {...place, profile: compared[at]}, cells))])),
      shown.length > wanted && button(`Show more (${shown.length - wanted} not shown)`, () => {
        wanted *= 2;
        part.refresh();
      }));
  });
  promotion?.propose(shownProfiles());
  return [element('div', {class: 'bar spaced', oninput: part.refresh}, filter,
    element('div', {class: 'bar spaced grow', role: 'group', 'aria-label': 'Columns', oninput: () => promotion?.propose(shownProfiles())}, columns),
    equal), part, promotion];
}

function cell(property, place, row) {
  if (effective(property) === undefined) {
    return quiet('not set');
  }
  const {source} = property;
  return [shownProperty({secret: row.some(one => one?.secret)}, effective(property), row.map(effective)), source?.literal && [' ', badge('literal')],
    source?.layer !== layerOf(place) && note(source ? ['from ', keyLink(source.key, layerName(source.layer, place))] : 'default')];
}

/** Undefined if the user may change no profile. */
function promotionBar(place, profiles, protections, selected, onChange, onClear) {
  const targets = profiles.filter(profile => mayCreateIn(layerOf({...place, profile})));
  if (targets.length === 0) {
    return undefined;
  }
  const [from, to] = [choice(profiles), choice(targets)];
  const tally = element('strong', {class: 'grow', role: 'status'});
  const clear = () => {
    selected.clear();
    made.refresh();
    onClear();
  };
  const protection = element('span', {role: 'status'});
  const showProtection = () => fill(protection, protectionBadge(protections, to.value));
  to.addEventListener('change', showProtection);
  const made = element('div', {class: 'bar pending inline', hidden: true}, tally, field('Promote from', from), field('To', to), protection,
    button('Review changes', async () => await promoteSelected(place, from.value, to.value, selected) && clear(), {class: 'main'}), button('Clear', clear));
  let isChosen = false;
  made.addEventListener('change', () => { isChosen = true; });
  /** Until the user chooses, the direction is from another shown profile to that of the page. */
  made.propose = shown => {
    if (!isChosen) {
      const named = shown.filter(Boolean);
      to.value = [place.profile, ...named.toReversed()].find(profile => profile && targets.includes(profile)) ?? targets.at(-1);
      from.value = [...named, ...shown, ...profiles].find(profile => profile !== to.value);
      showProtection();
    }
  };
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
