// A folder out of a file, into a file, and into another folder.
import * as api from './api.js';
import {codeEditor} from './code.js';
import {address, ask, bar, button, checkbox, download, element, field, fill, form, input, note, select, submit} from './dom.js';
import {folderHeading} from './heading.js';
import {NEVER, livePart, within} from './live.js';
import {addressOf, folderOf, layerOf, storedPlaces} from './places.js';
import {promote} from './promotion.js';
import {APPLIED, review, sparingLeases} from './review.js';
import {mayCreateIn, mayRead} from './rights.js';
import {concealed} from './secrets.js';

const FORMATS = {yaml: 'YAML', json: 'JSON', properties: 'Properties'};
const IMPORT_FORMATS = {'': 'Detect', ...FORMATS, env: '.env', consul: 'Consul export', configmap: 'Kubernetes ConfigMap'};
const DIALECTS = {'': 'Detect', spring: 'Spring Boot', smallrye: 'MicroProfile, Quarkus'};
const NAMES = {'': 'Detect', properties: 'Properties', keys: 'Keys as written'};
const STYLES = {flat: 'Flat list of keys', application: 'Application file', exact: 'Exact copy, for restoring'};
const CHOICES = {format: ['Format', IMPORT_FORMATS], names: ['Interpret names as', NAMES], dialect: ['Dialect', DIALECTS]};
const TEXT_OPTIONS = {encoding: 'Encoding', profile: 'Profile', layer: 'Application folder', configMap: 'ConfigMap', stripPrefix: 'Consul prefix'};
const SWITCHES = {
  replace: 'Delete keys that are not in the file',
  replaceProfiles: 'Also delete them from the layers of the file’s profiles',
  inlineProfiles: 'Keep profile sections in this folder',
  document: 'Store the whole file under one key',
  asWritten: 'Accept text that looks encrypted or like a merge conflict',
};
const PREVIEW_BYTES = 100_000;
const FILE_BYTES_MAX = 1.5 * 1024 * 1024;

/** By folder, the text that has not been imported yet, for as long as the tab lasts. */
const pasted = new Map();

const asFolder = name => (name === '' || name.endsWith('/') ? name : `${name}/`);

/** Names the control for one of the member's remedies; undefined if the page has none. */
function instruction({parameter, value, purpose}) {
  if (SWITCHES[parameter]) {
    return `select “${SWITCHES[parameter]}” ${purpose}`;
  }
  const [label, choices] = CHOICES[parameter] ?? [TEXT_OPTIONS[parameter]];
  return label && `set “${label}”${value && ` to “${choices?.[value] ?? value}”`} ${purpose}`;
}

const withRemedies = (text, remedies) => [text, remedies.map(instruction).filter(Boolean).join(', or ')].filter(Boolean).join('; ');

const choice = name => field(CHOICES[name][0], select(name, CHOICES[name][1]));

export const importPage = async (prefix, signal) =>
  [folderHeading(prefix, 'import'), await importForm(prefix, signal, ([folder]) => address('folder', folder))];

/** A Spring application without a profile opens under `default`, but its file is for all profiles. */
const targetOf = place => (place.profile === 'default' && mayCreateIn(folderOf(place)) ? folderOf(place) : layerOf(place));

export const importTab = (place, signal) => importForm(targetOf(place), signal, () => addressOf('properties', place), place.prefix);

/**
 * @param {function(string[])} nextPage is given the folders that were written to
 * @param {string} [root] the prefix of the applications, if it is known
 */
async function importForm(prefix, signal, nextPage, root) {
  const area = await codeEditor('Or paste the text', pasted.get(prefix) ?? '', signal);
  const file = input('file', {type: 'file'});
  area.element.addEventListener('input', () => {
    pasted.set(prefix, area.value);
    file.value = '';
    area.showProblems([]);
  });
  const unused = element('div', {role: 'status'});
  const showUnused = () => fill(unused, file.files.length > 0 && area.value !== '' && note('The file is imported, and not this text.'));
  [file, area.element].forEach(control => control.addEventListener('input', showUnused));
  const [replace, ...switches] = Object.entries(SWITCHES).map(([name, label]) => checkbox(name, label));
  const more = element('details', {}, element('summary', {}, 'More options'),
    bar(choice('names'), choice('dialect'), Object.entries(TEXT_OPTIONS).map(([name, label]) => field(label, input(name, {placeholder: 'detect'})))), switches);
  const showInPlace = refusal => {
    if (file.files.length === 0 && refusal.problem?.line) {
      area.showProblems([{...refusal.problem, message: refusal.problem.detail, mood: 'bad'}]);
    }
    const remedies = refusal.problem?.remedies ?? [];
    more.open ||= remedies.some(instruction);
    throw new Error(withRemedies(refusal.message, remedies), {cause: refusal});
  };
  const run = async data => {
    const folders = await importInto(asFolder(data.get('target').trim()), file.files[0] ?? new Blob([area.value]), importOptions(data), root).catch(showInPlace);
    if (folders) {
      pasted.delete(prefix);
      location.hash = nextPage(folders);
    }
  };
  return form(run,
    note('Applications get the same properties as from the file. You review the changes before anything is written.'),
    bar(field('File', file), choice('format'), field('Target folder', input('target', {value: prefix, class: 'key'}))),
    area.field, unused, replace, more,
    bar(submit('Review changes')));
}

/** An empty field is left out; two quotes are the empty text, as on the command line. */
const importOptions = data => Object.fromEntries([
  ...Object.keys({...CHOICES, ...TEXT_OPTIONS}).map(name => [name, data.get(name).trim()])
    .filter(([, value]) => value).map(([name, value]) => [name, value === "''" ? '' : value]),
  ...Object.keys(SWITCHES).filter(name => data.has(name)).map(name => [name, true]),
]);

/** Resolves with the folders, if they were written to. */
async function importInto(prefix, file, options, root) {
  if (file.size > FILE_BYTES_MAX) {
    throw new Error('The file is larger than 1.5 MiB. Use holdfast import.');
  }
  const plan = await api.parse({...options, prefix, name: file.name ?? ''}, file);
  if (plan.changes.some(change => change.key === undefined)) {
    throw new Error('A key name is not valid UTF-8. Use holdfast import.');
  }
  const now = new Map((await Promise.all(plan.folders.map(folder => api.readAll({prefix: folder})))).flatMap(keys => [...keys]));
  const changes = plan.changes.map(({deleted, ...after}) => ({key: after.key, before: now.get(after.key), after: deleted ? undefined : after}))
    .filter(({before, after}) => before || after).map(sparingLeases);
  const notes = plan.messages.map(({text, remedies}) => withRemedies(text, remedies));
  return await review(`Import into ${prefix || 'the store'}`, 'Import', changes, {notes, prefix: root}) === APPLIED && plan.folders;
}

export function exportPage(prefix, signal) {
  const format = select('format', FORMATS);
  const style = select('style', STYLES);
  const dialect = select('dialect', DIALECTS);
  const revision = input('revision', {type: 'number', min: 1, placeholder: 'latest'});
  const layers = prefix.replace(/\/?$/, ',');
  const readableProfiles = async () => {
    const profile = (await storedPlaces(layers)).map(place => place.profile).join(',');
    return profile ? {profile} : {noProfiles: true};
  };
  const isPartial = () => style.value === 'application' && !prefix.includes(',') && !mayRead({prefix: layers});
  const file = async secrets => api.exported({
    prefix, format: format.value, style: style.value, dialect: dialect.value || undefined, revision: revision.value || undefined, ...secrets,
    ...isPartial() && await readableProfiles(),
  });
  const preview = livePart(signal, within({prefix}), async () => {
    const [answer, withMasks] = await Promise.all([file({reveal: true}), file({masked: true})]);
    const blob = await answer.blob();
    const [text, hidden] = await Promise.all([blob, await withMasks.blob()].map(one => one.slice(0, PREVIEW_BYTES).text()));
    return [
      api.warningOf(answer) && element('p', {class: 'notice warn'}, api.warningOf(answer)),
      isPartial() && note('Only the profiles that you may read are included.'),
      blob.size === 0 ? note(`There are no keys under ${prefix || 'the root'}.`)
        : concealed(hidden !== text,
          mask => element('pre', {role: 'region', tabindex: '0', 'aria-label': 'Preview'}, mask ? hidden : text)),
      blob.size > PREVIEW_BYTES && note('The preview is truncated. Download the file to see all of it.'),
    ];
  }, NEVER);
  const name = prefix.split('/').findLast(Boolean) ?? 'holdfast';
  const save = async secrets => download(`${name}.${format.value}`, await (await file(secrets)).blob());
  const askForSecrets = refusal => {
    if (refusal.type !== 'has-secrets') {
      throw refusal;
    }
    return ask('Download secrets', 'Download with secrets', () => save({reveal: true}),
      note('The file has secret or encrypted values in plain text. To leave them out, run holdfast export --no-secrets.'));
  };
  return [
    folderHeading(prefix, 'export'),
    element('div', {class: 'bar', oninput: preview.refresh}, field('Style', style), field('Format', format), field('Dialect', dialect),
      field('As of revision', revision),
      button('Download', () => save().catch(askForSecrets), {class: 'main'})),
    preview,
  ];
}

export const promotePage = prefix => [
  folderHeading(prefix, 'promote'),
  form(async data => {
    const target = asFolder(data.get('target').trim());
    if (await promote(`Promote ${prefix} to ${target}`, {source: prefix, target, replace: data.has('only')}) === APPLIED) {
      location.hash = address('history', target);
    }
  },
  note('Compare this folder with another one, such as staging with production, and select the differences to apply. Secrets are left out.'),
  field('Target folder', input('target', {required: true, class: 'key', 'data-focus': true})),
  checkbox('only', 'Delete keys that exist only in the target'),
  bar(submit('Review changes'))),
];
