// Single sign-on. The URL is a member whose console is the client "holdfast"; the proxy leads to one whose console is "console".
//
//   node sso.mjs URL BROWSER FOLDER ISSUER PROXY
import assert from 'node:assert/strict';
import {setTimeout as pause} from 'node:timers/promises';
import {faults, seen, startProvider} from './provider.mjs';
import {
  DESK, INSECURE_HOST, PASSWORD, PHONE, button, call, code, confirm, dialog, link, look, open, page, play, put, see, send, signIn, stored,
  turnUsersOn, type, value,
} from './visitor.mjs';

const [url, , , issuer, proxy] = process.argv.slice(2);
const KEY = 'team/größe & more';
const PAGE = `key/${KEY.split('/').map(encodeURIComponent).join('/')}`;
const EXPIRED = {lifetime: 1};

const sso = button('Sign in with SSO');
const policy = async () => (await send('GET', '/console/')).headers.get('Content-Security-Policy');
const storage = () => page.evaluate(() => Object.keys(sessionStorage));

async function signInAs(user) {
  await sso.click();
  await button(user).click();
}

async function signOut(name) {
  await button(name).click();
  await button('End the session').click();
  await sso.waitFor();
}

/** Lets the browser's time pass until the token is due, and waits for a request with another one. */
async function renewal() {
  const tokenOf = request => request.headers().authorization;
  const first = page.waitForRequest(tokenOf);
  await page.clock.fastForward('00:11');
  const old = tokenOf(await first);
  // ID tokens that the provider issues within one second are identical.
  await pause(1000);
  const renewed = page.waitForResponse(response => response.ok() && ![undefined, old].includes(tokenOf(response.request())));
  const refreshed = page.waitForResponse(`${issuer}/token`);
  await page.clock.fastForward('50:00');
  await (await refreshed).finished();
  await page.clock.fastForward('00:11');
  await renewed;
}

async function saveDraft(text) {
  await see(text, code);
  await button('Review changes').click();
  await confirm('Save');
  await see(text, value);
  assert.deepEqual(Object.values(await stored('team/')), [text]);
}

await play({
  async 'a password works while the provider is down'() {
    await turnUsersOn();
    await call('auth/role/add', {name: 'team'});
    await call('auth/role/grant', {name: 'team', perm: {permType: 'READWRITE', key: btoa('team/'), range_end: btoa('team0')}});
    await put(KEY, 'first');
    await open();
    await sso.click();
    await see(`The member cannot reach ${issuer}`, dialog);
    await signIn('root');
    await button('Sign out root').click();
    await sso.waitFor();
    assert.match(await policy(), /connect-src 'self'$/);
  },

  async 'plain HTTP is explained'() {
    await page.goto(`${url.replace('127.0.0.1', INSECURE_HOST)}/console/`);
    await see('Single sign-on requires HTTPS', dialog);
    assert.equal(await sso.count(), 0);
    await look('sso-plain-http');
  },

  async 'members find the provider when it is up'() {
    await startProvider(issuer, {holdfast: [`${url}/console/`], console: [`${proxy}/console/`]});
    for (const base of [url, proxy]) {
      while (!(await (await fetch(`${base}/console/sso.json`)).json()).token_endpoint) {
        await pause(200);
      }
    }
    assert.ok((await policy()).endsWith(`connect-src 'self' ${issuer}/token ${issuer}/token/revocation`));
    await page.clock.install();
  },

  async 'an error of the provider is shown'() {
    await open(PAGE);
    await sso.waitFor();
    await look('sso');
    await signInAs('nobody');
    await see('Not assigned to this application (access_denied)', dialog);
    await page.setViewportSize(PHONE);
    await look('sso-denied');
    await page.setViewportSize(DESK);
  },

  async 'the ID token signs in, and the page is restored'() {
    await signInAs('ann');
    await see('first', value);
    await button('Sign out oidc:ann').waitFor();
    assert.equal(page.url(), `${url}/console/#/${PAGE}`);
  },

  async 'a watch and an edit outlast renewals'() {
    await see('live', page.getByRole('banner'));
    await link('Edit').click();
    await type('typed before a renewal');
    await renewal();
    // The member rejects this one, so the console renews again at once.
    faults.push(EXPIRED);
    await renewal();
    // The last renewal follows the next request with the rejected token.
    for (let tries = 0; seen.length < 4 && tries < 30; tries++) {
      await page.clock.fastForward('00:11');
      await pause(500);
    }
    assert.deepEqual(seen, ['authorization_code', 'refresh_token', 'refresh_token', 'refresh_token']);
    await saveDraft('typed before a renewal');
    await put(KEY, 'still live');
    await see('still live', value);
  },

  async 'an edit outlasts a renewal that fails'() {
    for (const [reason, ...next] of [
      ['(invalid_grant)', {...EXPIRED, change: (body, {Grant}) => Grant.destroy()}],
      ['returned no new ID token', EXPIRED, {change: body => delete body.id_token}],
    ]) {
      await link('Edit').click();
      await type(`typed before ${reason}`);
      faults.push(...next);
      await page.clock.fastForward('01:01:00');
      await see(reason, dialog);
      await look('sso-expired');
      await sso.click();
      await see('Unsaved draft restored');
      await saveDraft(`typed before ${reason}`);
      assert.deepEqual(await storage(), ['holdfast-sso/console/']);
    }
  },

  async 'signing out revokes the token, and ends the session at the provider'() {
    const {token} = await page.evaluate(() => JSON.parse(sessionStorage.getItem('holdfast-sso/console/')));
    const statuses = () => Promise.all([url, proxy].map(async base => (await fetch(`${base}/api/v1/rights`, {headers: {Authorization: token}})).status));
    assert.deepEqual(await statuses(), [200, 200]);
    await signOut('Sign out oidc:ann');
    assert.deepEqual(await statuses(), [401, 401]);
    assert.deepEqual(await storage(), []);
    assert.ok(seen.includes('revocation'));
  },

  async 'another user who returns from the provider does not get the parked edit'() {
    await open(PAGE);
    await signIn('root');
    await link('Edit').click();
    await type('typed by root');
    await call('auth/user/changepw', {name: 'root', password: PASSWORD});
    await signInAs('ann');
    await button('Sign out oidc:ann').waitFor();
    await open(PAGE);
    await link('Edit').click();
    await see('typed before', code);
    assert.doesNotMatch(await page.content(), /typed by root/);
    await signOut('Sign out oidc:ann');
  },

  async 'a user without a role is told so'() {
    await signInAs('bob');
    await see('none of your groups has a role');
    await look('sso-no-role');
    await signOut('Sign out');
  },

  async 'a response that does not belong to the sign-in is rejected'() {
    const granted = seen.length;
    await sso.click();
    await button('ann').waitFor();
    await page.goto(`${url}/console/?code=other&state=other`);
    await see('was not started in this tab', dialog);
    assert.equal(page.url(), `${url}/console/`);

    const started = page.waitForRequest(`${issuer}/auth?*`);
    await sso.click();
    const state = new URL((await started).url()).searchParams.get('state');
    await button('ann').waitFor();
    await page.goto(`${url}/console/?code=other&state=${state}&iss=other`);
    await see(`The response is not from ${issuer}`, dialog);
    assert.equal(seen.length, granted);

    await page.route(`${issuer}/auth?*`, route =>
      route.fulfill({status: 302, headers: {Location: route.request().url().replace('nonce=', 'nonce=other')}}), {times: 1});
    await signInAs('ann');
    await see('the wrong nonce claim', dialog);
  },

  async 'a wrong set-up is explained'() {
    for (const [fault, message] of [[{cors: false}, `does not allow requests from ${url} (CORS)`], [EXPIRED, 'The server log has the reason']]) {
      faults.push(fault);
      await sso.click();
      await see(message, dialog);
    }
  },

  async 'the access token of another client signs in behind a proxy'() {
    await page.goto(`${proxy}/console/#/${PAGE}`);
    faults.push({change: body => { body.access_token = 'opaque'; }});
    await sso.click();
    await see('has the audience “holdfast”', dialog);
    await sso.click();
    await see('typed before', value);
    assert.equal(page.url(), `${proxy}/console/#/${PAGE}`);
    faults.push({change: body => delete body.id_token});
    await renewal();
    await signOut('Sign out oidc:ann');
    assert.equal(page.url(), `${proxy}/console/`);
  },
});
