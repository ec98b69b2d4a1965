// The tenants that the user may see, with their usage against their quotas. Root manages them.
import * as api from './api.js';
import {bytesOf, textOf} from './bytes.js';
import {address, ask, badge, bar, button, duration, element, field, input, note, size, table} from './dom.js';
import {Filter} from './filter.js';
import {livePart} from './live.js';
import {rights} from './rights.js';
import {shownName} from './text.js';

const POLL_MILLIS = 5000;
const NEARLY_FULL = 0.8;
const HEADS = ['Tenant', 'Keys', 'Size', 'Watches', 'Leases', 'Requests'];
const HISTORY_NOTE = 'the earlier history of its applications is visible only to root and to the roles that can read it now.';

/** The numbers of a tenant, by their fields in the API. Each is entered in multiples of its unit. */
const LIMITS = {
  keys: {label: 'Keys'},
  bytes: {label: 'Size in MiB', unit: 1024 ** 2},
  watches: {label: 'Watches'},
  leases: {label: 'Leases'},
  requests_per_second: {label: 'Requests per second'},
  default_ttl: {label: 'Default TTL in seconds'},
};

/** Each is {name, prefix, owner, quota, used}. Root sees all, and others those that they own. */
export const readTenants = async () => ((await api.call('holdfast/tenant/list')).tenants ?? []).map(({tenant, ...used}) =>
  ({name: tenant.name, prefix: textOf(atob(tenant.prefix)), owner: tenant.owner, quota: tenant, used}));

const number = value => Number(value).toLocaleString('en');

function usage({name, quota, used}, what, format = number) {
  const [now, most] = [Number(used[what] ?? 0), Number(quota[what] ?? 0)];
  return most === 0 ? [format(now), note('no quota')] : [
    element('span', {class: 'whole'}, `${format(now)} of ${format(most)}`), ' ',
    now >= most * NEARLY_FULL && (now >= most ? badge('full', 'bad') : badge('nearly full', 'warn')),
    element('meter', {'aria-label': `Quota of ${name}: ${what}`, max: most, value: now, high: most * NEARLY_FULL, optimum: 0}),
  ];
}

const row = tenant => [
  [element('strong', {}, shownName(tenant.name)), element('div', {}, element('a', {href: address('folder', tenant.prefix), class: 'key line'}, shownName(tenant.prefix))),
    note(`owner role ${tenant.owner}`, tenant.quota.default_ttl && `, default TTL ${duration(Number(tenant.quota.default_ttl))}`)],
  usage(tenant, 'keys'), usage(tenant, 'bytes', size), usage(tenant, 'watches'), usage(tenant, 'leases'),
  [number(tenant.used.requests ?? 0), ' ', tenant.used.refusals && badge(`${number(tenant.used.refusals)} refused`, 'warn'),
    note(tenant.quota.requests_per_second ? `up to ${number(tenant.quota.requests_per_second)} per second` : 'no rate limit')],
];

const rounded = limit => (limit ? String(Number.isInteger(limit) ? limit : Number(limit.toFixed(6))) : '');

const findTenant = async name => (await readTenants()).find(one => one.name === name);

/** Opens the form for a tenant, or for a new one. Resolves with the name that was saved, if any. */
async function edit(tenant) {
  const {roles = []} = await api.call('auth/role/list');
  const shown = {prefix: tenant?.prefix ?? '', owner: tenant?.owner ?? '',
    ...Object.fromEntries(Object.entries(LIMITS).map(([what, {unit = 1}]) => [what, rounded(tenant?.quota[what] / unit)]))};
  let name;
  const isSaved = await ask(tenant ? `Edit tenant ${tenant.name}` : 'Add tenant', tenant ? 'Save' : 'Add tenant', async data => {
    name = tenant?.name ?? data.get('name');
    const current = await findTenant(name);
    if (Boolean(current) !== Boolean(tenant)) {
      throw new Error(tenant ? `The tenant ${name} has been deleted.` : 'A tenant with this name exists. Choose another name, or edit that tenant.');
    }
    const entered = [['prefix', btoa(bytesOf(data.get('prefix')))], ['owner', data.get('owner')],
      ...Object.entries(LIMITS).map(([what, {unit = 1}]) => [what, String(Math.ceil(data.get(what) * unit))])];
    // The other fields keep what the tenant has now, because another administrator may have changed them.
    const edited = entered.filter(([what]) => data.get(what) !== shown[what]);
    await api.call('holdfast/tenant/set', {tenant: {name, ...current?.quota, ...Object.fromEntries(edited)}});
  },
  !tenant && field('Name', input('name', {required: true})),
  field('Prefix', input('prefix', {required: true, class: 'key', value: shown.prefix, placeholder: 'shop/'})),
  field('Owner role', input('owner', {required: true, value: shown.owner, list: 'owners'})),
  element('datalist', {id: 'owners'}, roles.map(value => element('option', {value}))),
  note(`Grant the role its permissions under Access. With a new prefix or owner, ${HISTORY_NOTE}`),
  element('fieldset', {class: 'limits'}, element('legend', {}, 'Limits (empty for none)'), Object.entries(LIMITS).map(([what, {label, unit}]) =>
    field(label, input(what, {type: 'number', min: 0, step: unit && 'any', value: shown[what]})))),
  note('The limits of watches, leases and requests apply to each member.'));
  return isSaved ? name : undefined;
}

async function editCurrent(name) {
  const tenant = await findTenant(name);
  if (!tenant) {
    throw new Error(`The tenant ${name} has been deleted.`);
  }
  await edit(tenant);
}

const remove = name => ask(`Delete tenant ${name}`, 'Delete', () => api.call('holdfast/tenant/delete', {name}),
  note(`Its keys and its owner role stay, and its quotas end. Afterwards, ${HISTORY_NOTE}`));

const actions = ({name}, refresh) => bar(
  button('Edit', () => editCurrent(name).finally(refresh), {'aria-label': `Edit tenant ${name}`, class: 'whole'}),
  button('Delete', () => remove(name).finally(refresh), {'aria-label': `Delete tenant ${name}`, class: 'danger whole'}));

export function tenantsPage(name, signal) {
  let total = 0;
  const filter = new Filter('Filter tenants', () => part.refresh());
  const add = async () => {
    const added = await edit();
    if (added !== undefined) {
      filter.reveal(added, total);
      part.refresh();
    }
  };
  const part = livePart(signal, () => false, async () => {
    const tenants = await readTenants();
    total = tenants.length;
    return total === 0 ? note(rights.root ? 'No tenants. A tenant is a key prefix with an owner role and quotas.' : 'None of your roles owns a tenant.')
      : filter.list(tenants, 'tenant', one => [one.name, one.prefix, one.owner].join(' '), shown => [
        rights.root ? table('Tenants', [...HEADS, 'Actions'], shown.map(one => [...row(one), actions(one, part.refresh)])) : table('Tenants', HEADS, shown.map(row)),
        note('Keys and size are those of the cluster. Watches, leases and requests are those of this member, since it started.')]);
  }, POLL_MILLIS);
  return [element('div', {class: 'bar title'}, element('h1', {class: 'grow'}, 'Tenants'), filter.input, rights.root && button('Add tenant', add, {class: 'main'})), part];
}
