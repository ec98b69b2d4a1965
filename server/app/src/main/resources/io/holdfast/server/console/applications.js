// All applications: those with keys, with a schema, or with instances that report.
import {encryptionBadge, isReadable, readApplications, readLayers, shownChange} from './catalog.js';
import {address, badge, bar, button, count, element, input, note} from './dom.js';
import {REPORTS, byAttention, currentBadge, instanceSorting, instanceTable, readReports, reportsNote} from './instances.js';
import {cached, livePart} from './live.js';
import {DEFAULT_PREFIX, addressOf, folderOf, placeOfReport, readSchemas, usualPrefixOf} from './places.js';
import {protectionBadge} from './protection.js';
import {mayChange, mayCreateIn, nameOf, rights} from './rights.js';
import {createApplication} from './setup.js';
import {Sorting} from './sorting.js';
import {readTenants} from './tenants.js';
import {relaxed, shownName} from './text.js';

const HEADS = ['Application', 'Profiles', 'Schema', 'Instances', 'Last change'];
const PAGE_SIZE = 25;
const INSTANCES_SHOWN = 5;
const SCHEMAS = 'holdfast/schemas/';

/** Where an application can be created: under config/, also that of each tenant and of each range that the user may read. */
async function usualPrefixes() {
  // Without the JSON gateway there is no list of tenants.
  const tenants = await readTenants().catch(refusal => (refusal.status === 404 ? [] : Promise.reject(refusal)));
  return [...new Set([DEFAULT_PREFIX, ...rights.roots.map(nameOf).filter(name => !name.startsWith('holdfast/')).map(usualPrefixOf).filter(Boolean),
    ...tenants.map(({prefix}) => usualPrefixOf(prefix) ?? prefix.replace(/\/?$/, '/') + DEFAULT_PREFIX)])];
}

/** Adds to the member's list, in the order of their names: {folder, places, schemas, reports, change}. */
export function applicationsOf(listed, layers, schemas, reports) {
  const byFolder = items => Map.groupBy(items, ({place}) => folderOf(place));
  const [reportsOf, schemasOf, layersOf] = [reports.map(report => ({...report, place: placeOfReport(report)})), schemas, layers.map(layer => ({...layer, place: layer}))].map(byFolder);
  return listed.map(one => {
    const folder = folderOf(one.place);
    const own = {schemas: schemasOf.get(folder) ?? [], reports: reportsOf.get(folder) ?? []};
    return {
      ...one, ...own, folder, places: [...[...own.reports, ...own.schemas, one].map(({place}) => place), ...one.profiles.map(profile => ({...one.place, profile}))],
      change: layersOf.get(folder)?.flatMap(({changes}) => changes).sort((first, other) => other.revision - first.revision)[0],
    };
  }).sort((one, other) => one.folder.localeCompare(other.folder));
}

/** A prefix counts only where the list shows it. */
export const hasInName = ({places: [{prefix, application}]}, text) =>
  relaxed(prefix === DEFAULT_PREFIX ? application : prefix + application).includes(relaxed(text));

const firstStep = create => element('div', {class: 'card welcome'}, element('h2', {}, 'No applications yet'),
  element('p', {}, 'An application is a set of properties, with a layer for each profile such as dev or prod. Its instances apply changes live, without a restart.'),
  create ? element('ol', {}, ['Create the application.', 'Paste a dependency and its settings into your project.', 'Import its configuration file.']
    .map(step => element('li', {}, step))) : note('You may not read or create any. Ask a user with the root role for access.'),
  bar(create && button('Create your first application', create, {class: 'main'}), element('a', {class: 'button', href: address('folder')}, 'Browse keys')));

export function applicationsPage(name, signal) {
  let prefixes = [];
  let roots = new Set([name]);
  // The browser's Back button returns to the same rows.
  let page = history.state?.page ?? 0;
  const turnTo = wanted => {
    page = wanted;
    history.replaceState({page, filter: filter.value}, '');
    part.refresh();
  };
  const filter = input('filter', {type: 'search', class: 'filter', value: history.state?.filter, hidden: true,
    'aria-label': 'Filter applications', placeholder: 'Filter by name …', oninput: () => turnTo(0)});
  const create = () => createApplication(prefixes.filter(mayCreateIn));
  const creation = button('Create application', create, {class: 'main', hidden: true});
  const sorting = new Sorting({Application: one => one.folder, 'Last change': one => one.change?.revision}, () => turnTo(0));
  const ofInstances = instanceSorting(() => part.refresh());
  const isInLayer = key => !key.startsWith('holdfast/') && (usualPrefixOf(key) !== undefined || [...roots].some(root => root && key.startsWith(root)));
  const isListed = key => key.startsWith(REPORTS) || key.startsWith(SCHEMAS) || key.startsWith('holdfast/applications/') || isInLayer(key);
  const sources = [
    cached(signal, isListed, () => readApplications(name || undefined)),
    cached(signal, isInLayer, () => readLayers({prefix: name || undefined})), cached(signal, key => key.startsWith(SCHEMAS), readSchemas),
    cached(signal, key => key.startsWith(REPORTS) || isInLayer(key), readReports), cached(signal, () => false, async () => (name ? [name] : usualPrefixes())),
  ];
  const part = livePart(signal, isListed, async () => {
    const [listed, layers, schemas, read, usable] = await Promise.all(sources.map(source => source()));
    const all = applicationsOf(listed, layers, schemas, read?.reports ?? []);
    prefixes = usable;
    roots = new Set([name, ...all.map(({places}) => places[0].prefix)]);
    creation.hidden = !prefixes.some(prefix => mayChange({prefix})) || all.length === 0;
    filter.hidden = all.length === 0;
    const matching = sorting.sorted(all.filter(one => hasInName(one, filter.value.trim())));
    page = Math.min(page, Math.max(0, Math.ceil(matching.length / PAGE_SIZE) - 1));
    const shown = matching.slice(page * PAGE_SIZE, (page + 1) * PAGE_SIZE).map(one => ({...one, instances: byAttention(one.reports)}));
    return [
      all.length === 0 ? firstStep(prefixes.some(mayCreateIn) && create) : [
        pager(page, matching.length, turnTo),
        shown.length > 0 && element('div', {class: 'applications'}, sorting.table('Applications', HEADS, shown, row))],
      shown.filter(one => one.instances.length > 0).map(one => section(one, ofInstances)),
      read?.invalid > 0 && note(`Skipped ${count(read.invalid, 'invalid report')} under ${REPORTS}.`),
      shown.length > 0 && read !== undefined && reportsNote(true),
    ];
  });
  return [element('div', {class: 'bar title'}, element('h1', {class: 'grow'}, 'Applications'), filter, creation), part];
}

function pager(page, total, turnTo) {
  const end = Math.min(total, (page + 1) * PAGE_SIZE);
  const isPaged = total > PAGE_SIZE;
  return element('div', {class: 'bar pager'},
    element('span', {class: 'quiet grow', role: 'status'}, isPaged && `${page * PAGE_SIZE + 1}–${end} of `, count(total, 'application')),
    isPaged && [button('Previous', () => turnTo(page - 1), {disabled: page === 0}), button('Next', () => turnTo(page + 1), {disabled: end === total})]);
}

/** The profile that most instances run, among those that the user may read. */
const usual = places => [...Map.groupBy(places, place => place.profile).values()]
  .sort((one, other) => isReadable(other[0]) - isReadable(one[0]) || other.length - one.length)[0][0];

export const applicationLink = ({places}, content = shownName(places[0].application)) =>
  element('a', {href: addressOf('properties', usual(places)), class: 'line'}, element('strong', {}, content));

function row({folder, place, places, profiles, encryption, protections, schemas, instances, change}) {
  return [
    [applicationLink({places}), encryption !== 'none' && [' ', encryptionBadge(encryption)],
      profiles.length === 0 && [' ', protectionBadge(protections, '')], place.prefix !== DEFAULT_PREFIX && note(folder)],
    profiles.length > 0 && bar(profiles.map(profile =>
      element('span', {}, element('a', {href: addressOf('properties', {...place, profile}), class: 'key line'}, profile), ' ', protectionBadge(protections, profile)))),
    schemas.length > 0
      && [[...new Set(schemas.map(({version, id}) => (version ? `version ${version}` : id)))].join(', '), ' ', badge(schemas[0].mode, schemas[0].mode === 'enforce' ? 'good' : 'warn')],
    instances.length > 0 && currentBadge(instances),
    change && shownChange(change),
  ];
}

function section({places, instances}, sorting) {
  const place = {...places[0], profile: ''};
  return element('section', {}, element('h2', {}, `Instances of ${place.application}`),
    instanceTable(place.application, sorting.sorted(instances).slice(0, INSTANCES_SHOWN), sorting),
    instances.length > INSTANCES_SHOWN && bar(element('a', {href: addressOf('instances', usual(places))}, `All ${instances.length} instances`)));
}
