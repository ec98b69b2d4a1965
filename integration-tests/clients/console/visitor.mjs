// What the visits share: a browser, the store as other people's scripts use it, and a look at each page.
//
//   node VISIT.mjs URL BROWSER FOLDER     screenshots go to the folder
import assert from 'node:assert/strict';
import axe from 'axe-core';
import {chromium} from 'playwright-core';

const [url, executablePath, folder] = process.argv.slice(2);
export const PASSWORD = 'geheim';
export const DESK = {width: 1200, height: 760};
export const PHONE = {width: 375, height: 760};

/** A name for loopback that the browser does not take for a secure context. */
export const INSECURE_HOST = 'console.test';

const browser = await chromium.launch({
  executablePath,
  args: ['--disable-background-networking', '--disable-sync', '--no-first-run', '--disable-gpu',
    `--host-resolver-rules=MAP ${INSECURE_HOST} 127.0.0.1`],
});
// The browser does not know the CA that "holdfast init" creates.
export const page = await browser.newPage({viewport: DESK, locale: 'en-GB', ignoreHTTPSErrors: true});
page.setDefaultTimeout(Number(process.env.PATIENCE_MILLIS ?? 60_000));

const troubles = [];
page.on('pageerror', error => troubles.push(error.stack));
page.on('console', message => /Content.Security.Policy/.test(message.text()) && troubles.push(message.text()));
page.on('dialog', dialog => {
  troubles.push(`the browser opened a ${dialog.type()}: ${dialog.message()}`);
  dialog.accept();
});

export const main = page.getByRole('main');
export const dialog = page.getByRole('dialog');
export const value = page.getByRole('region', {name: 'Value'});
export const button = (name, within = page) => within.getByRole('button', {name, exact: true});
export const link = name => page.getByRole('link', {name, exact: true});
export const item = name => page.getByRole('treeitem', {name, exact: true});
export const textbox = name => page.getByRole('textbox', {name, exact: true});
export const see = (text, within = page) => within.getByText(text).first().waitFor();
export const open = (hash = '') => page.goto(`${url}/console${hash && `/#/${hash}`}`);

/** Opens another page, and waits until the controls of the previous one are gone. */
export async function turnTo(hash) {
  const previous = await page.waitForFunction(() => document.querySelector('main:has(h1)')?.firstChild);
  await open(hash);
  await page.waitForFunction(content => !content.isConnected, previous);
}

/** The lines that the code editor shows. */
export const code = page.locator('.CodeMirror-code');

/** Replaces the text of a code editor. */
export async function type(text, name = 'Value') {
  await textbox(name).focus();
  await page.keyboard.press('Control+a');
  await page.keyboard.insertText(text);
}

export async function confirm(verb) {
  await button(verb, dialog).click();
  await dialog.waitFor({state: 'hidden'});
}

let rootToken;

export async function send(method, path, body, headers = {}) {
  const answer = await fetch(url + path, {method, body, headers: {...(rootToken && {Authorization: rootToken}), ...headers}});
  if (!answer.ok) {
    assert.fail(`${method} ${path}: ${await answer.text()}`);
  }
  return answer;
}

export const call = async (path, message = {}) =>
  (await send('POST', `/v3/${path}`, JSON.stringify(message), {'Content-Type': 'application/json'})).json();

/** Resolves with the revision. */
export const put = async (key, text, headers) =>
  Number((await send('PUT', `/api/v1/keys/${encodeURIComponent(key)}`, Buffer.from(text), headers)).headers.get('Holdfast-Revision'));

export const entries = async prefix =>
  (await (await send('GET', `/api/v1/keys?values=true&limit=1000&prefix=${encodeURIComponent(prefix)}`)).json()).keys;
export const stored = async prefix => Object.fromEntries((await entries(prefix)).map(entry => [entry.key.slice(prefix.length), entry.value]));
export const tokenOf = async name => (await call('auth/authenticate', {name, password: PASSWORD})).token;

export async function addUser(name, role) {
  await call('auth/user/add', {name, password: PASSWORD});
  await call('auth/user/grant', {user: name, role});
}

export async function turnUsersOn() {
  if (!(await call('auth/status')).enabled) {
    await addUser('root', 'root');
    await call('auth/enable');
  }
  rootToken = await tokenOf('root');
}

export async function signIn(name, password = PASSWORD) {
  await dialog.getByLabel('User').fill(name);
  await dialog.getByLabel('Password').fill(password);
  await page.keyboard.press('Enter');
}

export async function become(user, password = PASSWORD) {
  await button(/^Sign out/).click();
  await signIn(user, password);
  await button(`Sign out ${user}`).waitFor();
}

export async function requestApproval() {
  await see('only through an approved draft', dialog);
  await button('Request approval').click();
  await button('Send request').click();
  await see('needs the approval', main);
}

/** Takes a screenshot, and notes what axe-core finds and whether the page is wider than the screen. */
export async function look(name) {
  await page.getByText('Loading …').first().waitFor({state: 'hidden'});
  await page.screenshot({path: `${folder}/${name}.png`, caret: 'initial'});
  if (!await page.evaluate(() => 'axe' in window)) {
    await page.evaluate(axe.source);
  }
  const found = await page.evaluate(async () => [
    ...(await window.axe.run({resultTypes: ['violations'], preload: false})).violations.map(one => `${one.id} ${one.nodes[0].html}`),
    ...[...document.querySelectorAll('html, main, dialog')].filter(part => part.scrollWidth > part.clientWidth)
      .map(part => `${part.tagName} scrolls sideways`),
    ...(document.body.textContent.match(/\[object \w+\]/g) ?? []).map(text => `the page shows ${text}`),
  ]);
  troubles.push(...found.map(trouble => `${name}: ${trouble}`));
}

export async function lookAtBothSizes(name) {
  await look(name);
  await page.setViewportSize(PHONE);
  await look(`${name}-phone`);
  await page.setViewportSize(DESK);
}

/** Plays scenes in their order, and prints how long each took. */
export async function play(scenes) {
  try {
    for (const [name, scene] of Object.entries(scenes)) {
      const begin = performance.now();
      await scene();
      console.log(`${name}: ${Math.round(performance.now() - begin)} ms`);
    }
  } catch (failure) {
    console.error(troubles, (await page.locator('body').innerText()).slice(-1500));
    throw failure;
  } finally {
    await browser.close();
  }
  assert.deepEqual(troubles, []);
}
