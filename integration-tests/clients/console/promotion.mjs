// A step of JourneyIT: the approver follows a webhook's link. With ALL_PAGES set, root then takes a screenshot of every page.
import assert from 'node:assert/strict';
import {become, button, confirm, dialog, lookAtBothSizes, main, open, page, play, see, signIn} from './visitor.mjs';

const [password, rootPassword, address] = process.argv.slice(-3);
const assertMasked = async () => assert.doesNotMatch(await page.content(), /hunter/);

await play({
  async 'the approver sees the old and the new value'() {
    await page.goto(address);
    await signIn('avi', password);
    for (const part of ['.plan', '.diff']) {
      await see('formerly', main.locator(part));
      await see('promoted', main.locator(part));
    }
    await lookAtBothSizes('promotion');
    await button('Approve', main).click();
    await confirm('Approve');
    await see('Approved by');
  },

  async 'a property is marked as secret, and one switch reveals the page'() {
    await open('properties/config/shop,dev');
    await see('promoted', main);
    await button('Add property').click();
    await dialog.getByLabel('Name').fill('door');
    await confirm('Add');
    await button('Mark as secret: door').click();
    await confirm('Mark as secret');
    await main.locator('input[type=password]').fill('hunter2');
    await button('Review changes').click();
    await dialog.locator('.plan .concealed').waitFor();
    await button('Reveal values', dialog).waitFor();
    await lookAtBothSizes('secret-review');
    await confirm('Save');
    await button('Edit door').waitFor();
    await assertMasked();
    const maskedDefault = await main.locator('td[data-label=Default] .concealed').boundingBox();
    assert.ok(maskedDefault.height < 30, `a masked default is ${maskedDefault.height} px high`);
    await lookAtBothSizes('secret-properties');
    await button(/^Reveal/).click();
    await see('hunter2', main);
    await see(/^hunter$/, main);
    await button('Hide values').click();
    await assertMasked();
  },

  async 'root opens every page'() {
    if (!process.env.ALL_PAGES) {
      return;
    }
    await become('root', rootPassword);
    const pages = (names, path) => names.split(' ').map(name => [name, path]);
    for (const [name, path] of [...pages('applications inbox rollouts leases audit members backups tenants users', ''),
      ...pages('properties text-of compare history-of import-into instances rollouts-of setup', 'config/shop,dev'),
      ...pages('folder history import export promote new', 'config/shop,dev/'), ...pages('key edit', 'config/shop,dev/door'), ['search', 'password']]) {
      await open(`${name}/${path}`);
      await page.waitForTimeout(1000);
      await lookAtBothSizes(`page-${name}`);
      await assertMasked();
    }
  },
});
