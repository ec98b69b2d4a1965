// Somebody who has never seen the console: finds a key, changes it, sees who changed it before, and undoes the change.
//
//   node visit.mjs URL BROWSER [FOLDER]     screenshots go to the folder
import assert from 'node:assert/strict';
import {chromium} from 'playwright-core';

const [url, executablePath, folder] = process.argv.slice(2);
const browser = await chromium.launch({
  executablePath,
  args: ['--disable-background-networking', '--disable-sync', '--no-first-run', '--disable-gpu',
    ...(process.getuid?.() === 0 ? ['--no-sandbox'] : [])],
});
const context = await browser.newContext({viewport: {width: 1200, height: 800}});
const page = await context.newPage();
page.setDefaultTimeout(60_000);

const troubles = [];
page.on('pageerror', error => troubles.push(error.message));
page.on('dialog', dialog => {
  troubles.push(`a script of a value runs: ${dialog.message()}`);
  dialog.dismiss();
});
let shots = 0;
const shoot = () => folder && page.screenshot({path: `${folder}/${++shots}.png`});
const button = name => page.getByRole('button', {name, exact: true});
const value = () => page.getByLabel('Value', {exact: true});
const item = name => page.getByRole('treeitem', {name, exact: true});

/** As a script of somebody else does it. */
const put = async (key, value, token) => {
  const answer = await fetch(`${url}/api/v1/keys/${key}`, {method: 'PUT', headers: {Authorization: token}, body: value});
  assert.ok(answer.ok, await answer.text());
};
const call = async (path, message, token) => {
  const headers = {'Content-Type': 'application/json', ...(token && {Authorization: token})};
  const answer = await fetch(`${url}/v3/${path}`, {method: 'POST', headers, body: JSON.stringify(message)});
  const told = await answer.json();
  assert.ok(answer.ok, told.message);
  return told;
};

try {
  await call('auth/user/add', {name: 'root', password: 'geheim'});
  await call('auth/user/grant', {user: 'root', role: 'root'});
  await call('auth/enable', {});
  const {token} = await call('auth/authenticate', {name: 'root', password: 'geheim'});
  await put('config/shop/greeting', 'hello', token);
  await put('config/shop/%3Cimg%20src=x%20onerror=alert(1)%3E', '<script>alert(2)</script>', token);

  await page.goto(`${url}/console`);
  await page.getByLabel('User').fill('root');
  await page.getByLabel('Password').fill('geheim');
  await page.keyboard.press('Enter');
  await page.getByLabel('Search keys and values').fill('HELLO');
  await page.keyboard.press('Enter');
  await page.getByRole('link', {name: 'config/shop/greeting'}).click();
  await shoot();

  await button('Edit').click();
  await value().fill('ahoy');
  await button('See what changes').click();
  assert.equal(await page.locator('.added').innerText(), '+ ahoy');
  await shoot();
  await put('config/shop/greeting', 'from somebody else', token);
  await button('Save').click();
  await page.getByText('Somebody else has changed it meanwhile').waitFor();
  await shoot();
  await button('Go on from theirs').click();
  await button('See what changes').click();
  await button('Save').click();
  await value().getByText('ahoy').waitFor();

  await page.getByRole('cell', {name: 'root'}).first().waitFor();
  await page.getByRole('button', {name: 'Bring back revision'}).last().click();
  await button('See what changes').click();
  await button('Save').click();
  await value().getByText('hello').waitFor();
  await shoot();

  await item('config/').click();
  await item('shop/').click();
  await item('<img src=x onerror=alert(1)>').click();
  await page.getByText('<script>alert(2)</script>', {exact: true}).first().waitFor();
  await put('config/shop/newcomer', 'x', token);
  await item('newcomer').waitFor();
  await page.getByRole('link', {name: 'Members'}).click();
  await page.getByRole('cell', {name: 'leader'}).waitFor();
  await shoot();
  assert.deepEqual(troubles, []);
  console.log('everything was found, changed and undone');
} finally {
  await browser.close();
}
