// The page of an application with 500 imported properties, a schema and 50 instances.
import assert from 'node:assert/strict';
import {
  DESK, PHONE, addUser, button, call, code, confirm, dialog, entries, link, look, lookAtBothSizes, main, open, page, play, put, see, signIn, stored, textbox,
  turnUsersOn, type,
} from './visitor.mjs';

const LAYERS = ['config/orders,prod/', 'config/orders/', 'config/application,prod/', 'config/application/'];
const range = (minimum, maximum) => [{rule: 'minimum', limit: minimum}, {rule: 'maximum', limit: maximum}];

/** Name, value in the file, and declaration. */
const PROPERTIES = [
  ['basket.currency', 'EUR', {type: 'enum', javaType: 'Currency', values: ['EUR', 'CHF', 'USD']}],
  ['basket.express', 'false', {type: 'boolean', javaType: 'boolean', default: 'false'}],
  ['basket.items-max', '50', {type: 'int', javaType: 'int', default: '20', constraints: range('1', '500')}],
  ['basket.lifetime', undefined, {type: 'duration', javaType: 'Duration', default: 'PT30M'}],
  ['card.pin', 'hunter1', {type: 'string', javaType: 'Secret<String>', secret: true}],
  ['db.password', 'hunter2', {type: 'string', javaType: 'String', required: true}],
  ['db.pool.size', '10', {type: 'int', javaType: 'int', required: true, constraints: range('1', '100')}],
  ['db.url', 'jdbc:postgresql://db.staging.example.org:5432/orders', {type: 'string', javaType: 'String', restartRequired: true}],
  ['mail.host', undefined, {type: 'string', javaType: 'String', buildTime: true}],
  ['mail.port', undefined, {type: 'int', javaType: 'int', default: '25'}],
  ...['billing', 'catalog', 'customs', 'fraud', 'inventory', 'loyalty', 'shipping'].flatMap(service =>
    ['africa', 'americas', 'asia', 'europe', 'nordics', 'oceania', 'uk'].flatMap(region => [
      ['base-url', `https://${service}.${region}.example.org/api/v2`, 'uri', 'URI'], ['connect-timeout', 'PT2S', 'duration', 'Duration'],
      ['read-timeout', 'PT15S', 'duration', 'Duration'], ['enabled', 'true', 'boolean', 'boolean'], ['retry.max-attempts', '3', 'int', 'int'],
      ['retry.backoff-multiplier', '1.5', 'double', 'double'], ['circuit-breaker.failure-ratio', '0.5', 'double', 'double'],
      ['circuit-breaker.request-volume-threshold', '20', 'int', 'int'], ['cache.size', '1000', 'long', 'long'], ['user-agent', 'orders', 'string', 'String'],
    ].map(([name, text, kind, javaType]) => [`services.${service}.${region}.${name}`, text, {type: kind, javaType}]))),
];

const FILE = [
  ...PROPERTIES.filter(([, text]) => text !== undefined).map(([name, text]) => `${name}=${text}`),
  '%prod.db.pool.size=40', '%prod.db.url=jdbc:postgresql://db.example.org:5432/orders', '%prod.db.password=hunter3', '%dev.basket.express=true',
  'basket.item-max=60',
].join('\n');

const SCHEMA = JSON.stringify({
  holdfastSchema: 1, application: 'orders', version: '2.4.0', profiles: ['prod'], mappings: ['basket'], provided: [],
  unchecked: ['the value of basket.color: it has the custom converter com.example.orders.<b>Colors</b>'],
  properties: PROPERTIES.map(([name, , declaration]) => ({name, ...declaration})),
});

const report = (number, revision, outcome) => put(`holdfast/instances/orders/${number}`,
  JSON.stringify({format: 1, instance: `1@orders-${number}`, revision, since: new Date(), prefixes: LAYERS, ...outcome}));

const row = name => main.locator('tbody tr').filter({has: page.locator('td:first-child > .key').getByText(name, {exact: true})});
const cell = (name, column) => row(name).locator(`td[data-label="${column}"]`);
const filter = text => page.getByLabel('Filter by name').fill(text);
const assertMasked = async () => assert.doesNotMatch(await page.content(), /hunter/);
let revision;

await play({
  async 'the configuration is imported'() {
    await turnUsersOn();
    await open('import/config/orders/');
    await signIn('root');
    await page.getByLabel('File', {exact: true}).setInputFiles({name: 'application.properties', mimeType: 'text/plain', buffer: Buffer.from(FILE)});
    await button('Review changes').click();
    await confirm('Import');
    await put('config/application/application.yaml', 'mail:\n  host: smtp.example.org\ndb:\n  pool:\n    size: 5\n');
    await put('holdfast/schemas/config/orders/@application/2.4.0', SCHEMA);
    revision = await put('config/orders,prod/db.pool.size', '60');
    await Promise.all(Array.from({length: 50}, (unused, at) => {
      const outcome = at < 2 ? {rejected: [{target: 'db.pool.size as int', reason: 'The database allows 50 connections.'}]} : at < 5 && {restartRequired: ['db.url']};
      const listed = at === 48 ? [{state: 'overridden', by: 'EnvConfigSource', names: ['db.pool.size']}] : [];
      return report(at, at < 2 ? revision - 1 : revision, {...outcome, ...(at >= 40 && {states: {seen: revision, listed, others: 'applied'}})});
    }));
  },

  async 'the table shows values, layers, types and instances'() {
    await link('Applications').click();
    await see('45 of 50 current');
    await see('2.4.0 enforce', page.getByRole('table', {name: 'Applications'}));
    await lookAtBothSizes('application-list');
    await link('orders').click();
    await see('501 properties');
    assert.equal(await page.getByLabel('Profile').inputValue(), 'prod');
    assert.match((await row('db.pool.size').innerText()).replace(/\s+/g, ' '),
      new RegExp(`60 Edit orders,prod hides orders 10 hides application in application.yaml 5 int required, ≥ 1, ≤ 100 \\d\\S+, \\S+ by root 2 rejected it 1 overrides it 38 received it 9 applied it`));
    await see('3 need a restart', row('db.url'));
    await see('in application.yaml', row('mail.host'));
    await see('PT30M', cell('basket.lifetime', 'Default'));
    await see('Did you mean basket.items-max?', row('basket.item-max'));
    await assertMasked();
    await look('application');
    await button('4 need attention').click();
    await see('4 of 501 properties');
    await see('No effect: the build has fixed', row('mail.host'));
    await main.getByText('Checks that are off').click();
    await see('custom converter com.example.orders.<b>Colors</b>');
    await lookAtBothSizes('application-unchecked');
    await button(/2 rejected it/).click();
    await see('The database allows 50 connections.', dialog);
    await see('EnvConfigSource', dialog);
    await look('application-instances');
    await confirm('Close');
    await page.getByLabel('Show', {exact: true}).selectOption('All properties');
    await filter('FRAUD_ASIA');
    await see('10 of 501 properties');
    await open('properties/config/orders');
    await see('Running with other profiles: prod (50 instances)');
    await link('prod').click();
    await see('schema enforced');
    await see('hides orders', row('db.pool.size'));
  },

  async 'several are edited and saved as one change, once the schema accepts them'() {
    await button('Edit basket.currency').click();
    await page.getByRole('combobox', {name: 'basket.currency', exact: true}).selectOption('CHF');
    await button('Edit basket.item-max').click();
    await page.getByLabel('Write basket.currency to').selectOption('config/orders/');
    await page.getByLabel('Write basket.item-max to').selectOption('config/orders/');
    await button('Remove basket.item-max').click();
    await filter('db.');
    await button('Edit db.password').click();
    await page.locator('input[type=password]').fill('hunter4');
    await button('Edit db.pool.size').click();
    const size = page.getByRole('spinbutton', {name: 'db.pool.size'});
    await size.fill('50');
    await report(0, revision);
    await see('39 received it', row('db.pool.size'));
    await page.keyboard.type('0');
    assert.equal(await size.inputValue(), '500', 'a live update leaves the focus in the field');
    await see('4 unsaved changes');
    await look('application-edit');
    await button('Review changes').click();
    await see('1 refusal', dialog);
    await see('Refused config/orders,prod/db.pool.size', dialog);
    await assertMasked();
    await look('application-review');
    await button('Save').click();
    await dialog.getByRole('alert').waitFor();
    await confirm('Cancel');
    assert.equal((await stored('config/orders/basket.')).currency, 'EUR');
    await size.fill('45');
    await button('Review changes').click();
    await confirm('Save');
    await row('db.pool.size').getByTitle(`Revision ${revision + 52}`).waitFor();
    await filter('');
    await row('basket.currency').getByTitle(`Revision ${revision + 52}`).waitFor();
    await see('50 unconfirmed', row('basket.currency'));
    assert.deepEqual(await stored('config/orders/basket.'), {currency: 'CHF', express: 'false', 'items-max': '50'});
    assert.deepEqual(await stored('config/orders,prod/db.p'), {assword: 'hunter4', 'ool.size': '45'});
  },

  async 'a chosen layer, a concurrent change, and an override'() {
    await button('Edit mail.host').click();
    await textbox('mail.host').fill('relay');
    await button('Edit db.pool.size').click();
    await page.getByRole('spinbutton').fill('12');
    await button('Edit mail.port').click();
    await button('Edit mail.port as text').click();
    await textbox('mail.port').fill('none');
    for (const name of ['mail.host', 'db.pool.size', 'mail.port']) {
      await page.getByLabel(`Write ${name} to`).selectOption('config/orders/');
    }
    await put('config/orders/db.pool.size', '11');
    await button('Review changes').click();
    await see(/Another client changed this key.*no effect here, because config\/orders,prod\/ overrides it/, dialog);
    await dialog.getByLabel('Override the schema').check();
    await confirm('Save');
    assert.deepEqual([await stored('config/orders/mail/'), await stored('config/orders/db.pool.')], [{host: 'relay', port: 'none'}, {size: '11'}]);
    await cell('mail.port', 'Value').locator('.notice').waitFor();
    await button('Cancel the edit of db.pool.size').click();
  },

  async 'two profiles are compared'() {
    await link('Profiles').click();
    await see('Differences: 4 of 500 properties');
    assert.deepEqual(await main.locator('td:first-child').allTextContents(), ['basket.express', 'db.password', 'db.pool.size', 'db.url']);
    await assertMasked();
    await look('application-compare');
    await button('Reveal values').click();
    await see('hunter2');
    await link('Instances').click();
    await page.getByLabel('Filter instances').fill('orders-49');
    await see('1@orders-49');
  },

  async 'the pages of keys know the schema too'() {
    await open('edit/config/orders/basket.items-max');
    await type('fifty');
    await code.locator('.problem.bad').waitFor();
    await look('editor-schema');
    await button('Cancel').click();
    await page.goto('about:blank');
    await open('key/config/orders/card.pin');
    await button('Reveal values').waitFor();
    await assertMasked();
  },

  async 'a team declares further secrets'() {
    await put('holdfast/schemas/config/vault/@secret/partner', '');
    await put('config/vault/Partner/id', 'hunter4');
    await put('config/vault/stripe.key', 'hunter5');
    await put('config/vault/alerts', 'https://hooks.slack.com/services/T0/B0/hunter6');
    for (const key of ['Partner/id', 'stripe.key', 'alerts']) {
      await page.goto('about:blank');
      await open(`key/config/vault/${key}`);
      await button('Reveal values').waitFor();
      await assertMasked();
    }
  },

  async 'a team declares a name ordinary, and the history shows it'() {
    await put('config/vault/llm.max-tokens', '4096');
    await open('properties/config/vault');
    await button('Edit llm.max-tokens').click();
    await button('Mark as ordinary: llm.max-tokens').click();
    await look('ordinary-name');
    await confirm('Mark as ordinary');
    await button('Mark as secret: llm.max-tokens').waitFor();
    await button('Cancel the edit of llm.max-tokens').click();
    await see('4096', main);
    await link('History').click();
    await see('llm.max-tokens is declared ordinary', main);
    await look('declaration-history');
    await assertMasked();
  },

  async 'an application without a schema gets a property'() {
    await put('config/returns/days', '30');
    await link('Applications').click();
    await link('returns').click();
    await see('no schema');
    await button('Add property').click();
    await textbox('Name').fill('label.carrier');
    await confirm('Add');
    await textbox('label.carrier').fill('post');
    await page.keyboard.press('Control+Enter');
    await confirm('Save');
    await see('4 properties');
    assert.deepEqual(await stored('config/returns/'), {days: '30', 'label/carrier': 'post'});
    await button('Sort by Property').click();
    await button('Sort by Property').click();
    assert.deepEqual(await main.locator('td:first-child').allTextContents(), ['mail.host', 'label.carrier', 'db.pool.size', 'days']);
  },

  async 'a password is stored literally'() {
    const typeOf = async key => (await entries(key))[0].contentType;
    const literal = page.getByLabel('Literal value for db.password');
    await button('Add property').click();
    await textbox('Name').fill('db.password');
    await confirm('Add');
    await textbox('db.password').fill('pa$$word');
    assert.ok(await literal.isChecked());
    await look('application-literal');
    await button('Review changes').click();
    await confirm('Save');
    assert.equal((await stored('config/returns/'))['db/password'], 'pa$$word');
    assert.match(await typeOf('config/returns/db/password'), /literal=true/);
    await button('Edit db.password').click();
    await button('Reveal db.password').click();
    assert.equal(await textbox('db.password').inputValue(), 'pa$$word');
    await literal.uncheck();
    await button('Review changes').click();
    await see('To give them exactly this text, select “Literal”.', dialog);
    await confirm('Save');
    assert.doesNotMatch(await typeOf('config/returns/db/password'), /literal/);
    await open('edit/config/returns/db/password');
    await page.getByLabel('Content type').selectOption('Literal text');
    await button('Review changes').click();
    await look('editor-literal');
    await confirm('Save');
    assert.match(await typeOf('config/returns/db/password'), /literal=true/);
  },

  async 'without a profile, a new property of a Spring application goes to its base layer'() {
    await put('holdfast/schemas/config/clinic/@application/1', JSON.stringify({
      holdfastSchema: 2, application: 'clinic', version: '1', dialect: 'spring', properties: [{name: 'rooms', type: 'string', javaType: 'String', default: '1'}],
    }));
    await put('config/clinic,default/vets', '2');
    await open('properties/config/clinic');
    await button('Edit vets').click();
    await textbox('vets').fill('3');
    await button('Edit rooms').click();
    await textbox('rooms').fill('4');
    await button('Review changes').click();
    await confirm('Save');
    assert.deepEqual(await stored('config/clinic/'), {rooms: '4'});
    assert.deepEqual(await stored('config/clinic,default/'), {vets: '3'});
  },

  async 'unset settings of the framework come last, and a rejection outlives its instance'() {
    await put('holdfast/schemas/config/ward/@application/1', JSON.stringify({
      holdfastSchema: 2, application: 'ward', version: '1', dialect: 'spring',
      properties: ['spring.mail.host', 'spring.servlet.multipart.enabled', 'vets'].map(name => ({name, type: 'string', javaType: 'String'})),
    }));
    const seen = Number(await put('config/ward/spring.mail.host', 'post'));
    await put('holdfast/instances/ward/1', JSON.stringify({
      format: 1, instance: 'ward-1', revision: seen, dialect: 'spring',
      prefixes: ['config/ward,default/', 'config/ward/', 'config/application,default/', 'config/application/'],
      rejected: [{target: 'Mail', reason: 'cannot use spring.mail.host'}], states: {seen, listed: [{state: 'rejected', names: ['spring.mail.host']}]},
    }));
    await open('properties/config/ward');
    await see('1 rejected it', row('spring.mail.host'));
    assert.deepEqual((await main.locator('td:first-child').allTextContents()).slice(-3), ['spring.mail.host', 'vets', 'spring.servlet.multipart.enabled']);
    while ((await entries('holdfast/rollouts/data/rejections/ward')).length === 0) {
      await page.waitForTimeout(50);
    }
    await call('kv/deleterange', {key: btoa('holdfast/instances/ward/1')});
    await see('rejected earlier', row('spring.mail.host'));
  },

  async 'in the dark, on a phone, and for a reader'() {
    await open('properties/config/orders,prod');
    await see('500 properties');
    await filter('db.');
    await page.emulateMedia({colorScheme: 'dark'});
    await look('application-dark');
    await page.setViewportSize(PHONE);
    await look('application-phone-dark');
    await page.emulateMedia({colorScheme: 'light'});
    await button('Edit db.pool.size').click();
    await look('application-phone-edit');
    await button('Discard').click();
    await page.setViewportSize(DESK);
    await call('auth/role/add', {name: 'orders-viewer'});
    await call('auth/role/grant', {name: 'orders-viewer', perm: {key: btoa('config/orders'), range_end: btoa('config/orders0')}});
    await addUser('orders-viewer', 'orders-viewer');
    await button('Sign out root').click();
    await signIn('orders-viewer');
    await button('Sign out orders-viewer').waitFor();
    await open('properties/config/orders,prod');
    await see('You cannot read config/application,prod/, config/application/');
    await see('45', cell('db.pool.size', 'Value'));
    await see('no permission to see instances');
    assert.equal(await button(/^Edit|Add property/).count(), 0);
    await link('Profiles').click();
    await see('The profiles may differ there.');
  },
});
