// The frame around the pages of one application. Each of its tabs is a page of the console.
import {describe, encryptionBadge, isReadable} from './catalog.js';
import {coordinationTab} from './coordination.js';
import {address, ask, bar, element, field, input, note, problem} from './dom.js';
import {Filter} from './filter.js';
import {flagsTab} from './flags.js';
import {REPORTS, byAttention, currentBadge, instanceSorting, instanceTable, readReports, reportScopes, reportsNote, restartBanner} from './instances.js';
import {textTab} from './lines.js';
import {changed, livePart, load, onChange, replaceablePart} from './live.js';
import {SHARED, addressOf, concerns, folderOf, layerOf, placeOf, placeOfReport, readSchemas, sharedLayersOf} from './places.js';
import {profilesTab} from './profiles.js';
import {propertiesTab} from './properties.js';
import {protectionBadge, protectionOf, protectionText} from './protection.js';
import {mayChange, mayCreateIn, mayRead} from './rights.js';
import {rolloutBanner, rolloutsTab} from './rollouts.js';
import {setupTab} from './setup.js';
import {layerNotices} from './sharing.js';
import {shownName} from './text.js';
import {historyTab} from './timeline.js';
import {importTab} from './transfer.js';

/**
 * By page. `render(place, signal, profiles, filter, protections)` gives a tab's content. A tab that could only refuse the user is not offered.
 * One that `showsThePast` is offered for an application that does not exist, too.
 */
const TABS = {
  properties: {title: 'Properties', render: propertiesTab},
  'text-of': {title: 'Text', render: textTab, isSnapshot: true, isOffered: place => mayChange({prefix: layerOf(place)})},
  'flags-of': {title: 'Flags', render: flagsTab},
  compare: {title: 'Profiles', render: profilesTab},
  'history-of': {title: 'History', render: historyTab, showsThePast: true, isOffered: place => mayRead({prefix: layerOf(place)})},
  'import-into': {title: 'Import', render: importTab, isOffered: place => mayCreateIn(layerOf(place))},
  instances: {title: 'Instances', render: instancesTab, isOffered: place => reportScopes(place.application).length > 0},
  'locks-of': {title: 'Locks and services', render: coordinationTab, isOffered: place => mayRead({prefix: `${REPORTS}${place.application}/`})},
  'rollouts-of': {title: 'Rollouts', render: rolloutsTab, showsThePast: true},
  setup: {title: 'Setup', render: setupTab},
};

/** No profile's name is a comma. */
const ANOTHER = ',';

export const APPLICATION_PAGES = Object.fromEntries(Object.entries(TABS).map(([page, {title, render, isSnapshot, showsThePast}]) => [page, {
  title,
  isSnapshot,
  section: 'applications',
  async render(name, signal, filter) {
    const place = placeOf(name);
    const [description, schemas, read] = await Promise.all([describe(place), readSchemas(), readReports(place.application)]);
    const {profiles: known, protections, sharedLayers} = description.application;
    sharedLayersOf.set(folderOf(place), sharedLayers);
    // Instances may run with several profiles at once.
    const lists = [...schemas.map(schema => schema.place), ...(read?.reports ?? []).map(placeOfReport)].filter(one => folderOf(one) === folderOf(place) && isReadable(one));
    const withLists = profiles => [...new Set(['', place.profile, ...profiles, ...lists.map(({profile}) => profile)])].sort();
    const top = topPart(page, place, signal, description, withLists);
    return !exists(description) && !showsThePast ? top : [top, render !== rolloutsTab && rolloutBanner(place, signal),
      render === historyTab && restartBanner(place, signal),
      await render(place, signal, withLists(known), filter, protections)];
  },
}]));

/** The layer of all applications is always there, even without a key. */
const exists = description => description.exists || description.application.name === SHARED;

/** What is above the tabs' content. It follows the description, and has the content loaded again if that depends on a change. */
function topPart(page, place, signal, first, withLists) {
  const render = description => {
    const {profiles, encryption, protections} = description.application;
    return [
      element('nav', {class: 'trail wide-only', 'aria-label': 'Breadcrumb'}, element('a', {href: '#/applications'}, 'All applications')),
      exists(description) ? heading(page, place, withLists(profiles), encryption, protections) : absence(place),
      element('nav', {class: 'tabs', 'aria-label': 'Application'}, Object.entries(TABS).map(([name, {title, showsThePast, isOffered = () => true}]) =>
        (exists(description) || showsThePast) && isOffered(place) && element('a', {href: addressOf(name, place), 'aria-current': name === page && 'page'}, title))),
      layerNotices(place, description),
    ];
  };
  const part = replaceablePart();
  let latest = first;
  let shown;
  const display = failure => {
    // Each rendering differs by the ID of its field, and would close the open list of profiles.
    const state = JSON.stringify([latest, failure?.message]);
    if (state !== shown) {
      shown = state;
      part.show([render(latest), failure && !failure.isPassing && problem(failure.message)]);
    }
  };
  const {update} = load(signal, {
    read: () => describe(place),
    show(description) {
      const hasOtherLayers = String(description.application.sharedLayers) !== String(latest.application.sharedLayers);
      latest = description;
      display();
      if (exists(description) !== exists(first)) {
        window.dispatchEvent(new Event('pageoutdated'));
      } else if (hasOtherLayers) {
        sharedLayersOf.set(folderOf(place), description.application.sharedLayers);
        changed();
      }
    },
    fail: display,
  });
  onChange(key => (key === undefined || key.startsWith('holdfast/applications/') || concerns(place)(key)) && update(), signal);
  display();
  return part;
}

const absence = place => [
  element('div', {class: 'bar title'}, element('h1', {}, shownName(place.application))),
  element('p', {class: 'notice warn'}, 'This application does not exist', !mayRead({prefix: folderOf(place)}) && ', or you may not read it', '. Check its name under ',
    element('a', {href: '#/applications', class: 'inline'}, 'Applications'), '.',
    mayCreateIn(layerOf(place)) && [' To start it, create it there, or ', element('a', {href: address('new', layerOf(place)), class: 'inline'}, 'add a key'), '.']),
];

function heading(current, place, profiles, encryption, protections) {
  const protection = protectionOf(protections, place.profile);
  const open = profile => { location.hash = addressOf(current, {...place, profile}); };
  const choice = element('select', {
    onchange: async () => {
      if (choice.value !== ANOTHER) {
        open(choice.value);
      } else if (!await ask('Open a profile', 'Open', async data => open(data.get('profile').replaceAll(' ', '')),
        field('Profiles, separated by commas', input('profile', {required: true})), note('Later profiles take precedence.'))) {
        choice.value = place.profile;
      }
    },
  }, profiles.map(value => element('option', {value, selected: value === place.profile}, value || '(none)')), element('option', {value: ANOTHER}, 'Other …'));
  return element('div', {class: `bar title inline${protection === 'protected' ? ' protected' : ''}`}, element('h1', {}, shownName(place.application)), field('Profile', choice),
    protectionBadge(protections, place.profile), encryption !== 'none' && encryptionBadge(encryption),
    element('span', {class: 'grow'}, protection && protectionText(protections, place.profile)),
    element('a', {class: 'button', href: address('folder', folderOf(place))}, 'Browse keys'));
}

function instancesTab(place, signal) {
  const sorting = instanceSorting(() => part.refresh());
  const filter = new Filter('Filter instances', () => part.refresh());
  const part = livePart(signal, key => key.startsWith(`${REPORTS}${place.application}/`) || concerns(place)(key), async () => {
    const read = await readReports(place.application);
    const instances = byAttention((read?.reports ?? []).filter(report => folderOf(placeOfReport(report)) === folderOf(place)));
    return [
      instances.length > 0 && [bar(currentBadge(instances), note('Instances of all profiles')),
        filter.list(sorting.sorted(instances), 'instance', one => [one.name, one.state, ...one.layers].join(' '), shown => instanceTable(place.application, shown, sorting, instances))],
      reportsNote(read !== undefined),
    ];
  });
  return [bar(filter.input), part];
}
