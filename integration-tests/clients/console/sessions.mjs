// What becomes of a page and a token when a session ends. The last argument is the URL of another member.
import assert from 'node:assert/strict';
import {
  PASSWORD, addUser, button, call, code, confirm, dialog, link, lookAtBothSizes, main, open, page, play, put, see, signIn, stored, turnUsersOn, type, value,
} from './visitor.mjs';

const members = [process.argv[2], process.argv.at(-1)];
const SECRET = 'key/private/password';

const tokenOf = tab => tab.evaluate(() => sessionStorage.getItem('holdfast-token'));
const statuses = token => Promise.all(members.flatMap(url => [undefined, 'written'].map(async body =>
  (await fetch(`${url}/api/v1/keys/private/probe`, {method: body ? 'PUT' : 'GET', body, headers: {Authorization: token}})).status)));

async function startAs(user, hash) {
  await open();
  await page.evaluate(() => sessionStorage.clear());
  await open(hash);
  await page.reload();
  await signIn(user);
  await button(`Sign out ${user}`).waitFor();
}

/** Setting a password, even the same one, ends the user's tokens. */
const endTokens = () => call('auth/user/changepw', {name: 'keeper', password: PASSWORD});

async function expire() {
  await endTokens();
  await see('Your session has expired', dialog);
}

async function assertNothingStays() {
  assert.doesNotMatch(await page.content(), /hunter2|private|typed/);
  assert.doesNotMatch(page.url(), /private/);
}

await play({
  async 'two users may write the same notes, and one a secret'() {
    await turnUsersOn();
    for (const [name, folders] of [['keeper', ['private', 'notes']], ['successor', ['notes']]]) {
      await call('auth/role/add', {name});
      for (const folder of folders) {
        await call('auth/role/grant', {name, perm: {permType: 'READWRITE', key: btoa(`${folder}/`), range_end: btoa(`${folder}0`)}});
      }
      await addUser(name, name);
    }
    await put('private/password', 'hunter2');
    await put('private/probe', 'first');
    await put('notes/today', 'first');
  },

  async 'another user gets nothing of an expired session'() {
    await startAs('keeper', 'edit/private/password');
    await button('Review changes').waitFor();
    await expire();
    assert.equal(await page.locator('#page').isVisible(), false);
    await lookAtBothSizes('session-expired');
    await signIn('successor');
    await button('Sign out successor').waitFor();
    await assertNothingStays();
  },

  async 'cancelling leaves nothing either'() {
    await startAs('keeper', SECRET);
    await button('Reveal values').click();
    await see('hunter2', value);
    await expire();
    const reloaded = page.waitForEvent('load');
    await page.keyboard.press('Escape');
    await reloaded;
    await dialog.waitFor();
    await assertNothingStays();
  },

  async 'a save that met the expiry is not sent in the name of the next user'() {
    await startAs('keeper', 'edit/notes/today');
    await type('typed by the keeper');
    await button('Review changes').click();
    await page.route(/api[/]v1[/](apply|batch)/, route => endTokens().then(() => route.continue()), {times: 1});
    await button('Save', dialog).click();
    await signIn('successor');
    await button('Sign out successor').waitFor();
    await open('edit/notes/today');
    await see('first', code);
    assert.deepEqual(await stored('notes/'), {today: 'first'});
  },

  async 'signing out asks about an edit, and ends the token on every member and in every tab'() {
    await startAs('keeper', SECRET);
    const token = await tokenOf(page);
    const [copy] = await Promise.all([page.waitForEvent('popup'), page.evaluate(() => { window.open(location.href); })]);
    await button('Reveal values', copy).click();
    await see('hunter2', copy);
    assert.equal(await tokenOf(copy), token);
    assert.deepEqual(await statuses(token), [200, 204, 200, 204]);

    await page.bringToFront();
    await link('Edit').click();
    await type('typed and not saved');
    await button('Sign out keeper').click();
    await see('You have unsaved edits', dialog);
    await lookAtBothSizes('session-unsaved');
    await confirm('Cancel');
    await button('Sign out keeper').click();
    await button('Discard and sign out').press('Enter');

    for (const tab of [page, copy]) {
      await tab.getByLabel('Password', {exact: true}).waitFor();
      assert.doesNotMatch(await tab.content(), /hunter2|private|typed/);
    }
    assert.deepEqual(await statuses(token), [401, 401, 401, 401]);
    await copy.close();
  },

  async 'signing out revokes the token'() {
    await startAs('keeper', SECRET);
    const token = await tokenOf(page);
    await button('Sign out keeper').click();
    await dialog.waitFor();
    assert.deepEqual(await statuses(token), [401, 401, 401, 401]);
  },

  async 'a token that could not be revoked is reported'() {
    await startAs('keeper', SECRET);
    await button('Reveal values', main).waitFor();
    await page.route('**/api/v1/sign-out', route => route.abort(), {times: 1});
    await button('Sign out keeper').click();
    await see('your token may stay valid until it expires. The member is unreachable.', dialog);
    await lookAtBothSizes('session-not-revoked');
    assert.equal(await tokenOf(page), null);
    await assertNothingStays();
  },
});
