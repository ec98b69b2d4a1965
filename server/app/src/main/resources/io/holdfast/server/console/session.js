// Whose state the tab holds. What was loaded or typed for one user is never shown to another, nor sent in their name.

// Clusters behind one proxy share the origin's storage.
const PATH = new URL('.', import.meta.url).pathname;
const OWNER = `holdfast-owner${PATH}`;
const NOTICE = `holdfast-notice${PATH}`;

/**
 * Removes an item from the tab's storage, and returns it.
 *
 * @param {string} name
 */
function take(name) {
  const text = sessionStorage.getItem(name) ?? undefined;
  sessionStorage.removeItem(name);
  return text;
}

/** Empty for an anonymous user, and undefined until the member has named one. */
let owner = take(OWNER);
let isCleared = false;

/** What the tab's previous page has left to tell. */
export const notice = take(NOTICE);
export const leaveNotice = (/** @type {string} */ text) => sessionStorage.setItem(NOTICE, text);

export const currentOwner = () => owner;
export const isLocked = () => document.body.classList.contains('locked');

/** Hides a user's state until the next `claim`. */
export const lock = () => document.body.classList.toggle('locked', isCleared || Boolean(owner));

/** Never settles once the state is cleared, so that nothing that was under way goes on. */
export const unlessCleared = () => (isCleared ? new Promise(() => {}) : Promise.resolve());

/** Removes all that is shown or stored, except the tokens. The caller must then leave the page, which frees the rest. */
export function clear() {
  isCleared = true;
  lock();
  document.querySelectorAll('dialog').forEach(box => box.remove());
  document.querySelectorAll('#page, #tree, #message').forEach(part => part.replaceChildren());
  document.querySelectorAll('form').forEach(form => form.reset());
  Object.keys(sessionStorage).filter(name => name.slice(name.indexOf('/')) === PATH && !name.startsWith('holdfast-sso'))
    .forEach(name => sessionStorage.removeItem(name));
  // The address may name a key, or what was searched for.
  if (owner !== '') {
    history.replaceState(null, '', '#/applications');
  }
}

export function discard() {
  clear();
  location.reload();
}

/**
 * Tells whom the member takes the visitor for, and discards the state if it is another's.
 *
 * @param {string} [user] absent for an anonymous user
 */
export function claim(user = '') {
  if (owner !== undefined && owner !== user) {
    discard();
  } else if (!isCleared) {
    owner = user;
    document.body.classList.remove('locked');
  }
  return unlessCleared();
}

/** Whether the browser would ask before it leaves the page. */
export const hasUnsavedEdits = () => !window.dispatchEvent(new Event('beforeunload', {cancelable: true}));

// Nobody is asked whether to keep another user's edits.
window.addEventListener('beforeunload', event => isCleared && event.stopImmediatePropagation(), {capture: true});
// Unsaved edits wait in the tab's storage while it is at the identity provider.
window.addEventListener('leavingtosignin', () => owner && sessionStorage.setItem(OWNER, owner));
window.addEventListener('pageshow', ({persisted}) => persisted && (isCleared ? location.reload() : sessionStorage.removeItem(OWNER)));
lock();
