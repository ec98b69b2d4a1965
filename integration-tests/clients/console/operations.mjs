// Each operation on an application is done in the console, and again by the command line. Both must leave the same store.
import assert from 'node:assert/strict';
import {execFile} from 'node:child_process';
import {promisify} from 'node:util';
import {
  PASSWORD, addUser, become, button, call, confirm, dialog, entries, link, lookAtBothSizes, main, open, page, play, put, see, send, signIn, stored, textbox,
  turnUsersOn,
} from './visitor.mjs';

const get = async path => (await send('GET', `/api/v1/${path}`)).json();

const holdfast = async (...words) => (await promisify(execFile)(process.argv.at(-1),
  [...words, `--endpoints=${process.argv[2]}`, `--user=root:${PASSWORD}`, '--dial-timeout=60s', '--command-timeout=60s'])).stdout;

/** All that the store holds, without revisions and IDs. Drafts are read as their reviewers see them. */
async function state() {
  const {roles = []} = await call('auth/role/list');
  const {rollouts} = await get('rollouts');
  return {
    keys: (await entries('')).filter(({key}) => !/^holdfast\/(generations|rollouts\/(?!approval))/.test(key)).map(({key, value, contentType}) => ({key, value, contentType})),
    roles: await Promise.all(roles.map(async role => [role, (await call('auth/role/get', {role})).perm])),
    users: (await call('auth/user/list')).users,
    encrypted: {...await call('holdfast/encryption/status'), header: undefined},
    drafts: await Promise.all(rollouts.map(async ({name, message, layers}) => {
      const {applications, notes} = await get(`rollouts/${name}/plan?reveal=true`);
      return {name, message, layers, applications, notes};
    })),
  };
}

async function fill() {
  for (const [key, value] of [['dev/size', '2'], ['dev/db.password', 'hunter2'], ['dev/features.password-reset', 'true']]) {
    await put(`config/shop,${key}`, value);
  }
  await put('config/shop,prod/region', 'eu', {'Holdfast-Emergency': 'true'});
}

/** Uses only the keyboard. */
async function skipApproval(reason) {
  await dialog.getByLabel('Emergency').press('Space');
  await page.keyboard.type(reason);
  await page.keyboard.press('Enter');
}

const inConsole = {};

await play({
  async 'the console creates an application with encryption, and can repeat that'() {
    await turnUsersOn();
    await open('applications');
    await signIn('root');
    await button('Create your first application').click();
    await textbox('Name').fill('shop');
    await dialog.getByLabel('Require approval for').selectOption('prod');
    await see('approval rule config/shop,prod/', dialog);
    await lookAtBothSizes('operations-create');
    await confirm('Create');
    await see('encrypted', main.locator('.title'));
    inConsole.created = await state();
    inConsole.settings = await page.getByRole('region', {name: 'Settings, in application.properties'}).innerText();

    await call('auth/role/delete', {role: 'shop-viewers'});
    await link('Applications').click();
    inConsole.profiles = await main.getByRole('row', {name: /^shop/}).locator('a.key').first().waitFor()
      .then(() => main.getByRole('row', {name: /^shop/}).locator('a.key').allInnerTexts());
    await button('Create application').click();
    await textbox('Name').fill('shop');
    await see('This application exists', dialog);
    await confirm('Create');
    assert.deepEqual(await state(), inConsole.created);
  },

  async 'it promotes a profile without its password, and the draft says so'() {
    await fill();
    await open('promote/config/shop,dev/');
    await textbox('Target folder').fill('config/shop,prod');
    await button('Review changes').click();
    await see('Left out because they hold secrets: db.password', dialog);
    await see('only through an approved draft', dialog);
    assert.deepEqual(await dialog.locator('.change .key').allInnerTexts(), ['config/shop,prod/features.password-reset', 'config/shop,prod/size']);
    await lookAtBothSizes('operations-promote');
    await button('Request approval').click();
    await textbox('Name').fill('up');
    await button('Send request').click();
    await see('has left out these keys, because they hold secrets: config/shop,prod/db.password', main);
    await lookAtBothSizes('operations-draft');
    inConsole.promoted = await state();
  },

  async 'it deletes the application'() {
    await open('setup/config/shop');
    await button('Delete application').click();
    await see('role shop-editors', dialog);
    await textbox('Name of the application').fill('shop');
    await button('Delete', dialog).click();
    await see('needs approval', dialog);
    await dialog.getByLabel('Emergency').check();
    await lookAtBothSizes('operations-delete');
    await confirm('Delete');
    await see('No applications yet');
    inConsole.deleted = await state();
    assert.deepEqual([inConsole.deleted.keys, inConsole.deleted.drafts], [[], []]);
  },

  async 'the command line does the same'() {
    const settings = await holdfast('application', 'create', 'shop', '--require-approval=prod');
    assert.deepEqual(await state(), inConsole.created);
    assert.equal(settings.trim(), inConsole.settings);
    assert.deepEqual(JSON.parse(await holdfast('application', 'list', '-w', 'json')).applications.map(({profiles}) => profiles), [inConsole.profiles]);
    const described = JSON.parse(await holdfast('application', 'describe', 'shop', '--framework=microprofile', '-w', 'json'));
    assert.equal(described.settings.join('\n'), inConsole.settings);
    await fill();
    await holdfast('copy', 'config/shop,dev', 'config/shop,prod', '--draft=up');
    assert.deepEqual(await state(), inConsole.promoted);
    await holdfast('application', 'delete', 'shop', '--yes', '--emergency');
    assert.deepEqual(await state(), inConsole.deleted);
  },

  async 'a user who is only on call publishes and undoes alone, with a reason'() {
    await holdfast('application', 'create', 'till', '--require-approval=prod');
    await holdfast('draft', 'create', 'big', '--application=till', '--profile=prod', '--set=size=8');
    await addUser('olga', 'till-on-call');
    await become('olga');
    await open('rollout/big');
    await button('Start').click();
    await skipApproval('Nobody answers');
    await see('Approval skipped by olga: Nobody answers', main);

    await button('Revert').click();
    await dialog.getByLabel('Emergency').check();
    await button('Revert', dialog).click();
    await lookAtBothSizes('operations-skip');
    assert.equal((await stored('config/till,prod/')).size, '8');
    await textbox('Reason for skipping').fill('R&D reports errors');
    await confirm('Revert');
    await see('Approval skipped by olga: R&D reports errors', main);
    await lookAtBothSizes('operations-skipped');
    assert.equal((await stored('config/till,prod/')).size, undefined);

    await open('history-of/config/till');
    await see('approval skipped by olga', main);
    await button(/^Undo revision/).first().click();
    await button('Request approval').waitFor();
    await dialog.getByLabel('Emergency').check();
    await button('Undo', dialog).waitFor();
    await page.keyboard.type('The errors had another cause');
    await lookAtBothSizes('operations-skip-review');
    await confirm('Undo');
    await see(/^Undo revision \d+; The errors had another cause$/, main);
    assert.equal((await stored('config/till,prod/')).size, '8');
  },
});
