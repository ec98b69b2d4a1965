// Secrets, searching by property, whitespace, sorting and renaming; leases, the audit log and backups.
import assert from 'node:assert/strict';
import {
  PHONE, addUser, button, call, code, confirm, dialog, entries, link, look, main, open, page, play, put, see, send, signIn, stored, textbox,
  turnUsersOn, value,
} from './visitor.mjs';

const DOCUMENT = `spring:
  datasource:
    url: jdbc:postgresql://app:hunter2@db/till
    password: hunter3
  mail:
    host: post
signing-key: |
  hunter4
pool: 5
`;

const assertMasked = async () => assert.doesNotMatch(await page.content(), /hunter/);
const names = () => main.locator('td[data-label=Name]').allTextContents();

await play({
  async 'secrets are masked until they are revealed'() {
    await turnUsersOn();
    await put('config/till/application.yaml', DOCUMENT);
    await put('config/till/db-password', 'hunter0');
    await put('config/till/db-password', 'hunter1');
    await put('config/till/spring/datasource/url', 'jdbc:h2:mem');
    await open('folder/config/till/');
    await signIn('root');
    await button('Reveal values').waitFor();
    await assertMasked();
    await button('Reveal values').click();
    await see('hunter1');
    for (const [address, text] of [['history/config/till/', 'host: post'], ['export/config/till/', 'db-password'],
      ['search/password', /^\d+ found in \d+ keys/], ['key/config/till/db-password', 'added'], ['key/config/till/application.yaml', 'added']]) {
      await open(address);
      await see(text, main);
      await button(/^Reveal/).first().waitFor();
      await assertMasked();
    }
    await see('pool: 5', value);
    await look('secret-document');
    await button('Reveal values').click();
    assert.equal(await value.textContent(), DOCUMENT);
  },

  async 'a document is edited without revealing its secrets'() {
    await link('Edit').click();
    await see('pool', code);
    await page.keyboard.press('Control+End');
    await page.keyboard.insertText('size: 6 ');
    await look('secret-editor');
    await button('Review changes').click();
    await see('size: 6', dialog);
    await assertMasked();
    await confirm('Save');
    assert.deepEqual(await stored('config/till/application.yaml'), {'': `${DOCUMENT}size: 6 `});
  },

  async 'what a secret refers to is masked on every page, and a switch on none'() {
    await put('config/turnstile/db.password', '${pg}');
    await put('config/turnstile/pg', 'hunter5');
    await put('config/turnstile/features.password-reset', 'true');
    for (const address of ['properties/config/turnstile', 'folder/config/turnstile/', 'history/config/turnstile/', 'history-of/config/turnstile', 'text-of/config/turnstile',
      'export/config/turnstile/', 'search/turnstile/', 'key/config/turnstile/pg', 'edit/config/turnstile/pg']) {
      await page.goto('about:blank');
      await open(address);
      await see(address.endsWith('/pg') ? /••••••••/ : /true/, main);
      await assertMasked();
    }
    await call('kv/deleterange', {key: btoa('config/turnstile/'), range_end: btoa('config/turnstile0')});
  },

  async 'a property is found in keys and documents'() {
    await open('search/spring.datasource.url');
    await link('config/till/spring/datasource/url').waitFor();
    await see('line 3', main.getByRole('listitem').filter({hasText: 'config/till/application.yaml'}));
    await assertMasked();
    await look('search-property');
    await link('till › spring.datasource.url').click();
    await see(/^1 of \d+ properties/);
  },

  async 'the value of a secret is not found'() {
    await open('search/unter');
    await see(/^0 found in \d+ keys/);
  },

  async 'many applications are paged, filtered and found'() {
    const crowd = Array.from({length: 60}, (unused, at) => `crowd-${String(at).padStart(2, '0')}`);
    await call('kv/txn', {success: crowd.map(name => ({request_put: {key: btoa(`config/${name},prod/size`), value: btoa('1')}}))});
    await link('Applications').click();
    await page.getByLabel('Filter applications').fill('crowd');
    await see('1–25 of 60 applications');
    await button('Next').click();
    await see('by root', main.getByRole('row', {name: 'crowd-25'}));
    await open('search/crowd-59');
    await page.getByRole('list', {name: 'Applications'}).getByRole('link', {name: 'crowd-59'}).click();
    await link('Setup').click();
    await page.getByLabel('Framework').selectOption('Spring Boot');
    await see(/#---[^]*holdfast\.config\.application=crowd-59/);
    await button('Encrypt').click();
    await see('holdfast encryption rewrite --application crowd-59', dialog);
    await confirm('Encrypt');
    await see('encrypted', main.locator('.title'));
    await call('holdfast/encryption/change', {unmarked: ['/', ','].map(end => btoa(`config/crowd-59${end}`))});
    await call('kv/deleterange', {key: btoa('config/crowd-'), range_end: btoa('config/crowd.')});
  },

  async 'whitespace, counts and sorting'() {
    await put('odds/size', '10');
    await put('odds/size ', '9\n');
    await put('odds/a\u00a0b/c', '{}', {'Content-Type': 'application/json'});
    await put('odds/quarkus.hibernate-orm.database.generation.create-schemas', '');
    await open('folder/odds/');
    await see('4 keys, including subfolders');
    await see('1 key', page.getByRole('row', {name: /b\//}));
    assert.deepEqual(await main.locator('.invisible').evaluateAll(marks => marks.map(mark => mark.dataset.sign)), ['NBSP', '·', '↵']);
    await button('Sort by Revision').click();
    await main.locator('[aria-sort=ascending]').waitFor();
    assert.deepEqual((await names()).slice(0, 2), ['size', 'size ']);
    await button('Sort by Revision').click();
    await main.locator('[aria-sort=descending]').waitFor();
    assert.deepEqual((await names()).slice(1, 3), ['size ', 'size']);
    await look('whitespace');
  },

  async 'renaming keeps values and types, and overwrites nothing'() {
    await open('key/odds/size%20');
    await see('9', value);
    await button('Rename').click();
    await textbox('New name').fill('odds/size');
    await button('Review changes').click();
    await see('already exists');
    await confirm('Cancel');
    await open('folder/odds/');
    await link('size').first().waitFor();
    const contents = async prefix => (await entries(prefix)).map(entry => [entry.key.slice(prefix.length), entry.value, entry.contentType]);
    const before = await contents('odds/');
    await button('Rename').click();
    await textbox('New name').fill('evens');
    await button('Review changes').click();
    await dialog.getByRole('checkbox').first().uncheck();
    await button('Rename', dialog).click();
    await see('would be lost');
    await dialog.getByRole('checkbox').first().check();
    await confirm('Rename');
    assert.deepEqual([await contents('odds/'), await contents('evens/')], [[], before]);
  },

  async 'a lease is found from its key, and revoked'() {
    const lease = BigInt((await call('lease/grant', {TTL: 5400})).ID).toString(16);
    await send('PUT', `/api/v1/keys/locks/nightly?lease=${lease}`, 'held');
    await open('key/locks/nightly');
    await link(lease).click();
    await see(/1\sh\s30\smin/, page.getByRole('row', {name: 'locks/nightly'}));
    await look('leases');
    await button(`Revoke lease ${lease}`).click();
    await confirm('Revoke');
    await see(/No lease has this ID|There are no leases/);
    assert.deepEqual(await stored('locks/'), {});
  },

  async 'the audit log begins with the newest of many records'() {
    for (let step = 0; step < 6; step++) {
      await Promise.all(Array.from({length: 50}, () => put('audited/many', 'x')));
    }
    await put('audited/last', 'x');
    await link('Audit log').click();
    await textbox('Key prefix').fill('audited/');
    await button('Search').click();
    await see('audited/last', main.getByRole('row').nth(1));
    await button('Show older').click();
    await see('The newest 200 records');
    await textbox('Key prefix').fill('locks/');
    await button('Search').click();
    await see('locks/nightly');
    await look('audit');
  },

  async 'backups, for those with the privilege'() {
    await link('Members').click();
    await see(/ ago$/, page.getByRole('table', {name: 'Backups and certificates'}));
    const inDays = days => new Date(Date.now() + days * 86_400_000).toISOString();
    await page.route('**/api/v1/members*', async route => {
      const json = await (await route.fetch()).json();
      json.members[0].backup = {newestAt: inDays(-3), overdue: true};
      json.members[0].certificates = [['clients', 9.5], ['peers', -1], ['peers CA', 3000.5]].map(([use, days]) => ({use, expiresAt: inDays(days)}));
      await route.fulfill({json});
    });
    for (const text of ['has missed a backup', 'clients: 9 days left', 'peers: expired', 'peers CA: 3,000 days left']) {
      await see(text);
    }
    await look('members-overdue');
    await page.unrouteAll({behavior: 'wait'});
    await link('Backups').click();
    await see(/^holdfast-.*-r\d+\.db$/);
    await look('backups');
    await page.setViewportSize(PHONE);
    await look('phone-backups');
    await call('auth/role/add', {name: 'onlooker'});
    await addUser('onlooker', 'onlooker');
    await button('Sign out root').click();
    await signIn('onlooker');
    await button('Sign out onlooker').waitFor();
    assert.equal(await link('Backups').or(link('Audit log')).count(), 0);
    await open('backups');
    await see('requires the snapshot privilege');
  },
});
