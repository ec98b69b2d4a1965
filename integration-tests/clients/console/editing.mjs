// What is typed or pasted is stored as given, and stays until it is saved or discarded.
import assert from 'node:assert/strict';
import {button, code, confirm, dialog, entries, look, lookAtBothSizes, main, open, page, play, put, see, send, signIn, stored, textbox, turnTo, turnUsersOn}
  from './visitor.mjs';

const PEM = '-----BEGIN PRIVATE KEY-----\nhunter2AAAA\nBBBB\n-----END PRIVATE KEY-----\n';
const FILE = 'db:\n  password: hunter2\n  pool: 5\n';

const post = (path, message) => send('POST', `/api/v1/${path}`, JSON.stringify(message));
const assertMasked = async () => assert.doesNotMatch(await page.content(), /hunter/);
const focusOn = control => control.and(page.locator(':focus')).waitFor();
const draftValues = async name => (await (await send('GET', `/api/v1/rollouts/${name}/changes?reveal=true`)).json()).changes.map(({after}) => after.value);

async function paste(text) {
  await page.evaluate(copied => navigator.clipboard.writeText(copied), text);
  await page.keyboard.press('Control+v');
}

async function begin(name) {
  await button(`Edit ${name}`).click();
  await focusOn(textbox(name));
}

async function edit(name, text) {
  await begin(name);
  await textbox(name).fill(text);
}

async function add(name) {
  await button('Add property').click();
  await textbox('Name').fill(name);
  await confirm('Add');
  await focusOn(textbox(name));
}

async function press(...keys) {
  for (const key of keys) {
    await page.keyboard.press(key);
  }
}

async function save() {
  await press('Control+Enter');
  await confirm('Save');
}

/** The member gets the next write, but the browser does not get its response. */
const loseResponse = (then = async () => {}) => page.route('**/api/v1/batch', async route => {
  await route.fetch();
  await then();
  await route.abort();
}, {times: 1});

await play({
  async 'root signs in'() {
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await turnUsersOn();
    await open();
    await signIn('root');
    await button('Sign out root').waitFor();
  },

  async 'pasted lines keep their line breaks, behind the mask too'() {
    await put('config/paste/size', '1');
    await turnTo('properties/config/paste');
    await add('tls.private-key');
    await paste(PEM);
    await see('••••••••', code);
    await add('banner');
    await paste('one\r\ntwo\nthree');
    await see('three', code);
    await add('api.token');
    await paste('hunter3\n');
    await assertMasked();
    await lookAtBothSizes('editing-pasted');
    await save();
    assert.deepEqual(await stored('config/paste/'), {size: '1', 'tls/private-key': PEM, banner: 'one\r\ntwo\nthree', 'api/token': 'hunter3'});
  },

  async 'an edit keeps the line breaks of a property and of a key'() {
    await put('config/breaks/motd', 'one\r\ntwo');
    await turnTo('properties/config/breaks');
    await begin('motd');
    await press('Control+End', 'Enter', '3');
    await save();
    assert.equal((await stored('config/breaks/')).motd, 'one\r\ntwo\r\n3');
    await put('mixed', 'a\r\nb\nc\rd');
    await turnTo('edit/mixed');
    await focusOn(textbox('Value'));
    await press('Control+a', 'Delete', 'Control+z', 'Control+End', '!');
    await save();
    assert.deepEqual(await stored('mixed'), {'': 'a\r\nb\nc\rd!'});
  },

  async 'typing replaces a masked property, and a revealed one can be edited'() {
    await put('config/mask/db.password', 'hunter2');
    await turnTo('properties/config/mask');
    await begin('db.password');
    await page.emulateMedia({colorScheme: 'dark'});
    await look('editing-secret-dark');
    await page.emulateMedia({colorScheme: 'light'});
    await page.keyboard.type('new-pass');
    await save();
    assert.deepEqual(await stored('config/mask/'), {'db.password': 'new-pass'});
    await button('Reveal values').click();
    await see('new-pass', main);
    await begin('db.password');
    await press('x', 'Backspace');
    await see('0 unsaved changes');
    await button('Reveal db.password').click();
    await textbox('db.password').focus();
    await press('End', '2');
    await save();
    assert.deepEqual(await stored('config/mask/'), {'db.password': 'new-pass2'});
  },

  async 'typing replaces a masked key, at either end'() {
    for (const [name, keys] of [['start', []], ['end', ['Control+End']]]) {
      await put(`vault/${name}/password`, 'hunter2\n');
      await turnTo(`edit/vault/${name}/password`);
      await see('••••••••', code);
      await focusOn(textbox('Value'));
      await press(...keys);
      await page.keyboard.type('new-pass');
      await save();
      await see('History', main);
      assert.deepEqual(await stored(`vault/${name}/`), {password: 'new-pass'});
    }
  },

  async 'typing replaces a secret in a document, and undo masks it again'() {
    await put('config/document/application.yaml', FILE);
    await turnTo('edit/config/document/application.yaml');
    await focusOn(textbox('Value'));
    await press('ArrowDown', 'End', 'Delete', 'x', 'Control+z');
    await see('password: ••••••••', code);
    await assertMasked();
    await press('End');
    await page.keyboard.type('new-pass');
    await save();
    assert.deepEqual(await stored('config/document/'), {'application.yaml': FILE.replace('hunter2', 'new-pass')});
  },

  async 'a contested and a deselected edit stay unsaved'() {
    await Promise.all(['a', 'b', 'c'].map(name => put(`config/kept/${name}`, '1')));
    await turnTo('properties/config/kept');
    for (const name of ['a', 'b', 'c']) {
      await edit(name, `my ${name}`);
    }
    await put('config/kept/b', 'theirs');
    await press('Control+Enter');
    await dialog.getByLabel('config/kept/c').uncheck();
    await confirm('Save');
    await button('Edit a').waitFor();
    assert.deepEqual(await stored('config/kept/'), {a: 'my a', b: 'theirs', c: '1'});
    await see('2 unsaved changes');
    assert.deepEqual([await textbox('b').inputValue(), await textbox('c').inputValue()], ['my b', 'my c']);
    await button('Discard').click();
  },

  async 'the text of a layer keeps a deselected line, and its secret is replaced'() {
    await put('config/lines/db.password', 'hunter2');
    await turnTo('text-of/config/lines');
    await textbox('Keys of config/lines/').focus();
    await press('End');
    await page.keyboard.type('new-pass\nlater=1');
    await press('Control+Enter');
    await dialog.getByLabel('config/lines/later').uncheck();
    await confirm('Save');
    await see('Unsaved text restored');
    assert.deepEqual(await stored('config/lines/'), {'db.password': 'new-pass'});
    await button('Review changes').click();
    await see(/^1 to add$/, dialog);
    await confirm('Save');
    assert.deepEqual(await stored('config/lines/'), {'db.password': 'new-pass', later: '1'});
  },

  async 'a revision outlasts a cancelled review'() {
    await post('rollouts', {name: 'typed', target: 'config/typed/', changes: [{key: 'config/typed/size', value: '1'}]});
    await turnTo('rollout/typed');
    await button('Revise').click();
    await textbox('config/typed/size').fill('2');
    await button('Review changes').click();
    await see('1 to add', dialog);
    await button('Cancel', dialog).click();
    await see('Unsaved edits restored', dialog);
    await confirm('Cancel');
    await button('Revise').click();
    assert.equal(await textbox('config/typed/size').inputValue(), '2');
    await confirm('Discard');
    await button('Revise').click();
    assert.equal(await textbox('config/typed/size').inputValue(), '1');
    await confirm('Cancel');
  },

  async 'a revised file has one mask, for its secret'() {
    await post('rollouts', {name: 'file', target: 'config/file/', changes: [{key: 'config/file/application.yaml', value: FILE}]});
    await turnTo('rollout/file');
    await button('Revise').click();
    await see('pool: 5', code);
    assert.equal(await code.locator('.mask').count(), 1);
    await assertMasked();
    await lookAtBothSizes('editing-revise');
    await button('Reveal config/file/application.yaml').click();
    await see('hunter2', code);
    await textbox('config/file/application.yaml').focus();
    await press('Control+End', 'ArrowLeft', '0', 'Control+Enter');
    await button('Save as draft').click();
    await button('Save draft').click();
    await dialog.first().waitFor({state: 'detached'});
    assert.deepEqual(await draftValues('file'), [FILE.replace('5', '50')]);
  },

  async 'a revision replaces no newer draft'() {
    const draft = value => post('rollouts', {name: 'race', target: 'config/race/', replace: true, changes: [{key: 'config/race/size', value}]});
    await draft('1');
    await turnTo('rollout/race');
    await button('Revise').click();
    await textbox('config/race/size').fill('2');
    await button('Review changes').click();
    await button('Save as draft').click();
    await draft('theirs');
    await button('Save draft').click();
    await see('has been replaced or deleted');
    await textbox('Name').fill('mine');
    await button('Save draft').click();
    await dialog.first().waitFor({state: 'detached'});
    assert.deepEqual([await draftValues('race'), await draftValues('mine')], [['theirs'], ['2']]);
  },

  async 'a cancelled review keeps its message and its duration'() {
    await put('config/again/size', '1');
    await turnTo('properties/config/again');
    await edit('size', '2');
    await press('Control+Enter');
    await dialog.getByLabel('Message (optional)').fill('for the sale');
    await dialog.getByLabel('Undo after').fill('30');
    await confirm('Cancel');
    await button('Review changes').click();
    assert.deepEqual([await dialog.getByLabel('Message (optional)').inputValue(), await dialog.getByLabel('Undo after').inputValue()], ['for the sale', '30']);
    await confirm('Cancel');
    await button('Discard').click();
  },

  async 'the preview of a list of shared layers masks a secret'() {
    for (const name of ['broker', 'orders']) {
      await post('applications', {name, skipEncryption: true});
    }
    await put('config/broker/sasl.password', 'hunter2');
    await turnTo('setup/config/orders');
    await button('Change shared layers').click();
    await dialog.getByLabel('Shared layers, separated by commas').fill('broker');
    await see('sasl.password', dialog.locator('.plan'));
    assert.match(await dialog.locator('.plan td[data-label=After]').innerText(), /^••••••••/);
    await confirm('Cancel');
  },

  async 'Ctrl+Enter twice opens one review'() {
    await put('config/twice/size', '1');
    await turnTo('properties/config/twice');
    await edit('size', '2');
    const {promise: pressed, resolve} = Promise.withResolvers();
    let requests = 0;
    await page.route('**/api/v1/property-update', async route => {
      requests++;
      await pressed;
      await route.continue();
    });
    await press('Control+Enter', 'Control+Enter');
    resolve();
    await see('1 to change', dialog);
    await confirm('Save');
    await button('Edit size').waitFor();
    await page.unroute('**/api/v1/property-update');
    assert.equal(requests, 1);
  },

  async 'a save whose response is lost is reported as applied'() {
    await put('config/lost/size', '1');
    await turnTo('properties/config/lost');
    await edit('size', '2');
    await loseResponse();
    await save();
    await see('1 change applied');
    await button('Edit size').waitFor();
  },

  async 'a draft whose response is lost is not reported as unsaved'() {
    await edit('size', '3');
    await page.route('**/api/v1/rollouts', route => (route.request().method() === 'POST' ? route.fetch().then(() => route.abort()) : route.continue()));
    await press('Control+Enter');
    await button('Save as draft').click();
    await button('Save draft').click();
    await see('The draft may have been saved');
    await page.unroute('**/api/v1/rollouts');
    await button('Save draft').click();
    await see('is in use');
    await press('Escape', 'Escape');
    await dialog.first().waitFor({state: 'detached'});
    await button('Discard').click();
  },

  async 'a repeated save is recognized, and a later change is not blamed on it'() {
    const keys = '**/api/v1/keys/*';
    for (const [name, theirs] of [['repeated'], ['overwritten', 'theirs']]) {
      await put(name, 'first');
      await turnTo(`edit/${name}`);
      await see('first', code);
      await focusOn(textbox('Value'));
      await press('Control+End', '!');
      await loseResponse(() => (theirs ? put(name, theirs) : page.route(keys, route => route.abort())));
      await press('Control+Enter');
      await button('Save', dialog).click();
      await see('may have been written', dialog);
      await page.unroute(keys);
      await button('Save', dialog).click();
      if (theirs) {
        await see('Your earlier attempt may have been written', dialog);
        await confirm('Cancel');
        await button('Cancel').click();
      } else {
        await see('1 change applied');
        await see('History', main);
        assert.deepEqual((await entries(name)).map(({value, version}) => [value, version]), [['first!', 2]]);
      }
    }
  },
});
