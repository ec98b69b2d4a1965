import * as api from './api.js';
import {element, say} from './dom.js';

/**
 * The tree that the slashes in keys make. Only what is open is asked for, so that it does not matter
 * how much there is. Arrow keys walk through it, as ARIA's pattern for trees has it.
 */
export class Tree {
  constructor(root, open) {
    this.root = root;
    this.open = open;
    root.addEventListener('keydown', event => this.#walk(event));
    root.addEventListener('click', event => {
      const item = event.target.closest('[role=treeitem]');
      if (item) {
        this.#choose(item);
      }
    });
  }

  /** Shows the first level, or the prefixes that this visitor may read. */
  async show(prefixes = ['']) {
    this.prefixes = prefixes;
    this.root.replaceChildren();
    if (prefixes.length === 1 && prefixes[0] === '') {
      await this.#fill(this.root, '');
    } else {
      this.root.append(...prefixes.map(prefix => this.#item(prefix, prefix, true)));
    }
    this.root.querySelector('[role=treeitem]')?.setAttribute('tabindex', '0');
  }

  #item(name, path, isFolder) {
    // Without a label, what lies in a folder would be a part of its name.
    const item = element('li',
      {role: 'treeitem', tabindex: '-1', 'aria-label': name, 'aria-expanded': isFolder && 'false'},
      element('span', {}, name));
    item.path = path;
    return item;
  }

  async #fill(list, prefix, after) {
    const level = await api.folders(prefix, after);
    const entries = [
      ...level.folders.map(path => ({path, isFolder: true})),
      ...level.keys.filter(entry => entry.key !== undefined).map(entry => ({path: entry.key, isFolder: false})),
    ].sort((one, other) => (one.path < other.path ? -1 : 1));
    list.append(...entries.map(({path, isFolder}) => this.#item(path.slice(prefix.length) || path, path, isFolder)));
    if (level.after) {
      const more = this.#item('more …', '', false);
      more.more = async () => {
        more.remove();
        await this.#fill(list, prefix, level.after);
      };
      list.append(more);
    }
    if (!list.firstChild) {
      list.append(element('li', {role: 'none', class: 'quiet'}, 'No keys.'));
    }
  }

  async #choose(item) {
    this.#focus(item);
    try {
      if (item.more) {
        await item.more();
      } else if (item.getAttribute('aria-expanded') === 'true') {
        this.#close(item);
      } else if (item.getAttribute('aria-expanded') === 'false') {
        await this.#expand(item);
      } else {
        this.open(item.path);
      }
    } catch (failure) {
      say(failure.message);
    }
  }

  async #expand(item) {
    item.setAttribute('aria-expanded', 'true');
    const list = element('ul', {role: 'group'});
    await this.#fill(list, item.path);
    if (item.getAttribute('aria-expanded') === 'true') {
      item.querySelector(':scope > ul')?.remove();
      item.append(list);
    }
  }

  #close(item) {
    item.setAttribute('aria-expanded', 'false');
    item.querySelector(':scope > ul')?.remove();
  }

  #focus(item) {
    this.root.querySelectorAll('[tabindex="0"]').forEach(other => other.setAttribute('tabindex', '-1'));
    item.setAttribute('tabindex', '0');
    item.focus();
  }

  /** Marks the key that is shown. */
  mark(key) {
    this.root.querySelectorAll('[aria-selected]').forEach(item => item.removeAttribute('aria-selected'));
    const shown = [...this.root.querySelectorAll('[role=treeitem]')].find(item => item.path === key && !item.more);
    shown?.setAttribute('aria-selected', 'true');
  }

  /** Reads the folder again that a key has come to, or gone from, if it is open. */
  async changed(key) {
    const folder = key.slice(0, key.lastIndexOf('/', key.length - 2) + 1);
    const items = [...this.root.querySelectorAll('[role=treeitem]')];
    const known = items.some(item => item.path === key);
    const parent = items.find(item => item.path === folder && item.getAttribute('aria-expanded') === 'true');
    const exists = known && (await api.read(key)) !== undefined;
    if (known && exists) {
      return;
    }
    if (parent) {
      await this.#expand(parent);
    } else if (folder === '' || !items.some(item => item.path !== '' && key.startsWith(item.path))) {
      const open = items.filter(item => item.getAttribute('aria-expanded') === 'true').map(item => item.path);
      await this.show(this.prefixes);
      for (const path of open) {
        const item = [...this.root.querySelectorAll('[role=treeitem]')].find(other => other.path === path);
        if (item) {
          await this.#expand(item);
        }
      }
    }
  }

  #walk(event) {
    const items = [...this.root.querySelectorAll('[role=treeitem]')];
    const at = items.indexOf(document.activeElement);
    if (at < 0) {
      return;
    }
    const item = items[at];
    const expanded = item.getAttribute('aria-expanded');
    const steps = {
      ArrowDown: () => this.#focus(items[Math.min(at + 1, items.length - 1)]),
      ArrowUp: () => this.#focus(items[Math.max(at - 1, 0)]),
      Home: () => this.#focus(items[0]),
      End: () => this.#focus(items[items.length - 1]),
      ArrowRight: () => (expanded === 'false' ? this.#choose(item) : expanded && this.#focus(items[at + 1] ?? item)),
      ArrowLeft: () => (expanded === 'true' ? this.#close(item)
        : this.#focus(item.parentElement.closest('[role=treeitem]') ?? item)),
      Enter: () => this.#choose(item),
      ' ': () => this.#choose(item),
    };
    if (steps[event.key]) {
      event.preventDefault();
      steps[event.key]();
    }
  }
}
