// The member's HTTP API, and signing in to it.
import {ask, button, element, field, fill, input, note, problem, say} from './dom.js';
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
    super(parts.filter(Boolean).join(': ') || `The request failed with HTTP status ${status}.`);
    this.status = status;
    this.problem = body;
    this.type = type;
    this.isPassing = status === 429 || status >= 500 || this.type === 'auth-revision-old';
  }
}

/** The path at which a reverse proxy serves this member; empty without one. */
const PREFIX = new URL('..', import.meta.url).pathname.slice(0, -1);
// Clusters behind one proxy share the origin's storage.
const TOKEN = `holdfast-token${PREFIX}`;
const KEYS_MAX = 10_000;
const WARNING_MILLIS = 20_000;

async function send(path, options, token) {
  const headers = {'Holdfast-Masks': 'true', ...options.headers, ...(token && {Authorization: `Bearer ${token}`})};
  // no-store: values must not stay in the browser's cache on disk.
  const answer = await fetch(location.origin + PREFIX + path, {...options, headers, cache: 'no-store'}).catch(() => {
    throw new Refusal(503, {title: 'The member is unreachable.'});
  });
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

async function authenticate(name, password) {
  const answer = await send('/v3/auth/authenticate', posting({name, password}));
  sessionStorage.setItem(TOKEN, (await answer.json()).token);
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
  return ask('Sign in', 'Sign in', async data => {
    await authenticate(data.get('name'), data.get('password'));
    signingIn = undefined;
    window.dispatchEvent(new Event('signedin'));
  },
  reason, offer,
  field('User', input('name', {autocomplete: 'username', required: true})),
  field('Password', input('password', {type: 'password', autocomplete: 'current-password', required: true})));
}

/**
 * Resolves with whether the visitor has signed in. The page behind the dialog stays as it is.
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

/** Completes a single sign-on that has led back to this page. */
export async function finishSso() {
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

/** Returns the address that ends the session at the identity provider, if there is one. */
export function signOut() {
  sessionStorage.removeItem(TOKEN);
  return sso.end();
}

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

async function request(path, options = {}) {
  await sso.keepFresh();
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
  if (answer) {
    return answer;
  }
  await changingPassword;
  // Another request may have led to signing in while this one was under way.
  if (!isSignedIn() || currentToken() === token) {
    const cause = sso.token() && problem(sso.renewalFailure() ?? sso.REJECTED);
    sessionStorage.removeItem(TOKEN);
    sso.forget();
    if (!await (signingIn ?? signIn(token && note('Your session has expired. Sign in again; unsaved edits are kept.'), cause))) {
      throw new Refusal(401, {title: 'Sign in to continue.'});
    }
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
export const events = async (scope, signal) => (await request(route('watch', scope), {signal})).body;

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
