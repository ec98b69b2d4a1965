// The audit log of the member that serves the console, newest record first.
import * as api from './api.js';
import {badge, bar, button, checkbox, count, element, field, form, input, note, select, submit, table, time} from './dom.js';
import {NEVER, livePart} from './live.js';
import {rights} from './rights.js';
import {keyLink, shownName} from './text.js';

const PERIODS = {'1h': 'Last hour', '24h': 'Last 24 hours', '7d': 'Last 7 days', '30d': 'Last 30 days', '365d': 'Last year'};
const READ_MAX = 250;
const ROWS_STEP = 100;
const KEYS_SHOWN = 3;
const SIGN_IN = 'Auth/Authenticate';
const ACTIONS = {
  [SIGN_IN]: 'sign in', 'KV/Range': 'read', 'KV/Put': 'write', 'KV/DeleteRange': 'delete', 'Audit/Read': 'search the audit log',
  'Lease/LeaseTimeToLive': 'read a lease', 'Maintenance/Status': 'read the status', 'Maintenance/Snapshot': 'take a backup',
};
const DEEDS = {put: 'write', deleted: 'delete', asked: 'read or write'};

export function auditPage(prefix, signal) {
  if (!rights.privileges.includes('audit')) {
    return [element('h1', {}, 'Audit log'), note('This page requires the audit privilege.')];
  }
  let query = {prefix: prefix || undefined, since: '24h'};
  let wanted = ROWS_STEP;
  let read;
  const period = select('since', PERIODS);
  period.value = query.since;
  // Each read is audited too, so the log is read again only on request.
  const part = livePart(signal, () => false, async reading => {
    if (!read) {
      const found = await newest(query, wanted, reading);
      reading.throwIfAborted();
      read = found;
    }
    const {records, more} = read;
    const hasMore = more || records.length > wanted;
    return records.length === 0 ? note('No records found.') : [
      note(hasMore && 'The newest ', count(Math.min(wanted, records.length), 'record')),
      table('Audit log', ['Time', 'User', 'Action', 'Affected', 'Result'], records.slice(-wanted).reverse().map(row)),
      hasMore && button('Show older', () => {
        wanted += ROWS_STEP;
        read = more && records.length < wanted ? undefined : read;
        part.refresh();
      }),
    ];
  }, NEVER);
  return [
    element('h1', {}, 'Audit log'),
    form(async data => {
      query = {prefix: data.get('prefix') || undefined, by: data.get('by').trim() || undefined, since: data.get('since'), refused: data.has('refused')};
      wanted = ROWS_STEP;
      read = undefined;
      part.show(note('Loading …'));
      part.refresh();
    }, bar(field('Key prefix', input('prefix', {value: prefix, class: 'key'})), field('User', input('by')), field('Period', period),
      checkbox('refused', 'Denied only'), submit('Search'))),
    part,
    note('This is the log of the member that serves the console. Reading it requires ', element('code', {}, '--audit-log'), ' and the audit privilege.'),
  ];
}

/** At least the last `wanted` records. The API returns the oldest first, so a period with too many is halved. */
async function newest(query, wanted, signal) {
  const {records, next} = await api.get('audit', {...query, limit: READ_MAX}, signal);
  if (!next) {
    return {records, more: false};
  }
  const since = Date.parse(records[0].at);
  const until = Date.parse(new URLSearchParams(next.split('?')[1]).get('until'));
  if (since >= until) {
    return {records, more: true};
  }
  const middle = Math.floor((since + until) / 2);
  const part = (from, to, number) => newest({...query, since: new Date(from).toISOString(), until: new Date(to).toISOString()}, number, signal);
  const later = await part(middle + 1, until, wanted);
  if (later.more || later.records.length >= wanted) {
    return {records: later.records, more: true};
  }
  const earlier = await part(since, middle, wanted - later.records.length);
  return {records: [...earlier.records, ...later.records], more: earlier.more};
}

function affected({deed, key, keyBase64, from = '', to = '', count: number}) {
  const what = key === undefined ? element('code', {}, keyBase64 ? `base64: ${keyBase64}` : [shownName(from), ' … ', shownName(to)]) : keyLink(key);
  return element('div', {class: 'line'}, deed !== 'asked' && element('span', {class: 'quiet'}, `${deed} `), what, number > 0 && ` (${count(number, 'key')})`);
}

/** A transaction is named for what it did, and a call without an entry in ACTIONS by its own words. */
function actionOf(method, keys) {
  const deeds = method === 'KV/Txn' && [...new Set(keys.map(({deed}) => DEEDS[deed]))].join(' and ');
  return ACTIONS[method] ?? (deeds || method.split('/').at(-1).replace(/(?<=[a-z])(?=[A-Z])/g, ' ').toLowerCase());
}

function row({at, by: caller, byCluster, address, call, keys: all, names: named, revision, refused}) {
  // A denied transaction names a key in its comparison and again in its branches.
  const keys = [...new Map(all.map(one => [JSON.stringify(one), one])).values()].filter(({key}) => !key?.endsWith('\0content-type'));
  const [by, names] = call === SIGN_IN ? [named[0], []] : [caller, named];
  return [
    time(at),
    [by ? element('strong', {}, by) : element('span', {class: 'quiet'}, byCluster ? 'the cluster' : 'anonymous'), address && note(address)],
    [element('span', {class: 'whole'}, actionOf(call.split('+')[0], keys)), note(element('code', {class: 'whole'}, call))],
    [keys.slice(0, KEYS_SHOWN).map(affected), keys.length > KEYS_SHOWN && note(count(keys.length - KEYS_SHOWN, 'more key')),
      names.length > 0 && element('code', {}, names.join(', '))],
    refused ? [badge('denied', 'bad'), note(refused.replace('etcdserver: ', ''))] : revision && element('span', {class: 'whole'}, `revision ${revision}`),
  ];
}
