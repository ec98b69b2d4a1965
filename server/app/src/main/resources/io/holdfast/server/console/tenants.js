// The tenants that the user may see, with their usage against their quotas.
import * as api from './api.js';
import {textOf} from './bytes.js';
import {address, badge, duration, element, note, size, table} from './dom.js';
import {every, livePart} from './live.js';
import {shownName} from './text.js';

const POLL_MILLIS = 5000;
const NEARLY_FULL = 0.8;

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

export function tenantsPage(name, signal) {
  const part = livePart(signal, () => false, async () => {
    const tenants = await readTenants();
    return tenants.length === 0 ? note('No tenants that you may see. To create one, use ', element('code', {}, 'holdfast tenant set'), '.') : [
      table('Tenants', ['Tenant', 'Keys', 'Size', 'Watches', 'Leases', 'Requests'], tenants.map(row)),
      note('Keys and size are those of the cluster. Watches, leases and requests are those of this member, since it started.'),
    ];
  });
  every(POLL_MILLIS, part.refresh, signal);
  return [element('h1', {}, 'Tenants'), part];
}
