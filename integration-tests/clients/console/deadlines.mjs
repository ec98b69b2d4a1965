// A temporary change is requested by keyboard, approved and made permanent; another one undoes itself.
import assert from 'node:assert/strict';
import {addUser, become, button, call, confirm, dialog, lookAtBothSizes, main, open, page, play, put, see, send, signIn, stored, textbox, turnUsersOn}
  from './visitor.mjs';

const PROPERTIES = 'properties/config/kiln,prod';
const RULE = '/api/v1/approval-rules?prefix=config/kiln,prod/';

const post = (path, message = {}) => send('POST', `/api/v1/${path}`, JSON.stringify(message));
const row = name => page.getByRole('row').filter({has: button(`Edit ${name}`)});

async function press(control) {
  await control.focus();
  await page.keyboard.press('Enter');
}

await play({
  async 'the review makes a change temporary'() {
    await turnUsersOn();
    await call('auth/role/add', {name: 'potter'});
    await call('auth/role/grant', {name: 'potter', perm: {permType: 'READWRITE', key: btoa('config/kiln,'), range_end: btoa('config/kiln0')}});
    await addUser('potter', 'potter');
    await put('config/kiln,prod/level', 'INFO');
    await put('config/kiln/cache', 'on');
    await send('PUT', RULE);
    await open(PROPERTIES);
    await signIn('potter');
    await press(button('Edit level'));
    await main.locator('tr.edited').getByRole('textbox').fill('DEBUG');
    await page.keyboard.press('Control+Enter');
    await see('only through an approved draft', dialog);
    await textbox('Message (optional)').focus();
    await page.keyboard.press('Tab');
    await page.keyboard.type('15');
    await lookAtBothSizes('temporary-review');
    await page.keyboard.press('Enter');
    await textbox('Name').fill('verbose-kiln');
    await see(/restored 15\smin after the publication/, page.getByRole('dialog', {name: 'Request approval'}));
    await page.keyboard.press('Enter');
    await see('needs the approval', main);
  },

  async 'the approver sees the duration, and the deadline shows beside the property'() {
    await become('root');
    await open('rollout/verbose-kiln');
    await button('Approve').click();
    await see('15m after its publication, the previous values are restored', dialog);
    await confirm('Approve');
    await post('rollouts/verbose-kiln/start');
    await open(PROPERTIES);
    await see('temporary', row('level'));
    await lookAtBothSizes('temporary-property');
  },

  async 'cancelling the deadline takes two users'() {
    await press(row('level').getByRole('link', {name: /^until/}));
    await press(button('Cancel the deadline'));
    await confirm('Make permanent');
    await see('root asks to make it permanent');
    await become('potter');
    await open('rollout/verbose-kiln');
    await button('Approve the cancellation').waitFor();
    await lookAtBothSizes('temporary-rollout');
    await button('Approve the cancellation').click();
    await confirm('Make permanent');
    await see('The deadline was cancelled (by root, approved by potter)');
  },

  async 'a deadline restores a removed property'() {
    await send('DELETE', RULE);
    await post('rollouts', {name: 'uncached', target: 'config/kiln/', durationSeconds: 1, changes: [{key: 'config/kiln/cache', deleted: true}]});
    await post('rollouts/uncached/start');
    await open('rollout/uncached');
    await see('The deadline passed');
    assert.equal(await button('Revert').count(), 0);
    assert.deepEqual(await stored('config/kiln'), {',prod/level': 'DEBUG', '/cache': 'on'});

    await Promise.all(['verbose-kiln', 'keep-verbose-kiln', 'uncached', 'revert-uncached'].map(name => send('DELETE', `/api/v1/rollouts/${name}`)));
    await call('kv/deleterange', {key: btoa('config/kiln,'), range_end: btoa('config/kiln0')});
    await call('auth/user/delete', {name: 'potter'});
    await call('auth/role/delete', {role: 'potter'});
  },
});
