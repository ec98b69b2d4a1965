// What the visitor may do. It decides which buttons there are; the member checks every request itself.
import * as api from './api.js';
import {OPEN_END, bytesIn, rangeOf, scopeOf, textOf, toWire} from './bytes.js';

const ROOTS_PER_RANGE_MAX = 200;

/** `roots` are the largest scopes that may be read whole: where the tree, searches and watches begin. */
export const rights = {usersOn: true, root: false, user: undefined, privileges: [], onCall: [], read: [], write: [], roots: []};

function covers(ranges, scope) {
  const {from, to} = rangeOf(scope);
  return ranges.some(range => range.from <= from && to <= range.to);
}

export const mayRead = scope => covers(rights.read, scope);

/** Every change is compared with what is there, so it takes both rights. */
export const mayChange = scope => mayRead(scope) && covers(rights.write, scope);

export const mayCreateIn = prefix => {
  const {from, to} = rangeOf({prefix});
  return rights.write.some(range => range.from < to && from < range.to);
};

const isOf = (target, key) => key.startsWith(target) || key.startsWith(`${target.slice(0, -1)},`);

/** Whether an on-call role covers all these keys or layers. */
export const isOnCall = keys => keys.length > 0 && keys.every(key => rights.onCall.some(target => isOf(target, key)));

export const maySkipApproval = keys => rights.privileges.includes('emergency-write') || isOnCall(keys);

export const nameOf = scope => scope.key ?? scope.prefix;

/** A level of the tree; of a folder that may not be read whole, the parts that may. */
export const visibleLevel = async (prefix, wanted, values) => (mayRead({prefix}) ? api.level(prefix, wanted, values)
  : {scopes: rights.roots.filter(root => nameOf(root).startsWith(prefix)), more: false});

/** Asks the member; resolves with whether anything differs from before. */
export async function loadRights() {
  const told = await api.get('rights');
  const read = joined(told.read);
  const roots = (await Promise.all(read.map(rootsOf))).flat();
  const before = JSON.stringify(rights);
  const byCertificate = told.user !== undefined && !api.isSignedIn();
  Object.assign(rights, told, {user: told.user, byCertificate, read, write: joined(told.write), roots});
  return JSON.stringify(rights) !== before;
}

/** Ranges that touch are one. */
function joined(told) {
  const ranges = told
    .map(range => ({from: bytesIn(range, 'from') || '\0', to: range.to ?? range.toBase64 ? bytesIn(range, 'to') : OPEN_END}))
    .sort((one, other) => (one.from < other.from ? -1 : 1));
  const all = [];
  for (const range of ranges) {
    const last = all.at(-1);
    if (!last || last.to < range.from) {
      all.push(range);
    } else if (last.to < range.to) {
      last.to = range.to;
    }
  }
  return all;
}

/** The folders above a key, the outermost first. */
export const foldersAbove = key => [...key.matchAll(/\//g)].map(slash => key.slice(0, slash.index + 1));

/** Of a range that is no prefix, such as an application's, the folders and keys that are in it now. */
async function rootsOf(range) {
  const whole = scopeOf(range);
  if (whole) {
    return [whole];
  }
  const roots = [];
  for (let {from} = range; from < range.to && roots.length < ROOTS_PER_RANGE_MAX;) {
    const {kvs} = await api.call('kv/range', {...toWire({from, to: range.to}), limit: 1, keys_only: true, serializable: true});
    if (!kvs) {
      break;
    }
    const bytes = atob(kvs[0].key);
    const folder = foldersAbove(textOf(bytes)).map(prefix => ({prefix})).find(scope => covers([range], scope));
    roots.push(folder ?? {key: textOf(bytes)});
    // Behind the key and its content type, which follows it with a NUL.
    from = folder ? rangeOf(folder).to : `${bytes}\x01`;
  }
  return roots;
}
