// The code editor: CodeMirror, loaded on first use.
import {element} from './dom.js';
import {MASK} from './secrets.js';
import {INVISIBLE, invisible} from './text.js';

const MODES = [[/json/i, {name: 'javascript', json: true}], [/ya?ml/i, 'yaml'], [/properties|^env$/i, 'properties']];

const LINE_BREAKS = /\r\n?|\n/g;

const isAt = (one, other) => one.line === other.line && one.ch === other.ch;

/** Joins the ranges that only whitespace separates, as the lines of one secret. */
function joined(ranges, text) {
  const all = [];
  for (const [from, to] of ranges) {
    const last = all.at(-1);
    if (last && text.slice(last[1], from).trim() === '') {
      last[1] = to;
    } else {
      all.push([from, to]);
    }
  }
  return all;
}

async function library() {
  await import('./codemirror.js');
  await Promise.all(['yaml', 'json', 'properties', 'spaces'].map(part => import(`./codemirror-${part}.js`)));
  return window.CodeMirror;
}

export async function codeEditor(label, text, signal) {
  return new CodeEditor(await library(), label, text, signal);
}

/** Its `element` fires `input` after each change; `field` is the same with a label. */
class CodeEditor {
  element = element('div', {class: 'code'});
  field;
  #editor;
  #problems = [];
  #masks = [];
  /** The line break after each line. CodeMirror itself makes them all LF. */
  #breaks;
  #original;
  #pasted = '';

  constructor(CodeMirror, label, text, signal) {
    this.#breaks = text.match(LINE_BREAKS) ?? [];
    this.#original = {breaks: this.#breaks, text: text.replace(LINE_BREAKS, '\n')};
    this.#editor = new CodeMirror(this.element, {
      value: text,
      mode: null,
      screenReaderLabel: label,
      lineNumbers: true,
      lineWrapping: true,
      showTrailingSpace: true,
      tabSize: 2,
      specialChars: INVISIBLE,
      specialCharPlaceholder: character => invisible(character, null),
      // Tab moves the focus, as everywhere else.
      extraKeys: {Tab: false, 'Shift-Tab': false},
    });
    this.field = element('div', {class: 'field'}, element('div', {class: 'label', 'aria-hidden': 'true'}, label), this.element);
    Object.assign(this.#editor.getInputField(), {role: 'textbox', ariaMultiLine: 'true'});
    this.element.addEventListener('input', event => event.target === this.element || event.stopPropagation());
    for (const type of ['paste', 'drop']) {
      this.element.addEventListener(type, event => { this.#pasted = (event.clipboardData ?? event.dataTransfer).getData('text/plain'); }, {capture: true});
    }
    this.#editor.on('beforeChange', (editor, change) => this.#guardSecrets(change));
    this.#editor.on('changes', (editor, changes) => {
      changes.forEach(change => this.#trackBreaks(change));
      this.element.dispatchEvent(new Event('input', {bubbles: true}));
    });
    // It can measure itself only once it is in the page.
    const sizes = new ResizeObserver(() => this.#editor.refresh());
    sizes.observe(this.element);
    signal.addEventListener('abort', () => sizes.disconnect());
  }

  /** Takes the focus when the page opens. */
  claimFocus() {
    this.#editor.getInputField().dataset.focus = '';
  }

  focus(atEnd = false) {
    this.#editor.refresh();
    this.#editor.focus();
    if (atEnd) {
      this.#editor.execCommand('goDocEnd');
    }
  }

  get value() {
    let line = 0;
    return this.#editor.getValue().replace(/\n/g, () => this.#breaks[line++]);
  }

  /** A new line ends like its neighbours. Pasted text keeps its own line breaks if it leaves no others. */
  #trackBreaks({from, to, text, origin}) {
    const breaks = this.#breaks;
    const usual = breaks[from.line] ?? breaks.at(-1) ?? this.#original.breaks[0] ?? '\n';
    const given = origin === 'paste' && to.line - from.line === breaks.length ? this.#pasted.match(LINE_BREAKS) : null;
    this.#breaks = [...breaks.slice(0, from.line), ...text.slice(1).map((line, at) => given?.[at] ?? usual), ...breaks.slice(to.line)];
    if (origin === 'undo' && this.#breaks.length === this.#original.breaks.length && this.#editor.getValue() === this.#original.text) {
      this.#breaks = this.#original.breaks;
    }
  }

  /** Text that is typed beside a mask replaces the secret, and the next line cannot be joined to one. Undo and redo have no `update`. */
  #guardSecrets(change) {
    const editor = this.#editor;
    const {text} = change;
    for (const {from, to} of change.update ? this.#masks.map(mask => mask.find()).filter(Boolean) : []) {
      const [follows, precedes] = [isAt(change.from, to), isAt(change.to, from)];
      if (follows || precedes) {
        const isWhole = editor.getRange(from, to) === editor.getValue();
        if (text.length === 1 && text[0] === '') {
          if (follows && change.to.line > to.line && change.to.ch < editor.getLine(change.to.line).length) {
            change.cancel();
          }
        } else if (isWhole || (follows ? text[0] : text.at(-1)) !== '') {
          change.update(follows ? from : change.from, follows ? change.to : to);
        }
      }
    }
  }

  /** Highlights the syntax that the first fitting hint names: a file's ending or a content type. */
  highlight(...hints) {
    const mode = hints.map(hint => MODES.find(([pattern]) => pattern.test(hint))?.[1]).find(Boolean) ?? null;
    if (mode !== this.#editor.getOption('mode')) {
      this.#editor.setOption('mode', mode);
    }
  }

  /**
   * Masks the secrets that the text has now, and returns whether there are any. What is typed later stays visible.
   *
   * @param {number[][]} ranges the [from, to] of each secret in `value`, in order
   */
  mask(ranges) {
    const text = this.value;
    const starts = [0, ...[...text.matchAll(LINE_BREAKS)].map(found => found.index + found[0].length)];
    let line = 0;
    const position = offset => {
      while (starts[line + 1] <= offset) {
        line++;
      }
      return {line, ch: offset - starts[line]};
    };
    this.#editor.operation(() => {
      this.#masks = joined(ranges, text)
        .map(([from, to]) => this.#editor.markText(position(from), position(to), {replacedWith: element('span', {class: 'mask'}, MASK)}));
    });
    return this.#masks.length > 0;
  }

  reveal() {
    this.#editor.operation(() => this.#masks.splice(0).forEach(mask => mask.clear()));
  }

  /** Replaces the problems that are shown below their lines: {message, line, column, mood}, counted from 1. */
  showProblems(problems) {
    const editor = this.#editor;
    editor.operation(() => {
      this.#problems.forEach(shown => shown.clear());
      this.#problems = problems.flatMap(({message, line: number, column, mood}) => {
        const line = Math.min(number ?? Infinity, editor.lineCount()) - 1;
        const length = editor.getLine(line).length;
        const from = column ? Math.max(0, Math.min(column, length) - 1) : 0;
        return [
          editor.addLineWidget(line, element('div', {class: `problem ${mood}`}, message)),
          ...(number ? [editor.markText({line, ch: from}, {line, ch: length}, {className: 'wrong'})] : []),
        ];
      });
    });
  }
}
