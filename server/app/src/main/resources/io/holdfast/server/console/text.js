// Stored names and values as they are displayed: invisible characters marked, and names wrapped between their parts.
import {address, element} from './dom.js';

/** Control and format characters and unusual spaces; not tabs, line ends, or the joiner within an emoji. */
export const INVISIBLE = new RegExp('[\\x00-\\x08\\x0b\\x0c\\x0e-\\x1f\\x7f-\\xa0\\xad\\u061c\\u1680\\u180e\\u2000-\\u200c\\u200e\\u200f'
  + '\\u2028-\\u202f\\u205f-\\u206f\\u3000\\ufeff\\ufff9-\\ufffb]|\\u200d(?![\\u2600-\\u27bf\\ud83c-\\ud83e])');

const orInvisible = pattern => new RegExp(`(${INVISIBLE.source}|${pattern.source})`);
const IN_NAME = orInvisible(/[\t\n\r]|(?<=^|[ /]) | (?=$|[ /])/);
const IN_VALUE = orInvisible(/[\t\n\r]|(?<=^ {0,40}) | (?= {0,40}\r?\n?$)/);
const IN_LINES = orInvisible(/\r(?!\n|$)|[ \t](?=[ \t]{0,40}\r?(?:\n|$))/);
const IN_PART = new RegExp(`(${INVISIBLE.source})`);
const SIGNS = {' ': '·', '\t': '→', '\n': '↵', '\r': 'CR', '\u00a0': 'NBSP', '\u200b': 'ZWSP', '\ufeff': 'BOM'};
const MARKS_MAX = 1000;

/** The character itself stays in the text, so that it is copied with it. */
export function invisible(character, content = character) {
  const code = `U+${character.codePointAt(0).toString(16).toUpperCase().padStart(4, '0')}`;
  return element('span', {class: 'invisible', 'data-sign': SIGNS[character] ?? code, title: code}, content);
}

function marking(text, pattern, plain = String) {
  const parts = text.split(pattern);
  return [parts.slice(0, 2 * MARKS_MAX).map((part, at) => (at % 2 === 0 ? plain(part) : invisible(part))), parts.slice(2 * MARKS_MAX).join('')];
}

/** Allows a line break after each separator, and within a part that is too long for a column. */
const breakable = text => text.split(/(?<=[/.<])(?=[^/.<])/).flatMap(part => part.match(/.{1,40}/gsu) ?? [])
  .map((part, at) => [at > 0 && element('wbr'), part]);

export const shownName = name => marking(name, IN_NAME, breakable);

/** For comparing the names of properties as the member's search does. */
export const relaxed = name => name.toLowerCase().replace(/[/_-]/g, '.');
export const hasInvisible = name => IN_NAME.test(name);

/** Lines of a document, whose indentation is not remarkable. */
export const shownLines = text => marking(text, IN_LINES);

/** A piece from within a line. */
export const shownPart = text => marking(text, IN_PART);

export const shownValue = (text, plain) => marking(text, /\n./s.test(text) ? IN_LINES : IN_VALUE, plain);

export const excerpt = (text, length = 120) =>
  [shownValue(text.slice(0, length), breakable), text.length > length && '…', text === '' && element('span', {class: 'quiet'}, '(empty)')];

export const keyLink = (key, content = shownName(key)) => element('a', {href: address('key', key), class: 'key'}, content);
