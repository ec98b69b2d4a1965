// The filter of a long list, which shows its first rows and more on request.
import {bar, button, count, input, note} from './dom.js';

const ROWS_STEP = 25;
const SHORT_LIST = 10;

export class Filter {
  /** How many rows each list shows. */
  limit = ROWS_STEP;
  /** Belongs outside the part that is rendered again. It appears once a list is long. */
  input;
  #onChange;

  /**
   * @param {string} label
   * @param {() => void} onChange
   */
  constructor(label, onChange) {
    this.#onChange = onChange;
    this.input = /** @type {HTMLInputElement} */ (input('filter', {type: 'search', class: 'filter', hidden: true, 'aria-label': label, placeholder: 'Filter …'}));
    this.input.addEventListener('input', () => {
      this.limit = ROWS_STEP;
      onChange();
    });
  }

  get text() {
    return this.input.value.trim();
  }

  /**
   * Makes sure that a new row is shown, by filtering for it if it might not be.
   *
   * @param {string} name
   * @param {number} total the number of rows before it was added
   */
  reveal(name, total) {
    if (this.text || total >= this.limit) {
      Object.assign(this.input, {value: name, hidden: false});
    }
  }

  /**
   * Filters and renders a list that the browser has whole.
   *
   * @template T
   * @param {T[]} items
   * @param {string} noun what an item is called
   * @param {(item: T) => string} textOf what the filter searches
   * @param {(shown: T[]) => unknown} render
   * @returns {unknown}
   */
  list(items, noun, textOf, render) {
    const wanted = this.text.toLowerCase();
    const matching = items.filter(item => textOf(item).toLowerCase().includes(wanted));
    return this.frame(matching.length, noun, render(matching.slice(0, this.limit)));
  }

  /**
   * Adds to the first rows of a list how many there are, and a button for more.
   *
   * @param {number} total the number of matching items
   * @param {string} noun what an item is called
   * @param {unknown} rows
   * @returns {unknown}
   */
  frame(total, noun, rows) {
    this.input.hidden &&= total <= SHORT_LIST;
    if (total === 0) {
      return note(this.text ? `No ${noun} matches the filter.` : `No ${noun}s.`);
    }
    return [rows, total > this.limit && bar(note(`The first ${this.limit} of ${count(total, noun)}`), button(`Show more ${noun}s`, () => {
      this.limit *= 2;
      this.#onChange();
    }))];
  }
}
