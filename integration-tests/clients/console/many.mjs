// 100,000 keys in one folder. Times are printed; what is asserted is how little the browser has to read.
import assert from 'node:assert/strict';
import {call, item, link, main, open, page, play, put, see, signIn, turnUsersOn} from './visitor.mjs';

const KEYS = 100_000;
const PER_TRANSACTION = 125;
const WRITERS = 4;

const nameOf = number => `device-${String(number).padStart(6, '0')}`;

async function write(writer) {
  for (let first = writer * PER_TRANSACTION; first < KEYS; first += WRITERS * PER_TRANSACTION) {
    await call('kv/txn', {success: Array.from({length: PER_TRANSACTION}, (unused, at) =>
      ({request_put: {key: btoa(`fleet/${nameOf(first + at)}`), value: btoa(`serial ${first + at}`)}}))});
  }
}

let bytesRead = 0;

await play({
  async 'the keys are written while the console watches'() {
    await turnUsersOn();
    await open('folder/');
    await signIn('root');
    await see('live');
    await Promise.all(Array.from({length: WRITERS}, (unused, writer) => write(writer)));
    await put('fleet-complete', 'yes');
    await item('fleet-complete').waitFor();
    page.on('response', response => { bytesRead += Number(response.headers()['content-length'] ?? 0); });
  },
  async 'the folder opens'() {
    await see('more than 5,000 keys', main);
    await item('fleet/').click();
    await see('More than 20,000 keys', main);
    await see(nameOf(199));
    await see('serial 49', main);
  },
  async 'the tree shows more'() {
    await item('more …').click();
    await see(nameOf(399));
  },
  async 'the last key is found by its name'() {
    await page.getByLabel('Filter by prefix').fill('device-09999');
    await see('serial 99999', main);
  },
  async 'all values are searched'() {
    await open('search/serial 99999');
    await see(/^1 found in 100,\d+ keys/);
    assert.ok(bytesRead < 500_000, `${bytesRead} bytes were read`);
  },
  async 'the history of a key'() {
    await main.getByRole('link').click();
    await see('by root');
  },
  async 'the history of the folder'() {
    await open('history/fleet/');
    await see('122 more keys');
  },
  async 'what is too large is refused'() {
    await link('Export').click();
    await see('Use holdfast export');
  },
});
