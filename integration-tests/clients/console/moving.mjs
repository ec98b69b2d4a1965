// Values that move: between names, from a file into layers, and between profiles.
import assert from 'node:assert/strict';
import {
  addUser, become, button, call, confirm, dialog, entries, lookAtBothSizes, main, open, page, play, put, see, send, signIn, stored, textbox, turnTo,
  turnUsersOn, type,
} from './visitor.mjs';

const SECTIONS = 'pool=1\nhost=any\n%prod.pool=2\n%staging.pool=3\n';

const contents = async prefix => (await entries(prefix)).map(({key, value, contentType, lease}) => ({key, value, contentType, lease}));
const cells = name => main.getByRole('row').filter({has: page.getByLabel(`Select ${name}`, {exact: true})}).locator('td + td').allInnerTexts();

async function rename(address, name) {
  await turnTo(address);
  await button('Rename').click();
  await textbox('New name').fill(name);
  await button('Review changes').click();
  await see(`Rename to ${name}`, dialog);
}

async function undoRename(key) {
  await button(`Undo revision ${(await entries(key))[0].modRevision}`).click();
  await see('so both names are included', dialog);
}

async function selectAll() {
  for (const box of await dialog.locator('.change').getByRole('checkbox').all()) {
    await box.check();
  }
}

async function importSections() {
  await turnTo('import-into/config/sections,prod');
  await type(SECTIONS, 'Or paste the text');
  await page.getByLabel('Format').selectOption('Properties');
  await button('Review changes').click();
}

await play({
  async 'root signs in'() {
    await turnUsersOn();
    await open();
    await signIn('root');
    await button('Sign out root').waitFor();
  },

  async 'the rename of a key is undone on the page that opens'() {
    await put('one/old', '{}', {'Content-Type': 'application/json'});
    const before = await contents('one/');
    await rename('key/one/old', 'one/new');
    await confirm('Rename');
    await undoRename('one/new');
    await lookAtBothSizes('moving-undo');
    await dialog.getByLabel('one/old').uncheck();
    await button('Undo', dialog).click();
    await see('would be lost', dialog);
    await dialog.getByLabel('one/old').check();
    await confirm('Undo');
    assert.deepEqual(await contents('one/'), before);
  },

  async 'a rename moves the value that another client has written meanwhile'() {
    await put('race/old', 'first');
    await rename('key/race/old', 'race/new');
    await see('race/new', dialog.getByRole('group', {name: 'Changes'}));
    await put('race/old', 'theirs');
    await button('Rename', dialog).click();
    await see('another client has modified', dialog);
    await dialog.getByLabel('race/new').check();
    await dialog.getByLabel('race/old').check();
    await confirm('Rename');
    assert.deepEqual(await stored('race/'), {new: 'theirs'});
  },

  async 'the rename of a folder is undone under either name'() {
    const changes = Array.from({length: 120}, (unused, at) => ({key: `many/old/${at}`, value: String(at % 2)}));
    await send('POST', '/api/v1/apply', JSON.stringify({changes}));
    const before = await contents('many/');
    for (const name of ['new', 'old']) {
      await rename('folder/many/old/', 'many/new/');
      await confirm('Rename');
      await see('new', main.locator('h1'));
      await turnTo(`history/many/${name}/`);
      await undoRename('many/new/');
      await confirm('Undo');
      assert.deepEqual(await contents('many/'), before);
    }
  },

  async 'a key moves back with its lease'() {
    const lease = BigInt((await call('lease/grant', {TTL: 3600})).ID).toString(16);
    await send('PUT', `/api/v1/keys/held/old?lease=${lease}`, 'holder');
    const before = await contents('held/');
    await rename('key/held/old', 'held/new');
    await selectAll();
    await confirm('Rename');
    await undoRename('held/new');
    await selectAll();
    await confirm('Undo');
    assert.deepEqual(await contents('held/'), before);
  },

  async 'an application’s history undoes a rename from another application, and restores the key that it replaced'() {
    await put('config/left/port', '25');
    await put('config/right/mail.port', '26');
    await rename('key/config/left/port', 'config/right/mail/port');
    await see('Another key sets this property now', dialog);
    await confirm('Rename');
    await see('right/', main);
    await turnTo('history-of/config/right');
    await undoRename('config/right/mail/port');
    await confirm('Undo');
    assert.deepEqual([await stored('config/left/'), await stored('config/right/')], [{port: '25'}, {'mail.port': '26'}]);
  },

  async 'each section of a file goes to its layer, also on a profile’s page'() {
    await put('config/sections,prod/pool', '0');
    await importSections();
    await confirm('Cancel');
    await turnTo('applications');
    await turnTo('import-into/config/sections,prod');
    await page.getByLabel('Format').selectOption('Properties');
    await button('Review changes').click();
    await see('config/sections,staging/', dialog);
    await lookAtBothSizes('moving-import');
    await confirm('Import');
    assert.deepEqual(await stored('config/sections,'), {'prod/host': 'any', 'prod/pool': '2', 'staging/pool': '3'});
  },

  async 'profiles are compared by what the application gets'() {
    await put('holdfast/schemas/config/clinic/@application/1',
      JSON.stringify({holdfastSchema: 2, application: 'clinic', version: '1', dialect: 'spring', properties: []}));
    const long = end => `${'word '.repeat(60)}${end}`;
    for (const [key, value] of Object.entries({
      'staging/pool.max-size': '5', 'prod/pool.maxSize': '9', 'staging/pool.min-size': '1', 'prod/pool.minSize': '1',
      'staging/text': '${name}', 'staging/long': long('for testers'), 'prod/long': long('for customers'), 'dev/other': '1',
    })) {
      await put(`config/clinic,${key}`, value);
    }
    await put('config/clinic,prod/text', '${name}', {'Content-Type': 'text/plain; charset=utf-8; literal=true'});
    await turnTo('compare/config/clinic,prod');
    await page.getByLabel('(no profile)').uncheck();
    await page.getByLabel('dev', {exact: true}).uncheck();
    await see('Differences: 3 of 4 properties');
    await page.getByRole('columnheader', {name: 'dev'}).waitFor({state: 'detached'});
    assert.deepEqual(await cells('pool.max-size'), ['9', '5']);
    assert.deepEqual(await cells('text'), ['${name} literal', '${name}']);
    assert.deepEqual((await cells('long')).map(text => text.split(' ').at(-1)), ['customers', 'testers']);
  },

  async 'a selected row is promoted towards the page’s profile'() {
    await page.getByLabel('Select pool.max-size').check();
    assert.deepEqual([await page.getByLabel('Promote from').inputValue(), await page.getByLabel('To', {exact: true}).inputValue()], ['staging', 'prod']);
    await page.getByLabel('Select long').check();
    await page.getByLabel('Select text').check();
    await lookAtBothSizes('moving-comparison');
    await button('Review changes').click();
    await see('for testers', dialog.locator('.plan'));
    await confirm('Promote');
    await see('Differences: 0 of 4 properties');
  },

  async 'an import names the layer that the user may not read'() {
    await call('auth/role/add', {name: 'prod'});
    await call('auth/role/grant', {name: 'prod', perm: {permType: 'READWRITE', key: btoa('config/sections,prod/'), range_end: btoa('config/sections,prod0')}});
    await addUser('pat', 'prod');
    await become('pat');
    await importSections();
    await see('The file has a section for config/sections,staging/', main);
  },
});
