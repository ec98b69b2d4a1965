// All applications: those with keys, with a schema, or with instances that report.
import {address, badge, bar, button, count, element, note, table} from './dom.js';
import {REPORTS, currentBadge, instanceSorting, instanceTable, readReports, reportsNote, withStates} from './instances.js';
import {livePart} from './live.js';
import {DEFAULT_PREFIX, SHARED, addressOf, folderOf, placeOfReport, readSchemas, storedPlaces, usualPrefixOf} from './places.js';
import {mayChange, mayCreateIn, mayRead, nameOf, rights} from './rights.js';
import {createApplication} from './setup.js';
import {readTenants} from './tenants.js';
import {shownName} from './text.js';

const INSTANCES_SHOWN = 5;
const PREFIXES_MAX = 30;

/** Where applications are looked for: under config/, also that of each tenant and of each range that the user may read. */
async function usualPrefixes() {
  // Without the JSON gateway there is no list of tenants.
  const tenants = await readTenants().catch(refusal => (refusal.status === 404 ? [] : Promise.reject(refusal)));
  return [...new Set([DEFAULT_PREFIX, ...rights.roots.map(nameOf).filter(name => !name.startsWith('holdfast/')).map(usualPrefixOf).filter(Boolean),
    ...tenants.map(({prefix}) => usualPrefixOf(prefix) ?? prefix.replace(/\/?$/, '/') + DEFAULT_PREFIX)])];
}

const firstStep = create => element('div', {class: 'card welcome'}, element('h2', {}, 'No applications yet'),
  element('p', {}, 'An application is a set of properties, with a layer for each profile such as dev or prod. Its instances follow changes without a restart.'),
  create ? element('ol', {}, ['Create the application.', 'Paste a dependency and its settings into your project.', 'Import its configuration file.']
    .map(step => element('li', {}, step))) : note('You may not read or create any. Ask a user with the root role for access.'),
  bar(create && button('Create your first application', create, {class: 'main'}), element('a', {class: 'button', href: address('folder')}, 'Browse keys')));

export function applicationsPage(name, signal) {
  let watched = [];
  let prefixes = [];
  const create = () => createApplication(prefixes.filter(mayCreateIn));
  const creation = button('Create application', create, {class: 'main', hidden: true});
  const sorting = instanceSorting(() => part.refresh());
  const part = livePart(signal, key => [REPORTS, 'holdfast/schemas/', ...prefixes, ...watched].some(prefix => key.startsWith(prefix)), async () => {
    const [read, schemas, known] = await Promise.all([readReports(), readSchemas(), usualPrefixes()]);
    const all = name ? [name] : known;
    prefixes = all.slice(0, PREFIXES_MAX);
    const stored = (await Promise.all(prefixes.map(storedPlaces))).flat();
    const instances = (await withStates(read?.reports ?? [])).map(instance => ({...instance, place: placeOfReport(instance)}));
    watched = [...new Set(instances.flatMap(instance => instance.prefixes))];
    const places = [...instances, ...schemas].map(({place}) => place).concat(stored).filter(({application}) => application && application !== SHARED);
    const applications = [...Map.groupBy(places, folderOf)].sort(([one], [other]) => one.localeCompare(other)).map(([folder, own]) => {
      const isOwn = ({place}) => folderOf(place) === folder;
      return {places: own, schemas: schemas.filter(isOwn), instances: instances.filter(isOwn)};
    });
    const mayCreate = prefixes.some(mayCreateIn);
    creation.hidden = !prefixes.some(prefix => mayChange({prefix})) || applications.length === 0;
    return [
      applications.length === 0 ? firstStep(mayCreate && create)
        : table('Applications', ['Application', 'Profiles', 'Schema', 'Instances'], applications.map(row)),
      applications.filter(one => one.instances.length > 0).map(one => section(one, sorting)),
      read?.invalid > 0 && note(`Skipped ${count(read.invalid, 'invalid report')} under ${REPORTS}.`),
      all.length > PREFIXES_MAX && element('details', {}, element('summary', {}, 'Applications of further tenants'),
        bar(all.slice(PREFIXES_MAX).map(prefix => element('a', {href: address('applications', prefix), class: 'key line'}, shownName(prefix))))),
      applications.length > 0 && reportsNote(read !== undefined),
    ];
  });
  return [element('div', {class: 'bar title'}, element('h1', {class: 'grow'}, 'Applications'), creation), part];
}

const isReadable = place => place.profile.split(',').every(one => mayRead({prefix: `${place.prefix}${place.application}${one && ','}${one}/`}));

/** The profile that most instances run, among those that the user may read. */
const usual = places => [...Map.groupBy(places, place => place.profile).values()]
  .sort((one, other) => isReadable(other[0]) - isReadable(one[0]) || other.length - one.length)[0][0];

function row({places, schemas, instances}) {
  const place = usual(places);
  const profiles = [...new Set(places.map(({profile}) => profile))].filter(Boolean).sort();
  return [
    [element('a', {href: addressOf('properties', place), class: 'line'}, element('strong', {}, shownName(place.application))),
      place.prefix !== DEFAULT_PREFIX && note(folderOf(place))],
    profiles.length > 0 && bar(profiles.map(profile => element('a', {href: addressOf('properties', {...place, profile}), class: 'key'}, profile))),
    schemas.length === 0 ? element('span', {class: 'quiet'}, 'none')
      : [[...new Set(schemas.map(({version, id}) => (version ? `version ${version}` : id)))].join(', '), ' ', badge(schemas[0].mode, schemas[0].mode === 'enforce' ? 'good' : 'warn')],
    instances.length > 0 && currentBadge(instances),
  ];
}

function section({places, instances}, sorting) {
  const place = {...places[0], profile: ''};
  return element('section', {}, element('h2', {}, `Instances of ${place.application}`),
    instanceTable(place.application, sorting.sorted(instances).slice(0, INSTANCES_SHOWN), sorting),
    instances.length > INSTANCES_SHOWN && bar(element('a', {href: addressOf('instances', usual(places))}, `All ${instances.length} instances`)));
}
