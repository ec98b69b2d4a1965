// A step of JourneyIT: a member of the on-call role, who knows only when the trouble began, undoes the rollout of that time.
import assert from 'node:assert/strict';
import {button, confirm, dialog, link, look, lookAtBothSizes, main, open, page, play, see, signIn} from './visitor.mjs';

const CLICKS_MAX = 5;
const [password, time, reason] = process.argv.slice(-3);

await play({
  async 'the last entry before that time is undone in at most five clicks'() {
    await open();
    await signIn('olga', password);
    await button('Sign out olga').waitFor();
    await page.evaluate(() => {
      window.clicks = 0;
      document.addEventListener('pointerdown', () => window.clicks++, {capture: true});
    });

    await link('Activity').click();
    const entries = main.getByRole('list', {name: 'Activity'}).getByRole('listitem');
    await entries.first().waitFor();
    await lookAtBothSizes('on-call-activity');
    const times = await entries.evaluateAll(all => all.map(one => Date.parse(one.querySelector('time').dateTime)));
    await entries.nth(times.findIndex(one => one <= Date.parse(time))).getByRole('button', {name: /^Undo/}).click();
    await dialog.getByLabel('Emergency').check();
    await page.keyboard.type(reason);
    await lookAtBothSizes('on-call-revert');
    await confirm('Revert');

    const clicks = await page.evaluate(() => window.clicks);
    console.log(`${clicks} clicks`);
    assert.ok(clicks > 0 && clicks <= CLICKS_MAX, `${clicks} clicks`);
    await see('restarting', main.locator('.title'));
    await see(reason, main);
    await look('on-call-restarting');
  },
});
