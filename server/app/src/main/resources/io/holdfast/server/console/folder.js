// What a folder holds, and its history.
import * as api from './api.js';
import {address, badge, bar, button, checkbox, count, element, input, note} from './dom.js';
import {folderHeading} from './heading.js';
import {historyOf} from './history.js';
import {livePart, within} from './live.js';
import {renameButton} from './rename.js';
import {changesBetween, review} from './review.js';
import {mayChange, mayCreateIn, mayRead, nameOf, visibleLevel} from './rights.js';
import {concealedValue, masked} from './secrets.js';
import {Sorting} from './sorting.js';
import {excerpt, keyLink, shownName} from './text.js';

const ROWS_STEP = 50;
const ROWS_MAX = 1000;

/** The choice lasts from folder to folder. */
let showsNested = false;

const keysIn = ({count: number, more}) => (more ? `more than ${count(number, 'key')}` : count(number, 'key'));

export function folderPage(prefix, signal) {
  let wanted = ROWS_STEP;
  const filter = input('filter', {type: 'search', class: 'filter', 'aria-label': 'Filter by prefix',
    placeholder: 'Filter by prefix …', oninput: () => contents.refresh()});
  const nested = checkbox('nested', 'Include subfolders', showsNested);
  nested.addEventListener('change', ({target}) => {
    showsNested = target.checked;
    contents.refresh();
  });
  const sorting = new Sorting({
    Name: nameOf,
    Value: scope => scope.counted?.count ?? (scope.value && masked(scope)),
    Revision: scope => scope.modRevision,
  }, () => {
    wanted = ROWS_MAX;
    contents.refresh();
  });
  const contents = livePart(signal, within({prefix}), async () => {
    const start = prefix + filter.value;
    const [{scopes, more}, counts] = await Promise.all([list(start, wanted), mayRead({prefix: start}) && api.get('count', {prefix: start})]);
    if (scopes.length === 0) {
      return note(mayRead({prefix}) ? 'No keys found.' : 'You do not have permission to read this folder.');
    }
    const counted = new Map(counts ? counts.folders.map(folder => [folder.prefix, folder]) : []);
    return [
      counts && note(keysIn(counts).replace(/^m/, 'M'), counted.size > 0 && ', including subfolders'),
      sorting.table('Contents', ['Name', 'Value', 'Revision'], scopes.map(scope => ({...scope, counted: counted.get(scope.prefix)})),
        scope => row(prefix, scope)),
      more && (wanted === ROWS_MAX ? note(`Only the first 1,000 entries are shown${sorting.isChosen ? ' and sorted' : ''}. Filter by prefix to see others.`)
        : button('Show more', () => {
          wanted = Math.min(ROWS_MAX, wanted * 2);
          contents.refresh();
        })),
    ];
  });
  return [
    folderHeading(prefix, 'folder',
      mayCreateIn(prefix) ? element('a', {class: 'button main', href: address('new', prefix)}, 'New key') : badge('read-only'),
      prefix !== '' && mayChange({prefix}) && [renameButton({prefix}), button('Delete folder', () => deleteAll(prefix), {class: 'danger'})]),
    bar(filter, mayRead({prefix}) && nested),
    contents,
  ];
}

async function list(prefix, limit) {
  if (showsNested && mayRead({prefix})) {
    const {keys, after} = await api.get('keys', {prefix, limit, values: true});
    return {scopes: keys, more: after !== undefined};
  }
  return visibleLevel(prefix, limit, true);
}

function row(prefix, scope) {
  if (scope.keyBase64) {
    return [['base64: ', element('code', {}, scope.keyBase64)], valueCell(scope), scope.modRevision];
  }
  const name = shownName(nameOf(scope).slice(prefix.length) || nameOf(scope));
  return scope.key === undefined
    ? [element('a', {href: address('folder', scope.prefix), class: 'key folder'}, name),
      scope.counted && element('span', {class: 'quiet'}, keysIn(scope.counted)), null]
    : [[keyLink(scope.key, name), scope.lease && [' ', badge('leased')]], valueCell(scope), scope.modRevision];
}

function valueCell(entry) {
  return entry.valueBase64 ? badge('binary') : entry.value !== undefined && concealedValue(entry, text => element('code', {}, excerpt(text)));
}

async function deleteAll(prefix) {
  await review(`Delete all keys under ${prefix}`, 'Delete', changesBetween(await api.readAll({prefix}), new Map(), true));
}

export const folderHistoryPage = (prefix, signal) => [folderHeading(prefix, 'history'), historyOf({prefix}, signal)];
