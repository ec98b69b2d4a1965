// Applications and members, in a cluster of three of which one has been killed.
// The last argument is the process id of the second one to go.
import assert from 'node:assert/strict';
import {PHONE, call, link, look, main, open, page, play, put, see, send, signIn, turnUsersOn} from './visitor.mjs';

/** In the form that the ConfigSource's InstanceReportTest holds. */
const report = (instance, revision, outcome = {}) => put(`holdfast/instances/mail/${instance}`,
  JSON.stringify({format: 1, instance, revision, since: new Date(), prefixes: ['config/mail/', 'config/application/'], ...outcome}));

await play({
  async 'instances are behind until they report the last change of their keys'() {
    await turnUsersOn();
    await report('mail-0', await put('config/mail/host', 'old'));
    const revision = await put('config/mail/host', 'new');
    await report('mail-1', revision);
    await put('holdfast/instances/mail/foreign', 'no report');
    await report('@dev@1', revision, {prefixes: ['config/mail,prod/', 'config/mail/']});
    await open('applications');
    await signIn('root');
    await see('behind', page.getByRole('row', {name: 'mail-0'}));
    await see('1 of 2 current', page.getByRole('table', {name: 'Applications'}));
    await look('applications');
    await report('mail-0', revision);
    await see('2 of 2 current');
    await report('mail-0', revision - 1, {rejected: [{target: 'port as int', reason: 'not a <b>number</b>'}]});
    await report('mail-1', revision, {restartRequired: ['host', 'quarkus.http.port']});
    await see('not a <b>number</b>', page.getByRole('row', {name: /mail-0.*rejected/}));
    await see('host, quarkus.http.port', page.getByRole('row', {name: /mail-1.*restart required/}));
    await see('0 of 2 current');
    await look('applications-rejected');
    await report('mail-1', revision, {startFallback: ['host', 'workers']});
    await see('host, workers', page.getByRole('row', {name: /mail-1.*last good start/}));
    await report('mail-0', revision);
    await report('mail-1', revision);
    await see('2 of 2 current');
    await send('DELETE', '/api/v1/keys/config/mail/host');
    await see('0 of 2 current');
  },

  async 'members, and an alarm'() {
    await link('Members').click();
    await see('2 of 3');
    await see('unreachable', main);
    await main.getByText('up to date').nth(1).waitFor();
    assert.equal(await main.getByText(/[KM]iB of [\d.]+ [MG]iB/).count(), 2);
    assert.equal(await page.getByRole('cell', {name: 'leader'}).count(), 1);
    const {header} = await call('maintenance/status');
    await call('maintenance/alarm', {action: 'ACTIVATE', alarm: 'NOSPACE', memberID: header.member_id});
    await see('Alarm NOSPACE', page.getByRole('alert'));
    await look('members');
    await page.setViewportSize(PHONE);
    await page.emulateMedia({colorScheme: 'dark'});
    await look('phone-members');
  },

  async 'the page opens without a quorum'() {
    process.kill(Number(process.argv.at(-1)), 'SIGKILL');
    await see('has no leader');
    await page.reload();
    await see('1 of 3', main);
  },
});
