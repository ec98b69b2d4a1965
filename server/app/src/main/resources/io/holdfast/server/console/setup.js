// Creates and deletes an application, and shows what a project needs to read it. The member decides all of it.
import * as api from './api.js';
import {describe, encryptionBadge} from './catalog.js';
import {address, ask, badge, bar, button, checkbox, element, field, fill, input, note, say, select, table} from './dom.js';
import {prefixRange, toWire} from './bytes.js';
import {previewOf, sentence} from './findings.js';
import {changed, livePart, throttled} from './live.js';
import {Overrides} from './overrides.js';
import {DEFAULT_PREFIX, SHARED, addressOf, folderOf, layerOf, profileTitle, readProperties} from './places.js';
import {mayCreateIn, rights} from './rights.js';
import {sharedLayersSection} from './sharing.js';
import version from './version.js';

const KINDS = {editor: 'Editor', approver: 'Approver', viewer: 'Viewer', owner: 'Owner', instance: 'Instance'};
const FRAMEWORKS = {microprofile: 'Quarkus or MicroProfile', spring: 'Spring Boot'};

const code = text => element('code', {}, text);

/** @param {string[]} prefixes those under which the list of applications looks */
export async function createApplication(prefixes) {
  const name = input('name', {required: true, class: 'key', placeholder: 'orders'});
  const profiles = input('profiles', {class: 'key', value: 'dev, prod'});
  const prefix = select('prefix', Object.fromEntries(prefixes.map(one => [one, one || '(none)'])));
  const guarded = element('select', {name: 'guarded'});
  const [encrypted, roles] = [checkbox('encrypted', 'Encrypt its values at rest', rights.root), checkbox('roles', 'Create its roles', rights.usersOn && rights.root)];
  const shown = element('div', {role: 'status'});
  const typedProfiles = () => profiles.value.split(/[\s,]+/).filter(Boolean);
  const typed = () => ({prefix: prefix.value, name: name.value.trim(), profiles: typedProfiles(), approvalProfiles: [guarded.value].filter(Boolean),
    skipEncryption: !encrypted.firstChild.checked, skipRoles: !roles.firstChild.checked});
  let previewed;
  const preview = async () => {
    const request = typed();
    const found = request.name && await api.post('applications', {...request, preview: true})
      .catch(failure => ({findings: [{refusal: true, message: failure.message.replace(/\.$/, '')}], parts: []}));
    if (JSON.stringify(request) === JSON.stringify(typed())) {
      previewed = request.name;
      fill(shown, found && previewOf(found, found.existed ? 'This application exists. It gets what it lacks:' : 'This creates:'));
    }
    return found;
  };
  const offerProfiles = (chosen = guarded.value) => fill(guarded, ['', ...typedProfiles().map(group => group.split('+')[0])]
    .map(value => element('option', {value, selected: value === chosen}, value || 'No profile')));
  offerProfiles();
  profiles.addEventListener('input', () => offerProfiles());
  const isCreated = await ask('Create an application', 'Create', async () => {
    const isSeen = previewed === typed().name;
    const {findings = [], existed} = await preview();
    if (findings.some(({refusal}) => refusal)) {
      throw new Error('Nothing was created.');
    } else if (!isSeen && (existed || findings.some(({kind}) => kind === 'misspelling'))) {
      throw new Error('Choose Create again to use this name.');
    }
    await api.post('applications', typed());
  },
  element('div', {oninput: throttled(preview)},
    field('Name', name), field('Profiles, separated by commas', profiles), note('Write prod+mysql if mysql is active together with prod.'),
    prefixes.length > 1 && field('Prefix', prefix), rights.usersOn && rights.root ? [field('Require approval for', guarded), roles] : adminNote(), rights.root && encrypted),
  shown);
  changed();
  if (isCreated) {
    location.hash = addressOf('setup', {prefix: prefix.value, application: typed().name, profile: ''});
  }
}

const adminNote = () => note(rights.usersOn ? 'Only a user with the root role can create the application’s roles and approval rules.'
  : ['Roles and approval rules require authentication. ', code('holdfast auth init'), ' enables it.']);

function snippet(title, text, lead = '') {
  return [
    bar(element('h2', {class: 'grow'}, title), navigator.clipboard && button('Copy', async () => {
      await navigator.clipboard.writeText(lead + text);
      say('Copied.');
    }, {'aria-label': `Copy: ${title}`})),
    element('pre', {role: 'region', tabindex: '0', 'aria-label': title}, text),
  ];
}

const dependency = ([group, artifact]) => `<dependency>
  <groupId>${group}</groupId>
  <artifactId>${artifact}</artifactId>
  <version>${version}</version>
</dependency>`;

export async function setupTab(place, signal, profiles) {
  const framework = select('framework', FRAMEWORKS);
  framework.value = (await readProperties(place)).dialect === 'spring' ? 'spring' : 'microprofile';
  framework.addEventListener('change', () => part.refresh());
  const part = livePart(signal, () => false, async () => {
    const {application, users, settings} = await describe(place, framework.value);
    return [
      note('Add these lines to your project.',
        mayCreateIn(layerOf(place)) && [' Then ', element('a', {href: addressOf('import-into', place), class: 'inline'}, 'import its configuration file'), '.']),
      settings ? [snippet('Dependency, in pom.xml', dependency(settings.dependency.split(':'))), snippet('Settings, in application.properties', settings.lines.join('\n'), '\n\n')]
        : element('p', {class: 'notice warn'}, 'No member advertises an http or https URL. Set --advertise-client-urls to URLs that applications can reach.'),
      note('Put them at the end of the file, after an empty line.'),
      rights.usersOn && note('Pass the user’s password in the environment variable ', code('HOLDFAST_CONFIG_DRIVER_PASSWORD'), '.'),
      settings?.tls && note('For a private CA, add ', code('&rootcert=ca.pem'), ' to the URL. If the members require a client certificate, also add ',
        code('&cert=client.pem&key=client.key'), '.'),
      rights.usersOn && rights.root ? access(place, users, profiles, part.refresh) : adminNote(),
      place.application !== SHARED && sharedLayersSection(place, application),
      encryptionSection(place, application.encryption),
      rights.root && place.application !== SHARED && bar(element('h2', {class: 'grow'}, 'Deletion'), button('Delete application', () => remove(place))),
    ];
  });
  return [element('div', {class: 'bar inline'}, field('Framework', framework)), part];
}

async function remove({prefix, application: name}) {
  const [overrides, shown] = [new Overrides(), element('div', {role: 'status'})];
  const send = (preview, headers) => api.change('DELETE', 'application', {prefix, name, preview}, headers).then(answer => answer.json());
  fill(shown, previewOf(await send(true), 'This deletes, and cannot be undone:'));
  let warnings;
  const isDeleted = await ask(`Delete ${name}`, 'Delete', async data => {
    if (data.get('name') !== name) {
      throw new Error(`Type “${name}” to confirm.`);
    }
    ({findings: warnings} = await overrides.send(headers => send(false, headers)));
  }, shown, field('Name of the application', input('name', {required: true, class: 'key'})), overrides.element);
  if (isDeleted) {
    location.hash = address('applications');
    say([`${name} is deleted.`, ...warnings.map(sentence)].join(' '), warnings.length > 0 ? 60_000 : 5000);
  }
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

const access = (place, users, profiles, refresh) => [
  bar(element('h2', {class: 'grow'}, 'Users and roles'), button('Grant a role', () => grantRole(place, profiles))),
  table('Users of the instances', ['Profile', 'User of its instances', 'Roles'], users.map(user => [profileTitle(user.group), code(user.name),
    user.exists ? bar(user.roles.length > 0 ? user.roles.map(held => badge(held)) : badge('no role', 'warn'))
      : button('Create user', () => addInstanceUser(place, user).then(refresh), {'aria-label': `Create user ${user.name}`})])),
  note('People get the application’s roles on ', element('a', {href: address('users'), class: 'inline'}, 'the Access page'), '.'),
];

const addInstanceUser = ({prefix, application}, {profile, group, name, role}) => ask(`Create user ${name}`, 'Create',
  data => api.post('applications', {prefix, name: application, profiles: [group].filter(Boolean), adopt: true, skipEncryption: true,
    credentials: [{profile, password: data.get('password'), newPassword: true}]}),
  note('The user gets the role ', code(role), ', which reads the configuration, reports the instance’s state, and uses the application’s locks and services. ',
    'The application also gets the roles of its team, if it lacks them.'),
  field('Password', input('password', {type: 'password', autocomplete: 'new-password', required: true})));

const grantRole = ({prefix, application}, profiles) => ask(`Grant a role access to ${application}`, 'Grant', async data => {
  const [kind, profile] = [data.get('kind'), data.get('profile')];
  const role = data.get('role').trim() || [application, ...profile.split(','), `${kind}s`].filter(Boolean).join('-');
  const grant = (as, of) => api.change('POST', 'application-grants', {role, application, as, profile: of, prefix});
  await grant(kind, profile || '*');
  if (kind === 'instance') {
    await grant('coordinator', profile.split(',')[0] || 'default');
  }
  say(`Granted to the role ${role}.`);
}, field('Access', select('kind', KINDS)), field('Profile', select('profile', Object.fromEntries(profiles.map(one => [one, one || 'All profiles'])))),
field('Role (optional)', input('role', {placeholder: `such as ${application}-editors`})), note('The role is created if it does not exist.'));
