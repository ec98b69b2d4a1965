// Someone on call, who knows only the time, finds a rollout and a change in the activity list, and undoes them.
import assert from 'node:assert/strict';
import {
  addUser, button, confirm, dialog, link, lookAtBothSizes, main, open, page, play, put, see, send, signIn, stored, turnUsersOn,
} from './visitor.mjs';

const MARKUP = '<img src=x onerror=alert(1)>';
const DEV = 'config/kiosk,dev/';
const PROD = 'config/kiosk,prod/';

const entries = page.getByRole('list', {name: 'Activity'}).getByRole('listitem');
const post = (path, message, headers) => send('POST', `/api/v1/${path}`, JSON.stringify(message), headers);

/** Presses Tab until a control has the focus. */
async function tabTo(control) {
  await control.waitFor();
  for (let presses = 0; !await control.evaluate(one => one === document.activeElement); presses++) {
    assert.ok(presses < 40, 'the keyboard does not reach the control');
    await page.keyboard.press('Tab');
  }
}

await play({
  async 'the list has only what the user may read'() {
    await turnUsersOn();
    await post('applications', {name: 'kiosk', profiles: ['dev', 'prod'], approvalProfiles: ['prod'], skipEncryption: true});
    await addUser('olga', 'kiosk-on-call');
    for (let number = 0; number < 20; number++) {
      await put(`${DEV}banner`, `Offer ${number}`);
    }
    await put(`${DEV}password`, 'hunter2');
    await put(`${DEV}greeting`, 'Hello', {'Holdfast-Message': encodeURIComponent(MARKUP)});
    await post('rollouts', {name: 'more-workers', target: 'config/kiosk/', message: 'Prepare for the sale', changes: [{key: `${PROD}workers`, value: '8'}]});
    await post('rollouts/more-workers/start', {}, {'Holdfast-Emergency': 'true'});
    await put('config/rival/size', '1');
    await open();
    await signIn('olga');
    await link('Activity').click();
    await see('Prepare for the sale', entries.first());
    await entries.first().getByText('approval skipped', {exact: true}).waitFor();
    await see(MARKUP, entries.nth(1));
    assert.doesNotMatch(await page.content(), /hunter2|rival/);
    await lookAtBothSizes('activity');
  },

  async 'a rollout is undone with the keyboard'() {
    await tabTo(button('Undo rollout more-workers'));
    await page.keyboard.press('Enter');
    await tabTo(dialog.getByLabel('Emergency'));
    await page.keyboard.press('Space');
    await page.keyboard.type('The kiosks are down');
    await page.keyboard.press('Enter');
    await dialog.waitFor({state: 'hidden'});
    assert.equal((await stored(PROD)).workers, undefined);
    await link('Activity').click();
    await see('The kiosks are down', entries.first());
    await see('No undo: its keys have their earlier values again', entries.nth(1));
  },

  async 'the page of a reverted rollout says so, and a dialog does not outlast its page'() {
    await link('more-workers').click();
    await see('Reverted by the rollout revert-more-workers', main);
    assert.equal(await button('Revert').count(), 0);
    await lookAtBothSizes('reverted');
    await button('Delete').click();
    await dialog.waitFor();
    await page.goBack();
    await dialog.waitFor({state: 'hidden'});
  },

  async 'a change is undone'() {
    await button(/^Undo revision/, entries.filter({hasText: 'greeting'})).click();
    await confirm('Undo');
    await see('Undo revision', entries.first());
    assert.equal((await stored(DEV)).greeting, undefined);
  },

  async 'older entries and other periods are shown'() {
    await button('Older').click();
    await see('Offer 0', main);
    await button('Newer').click();
    await see('The kiosks are down', main);
    await page.getByLabel('Period').selectOption('custom');
    await page.getByLabel('From', {exact: true}).fill('2020-01-01T03:00');
    await page.getByLabel('To', {exact: true}).fill('2020-01-01T02:00');
    await button('Show').click();
    await see('ends before it starts', main);
    await page.getByLabel('To', {exact: true}).fill('2020-01-01T04:00');
    await button('Show').click();
    await see('No activity is recorded', main);
    await lookAtBothSizes('activity-period');
    await page.getByLabel('Period').selectOption('Last hour');
    await see('The kiosks are down', main);
  },
});
