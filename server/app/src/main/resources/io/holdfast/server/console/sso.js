// Single sign-on: OpenID Connect's authorization code flow with PKCE, as a public client. All state is in the tab.

/** The redirect URI. Providers compare it exactly, so the page to return to is kept in the tab. */
const HOME = new URL('.', import.meta.url);
// Clusters behind one proxy share the origin's storage.
const ATTEMPT = `holdfast-sso-attempt${HOME.pathname}`;
const SESSION = `holdfast-sso${HOME.pathname}`;
const TIMEOUT_MILLIS = 15_000;
const RETRY_MILLIS = 10_000;

/** How long members accept a token after its expiry. */
const SKEW_MILLIS = 60_000;

/** The part of a token's lifetime after which it is renewed. */
const RENEW_AFTER = 0.75;

export const REJECTED = 'The member rejected the identity provider’s token. The server log has the reason: search it for “rejected an OIDC token”.';

const load = name => JSON.parse(sessionStorage.getItem(name));
const save = (name, value) => sessionStorage.setItem(name, JSON.stringify(value));

/** A failure that trying again will not fix. */
class Denial extends Error {}

const denial = ({error, error_description: description}) =>
  new Denial(`The identity provider reported: ${description ? `${description} (${error})` : error}`);

/** Resolves with the member's settings; they have no `client_id` unless single sign-on is enabled. */
export async function loadSettings() {
  const response = await fetch(new URL('sso.json', HOME)).catch(() => {
    throw new Error('The member is unreachable.');
  });
  if (!response.ok) {
    throw new Error(`The member returned HTTP status ${response.status} for its single sign-on settings.`);
  }
  return response.json();
}

async function usableSettings() {
  const settings = await loadSettings();
  if (!settings.client_id) {
    throw new Error('This member was started without --oidc-console-client-id.');
  }
  if (!settings.authorization_endpoint || !settings.token_endpoint) {
    throw new Error(`The member cannot reach ${settings.issuer}, or found no HTTPS authorization and token endpoints there. `
      + 'Check the server log, and try again.');
  }
  return settings;
}

/** Why this browser cannot sign in; undefined if it can. */
export const obstacle = crypto.subtle ? undefined
  : 'Single sign-on requires HTTPS, because browsers disable Web Crypto on plain HTTP. Open the console over HTTPS or on localhost.';

const base64Url = bytes => btoa(String.fromCharCode(...bytes)).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
const random = () => base64Url(crypto.getRandomValues(new Uint8Array(32)));

/** A JWT's claims, unverified: members check signatures. An opaque token has none. */
function claimsOf(jwt) {
  try {
    const bytes = atob(jwt.split('.')[1].replaceAll('-', '+').replaceAll('_', '/'));
    return JSON.parse(new TextDecoder().decode(Uint8Array.from(bytes, byte => byte.charCodeAt(0)))) ?? {};
  } catch {
    return {};
  }
}

const isFor = (audience, claims) => [claims.aud].flat().includes(audience);

/** An endpoint may have a query of its own. */
function withQuery(endpoint, parameters) {
  const url = new URL(endpoint);
  Object.entries(parameters).forEach(([name, value]) => url.searchParams.set(name, value));
  return url;
}

/** Leaves for the provider's sign-in page. */
export async function begin() {
  const settings = await usableSettings();
  const attempt = {state: random(), nonce: random(), verifier: random(), page: location.hash};
  const challenge = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(attempt.verifier));
  save(ATTEMPT, attempt);
  window.dispatchEvent(new Event('leavingtosignin'));
  location.assign(withQuery(settings.authorization_endpoint, {
    response_type: 'code',
    client_id: settings.client_id,
    redirect_uri: HOME.href,
    scope: settings.scope,
    state: attempt.state,
    nonce: attempt.nonce,
    code_challenge: base64Url(new Uint8Array(challenge)),
    code_challenge_method: 'S256',
  }));
}

/** A form without further headers needs no CORS preflight, which some providers do not support. */
const posting = (settings, parameters) =>
  ({method: 'POST', body: new URLSearchParams({client_id: settings.client_id, ...parameters}), credentials: 'omit'});

async function requestTokens(settings, grant) {
  const options = {...posting(settings, grant), signal: AbortSignal.timeout(TIMEOUT_MILLIS)};
  const response = await fetch(settings.token_endpoint, options).catch(() => {
    throw new Error(`The identity provider is unreachable, or does not allow requests from ${HOME.origin} (CORS).`);
  });
  const body = await response.json().catch(() => undefined);
  if (body?.error && response.status < 500 && response.status !== 429) {
    throw denial(body);
  }
  if (!response.ok || !body) {
    throw new Error(`The identity provider returned no tokens (HTTP status ${response.status}).`);
  }
  return body;
}

/** @param expected further claims that it must have */
function checkIdToken(settings, idToken, expected) {
  const claims = claimsOf(idToken);
  const wrong = Object.entries({iss: settings.issuer, ...expected}).find(([name, value]) => claims[name] !== value)?.[0]
    ?? (isFor(settings.client_id, claims) ? undefined : 'aud')
    ?? ([undefined, settings.client_id].includes(claims.azp) ? undefined : 'azp');
  if (wrong) {
    throw new Denial(`The identity provider returned an ID token with the wrong ${wrong} claim.`);
  }
}

/** Times count from now, so that the browser's clock need not agree with the provider's. */
function timed(token, expiresIn) {
  const {iat, exp} = claimsOf(token);
  const millis = 1000 * (exp - iat || expiresIn || exp - Date.now() / 1000);
  return {token, renewAt: Date.now() + RENEW_AFTER * millis, endAt: Date.now() + millis};
}

/** Providers differ in which token has the audience and the groups, so the member is asked. */
async function chooseKind(settings, tokens, statusOf) {
  const suitable = ['access_token', 'id_token'].filter(kind => isFor(settings.audience, claimsOf(tokens[kind])));
  let withoutRole;
  // If none is suitable, the member still gets one, and logs what is wrong with it.
  for (const kind of suitable.length > 0 ? suitable : ['id_token']) {
    const status = await statusOf(tokens[kind]);
    if (status === 403) {
      withoutRole ??= kind;
    } else if (status !== 401) {
      return kind;
    }
  }
  if (!withoutRole) {
    throw new Denial(suitable.length > 0 ? REJECTED
      : `Neither the access token nor the ID token has the audience “${settings.audience}” (--oidc-client-id). Add it at the identity provider.`);
  }
  return withoutRole;
}

/**
 * Completes the sign-in if the provider has just redirected here, and resolves with whether it has.
 *
 * @param statusOf resolves with the HTTP status that the member returns for a token
 */
export async function finish(statusOf) {
  const response = Object.fromEntries(new URLSearchParams(location.search));
  if (!response.code && !response.error) {
    return false;
  }
  const attempt = load(ATTEMPT);
  const isExpected = attempt !== null && attempt.state === response.state;
  // The code must not stay in the address bar or the history.
  history.replaceState(null, '', HOME.pathname + (isExpected ? attempt.page : ''));
  if (!isExpected) {
    throw new Denial('This sign-in was not started in this tab, or is already complete. Sign in again.');
  }
  sessionStorage.removeItem(ATTEMPT);
  const settings = await usableSettings();
  if (response.iss !== undefined && response.iss !== settings.issuer) {
    throw new Denial(`The response is not from ${settings.issuer}.`);
  }
  if (response.error) {
    throw denial(response);
  }
  const tokens = await requestTokens(settings,
    {grant_type: 'authorization_code', code: response.code, redirect_uri: HOME.href, code_verifier: attempt.verifier});
  if (!tokens.id_token) {
    throw new Denial('The identity provider returned no ID token. Allow the scope openid for the console’s client.');
  }
  checkIdToken(settings, tokens.id_token, {nonce: attempt.nonce});
  const kind = await chooseKind(settings, tokens, statusOf);
  save(SESSION, {settings, kind, idToken: tokens.id_token, refreshToken: tokens.refresh_token, ...timed(tokens[kind], tokens.expires_in)});
  return true;
}

/** The token for the member; undefined without a session. */
export const token = () => load(SESSION)?.token;

/** Why the last renewal failed; undefined if it did not. */
export const renewalFailure = () => load(SESSION)?.failure;

/** The tokens of the session that members may still accept. */
export function validTokens() {
  const {settings, token: current, idToken, previous} = load(SESSION) ?? {};
  const others = [previous?.endAt + SKEW_MILLIS > Date.now() && previous.token, settings && isFor(settings.audience, claimsOf(idToken)) && idToken];
  return [...new Set([current, ...others].filter(Boolean))];
}

export const forget = () => sessionStorage.removeItem(SESSION);

/** Resolves with what changes in the session. */
async function refresh({settings, kind, idToken, refreshToken, failure}) {
  if (!refreshToken) {
    return {failure: failure ?? 'The identity provider issued no refresh token; it may need offline_access in --oidc-console-scopes.'};
  }
  try {
    const tokens = await requestTokens(settings, {grant_type: 'refresh_token', refresh_token: refreshToken});
    if (tokens.id_token) {
      checkIdToken(settings, tokens.id_token, {sub: claimsOf(idToken).sub});
    }
    const next = {idToken: tokens.id_token ?? idToken, refreshToken: tokens.refresh_token ?? refreshToken};
    return tokens[kind] ? {...next, ...timed(tokens[kind], tokens.expires_in), failure: undefined}
      : {...next, renewAt: Number.MAX_SAFE_INTEGER, failure: `The identity provider returned no new ${kind === 'id_token' ? 'ID' : 'access'} token.`};
  } catch (cause) {
    return {failure: cause.message, renewAt: Date.now() + RETRY_MILLIS, ...(cause instanceof Denial && {refreshToken: undefined})};
  }
}

/** One at a time: a refresh token may be valid only once. */
let renewing;

/** Never fails: the old token then stays in use until the member rejects it. */
export function renew() {
  const before = load(SESSION);
  renewing ??= before && refresh(before).then(changes => {
    renewing = undefined;
    // The user may have signed out meanwhile.
    if (token() === before.token) {
      save(SESSION, {...before, ...changes, ...(changes.token && {previous: {token: before.token, endAt: before.endAt}})});
    }
  });
  return renewing;
}

/** Renews the token when that is due, and waits only if it has expired. */
export function keepFresh() {
  const session = load(SESSION);
  const renewal = session && Date.now() >= session.renewAt && renew();
  return renewal && Date.now() >= session.endAt ? renewal : undefined;
}

/** Ends the session, and returns the address that ends it at the provider too, if there is one. */
export function end() {
  const session = load(SESSION);
  forget();
  if (!session) {
    return undefined;
  }
  const {settings, idToken, refreshToken} = session;
  // An offline refresh token outlives the provider's session.
  if (refreshToken && settings.revocation_endpoint) {
    fetch(settings.revocation_endpoint, {...posting(settings, {token: refreshToken, token_type_hint: 'refresh_token'}), keepalive: true})
      .catch(cause => console.warn('The refresh token may not have been revoked.', cause));
  }
  return settings.end_session_endpoint && withQuery(settings.end_session_endpoint,
    {client_id: settings.client_id, id_token_hint: idToken, post_logout_redirect_uri: HOME.href});
}
