// Among 300 applications, an editor changes prod, an approver approves it and a viewer watches, each with the least privilege.
// The member runs the write check of CONTRIBUTING.md.
import assert from 'node:assert/strict';
import {setTimeout as pause} from 'node:timers/promises';
import {
  DESK, PHONE, addUser, button, call, code, confirm, dialog, entries, link, lookAtBothSizes, main, open, page, play, put, see, send, signIn, stored, textbox,
  turnUsersOn, type,
} from './visitor.mjs';

const PROD = 'config/invoices,prod/';
const DEV = 'config/invoices,dev/';
const NAMES = ['invoices', ...Array.from({length: 299}, (unused, at) => `service-${String(at).padStart(3, '0')}`)];

const post = (path, message) => send('POST', `/api/v1/${path}`, JSON.stringify(message), {'Content-Type': 'application/json'});
const write = values => post('apply', {changes: Object.entries(values).map(([key, value]) => ({key, value}))});
const findings = page.getByRole('list', {name: 'Refusals and warnings'});
const tabs = () => page.getByRole('navigation', {name: 'Application'}).getByRole('link').allInnerTexts();
const actions = () => main.locator('.title').getByRole('button').allInnerTexts();
const rowsOf = async name => (await main.getByRole('table', {name}).locator('tbody tr').allInnerTexts()).map(text => text.replace(/\s+/g, ' ').trim());
const assertMasked = async () => assert.doesNotMatch(await page.content(), /hunter/);

async function become(user) {
  await button(/^Sign out/).click();
  await signIn(user);
  await button(`Sign out ${user}`).waitFor();
}

/** Replaces a part of the editor's text, and leaves the masks elsewhere in place. */
const replace = (part, text) => page.locator('.CodeMirror').evaluate(({CodeMirror: editor}, [old, fresh]) => {
  const start = editor.getValue().indexOf(old);
  editor.replaceRange(fresh, editor.posFromIndex(start), editor.posFromIndex(start + old.length));
}, [part, text]);

const delayResponses = url => page.route(url, async route => {
  await pause(2000);
  await route.continue();
});

await play({
  async 'root pages through 300 applications and finds one'() {
    await turnUsersOn();
    await write(Object.fromEntries(NAMES.flatMap(name => [[`config/${name}/pool/size`, '10'], [`config/${name},prod/pool/size`, '20']])));
    await write({'config/invoices/mail/host': 'smtp.example.org', [`${PROD}db/password`]: 'hunter2'});
    for (const kind of ['editor', 'approver', 'viewer']) {
      await send('POST', `/api/v1/application-grants?role=invoices-${kind}s&application=invoices&profile=prod&as=${kind}`);
      await addUser(kind, `invoices-${kind}s`);
    }
    await send('PUT', `/api/v1/approval-rules?prefix=${PROD}&approverRole=invoices-approvers`);
    await open();
    await signIn('root');
    await button('Next').click();
    await see('26–50 of 300 applications');
    await lookAtBothSizes('roles-list');
    await page.getByLabel('Filter applications').fill('invo');
    await see('1 application');
    await see('by root', main);
  },

  async 'the editor finds a property, and the review knows that prod needs approval'() {
    await become('editor');
    await page.getByLabel('Search applications, properties and keys').fill('pool.size');
    await page.keyboard.press('Enter');
    await see('invoices', main);
    await lookAtBothSizes('roles-search');
    assert.doesNotMatch(await main.innerText(), /service-/);
    await link('Applications').click();
    await link('prod').click();
    await see('3 properties');
    await lookAtBothSizes('roles-properties');
    await page.setViewportSize(PHONE);
    const {y: top} = await main.locator('tbody tr').first().boundingBox();
    await page.setViewportSize(DESK);
    await button('Edit pool.size').click();
    await textbox('pool.size').fill('40');
    await button('Review changes').click();
    await see('Request approval', dialog.locator('button.main'));
    assert.ok(top < PHONE.height * 0.4, `on a phone, the first property begins at ${top} px`);
    await see(PROD, findings);
    assert.deepEqual(await dialog.getByRole('button').allInnerTexts(), ['Request approval', 'Cancel']);
    assert.equal(await dialog.getByRole('checkbox').count(), 0);
    await textbox('Message (optional)').fill('More connections for the end of the month');
    await lookAtBothSizes('roles-review');
    await button('Request approval').click();
    await textbox('Name').fill('month-end');
    await lookAtBothSizes('roles-request');
    await button('Send request').click();
    await see('needs the approval', main);
    assert.deepEqual(await actions(), ['Revise', 'Delete']);
    assert.equal((await stored(PROD))['pool/size'], '20');
  },

  async 'the editor sees who holds the locks of prod'() {
    const own = 'holdfast/coordination/config/invoices,prod/';
    const held = [
      [161, `${own}locks/reports/daily/a1`, 'instance=7%40invoices-0 kind=exclusive'], [162, `${own}locks/reports/daily/a2`, ''],
      [163, `${own}locks/exports/semaphore/1/holding/a3`, 'instance=%3Cb%3Einvoices-1'],
      [164, `${own}elections/sender/a4`, '10.0.0.7'], [164, `${own}elections/a4`, 'instance=7%40invoices-0'],
      [165, 'holdfast/services/config/@prod/invoices/one', '{"id":"one","address":"fd00::7","port":8080,"instance":"7@invoices-0"}'],
      [165, 'holdfast/coordination/config/invoices,dev/locks/trial/a5', 'instance=laptop'],
    ];
    await Promise.all([161, 162, 163, 164, 165].map(ID => call('lease/grant', {ID, TTL: 3600})));
    for (const [lease, key, text] of held) {
      await call('kv/put', {key: btoa(key), value: btoa(text), lease});
    }
    await put(`${own}shedlock/dunning`, '2026-01-02T03:00:00Z 2999-01-02T04:00:00Z token instance=7%40invoices-0');
    await open('locks-of/config/invoices,prod');
    await see('Profile prod', main);
    assert.deepEqual(await rowsOf('Locks in prod'),
      ['exports semaphore with 1 permit <b>invoices-1 lease a3', 'reports/daily 7@invoices-0 lease a1 unnamed instance lease a2']);
    assert.deepEqual(await rowsOf('Leaders in prod'), ['sender 7@invoices-0 value 10.0.0.7 lease a4']);
    assert.match(String(await rowsOf('Scheduled jobs in prod')), /^dunning ShedLock 7@invoices-0 .*2026.* held until .*2999/);
    assert.deepEqual(await rowsOf('Service instances in prod'), ['7@invoices-0 [fd00::7]:8080 one']);
    assert.doesNotMatch(await main.innerText(), /laptop/);
    await lookAtBothSizes('roles-locks');
    await call('lease/revoke', {ID: 161});
    await see('unnamed instance', main.locator('td[data-label="Held by"]'));
  },

  async 'the viewer sees the draft, and nothing that would be refused'() {
    await become('viewer');
    await link('prod').click();
    await see('3 properties');
    assert.equal(await button(/^Edit|Add property/).count(), 0);
    assert.deepEqual((await tabs()).filter(tab => ['Text', 'Import'].includes(tab)), []);
    for (const name of ['Application', 'Sections']) {
      const navigation = page.getByRole('navigation', {name});
      for (const title of await navigation.getByRole('link').allInnerTexts()) {
        await navigation.getByRole('link', {name: title}).click();
        await see(title, navigation.locator('[aria-current]'));
        await lookAtBothSizes(`roles-viewer-${name}-${title.trim()}`.toLowerCase());
        assert.deepEqual(await main.getByRole('alert').allInnerTexts(), [], title);
      }
    }
    await open('rollout/month-end');
    await see('40', main.locator('.plan'));
    assert.deepEqual([await actions(), await findings.count()], [[], 0]);
    await lookAtBothSizes('roles-viewer');
  },

  async 'the approver approves it, and the editor publishes it'() {
    await become('approver');
    await link('Inbox 1').click();
    await see('by editor');
    await lookAtBothSizes('roles-inbox');
    await link('month-end').click();
    await see('40', main.locator('.plan'));
    await lookAtBothSizes('roles-draft');
    await button('Approve').click();
    await confirm('Approve');
    await become('editor');
    await open('rollout/month-end');
    await button('Start').click();
    await confirm('Start');
    await see('completed', main.locator('.title'));
    await lookAtBothSizes('roles-published');
    assert.deepEqual(await stored(PROD), {'db/password': 'hunter2', 'pool/size': '40'});
  },

  async 'an approval is for the effect that the page showed'() {
    await post('rollouts', {name: 'inherit', target: 'config/invoices/', changes: [{key: `${PROD}pool/size`, deleted: true}]});
    await become('approver');
    await open('rollout/inherit');
    await see('10', main.locator('.plan'));
    await button('Approve').click();
    await delayResponses(/[/]preview$/);
    await write({'config/invoices/pool/size': '999999'});
    await button('Approve', dialog).click();
    await see('review it again', dialog);
    await button('Cancel', dialog).click();
    await see('Review its properties again', main);
    assert.match(await main.locator('.plan').innerText(), /999999/, 'Approve is offered for an effect that is not shown');
    await page.unrouteAll({behavior: 'wait'});
    await lookAtBothSizes('roles-effect-changed');
    await button('Approve').click();
    await confirm('Approve');
    await see('Approved by', main);

    await delayResponses(/[/]rollouts[/][^/]+$/);
    await write({'config/invoices/pool/size': '10'});
    await see('the approval by approver has ended', findings);
    assert.doesNotMatch(await main.innerText(), /Approved by/);
    await page.unrouteAll({behavior: 'wait'});
    await lookAtBothSizes('roles-approval-ended');
    await send('DELETE', '/api/v1/rollouts/inherit');
  },

  async 'Approve is offered only for the plan that is shown'() {
    const inherit = value => write({'config/invoices/pool/size': value});
    const plan = main.locator('.plan');
    await post('rollouts', {name: 'unseen', target: 'config/invoices/', changes: [{key: `${PROD}pool/size`, deleted: true}]});
    let onPreview = route => route.abort();
    await page.route(/[/]preview$/, route => onPreview(route));
    await page.route(/[/]rollouts[/]unseen$/, route => route.abort(), {times: 1});
    await open('rollout/unseen');
    await see('unseen', main.locator('.title'));
    await see('unreachable', main);
    assert.deepEqual(await actions(), ['Reject', 'Delete']);

    // The effect is another one only while the member computes the plan.
    onPreview = async route => {
      await inherit('777777');
      const response = await route.fetch();
      await inherit('10');
      await route.fulfill({response});
    };
    await see('777777', plan);
    assert.deepEqual(await actions(), ['Reject', 'Delete']);
    onPreview = route => route.continue();
    await button('Approve').waitFor();
    await page.unrouteAll({behavior: 'wait'});

    for (const value of ['555555', '666666']) {
      await inherit(value);
      await see(value, plan);
    }
    await button('Approve').click();
    await confirm('Approve');
    await see('Approved by', main);
    await send('DELETE', '/api/v1/rollouts/unseen');
    await inherit('10');
  },

  async 'a write check that the console does not know shows with its key'() {
    await become('root');
    await open('import/');
    await type('frozen/a=1\nthawed/b=2\n', 'Or paste the text');
    await page.getByLabel('Format').selectOption('Properties');
    await button('Review changes').click();
    assert.equal(await findings.innerText(), 'Refused frozen/a\nfrozen/ takes no new values');
    await lookAtBothSizes('roles-refusal');
    await dialog.getByLabel('frozen/a').uncheck();
    await findings.waitFor({state: 'detached'});
    await confirm('Import');
    assert.deepEqual([await stored('frozen/'), await stored('thawed/')], [{}, {b: '2'}]);
  },

  async 'a draft shows what would refuse it now'() {
    await post('rollouts', {name: 'late', target: 'config/service-000/', changes: [{key: 'config/service-000/pool/size', value: 'many'}]});
    await put('holdfast/schemas/config/service-000/@application/1', JSON.stringify(
      {holdfastSchema: 1, application: 'service-000', version: '1', profiles: [], mappings: [], provided: [], properties: [{name: 'pool.size', type: 'int', javaType: 'int'}]}));
    await open('rollout/late');
    await see('Refused config/service-000/pool/size', findings);
  },

  async 'an import names the controls of the page'() {
    await open('import-into/config/service-001');
    await type('<<<<<<< HEAD\nmail/host=a\n', 'Or paste the text');
    await page.getByLabel('Format').selectOption('Properties');
    await button('Review changes').click();
    await see('select “Accept text that looks encrypted or like a merge conflict”');
    await page.getByLabel('Accept text').check();
    await lookAtBothSizes('roles-import');
    await button('Review changes').click();
    await see('set “Interpret names as” to “Properties”', dialog);
    assert.doesNotMatch(await page.locator('body').innerText(), /--[a-z]/);
    await confirm('Cancel');
  },

  async 'a layer is edited as text, and only the edited lines are written'() {
    await put('holdfast/schemas/config/invoices/@secret/partner', '');
    await write(Object.fromEntries(Object.entries({
      '': '', 'pool/size': '5', old: 'x', 'partner/id': 'hunter3', 'application.yaml': 'a: 1\nb: 2\n', '#odd =:name': ' \\ü\t\ufeff\0\n', '%eu.zone': 'a',
      'spring/application/name': 'invoices', 'tags[]': 'a,b',
    }).map(([name, value]) => [DEV + name, value])));
    await put(`${DEV}db/password`, 'hunter$$4', {'Content-Type': 'text/plain; charset=utf-8; literal=true'});
    await put(`${DEV}logo`, [255]);
    await open('properties/config/invoices,dev');
    // The previous page has this link too.
    await main.locator('.properties').first().waitFor();
    await link('Text').click();
    await see('db/password=••••••••', code);
    await assertMasked();
    await lookAtBothSizes('roles-text');
    await put(`${DEV}theirs`, 'meanwhile');
    const others = async () => (await entries(DEV)).filter(({key}) => !/(size|old|mail\.port)$/.test(key));
    const before = await others();
    await replace('size=5', 'size=6');
    await replace('old=x', 'mail.port=2525');
    await button('Review changes').click();
    await see(/^1 to add, 1 to change, 1 to delete$/);
    await confirm('Save');
    await see('2525', main.locator('.properties'));
    assert.deepEqual(await others(), before);
  },

  async 'a secret is neither replaced by its mask nor lost unawares'() {
    await link('Text').click();
    await replace('hunter3', '••••••••');
    await button('Review changes').click();
    await see(`${DEV}partner/id contains the mask`);
    await replace('partner/id=••••••••\n', '');
    await replace('mail.port=2525', 'mail.port=26');
    await button('Review changes').click();
    await see('This secret would be lost', dialog);
    await lookAtBothSizes('roles-text-review');
    await assertMasked();
    await confirm('Save');
    const now = await stored(DEV);
    assert.deepEqual([now['partner/id'], now['db/password'], now['mail.port']], ['hunter3', 'hunter$$4', '26']);
  },
});
