// One team begins to use the shared layer of another, which sees none of its names.
import assert from 'node:assert/strict';
import {addUser, become, button, confirm, dialog, lookAtBothSizes, main, open, page, play, put, see, send, signIn, tokenOf, turnUsersOn} from './visitor.mjs';

const post = (path, message) => send('POST', `/api/v1/${path}`, JSON.stringify(message));
const list = dialog.getByLabel('Shared layers, separated by commas');

await play({
  async 'an editor adds the layer that was shared, and its values show at once'() {
    await turnUsersOn();
    for (const name of ['kafka', 'db', 'orders']) {
      await post('applications', {name, profiles: ['prod'], skipEncryption: true});
    }
    await addUser('ann', 'orders-editors');
    await addUser('kim', 'kafka-editors');
    await put('config/kafka/servers', 'broker-1');
    await post('shared-layers/share', {layer: 'kafka', name: 'orders'});
    await open('setup/config/orders');
    await signIn('ann');
    await button('Change shared layers').click();
    await list.fill('db');
    await see('There is no shared layer config/db/ that you may read', dialog);
    await list.fill('kafka');
    await see('broker-1', dialog.locator('.plan'));
    await confirm('Save');
    await see('completed', main.locator('.title'));
    await open('setup/config/orders');
    await see('It uses kafka', main);
    await open('properties/config/orders,prod');
    await see('broker-1', main);
    await put('config/kafka/servers', 'broker-2');
    await see('broker-2', main);
    await lookAtBothSizes('layer-properties');
    await open('history-of/config/orders');
    const entry = main.getByRole('listitem').filter({hasText: 'shared layers changed from none to kafka'});
    await see('broker-1', entry);
    assert.equal(await button(/^Undo/, entry).count(), 0);
    await open('activity/');
    await see('shared layers changed from none to kafka', main);
    await lookAtBothSizes('layer-activity');
  },

  async 'under a rule, the list waits in the inbox until it is deleted'() {
    await send('PUT', '/api/v1/approval-rules?prefix=config/orders,prod/');
    await open('setup/config/orders');
    await button('Change shared layers').click();
    await list.fill('');
    await see('broker-2', dialog.locator('.plan'));
    await confirm('Save');
    await see('needs the approval', main);
    await open('inbox/');
    await page.getByRole('table', {name: 'Your drafts'}).getByRole('link', {name: /^shared-layers-/}).click();
    await button('Delete').click();
    await confirm('Delete');
    await open('inbox/');
    await see('You have no drafts', main);
  },

  async 'the team of the layer sees how its rollout goes, but not on which instances'() {
    const prefixes = ['orders', 'kafka', 'application'].flatMap(name => [`config/${name},prod/`, `config/${name}/`]);
    await put('holdfast/instances/orders/a1', JSON.stringify({format: 1, id: 'a1', instance: 'pod-7', revision: 1, prefixes}));
    const created = await post('rollouts', {name: 'brokers', target: 'config/kafka/', changes: [{key: 'config/kafka/servers', value: 'broker-3'}]});
    const {draftId} = await created.json();
    await send('POST', '/api/v1/rollouts/brokers/approve', JSON.stringify({draftId}), {Authorization: await tokenOf('ann')});
    await post('rollouts/brokers/start', {stages: '100%', reportTimeoutSeconds: 3600});
    await become('kim');
    await open('properties/config/kafka');
    await see('Its changes reach 1 application that you may not read', main);
    await open('rollout/brokers');
    await see('(of another team)', main);
    assert.doesNotMatch(await main.innerText(), /pod-7|orders/);
    await lookAtBothSizes('layer-rollout');
  },
});
