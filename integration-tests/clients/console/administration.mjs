// Root manages users, roles and tenants: a save is all or nothing, a refusal says why, and long lists have a filter.
import assert from 'node:assert/strict';
import {
  PASSWORD, addUser, become, button, call, confirm, dialog, link, look, lookAtBothSizes, main, open, page, play, put, see, send, signIn, textbox,
  tokenOf, turnUsersOn,
} from './visitor.mjs';

const TEAMS = 30;
const JOBS = {key: btoa('jobs/'), range_end: btoa('jobs0')};

const alert = dialog.getByRole('alert');
const rows = name => main.getByRole('table', {name}).locator('tbody tr');
const rolesOf = async name => (await call('auth/user/get', {name})).roles ?? [];
const permissionsOf = async role => (await call('auth/role/get', {role})).perm;
const tenants = async () => (await call('holdfast/tenant/list')).tenants?.map(({tenant}) => tenant) ?? [];
const post = async (user, path, message = {}) => send('POST', `/api/v1/${path}`, JSON.stringify(message), {Authorization: await tokenOf(user)});

/** Submits the dialog, and expects it to stay open with this error. */
async function refused(verb, text) {
  await button(verb, dialog).click();
  await see(text, alert);
  assert.doesNotMatch(await alert.innerText(), /etcdserver|holdfast:|bcrypt|--/);
}

async function cancel() {
  await page.keyboard.press('Escape');
  await dialog.waitFor({state: 'hidden'});
}

async function reload(hash) {
  await open(hash);
  await page.reload();
}

async function lookInBothThemes(name) {
  await lookAtBothSizes(name);
  await page.emulateMedia({colorScheme: 'dark'});
  await look(`${name}-dark`);
  await page.emulateMedia({colorScheme: 'light'});
}

/** Types into a filter, and waits until one row of the table is left. */
async function filterToOne(label, text, table) {
  await page.getByLabel(label).click();
  await page.keyboard.type(text);
  await rows(table).nth(1).waitFor({state: 'hidden'});
  await see(text, rows(table));
}

await play({
  async 'root signs in'() {
    await turnUsersOn();
    for (const name of ['clerk', 'chief', 'owners']) {
      await call('auth/role/add', {name});
    }
    await call('auth/role/grant', {name: 'clerk', perm: JOBS});
    await call('holdfast/role/include', {role: 'chief', included: 'clerk'});
    await addUser('ann', 'clerk');
    await open('users');
    await signIn('root');
    await button('Sign out root').waitFor();
  },

  async 'a grant of write keeps read'() {
    await button('Grant permission to clerk').click();
    await dialog.getByLabel('Access').selectOption('write');
    await textbox('Prefix or key').fill('jobs/');
    await confirm('Grant');
    assert.deepEqual(await permissionsOf('clerk'), [{permType: 'READWRITE', ...JOBS}]);
  },

  async 'a role with a cycle is not saved in part'() {
    await button('Edit role clerk').click();
    await dialog.getByLabel('jobs/*').uncheck();
    await dialog.getByLabel('chief').check();
    await button('Save', dialog).click();
    await see('cannot include itself', alert);
    assert.equal((await permissionsOf('clerk'))?.length, 1);
    await cancel();
  },

  async 'a save does not overlook what another administrator has changed'() {
    await button('Roles of ann').click();
    await dialog.getByLabel('clerk').uncheck();
    await call('auth/user/grant', {user: 'ann', role: 'chief'});
    await refused('Save', 'Another administrator has changed this');
    await cancel();
    await button('Roles of ann').click();
    await dialog.getByLabel('clerk').uncheck();
    await dialog.getByLabel('chief').uncheck();
    await confirm('Save');
    assert.deepEqual(await rolesOf('ann'), []);
  },

  async 'a name with a space at its end is refused'() {
    await button('Add user').click();
    await textbox('Name').fill('ann ');
    await dialog.getByLabel('Password').fill(PASSWORD);
    await refused('Add user', 'cannot begin or end with a space');
    assert.deepEqual((await call('auth/user/list')).users, ['ann', 'root']);
    await cancel();
  },

  async 'a password that is too long is refused'() {
    await button('Password of ann').click();
    await dialog.getByLabel('Password').fill('ä'.repeat(40));
    await refused('Save', 'has 80 bytes, and may have 72');
    await cancel();
  },

  async 'root keeps its role, and learns why'() {
    await button('Roles of root').click();
    await dialog.getByLabel('root', {exact: true}).uncheck();
    await dialog.getByLabel('clerk').check();
    await refused('Save', 'its root role must stay');
    assert.deepEqual(await rolesOf('root'), ['root']);
    await cancel();
  },

  async 'a refusal names the checkbox instead of the option'() {
    await post('root', 'rollouts', {name: 'hasty', target: 'config/kiosk/', changes: [{key: 'config/kiosk/size', value: '1'}]});
    await open('rollout/hasty');
    await button('Start', main).click();
    await dialog.getByLabel('Allow downtime').check();
    await refused('Start', '“Allow downtime” apply only with “Restart”');
    await cancel();
  },

  async 'root adds and edits a tenant'() {
    await link('Tenants').click();
    await button('Add tenant').press('Enter');
    await textbox('Name').fill('retail');
    await textbox('Prefix').fill('retail/');
    await dialog.getByLabel('Owner role').fill('ownres');
    await dialog.getByLabel('Keys', {exact: true}).fill('5');
    await dialog.getByLabel('Size in MiB').fill('1.5');
    await refused('Add tenant', 'The role does not exist');
    await lookInBothThemes('administration-tenant');
    await dialog.getByLabel('Owner role').fill('owners');
    await confirm('Add tenant');
    await button('Edit tenant retail').click();
    await dialog.getByLabel('Keys', {exact: true}).fill('6');
    await call('holdfast/tenant/set', {tenant: {...(await tenants())[0], watches: 99}});
    await confirm('Save');
    await button('Add tenant').click();
    await textbox('Name').fill('retail');
    await textbox('Prefix').fill('other/');
    await dialog.getByLabel('Owner role').fill('owners');
    await refused('Add tenant', 'A tenant with this name exists');
    await cancel();
    assert.deepEqual(await tenants(), [{name: 'retail', prefix: btoa('retail/'), owner: 'owners', keys: '6', bytes: '1572864', watches: '99'}]);
  },

  async 'content types are no keys'() {
    await call('holdfast/tenant/set', {tenant: {name: 'retail', prefix: btoa('retail/'), owner: 'owners', keys: 6}});
    for (const number of [1, 2, 3, 4]) {
      await put(`retail/key${number}`, '{}', {'Content-Type': 'application/json'});
    }
    await reload('tenants');
    await see('4 of 6', main);
    await lookInBothThemes('administration-tenants');
  },

  async 'a role stays while a rule or a tenant names it'() {
    await send('PUT', '/api/v1/approval-rules?prefix=config/till/&approverRole=owners');
    await link('Access').click();
    await button('Delete role owners').click();
    await refused('Delete', 'tenant retail');
    await see('approval rule config/till/', alert);
    await cancel();
  },

  async 'an owner only sees the tenant, and root deletes it'() {
    await call('auth/user/grant', {user: 'ann', role: 'owners'});
    await become('ann');
    await link('Tenants').click();
    await see('4 of 6', main);
    assert.deepEqual(await main.getByRole('button').allInnerTexts(), []);
    await become('root');
    await link('Tenants').click();
    await button('Delete tenant retail').click();
    await confirm('Delete');
    await see('No tenants', main);
  },

  async 'Access needs one request, and has a filter'() {
    for (let number = 10; number < 10 + TEAMS; number++) {
      await send('POST', `/api/v1/application-grants?role=team${number}&application=app${number}&as=owner`);
    }
    await reload('members');
    await main.getByRole('table', {name: 'Members'}).waitFor();
    const requests = new Set();
    page.on('request', request => /\/v3\/(auth|holdfast\/role)\//.test(request.url()) && requests.add(request.url() + request.postData()));
    await link('Access').click();
    await see('team10', rows('Roles'));
    assert.equal(requests.size, 1);
    await see(`The first 25 of ${TEAMS + 3} roles`, main);
    await lookInBothThemes('administration-access');
    await button('Show more roles').click();
    await see('team39', rows('Roles'));
    await page.getByLabel('Filter users and roles').fill('config/APP37');
    await see('No user matches', main);
    assert.deepEqual(await rows('Roles').locator('strong').allInnerTexts(), ['team37']);
    await page.getByLabel('Filter users and roles').fill('');
  },

  async 'a role is chosen by a filter, with the keyboard'() {
    await button('Roles of ann').press('Enter');
    await see('Use the filter to find', dialog);
    assert.ok(await dialog.getByRole('checkbox').count() < 10);
    await lookInBothThemes('administration-roles');
    await dialog.getByLabel('Filter roles').focus();
    await page.keyboard.type('team38');
    for (const key of ['Enter', 'Tab', 'Tab', 'Space']) {
      await page.keyboard.press(key);
    }
    await dialog.getByLabel('Filter roles').fill('clerk');
    await confirm('Save');
    assert.deepEqual(await rolesOf('ann'), ['owners', 'team38']);
  },

  async 'a new role is shown, wherever it is sorted'() {
    await button('Add role').click();
    await textbox('Name').fill('zebra');
    await confirm('Add role');
    await button('Edit role zebra').waitFor();
  },

  async 'the other long lists have a filter'() {
    for (let number = 10; number < 10 + TEAMS; number++) {
      const prefix = `config/app${number}/`;
      await call('holdfast/tenant/set', {tenant: {name: `tenant${number}`, prefix: btoa(prefix), owner: `team${number}`}});
      await send('PUT', `/api/v1/approval-rules?prefix=${prefix}`);
      await send('POST', '/api/v1/rollouts', JSON.stringify({name: `draft${number}`, target: prefix, changes: [{key: `${prefix}size`, value: '1'}]}));
      await put(`holdfast/instances/kiosk/pod${number}`,
        JSON.stringify({format: 1, instance: `pod${number}`, revision: 1, since: new Date(), prefixes: ['config/kiosk/']}));
    }
    await open('tenants');
    await see(`The first 25 of ${TEAMS} tenants`, main);
    await filterToOne('Filter tenants', 'tenant38', 'Tenants');
    await open('rollouts');
    await see(`The first 25 of ${TEAMS + 1} rules`, main);
    await filterToOne('Filter rollouts and rules', 'app38', 'Approval rules');
    await rows('Drafts and rollouts').nth(1).waitFor({state: 'hidden'});
    await lookInBothThemes('administration-rollouts');
    await open('inbox');
    await filterToOne('Filter drafts', 'draft12', 'Your drafts');
    await open('instances/config/kiosk');
    await filterToOne('Filter instances', 'pod38', 'Instances of kiosk');
    await lookInBothThemes('administration-instances');
  },
});
