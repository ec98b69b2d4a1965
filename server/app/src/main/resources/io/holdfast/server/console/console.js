// The frame around all pages, and which page an address means.
import {activityPage} from './activity.js';
import * as api from './api.js';
import {APPLICATION_PAGES} from './application.js';
import {applicationsPage} from './applications.js';
import {auditPage} from './audit.js';
import {backupsPage} from './backups.js';
import {address, element, fill, note, problem, say} from './dom.js';
import {editPage, newKeyPage} from './editor.js';
import {entryPage} from './entry.js';
import {folderHistoryPage, folderPage} from './folder.js';
import {inboxPage, readInbox} from './inbox.js';
import {leasesPage} from './leases.js';
import {changed, every, onChange, throttled, watch} from './live.js';
import {checkCluster, membersPage, showTrouble} from './members.js';
import {loadRights, rights} from './rights.js';
import {rolloutPage} from './rollout.js';
import {rolloutsPage} from './rollouts.js';
import {searchPage} from './search.js';
import {maskAll, revealSwitch} from './secrets.js';
import * as sso from './sso.js';
import {readTenants, tenantsPage} from './tenants.js';
import {exportPage, importPage, promotePage} from './transfer.js';
import {Tree} from './tree.js';
import {usersPage} from './users.js';

const CHECK_MILLIS = 10_000;
const THEME = 'holdfast-theme';
const NO_ROLE = 'You are signed in, but none of your groups has a role.';

/** `render(name, signal, filter)` gives a page's content; the signal says when the page is left. The filter follows a question mark. */
const PAGES = new Map(Object.entries({
  folder: {render: folderPage, title: 'Keys', inTree: 'folder'},
  history: {render: folderHistoryPage, title: 'History', inTree: 'folder'},
  import: {render: importPage, title: 'Import', inTree: 'folder'},
  export: {render: exportPage, title: 'Export', inTree: 'folder'},
  promote: {render: promotePage, title: 'Promote', inTree: 'folder'},
  new: {render: newKeyPage, title: 'New key', inTree: 'folder'},
  key: {render: entryPage, title: 'Key', inTree: 'key'},
  edit: {render: editPage, title: 'Edit', inTree: 'key'},
  search: {render: searchPage, title: 'Search'},
  applications: {render: applicationsPage, title: 'Applications', section: 'applications'},
  ...APPLICATION_PAGES,
  activity: {render: activityPage, title: 'Activity', section: 'activity'},
  inbox: {render: inboxPage, title: 'Inbox', section: 'inbox'},
  rollouts: {render: rolloutsPage, title: 'Rollouts', section: 'rollouts'},
  rollout: {render: rolloutPage, title: 'Rollout', section: 'rollouts'},
  leases: {render: leasesPage, title: 'Leases', section: 'leases'},
  audit: {render: auditPage, title: 'Audit log', section: 'audit'},
  backups: {render: backupsPage, title: 'Backups', section: 'backups'},
  members: {render: membersPage, title: 'Members', section: 'members'},
  tenants: {render: tenantsPage, title: 'Tenants', section: 'tenants'},
  users: {render: usersPage, title: 'Access', section: 'users'},
}));

const byId = id => document.getElementById(id);
const main = byId('page');
const tree = new Tree(byId('tree'));
let showing;

async function show() {
  showing?.abort();
  showing = new AbortController();
  const {signal} = showing;
  const [route, filter = ''] = location.hash.split('?');
  const [, kind = 'applications', ...path] = route.split('/');
  const {render, title, inTree, section = 'keys'} = PAGES.get(kind) ?? PAGES.get('folder');
  byId('keys').hidden = section !== 'keys';
  for (const link of byId('sections').children) {
    link.ariaCurrent = link.dataset.section === section ? 'true' : null;
  }
  byId('sections').querySelector('[aria-current]')?.scrollIntoView({block: 'nearest', inline: 'nearest'});
  let content;
  try {
    const name = decodeURIComponent(path.join('/'));
    document.title = [name, title, 'Holdfast'].filter(Boolean).join(' – ');
    tree.reveal(inTree, inTree ? name : '');
    content = await render(name, signal, decodeURIComponent(filter));
  } catch (failure) {
    content = [element('h1', {}, title), problem(failure.message)];
    if (failure.isPassing) {
      setTimeout(() => signal.aborted || show(), CHECK_MILLIS);
    }
  }
  if (!signal.aborted) {
    fill(main, revealSwitch(), content);
    main.querySelector('.tabs [aria-current]')?.scrollIntoView({block: 'nearest', inline: 'nearest'});
  }
}

async function navigate() {
  document.querySelectorAll('dialog:not([aria-label="Sign in"])').forEach(box => box.close());
  maskAll();
  await show();
  main.scrollTop = 0;
  if (!byId('tree').contains(document.activeElement)) {
    (main.querySelector('[data-focus]') ?? main).focus();
  }
}

/** Rights and the cluster's health are no keys, so no watch tells of them. */
const check = throttled(async () => {
  try {
    const hasNewRights = await loadRights();
    if (hasNewRights || !showing) {
      showAccount();
      watch(rights.roots);
      changed();
      if (!main.querySelector('form')) {
        await show();
      }
    }
    showAccount();
    await checkCluster();
    showSections();
  } catch (failure) {
    showAccount();
    const hasNoRole = sso.token() && failure.type === 'permission-denied';
    showTrouble(hasNoRole ? NO_ROLE : failure.message);
    if (hasNoRole && !showing) {
      fill(main, element('h1', {}, 'No permissions'), note('Ask an administrator to check --oidc-group-roles. The server log lists your groups.'));
    }
  }
});

/** The pages show why they cannot be read; until then, the header stays as it is. */
const showSections = throttled(() => Promise.allSettled([readInbox(), readTenants().then(tenants => { byId('tenants').hidden = tenants.length === 0; })]));

function showAccount() {
  byId('inbox').hidden = !rights.usersOn || rights.user === undefined;
  byId('sections').querySelectorAll('[data-privilege]').forEach(link => { link.hidden = !rights.privileges.includes(link.dataset.privilege); });
  byId('account').hidden = !rights.usersOn;
  const signIn = rights.byCertificate ? `Sign in (now ${rights.user}, by certificate)` : 'Sign in';
  fill(byId('account'), api.isSignedIn() ? `Sign out ${rights.user ?? ''}` : signIn);
}

function showTheme() {
  const chosen = localStorage.getItem(THEME);
  document.documentElement.style.colorScheme = chosen ?? '';
  byId('theme').ariaPressed = chosen ? chosen === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
}

byId('theme').addEventListener('click', () => {
  localStorage.setItem(THEME, byId('theme').ariaPressed === 'true' ? 'light' : 'dark');
  showTheme();
});
byId('account').addEventListener('click', () => {
  if (api.isSignedIn()) {
    const logout = api.signOut();
    history.replaceState(null, '', '#/applications');
    if (logout) {
      location.assign(logout);
    } else {
      location.reload();
    }
  } else {
    api.signIn();
  }
});
byId('skip').addEventListener('click', event => {
  event.preventDefault();
  main.focus();
});
byId('search').addEventListener('submit', event => {
  event.preventDefault();
  const text = byId('text').value.trim();
  if (location.hash === address('search', text)) {
    navigate();
  } else if (text) {
    location.hash = address('search', text);
  }
});
document.addEventListener('keydown', event => {
  if (event.key === '/' && !event.target.closest('input, textarea, select, dialog, .code')) {
    event.preventDefault();
    byId('text').select();
    byId('text').focus();
  }
});
document.addEventListener('visibilitychange', () => watch(rights.roots));
window.addEventListener('signedin', () => {
  check();
  changed();
});
window.addEventListener('hashchange', navigate);
window.addEventListener('draftschanged', showSections);
// After signing out at the identity provider, Back must not bring back what was shown.
window.addEventListener('pageshow', ({persisted}) => persisted && rights.user && !api.isSignedIn() && location.reload());
// Why a button's action failed.
window.addEventListener('unhandledrejection', ({reason}) => say(reason.message, 15_000));

// Schemas and declarations decide what is masked.
onChange(key => /^holdfast\/schemas\/.*@(secret|application)\//.test(key) && changed());
showTheme();
await api.finishSso();
every(CHECK_MILLIS, check);
check();
