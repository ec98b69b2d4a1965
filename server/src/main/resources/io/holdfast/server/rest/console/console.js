import * as api from './api.js';
import {element, fill, say} from './dom.js';
import {create, showEntry} from './entry.js';
import {showMembers} from './members.js';
import {Tree} from './tree.js';

const page = document.getElementById('page');
const account = document.getElementById('account');
const dialog = document.getElementById('sign-in');
const live = document.getElementById('live');

const addressOf = key => `#/key/${encodeURIComponent(key)}`;

function goTo(key) {
  if (location.hash === addressOf(key)) {
    show();
  } else {
    location.hash = addressOf(key);
  }
}

const tree = new Tree(document.getElementById('tree'), goTo);

/** One dialog at a time, however many answers ask for it. */
let asking;

function askToSignIn(reason = 'This store wants to know who you are.') {
  asking ??= signIn(reason).finally(() => { asking = undefined; });
  return asking;
}

/** Asks until somebody has signed in, or does not want to. */
async function signIn(reason) {
  const {user, password} = dialog.querySelector('form').elements;
  for (let why = reason; why !== undefined;) {
    document.getElementById('sign-in-reason').textContent = why;
    dialog.returnValue = '';
    dialog.showModal();
    await new Promise(resolve => { dialog.addEventListener('close', resolve, {once: true}); });
    if (dialog.returnValue !== 'in') {
      throw new api.Refusal(401, {title: 'You have not signed in.'});
    }
    try {
      await api.signIn(user.value, password.value);
      why = undefined;
    } catch (refusal) {
      why = refusal.message;
    }
    password.value = '';
  }
  showAccount();
}

function showAccount() {
  account.hidden = false;
  account.textContent = api.user() ? `Sign out ${api.user()}` : 'Sign in';
}

async function show() {
  const [, kind, name] = location.hash.split('/');
  try {
    if (kind === 'key') {
      const key = decodeURIComponent(name);
      document.title = `${key} – Holdfast`;
      await showEntry(page, key, goTo);
      tree.mark(key);
    } else if (kind === 'members') {
      document.title = 'Members – Holdfast';
      await showMembers(page);
    } else if (kind === 'search') {
      await showFound(decodeURIComponent(name));
    } else {
      document.title = 'Holdfast';
      fill(page, element('h2', {}, 'Keys'),
        element('p', {}, 'Choose a key on the left, search for one above, or make a new one.'));
    }
  } catch (failure) {
    fill(page, element('p', {class: 'bad'}, failure.message));
  }
}

async function showFound(text) {
  document.title = `${text} – Holdfast`;
  const list = element('ul', {});
  const state = element('p', {class: 'quiet', role: 'status'}, 'Looking …');
  fill(page, element('h2', {}, `Keys and values with “${text}”`), state, list);
  let lookedAt = 0;
  let after;
  do {
    const part = await api.search(text, after);
    lookedAt += part.lookedAt;
    after = part.after;
    list.append(...part.keys.filter(entry => entry.key !== undefined).map(entry => element('li', {},
      element('a', {href: addressOf(entry.key), class: 'key'}, entry.key),
      element('span', {class: 'quiet'}, ` ${(entry.value ?? '').slice(0, 80)}`))));
    state.textContent = `${list.children.length} found in ${lookedAt} keys${after ? ' so far' : ''}`;
  } while (after && list.children.length < 500 && list.isConnected);
}

/** What somebody may read who may not read everything. */
async function readable() {
  const {roles = []} = await api.call('auth/user/get', {name: api.user()});
  const all = await Promise.all(roles.map(role => api.call('auth/role/get', {role})));
  return all.flatMap(role => role.perm ?? [])
    .filter(permission => permission.permType !== 'WRITE')
    .map(permission => new TextDecoder().decode(Uint8Array.from(atob(permission.key ?? ''), c => c.charCodeAt(0))));
}

async function start() {
  let prefixes = [''];
  try {
    await tree.show();
  } catch (refusal) {
    if (refusal.status !== 403) {
      throw refusal;
    }
    prefixes = await readable();
    await tree.show(prefixes);
  }
  showAccount();
  api.watch(prefixes[0] ?? '', ({key}) => {
    tree.changed(key).catch(failure => say(failure.message));
    if (location.hash === addressOf(key) && !page.querySelector('textarea')) {
      show();
    }
  }, connected => {
    live.textContent = connected ? 'live' : 'not connected: changes of others are not shown';
  });
  await show();
}

api.onSignInNeeded(askToSignIn);
account.addEventListener('click', async () => {
  if (api.user()) {
    api.signOut();
  } else {
    await askToSignIn('As whom?');
  }
  location.reload();
});
document.getElementById('new-key').addEventListener('click', () => create(page, goTo));
document.getElementById('search').addEventListener('submit', event => {
  event.preventDefault();
  const text = document.getElementById('text').value.trim();
  if (text) {
    location.hash = `#/search/${encodeURIComponent(text)}`;
  }
});
window.addEventListener('hashchange', () => {
  show();
  page.focus();
});
start().catch(failure => fill(page, element('p', {class: 'bad'}, failure.message)));
