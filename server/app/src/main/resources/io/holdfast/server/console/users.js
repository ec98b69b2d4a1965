// Users and roles, for root; everybody else sees what they may do themselves.
import * as api from './api.js';
import {OPEN_END, bytesOf, fromWire, rangeOf, scopeOf, textOf, toWire} from './bytes.js';
import {ask, badge, bar, button, checkbox, count, element, field, fill, input, note, say, select, table} from './dom.js';
import {Filter} from './filter.js';
import {changed, livePart} from './live.js';
import {rights} from './rights.js';
import {shownName} from './text.js';

const KINDS = {READ: 'read', READWRITE: 'read and write', WRITE: 'write'};
const PRIVILEGES = ['COMPACT', 'CHANGE_MEMBERS', 'ALARM', 'DEFRAGMENT', 'HASH', 'SNAPSHOT', 'MOVE_LEADER', 'DOWNGRADE', 'AUDIT', 'OVERRIDE_SCHEMA',
  'EMERGENCY_WRITE'];
const PASSWORD_BYTES_MAX = 72;
const PERMISSIONS_SHOWN = 2;
const CHOICES_MAX = 8;

const privilegeName = privilege => privilege.toLowerCase().replace('_', '-');

export function usersPage(name, signal) {
  const filter = new Filter('Filter users and roles', () => part.refresh());
  filter.input.hidden = !rights.root;
  const part = livePart(signal, () => false, async () => (rights.root ? administration(filter) : ownRights()));
  return [element('div', {class: 'bar title'}, element('h1', {class: 'grow'}, 'Access'), filter.input,
    rights.usersOn && api.hasPassword() && button('Change my password', changeOwnPassword)), part];
}

const changeOwnPassword = () => ask('Change my password', 'Change password', async data => {
  if (data.get('password') !== data.get('again')) {
    throw new Error('The two new passwords differ.');
  }
  await api.changePassword(rights.user, data.get('current'), passwordIn(data));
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

/** A button that opens a form. `open` reads the current state, and resolves with what the form does and with its content. */
const action = ({text, title, verb = text, kind}, open) => button(text, async () => {
  try {
    const [change, ...fields] = await open();
    await ask(title, verb, change, fields);
  } finally {
    changed();
  }
}, {'aria-label': title, class: kind});

const nameField = () => field('Name', input('name', {required: true}));
const passwordField = (label = 'Password', name = 'password') => field(label, input(name, {type: 'password', autocomplete: 'new-password', required: true}));

/** The JSON gateway reports a password that is too long as a server error, as etcd does. */
function passwordIn(data) {
  const {length} = bytesOf(data.get('password'));
  if (length > PASSWORD_BYTES_MAX) {
    throw new Error(`The password has ${length} bytes, and may have ${PASSWORD_BYTES_MAX}. Choose a shorter one.`);
  }
  return data.get('password');
}

const choices = (legend, name, all, held, textOfChoice = String) => all.length > 0 && element('fieldset', {},
  element('legend', {}, legend), all.map(one => checkbox(name, textOfChoice(one), held.includes(one), one)));

/** Checkboxes for the chosen roles, and for the first others that match a filter. */
function roleChoices(legend, name, all, held) {
  const list = element('div');
  const show = chosen => {
    const wanted = filter.value.trim().toLowerCase();
    const others = all.filter(role => !chosen.includes(role) && role.toLowerCase().includes(wanted));
    fill(list, [...chosen, ...others.slice(0, CHOICES_MAX)].map(role => checkbox(name, element('span', {}, shownName(role)), chosen.includes(role), role)),
      others.length > CHOICES_MAX && note(`Use the filter to find ${count(others.length - CHOICES_MAX, 'more role')}.`),
      wanted !== '' && others.length === 0 && note('No other role matches the filter.'));
  };
  const filter = input('filter', {type: 'search', class: 'filter', 'aria-label': 'Filter roles', placeholder: 'Filter roles …',
    oninput: () => show([...list.querySelectorAll(':checked')].map(box => box.value)),
    // Enter would save the form.
    onkeydown: event => event.key === 'Enter' && event.preventDefault()});
  show(held);
  return all.length > 0 && element('fieldset', {}, element('legend', {}, legend), filter, list);
}

const roleNames = async () => (await api.call('auth/role/list')).roles ?? [];

async function administration(filter) {
  const {users = [], roles = [], user_count: userCount = 0, role_count: roleCount = 0} =
    await api.call('holdfast/role/list', {filter: filter.text, limit: filter.limit});
  const adding = (noun, total, more, ...fields) => action({text: `Add ${noun}`, title: `Add ${noun}`, kind: 'main'}, () => [async data => {
    await api.call(`auth/${noun}/add`, {name: data.get('name'), ...more(data)});
    filter.reveal(data.get('name'), total);
  }, fields.map(make => make())]);
  return [
    !rights.usersOn && element('p', {class: 'notice warn'}, 'Authentication is disabled: anyone who can reach this port has full access. ',
      element('code', {}, 'holdfast auth init'), ' enables it.'),
    bar(element('h2', {class: 'grow'}, 'Users'), adding('user', userCount, data => ({password: passwordIn(data)}), nameField, passwordField)),
    filter.frame(userCount, 'user', table('Users', ['User', 'Roles', 'Actions'], users.map(userRow))),
    bar(element('h2', {class: 'grow'}, 'Roles'), adding('role', roleCount, () => ({}), nameField)),
    filter.frame(roleCount, 'role', table('Roles', ['Role', 'Permissions', 'Actions'], roles.map(roleRow))),
  ];
}

const userRow = ({name, roles = []}) => [element('strong', {}, shownName(name)), bar(roles.map(role => badge(role))), bar(
  action({text: 'Roles', title: `Roles of ${name}`, verb: 'Save'}, async () => {
    const [{roles: before = []}, all] = await Promise.all([api.call('auth/user/get', {name}), roleNames()]);
    return [data => api.call('holdfast/role/update-user', {user: name, before, after: data.getAll('role')}),
      roleChoices('Roles', 'role', [...new Set([...all, 'root'])], before)];
  }),
  action({text: 'Password', title: `Password of ${name}`, verb: 'Save'},
    () => [data => api.call('auth/user/changepw', {name, password: passwordIn(data)}), passwordField()]),
  !(name === 'root' && rights.usersOn) && action({text: 'Delete', title: `Delete user ${name}`, kind: 'danger'},
    () => [() => api.call('auth/user/delete', {name}), note('Clients that authenticate as this user lose access immediately.')]))];

const permissionText = one => element('span', {}, `${KINDS[one.permType ?? 'READ']} `, element('code', {}, keysIn(fromWire(one))));

function roleRow({name, content: {permissions = [], includes = [], privileges = []} = {}}) {
  if (name === 'root') {
    return [element('strong', {}, name), 'full access', null];
  }
  const lines = permissions.map(one => element('div', {}, permissionText(one)));
  const folded = lines.length > PERMISSIONS_SHOWN + 1 ? lines.splice(PERMISSIONS_SHOWN) : [];
  const more = count(folded.length, 'more permission');
  return [element('strong', {}, shownName(name)),
    [lines, folded.length > 0 && element('details', {}, element('summary', {'aria-label': `${more} of ${name}`}, more), folded),
      bar(includes.map(other => badge(`includes ${other}`)), privileges.map(one => badge(privilegeName(one), 'warn')))],
    bar(action({text: 'Grant', title: `Grant permission to ${name}`}, () => granting(name)),
      action({text: 'Edit', title: `Edit role ${name}`, verb: 'Save'}, () => editing(name)),
      action({text: 'Delete', title: `Delete role ${name}`, kind: 'danger'},
        () => [() => api.call('auth/role/delete', {role: name}), note('Users with this role lose its permissions.')]))];
}

async function readRole(role) {
  const [{perm: permissions = []}, {includes = [], privileges = []}] =
    await Promise.all([api.call('auth/role/get', {role}), api.call('holdfast/role/get', {role})]);
  return {permissions, includes, privileges};
}

async function editing(role) {
  const [before, all] = await Promise.all([readRole(role), roleNames()]);
  const places = Object.keys(before.permissions);
  const save = data => api.call('holdfast/role/update', {role, before,
    after: {permissions: data.getAll('kept').map(place => before.permissions[place]), includes: data.getAll('included'), privileges: data.getAll('privilege')}});
  return [save,
    choices('Key permissions', 'kept', places, places, place => permissionText(before.permissions[place])),
    roleChoices('Included roles', 'included', all.filter(other => other !== role && other !== 'root'), before.includes),
    choices('Admin privileges', 'privilege', PRIVILEGES, before.privileges, privilegeName)];
}

const granting = role => [async data => {
  const [extent, name] = [data.get('extent'), data.get('keys')];
  if ((extent === 'all') !== (name === '')) {
    throw new Error('Enter a prefix or key, or choose “All keys” and leave the field empty.');
  }
  const granted = {permType: data.get('kind'), ...toWire(rangeOf(extent === 'key' ? {key: name} : {prefix: name}))};
  // etcd's grant would replace what the role has on the same range.
  const before = await readRole(role);
  await api.call('holdfast/role/update', {role, before, after: {...before, permissions: [...before.permissions, granted]}});
},
field('Access', select('kind', KINDS)),
field('Scope', select('extent', {prefix: 'Prefix', key: 'Single key', all: 'All keys'})),
field('Prefix or key', input('keys', {class: 'key'}))];
