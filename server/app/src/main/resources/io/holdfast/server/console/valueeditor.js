// The editor of a value, on every page: a field that fits its type, or the code editor for text with several lines.
// It keeps line breaks, and what is typed replaces a masked secret.
import {codeEditor} from './code.js';
import {button, element, fill} from './dom.js';
import {MASK} from './secrets.js';
import {inputFor} from './values.js';

/**
 * @typedef {{secret?: boolean, masks?: number[][]}} Secrecy a secret without masks is masked as a whole
 * @typedef {object} Options
 * @property {string} value
 * @property {string} [stored] the value that the edit began from, if `value` is an unsaved one
 * @property {boolean} [secret] masks a field
 * @property {(text: string) => Secrecy | Promise<Secrecy>} [findMasks] for the code editor, if it is not to follow `secret`
 * @property {object} [declared] the property's declaration in the schema
 * @property {boolean} [isFreeText] a text field, whatever the declared type
 * @property {boolean} [isCode] the code editor, even for a single line
 */

const LINE_BREAK = /[\r\n]/;

export class ValueEditor {
  /** Fires `input` after each change. */
  element = element('div', {class: 'editor'});
  /** Reveals or hides the secrets. It is hidden if there are none. */
  toggle = button('Reveal', () => this.#toggle(), {hidden: true});
  /** @type {Awaited<ReturnType<typeof codeEditor>> | undefined} */
  code;
  /** @type {Promise<void> | undefined} settles once the control is shown */
  ready;
  /** @type {HTMLInputElement | undefined} */
  #field;
  #isRevealed = false;
  #label;
  #value;
  #stored;
  #secret;
  #findMasks;
  #signal;

  /**
   * @param {string} label
   * @param {Options} options
   * @param {AbortSignal} signal
   */
  constructor(label, {value, stored = value, secret = false, findMasks = () => ({secret}), declared, isFreeText, isCode}, signal) {
    this.#label = label;
    this.#value = value;
    this.#stored = stored;
    this.#secret = secret;
    this.#findMasks = findMasks;
    this.#signal = signal;
    this.toggle.ariaLabel = `Reveal ${label}`;
    if (isCode || LINE_BREAK.test(value)) {
      this.ready = this.#showCode();
    } else {
      this.#showField(inputFor({name: label, secret, declared}, value, isFreeText));
    }
  }

  get value() {
    return this.code?.value ?? this.#value;
  }

  /** Whether the control accepts only values of the declared type. */
  get isTyped() {
    return ['select-one', 'number', 'date'].includes(this.#field?.type ?? '');
  }

  /** Whether the control holds text that is not a value of its type. */
  get isIncomplete() {
    return Boolean(this.#field?.validity.badInput);
  }

  /** Returns the editor below its label. */
  labelled() {
    return element('div', {class: 'field'}, element('div', {class: 'label', 'aria-hidden': 'true'}, this.#label), this.element);
  }

  async focus() {
    if (!this.#field) {
      await this.ready;
    }
    (this.code ?? this.#field)?.focus();
  }

  /** @param {HTMLInputElement} field */
  #showField(field) {
    this.#field = field;
    field.addEventListener('input', () => {
      this.#value = field.type === 'password' && field.value === '' ? this.#stored : field.value;
    });
    field.addEventListener('paste', event => this.#insert(event, field, event.clipboardData));
    field.addEventListener('drop', event => this.#insert(event, field, event.dataTransfer));
    this.toggle.hidden = !this.#secret;
    if (this.#secret) {
      this.#maskField(field);
    }
    fill(this.element, field);
  }

  /**
   * A masked field does not hold the stored secret, so nothing can be added to it unseen.
   *
   * @param {HTMLInputElement} field
   */
  #maskField(field) {
    const isKept = !this.#isRevealed && this.#value === this.#stored;
    field.type = this.#isRevealed ? 'text' : 'password';
    field.value = isKept ? '' : this.#value;
    field.placeholder = isKept && this.#stored !== '' ? `${MASK} Type to replace` : '';
  }

  /**
   * A field would turn line breaks into spaces, so text with several lines opens the code editor. The field still drops the line break
   * after a single line, which comes with a copy from a terminal.
   *
   * @param {Event} event
   * @param {HTMLInputElement} field
   * @param {DataTransfer | null} data
   */
  #insert(event, field, data) {
    const text = data?.getData('text/plain') ?? '';
    if (LINE_BREAK.test(text.replace(/\r?\n$/, '')) && !this.isTyped) {
      event.preventDefault();
      this.#value = field.value.slice(0, field.selectionStart ?? 0) + text + field.value.slice(field.selectionEnd ?? 0);
      field.readOnly = true;
      this.#field = undefined;
      this.ready = this.#showCode().then(() => this.code?.focus(true));
      this.element.dispatchEvent(new Event('input', {bubbles: true}));
    }
  }

  /** The text appears only once its secrets are masked. */
  async #showCode() {
    const code = await codeEditor(this.#label, this.#value, this.#signal);
    if (!this.#isRevealed) {
      this.toggle.hidden = !await this.#maskCode(code);
    }
    this.code = code;
    fill(this.element, code.element);
  }

  /**
   * Resolves with whether the text has secrets.
   *
   * @param {NonNullable<ValueEditor['code']>} code
   * @returns {Promise<boolean>}
   */
  async #maskCode(code) {
    const text = code.value;
    const {secret, masks} = text === '' ? /** @type {Secrecy} */ ({}) : await this.#findMasks(text);
    return text === code.value ? code.mask(masks ?? (secret ? [[0, text.length]] : [])) : this.#maskCode(code);
  }

  async #toggle() {
    await this.ready;
    this.#isRevealed = !this.#isRevealed;
    this.toggle.textContent = this.#isRevealed ? 'Hide' : 'Reveal';
    this.toggle.ariaLabel = `${this.toggle.textContent} ${this.#label}`;
    if (this.#field) {
      this.#maskField(this.#field);
    } else if (this.#isRevealed) {
      this.code?.reveal();
    } else if (this.code) {
      await this.#maskCode(this.code);
    }
  }
}
