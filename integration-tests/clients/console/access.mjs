// Root makes a user and a role; that user, and then a guest, get the buttons that their rights allow.
import assert from 'node:assert/strict';
import {
  PASSWORD, button, call, confirm, dialog, item, link, look, main, open, page, play, put, see, signIn, stored, textbox, turnUsersOn, type, value,
} from './visitor.mjs';

async function addReadingRole(name, from, to) {
  await call('auth/role/add', {name});
  await call('auth/role/grant', {name, perm: {key: btoa(from), range_end: btoa(to)}});
}

await play({
  async 'root adds a role and a user'() {
    await turnUsersOn();
    await Promise.all(['team/a/item', 'team/b/item', 'team/secret/item', 'work/item', 'public'].map(key => put(key, `needle in ${key}`)));
    await addReadingRole('reader', 'team/a', 'team/b0');
    await open('users');
    await signIn('root', 'wrong');
    await see('authentication failed', dialog);
    assert.equal(await dialog.getByText('SSO').count(), 0);
    await look('sign-in');
    await signIn('root');
    await button('Add role').click();
    await textbox('Name').fill('writer');
    await confirm('Add role');
    await button('Grant permission to writer').click();
    await dialog.getByLabel('Access').selectOption('read and write');
    await textbox('Prefix or key').fill('work/');
    await confirm('Grant');
    await see('work/*');
    await button('Edit role writer').click();
    await dialog.getByLabel('Filter roles').fill('reader');
    await dialog.getByLabel('reader').check();
    await dialog.getByLabel('audit').check();
    await look('role');
    await confirm('Save');
    await button('Add user').click();
    await textbox('Name').fill('developer');
    await dialog.getByLabel('Password').fill(PASSWORD);
    await confirm('Add user');
    await button('Roles of developer').click();
    await dialog.getByLabel('Filter roles').fill('writer');
    await dialog.getByLabel('writer').check();
    await confirm('Save');
    await see('writer', page.getByRole('table', {name: 'Users'}));
    await look('access');
  },

  async 'the user reads by an included role, and writes by their own'() {
    await button('Sign out root').click();
    await signIn('developer');
    await link('Access').click();
    await see('Permissions of developer');
    assert.deepEqual(await main.getByRole('button').allInnerTexts(), ['Change my password']);
    await open('search/needle');
    await see('3 found in 3 keys');
    await item('work/').waitFor();
    assert.deepEqual(await page.getByRole('treeitem').allInnerTexts(), ['team/a/', 'team/b/', 'work/']);
    await main.getByRole('link').nth(1).click();
    await see('read-only');
    await see('by root');
    assert.equal(await button(/Delete|Undo|Restore/).or(link('Edit')).count(), 0);
    await put('team/b/item', 'live for readers');
    await see('live for readers', value);
    await open('key/team/secret/item');
    await see('permission denied');
  },

  async 'a sign-in that ends loses nothing that was typed'() {
    await open('key/work/item');
    await link('Edit').click();
    await type('typed before');
    await call('auth/user/changepw', {name: 'developer', password: 'another'});
    await signIn('developer', 'another');
    await button('Review changes').click();
    await confirm('Save');
    await see('by developer');
    assert.deepEqual(await stored('work/'), {item: 'typed before'});
  },

  async 'a guest sees what guests may'() {
    await addReadingRole('guest', 'public', '');
    try {
      await button('Sign out developer').click();
      await button('Sign in').waitFor();
      await link('Keys').click();
      await item('public').click();
      await see('needle in public', value);
      assert.equal(await page.getByRole('treeitem').count(), 1);
    } finally {
      await call('auth/role/delete', {role: 'guest'});
    }
  },
});
