// A step of JourneyIT: orders, which uses the shared layer platform, also gets extras. Its running instance lacks that.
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
    await see('erin has asked for other shared layers: extras, platform', main);
  },

  async 'the approver approves it, and sees the instance that lacks the layer'() {
    await become('avi', password);
    await open('inbox/');
    await see('For the new colours', main);
    await lookAtBothSizes('inbox-list');
    await main.getByRole('table', {name: 'Lists to approve'}).getByRole('link', {name: 'orders'}).click();
    await see('Discard the new list', main);
    await lookAtBothSizes('waiting-list');
    await button('Review the new list').click();
    await see('teal', dialog.locator('.plan'));
    await confirm('Approve');
    await see('set holdfast.config.shared-layers=extras,platform', main);
    await open('instances/config/orders');
    await see('other layers', main);
    await see('It reads the shared layers platform, but', main);
    await lookAtBothSizes('other-layers');
    await open('history-of/config/orders');
    await see('shared layers changed from platform to extras,platform, approved by avi', main);
    await lookAtBothSizes('list-in-history');
    await open('properties/config/extras');
    await see('This is a shared layer. Its changes reach orders', main);
  },
});
