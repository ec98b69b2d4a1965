// Bytes as strings with one character a byte. They compare in the store's order, which JavaScript's texts do not.

export const bytesOf = text => Array.from(new TextEncoder().encode(text), byte => String.fromCharCode(byte)).join('');
export const arrayOf = bytes => Uint8Array.from(bytes, byte => byte.charCodeAt(0));
export const textOf = bytes => new TextDecoder('utf-8', {ignoreBOM: true}).decode(arrayOf(bytes));

/** The API tells bytes as text where they are UTF-8, and otherwise as `nameBase64`. */
export const bytesIn = (object, name) => (object[name] === undefined ? atob(object[`${name}Base64`]) : bytesOf(object[name]));

/** Sorts behind all bytes: the end of a range that has none. */
export const OPEN_END = '\u0100';

export function prefixRange(prefix) {
  const from = bytesOf(prefix);
  return from === '' ? {from: '\0', to: OPEN_END}
    : {from, to: from.slice(0, -1) + String.fromCharCode(from.charCodeAt(from.length - 1) + 1)};
}

/** The range of a scope, which is {key} or {prefix}. */
export const rangeOf = ({key, prefix}) => (key === undefined ? prefixRange(prefix) : {from: bytesOf(key), to: `${bytesOf(key)}\0`});

/** A range as etcd's calls take it. */
export const toWire = ({from, to}) => ({key: btoa(from), range_end: to === `${from}\0` ? '' : btoa(to === OPEN_END ? '\0' : to)});

export function fromWire({key = '', range_end: end = ''}) {
  const from = atob(key) || '\0';
  return {from, to: atob(end) === '\0' ? OPEN_END : atob(end) || `${from}\0`};
}

/** The scope that a range is, if it is one. */
export const scopeOf = ({from, to}) => [{prefix: ''}, {prefix: textOf(from)}, {key: textOf(from)}]
  .find(scope => rangeOf(scope).from === from && rangeOf(scope).to === to);
