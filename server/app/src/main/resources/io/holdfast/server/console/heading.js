// The top of the pages of keys and folders.
import {address, element} from './dom.js';
import {foldersAbove, mayChange, mayRead} from './rights.js';
import {shownName} from './text.js';

/** Links to the folders above, and the last part of the name beside what can be done with it. */
export function heading(name, ...actions) {
  const above = ['', ...foldersAbove(name.slice(0, -1))];
  return [
    name !== '' && element('nav', {class: 'trail', 'aria-label': 'Breadcrumb'}, above.map((prefix, at) =>
      element('a', {href: address('folder', prefix)}, at === 0 ? 'All keys' : shownName(prefix.slice(above[at - 1].length))))),
    element('div', {class: 'bar title'}, element('h1', {class: 'grow'}, name === '' ? 'All keys' : shownName(name.slice(above.at(-1).length))), actions),
  ];
}

export function folderHeading(prefix, current, ...actions) {
  const tabs = {folder: 'Contents', history: 'History', import: mayChange({prefix}) && 'Import', export: 'Export',
    promote: prefix !== '' && 'Promote'};
  return [
    heading(prefix, actions),
    mayRead({prefix}) && element('nav', {class: 'tabs', 'aria-label': 'Folder'}, Object.entries(tabs).map(([page, text]) =>
      text && element('a', {href: address(page, prefix), 'aria-current': page === current && 'page'}, text))),
  ];
}
