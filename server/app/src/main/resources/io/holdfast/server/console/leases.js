// The leases whose keys the user may read, with their remaining time and their keys.
import * as api from './api.js';
import {textOf} from './bytes.js';
import {ask, bar, button, count, duration, element, input, note} from './dom.js';
import {livePart} from './live.js';
import {mayChange, rights} from './rights.js';
import {Sorting} from './sorting.js';
import {keyLink} from './text.js';

const REFRESH_MILLIS = 5000;
const ROWS_STEP = 100;
const ROWS_MAX = 1000;
const KEYS_SHOWN = 5;

/** As the JSON gateway takes it. */
const decimal = id => String(BigInt.asIntN(64, BigInt(`0x${id}`)));

export function leasesPage(name, signal) {
  let wanted = ROWS_STEP;
  const filter = input('filter', {type: 'search', class: 'filter', value: name, 'aria-label': 'Filter by lease ID',
    placeholder: 'Filter by lease ID …', oninput: () => part.refresh()});
  const sorting = new Sorting({Lease: one => one.id, Remaining: one => one.remaining, TTL: one => one.granted, Keys: one => one.keys.length},
    () => part.refresh());
  const part = livePart(signal, () => false, async () => {
    const containing = filter.value.trim().toLowerCase();
    const {ids, count: total} = await api.get('leases', {containing, limit: wanted});
    const shown = (await Promise.all(ids.map(describe))).flat();
    return [
      total === 0 ? note(containing ? 'No lease has this ID. It may have expired.' : 'There are no leases.') : [
        note(total > wanted && `The first ${wanted} of `, count(total, 'lease')),
        sorting.table('Leases', ['Lease', 'Remaining', 'TTL', 'Keys', 'Action'], shown, lease => row(lease, part.refresh))],
      total > wanted && (wanted === ROWS_MAX ? note('Filter by ID to see others.') : button('Show more', () => {
        wanted += ROWS_STEP;
        part.refresh();
      })),
      !rights.root && note('You see only the leases that have keys, all of which you may read.'),
    ];
  }, REFRESH_MILLIS);
  return [element('h1', {}, 'Leases'), bar(filter), part];
}

/** Resolves with an empty list if the lease has ended since it was listed, or has got a key that the user may not read. */
async function describe(id) {
  const {TTL = 0, grantedTTL = 0, keys = []} = await api.call('lease/timetolive', {ID: decimal(id), keys: true})
    .catch(refusal => (refusal.status === 403 ? {TTL: -1} : Promise.reject(refusal)));
  return TTL < 0 ? []
    : [{id, remaining: Number(TTL), granted: Number(grantedTTL), keys: keys.map(key => textOf(atob(key))).filter(key => !key.endsWith('\0content-type'))}];
}

function row({id, remaining, granted, keys}, refresh) {
  const name = element('code', {class: 'whole'}, id);
  const links = () => [keys.slice(0, KEYS_SHOWN).map(key => element('div', {class: 'line'}, keyLink(key))),
    keys.length > KEYS_SHOWN && note(count(keys.length - KEYS_SHOWN, 'more key'))];
  const revoke = async () => {
    await ask(`Revoke lease ${id}`, 'Revoke', () => api.call('lease/revoke', {ID: decimal(id)}),
      note(`This deletes ${count(keys.length, 'key')} immediately. The client that holds the lease loses its locks and registrations.`), links());
    refresh();
  };
  return [name, duration(remaining), duration(granted), keys.length === 0 ? 'none' : links(),
    (rights.root || keys.length > 0) && keys.every(key => mayChange({key})) && button('Revoke', revoke, {class: 'danger small', 'aria-label': `Revoke lease ${id}`})];
}
