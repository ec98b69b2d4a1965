import {element} from './dom.js';

/** More would take too long to compare: such texts are shown one after the other. */
const CELLS_MAX = 4e6;

/** The lines of two texts in one list: {kind: 'same' | 'removed' | 'added', line}. */
export function compare(before, after) {
  const a = before.split('\n');
  const b = after.split('\n');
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

/** Shows what changes from one text to another; unchanged lines only near a change. */
export function difference(before, after) {
  const all = compare(before, after);
  const near = all.map((entry, at) => all.slice(Math.max(0, at - 2), at + 3).some(other => other.kind !== 'same'));
  if (!near.includes(true)) {
    return element('p', {class: 'quiet'}, 'No difference.');
  }
  const signs = {same: '  ', removed: '- ', added: '+ '};
  const shown = [];
  all.forEach((entry, at) => {
    if (near[at]) {
      shown.push(element('div', {class: entry.kind}, signs[entry.kind] + entry.line));
    } else if (near[at - 1] || at === 0) {
      shown.push(element('div', {class: 'quiet'}, '  …'));
    }
  });
  return element('div', {class: 'diff', role: 'group', 'aria-label': 'What changes', tabindex: '0'}, ...shown);
}
