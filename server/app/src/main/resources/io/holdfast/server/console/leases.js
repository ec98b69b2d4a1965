// Leases with their remaining time and their keys.
import * as api from './api.js';
import {textOf} from './bytes.js';
import {ask, badge, bar, button, count, duration, element, input, note} from './dom.js';
import {every, livePart} from './live.js';
import {mayChange} from './rights.js';
import {Sorting} from './sorting.js';
import {keyLink} from './text.js';

const REFRESH_MILLIS = 5000;
const ROWS_STEP = 100;
const KEYS_SHOWN = 5;

const hexadecimal = id => BigInt.asUintN(64, BigInt(id)).toString(16);

export function leasesPage(name, signal) {
  let wanted = ROWS_STEP;
  const filter = input('filter', {type: 'search', class: 'filter', value: name, 'aria-label': 'Filter by lease ID',
    placeholder: 'Filter by lease ID …', oninput: () => part.refresh()});
  const sorting = new Sorting({Lease: one => one.id, Remaining: one => one.remaining, TTL: one => one.granted, Keys: one => one.keys?.length},
    () => part.refresh());
  const part = livePart(signal, () => false, async () => {
    const {leases = []} = await api.call('lease/leases');
    const matching = leases.map(({ID}) => ({ID, id: hexadecimal(ID)})).filter(({id}) => id.includes(filter.value.trim().toLowerCase()))
      .sort((one, other) => one.id.localeCompare(other.id));
    const shown = (await Promise.all(matching.slice(0, wanted).map(describe))).filter(lease => !(lease.remaining < 0));
    return matching.length === 0 ? note(leases.length === 0 ? 'There are no leases.' : 'No lease has this ID. It may have expired.') : [
      note(matching.length > wanted && `The first ${wanted} of `, count(matching.length, 'lease')),
      sorting.table('Leases', ['Lease', 'Remaining', 'TTL', 'Keys', 'Action'], shown, lease => row(lease, part.refresh)),
      matching.length > wanted && button('Show more', () => {
        wanted += ROWS_STEP;
        part.refresh();
      }),
    ];
  });
  every(REFRESH_MILLIS, part.refresh, signal);
  return [element('h1', {}, 'Leases'), bar(filter), part];
}

async function describe(lease) {
  try {
    const {TTL = 0, grantedTTL = 0, keys = []} = await api.call('lease/timetolive', {ID: lease.ID, keys: true});
    return {...lease, remaining: Number(TTL), granted: Number(grantedTTL), keys: keys.map(key => textOf(atob(key))).filter(key => !key.endsWith('\0content-type'))};
  } catch (refusal) {
    if (refusal.status !== 403) {
      throw refusal;
    }
    return lease;
  }
}

function row({ID, id, remaining, granted, keys}, refresh) {
  const name = element('code', {class: 'whole'}, id);
  if (!keys) {
    return [name, null, null, badge('no permission to read its keys'), null];
  }
  const links = () => [keys.slice(0, KEYS_SHOWN).map(key => element('div', {class: 'line'}, keyLink(key))),
    keys.length > KEYS_SHOWN && note(count(keys.length - KEYS_SHOWN, 'more key'))];
  const revoke = async () => {
    await ask(`Revoke lease ${id}`, 'Revoke', () => api.call('lease/revoke', {ID}),
      note(`This deletes ${count(keys.length, 'key')} immediately. The client that holds the lease loses its locks and registrations.`), links());
    refresh();
  };
  return [name, duration(remaining), duration(granted), keys.length === 0 ? 'none' : links(),
    keys.every(key => mayChange({key})) && button('Revoke', revoke, {class: 'danger small', 'aria-label': `Revoke lease ${id}`})];
}
