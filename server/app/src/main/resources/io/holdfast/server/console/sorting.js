// Tables that are sorted by a click on a column's heading.
import {button, element, table} from './dom.js';

const collator = new Intl.Collator('en', {numeric: true});
export const compare = (one, other) => (typeof one === 'number' && typeof other === 'number' ? one - other : collator.compare(one, other));

export class Sorting {
  #columns;
  #onChange;
  #by;
  #direction = 1;

  /** @param {Object<string, function>} columns by heading, what an item is sorted by; undefined comes last */
  constructor(columns, onChange) {
    this.#columns = columns;
    this.#onChange = onChange;
  }

  get isChosen() {
    return this.#by !== undefined;
  }

  sorted(items) {
    const valueOf = this.#columns[this.#by];
    return !valueOf ? items : items.map(item => [valueOf(item), item])
      .sort(([one], [other]) => (one === undefined || other === undefined ? (one === undefined) - (other === undefined)
        : this.#direction * compare(one, other)))
      .map(([, item]) => item);
  }

  heading(name) {
    const order = this.#direction > 0 ? 'ascending' : 'descending';
    return element('th', {scope: 'col', 'aria-sort': name === this.#by && order}, !this.#columns[name] ? name : button(name, () => {
      this.#direction = name === this.#by ? -this.#direction : 1;
      this.#by = name;
      this.#onChange();
    }, {class: 'sort', 'aria-label': `Sort by ${name}`}));
  }

  table(label, heads, items, row) {
    return table(label, heads, this.sorted(items).map(row), name => this.heading(name));
  }
}
