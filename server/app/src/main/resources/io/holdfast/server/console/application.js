// The frame around the pages of one application. Each of its tabs is a page of the console.
import {describe, encryptionBadge, isReadable} from './catalog.js';
import {coordinationTab} from './coordination.js';
import {address, ask, bar, element, field, input, note} from './dom.js';
import {flagsTab} from './flags.js';
import {REPORTS, byAttention, currentBadge, instanceSorting, instanceTable, readReports, reportScopes, reportsNote, restartBanner} from './instances.js';
import {textTab} from './lines.js';
import {livePart} from './live.js';
import {addressOf, concerns, folderOf, layerOf, placeOf, placeOfReport, readSchemas, sharedLayersOf} from './places.js';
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

/** By page. `render(place, signal, profiles, filter, protections)` gives a tab's content. A tab that could only refuse the user is not offered. */
const TABS = {
  properties: {title: 'Properties', render: propertiesTab},
  'text-of': {title: 'Text', render: textTab, isOffered: place => mayChange({prefix: layerOf(place)})},
  'flags-of': {title: 'Flags', render: flagsTab},
  compare: {title: 'Profiles', render: profilesTab},
  'history-of': {title: 'History', render: historyTab, isOffered: place => mayRead({prefix: layerOf(place)})},
  'import-into': {title: 'Import', render: importTab, isOffered: place => mayCreateIn(layerOf(place))},
  instances: {title: 'Instances', render: instancesTab, isOffered: place => reportScopes(place.application).length > 0},
  'locks-of': {title: 'Locks and services', render: coordinationTab, isOffered: place => mayRead({prefix: `${REPORTS}${place.application}/`})},
  'rollouts-of': {title: 'Rollouts', render: rolloutsTab},
  setup: {title: 'Setup', render: setupTab},
};

/** No profile's name is a comma. */
const ANOTHER = ',';

export const APPLICATION_PAGES = Object.fromEntries(Object.entries(TABS).map(([page, {title, render}]) => [page, {
  title,
  section: 'applications',
  async render(name, signal, filter) {
    const place = placeOf(name);
    const [description, schemas, read] = await Promise.all([describe(place), readSchemas(), readReports(place.application)]);
    const {profiles: known, encryption, protections, sharedLayers} = description.application;
    sharedLayersOf.set(folderOf(place), sharedLayers);
    // Instances may run with several profiles at once.
    const lists = [...schemas.map(schema => schema.place), ...(read?.reports ?? []).map(placeOfReport)].filter(one => folderOf(one) === folderOf(place) && isReadable(one));
    const profiles = [...new Set(['', place.profile, ...known, ...lists.map(({profile}) => profile)])].sort();
    return [heading(page, place, profiles, encryption, protections), layerNotices(place, description), render !== rolloutsTab && rolloutBanner(place, signal),
      render === historyTab && restartBanner(place, signal),
      await render(place, signal, profiles, filter, protections)];
  },
}]));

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
  return [
    element('nav', {class: 'trail wide-only', 'aria-label': 'Breadcrumb'}, element('a', {href: '#/applications'}, 'All applications')),
    element('div', {class: `bar title inline${protection === 'protected' ? ' protected' : ''}`}, element('h1', {}, shownName(place.application)), field('Profile', choice),
      protectionBadge(protections, place.profile), encryption !== 'none' && encryptionBadge(encryption),
      element('span', {class: 'grow'}, protection && protectionText(protections, place.profile)),
      element('a', {class: 'button', href: address('folder', folderOf(place))}, 'Browse keys')),
    element('nav', {class: 'tabs', 'aria-label': 'Application'}, Object.entries(TABS).map(([page, {title, isOffered = () => true}]) =>
      isOffered(place) && element('a', {href: addressOf(page, place), 'aria-current': page === current && 'page'}, title))),
  ];
}

function instancesTab(place, signal) {
  const sorting = instanceSorting(() => part.refresh());
  const part = livePart(signal, key => key.startsWith(`${REPORTS}${place.application}/`) || concerns(place)(key), async () => {
    const read = await readReports(place.application);
    const instances = byAttention((read?.reports ?? []).filter(report => folderOf(placeOfReport(report)) === folderOf(place)));
    return [
      instances.length > 0 && [bar(currentBadge(instances), note('Instances of all profiles')), instanceTable(place.application, instances, sorting)],
      reportsNote(read !== undefined),
    ];
  });
  return part;
}
