// The client of benchmarks/measure-console.sh, which is not part of the tests. Its last arguments are the numbers of applications and rounds.
import assert from 'node:assert/strict';
import {addUser, become, button, call, main, open, page, play, send, signIn, turnUsersOn} from './visitor.mjs';

const [APPLICATIONS, ROUNDS] = process.argv.slice(5).map(Number);
const PROPERTIES = 20;
const LIMIT_MILLIS = 1000;
const PLACE = 'config/app0,prod';

const TEAM_PAGES = [
  'applications', 'activity', 'inbox', 'rollouts', 'rollout/draft0', 'leases', 'members', 'tenants', 'users', 'search/property1',
  ...['properties', 'text-of', 'flags-of', 'compare', 'history-of', 'import-into', 'instances', 'locks-of', 'rollouts-of', 'setup'].map(tab => `${tab}/${PLACE}`),
  ...['folder', 'history', 'import', 'export', 'promote', 'new'].map(kind => `${kind}/${PLACE}/`),
  ...['key', 'edit'].map(kind => `${kind}/${PLACE}/property1`),
];
const ROOT_PAGES = [...TEAM_PAGES, 'folder/', 'folder/config/', 'audit', 'backups'];

const post = (path, message) => send('POST', `/api/v1/${path}`, JSON.stringify(message));
const putting = (key, value) => ({request_put: {key: btoa(key), value: btoa(value)}});

async function create(number) {
  const name = `app${number}`;
  const [base, prod] = [`config/${name}/`, `config/${name},prod/`];
  const {header} = await call('kv/txn', {success: Array.from({length: PROPERTIES}, (unused, at) => putting(`${at % 2 ? prod : base}property${at}`, `${at}`))});
  await post('applications', {name, profiles: ['dev', 'prod'], approvalProfiles: ['prod'], adopt: true, skipEncryption: true});
  const {ID} = await call('lease/grant', {TTL: 86_400});
  const report = {format: 1, instance: `${name}-0`, revision: Number(header.revision), since: new Date(), prefixes: [prod, base]};
  await call('kv/put', {...putting(`holdfast/instances/${name}/${report.instance}`, JSON.stringify(report)).request_put, lease: ID});
  if (number % 10 === 0) {
    await post('rollouts', {name: `draft${number}`, target: base, changes: [{key: `${prod}property1`, value: 'new'}]});
    await call('holdfast/tenant/set', {tenant: {name, prefix: btoa(base), owner: `${name}-editors`, keys: 1000}});
  }
}

/** Runs in the browser. Notes when the page has been painted with its heading, and without a part that is still loading. */
function noteFirstScreen() {
  const check = () => {
    const content = document.querySelector('main');
    if (content?.querySelector('h1') && !/(Loading|Searching) …/.test(content.textContent)) {
      requestAnimationFrame(() => { window.firstScreenMillis = performance.now(); });
    } else {
      requestAnimationFrame(check);
    }
  };
  check();
}

/** Loads the document again, as a link from elsewhere does, so the time includes the scripts and the user's permissions. */
async function firstScreen(hash) {
  await page.evaluate(wanted => history.replaceState(null, '', `#/${wanted}`), hash);
  await page.reload();
  const millis = await (await page.waitForFunction(() => window.firstScreenMillis)).jsonValue();
  assert.deepEqual(await main.getByRole('alert').allInnerTexts(), [], hash);
  return millis;
}

const slow = [];

async function measure(user, hashes) {
  for (const hash of hashes) {
    const times = [];
    for (let round = 0; round < ROUNDS; round++) {
      times.push(Math.round(await firstScreen(hash)));
    }
    times.sort((one, other) => one - other);
    const median = times[Math.floor(ROUNDS / 2)];
    console.log(`${user.padEnd(7)}${hash.padEnd(40)}median ${median} ms, slowest ${times.at(-1)} ms`);
    if (median >= LIMIT_MILLIS) {
      slow.push(`${hash} for ${user}`);
    }
  }
}

await play({
  async 'the applications are created'() {
    await turnUsersOn();
    for (let number = 0; number < APPLICATIONS; number++) {
      await create(number);
    }
    await addUser('editor', 'app0-editors');
    await page.addInitScript(noteFirstScreen);
  },
  async 'root opens each page'() {
    await open('members');
    await signIn('root');
    await button('Sign out root').waitFor();
    await measure('root', ROOT_PAGES);
  },
  async 'an editor opens each page'() {
    await become('editor');
    await measure('editor', TEAM_PAGES);
  },
});
assert.deepEqual(slow, [], `These pages took ${LIMIT_MILLIS} ms or more`);
