// The member's HTTP API, and signing in to it.
import {ask, button, element, field, fill, input, note, problem, say} from './dom.js';
import {explained} from './errors.js';
import * as session from './session.js';
import * as sso from './sso.js';

/** The JSON gateway follows etcd's protocol, in which these fixed texts identify the errors. The REST API has a `type` instead. */
const GATEWAY_ERRORS = new Map([
  ['etcdserver: revision of auth store is old', 'auth-revision-old'],
  ['etcdserver: user name is empty', 'user-name-is-empty'],
  ['etcdserver: authentication failed, invalid user ID or password', 'authentication-failed'],
  ['etcdserver: permission denied', 'permission-denied'],
  ['etcdserver: mvcc: required revision has been compacted', 'compacted'],
]);

/** By type, the titles of the errors whose protocol text is not meant for people. */
const TITLES = {
  'permission-denied': 'Permission denied',
  'authentication-failed': 'Authentication failed: the user name or the password is wrong.',
  compacted: 'The revision is no longer available',
};

/** What the member answered instead of what was asked for; `status` is HTTP's, and `type` names the problem, such as compacted. */
class Refusal extends Error {
  constructor(status, body) {
    const type = body.reason ?? body.type?.split(':').at(-1) ?? GATEWAY_ERRORS.get(body.message);
    const parts = [TITLES[type] ?? body.title ?? body.message, body.detail !== body.title && body.detail];
    super(parts.filter(Boolean).map(explained).join(': ') || `The request failed with HTTP status ${status}.`);
    this.status = status;
    this.problem = body;
    this.type = type;
    this.isPassing = status === 429 || status >= 500 || this.type === 'auth-revision-old';
  }
}

/** Whether a write may have been applied although its request failed. */
export const isUnconfirmed = ({status}) => !(status < 500 || status === 501 || status === 507);

/** The path at which a reverse proxy serves this member; empty without one. */
const PREFIX = new URL('..', import.meta.url).pathname.slice(0, -1);
// Clusters behind one proxy share the origin's storage.
const TOKEN = `holdfast-token${PREFIX}`;
const KEYS_MAX = 10_000;
const WARNING_MILLIS = 20_000;
const READ_MILLIS = 30_000;
const WRITE_MILLIS = 120_000;
const SIGN_OUT_MILLIS = 10_000;

/** Resolves once the whole response has arrived, or with `isStream` its headers. */
async function receive(path, {isStream, ...options}) {
  // no-store: values must not stay in the browser's cache on disk.
  const answer = await fetch(location.origin + PREFIX + path, {...options, cache: 'no-store'});
  return (isStream && answer.ok) || answer.status === 204 ? answer : new Response(await answer.arrayBuffer(), answer);
}

async function send(path, options, token) {
  const headers = {'Holdfast-Masks': 'true', ...options.headers, ...(token && {Authorization: `Bearer ${token}`})};
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(), options.timeoutMillis ?? (options.method ? WRITE_MILLIS : READ_MILLIS));
  const signal = AbortSignal.any([timeout.signal, options.signal].filter(Boolean));
  const answer = await receive(path, {...options, headers, signal}).catch(() => {
    throw new Refusal(503, {title: timeout.signal.aborted ? 'The member did not respond in time.' : 'The member is unreachable.'});
  }).finally(() => clearTimeout(timer));
  if (!answer.ok) {
    const isJson = answer.headers.get('Content-Type')?.includes('json');
    throw new Refusal(answer.status, isJson ? await answer.json() : {title: (await answer.text()).slice(0, 200)});
  }
  return answer;
}

const posting = (message, headers) => ({method: 'POST', headers: {'Content-Type': 'application/json', ...headers}, body: JSON.stringify(message)});

/** One dialog, however many answers ask for it. Once it is cancelled, only the visitor opens it again. */
let signingIn;
let isAsking = false;

/** The part of the dialog that offers single sign-on, if the member does. */
function ssoOffer(settings) {
  if (!settings.client_id) {
    return undefined;
  }
  const failure = element('div');
  const begin = () => sso.begin().catch(cause => fill(failure, problem(cause.message)));
  return element('div', {class: 'sso'},
    sso.obstacle ? element('p', {class: 'notice warn'}, sso.obstacle) : button('Sign in with SSO', begin, {class: 'main'}),
    failure, note('Or use a password:'));
}

/** The token is stored only once its user is known, so that no request for the previous user can carry it. */
async function authenticate(name, password) {
  const {token} = await (await send('/v3/auth/authenticate', posting({name, password}))).json();
  const {user} = await (await send(route('rights'), {}, token)).json();
  sessionStorage.setItem(TOKEN, token);
  await session.claim(user);
}

/** Settles once the session has its new token; the change revokes the old one. */
let changingPassword;

export async function changePassword(name, currentPassword, newPassword) {
  const change = send(route('password'), posting({currentPassword, newPassword}), currentToken()).then(() => authenticate(name, newPassword));
  changingPassword = Promise.allSettled([change]);
  await change;
}

async function askToSignIn(reason) {
  const offer = await sso.loadSettings().then(ssoOffer, cause => problem(cause.message));
  const isDone = await ask('Sign in', 'Sign in', async data => {
    await authenticate(data.get('name'), data.get('password'));
    signingIn = undefined;
    window.dispatchEvent(new Event('signedin'));
  },
  reason, offer,
  field('User', input('name', {autocomplete: 'username', required: true})),
  field('Password', input('password', {type: 'password', autocomplete: 'current-password', required: true})));
  if (!isDone && session.isLocked()) {
    session.discard();
  }
  return isDone;
}

/**
 * Resolves with whether the visitor has signed in. The page behind the dialog stays only for the user whose it is.
 *
 * @param reason elements that say why
 */
export function signIn(...reason) {
  if (!isAsking) {
    isAsking = true;
    signingIn = askToSignIn(reason).finally(() => { isAsking = false; });
  }
  return signingIn;
}

/** Completes the sign-out or the single sign-on that has led to this page. */
export async function resume() {
  if (session.notice) {
    signIn(problem(session.notice));
  }
  const statusOf = token => send(route('rights'), {}, token).then(answer => answer.status, refusal => refusal.status);
  try {
    if (await sso.finish(statusOf)) {
      sessionStorage.removeItem(TOKEN);
    }
  } catch (failure) {
    if (isSignedIn()) {
      say(failure.message, 15_000);
    } else {
      signIn(problem(failure.message));
    }
  }
}

/** The member returns 401 for a token that has ended anyway. */
const revoke = token => send(route('sign-out'), {method: 'POST', keepalive: true, timeoutMillis: SIGN_OUT_MILLIS}, token)
  .catch(refusal => refusal.status === 401 || Promise.reject(refusal));

/** Forgets and revokes the tab's tokens. Resolves with the address that ends the session at the identity provider, if there is one. */
async function endSession() {
  session.clear();
  const tokens = [sessionStorage.getItem(TOKEN), ...sso.validTokens()].filter(Boolean);
  sessionStorage.removeItem(TOKEN);
  const logout = sso.end();
  await Promise.all(tokens.map(revoke)).catch(failure =>
    session.leaveNotice(`You are signed out of this tab, but your token may stay valid until it expires. ${failure.message}`));
  return logout;
}

/** Tells the browser's other tabs who has signed out. */
const tabs = new BroadcastChannel(`holdfast-sign-out${PREFIX}`);
tabs.addEventListener('message', ({data: user}) => user && user === session.currentOwner() && endSession().then(() => location.reload()));

export async function signOut() {
  tabs.postMessage(session.currentOwner());
  const logout = await endSession();
  if (logout) {
    location.assign(logout);
  } else {
    location.reload();
  }
}

// The browser's Back button can restore a page from before another user signed in.
let tokenAtLeaving;
window.addEventListener('pagehide', () => { tokenAtLeaving = currentToken(); });
window.addEventListener('pageshow', ({persisted}) => persisted && currentToken() !== tokenAtLeaving && session.discard());

const currentToken = () => sso.token() ?? sessionStorage.getItem(TOKEN);
export const hasPassword = () => !sso.token() && sessionStorage.getItem(TOKEN) !== null;
export const isSignedIn = () => currentToken() !== null;

/** Resolves with undefined if the member wants another token. */
const attempt = (path, options, token) => send(path, options, token).catch(refusal => {
  // A signed token from before a change of the password is "old".
  const isOld = path.endsWith('/rights') && refusal.type === 'auth-revision-old';
  // The JSON gateway takes no client certificate, and answers a missing token with 400.
  if (refusal.status !== 401 && !isOld && refusal.type !== 'user-name-is-empty') {
    throw refusal;
  }
});

/** Resolves with whether the visitor has signed in again after the member rejected a token, or the lack of one. */
function signInAgain(token) {
  const cause = sso.token() && problem(sso.renewalFailure() ?? sso.REJECTED);
  if (hasPassword()) {
    // A member forgets a token at its restart, while the others still accept it.
    revoke(token).catch(failure => console.warn('The expired token may not have been revoked.', failure));
  }
  sessionStorage.removeItem(TOKEN);
  sso.forget();
  const hint = token && session.lock() && ` Sign in as ${session.currentOwner()} to keep any unsaved edits. Otherwise they are discarded.`;
  return signingIn ?? signIn(token && note('Your session has expired.', hint), cause);
}

async function request(path, options = {}) {
  // Without a token, the member would take the owner of a locked page for a guest.
  if (session.isLocked()) {
    await signingIn;
  }
  await sso.keepFresh();
  await session.unlessCleared();
  let token = currentToken();
  let answer = await attempt(path, options, token);
  if (!answer && sso.token()) {
    if (sso.token() === token) {
      await sso.renew();
    }
    if (currentToken() !== token) {
      token = currentToken();
      answer = await attempt(path, options, token);
    }
  }
  if (!answer) {
    await changingPassword;
  }
  await session.unlessCleared();
  if (answer) {
    return answer;
  }
  // Another request may have led to signing in while this one was under way.
  const hasToken = (isSignedIn() && currentToken() !== token) || await signInAgain(token);
  await session.unlessCleared();
  if (!hasToken) {
    throw new Refusal(401, {title: 'Sign in to continue.'});
  }
  return send(path, options, currentToken());
}

function route(name, parameters = {}) {
  const query = String(new URLSearchParams(Object.entries(parameters).filter(([, value]) => value !== undefined)));
  return `/api/v1/${name}${query && '?'}${query}`;
}

const json = async (path, options) => (await request(path, options)).json();

/** The warning in a response's header, with its escapes decoded; undefined if there is none. */
export const warningOf = answer =>
  answer.headers.get('Holdfast-Note')?.replace(/\\u([\da-f]{4})/g, (escape, code) => String.fromCharCode(Number.parseInt(code, 16)));

/** Shows the warning that the member has sent with a successful response, if any. Returns the response. */
function showWarning(answer) {
  const warning = warningOf(answer);
  if (warning) {
    // The warnings about a write have no subject.
    const subject = /^(accepted|not checked)/.test(warning) ? 'the change was ' : '';
    say(`Warning: ${subject}${warning}${warning.endsWith('.') ? '' : '.'}`, WARNING_MILLIS);
  }
  return answer;
}

export const get = (name, parameters, signal) => json(route(name, parameters), {signal});
export const post = async (name, message, headers, signal) => showWarning(await request(route(name), {...posting(message, headers), signal})).json();
export const change = (method, name, parameters, headers) => request(route(name, parameters), {method, headers}).then(showWarning);
export const check = changes => post('check', changes);
export const messageHeader = text => (text.trim() ? {'Holdfast-Message': encodeURIComponent(text.trim().toWellFormed())} : {});
export const parse = (parameters, file) => json(route('parse', parameters), {method: 'POST', body: file});
export const exported = parameters => request(route('export', parameters));
export const events = async (scope, signal) => (await request(route('watch', scope), {signal, isStream: true})).body;

/** A call of etcd's, as JSON. */
export const call = (path, message = {}) => json(`/v3/${path}`, posting(message));

/** A key as listings tell it, now or at a revision; undefined if there is none. */
export async function read(key, revision) {
  if (key === '.' || key === '..') {
    // Browsers take these for steps in the path, however they are escaped.
    return (await get('keys', {prefix: key, limit: 1, values: true, revision})).keys.find(entry => entry.key === key);
  }
  try {
    const answer = await request(route(`keys/${encodeURIComponent(key)}`, {revision}));
    return {
      key,
      ...valueOf(new Uint8Array(await answer.arrayBuffer())),
      contentType: answer.headers.get('Content-Type'),
      modRevision: Number(answer.headers.get('Holdfast-Mod-Revision')),
      version: Number(answer.headers.get('Holdfast-Version')),
      lease: answer.headers.get('Holdfast-Lease') ?? undefined,
    };
  } catch (refusal) {
    if (refusal.status === 404) {
      return undefined;
    }
    throw refusal;
  }
}

function valueOf(bytes) {
  try {
    return {value: new TextDecoder('utf-8', {fatal: true, ignoreBOM: true}).decode(bytes)};
  } catch {
    return {valueBase64: btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''))};
  }
}

/** All that a scope, {key} or {prefix}, holds now or at a revision: a Map by key. */
export async function readAll({key, prefix}, revision) {
  if (key !== undefined) {
    const entry = await read(key, revision);
    return new Map(entry && [[key, entry]]);
  }
  const all = new Map();
  for (let next = route('keys', {prefix, revision, values: true, limit: 1000}); next;) {
    const page = await json(next);
    page.keys.forEach(entry => all.set(entry.key, entry));
    next = page.next;
    if (all.has(undefined)) {
      throw new Error(`A key under “${prefix}” has a name that is not valid UTF-8. Use the command line.`);
    }
    if (all.size > KEYS_MAX) {
      throw new Error(`“${prefix}” contains more than 10,000 keys. Choose a smaller folder, or use the command line.`);
    }
  }
  return all;
}

/** The first `wanted` folders and keys of one level, as scopes, and whether it has more. */
export async function level(prefix, wanted, values) {
  const scopes = [];
  let after;
  do {
    const part = await get('folders', {prefix, after, values, limit: Math.min(1000, wanted - scopes.length)});
    scopes.push(...part.folders.map(folder => ({prefix: folder})), ...part.keys);
    after = part.after;
  } while (after && scopes.length < wanted);
  return {scopes, more: after !== undefined};
}
