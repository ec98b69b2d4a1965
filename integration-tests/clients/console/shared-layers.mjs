// A step of JourneyIT: orders, which uses the shared layer platform, also gets extras. Its running instance follows.
import {become, button, confirm, dialog, lookAtBothSizes, main, open, play, see, signIn} from './visitor.mjs';

const password = process.argv.at(-1);

await play({
  async 'the editor sees what a new list changes, and asks for it'() {
    await open('setup/config/orders');
    await signIn('erin', password);
    await button('Change shared layers').click();
    await dialog.getByLabel('Shared layers, separated by commas').fill('extras, platform');
    await see('teal', dialog.locator('.plan'));
    await dialog.getByLabel('Message (optional)').fill('For the new colours');
    await lookAtBothSizes('shared-layers');
    await confirm('Save');
    await see('needs the approval', main);
    await open('setup/config/orders');
    await see('erin has asked for other shared layers: extras, platform', main);
  },

  async 'the approver approves it, and the instance gets the layer without a deployment'() {
    await become('avi', password);
    await open('inbox/');
    await see('For the new colours', main);
    await lookAtBothSizes('inbox-list');
    await main.getByRole('table', {name: 'Waiting for your approval'}).getByRole('link', {name: /^shared-layers-/}).click();
    await see('teal', main.locator('.plan'));
    await see('extras,', main.locator('.diff').last());
    await lookAtBothSizes('waiting-list');
    await button('Approve').click();
    await confirm('Approve');
    await button('Start').click();
    await dialog.getByLabel('Stages', {exact: true}).clear();
    await confirm('Start');
    await main.locator('.title').getByText('completed', {exact: true}).waitFor();
    await lookAtBothSizes('completed-list');
    await open('history-of/config/orders');
    await see('shared layers changed from platform to extras,platform, approved by avi', main);
    await lookAtBothSizes('list-in-history');
    await open('properties/config/extras');
    await see('This is a shared layer. Its changes reach orders', main);
  },
});
