// A key, to be read: its value and its history.
import * as api from './api.js';
import {arrayOf, bytesIn} from './bytes.js';
import {address, badge, button, download, element, facts, note, say, size} from './dom.js';
import {heading} from './heading.js';
import {historyOf} from './history.js';
import {livePart, within} from './live.js';
import {renameButton} from './rename.js';
import {review} from './review.js';
import {mayChange} from './rights.js';
import {MASK, concealed, concealedValue, withMasks} from './secrets.js';
import {shownValue} from './text.js';

const HEXADECIMAL_BYTES_MAX = 4096;

export const entryPage = (key, signal) => [
  livePart(signal, within({key}), async () => {
    const entry = await api.read(key);
    return entry ? present(...await withMasks([entry])) : [heading(key, editLink(key, 'Create')), note('This key does not exist.')];
  }),
  element('h2', {}, 'History'),
  historyOf({key}, signal),
];

const editLink = (key, text) => mayChange({key}) && element('a', {class: 'button main', href: address('edit', key)}, text);

function present(entry) {
  const {key, value} = entry;
  const isText = value !== undefined;
  const bytes = arrayOf(bytesIn(entry, 'value'));
  return [
    heading(key, isText && editLink(key, 'Edit'),
      // Browsers have a clipboard only for pages over HTTPS, or from this machine.
      isText && navigator.clipboard && button('Copy', () => navigator.clipboard.writeText(value).then(() => say('Copied.'))),
      button('Download', () => download(key.split('/').pop() || 'value', new Blob([bytes], {type: 'application/octet-stream'}))),
      mayChange({key}) ? [renameButton({key}), button('Delete', () => review('Delete key', 'Delete', [{key, before: entry}]), {class: 'danger'})]
        : badge('read-only')),
    isText ? concealedValue(entry, text => region(shownValue(text)))
      : concealed(entry.secret, mask => region(mask ? MASK : hexadecimal(bytes))),
    !isText && note('Binary value, shown in hexadecimal. To change it, use ', element('code', {}, 'holdfast put'), '.'),
    facts([['Revision', entry.modRevision], ['Version', entry.version], ['Size', size(bytes.length)],
      ['Content type', entry.contentType], ['Lease', entry.lease && element('a', {href: address('leases', entry.lease)}, entry.lease)]]),
  ];
}

const region = content => element('pre', {role: 'region', tabindex: '0', 'aria-label': 'Value'}, content);

const hexadecimal = bytes => Array.from(bytes.slice(0, HEXADECIMAL_BYTES_MAX), byte => byte.toString(16).padStart(2, '0')).join(' ')
  + (bytes.length > HEXADECIMAL_BYTES_MAX ? ' …' : '');
