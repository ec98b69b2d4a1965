// Changing a value, and making a new key.
import * as api from './api.js';
import {address, bar, button, count, element, field, fill, form, input, note, select, submit} from './dom.js';
import {heading} from './heading.js';
import {creating} from './layers.js';
import {LITERAL, expansionWarning} from './literal.js';
import {throttled} from './live.js';
import {keyProtection} from './protection.js';
import {APPLIED, review, sameEntry} from './review.js';
import {withMasks} from './secrets.js';
import {hasInvisible} from './text.js';
import {ValueEditor} from './valueeditor.js';

const TYPES = {
  'text/plain; charset=utf-8': 'Text',
  [LITERAL]: 'Literal text',
  'application/json': 'JSON',
  'application/yaml': 'YAML',
  'text/x-java-properties': 'Properties',
};

const PARKED = `holdfast-drafts${new URL('.', import.meta.url).pathname}`;

/** What was typed and not saved, with the entry that it began from, by the page's address. It lasts as long as the tab. */
const drafts = new Map(JSON.parse(sessionStorage.getItem(PARKED)));

// Drafts are in the tab's storage only while it is at the identity provider.
const unpark = () => sessionStorage.removeItem(PARKED);
window.addEventListener('leavingtosignin', () => sessionStorage.setItem(PARKED, JSON.stringify([...drafts])));
window.addEventListener('pageshow', unpark);
// If they did not fit there, the browser asks before it leaves.
window.addEventListener('beforeunload', event => drafts.size > 0 && !sessionStorage.getItem(PARKED) && event.preventDefault());

export async function editPage(key, signal) {
  const page = address('edit', key);
  const before = drafts.has(page) ? drafts.get(page).before : await api.read(key);
  if (before?.valueBase64 !== undefined) {
    throw new Error('Binary values cannot be edited in the console. Use holdfast put.');
  }
  return [heading(key), await editor({page, key, before, back: address('key', key)}, signal)];
}

export const newKeyPage = async (prefix, signal) => [
  element('h1', {}, 'New key'),
  await editor({page: address('new', prefix), key: prefix, isNew: true, back: address('folder', prefix)}, signal),
];

async function editor({page, key, before, isNew, back}, signal) {
  const start = drafts.get(page) ?? before ?? {key, value: '', contentType: Object.keys(TYPES)[0]};
  const name = isNew && input('key', {required: true, class: 'key', 'data-focus': true});
  const type = select('type', {[start.contentType]: start.contentType, ...TYPES});
  type.value = start.contentType;
  if (isNew) {
    name.value = start.key;
  }
  const entryOf = value => ({key: isNew ? name.value : key, value, contentType: type.value});
  const area = new ValueEditor('Value', {value: start.value, isCode: true, findMasks: async value => (await withMasks([entryOf(value)]))[0]}, signal);
  await area.ready;
  area.code.claimFocus();
  const typed = () => entryOf(area.value);
  const verdict = element('span', {class: 'quiet', role: 'status'});
  const protection = keyProtection();
  await protection.show(typed());
  const validate = validation(area.code, verdict, typed, protection);
  validate();
  const leave = target => {
    drafts.delete(page);
    location.replace(target);
  };
  const made = form(async () => {
    const after = typed();
    if (isNew && await api.read(after.key)) {
      throw new Error('A key with this name already exists.');
    }
    const changes = sameEntry(before, after) ? [] : [{key: after.key, before, after, warning: await warningAbout(after)}];
    const outcome = await review('Review your change', 'Save', changes, {update: creating(changes)});
    if (outcome === APPLIED) {
      leave(address('key', after.key));
    } else if (outcome) {
      drafts.delete(page);
    }
  },
  protection.notice, drafts.has(page) && note('Unsaved draft restored. Cancel discards it.'),
  isNew && field('Key (use slashes for folders)', name), area.labelled(),
  bar(field('Content type', type), area.toggle, verdict),
  bar(submit('Review changes'), button('Cancel', () => leave(back)), element('kbd', {class: 'quiet'}, 'Ctrl+Enter')));
  made.addEventListener('input', () => {
    unpark();
    drafts.set(page, {...typed(), before});
    validate();
  });
  made.addEventListener('keydown', event => event.key === 'Enter' && (event.ctrlKey || event.metaKey) && made.requestSubmit());
  return made;
}

const PAUSE_MILLIS = 300;

/** Returns a function that shows the problems of what is typed, after a pause. */
function validation(area, verdict, typed, protection) {
  return throttled(async () => {
    area.highlight(/\.(\w+)$/.exec(typed().key)?.[1] ?? '', typed().contentType);
    await new Promise(resolve => { setTimeout(resolve, PAUSE_MILLIS); });
    const entry = typed();
    const [syntax] = await Promise.all([syntaxProblems(entry), protection.show(entry)]);
    const problems = syntax.some(({mood}) => mood === 'bad') ? syntax : [...syntax, ...await schemaProblems(entry)];
    if (entry.value === typed().value) {
      area.showProblems(problems);
      const [first] = problems;
      fill(verdict, first && [count(problems.length, 'problem'), first.line && `, the first in line ${first.line}`]);
    }
  });
}

const mayBeDocument = ({key, contentType}) => /json|ya?ml|properties/i.test(key + contentType);

/** The member decides whether the value is a document, and reads it as applications do. */
async function syntaxProblems({key, value, contentType}) {
  if (!mayBeDocument({key, contentType})) {
    return [];
  }
  try {
    const {messages = []} = await api.parse({key, contentType}, value);
    return messages.map(({text, line}) => ({message: text, line, mood: 'warn'}));
  } catch (refusal) {
    return [refusal.status === 422
      ? {message: `Applications will reject this document: ${refusal.problem.detail}`, line: refusal.problem.line, column: refusal.problem.column, mood: 'bad'}
      : {message: `The value could not be validated: ${refusal.message}`, mood: 'warn'}];
  }
}

/** A check that fails is repeated, and its failure reported, in the review. */
async function schemaProblems({key, value, contentType}) {
  const {violations = [], warnings = []} = value === '' || key.endsWith('/') ? {} : await api.check([{key, value, contentType}]).catch(() => ({}));
  const shown = mood => ({message}) => ({message, mood});
  return [...violations.map(shown('bad')), ...warnings.map(shown('warn'))];
}

const isWholeSecret = ({secret, masks}) => secret && !masks;

const warningAbout = async entry => [
  ...(hasInvisible(entry.key) ? ['The key has leading, trailing or invisible whitespace.'] : []),
  ...(entry.contentType !== LITERAL && !mayBeDocument(entry) && isWholeSecret(...await withMasks([entry]))
    ? [expansionWarning(entry.value, 'choose the content type “Literal text”')] : []),
  ...(await syntaxProblems(entry)).map(({message}) => message),
].filter(Boolean).join(' — ') || undefined;
