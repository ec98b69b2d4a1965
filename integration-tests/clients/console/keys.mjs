// Work with keys: odd ones, contested ones, and whole folders.
import assert from 'node:assert/strict';
import {readFile} from 'node:fs/promises';
import {
  button, call, code, confirm, dialog, entries, item, link, look, main, open, page, play, put, see, send, signIn, stored, textbox,
  turnUsersOn, type, value,
} from './visitor.mjs';

async function edit(text) {
  await link('Edit').click();
  await type(text);
  await button('Review changes').click();
}

await play({
  async 'text stays text'() {
    await turnUsersOn();
    const script = '<script>alert(1)</script><img src=x onerror=alert(2)>';
    const key = `odd/..//ü ?#%&+${script}`;
    await put(key, script);
    await open('search/alert');
    await signIn('root');
    await main.getByRole('link').click();
    assert.equal(await value.innerText(), script);
    await edit(`${script}!`);
    assert.equal(await dialog.locator('ins').textContent(), `${script}!`);
    await confirm('Save');
    await see('>!', value);
    await look('script');
    assert.equal(await page.locator('#columns :is(script, img)').count(), 0);
    assert.deepEqual(await stored(key), {'': `${script}!`});
  },

  async 'an edit keeps lease, type and line ends; a draft outlasts a look elsewhere'() {
    const lease = BigInt((await call('lease/grant', {TTL: 3600})).ID).toString(16);
    await send('PUT', `/api/v1/keys/edit/leased?lease=${lease}`, 'a,1\r\nb,2', {'Content-Type': 'text/csv'});
    await open('edit/edit/leased');
    await type('a,1\nb,3');
    await link('edit/').click();
    await link('leased').waitFor();
    await page.goBack();
    await button('Review changes').click();
    await confirm('Save');
    await see('b,3', value);
    const [entry] = await entries('edit/leased');
    assert.deepEqual([entry.value, entry.contentType, entry.lease], ['a,1\r\nb,3', 'text/csv', lease]);
  },

  async 'changes of others appear, and are not overwritten'() {
    await put('edit/contested', 'first');
    await item('contested').click();
    await see('first', value);
    await put('edit/contested', 'second');
    await see('second', value);
    await edit('mine');
    await put('edit/contested', 'theirs');
    await button('Save').click();
    await see('another client has modified 1 key');
    await look('conflict');
    await button('Save').click();
    await see('No changes are selected');
    assert.deepEqual(await stored('edit/contested'), {'': 'theirs'});
    await dialog.getByRole('checkbox').check();
    await confirm('Save');
    await see('mine', value);
  },

  async 'import and export'() {
    await put('staging/obsolete', 'x');
    await open('import/staging/');
    await type('a: 1\nb: [', 'Or paste the text');
    await button('Review changes').click();
    await see('line 2');
    await look('import');
    const buffer = Buffer.from('\ufeffdb/host=staging-db\r\ndb/pool=20\r\nmotd=Grüße\r\n', 'utf16le');
    await page.getByLabel('File', {exact: true}).setInputFiles({name: 'shop.Properties', mimeType: 'text/plain', buffer});
    await page.getByLabel('Delete keys that are not in the file').check();
    await button('Review changes').click();
    await see('3 to add, 1 to delete');
    assert.deepEqual(await stored('staging/'), {obsolete: 'x'});
    await confirm('Import');
    await page.getByLabel('Include subfolders').check();
    await link('db/pool').waitFor();
    await look('folder');
    await link('Export').click();
    await page.getByLabel('Format').selectOption('JSON');
    await see('"db/pool"');
    await look('export');
    const [file] = await Promise.all([page.waitForEvent('download'), button('Download').click()]);
    assert.deepEqual(JSON.parse(await readFile(await file.path())), {'db/host': 'staging-db', 'db/pool': '20', motd: 'Grüße'});
  },

  async 'a download asks before it saves a secret'() {
    await put('vault/db/password', 'hunter2');
    const back = page.url();
    await open('export/vault/');
    await button('Download').click();
    await dialog.getByText('in plain text').waitFor();
    await look('export-secrets');
    const [file] = await Promise.all([page.waitForEvent('download'), confirm('Download with secrets')]);
    assert.match(await readFile(await file.path(), 'utf8'), /hunter2/);
    await page.goto(back);
  },

  async 'promotion of a part, its undoing, and the way back to a revision'() {
    const first = await put('production/db/host', 'production-db');
    await put('production/db/pool', '10');
    await link('Promote').click();
    await textbox('Target folder').fill('production');
    await button('Review changes').click();
    await dialog.getByLabel('production/db/host').uncheck();
    await look('promote');
    await confirm('Promote');
    assert.deepEqual(await stored('production/'), {'db/host': 'production-db', 'db/pool': '20', motd: 'Grüße'});
    const later = await put('production/motd', 'later');
    await see(`Revision ${later}`);
    await look('history');
    await button(`Undo revision ${later - 1}`).click();
    await see('changed again later');
    await confirm('Undo');
    assert.deepEqual(await stored('production/'), {'db/host': 'production-db', 'db/pool': '10', motd: 'later'});
    await button('Restore a revision by number').click();
    await dialog.getByLabel('Revision').fill(String(first));
    await button('Review changes').click();
    await confirm('Restore');
    assert.deepEqual(await stored('production/'), {'db/host': 'production-db'});
  },

  async 'a deleted folder, too large for one transaction, comes back in one revision'() {
    await Promise.all(Array.from({length: 130}, (unused, at) => put(`large/${at}`, [at])));
    const contents = async () => (await entries('large/')).map(entry => [entry.key, entry.value, entry.valueBase64]);
    const before = await contents();
    const {header} = await call('kv/deleterange', {key: btoa('large/'), range_end: btoa('large0')});
    await open('history/large/');
    await button(`Undo revision ${header.revision}`).click();
    await confirm('Undo');
    assert.deepEqual(await contents(), before);
    assert.equal(new Set((await entries('large/')).map(entry => entry.modRevision)).size, 1);
    await button('Older').click();
    await button('Newer').waitFor();
  },

  async 'if the store refuses one revision, it is deleted in steps'() {
    const json = {type: 'urn:holdfast:problem:invalid-argument', reason: 'invalid-rollout', detail: 'too many keys'};
    await page.route('**/api/v1/apply', route => route.fulfill({status: 400, json}), {times: 1});
    await open('folder/large/');
    await button('Delete folder').click();
    await button('Delete', dialog).click();
    await see('cannot be written in one revision: too many keys');
    assert.equal((await entries('large/')).length, 130);
    await confirm('Apply in batches');
    assert.deepEqual(await entries('large/'), []);
  },

  async 'deleting a folder spares what a program holds'() {
    await open('folder/edit/');
    await button('Delete folder').click();
    await confirm('Delete');
    await item('contested').waitFor({state: 'detached'});
    assert.deepEqual(Object.keys(await stored('edit/')), ['leased']);
  },

  async 'an application file with a profile, and its export'() {
    await put('apps/shop/ports[1]', '443');
    await open('import/apps/shop/');
    await type('ports: [80]\n"%dev":\n  db:\n    url: mem\n', 'Or paste the text');
    await page.getByText('More options').click();
    await look('import-options');
    await button('Review changes').click();
    await see('profile sections go to apps/shop,dev/');
    await see('2 to add, 1 to delete');
    await look('import-profiles');
    await confirm('Import');
    assert.deepEqual(await stored('apps/'), {'shop,dev/db/url': 'mem', 'shop/ports[0]': '80'});
    await link('Export').click();
    await page.getByLabel('Style').selectOption('Application file');
    await see('url: mem');
    await look('export-application');
  },

  async 'an invalid document is reported before it is saved'() {
    await put('apps/shop/application.yaml', 'a: 1');
    await open('edit/apps/shop/application.yaml');
    await type('a: 1\n    b: [3');
    await see('line 2, column 6', code);
    assert.equal((await code.locator('.wrong').allTextContents()).join(''), ': [3');
    await look('editor-error');
    await button('Review changes').click();
    await see('Applications will reject this document: line 2, column 6', dialog);
    await look('invalid-document');
    await page.getByRole('dialog').getByRole('button', {name: 'Cancel'}).click();
    await page.getByRole('dialog').waitFor({state: 'detached'});
    await button('Cancel').click();
  },
});
