/**
 * Makes an element. Texts become text, whatever they hold: nothing here is ever read as HTML.
 *
 * @param {string} tag
 * @param {Object<string, *>} properties event handlers as onclick; else attributes, false for none
 * @param {...(Node|string|number|null|undefined|false)} children
 */
export function element(tag, properties = {}, ...children) {
  const made = document.createElement(tag);
  for (const [name, value] of Object.entries(properties)) {
    if (name.startsWith('on')) {
      made.addEventListener(name.slice(2), value);
    } else if (value !== false && value !== undefined && value !== null) {
      made.setAttribute(name, value === true ? '' : value);
    }
  }
  made.append(...children.filter(isThere));
  return made;
}

const isThere = child => child !== null && child !== undefined && child !== false;

/** Puts these in the place of what an element has. */
export function fill(place, ...children) {
  place.replaceChildren(...children.filter(isThere));
}

/** A list of names and what they stand for. */
export function facts(pairs) {
  return element('dl', {class: 'facts'},
    ...pairs.filter(([, value]) => value !== undefined && value !== '')
      .flatMap(([name, value]) => [element('dt', {}, name), element('dd', {}, value)]));
}

let clearing;

/** Says something for a while, to screen readers too. */
export function say(text) {
  const message = document.getElementById('message');
  message.textContent = text;
  clearTimeout(clearing);
  clearing = setTimeout(() => { message.textContent = ''; }, 8000);
}
