// How two values differ, line by line.
import {count, element, note, size} from './dom.js';
import {concealed, maskedLines} from './secrets.js';
import {shownLines, shownPart, shownValue} from './text.js';

/** More would take too long to compare: such texts are shown one after the other. */
const CELLS_MAX = 4e6;
const LINES_MAX = 2000;
const CONTEXT_LINES = 2;

/** The lines of two texts in one list: {kind: 'same' | 'removed' | 'added', line}. */
function compare(a, b) {
  let start = 0;
  while (start < a.length && start < b.length && a[start] === b[start]) {
    start++;
  }
  let end = 0;
  while (end < a.length - start && end < b.length - start && a[a.length - 1 - end] === b[b.length - 1 - end]) {
    end++;
  }
  const lines = (from, kind) => from.map(line => ({kind, line}));
  return [
    ...lines(a.slice(0, start), 'same'),
    ...middle(a.slice(start, a.length - end), b.slice(start, b.length - end), lines),
    ...lines(a.slice(a.length - end), 'same'),
  ];
}

/** By the longest common part of both. */
function middle(a, b, lines) {
  if (a.length * b.length > CELLS_MAX) {
    return [...lines(a, 'removed'), ...lines(b, 'added')];
  }
  const common = Array.from({length: a.length + 1}, () => new Uint32Array(b.length + 1));
  for (let i = a.length - 1; i >= 0; i--) {
    for (let j = b.length - 1; j >= 0; j--) {
      common[i][j] = a[i] === b[j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
    }
  }
  const result = [];
  let i = 0;
  let j = 0;
  while (i < a.length || j < b.length) {
    if (i < a.length && j < b.length && a[i] === b[j]) {
      result.push({kind: 'same', line: a[i++]});
      j++;
    } else if (j === b.length || i < a.length && common[i + 1][j] >= common[i][j + 1]) {
      result.push({kind: 'removed', line: a[i++]});
    } else {
      result.push({kind: 'added', line: b[j++]});
    }
  }
  return result;
}

export const sameValue = (one, other) => one?.value === other?.value && one?.valueBase64 === other?.valueBase64;

function linesOf(entry) {
  if (!entry) {
    return [];
  }
  return entry.value?.split('\n') ?? [`(binary, ${size(atob(entry.valueBase64).length)})`];
}

/** A line with the words marked in which it differs from the one that it replaces. */
function marked(line, other) {
  const [own, others] = [line, other].map(text => text.split(/([^\p{L}\p{N}])/u));
  const shorter = Math.min(own.length, others.length);
  let start = 0;
  while (start < shorter && own[start] === others[start]) {
    start++;
  }
  let end = 0;
  while (end < shorter - start && own.at(-1 - end) === others.at(-1 - end)) {
    end++;
  }
  const part = (from, to) => own.slice(from, to).join('');
  const change = part(start, own.length - end);
  // Among the changed characters, every kind of whitespace matters.
  return [shownPart(part(0, start)), element('mark', {}, shownValue(change)), shownLines(part(own.length - end))];
}

function row(all, at, shown) {
  const {kind, line} = all[at];
  if (kind === 'same') {
    return element('div', {}, shown(line));
  }
  const [tag, opposite, step] = kind === 'added' ? ['ins', 'removed', -1] : ['del', 'added', 1];
  const isPair = all[at + step]?.kind === opposite && all[at - step]?.kind !== kind && all[at + 2 * step]?.kind !== opposite;
  return element(tag, {}, isPair ? marked(line, all[at + step].line) : shown(line));
}

/** Replaces each line with its masked form; an unchanged line is masked if it is secret on either side. */
function withMasks(all, sides) {
  const result = all.map(entry => ({...entry}));
  for (const [absent, side] of [['added', sides[0]], ['removed', sides[1]]].filter(([, one]) => one?.value !== undefined)) {
    const places = [...all.keys()].filter(at => all[at].kind !== absent);
    maskedLines(side).forEach((line, index) => {
      if (line !== all[places[index]].line) {
        result[places[index]].line = line;
      }
    });
  }
  return result;
}

/** Shows what changes from one entry to another, either of which may be absent; unchanged lines only near a change. */
export function difference({before, after}) {
  if (sameValue(before, after)) {
    return note('The value is unchanged.');
  }
  const sides = [linesOf(before), linesOf(after)];
  const all = compare(...sides);
  const near = all.map((entry, at) =>
    all.slice(Math.max(0, at - CONTEXT_LINES), at + CONTEXT_LINES + 1).some(other => other.kind !== 'same'));
  if (!near.includes(true)) {
    return note('The binary values differ.');
  }
  const places = [...all.keys()].filter(at => near[at] || near[at - 1] || at === 0);
  const hidden = withMasks(all, [before, after]);
  const shown = sides.every(lines => lines.length <= 1) ? shownValue : shownLines;
  return concealed(places.some(at => near[at] && hidden[at].line !== all[at].line), mask => element('div', {class: 'diff'},
    places.slice(0, LINES_MAX).map(at => (near[at] ? row(mask ? hidden : all, at, shown) : element('div', {class: 'quiet'}, '…'))),
    places.length > LINES_MAX && element('div', {}, `${count(places.length - LINES_MAX, 'more line')} not shown`)));
}

/** The same for a list of shared layers, which is no secret although its key is reserved. */
export function listDifference({before, after}) {
  const plain = list => list && {value: list.value, secret: false};
  return difference({before: plain(before), after: plain(after)});
}
