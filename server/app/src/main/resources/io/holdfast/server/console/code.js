// The code editor: CodeMirror, loaded on first use.
import {element} from './dom.js';
import {MASK} from './secrets.js';
import {INVISIBLE, invisible} from './text.js';

const MODES = [[/json/i, {name: 'javascript', json: true}], [/ya?ml/i, 'yaml'], [/properties|^env$/i, 'properties']];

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

  constructor(CodeMirror, label, text, signal) {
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
    this.#editor.on('changes', () => this.element.dispatchEvent(new Event('input', {bubbles: true})));
    // It can measure itself only once it is in the page.
    const sizes = new ResizeObserver(() => this.#editor.refresh());
    sizes.observe(this.element);
    signal.addEventListener('abort', () => sizes.disconnect());
  }

  /** Takes the focus when the page opens. */
  claimFocus() {
    this.#editor.getInputField().dataset.focus = '';
  }

  get value() {
    return this.#editor.getValue();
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
   * @param spans the [from, to] of the secret in each line, or undefined
   */
  mask(spans) {
    this.#editor.operation(() => {
      this.#masks = spans.flatMap((span, line) => (span
        ? [this.#editor.markText({line, ch: span[0]}, {line, ch: span[1]}, {replacedWith: element('span', {class: 'mask'}, MASK)})] : []));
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
