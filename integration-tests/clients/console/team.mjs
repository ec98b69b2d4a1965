// From an empty secured store, without the command line: a team creates an application, and changes it under an approval rule.
import assert from 'node:assert/strict';
import {execFile} from 'node:child_process';
import {promisify} from 'node:util';
import {
  PASSWORD, become, button, call, confirm, dialog, link, look, lookAtBothSizes, main, open, page, play, put, requestApproval, see, send,
  signIn, stored, textbox, turnUsersOn,
} from './visitor.mjs';

const FILE = `mail:
  host: smtp.example.org
  port: 25
pool:
  size: 10
hosts: [a, b, c]
db:
  password: hunter2
"%prod":
  hosts: [p, q, r, s]
`;

const get = async path => (await send('GET', `/api/v1/${path}`)).json();
const clear = prefix => call('kv/deleterange', {key: btoa(`${prefix}/`), range_end: btoa(`${prefix}0`)});
const row = (name, within = main) => within.getByRole('row').filter({has: page.getByText(name, {exact: true})});
const plan = (within = dialog) => within.getByRole('table', {name: 'Properties that change in payments'});
const cellsOf = async table => (await table.locator('tbody tr').allInnerTexts()).map(text => text.replace(/\s+/g, ' ').trim());
const assertMasked = async () => assert.doesNotMatch(await page.content(), /hunter/);

/** The values of the properties whose names start with a text, as the member resolves them. */
const read = async (profile, start) => (await get(`properties?application=payments&profile=${profile}`)).properties
  .filter(({name}) => name.startsWith(start)).map(({value}) => value).join();

const focusOn = control => control.and(page.locator(':focus')).waitFor();

async function edit(name, value) {
  await button(`Edit ${name}`).click();
  await textbox(name).fill(value);
}

async function addUser(name, role) {
  await button('Add user').click();
  await textbox('Name').fill(name);
  await dialog.getByLabel('Password').fill(PASSWORD);
  await confirm('Add user');
  await button(`Roles of ${name}`).click();
  await dialog.getByLabel('Filter roles').fill(role);
  await dialog.getByLabel(role, {exact: true}).check();
  await confirm('Save');
}

async function act(verb) {
  await button(verb, main).click();
  await confirm(verb);
}

async function approveAndStart() {
  await link('Inbox 1').click();
  await page.getByRole('table', {name: 'Waiting for your approval'}).getByRole('link').first().click();
  await act('Approve');
  await see('Approved by');
  await act('Start');
  await see('completed', main.locator('.title'));
  await link('Inbox').waitFor();
}

/** For the application that the console has created, the command must add nothing, and print the same lines. */
async function compareWithCommand(name, ...options) {
  const state = async () => {
    const roles = (await call('auth/role/list')).roles.filter(role => role.startsWith(`${name}-`));
    const permissions = await Promise.all(roles.map(async role => (await call('auth/role/get', {role})).perm));
    return {roles, permissions, layers: await stored('config/')};
  };
  const before = await state();
  for (const [framework, start] of [['spring', 'spring.config.activate.on-profile='], ['microprofile', '%prod.holdfast.config.url=']]) {
    const {stdout, stderr} = await promisify(execFile)(process.argv.at(-1), [
      'application', 'create', name, ...options, '--no-encryption', `--framework=${framework}`,
      `--endpoints=${process.argv[2]}`, `--user=root:${PASSWORD}`, '--dial-timeout=60s', '--command-timeout=60s']);
    await page.getByLabel('Framework').selectOption(framework);
    await see(start, main);
    assert.equal(await page.getByRole('region', {name: 'Settings, in application.properties'}).innerText(), stdout.trim());
    assert.deepEqual(before.roles.filter(role => !stderr.includes(role)), []);
  }
  assert.deepEqual(await state(), before);
}

await play({
  async 'the address of a member leads to a first step'() {
    await turnUsersOn();
    await clear('config');
    await page.goto(`${process.argv[2]}/`);
    await signIn('root');
    await see('No applications yet');
    await look('team-empty');
  },

  async 'an application is created with its roles and a rule'() {
    await button('Create your first application').click();
    await textbox('Name').fill('payments');
    await dialog.getByLabel('Require approval for').selectOption('prod');
    await look('team-create');
    await confirm('Create');
    await see(/%prod\.holdfast\.config\.url=etcd:\/\/payments-prod@127\.0\.0\.1:\d+/);
    await see(/<version>\d+\.\d+/);
    await compareWithCommand('payments', '--require-approval=prod');
    await button('Create user payments-prod').click();
    await dialog.getByLabel('Password').fill(PASSWORD);
    await confirm('Create');
    await see('payments-prod-instances', main);
    await lookAtBothSizes('team-setup');
    await button('Grant a role').click();
    await dialog.getByLabel('Profile').selectOption('prod');
    await confirm('Grant');
    await link('Access').click();
    await addUser('erin', 'payments-prod-editors');
    await addUser('avi', 'payments-approvers');
    await link('Applications').click();
    await page.reload();
    await see(/dev\s*prod protected/, row('payments'));
    assert.deepEqual((await get('properties?application=payments&profile=prod')).properties, []);
    await button('Create application').click();
    await textbox('Name').fill('paymets');
    await see('close to that of the application payments', dialog);
    await confirm('Cancel');
  },

  async 'a file is imported, through a draft that another user approves'() {
    await open('properties/config/payments');
    await link('Import').click();
    await page.getByLabel('File', {exact: true}).setInputFiles({name: 'application.yaml', mimeType: 'text/plain', buffer: Buffer.from(FILE)});
    await button('Review changes').click();
    await see('smtp.example.org', plan());
    await assertMasked();
    await textbox('Message (optional)').fill('First import');
    await lookAtBothSizes('team-import-review');
    await requestApproval();
    await become('avi');
    await approveAndStart();
    assert.equal(await read('prod', 'hosts'), 'p,q,r,s');
  },

  async 'an inherited property is edited for one profile, unless another layer is chosen'() {
    await open('properties/config/payments,prod');
    await see('Changes to prod need approval.', main.locator('.title.protected'));
    await lookAtBothSizes('team-protected');
    await open('properties/config/payments');
    await see('Changes that reach prod can need approval.', main.locator('.title'));
    await open('properties/config/payments,dev');
    await main.locator('.title:not(:has(.protection))').waitFor();
    await edit('mail.port', '2525');
    await page.getByLabel('Write mail.port to').selectOption('payments');
    await see('all profiles, partly protected', row('mail.port'));
    await button('Review changes').click();
    await see('prod', plan());
    assert.deepEqual(await cellsOf(plan()), ['mail.port (no profile) dev prod 25 in payments 2525 in payments']);
    await confirm('Cancel');
    await button('Discard').click();
    await focusOn(button('Edit mail.port'));
    await page.keyboard.press('Enter');
    await focusOn(textbox('mail.port'));
    await textbox('mail.port').fill('2525');
    await look('team-edit');
    await button('Review changes').click();
    await confirm('Save');
    await see('2525', row('mail.port').locator('.value'));
    await focusOn(button('Edit mail.port'));
    assert.deepEqual([await read('dev', 'mail.port'), await read('prod', 'mail.port')], ['2525', '25']);
  },

  async 'editing the first element of an inherited list keeps the others'() {
    await edit('hosts[0]', 'x');
    await button('Review changes').click();
    await confirm('Save');
    assert.deepEqual([await read('dev', 'hosts'), await read('', 'hosts')], ['x,b,c', 'a,b,c']);
  },

  async 'a second key for a property is pointed out, and none is created'() {
    await put('config/payments,dev/mail.port', '26');
    await see('Duplicate key', row('mail.port'));
    await look('team-duplicate');
    await button('Remove the hidden key config/payments,dev/mail/port').click();
    await see('No property changes', dialog);
    await confirm('Remove');
    await button('Add property').click();
    await textbox('Name').fill('mail/port');
    await confirm('Add');
    await textbox('mail/port').fill('27');
    await button('Review changes').click();
    await see('Another key sets this property now', dialog);
    await confirm('Save');
    assert.deepEqual(await stored('config/payments,dev/mail'), {'/port': '27'});
  },

  async 'a list is promoted as a whole'() {
    await put('config/payments,test/hosts[0]', 't');
    await Promise.all([1, 2, 3].map(at => put(`config/payments,test/hosts[${at}]`, `t${at}`)));
    await link('Profiles').click();
    await page.getByLabel('Select hosts[1]').check();
    await page.getByLabel('Select hosts[3]').and(page.locator(':checked')).waitFor();
    await page.getByLabel('Promote from').selectOption('dev');
    await page.getByLabel('To', {exact: true}).selectOption('test');
    await lookAtBothSizes('team-profiles');
    await button('Review changes').click();
    await confirm('Promote');
    await focusOn(main.locator('div:has(> div > .comparison)'));
    assert.deepEqual([await read('test', 'hosts'), await read('test', 'mail.port')], ['x,b,c', '25']);
  },

  async 'undo keeps the order of two documents, and a copy that cannot keep it is refused'() {
    await put('config/payments,test/base.yaml', 'threads: 1\nother: 1');
    await put('config/payments,test/application.yaml', 'threads: 2');
    const revision = await put('config/payments,test/base.yaml', 'threads: 1\nother: 2');
    await open('promote/config/payments,test/');
    await textbox('Target folder').fill('config/payments,dev/');
    await button('Review changes').click();
    await see('config/payments,dev/base.yaml must stay newer than config/payments,dev/application.yaml', dialog);
    await button('Promote', dialog).click();
    await see('Nothing was written', dialog);
    await confirm('Cancel');
    assert.equal(await read('dev', 'threads'), '');
    await link('History').click();
    await button(`Undo revision ${revision}`).click();
    await see('written again unchanged', dialog);
    await see('2 properties change in test', dialog);
    await confirm('Undo');
    assert.deepEqual([await read('test', 'threads'), await read('test', 'other')], ['2', '1']);
  },

  async 'a user who may change only prod proposes a change, which is rejected'() {
    await become('erin');
    await link('prod').click();
    await edit('pool.size', '500');
    await page.keyboard.press('Control+Enter');
    await textbox('Message (optional)').fill('More connections for Zoë’s sale');
    await requestApproval();
    await become('avi');
    await link('Inbox 1').click();
    await see('by erin');
    await main.getByRole('link').first().click();
    await see('500', plan(main));
    await button('Reject').click();
    await textbox('Comment').fill('The database allows <b>50</b>.');
    await confirm('Reject');
    await link('Inbox').waitFor();
  },

  async 'its author revises it, and it is approved'() {
    await become('erin');
    await link('Inbox 1').click();
    await see('The database allows <b>50</b>.');
    await lookAtBothSizes('team-inbox-rejected');
    await main.getByRole('link').first().click();
    await see('Rejected by avi');
    await look('team-rejected');
    await button('Revise').click();
    await textbox('config/payments,prod/pool/size').fill('50');
    await look('team-revise');
    await button('Review changes').click();
    await see('50', plan());
    await requestApproval();
    await become('avi');
    await approveAndStart();
    assert.deepEqual([await read('prod', 'pool'), await read('dev', 'pool')], ['50', '10']);
  },

  async 'the history shows who and why, and the change is undone'() {
    await become('erin');
    await open('history-of/config/payments,prod');
    const newest = main.getByRole('listitem').first();
    await see('More connections for Zoë’s sale', newest);
    await see('pool.size', newest);
    await assertMasked();
    await lookAtBothSizes('team-history');
    await button(/^Undo/, newest).click();
    await see('pool.size', plan());
    await requestApproval();
    await become('avi');
    await approveAndStart();
    assert.equal(await read('prod', 'pool'), '10');
  },

  async 'a profile is rolled back'() {
    await open('history-of/config/payments,dev');
    await button(/^Roll back/, main.getByRole('listitem').filter({hasText: 'First import'})).click();
    await confirm('Roll back');
    assert.deepEqual([await read('dev', 'hosts'), await read('dev', 'mail.port'), await read('test', 'hosts')], ['a,b,c', '25', 'x,b,c']);
  },

  async 'a shared change is undone by someone who may write it, and others see where'() {
    const revision = await put('config/application,dev/cache.host', 'elsewhere');
    await put('config/application,dev/cache.port', '1');
    await open('history-of/config/payments,dev');
    const entry = main.getByRole('listitem').filter({hasText: `Revision ${revision}`});
    await see('Someone who may write it can undo this change', entry);
    assert.equal(await button(/^Undo/, entry).count(), 0);
    await look('team-shared-change');
    await become('root');
    await open('history-of/config/payments,dev');
    await button(`Undo revision ${revision}`).click();
    await see('cache.host', plan());
    await look('team-shared-undo');
    await confirm('Undo');
    assert.equal(await read('dev', 'cache'), '1');
    await clear('config/application,dev');
  },

  async 'an undeclared profile is refused, and a draft of all applications reaches the inbox'() {
    await open('properties/config/payments,prdo');
    await see('payments has no profile prdo, only dev, prod', main);
    await look('team-unknown-profile');
    await call('holdfast/rollout/create', {name: 'wide', target: 'config/', changes: {changes: ['payments,prod/wide', 'vault/wide']
      .map(key => ({key: btoa(`config/${key}`), put: {value: btoa('1')}}))}});
    await become('avi');
    await link('Inbox 1').click();
    await see('config/payments,prod/', main);
    await link('wide').click();
    await button('Approve', main).waitFor();
    await look('team-wide-draft');
    assert.doesNotMatch(await page.content(), /vault/);
    await link('payments').first().click();
    await link('wide').waitFor();
  },

  async 'a user changes their password'() {
    await link('Access').click();
    await button('Change my password').click();
    await dialog.getByLabel('Current password').fill('wrong');
    await dialog.getByLabel('New password', {exact: true}).fill('another');
    await dialog.getByLabel('New password again').fill('another');
    await button('Change password').click();
    await see('The current password is wrong', dialog);
    await lookAtBothSizes('team-password');
    await dialog.getByLabel('Current password').fill(PASSWORD);
    await confirm('Change password');
    await link('Applications').click();
    await see('prod', row('payments'));
    await call('auth/authenticate', {name: 'avi', password: 'another'});
  },

  async 'a group of profiles has one user'() {
    await become('root');
    await link('Applications').click();
    await button('Create application').click();
    await textbox('Name').fill('warehouse');
    await dialog.getByLabel('Profiles, separated by commas').fill('dev, prod+mysql');
    await confirm('Create');
    await button('Create user warehouse-prod').waitFor();
    await compareWithCommand('warehouse', '--profiles=dev,prod+mysql');
    await link('Applications').click();
  },

  async 'tenants show their usage, and their applications are listed'() {
    await call('holdfast/tenant/set', {tenant: {name: 'retail', prefix: btoa('retail/'), owner: 'payments-viewers', keys: 5, bytes: 1 << 20, requests_per_second: 500}});
    await Promise.all([1, 2, 3, 4].map(number => put(`retail/config/kiosk/key${number}`, 'x')));
    await become('root');
    await link('kiosk').waitFor();
    await link('Tenants').click();
    await see('4 of 5', main);
    await lookAtBothSizes('team-tenants');
    // Later visits search the whole store.
    await call('holdfast/tenant/delete', {name: 'retail'});
    await send('DELETE', '/api/v1/approval-rules?prefix=config/payments,prod/');
    for (const {name, draftId} of (await get('rollouts')).rollouts) {
      await send('DELETE', `/api/v1/rollouts/${name}@${draftId}`);
    }
    await Promise.all(['config', 'retail', 'holdfast/applications'].map(clear));
    await call('holdfast/encryption/change', {unmarked: ['payments', 'warehouse'].flatMap(name => ['/', ','].map(end => btoa(`config/${name}${end}`)))});
  },
});
