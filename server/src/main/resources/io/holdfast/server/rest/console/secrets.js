// Masks secrets on the screen until they are revealed. It protects from onlookers, not from the user, who may read the keys.
import * as api from './api.js';
import {button, element, fill} from './dom.js';
import {changed} from './live.js';
import patterns from './secret-patterns.js';

export const MASK = '••••••••';
const NAME = new RegExp(patterns.name, 'i');
const IN_TEXT = new RegExp(patterns.inText, 'i');
const ENTRY = new RegExp(patterns.entry, 'i');
const USER_INFO = new RegExp(patterns.userInfo, 'gi');
const TOKEN = new RegExp(patterns.token, 'i');
const BEARER = /^bearer /i;

/** The keys there hold the values of drafts and uploads, in a form in which secrets cannot be recognized. */
const DRAFT_DATA = 'holdfast/rollouts/data/';

/** Properties that a schema or a team declares secret: {target, whole, last}, with patterns for a key and for a line of a document. */
let declared = [];

/** The prefixes of the keys that are encrypted at rest. */
let encrypted = [];
/** The applications in which encryption masks nothing; an empty prefix stands for all keys. */
let unmasked = [];
/** The last response about them and the teams' names, to notice a change. */
let marked = JSON.stringify({names: [], encrypted: [], unmasked: []});
/** By target: {versions, rules}. A schema is large, so it is read again only when it has changed. */
let bySchema = new Map();

const patternOf = name => name.replaceAll('"', '').replace(/[^\w*]/g, sign => (sign === '.' ? '[./]' : `\\${sign}`)).replaceAll('*', '.+');

/** Spring Boot binds a name in any letter case, and with any dashes and underscores. */
const relaxedPatternOf = name => [...name.replace(/["_-]/g, '')].map(patternOf).join('[-_]*');

async function rulesOf(target) {
  const {schemas} = await api.get('schemas', {target});
  const documents = schemas.filter(({kind, document}) => kind === 'application' && document).map(({document}) => JSON.parse(document));
  const names = documents.flatMap(({properties = []}) => properties).filter(({secret}) => secret).map(({name}) => name);
  const [pattern, flags] = documents.some(({dialect}) => dialect === 'spring') ? [relaxedPatternOf, 'i'] : [patternOf, ''];
  return [...new Set(names)].map(name => ({
    target,
    whole: new RegExp(`[./]${pattern(name)}(?:\\[\\d+])?$`, flags),
    last: new RegExp(`(?<![\\w-])${pattern(name.replace(/(\.\*|\[\*])+$/, '').split('.').at(-1))}(?![\\w-])`, flags),
  }));
}

/** A team's name includes the properties below it. */
const teamRule = ({target, name}) => ({
  target,
  whole: new RegExp(`[./]${relaxedPatternOf(name)}(?:$|[./[])`, 'i'),
  last: new RegExp(`(?<![\\w-])${relaxedPatternOf(name.split('.').at(-1))}(?![\\w-])`, 'i'),
});

/** Reads which properties the schemas and the teams declare secret, and which keys are encrypted. */
export async function loadDeclaredSecrets() {
  const {schemas, secrets = {names: [], encrypted: [], unmasked: []}} = await api.get('schemas');
  const targets = Map.groupBy(schemas.filter(({kind, active}) => kind === 'application' && active), ({target}) => target);
  const before = bySchema;
  bySchema = new Map(await Promise.all([...targets].map(async ([target, own]) => {
    const versions = own.map(({modRevision}) => modRevision).join();
    return [target, before.get(target)?.versions === versions ? before.get(target) : {versions, rules: await rulesOf(target)}];
  })));
  declared = [...[...bySchema.values()].flatMap(({rules}) => rules), ...secrets.names.map(teamRule)];
  encrypted = secrets.encrypted;
  unmasked = secrets.unmasked ?? [];
  const markedBefore = marked;
  marked = JSON.stringify(secrets);
  if (marked !== markedBefore || bySchema.size !== before.size || [...bySchema].some(([target, known]) => known !== before.get(target))) {
    changed();
  }
}

/** An application reads its own folder, those of its profiles, and the layers that all applications share. */
const declaredFor = key => declared.filter(({target}) => (target.endsWith('/application/')
  ? key.startsWith(target.slice(0, -'application/'.length))
  : [target.slice(0, -1), target.replace(/[^/]*\/$/, 'application')].some(folder => key.startsWith(`${folder}/`) || key.startsWith(`${folder},`))));

/** A key as it is, and without the characters and segments that Spring Boot ignores in a name. */
const spellingsOf = key => [key.replaceAll('"', ''), key.toLowerCase().replace(/[^\w./[\],%-]/g, '').replace(/[./][./_-]*(?=[./])/g, '')];

/** The store's records can quote secrets, so they stay masked. */
const isUnmasked = key => !`/${key}`.includes('/holdfast/') && unmasked.some(target => key.startsWith(target) || key.startsWith(target.replace(/\/$/, ',')));

export const isSecretKey = key => key.startsWith(DRAFT_DATA) || (encrypted.some(prefix => key.startsWith(prefix)) && !isUnmasked(key))
  || spellingsOf(key).some(one => NAME.test(one) || declaredFor(key).some(({whole}) => whole.test(one)));

/** Whether any key in a folder, or in the layers of its profiles, is masked for being encrypted. */
export const hasEncryptedKeys = folder => (folder === '' || !isUnmasked(folder)) && [folder, folder.replace(/\/$/, ',')]
  .some(start => encrypted.some(prefix => prefix.startsWith(start) || start.startsWith(prefix)));

const indentOf = line => line.search(/[^\s]|$/);

/** Where the value begins that follows a secret's name in a line; -1 if the line has no such name. */
function valueStart(line, names) {
  const name = names.map(pattern => pattern.exec(line)).filter(Boolean).sort((one, other) => one.index - other.index)[0];
  if (!name) {
    return -1;
  }
  const end = name.index + name[0].length;
  return end + /^[\w.[\]-]*["']?\s*[:=>]?\s*/.exec(line.slice(end))[0].length;
}

/** The number of lines after one with a secret's name that belong to its value. */
function continuation(lines, at, rest) {
  const indent = indentOf(lines[at]);
  const until = isLast => {
    let end = at + 1;
    while (end < lines.length - 1 && !isLast(lines[end])) {
      end++;
    }
    return end - at;
  };
  const [quote] = /^["']/.exec(rest) ?? [];
  if (quote && !rest.includes(quote, 1)) {
    return until(line => line.includes(quote));
  } else if (rest.endsWith('\\')) {
    return until(line => !line.trimEnd().endsWith('\\'));
  } else if (/-----BEGIN/.test(lines[at])) {
    return until(line => line.includes('-----END'));
  } else if (/^[[{]$/.test(rest)) {
    return until(line => indentOf(line) <= indent && /^\s*[\]}]/.test(line));
  }
  // Without a value of its own, as in "name: DB_PASSWORD", the name is followed by it.
  const isOpen = /^,?$/.test(rest);
  const column = isOpen ? indent : lines[at].search(/[^\s-]|$/);
  const sibling = /:\s*$/.test(lines[at]) ? /^\s*- / : /^\s*"?value/;
  const belongs = (line, isNext) => line.trim() === '' || indentOf(line) > column
    || (isOpen && (isNext || (indentOf(line) === indent && sibling.test(line))));
  let end = at + 1;
  while (end < lines.length && belongs(lines[end], end === at + 1)) {
    end++;
  }
  return end - at - 1;
}

/** For each line of a value, the [from, to] of its secret part, or undefined. */
export function secretSpans(key, lines, isSecret = isSecretKey(key)) {
  const rest = (line, from) => (from < line.trimEnd().length ? [from, line.replace(/\r$/, '').length] : undefined);
  if (isSecret || BEARER.test(lines[0] ?? '')) {
    return lines.map(line => rest(line, 0));
  }
  const names = [IN_TEXT, ...declaredFor(key).map(({last}) => last)];
  // A single line names a secret only before a colon or an equals sign.
  const hasEntries = lines.length > 1 || ENTRY.test(lines[0] ?? '') || (names.length > 1 && /[:=]/.test(lines[0] ?? ''));
  let continuedTo = -1;
  return lines.map((line, at) => {
    const start = hasEntries ? valueStart(line, names) : -1;
    const isContinued = at <= continuedTo;
    if (start >= 0 && at >= continuedTo && !line.includes('-----END')) {
      continuedTo = at + continuation(lines, at, line.slice(start).trim());
    }
    if (isContinued) {
      return rest(line, indentOf(line));
    }
    const urls = line.includes('@') ? [...line.matchAll(USER_INFO)] : [];
    const url = urls.length > 0 ? [urls[0].index + (urls[0][0].startsWith('://') ? 3 : 0), urls.at(-1).index + urls.at(-1)[0].length - 1] : undefined;
    const starts = [start, line.search(TOKEN)].filter(one => one >= 0);
    const named = starts.length > 0 ? rest(line, Math.min(...starts)) : undefined;
    return url && named ? [Math.min(url[0], named[0]), named[1]] : url ?? named;
  });
}

export const maskedLines = (key, lines, isSecret) => secretSpans(key, lines, isSecret)
  .map((span, at) => (span ? lines[at].slice(0, span[0]) + MASK + lines[at].slice(span[1]) : lines[at]));

export const masked = (key, text, isSecret = isSecretKey(key)) =>
  (isSecret && text !== '' ? MASK : maskedLines(key, text.split('\n'), false).join('\n'));

let isRevealed = false;
/** How to render each element that depends on the switch. */
const renderers = new WeakMap();

function following(made, render) {
  renderers.set(made, () => fill(made, render(!isRevealed)));
  renderers.get(made)();
  return made;
}

function setRevealed(wanted) {
  isRevealed = wanted;
  document.querySelectorAll('.concealed, .reveal').forEach(one => renderers.get(one)());
}

/** Called when the user leaves a page. */
export const maskAll = () => setRevealed(false);

/** Reveals all secrets of a page or a dialog. The style sheet hides it where there are none. */
export const revealSwitch = () => following(button('', () => {
  setRevealed(!isRevealed);
  // A masked part that looked unchanged has kept the value that it was first rendered with.
  changed();
}, {class: 'small reveal'}), mask => (mask ? 'Reveal values' : 'Hide values'));

/** Content that follows the switch. `render` is told whether to mask. */
export const concealed = (hasSecret, render) => (hasSecret ? following(element('div', {class: 'concealed'}), render) : render(false));

/** A value that `render(text)` displays, masked until it is revealed. */
export function concealedValue(key, value, render, isSecret) {
  const hidden = masked(key, value, isSecret);
  return concealed(hidden !== value, mask => render(mask ? hidden : value));
}
