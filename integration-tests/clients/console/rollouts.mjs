// A change that needs approval becomes a draft, and is rolled out to four simulated instances.
import assert from 'node:assert/strict';
import {
  addUser, button, call, confirm, dialog, entries, link, look, lookAtBothSizes, main, open, page, play, put, see, send, signIn, stored, textbox,
  tokenOf, turnUsersOn, type,
} from './visitor.mjs';

const MARKUP = '<img src=x onerror=alert(1)>';
const IDS = ['a1', 'a2', 'a3', 'a4'];

const report = (id, rollouts = []) => put(`holdfast/instances/till/${id}`, JSON.stringify({
  format: 1, instance: `1@till-${id}`, id, revision: 1, since: new Date(), prefixes: ['config/till/'], labels: {zone: id < 'a3' ? 'a' : 'b'}, rollouts,
}));

/** Waits until that many instances are selected, and lets them report. */
async function answer(number, outcome, ...others) {
  await see(`${number} applying`, main);
  for (const [at, {key, value}] of (await entries('holdfast/rollouts/chosen/till/')).entries()) {
    const [id, run] = key.split('/').slice(-2);
    await report(id, [{run, check: Number(value.split(' ')[1]), ready: true, ...(others[at - 1] ?? outcome)}]);
  }
}

const state = text => main.locator('.title').getByRole('status').getByText(text, {exact: true}).waitFor();
const named = name => page.getByRole('dialog', {name});
const post = async (path, message) => (await send('POST', `/api/v1/${path}`, JSON.stringify(message))).json();

async function become(before, user) {
  await button(`Sign out ${before}`).click();
  await signIn(user);
  await button(`Sign out ${user}`).waitFor();
}

async function act(verb, confirmation = verb) {
  await button(verb, main).click();
  await confirm(confirmation);
}

await play({
  async 'root requires approval'() {
    await turnUsersOn();
    await call('auth/role/add', {name: 'cashier'});
    await call('auth/role/grant', {name: 'cashier', perm: {permType: 'READWRITE', key: btoa('config/till,'), range_end: btoa('config/till0')}});
    await addUser('carla', 'cashier');
    await Promise.all([put('config/till/pool', '10'), put('config/till/password', 'hunter2'), ...IDS.map(id => report(id))]);
    await open('rollouts-of/config/till');
    await signIn('root');
    await button('Require approval').click();
    assert.equal(await textbox('Stages of every rollout (optional)').inputValue(), '1@1m,100%');
    await lookAtBothSizes('require-approval');
    await textbox('Stages of every rollout (optional)').clear();
    await confirm('Require approval');
    await see('1 user with write permission');
  },

  async 'a write that needs approval becomes a draft'() {
    await become('root', 'carla');
    await open('import/config/till/');
    await type('pool: 20\npassword: hunter3\n', 'Or paste the text');
    await button('Review changes').click();
    await see('only through an approved draft', dialog);
    await lookAtBothSizes('approval-required');
    assert.equal(await dialog.getByLabel('Emergency').isVisible(), false);
    await textbox('Message (optional)').fill(`More connections ${MARKUP}`);
    await button('Request approval').click();
    await textbox('Name').fill('larger-pool');
    assert.equal(await named('Request approval').getByLabel('Message').count(), 0, 'the review has asked for the message');
    await look('save-as-draft');
    await button('Send request', named('Request approval')).click();
    await state('draft, needs approval');
    await see(MARKUP, main);
    await see('needs the approval');
    await button('Reveal values').waitFor();
    assert.doesNotMatch(await page.content(), /hunter/);
    assert.equal(await button('Approve').count(), 0);
    assert.equal((await stored('config/till/')).pool, '10');
  },

  async 'another user approves it, and a failure rolls it back'() {
    await become('carla', 'root');
    await link('Rollouts').click();
    await link('larger-pool').click();
    await act('Approve');
    await see('Approved by');
    await button('Start').click();
    await dialog.getByLabel('Restart').check();
    await dialog.getByLabel('no instance has read a changed property').check();
    await confirm('Start');
    await see('starting instances only, every property must be applied');
    await see(/Waiting for .*start/);
    await lookAtBothSizes('rollout-restart');
    await act('Abort');
    await act('Start again', 'Start');
    await answer(1, {ready: false, failure: `readiness is down ${MARKUP}`});
    await state('rolled back, unconfirmed');
    await see(`readiness is down ${MARKUP}`, main.getByRole('alert'));
    await lookAtBothSizes('rolled-back');
  },

  async 'it is started again despite an alert, paused, resumed and promoted'() {
    await post('alerts?application=till', {alerts: [{status: 'firing', fingerprint: '1', labels: {alertname: 'PoolExhausted'}, annotations: {summary: MARKUP}}]});
    await see(MARKUP, page.getByRole('table', {name: 'Firing alerts'}));
    await button('Start again').click();
    await textbox('Stages').fill('zone=a@1h,100%');
    await button('Start', dialog).click();
    await see('the alert PoolExhausted is firing', dialog);
    await lookAtBothSizes('start');
    await dialog.getByLabel('Start despite').check();
    await confirm('Start');
    await answer(2, {evidence: [{property: 'pool', state: 'applied'}, {property: 'password', state: 'unread'}]}, {});
    await see('Baking');
    await see('not read', page.getByRole('table', {name: 'Evidence'}));
    await see('Instances without evidence');
    await see(/Baked \d+\ss of 1\sh/);
    await lookAtBothSizes('rollout');
    await link('till').click();
    await see('stage 1 of 2');
    await lookAtBothSizes('rollouts');
    await act('Clear PoolExhausted', 'Clear');
    await page.getByRole('table', {name: 'Firing alerts'}).waitFor({state: 'hidden'});
    await link('Properties').click();
    await see('is running. The instances that it has selected');
    await link('larger-pool').click();
    await button('Pause').click();
    await state('paused');
    await button('Resume').click();
    await state('running');
    await act('Promote');
    await state('unconfirmed');
    await see('were not applied: password');
    await lookAtBothSizes('rollout-completed');
    assert.deepEqual(await stored('config/till/'), {password: 'hunter3', pool: '20'});
  },

  async 'an emergency reverts it without approval'() {
    await button('Revert').click();
    assert.equal(await dialog.getByLabel('Restart the instances').isChecked(), false);
    await dialog.getByLabel('Emergency').check();
    await confirm('Revert');
    await page.waitForURL(url => url.hash.includes('/revert-larger-pool'));
    assert.deepEqual(await stored('config/till/'), {password: 'hunter2', pool: '10'});
  },

  async 'a revert that replaces a rejected draft shows the warning'() {
    const name = 'revert-revert-larger-pool';
    const revert = async () => {
      await open('rollout/revert-larger-pool');
      await state('unconfirmed');
      await act('Revert');
      await page.waitForURL(url => url.hash.includes(`/${name}`));
    };
    await revert();
    await send('POST', `/api/v1/rollouts/${name}/reject`, JSON.stringify({message: 'Größe'}), {Authorization: await tokenOf('carla')});
    await revert();
    await see('Warning: this replaces the earlier draft, which was rejected by carla: Größe', page.locator('#message'));
    await lookAtBothSizes('revert-replaced');
    await act('Delete');
  },

  async 'an emergency turns the request for approval into a write'() {
    await open('edit/config/till/pool');
    await see('This key is protected', main);
    await lookAtBothSizes('edit-protected');
    await type('12');
    await button('Review changes').click();
    await button('Request approval').waitFor();
    await dialog.getByLabel('Emergency').check();
    await confirm('Save');
    assert.equal((await stored('config/till/')).pool, '12');
  },

  async 'a replaced draft cannot be started unseen, and a conflict shows'() {
    await open('rollouts');
    await button('Remove the rule for config/till/').click();
    await confirm('Remove');
    const draft = value => post('rollouts', {name: 'other', target: 'config/till/', replace: true, changes: [{key: 'config/till/pool', value}]});
    await draft('30');
    await link('other').click();
    await see('30', main.locator('.diff'));
    await draft('40');
    await see('has been replaced');
    assert.equal(await button('Start').count(), 0);
    await button('Show the new draft').click();
    await see('40', main.locator('.diff'));
    await act('Start');
    await act('Abort');
    await state('rolled back');
    await put('config/till/pool', '11');
    await see('conflict', main.locator('.change'));
    await act('Delete');
    await link('larger-pool').waitFor();
    assert.equal(await link('other').count(), 0);
  },

  async 'the revert of a property that is read at startup offers restarts'() {
    await put('holdfast/schemas/config/valve/@application/1', JSON.stringify({
      holdfastSchema: 1, application: 'valve', version: '1', properties: [{name: 'port', type: 'int', javaType: 'int', restartRequired: true}],
    }));
    await put('holdfast/instances/valve/c1', JSON.stringify({format: 1, instance: 'valve-c1', id: 'c1', revision: 1, since: new Date(), prefixes: ['config/valve/']}));
    await post('rollouts', {name: 'port', target: 'config/valve/', changes: [{key: 'config/valve/port', value: '8'}]});
    await post('rollouts/port/start', {});
    await open('rollout/port');
    await see('Instances that have not reported the stored values yet');
    await button('Revert').click();
    assert.ok(await dialog.getByLabel('Restart the instances').isChecked());
    await lookAtBothSizes('revert-startup');
    await confirm('Revert');
    await page.waitForURL(url => url.hash.includes('/revert-port'));
    await state('restart required');
    await Promise.all(['port', 'revert-port'].map(name => send('DELETE', `/api/v1/rollouts/${name}`)));
    await Promise.all(['holdfast/instances/valve/c1', 'holdfast/schemas/config/valve/@application/1'].map(key => call('kv/deleterange', {key: btoa(key)})));
  },

  async 'each profile of a rollout has its own button for restarts'() {
    const layers = ['config/gate,dev/', 'config/gate,prod/'];
    await post('rollouts', {name: 'gates', target: 'config/gate/', changes: layers.map(layer => ({key: `${layer}port`, value: '8'}))});
    await put('holdfast/instances/gate/d1', JSON.stringify({
      format: 1, instance: 'gate-d1', id: 'd1', revision: 1, since: new Date(), prefixes: [layers[1], 'config/gate/'], restart: {}, restartRequired: ['port'],
    }));
    await post('rollouts/gates/start', {});
    await open('rollout/gates');
    await button(/^Restart waiting instances of config\/ ?gate,prod\/$/).waitFor();
    await lookAtBothSizes('restart-profiles');
    await send('DELETE', '/api/v1/rollouts/gates');
    await call('kv/deleterange', {key: btoa('holdfast/instances/gate/d1')});
  },

  async 'a revert restarts the instances, and a button restarts those that wait'() {
    const announce = restartRequired => Promise.all(['b1', 'b2'].map(id => put(`holdfast/instances/pump/${id}`, JSON.stringify({
      format: 1, instance: `pump-${id}`, id, revision: 1, since: new Date(), prefixes: ['config/pump/'], restart: {}, restartRequired,
    }))));
    await announce([]);
    await post('rollouts', {name: 'workers', target: 'config/pump/', changes: [{key: 'config/pump/workers', value: '8'}]});
    await post('rollouts/workers/start', {stages: '100%', restart: true});
    await post('rollouts/workers/promote', {});
    await open('rollout/workers');
    await state('restart required');
    await button('Revert').click();
    assert.ok(await dialog.getByLabel('Restart the instances').isChecked());
    await lookAtBothSizes('revert');
    await confirm('Revert');
    await page.waitForURL(url => url.hash.includes('/revert-workers'));
    await state('restarting');
    await see('a readiness check by pump-b1');
    await lookAtBothSizes('restarting');
    await act('Stop restarts');
    await state('restart required');
    await see('its restarts were stopped by root');
    await button('Restart waiting instances').waitFor();
    await lookAtBothSizes('restart-required');

    await announce(['workers']);
    await open('history-of/config/pump');
    await see('2 instances wait for a restart');
    await button('Restart waiting instances').waitFor();
    await lookAtBothSizes('history-waiting');
    await open('instances/config/pump');
    await see('Restart required for');
    await lookAtBothSizes('instances-waiting');
    await button('Restart waiting instances').press('Enter');
    await textbox('Reason (optional)').fill('the old value');
    await lookAtBothSizes('restart');
    await page.keyboard.press('Enter');
    await state('restarting');
    await see('the old value', main);
    assert.equal(await button('Revert').count(), 0);
    await lookAtBothSizes('restart-only');
    await act('Stop restarts');
    await state('restart required');
    await act('Delete');
    await Promise.all(['workers', 'revert-workers'].map(name => send('DELETE', `/api/v1/rollouts/${name}`)));
    await call('kv/deleterange', {key: btoa('holdfast/instances/pump/'), range_end: btoa('holdfast/instances/pump0')});
  },

  async 'the keys that hold drafts do not show their secrets'() {
    await open('search/holdfast/rollouts/data/');
    await see('holdfast/rollouts/data/', main);
    assert.doesNotMatch(await page.content(), /hunter/);
    // Later visits search the whole store.
    await Promise.all(['larger-pool', 'revert-larger-pool'].map(name => send('DELETE', `/api/v1/rollouts/${name}`)));
    await Promise.all(['holdfast/instances/till', 'config/till'].map(folder => call('kv/deleterange', {key: btoa(`${folder}/`), range_end: btoa(`${folder}0`)})));
  },

  async 'a copy of 3 MB becomes visible in one revision'() {
    await Promise.all(Array.from({length: 6}, (unused, at) => put(`bulk/from/${at}`, new Uint8Array(500_000).fill(200 + at))));
    await open('promote/bulk/from/');
    await textbox('Target folder').fill('bulk/to/');
    await button('Review changes').click();
    await confirm('Promote');
    const {keys} = await (await send('GET', '/api/v1/keys?prefix=bulk/to/')).json();
    assert.deepEqual(keys.map(key => key.modRevision), Array(6).fill(keys[0].modRevision));
  },

  async 'a copy of 9 MB is refused as one revision, and applied in batches'() {
    await open('members');
    for (let at = 0; at < 9; at++) {
      await put(`bulk/from/${at}`, new Uint8Array(1_000_000).fill(200 + at));
    }
    await open('promote/bulk/from/');
    await textbox('Target folder').fill('bulk/more/');
    await button('Review changes').click();
    await see('exceed the limit of one revision', dialog);
    await button('Promote', dialog).click();
    await confirm('Apply in batches');
    assert.equal((await (await send('GET', '/api/v1/keys?prefix=bulk/more/')).json()).keys.length, 9);
    await call('kv/deleterange', {key: btoa('bulk/'), range_end: btoa('bulk0')});
  },
});
