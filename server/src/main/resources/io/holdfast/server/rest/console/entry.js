import * as api from './api.js';
import {difference} from './diff.js';
import {element, fill, say} from './dom.js';

const TYPES = ['text/plain; charset=utf-8', 'application/json', 'application/yaml', 'text/x-java-properties'];

/** Shows a key: to read, until somebody says that it is to be changed. */
export async function showEntry(page, key, goTo) {
  const entry = await api.read(key);
  if (!entry) {
    fill(page,
      element('h2', {class: 'key'}, key),
      element('p', {}, 'There is no such key now. What it was before, its history tells as far as the store still has it.'),
      element('div', {class: 'bar'}, element('button', {onclick: () => edit(page, {key, text: '', type: TYPES[0]}, goTo)}, 'Create it')),
      await versions(page, {key}, goTo));
    return;
  }
  const isText = entry.text !== undefined;
  fill(page,
    element('h2', {class: 'key'}, key),
    element('div', {class: 'bar'},
      element('button', {class: 'main', disabled: !isText, onclick: () => edit(page, entry, goTo)}, 'Edit'),
      element('button', {onclick: () => copy(entry)}, 'Copy'),
      element('button', {onclick: () => remove(page, entry, goTo)}, 'Delete …')),
    element('pre', {tabindex: '0', 'aria-label': 'Value'}, isText ? entry.text : hexadecimal(entry.bytes)),
    isText ? null : element('p', {class: 'quiet'}, 'This value is no text. It can be changed with ./holdfast put.'),
    await versions(page, entry, goTo));
}

function hexadecimal(bytes) {
  return [...bytes.slice(0, 4096)].map(byte => byte.toString(16).padStart(2, '0')).join(' ')
    + (bytes.length > 4096 ? ` … ${bytes.length} bytes` : '');
}

async function copy(entry) {
  await navigator.clipboard.writeText(entry.text ?? hexadecimal(entry.bytes));
  say('Copied.');
}

/** Every change that the store still has, newest first, with who made it where an audit is kept. */
async function versions(page, entry, goTo) {
  const told = await api.history(entry.key);
  const all = told.versions;
  const signed = all.some(version => version.by);
  const rows = all.map((version, at) => ({version, before: all[at - 1]})).reverse().map(({version, before}) => {
    const was = before && !before.deleted ? before.value ?? '' : '';
    const now = version.deleted ? '' : version.value ?? '';
    const row = element('tr', {},
      element('td', {}, String(version.modRevision)),
      signed && element('td', {}, version.by ?? ''),
      element('td', {}, version.deleted ? 'deleted' : before && !before.deleted ? 'changed' : 'created'),
      element('td', {}, element('details', {},
        element('summary', {}, 'See'),
        version.valueBase64 !== undefined || before?.valueBase64 !== undefined
          ? element('p', {class: 'quiet'}, 'Not a text.') : difference(was, now))),
      element('td', {}, version.deleted || version.value === undefined || version.value === entry.text ? null
        : element('button', {
          'aria-label': `Bring back revision ${version.modRevision}`,
          onclick: () => edit(page, {...entry, type: version.contentType, wanted: version.value}, goTo),
        }, 'Bring back …')));
    return row;
  });
  return element('section', {'aria-label': 'History'},
    element('h3', {}, 'History'),
    rows.length === 0 ? element('p', {class: 'quiet'}, 'The store has none of it.')
      : element('table', {},
        element('thead', {}, element('tr', {},
          ...['Revision', ...(signed ? ['By'] : []), 'What', 'How', ''].map(head => element('th', {scope: 'col'}, head)))),
        element('tbody', {}, ...rows)),
    told.compactRevision > 0
      ? element('p', {class: 'quiet'}, `What was before revision ${told.compactRevision} has been compacted.`) : null);
}

/** Changes a text. Nothing is written before the difference has been seen. */
export function edit(page, entry, goTo) {
  const area = element('textarea', {id: 'value', spellcheck: 'false'});
  area.value = entry.wanted ?? entry.text ?? '';
  const type = element('select', {id: 'type'},
    ...[...new Set([entry.type ?? TYPES[0], ...TYPES])].map(name => element('option', {}, name)));
  const preview = element('div', {'aria-live': 'polite'});
  const save = element('button', {class: 'main', type: 'submit'}, 'See what changes');
  const form = element('form', {
    onsubmit: event => {
      event.preventDefault();
      review(page, {...entry, wanted: area.value, type: type.value}, preview, goTo);
    },
  },
  element('label', {for: 'value'}, 'Value'), area,
  element('label', {for: 'type'}, 'Type'), type,
  element('p', {class: 'bar'}, save,
    element('button', {type: 'button', onclick: () => showEntry(page, entry.key, goTo)}, 'Cancel')),
  preview);
  fill(page, element('h2', {class: 'key'}, entry.key), form);
  area.focus();
}

function review(page, entry, preview, goTo) {
  const problem = unreadable(entry);
  fill(preview,
    element('h3', {}, entry.revision ? 'This changes' : 'This is new'),
    difference(entry.text ?? '', entry.wanted),
    problem ? element('p', {class: 'bad'}, problem) : null,
    element('button', {class: 'main', type: 'button', onclick: () => save(page, entry, preview, goTo)}, 'Save'));
  preview.querySelector('button').focus();
}

function unreadable(entry) {
  if (!entry.type.includes('json')) {
    return '';
  }
  try {
    JSON.parse(entry.wanted);
    return '';
  } catch (failure) {
    return `This is not JSON: ${failure.message}`;
  }
}

async function save(page, entry, preview, goTo) {
  try {
    await api.write(entry.key, entry.wanted, entry.type, entry.revision);
    say('Saved.');
    goTo(entry.key);
  } catch (refusal) {
    if (refusal.status === 412) {
      await conflict(page, entry, preview, goTo);
    } else {
      say(refusal.message);
    }
  }
}

/** Somebody else was quicker: both changes are shown, and nothing is lost. */
async function conflict(page, entry, preview, goTo) {
  const now = await api.read(entry.key);
  fill(preview,
    element('h3', {class: 'bad'}, 'Somebody else has changed it meanwhile'),
    element('p', {}, now ? 'Their change:' : 'They have deleted it.'),
    now ? difference(entry.text ?? '', now.text ?? '') : null,
    element('p', {}, 'What saving yours would do now:'),
    difference(now?.text ?? '', entry.wanted),
    element('div', {class: 'bar'},
      element('button', {
        type: 'button',
        onclick: () => edit(page, {...entry, text: now?.text ?? '', revision: now?.revision}, goTo),
      }, 'Go on from theirs'),
      element('button', {type: 'button', onclick: () => showEntry(page, entry.key, goTo)}, 'Drop mine')));
  preview.querySelector('button').focus();
}

function remove(page, entry, goTo) {
  const sure = element('div', {class: 'bar', role: 'group', 'aria-label': 'Delete'},
    element('span', {}, `Delete ${entry.key}? Its history stays until it is compacted.`),
    element('button', {
      class: 'main',
      onclick: async () => {
        try {
          await api.remove(entry.key, entry.revision);
          say('Deleted.');
          goTo(entry.key);
        } catch (refusal) {
          say(refusal.status === 412 ? 'Somebody else has changed it meanwhile: look at it again.' : refusal.message);
          await showEntry(page, entry.key, goTo);
        }
      },
    }, 'Delete'),
    element('button', {onclick: () => sure.remove()}, 'Keep it'));
  page.querySelector('.bar').after(sure);
  sure.querySelector('button').focus();
}

/** Asks for the name of a new key. */
export function create(page, goTo) {
  const name = element('input', {id: 'name', required: true, autocomplete: 'off', spellcheck: 'false'});
  fill(page,
    element('h2', {}, 'New key'),
    element('form', {
      onsubmit: async event => {
        event.preventDefault();
        const entry = await api.read(name.value);
        if (entry) {
          goTo(name.value);
        } else {
          edit(page, {key: name.value, text: '', type: TYPES[0]}, goTo);
        }
      },
    },
    element('label', {for: 'name'}, 'Its name, with slashes for folders'), name,
    element('p', {}, element('button', {class: 'main'}, 'Go on'))));
  name.focus();
}

