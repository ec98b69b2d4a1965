// Pages show what is true, or say that they may not. The member has made a backup; the last argument is its process ID.
import assert from 'node:assert/strict';
import {rename} from 'node:fs/promises';
import {
  addUser, become, button, call, link, lookAtBothSizes, main, open, page, play, put, see, send, signIn, textbox, tokenOf, turnUsersOn,
} from './visitor.mjs';

const pid = Number(process.argv.at(-1));

const state = text => page.locator('#live', {hasText: text}).waitFor();
const get = async path => (await send('GET', `/api/v1/${path}`)).json();
const post = (path, message) => send('POST', `/api/v1/${path}`, JSON.stringify(message), {'Content-Type': 'application/json'});
const column = head => main.locator(`td[data-label=${head}]`).allInnerTexts();
const create = name => post('applications', {name, prefix: 'depot/config/', profiles: ['prod']});

await play({
  async 'root signs in'() {
    await turnUsersOn();
    await create('crane');
    await addUser('rigger', 'crane-editors');
    await page.emulateMedia({colorScheme: 'dark'});
    await open('members');
    await signIn('root');
    await state('live');
  },

  async 'a member that hangs is not called live'() {
    await see('3 of 3', main);
    process.kill(pid, 'SIGSTOP');
    try {
      await state('stale');
      await main.getByText('3 of 3').waitFor({state: 'hidden'});
      await lookAtBothSizes('loading-stale');
    } finally {
      process.kill(pid, 'SIGCONT');
    }
    await see('3 of 3', main);
    await state('live');
  },

  async 'roles that another user grants appear'() {
    await open('users');
    const row = page.getByRole('table', {name: 'Users'}).getByRole('row', {name: /^rigger/});
    await see('crane-editors', row);
    await call('auth/user/grant', {user: 'rigger', role: 'crane-viewers'});
    await see('crane-viewers', row);
  },

  async 'a new list of shared layers appears, and so do the changes of those layers'() {
    await create('cables');
    await put('depot/config/cables/length', 'ten metres');
    await put('depot/config/crane/height', 'tall');
    await open('properties/depot/config/crane');
    await see('tall', main);
    await post('shared-layers/use', {name: 'crane', prefix: 'depot/config/', sharedLayers: ['cables']});
    await see('ten metres', main);
    await put('depot/config/cables/length', 'twelve metres');
    await see('twelve metres', main);
  },

  async 'an application that is mistyped or deleted does not exist'() {
    await open('properties/depot/config/crene,prod');
    await see('This application does not exist', main);
    assert.deepEqual(await main.locator('.tabs a').allInnerTexts(), ['History', 'Rollouts']);
    assert.doesNotMatch(await main.innerText(), /encrypted|Add property/);
    await lookAtBothSizes('loading-absent');
    await create('crene');
    await button('Add property').waitFor();
    await send('DELETE', '/api/v1/application?name=crene&prefix=depot/config/');
    await see('This application does not exist', main);
  },

  async 'the answer to an earlier search of the audit log is dropped'() {
    await put('depot/audited', 'x');
    const {promise: searched, resolve} = Promise.withResolvers();
    await page.route(/api[/]v1[/]audit/, async route => {
      const response = await route.fetch();
      await searched;
      await route.fulfill({response});
    }, {times: 1});
    const asked = page.waitForRequest(/api[/]v1[/]audit/);
    await open('audit');
    await asked;
    await textbox('Key prefix').fill('depot/audited');
    await button('Search').click();
    resolve();
    await main.getByRole('table').waitFor();
    assert.deepEqual(await column('Affected'), ['put depot/audited']);
    assert.match((await column('Action'))[0], /^write/);
    await state('snapshot');
  },

  async 'a user’s sign-in and denied write are found by their name'() {
    const headers = {Authorization: await tokenOf('rigger'), 'Content-Type': 'application/json'};
    const key = btoa('depot/audited');
    const denied = await fetch(`${process.argv[2]}/v3/kv/txn`,
      {method: 'POST', headers, body: JSON.stringify({compare: [{key, target: 'MOD'}], success: [{request_put: {key}}]})});
    assert.equal(denied.status, 403);
    await fetch(`${process.argv[2]}/api/v1/sign-out`, {method: 'POST', headers});
    await textbox('Key prefix').fill('');
    await textbox('User').fill('rigger');
    await button('Search').click();
    await see('sign in', main);
    assert.deepEqual((await column('Action')).map(text => text.split('\n')[0]), ['sign out', 'read or write', 'sign in']);
    assert.deepEqual((await column('User')).map(text => text.split('\n')[0]), ['rigger', 'rigger', 'rigger']);
    assert.deepEqual(await column('Affected'), ['', 'depot/audited', '']);
    await lookAtBothSizes('loading-audit');
  },

  async 'a backup that is moved away is no longer listed'() {
    const {directory, files: [{name}]} = (await get('backups')).scheduled;
    await link('Backups').click();
    await see(name, main);
    await rename(`${directory}/${name}`, `${directory}-moved.db`);
    await see('none in the directory', main);
    assert.doesNotMatch(await main.innerText(), / ago|-r\d+\.db/);
    await lookAtBothSizes('loading-no-backup');
  },

  async 'a team member sees only their leases, and is denied nothing'() {
    await Promise.all([0xc1, 0xc2, 0xc3].map(ID => call('lease/grant', {ID, TTL: 600})));
    await send('PUT', '/api/v1/keys/depot/config/crane/operator?lease=c1', 'x');
    await send('PUT', '/api/v1/keys/depot/foreign?lease=c2', 'x');
    await become('rigger');
    const denied = [];
    page.on('response', response => response.status() === 403 && denied.push(response.url()));
    await link('Leases').click();
    await button('Revoke lease c1').waitFor();
    assert.deepEqual(await column('Lease'), ['c1']);
    await lookAtBothSizes('loading-leases');
    await open('audit');
    await see('requires the audit privilege');
    await open('backups');
    await see('requires the snapshot privilege');
    assert.deepEqual(denied, []);
    await Promise.all([0xc1, 0xc2, 0xc3].map(ID => call('lease/revoke', {ID})));
  },
});
