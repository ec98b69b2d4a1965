// The frame around all pages, and which page an address means.
import {activityPage} from './activity.js';
import * as api from './api.js';
import {APPLICATION_PAGES} from './application.js';
import {applicationsPage} from './applications.js';
import {auditPage} from './audit.js';
import {backupsPage} from './backups.js';
import {address, ask, element, fill, note, problem, say} from './dom.js';
import {editPage, newKeyPage} from './editor.js';
import {entryPage} from './entry.js';
import {folderHistoryPage, folderPage} from './folder.js';
import {inboxPage, readInbox} from './inbox.js';
import {leasesPage} from './leases.js';
import {NEVER, changed, every, load, onChange, setSnapshot, throttled, watch} from './live.js';
import {checkCluster, membersPage, showTrouble} from './members.js';
import {loadRights, rights} from './rights.js';
import {rolloutPage} from './rollout.js';
import {rolloutsPage} from './rollouts.js';
import {searchPage} from './search.js';
import {maskAll, revealSwitch} from './secrets.js';
import * as session from './session.js';
import * as sso from './sso.js';
import {readTenants, tenantsPage} from './tenants.js';
import {exportPage, importPage, promotePage} from './transfer.js';
import {Tree} from './tree.js';
import {usersPage} from './users.js';

const CHECK_MILLIS = 10_000;
const THEME = 'holdfast-theme';
const NO_ROLE = 'You are signed in, but none of your groups has a role.';

/**
 * `render(name, signal, filter)` gives a page's content; the signal says when the page is left. The filter follows a question mark.
 * A page that `isSnapshot` does not follow changes.
 */
const PAGES = new Map(Object.entries({
  folder: {render: folderPage, title: 'Keys', inTree: 'folder'},
  history: {render: folderHistoryPage, title: 'History', inTree: 'folder'},
  import: {render: importPage, title: 'Import', inTree: 'folder'},
  export: {render: exportPage, title: 'Export', inTree: 'folder'},
  promote: {render: promotePage, title: 'Promote', inTree: 'folder'},
  new: {render: newKeyPage, title: 'New key', inTree: 'folder'},
  key: {render: entryPage, title: 'Key', inTree: 'key'},
  edit: {render: editPage, title: 'Edit', inTree: 'key', isSnapshot: true},
  search: {render: searchPage, title: 'Search', isSnapshot: true},
  applications: {render: applicationsPage, title: 'Applications', section: 'applications'},
  ...APPLICATION_PAGES,
  activity: {render: activityPage, title: 'Activity', section: 'activity'},
  inbox: {render: inboxPage, title: 'Inbox', section: 'inbox'},
  rollouts: {render: rolloutsPage, title: 'Rollouts', section: 'rollouts'},
  rollout: {render: rolloutPage, title: 'Rollout', section: 'rollouts'},
  leases: {render: leasesPage, title: 'Leases', section: 'leases'},
  audit: {render: auditPage, title: 'Audit log', section: 'audit', isSnapshot: true},
  backups: {render: backupsPage, title: 'Backups', section: 'backups'},
  members: {render: membersPage, title: 'Members', section: 'members'},
  tenants: {render: tenantsPage, title: 'Tenants', section: 'tenants'},
  users: {render: usersPage, title: 'Access', section: 'users'},
}));

const byId = id => document.getElementById(id);
const main = byId('page');
const tree = new Tree(byId('tree'));
let showing;

/** Loads the page that the address names. `onShown` follows its first content or failure. */
function show(onShown) {
  showing?.abort();
  showing = new AbortController();
  const [route, filter = ''] = location.hash.split('?');
  const [, kind = 'applications', ...path] = route.split('/');
  const {render, title, inTree, isSnapshot = false, section = 'keys'} = PAGES.get(kind) ?? PAGES.get('folder');
  byId('keys').hidden = section !== 'keys';
  for (const link of byId('sections').children) {
    link.ariaCurrent = link.dataset.section === section ? 'true' : null;
  }
  byId('sections').querySelector('[aria-current]')?.scrollIntoView({block: 'nearest', inline: 'nearest'});
  setSnapshot(isSnapshot);
  let next = onShown;
  const display = content => {
    fill(main, revealSwitch(), content);
    main.querySelector('.tabs [aria-current]')?.scrollIntoView({block: 'nearest', inline: 'nearest'});
    next?.();
    next = undefined;
  };
  load(showing.signal, {
    read(signal) {
      const name = decodeURIComponent(path.join('/'));
      document.title = [name, title, 'Holdfast'].filter(Boolean).join(' – ');
      tree.reveal(inTree, inTree ? name : '');
      return render(name, signal, decodeURIComponent(filter));
    },
    show: display,
    fail: failure => display([element('h1', {}, title), problem(failure.message)]),
    // Its parts refresh themselves.
    everyMillis: () => NEVER,
  });
}

function navigate() {
  document.querySelectorAll('dialog:not([aria-label="Sign in"])').forEach(box => box.close());
  maskAll();
  show(() => {
    main.scrollTop = 0;
    if (!byId('tree').contains(document.activeElement)) {
      (main.querySelector('[data-focus]') ?? main).focus();
    }
  });
}

/** Rights and the cluster's health are no keys, so no watch tells of them. */
async function readFrame(signal) {
  const hasNewRights = await loadRights();
  await session.claim(rights.user);
  showAccount();
  if (hasNewRights || !showing) {
    watch(rights.roots);
    changed();
    if (!main.querySelector('form')) {
      show();
    }
  }
  await checkCluster(signal);
}

function showFrameFailure(failure) {
  showAccount();
  const hasNoRole = sso.token() && failure.type === 'permission-denied';
  showTrouble(hasNoRole ? NO_ROLE : failure.message);
  if (hasNoRole && session.isLocked()) {
    // The member does not say who this is.
    session.discard();
  } else if (hasNoRole && !showing) {
    fill(main, element('h1', {}, 'No permissions'), note('Ask an administrator to check --oidc-group-roles. The server log lists your groups.'));
  }
}

/** The pages show why they cannot be read; until then, the header stays as it is. */
const showSections = throttled(() => Promise.allSettled([readInbox(), readTenants().then(tenants => { byId('tenants').hidden = tenants.length === 0 && !rights.root; })]));

function showAccount() {
  byId('inbox').hidden = !rights.usersOn || rights.user === undefined;
  byId('sections').querySelectorAll('[data-privilege]').forEach(link => { link.hidden = !rights.privileges.includes(link.dataset.privilege); });
  byId('tenants').hidden &&= !rights.root;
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
byId('account').addEventListener('click', async () => {
  if (!api.isSignedIn()) {
    api.signIn();
  } else if (!session.hasUnsavedEdits() || await ask('Sign out', 'Discard and sign out', async () => {}, note('You have unsaved edits. Signing out discards them.'))) {
    await api.signOut();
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
window.addEventListener('hashchange', navigate);
window.addEventListener('pageoutdated', () => show());
window.addEventListener('draftschanged', showSections);
// Why a button's action failed.
window.addEventListener('unhandledrejection', ({reason}) => say(reason.message, 15_000));

// Schemas and declarations decide what is masked.
onChange(key => /^holdfast\/schemas\/.*@(secret|application)\//.test(key) && changed());
showTheme();
await api.resume();

// It goes on after a denial, because a user without a role may be given one.
const frame = load(undefined, {read: readFrame, show: () => showSections(), fail: showFrameFailure, everyMillis: () => NEVER});
every(CHECK_MILLIS, frame.update);

function loadAll() {
  frame.update();
  changed();
}

window.addEventListener('signedin', loadAll);
document.addEventListener('visibilitychange', () => {
  watch(rights.roots);
  if (!document.hidden) {
    loadAll();
  }
});
