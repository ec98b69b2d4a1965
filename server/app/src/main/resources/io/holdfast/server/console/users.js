// Users and roles, for root; everybody else sees what they may do themselves.
import * as api from './api.js';
import {OPEN_END, fromWire, rangeOf, scopeOf, textOf, toWire} from './bytes.js';
import {ask, badge, bar, button, checkbox, element, field, input, note, say, select, table} from './dom.js';
import {changed, livePart} from './live.js';
import {rights} from './rights.js';

const KINDS = {READ: 'read', READWRITE: 'read and write', WRITE: 'write'};
const PRIVILEGES = ['COMPACT', 'CHANGE_MEMBERS', 'ALARM', 'DEFRAGMENT', 'HASH', 'SNAPSHOT', 'MOVE_LEADER', 'DOWNGRADE', 'AUDIT', 'OVERRIDE_SCHEMA',
  'EMERGENCY_WRITE'];

const privilegeName = privilege => privilege.toLowerCase().replace('_', '-');

export const usersPage = (name, signal) =>
  [element('div', {class: 'bar title'}, element('h1', {class: 'grow'}, 'Access'),
    rights.usersOn && api.hasPassword() && button('Change my password', changeOwnPassword)),
  livePart(signal, () => false, async () => (rights.root ? administration() : ownRights()))];

const changeOwnPassword = () => ask('Change my password', 'Change password', async data => {
  if (data.get('password') !== data.get('again')) {
    throw new Error('The two new passwords differ.');
  }
  await api.changePassword(rights.user, data.get('current'), data.get('password'));
}, field('Current password', input('current', {type: 'password', autocomplete: 'current-password', required: true})),
passwordField('New password'), passwordField('New password again', 'again'),
note('Your other sessions end, and so do your approvals of drafts that have not started.')).then(isDone => isDone && say('Your password has been changed.'));

function keysIn(range) {
  const scope = scopeOf(range);
  if (scope) {
    return scope.key ?? `${scope.prefix}*`;
  }
  return `from ${textOf(range.from)} ${range.to === OPEN_END ? 'onward' : `up to ${textOf(range.to)}`}`;
}

const ownRights = () => [
  note(`Permissions of ${rights.user ?? 'anonymous users'}. Managing users and roles requires the root role.`),
  table('Your permissions', ['Keys', 'Permission'],
    ['read', 'write'].flatMap(kind => rights[kind].map(range => [element('code', {}, keysIn(range)), kind]))),
];

/** A button that opens a form. `fields` makes the form's content. */
const action = ({text, title, verb = text, kind}, change, fields) => button(text, async () => {
  await ask(title, verb, change, fields());
  changed();
}, {'aria-label': title, class: kind});

const nameField = () => field('Name', input('name', {required: true}));
const passwordField = (label = 'Password', name = 'password') => field(label, input(name, {type: 'password', autocomplete: 'new-password', required: true}));

const choices = (legend, name, all, held, textOfChoice = String) => all.length > 0 && element('fieldset', {},
  element('legend', {}, legend), all.map(one => checkbox(name, textOfChoice(one), held.includes(one), one)));

/** Grants first, so that somebody who gives up their own role root does that last. */
async function adjust(held, wanted, grant, revoke) {
  for (const one of wanted.filter(name => !held.includes(name))) {
    await grant(one);
  }
  for (const one of held.filter(name => !wanted.includes(name))) {
    await revoke(one);
  }
}

async function administration() {
  const [{users = []}, {roles = []}] = await Promise.all([api.call('auth/user/list'), api.call('auth/role/list')]);
  return [
    !rights.usersOn && element('p', {class: 'notice warn'}, 'Authentication is disabled: anyone who can reach this port has full access. ',
      element('code', {}, 'holdfast auth init'), ' enables it.'),
    bar(element('h2', {class: 'grow'}, 'Users'), action({text: 'Add user', title: 'Add user', kind: 'main'},
      data => api.call('auth/user/add', Object.fromEntries(data)), () => [nameField(), passwordField()])),
    users.length === 0 ? note('No users.')
      : table('Users', ['User', 'Roles', 'Actions'], await Promise.all(users.map(name => userRow(name, roles)))),
    bar(element('h2', {class: 'grow'}, 'Roles'), action({text: 'Add role', title: 'Add role', kind: 'main'},
      data => api.call('auth/role/add', Object.fromEntries(data)), nameField)),
    roles.length === 0 ? note('No roles.')
      : table('Roles', ['Role', 'Permissions', 'Actions'], await Promise.all(roles.map(role => roleRow(role, roles)))),
  ];
}

async function userRow(name, allRoles) {
  const {roles = []} = await api.call('auth/user/get', {name});
  return [element('strong', {}, name), bar(roles.map(role => badge(role))), bar(
    action({text: 'Roles', title: `Roles of ${name}`, verb: 'Save'},
      data => adjust(roles, data.getAll('role'),
        role => api.call('auth/user/grant', {user: name, role}), role => api.call('auth/user/revoke', {name, role})),
      () => choices('Roles', 'role', [...new Set([...allRoles, 'root'])], roles)),
    action({text: 'Password', title: `Password of ${name}`, verb: 'Save'},
      data => api.call('auth/user/changepw', {name, password: data.get('password')}), passwordField),
    !(name === 'root' && rights.usersOn) && action({text: 'Delete', title: `Delete user ${name}`, kind: 'danger'},
      () => api.call('auth/user/delete', {name}), () => note('Clients that authenticate as this user lose access immediately.')))];
}

async function roleRow(role, allRoles) {
  if (role === 'root') {
    return [element('strong', {}, role), 'full access', null];
  }
  const [{perm = []}, {includes = [], privileges = []}] =
    await Promise.all([api.call('auth/role/get', {role}), api.call('holdfast/role/get', {role})]);
  const permissionText = one => [`${KINDS[one.permType ?? 'READ']} `, element('code', {}, keysIn(fromWire(one)))];
  const places = Object.keys(perm);
  const save = async data => {
    for (const {key, range_end} of perm.filter((one, place) => !data.getAll('kept').includes(String(place)))) {
      await api.call('auth/role/revoke', {role, key, range_end});
    }
    await adjust(includes, data.getAll('included'),
      included => api.call('holdfast/role/include', {role, included}), included => api.call('holdfast/role/exclude', {role, included}));
    await adjust(privileges, data.getAll('privilege'),
      one => api.call('holdfast/role/privilege/grant', {role, privileges: [one]}),
      one => api.call('holdfast/role/privilege/revoke', {role, privileges: [one]}));
  };
  return [element('strong', {}, role),
    [perm.map(one => element('div', {}, permissionText(one))),
      bar(includes.map(other => badge(`includes ${other}`)), privileges.map(one => badge(privilegeName(one), 'warn')))],
    bar(grantButton(role),
      action({text: 'Edit', title: `Edit role ${role}`, verb: 'Save'}, save, () => [
        choices('Key permissions', 'kept', places, places, place => permissionText(perm[place])),
        choices('Included roles', 'included', allRoles.filter(other => other !== role && other !== 'root'), includes),
        choices('Admin privileges', 'privilege', PRIVILEGES, privileges, privilegeName)]),
      action({text: 'Delete', title: `Delete role ${role}`, kind: 'danger'},
        () => api.call('auth/role/delete', {role}), () => note('Users with this role lose its permissions.')))];
}

const grantButton = role => action({text: 'Grant permission', title: `Grant permission to ${role}`, verb: 'Grant'}, data => {
  const [extent, name] = [data.get('extent'), data.get('keys')];
  if ((extent === 'all') !== (name === '')) {
    throw new Error('Enter a prefix or key, or choose “All keys” and leave the field empty.');
  }
  const range = rangeOf(extent === 'key' ? {key: name} : {prefix: name});
  return api.call('auth/role/grant', {name: role, perm: {permType: data.get('kind'), ...toWire(range)}});
}, () => [
  field('Access', select('kind', KINDS)),
  field('Scope', select('extent', {prefix: 'Prefix', key: 'Single key', all: 'All keys'})),
  field('Prefix or key', input('keys', {class: 'key'})),
]);
