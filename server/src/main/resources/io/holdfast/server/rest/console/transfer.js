// A folder out of a file, into a file, and into another folder.
import * as api from './api.js';
import {address, bar, button, checkbox, download, element, field, form, input, note, select, submit} from './dom.js';
import {folderHeading} from './heading.js';
import {livePart, within} from './live.js';
import {changesBetween, review} from './review.js';

const FORMATS = {yaml: 'YAML', json: 'JSON', properties: 'Properties'};
const PREVIEW_BYTES = 100_000;
const FILE_BYTES_MAX = 1.5 * 1024 * 1024;

const asFolder = name => (name === '' || name.endsWith('/') ? name : `${name}/`);

export function importPage(prefix) {
  const format = select('format', FORMATS);
  const area = element('textarea', {spellcheck: 'false', autocapitalize: 'off', oninput: () => { file.value = ''; }});
  const file = input('file', {type: 'file', onchange: () => {
    const ending = file.value.split('.').pop().toLowerCase();
    format.value = Object.hasOwn(FORMATS, ending) ? ending : 'yaml';
    area.value = '';
  }});
  return [
    folderHeading(prefix, 'import'),
    form(data => importInto(asFolder(data.get('target').trim()), format.value, file.files[0] ?? new Blob([area.value]), data.has('only')),
      note('Nested names are joined by slashes. Nothing is written before you have seen what changes.'),
      bar(field('File', file), field('Format', format), field('Into the folder', input('target', {value: prefix, class: 'key'}))),
      field('Or paste the text', area),
      checkbox('only', 'Delete keys that the file lacks'),
      bar(submit('Review changes'))),
  ];
}

async function importInto(prefix, format, file, only) {
  if (file.size > FILE_BYTES_MAX) {
    throw new Error('The file has more than 1.5 MiB. Use holdfast import.');
  }
  const [{keys}, now] = await Promise.all([api.parse(format, file), api.readAll({prefix})]);
  if (keys.length === 0) {
    throw new Error('There are no keys in it.');
  }
  const wanted = new Map(keys.map(entry => {
    const before = now.get(prefix + entry.key);
    // Files have no types: a key keeps its own, unless text becomes binary or binary text.
    const keepsType = before && 'value' in before === 'value' in entry;
    return [prefix + entry.key, {...entry, contentType: keepsType ? before.contentType : undefined}];
  }));
  if (await review(`Import into ${prefix || 'the store'}`, 'Import', changesBetween(now, wanted, only))) {
    location.hash = address('folder', prefix);
  }
}

export function exportPage(prefix, signal) {
  const format = select('format', FORMATS);
  const revision = input('revision', {type: 'number', min: 1, placeholder: 'now'});
  const file = () => api.exported({prefix, format: format.value, revision: revision.value || undefined});
  const preview = livePart(signal, within({prefix}), async () => {
    const blob = await file();
    return [
      element('pre', {role: 'region', tabindex: '0', 'aria-label': 'Preview'}, await blob.slice(0, PREVIEW_BYTES).text()),
      blob.size > PREVIEW_BYTES && note('The download has the rest.'),
    ];
  });
  const name = prefix.split('/').findLast(Boolean) ?? 'holdfast';
  return [
    folderHeading(prefix, 'export'),
    element('div', {class: 'bar', oninput: preview.refresh}, field('Format', format), field('As of revision', revision),
      button('Download', async () => download(`${name}.${format.value}`, await file()), {class: 'main'})),
    preview,
  ];
}

export const promotePage = prefix => [
  folderHeading(prefix, 'promote'),
  form(data => promote(prefix, asFolder(data.get('target').trim()), data.has('only')),
    note('Compare this folder with another one, such as staging with production, and choose the differences to carry over.'),
    field('To the folder', input('target', {required: true, class: 'key', 'data-focus': true})),
    checkbox('only', 'Delete keys that only the target has'),
    bar(submit('Review changes'))),
];

async function promote(source, target, only) {
  if (source.startsWith(target) || target.startsWith(source)) {
    throw new Error('One of the two folders lies within the other.');
  }
  const [offered, now] = await Promise.all([api.readAll({prefix: source}), api.readAll({prefix: target})]);
  if (offered.size === 0) {
    throw new Error(`There are no keys below ${source}.`);
  }
  const wanted = new Map([...offered].map(([key, entry]) => [target + key.slice(source.length), entry]));
  if (await review(`Promote ${source} to ${target}`, 'Promote', changesBetween(now, wanted, only))) {
    location.hash = address('history', target);
  }
}
