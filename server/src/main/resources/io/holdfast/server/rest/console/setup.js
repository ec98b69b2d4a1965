// Creates an application, and shows what a project needs to read it.
import * as api from './api.js';
import {encryptionBadge, encryptionOf, readLayers} from './catalog.js';
import {address, ask, badge, bar, button, checkbox, element, field, fill, input, note, say, select, table} from './dom.js';
import {prefixRange, toWire} from './bytes.js';
import {changed, livePart, throttled} from './live.js';
import {DEFAULT_PREFIX, SHARED, addressOf, folderOf, layerOf, profileTitle, readProperties, secretsOf} from './places.js';
import {mayChange, mayCreateIn, rights} from './rights.js';
import {withMasks} from './secrets.js';
import version from './version.js';

const NAME = /^\w[\w.-]{0,99}$/;
const KINDS = {editor: 'Editor', approver: 'Approver', viewer: 'Viewer', owner: 'Owner', instance: 'Instance'};
const TEAM = {editor: 'changes all profiles', approver: 'also approves drafts', viewer: 'reads all profiles'};

const code = text => element('code', {}, text);
const nameFor = ({application, profile}) => [application, ...profile.split('+')[0].split(',')].filter(Boolean).join('-');
const roleFor = (place, kind) => `${nameFor(place)}-${kind}s`;

async function grant(place, kind, role = roleFor(place, kind)) {
  const add = (as, profile) => api.change('POST', 'application-grants', {role, application: place.application, as, profile, prefix: place.prefix});
  await add(kind, place.profile.replaceAll('+', ',') || '*');
  if (kind === 'instance') {
    // Only the first profile of a group, because other groups may share the rest.
    await add('coordinator', place.profile.split(/[+,]/)[0] || 'default');
  }
}

const allRoles = async () => (await api.call('auth/role/list')).roles ?? [];

/** Instances run with one of the profiles; without any, they may read all. */
const instancePlaces = (place, profiles) => (profiles.some(Boolean) ? profiles.filter(Boolean) : ['']).map(profile => ({...place, profile}));

/** The name of an existing application that this one may be a misspelling of. */
async function similarTo(place) {
  const {plan: {applications}} = await api.post('preview', {changes: [{key: folderOf(place), value: ''}], prefix: place.prefix});
  return applications.find(({application}) => application === place.application)?.suggestion;
}

/** @param {string[]} prefixes those under which the list of applications looks */
export async function createApplication(prefixes) {
  const name = input('name', {required: true, class: 'key', placeholder: 'orders'});
  const profiles = input('profiles', {class: 'key', value: 'dev, prod'});
  const prefix = select('prefix', Object.fromEntries(prefixes.map(one => [one, one || '(none)'])));
  const guarded = element('select', {name: 'guarded'});
  const roles = element('div');
  const warning = element('div', {role: 'status'});
  const typed = () => ({prefix: prefix.value, application: name.value.trim(), profile: ''});
  const typedProfiles = () => [...new Set(profiles.value.split(/[\s,]+/).filter(Boolean))];
  let warnedOf;
  const warn = async () => {
    const place = typed();
    const similar = NAME.test(place.application) && await similarTo(place);
    warnedOf = folderOf(place);
    fill(warning, similar && element('p', {class: 'notice warn'}, `The name “${place.application}” is close to that of the application `,
      element('strong', {}, similar), '. Check the spelling.'));
    return similar;
  };
  const describe = () => {
    const place = {...typed(), application: typed().application || 'NAME'};
    const [chosen, line] = [guarded.value, (role, text) => element('li', {}, code(role), ` ${text}`)];
    fill(guarded, ['', ...typedProfiles()].map(value => element('option', {value, selected: value === chosen}, value || 'No profile')));
    fill(roles, element('ul', {class: 'roles'}, Object.entries(TEAM).map(([kind, text]) => line(roleFor(place, kind), text)),
      instancePlaces(place, typedProfiles()).map(one => line(roleFor(one, 'instance'), `reads ${one.profile || 'all profiles'}`))));
  };
  describe();
  [name, profiles].forEach(control => control.addEventListener('input', describe));
  name.addEventListener('input', throttled(warn));
  const progress = {};
  const isCreated = await ask('Create an application', 'Create', async data => {
    if (warnedOf !== folderOf(typed()) && await warn()) {
      throw new Error('Choose Create again to use this name.');
    }
    await create(typed(), typedProfiles(), {withRoles: data.has('roles'), guarded: data.get('guarded')}, progress);
  },
  field('Name', name), warning, field('Profiles, separated by commas', profiles), note('Write prod+mysql if mysql is active together with prod.'),
  prefixes.length > 1 && field('Prefix', prefix),
  rights.usersOn && rights.root ? [field('Require approval for', guarded), checkbox('roles', 'Create its roles', true), roles] : adminNote());
  changed();
  if (isCreated) {
    location.hash = addressOf('setup', typed());
  }
}

const adminNote = () => note(rights.usersOn ? 'Only a user with the root role can create the application’s roles and approval rules.'
  : ['Roles and approval rules require authentication. ', code('holdfast auth init'), ' enables it.']);

const isMaskedByEncryption = place => withMasks([{key: folderOf(place)}], place.prefix).then(([{secret}]) => secret);

/** @param progress remembers a partly created application, so that another attempt completes it */
async function create(place, profiles, {withRoles, guarded}, progress) {
  const groups = profiles.map(profile => profile.split('+'));
  if (groups.some(([first]) => groups.filter(group => group.includes(first)).length > 1)) {
    throw new Error('Begin each group with a profile that no other group has, as in dev+mysql, prod+mysql.');
  }
  const invalid = [place.application, ...groups.flat()].find(name => !NAME.test(name));
  if (invalid !== undefined || place.application === SHARED) {
    throw new Error(invalid === undefined ? `The name “${SHARED}” stands for the layers that all applications share. Choose another one.`
      : `Invalid name: “${invalid}”. Use up to 100 letters, digits, dots, hyphens and underscores.`);
  }
  const grants = withRoles ? [...Object.keys(TEAM).map(kind => [place, kind]), ...instancePlaces(place, profiles).map(one => [one, 'instance'])] : [];
  if (progress.folder !== folderOf(place)) {
    const layers = ['', ...new Set(groups.flat())].map(profile => layerOf({...place, profile}));
    const denied = layers.find(key => !mayChange({key}));
    if (denied) {
      throw new Error(`You do not have permission to change ${denied}. Ask a user with the root role to create the application.`);
    }
    if ((await Promise.all([folderOf(place), `${place.prefix}${place.application},`].map(start => api.level(start, 1)))).some(({scopes}) => scopes.length > 0)) {
      throw new Error(`The application ${place.application} already exists.`);
    }
    const taken = withRoles && (await allRoles()).find(role => grants.some(one => roleFor(...one) === role));
    if (taken) {
      throw new Error(`The role ${taken} already exists, and its users would get access. Deselect “Create its roles”, and grant roles under Setup.`);
    }
    if (rights.root && await isMaskedByEncryption(place)) {
      await api.call('kv/put', {key: btoa(`holdfast/unmasked/${new URLSearchParams({'': folderOf(place)}).toString().slice(1)}`)});
    }
    // An empty key that ends with a slash marks a folder, and is not a property.
    await api.post('batch', layers.map(key => ({key, modRevision: 0, value: ''})));
    progress.folder = folderOf(place);
  }
  for (const one of grants) {
    await grant(...one);
  }
  for (const kind of withRoles ? ['editor', 'approver'] : []) {
    await api.call('auth/role/grant', {name: roleFor(place, kind), perm: {permType: 'READWRITE', ...toWire(prefixRange(secretsOf(place)))}});
  }
  for (const profile of guarded ? guarded.split('+') : []) {
    await api.change('PUT', 'approval-rules', {prefix: layerOf({...place, profile}), approverRole: withRoles ? roleFor(place, 'approver') : undefined});
  }
}

function snippet(title, text, lead = '') {
  return [
    bar(element('h2', {class: 'grow'}, title), navigator.clipboard && button('Copy', async () => {
      await navigator.clipboard.writeText(lead + text);
      say('Copied.');
    }, {'aria-label': `Copy: ${title}`})),
    element('pre', {role: 'region', tabindex: '0', 'aria-label': title}, text),
  ];
}

const FRAMEWORKS = {smallrye: 'Quarkus or MicroProfile', spring: 'Spring Boot'};

const dependency = framework => `<dependency>
  <groupId>io.holdfast</groupId>
  <artifactId>holdfast-${framework === 'spring' ? 'spring-boot-starter' : 'config-source'}</artifactId>
  <version>${version}</version>
</dependency>`;

/** From the URLs that the members advertise: a reverse proxy for this page does not forward gRPC. */
function connection(members) {
  const urls = members.filter(({role}) => role !== 'learner').map(({clientUrls}) => clientUrls.filter(url => /^https?:/.test(url)));
  const isSecure = urls.flat().some(url => url.startsWith('https:'));
  const hosts = urls.flatMap(own => own.filter(url => url.startsWith(isSecure ? 'https:' : 'http:')).slice(0, 1)).map(url => url.replace(/^\w+:\/\/|\/$/g, ''));
  return {isSecure, hosts: hosts.sort().join(',') || 'HOST:PORT'};
}

/** ConsoleIT compares these lines and the roles with those of `holdfast application create`. */
function settings(framework, place, places, {isSecure, hosts}) {
  const url = one => `etcd://${rights.usersOn ? `${encodeURIComponent(nameFor(one))}@` : ''}${hosts}${isSecure ? '?tls=verify-full' : ''}`;
  // Each profile's instances have a user of their own.
  const byProfile = rights.usersOn ? places.filter(({profile}) => profile) : [];
  const lines = [
    byProfile.map(one => (framework === 'spring' ? ['#---', `spring.config.activate.on-profile=${one.profile}`, `holdfast.config.url=${url(one)}`]
      : `%${one.profile}.holdfast.config.url=${url(one)}`)),
    framework === 'spring' && '#---', byProfile.length === 0 && `holdfast.config.url=${url(places[0])}`,
    byProfile.length === 0 && rights.usersOn && 'holdfast.config.coordination-profile=default',
    `holdfast.config.application=${place.application}`, place.prefix !== DEFAULT_PREFIX && `holdfast.config.prefix=${place.prefix}`,
    'holdfast.config.report=true', 'holdfast.config.publish-schema=true', 'holdfast.config.local-cache=true', 'holdfast.config.busy-timeout=2m',
    'holdfast.config.driver.followMembers=true',
    'holdfast.config.in-tests=disabled', 'holdfast.config.in-dev-mode=read-only',
    '# Where Kubernetes or systemd starts the process again, rollouts can restart it:', '# holdfast.config.restart=exit',
    '# After a failed start, a service can use its last good values, which may be outdated:', '# holdfast.config.on-failed-start=last-good',
  ];
  return lines.flat(2).filter(Boolean).join('\n');
}

/** Leaves out the further profiles of groups such as prod+mysql, which use the credentials of the first. */
async function withOwnUser(place, profiles) {
  if (!rights.usersOn || !rights.root) {
    return profiles;
  }
  const existing = await allRoles();
  const roleOf = profile => roleFor({...place, profile}, 'instance');
  const first = profiles.filter(profile => profile && existing.includes(roleOf(profile)));
  const granted = (await Promise.all(first.map(profile => api.call('auth/role/get', {role: roleOf(profile)})))).flatMap(({perm = []}) => perm.map(({key}) => key));
  return profiles.filter(profile => first.includes(profile) || !granted.includes(toWire(prefixRange(layerOf({...place, profile}))).key));
}

export async function setupTab(place, signal, profiles) {
  const places = instancePlaces(place, await withOwnUser(place, profiles.filter(profile => !profile.includes(','))));
  const framework = select('framework', FRAMEWORKS);
  framework.value = (await readProperties(place)).dialect ?? 'smallrye';
  framework.addEventListener('change', () => part.refresh());
  const part = livePart(signal, () => false, async () => {
    const [{members}, layers] = await Promise.all([api.get('members'), readLayers(place)]);
    const cluster = connection(members);
    return [
      note('Add these lines to your project.',
        mayCreateIn(layerOf(place)) && [' Then ', element('a', {href: addressOf('import-into', place), class: 'inline'}, 'import its configuration file'), '.']),
      snippet('Dependency, in pom.xml', dependency(framework.value)),
      snippet('Settings, in application.properties', settings(framework.value, place, places, cluster), '\n\n'),
      note('Put them at the end of the file, after an empty line.',
        rights.usersOn && !rights.root && ' Leave out the URL of a profile that is only active together with another one.'),
      rights.usersOn && note('Pass the user’s password in the environment variable ', code('HOLDFAST_CONFIG_DRIVER_PASSWORD'), '.'),
      cluster.isSecure && note('For a private CA, add ', code('&rootcert=ca.pem'), ' to the URL. If the members require a client certificate, also add ',
        code('&cert=client.pem&key=client.key'), '.'),
      rights.usersOn && rights.root ? await access(place, places, profiles, part.refresh) : adminNote(),
      encryptionSection(place, encryptionOf(layers.filter(({application}) => application === place.application))),
    ];
  });
  return [element('div', {class: 'bar inline'}, field('Framework', framework)), part];
}

const quoted = word => (/^[\w./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/** The command line rewrites values in an order that changes no property, so the page leaves that step to it. */
const remainingSteps = ({prefix, application}) => [
  note('Values that were written before encryption was enabled stay unencrypted until root rewrites them, and erases the earlier copies:'),
  element('pre', {role: 'region', tabindex: '0', 'aria-label': 'Commands that encrypt the existing values'},
    `holdfast encryption rewrite --application ${quoted(application)}${prefix === DEFAULT_PREFIX ? '' : ` --prefix ${quoted(prefix)}`}\nholdfast defrag --erase`),
];

const ENCRYPTION_TEXTS = {
  application: 'New values of all profiles, present and future, are encrypted on the members’ disks.',
  partial: 'Only some of the application’s new values are encrypted on the members’ disks.',
  none: 'The application’s values are stored unencrypted on the members’ disks.',
};

const encryptionSection = (place, state) => [
  bar(element('h2', {}, 'Encryption at rest'), encryptionBadge(state), element('span', {class: 'grow'}),
    state !== 'application' && rights.root && button('Encrypt', () => encrypt(place))),
  note(ENCRYPTION_TEXTS[state], state !== 'application' && !rights.root && ' A user with the root role can encrypt all of them.'),
  state === 'application' && remainingSteps(place),
];

async function encrypt(place) {
  const isDone = await ask(`Encrypt ${place.application}`, 'Encrypt', async () => {
    // This fails on members that would leave the application's drafts and schemas unencrypted.
    await api.call('holdfast/encryption/rewrite-schemas', {target: folderOf(place)});
    const marked = [folderOf(place), `${place.prefix}${place.application},`].map(prefix => toWire(prefixRange(prefix)).key);
    await api.call('holdfast/encryption/change', {marked});
  }, note('New values of all profiles and the history will be encrypted. Every member needs ', code('--encryption-key-file'), '.'), remainingSteps(place));
  if (isDone) {
    window.dispatchEvent(new Event('hashchange'));
  }
}

async function access(place, places, profiles, refresh) {
  const {users = []} = await api.call('auth/user/list');
  const rows = await Promise.all(places.map(async one => {
    const [name, role] = [nameFor(one), roleFor(one, 'instance')];
    const {roles = []} = users.includes(name) ? await api.call('auth/user/get', {name}) : {};
    return [profileTitle(one.profile), code(name), users.includes(name) ? bar(roles.length > 0 ? roles.map(held => badge(held)) : badge('no role', 'warn'))
      : button('Create user', () => addInstanceUser(one, name, role).then(refresh), {'aria-label': `Create user ${name}`})];
  }));
  return [
    bar(element('h2', {class: 'grow'}, 'Users and roles'), button('Grant a role', () => grantRole(place, profiles))),
    table('Users of the instances', ['Profile', 'User of its instances', 'Roles'], rows),
    note('People get the application’s roles on ', element('a', {href: address('users'), class: 'inline'}, 'the Access page'), '.'),
  ];
}

const addInstanceUser = (place, name, role) => ask(`Create user ${name}`, 'Create', async data => {
  await grant(place, 'instance');
  await api.call('auth/user/add', {name, password: data.get('password')});
  await api.call('auth/user/grant', {user: name, role});
}, note('The user gets the role ', code(role), ', which reads the configuration, reports the instance’s state, and uses the application’s locks and services.'),
field('Password', input('password', {type: 'password', autocomplete: 'new-password', required: true})));

const grantRole = (place, profiles) => ask(`Grant a role access to ${place.application}`, 'Grant', async data => {
  const own = {...place, profile: data.get('profile')};
  const role = data.get('role').trim() || roleFor(own, data.get('kind'));
  await grant(own, data.get('kind'), role);
  say(`Granted to the role ${role}.`);
}, field('Access', select('kind', KINDS)), field('Profile', select('profile', Object.fromEntries(profiles.map(one => [one, one || 'All profiles'])))),
field('Role (optional)', input('role', {placeholder: `such as ${roleFor({...place, profile: ''}, 'editor')}`})), note('The role is created if it does not exist.'));
