// The console and the JSON gateway on a port with TLS, where the browser uses HTTP/2.
import assert from 'node:assert/strict';
import {item, link, open, page, play, see, value} from './visitor.mjs';

const put = text => page.evaluate(async body => (await fetch('/api/v1/keys/browser/greeting', {method: 'PUT', body})).ok, text);

await play({
  async 'a change appears while the page is open'() {
    await open();
    assert.ok(await put('first'));
    await link('Keys').click();
    await item('browser/').click();
    await item('greeting').click();
    await see('first', value);
    assert.ok(await put('second'));
    await see('second', value);
    const protocols = await page.evaluate(() => performance.getEntries().map(entry => entry.nextHopProtocol).filter(Boolean));
    assert.deepEqual([...new Set(protocols)], ['h2']);
  },

  async 'a WebSocket opens beside the HTTP/2 connection'() {
    await page.goto(new URL('/version', page.url()).href);
    const response = await page.evaluate(() => new Promise((resolve, reject) => {
      const socket = new WebSocket(`wss://${location.host}/v3/watch`);
      socket.onopen = () => socket.send('{"create_request": {"key": "YQ=="}}');
      socket.onmessage = message => resolve(message.data);
      socket.onerror = () => reject(new Error('the WebSocket failed'));
    }));
    assert.match(response, /"created":true/);
  },
});
