// A step of JourneyIT: on a secured cluster, an editor and an approver change the greeting of both running examples.
import {become, button, confirm, dialog, link, look, main, open, page, play, requestApproval, see, signIn} from './visitor.mjs';

const APPLICATIONS = ['shop', 'orders'];
const [password, greeting, restartDraft] = process.argv.slice(-3);

await play({
  async 'the editor proposes a change for each application'() {
    await open();
    await signIn('erin', password);
    await button('Sign out erin').waitFor();
    for (const application of APPLICATIONS) {
      await link('Applications').click();
      await main.getByRole('row').filter({has: link(application)}).getByRole('link', {name: 'prod', exact: true}).click();
      await button('Edit greeting').click();
      await page.getByLabel('greeting', {exact: true}).fill(greeting);
      await look(`${application}-properties`);
      await button('Review changes').click();
      await requestApproval();
    }
  },

  async 'the approver finds them in the inbox, and rolls them out'() {
    await become('avi', password);
    for (const application of APPLICATIONS) {
      await link(/^Inbox/).click();
      await page.getByRole('table', {name: 'Waiting for your approval'}).getByRole('row').filter({hasText: application})
        .getByRole('link').first().click();
      await see('greeting', main);
      await button('Approve', main).click();
      await confirm('Approve');
      await see('Approved by');
      await button('Start', main).click();
      await dialog.getByRole('checkbox', {name: 'Restart', checked: false}).waitFor();
      await dialog.getByLabel('Bake time per stage').fill('0');
      await confirm('Start');
      await see('completed', main.locator('.title'));
      await see('Passed', main.getByRole('list', {name: 'Stages'}));
      await look(`${application}-rollout`);
    }
  },

  async 'a property that is read at startup gets a rollout with restarts'() {
    await link('Rollouts').first().click();
    await link(restartDraft).click();
    await see(/take effect only when an instance starts/, main);
    await button('Start', main).click();
    await dialog.getByRole('checkbox', {name: 'Restart', checked: true}).waitFor();
    await look('restart-proposed');
  },
});
