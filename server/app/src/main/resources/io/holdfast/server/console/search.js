// Searching the applications, properties and keys that the visitor may read.
import * as api from './api.js';
import {applicationLink, applicationsOf, hasInName} from './applications.js';
import {readApplications} from './catalog.js';
import {badge, button, count, element, fill, note, problem} from './dom.js';
import {DEFAULT_PREFIX, addressOf, readSchemas} from './places.js';
import {rights} from './rights.js';
import {concealed, masked, maskedLines, withMasks} from './secrets.js';
import {keyLink, relaxed, shownName, shownPart} from './text.js';

const FOUND_STEP = 100;
const APPLICATIONS_SHOWN = 30;
const CONTEXT_LENGTH = 60;

/** A list that is hidden until it has a result. */
function group(title) {
  const list = element('ul', {class: 'found', 'aria-label': title});
  return {list, section: element('section', {class: 'results'}, element('h2', {}, title), list)};
}

export function searchPage(text, signal) {
  const [applications, properties, keys] = ['Applications', 'Properties', 'Keys'].map(group);
  const state = element('p', {class: 'quiet', role: 'status'}, 'Searching …');
  const parts = search(text);
  const found = () => properties.list.children.length + keys.list.children.length;
  let lookedAt = 0;
  const goOn = async () => {
    const enough = found() + FOUND_STEP;
    while (found() < enough && !signal.aborted) {
      const {done, value: part} = await parts.next();
      if (done) {
        fill(state, `${found()} found in ${count(lookedAt, 'key')}.`);
        more.remove();
        return;
      }
      lookedAt += part.lookedAt;
      for (const entry of part.keys.filter(({key}) => key !== undefined)) {
        const entries = (part.properties ?? []).filter(({key}) => key === entry.key);
        const place = part.inLayers?.find(({key}) => key === entry.key);
        if (isMatch(entry, entries, place, text)) {
          (place ? properties : keys).list.append(result(entry, entries, place, text));
        }
      }
      fill(state, `${found()} found in the first ${count(lookedAt, 'key')} …`);
    }
    more.hidden = false;
  };
  const fail = failure => state.after(problem(failure.message));
  const attempt = () => goOn().catch(failure => {
    more.remove();
    fail(failure);
  });
  const more = button('Continue search', attempt, {hidden: true});
  findApplications(text).then(items => fill(applications.list, items), fail);
  attempt();
  return [element('h1', {}, `Search for “${text}”`), applications.section, state, properties.section, keys.section, more];
}

async function findApplications(text) {
  const matching = applicationsOf(await readApplications(), [], await readSchemas(), []).filter(one => hasInName(one, text));
  return [
    matching.slice(0, APPLICATIONS_SHOWN).map(one => element('li', {}, applicationLink(one, highlightedName(one.places[0].application, text)),
      one.places[0].prefix !== DEFAULT_PREFIX && note(one.folder))),
    matching.length > APPLICATIONS_SHOWN && element('li', {class: 'quiet'}, `and ${matching.length - APPLICATIONS_SHOWN} more`),
  ];
}

/**
 * A match within a secret does not count, because the result would confirm it to an onlooker. Nor does one in the name of
 * an application alone, which would list all its properties.
 */
function isMatch(entry, entries, place, wanted) {
  const isOnlyApplication = place && placeInName(place.application, wanted) >= 0 && placeInName(place.property ?? '', wanted) < 0;
  return entries.length > 0 || placeOf(masked(entry), wanted) >= 0 || (!isOnlyApplication && placeInName(unquoted(entry.key), unquoted(wanted)) >= 0);
}

/** Links a property to its row in the application's table, and a document to the table. */
function placeLine(place, key, wanted) {
  const {application, profile = '', property} = place;
  const href = addressOf('properties', {...place, profile}) + (property ? `?${encodeURIComponent(property)}` : '');
  return element('div', {class: 'place'},
    element('a', {href, class: 'line'}, element('strong', {}, shownName(application)), property && [' › ', element('span', {class: 'key'}, highlightedName(property, wanted))]),
    profile && badge(profile, 'profile'), keyLink(key));
}

const unquoted = name => name.replaceAll('"', '');

const placeOf = (text, wanted) => text.toLowerCase().indexOf(wanted.toLowerCase());

const placeInName = (name, wanted) => relaxed(name).indexOf(relaxed(wanted));

function result(entry, properties, place, wanted) {
  const {key, value = ''} = entry;
  const [lines, hiddenLines] = [value, maskedLines(entry).join('\n')].map(text => text.split(/\r\n?|\n/));
  const hidden = masked(entry);
  const entries = mask => properties.map(({name, line}) => element('div', {class: 'entry'},
    element('span', {class: 'key'}, highlightedName(name, wanted)), element('span', {class: 'quiet'}, `line ${line}`),
    element('code', {}, shownPart(((mask ? hiddenLines : lines)[line - 1] ?? '').trim().slice(0, 2 * CONTEXT_LENGTH)))));
  const whole = mask => element('code', {}, highlighted(mask ? hidden : value, wanted, CONTEXT_LENGTH));
  return element('li', {}, place ? placeLine(place, key, wanted) : keyLink(key, highlightedName(key, wanted)), properties.length > 0
    ? concealed(properties.some(({line}) => hiddenLines[line - 1] !== lines[line - 1]), entries)
    : concealed(hidden !== value, whole));
}

function highlightedName(name, wanted) {
  const start = placeInName(name, wanted);
  const end = start + wanted.length;
  return start < 0 ? shownName(name)
    : [shownName(name.slice(0, start)), element('mark', {}, shownName(name.slice(start, end))), shownName(name.slice(end))];
}

async function* search(text) {
  for (const {key, prefix} of rights.roots) {
    if (key === undefined) {
      let part;
      do {
        part = await api.get('search', {text, prefix, properties: true, after: part?.after});
        yield part;
      } while (part.after);
    } else {
      const keys = await withMasks([...(await api.readAll({key})).values()]);
      yield {lookedAt: keys.length, keys: keys.filter(({value = ''}) => placeOf(value, text) >= 0 || placeInName(key, text) >= 0)};
    }
  }
}

function highlighted(text, wanted, context) {
  const start = placeOf(text, wanted);
  if (start < 0) {
    return [shownPart(text.slice(0, 2 * context)), text.length > 2 * context && '…'];
  }
  const end = start + wanted.length;
  return [start > context && '…', shownPart(text.slice(Math.max(0, start - context), start)),
    element('mark', {}, text.slice(start, end)), shownPart(text.slice(end, end + context)), text.length > end + context && '…'];
}
