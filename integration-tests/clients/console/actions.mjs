// The inbox and the buttons offer what the user can do, and dialogs say what will happen.
import assert from 'node:assert/strict';
import {addUser, become, button, confirm, dialog, lookAtBothSizes, main, open, page, play, put, see, send, signIn, stored, tokenOf, turnUsersOn}
  from './visitor.mjs';

const post = async (user, path, message = {}) => send('POST', `/api/v1/${path}`, JSON.stringify(message), {Authorization: await tokenOf(user)});
const propose = (name, key, value, more) => post('ann', 'rollouts', {name, target: 'config/shop/', changes: [{key: `config/shop,prod/${key}`, value}], ...more});
const waiting = main.getByRole('table', {name: 'Waiting for your approval'});

async function publish(name) {
  const {draftId} = await (await send('GET', `/api/v1/rollouts/${name}`, undefined, {Authorization: await tokenOf('bob')})).json();
  await post('bob', `rollouts/${name}/approve`, {draftId});
  await post('ann', `rollouts/${name}/start`);
}

await play({
  async 'the inbox has a request to keep a change, and no draft that cannot start'() {
    await turnUsersOn();
    await put('config/shop,prod/size', '1');
    await put('config/shop,prod/level', 'INFO');
    await post('root', 'applications', {name: 'shop', profiles: ['prod'], approvalProfiles: ['prod'], adopt: true, skipEncryption: true});
    await Promise.all(Object.entries({ann: 'editors', bob: 'approvers', vic: 'viewers', olga: 'on-call'}).map(([user, role]) => addUser(user, `shop-${role}`)));
    await propose('winner', 'size', '2');
    await propose('loser', 'size', '3');
    await publish('winner');
    await propose('debug', 'debug', 'on', {durationSeconds: 3600});
    await publish('debug');
    await post('ann', 'rollouts/debug/cancel-deadline');
    await open('inbox/');
    await signIn('bob');
    await see('keep-debug', waiting);
    assert.equal(await waiting.getByRole('link').count(), 1);
    await see('1', page.locator('#inbox'));
    await lookAtBothSizes('actions-inbox');
  },

  async 'a viewer is offered nothing, and an approver can decline the request'() {
    await become('vic');
    await open('rollout/debug');
    await see('ann asks to make it permanent', main);
    assert.deepEqual(await main.getByRole('button').allInnerTexts(), []);
    await become('bob');
    await open('rollout/keep-debug');
    await see('no longer undone at its deadline', main);
    await lookAtBothSizes('actions-keep');
    await button('Reject').click();
    await dialog.getByRole('textbox').fill('Too verbose');
    await confirm('Reject');
    await see('Rejected by bob', main);
    await become('ann');
    await open('inbox/');
    await see('Too verbose', main);
  },

  async 'a revert shows its values, and its approver learns of the restarts'() {
    await open('rollout/winner');
    await button('Revert').click();
    await see('config/shop,prod/size', dialog);
    await dialog.getByLabel('Restart the instances').check();
    await lookAtBothSizes('actions-revert');
    await confirm('Revert');
    await see('needs the approval', main);
    await become('bob');
    await open('rollout/revert-winner');
    await button('Approve').click();
    await see(/restart/, dialog);
    await confirm('Approve');
    await button('Start').click();
    await see(/restart/, dialog);
    assert.equal(await dialog.getByLabel('Restart:').count(), 0);
    await lookAtBothSizes('actions-start');
    await page.keyboard.press('Escape');
  },

  async 'a temporary change in an emergency is published, with its reason'() {
    await become('olga');
    await open('properties/config/shop,prod');
    await button('Edit level').click();
    await main.locator('tr.edited').getByRole('textbox').fill('TRACE');
    await page.keyboard.press('Control+Enter');
    await dialog.getByLabel(/^Undo after/).fill('15');
    await dialog.getByRole('checkbox', {name: /Emergency/}).check();
    await dialog.getByLabel(/Reason/).fill('Checkout is down');
    // The checkbox has asked for another preview, and Enter does nothing until that is shown.
    await button('Save', dialog).and(page.locator(':enabled')).waitFor();
    await page.keyboard.press('Enter');
    await button('Publish').click();
    await see('Checkout is down', main);
    await see('temporary', main.locator('.title'));
    assert.equal((await stored('config/shop,prod/')).level, 'TRACE');
    await lookAtBothSizes('actions-emergency');
  },
});
