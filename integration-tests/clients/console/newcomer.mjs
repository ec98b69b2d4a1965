// Somebody who has never seen the console finds a key, changes it, sees who changed it before, and undoes the change.
import assert from 'node:assert/strict';
import {
  PHONE, addUser, button, confirm, dialog, item, link, look, main, open, page, play, put, see, signIn, stored, textbox,
  tokenOf, turnUsersOn, type, value,
} from './visitor.mjs';

const KEY = 'config/shop/greeting';

async function tabTo(target) {
  await target.waitFor();
  for (let presses = 0; !await target.evaluate(control => control === document.activeElement); presses++) {
    assert.ok(presses < 30, 'Tab does not get there');
    await page.keyboard.press('Tab');
  }
}

async function press(...keys) {
  for (const key of keys) {
    await page.keyboard.press(key);
  }
}

await play({
  async 'the first key of a store without users'() {
    await open('folder/');
    await link('New key').click();
    await page.getByLabel('Key (use slashes').fill(KEY);
    await type('Hello');
    await button('Review changes').click();
    await confirm('Save');
    await see('Hello', value);
    await page.goto('about:blank');
    await turnUsersOn();
    await addUser('deployer', 'root');
    await put(KEY, 'Welcome to the shop', {Authorization: await tokenOf('deployer')});
    await put('config/shop/db/url', 'jdbc:postgresql://db.example/shop');
    await put('config/shop/limits', '{"basket": 50}', {'Content-Type': 'application/json'});
    await put('config/billing/currency', 'EUR');
  },

  async 'signs in, finds, changes, sees who, undoes'() {
    await open('folder/');
    await signIn('root');
    await link('config/').waitFor();
    await page.getByLabel('Search applications, properties and keys').fill('WELCOME');
    await press('Enter');
    await see('1 found in 4 keys');
    await look('1-find');
    await link(KEY).click();
    await link('Edit').click();
    await type('Welcome to the sale');
    await button('Review changes').click();
    assert.equal(await dialog.locator('ins mark').innerText(), 'sale');
    await look('2-change');
    await confirm('Save');
    await see('the sale', value);
    await see(/by deployer · \d+ \w+ \d{4}/, main.getByRole('listitem').nth(1));
    await look('3-who');
    await button(/^Undo/).first().click();
    await confirm('Undo');
    await see('the shop', value);
    await look('4-undone');
    assert.deepEqual(await stored(KEY), {'': 'Welcome to the shop'});
  },

  async 'by keyboard alone, in the dark'() {
    await page.emulateMedia({colorScheme: 'dark'});
    await page.goto('about:blank');
    await open('folder/');
    await tabTo(item('config/'));
    await press('ArrowRight');
    await item('billing/').waitFor();
    await press('ArrowDown', 'ArrowRight');
    await item('currency').waitFor();
    await press('ArrowDown', 'Enter');
    await tabTo(link('Edit'));
    await press('Enter');
    await textbox('Value').waitFor();
    await press('Control+a', 'C', 'H', 'F');
    await look('dark-edit');
    await press('Control+Enter');
    await tabTo(button('Save').and(page.locator(':enabled')));
    await press('Enter');
    await see('CHF', value);
    await look('dark-key');
    await press('/', 'c', 'h', 'f', 'Enter');
    await link('config/billing/currency').waitFor();
  },

  async 'on a phone'() {
    await page.setViewportSize(PHONE);
    await button('Dark theme').click();
    for (const name of ['Keys', 'config/', 'shop/']) {
      await link(name).click();
    }
    await link('greeting').waitFor();
    await look('phone-folder');
    await link('greeting').click();
    await value.waitFor();
    await look('phone-key');
    await button(/^Restore revision/).last().click();
    await dialog.waitFor();
    await look('phone-review');
    await confirm('Restore');
    await see('Hello', value);
  },
});
