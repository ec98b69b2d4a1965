import {address, element, fill} from './dom.js';
import {onChange, throttled} from './live.js';
import {foldersAbove, nameOf, visibleLevel} from './rights.js';
import {hasInvisible, shownName} from './text.js';

const ITEMS_STEP = 200;

/**
 * The tree that the slashes in keys make. Only open folders are read, and only their first items, so that
 * it does not matter how much there is. Arrow keys walk through it, as ARIA's pattern for trees has it.
 */
export class Tree {
  /** How many items each open folder shows, by its prefix. */
  #open = new Map([['', ITEMS_STEP]]);
  /** What was read of open folders, and has not changed since. */
  #levels = new Map();
  #root;
  #selected;
  #scrolledTo;
  #refresh = throttled(() => this.#render());
  #renderings = 0;

  constructor(root) {
    this.#root = root;
    root.addEventListener('keydown', event => this.#walk(event));
    root.addEventListener('click', ({target, offsetX}) => target !== root
      && this.#choose(target.closest('[role=treeitem]'), offsetX < parseFloat(getComputedStyle(target).paddingLeft)));
    onChange(key => {
      [...this.#levels.keys()].filter(prefix => key === undefined || key.startsWith(prefix))
        .forEach(prefix => this.#levels.delete(prefix));
      this.#refresh();
    });
  }

  /** Marks the key or folder that the page shows, and opens the folders above it. */
  reveal(kind, name) {
    this.#selected = address(kind, name);
    foldersAbove(name).filter(prefix => !this.#open.has(prefix)).forEach(prefix => this.#open.set(prefix, ITEMS_STEP));
    this.#render();
  }

  /** The visible rows of a folder and of the open ones in it. */
  async #rows(prefix, level) {
    if (!this.#levels.has(prefix)) {
      this.#levels.set(prefix, visibleLevel(prefix, this.#open.get(prefix)).catch(failure => ({scopes: [], failure})));
    }
    const {scopes, more, failure} = await this.#levels.get(prefix);
    const rows = await Promise.all(scopes.filter(scope => !scope.keyBase64).map(async (scope, at) => {
      const name = nameOf(scope);
      const kind = scope.key === undefined ? 'folder' : 'key';
      const row = {kind, name, level, text: name.slice(prefix.length) || name, position: at + 1, total: more ? -1 : scopes.length};
      return kind === 'folder' && this.#open.has(name) ? [row, ...await this.#rows(name, level + 1)] : [row];
    }));
    if (more || rows.length === 0) {
      rows.push([{kind: 'more', name: prefix, level, text: failure?.message ?? (more ? 'more …' : 'no keys')}]);
    }
    return rows.flat();
  }

  /** Items that stay are not made anew, so that focus and clicks outlast changes of the store. */
  async #render() {
    const rendering = ++this.#renderings;
    const rows = await this.#rows('', 1);
    if (rendering !== this.#renderings) {
      return;
    }
    const focusedAt = [...this.#root.children].indexOf(document.activeElement);
    const former = new Map([...this.#root.children].map(item => [item.address, item]));
    const items = rows.map(row => this.#item(row, former.get(address(row.kind, row.name))));
    items.forEach(item => former.delete(item.address));
    former.forEach(item => item.remove());
    let next = this.#root.firstChild;
    for (const item of items) {
      if (item === next) {
        next = next.nextSibling;
      } else {
        this.#root.insertBefore(item, next);
      }
    }
    const selected = items.find(item => item.address === this.#selected);
    if (focusedAt < 0) {
      this.#makeTabStop(selected ?? items[0]);
    } else if (!this.#root.contains(document.activeElement)) {
      this.#focus(items[focusedAt] ?? items.at(-1));
    }
    if (selected !== this.#scrolledTo) {
      selected?.scrollIntoView({block: 'nearest'});
      this.#scrolledTo = selected;
    }
  }

  #item(row, item = element('li', {role: 'treeitem', tabindex: '-1', class: row.kind})) {
    const own = address(row.kind, row.name);
    if (item.textContent !== row.text) {
      fill(item, hasInvisible(row.text) ? shownName(row.text) : row.text);
    }
    item.style.setProperty('--level', row.level);
    return Object.assign(item, {
      row, address: own, title: row.name, ariaLevel: row.level, ariaPosInSet: row.position, ariaSetSize: row.total,
      ariaSelected: own === this.#selected, ariaExpanded: row.kind === 'folder' ? this.#open.has(row.name) : null,
    });
  }

  /** Shows that many items of a folder; 0 closes it. */
  #show(prefix, wanted) {
    this.#levels.delete(prefix);
    if (wanted === 0) {
      this.#open.delete(prefix);
    } else {
      this.#open.set(prefix, wanted);
    }
    this.#render();
  }

  #choose(item, atArrow = false) {
    const {kind, name} = item.row;
    this.#focus(item);
    if (kind === 'more') {
      this.#show(name, this.#open.get(name) + ITEMS_STEP);
    } else if (kind === 'folder' && (atArrow || location.hash === item.address)) {
      this.#show(name, this.#open.has(name) ? 0 : ITEMS_STEP);
    } else {
      if (kind === 'folder' && !this.#open.has(name)) {
        this.#open.set(name, ITEMS_STEP);
      }
      location.hash = item.address;
    }
  }

  #makeTabStop(item) {
    this.#root.querySelector('[tabindex="0"]')?.setAttribute('tabindex', '-1');
    item.tabIndex = 0;
  }

  #focus(item) {
    if (item) {
      this.#makeTabStop(item);
      item.focus();
    }
  }

  #walk(event) {
    const item = event.target;
    const items = [...this.#root.children];
    const steps = {
      ArrowDown: () => this.#focus(item.nextSibling),
      ArrowUp: () => this.#focus(item.previousSibling),
      Home: () => this.#focus(items[0]),
      End: () => this.#focus(items.at(-1)),
      ArrowRight: () => (item.ariaExpanded === 'false' ? this.#show(item.row.name, ITEMS_STEP)
        : item.ariaExpanded && this.#focus(item.nextSibling)),
      ArrowLeft: () => (item.ariaExpanded === 'true' ? this.#show(item.row.name, 0)
        : this.#focus(items.slice(0, items.indexOf(item)).findLast(other => other.row.level < item.row.level))),
      Enter: () => this.#choose(item),
      ' ': () => this.#choose(item),
    };
    if (steps[event.key] && !event.altKey && !event.metaKey) {
      event.preventDefault();
      steps[event.key]();
    }
  }
}
