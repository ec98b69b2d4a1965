// The Flags tab: switches and percentages make ordinary changes and drafts, which are shown flag by flag.
import assert from 'node:assert/strict';
import {button, confirm, dialog, entries, link, lookAtBothSizes, main, open, page, play, put, see, send, signIn, stored, turnUsersOn} from './visitor.mjs';

const LITERAL = 'text/plain; charset=utf-8; literal=true';
const BOOLEAN = '"state": "ENABLED", "variants": {"on": true, "off": false}, "defaultVariant": "off"';
const FLAGS = `{"flags": {
  "express-checkout": {${BOOLEAN},
    "targeting": {"if": [{"$ref": "staff"}, "on", {"fractional": [["on", 10], ["off", 90]]}]}},
  "password-reset": {${BOOLEAN}},
  "theme": {"state": "ENABLED", "variants": {"a": "light", "b": "dark"}, "defaultVariant": "a"}
}, "$evaluators": {"staff": {"ends_with": [{"var": "email"}, "@example.com"]}}}
`;

const toggle = (name, checked) => page.getByRole('switch', {name, exact: true, checked});
const percentage = page.getByRole('spinbutton', {name: 'Percentage of express-checkout'});

await play({
  async 'a percentage changes two numbers of the document'() {
    await turnUsersOn();
    await put('config/bakery/flagd', FLAGS, {'Content-Type': LITERAL});
    await put('config/bakery/features/delivery', 'off');
    await open('flags-of/config/bakery');
    await signIn('root');
    await percentage.waitFor();
    await lookAtBothSizes('flags');
    await percentage.fill('25');
    await percentage.press('Enter');
    await see('express-checkout: 10%', dialog);
    await see('express-checkout: 25%', dialog);
    assert.equal(await dialog.locator('.concealed').count(), 0);
    await lookAtBothSizes('flags-review');
    await confirm('Save');
    const [{value, contentType}] = await entries('config/bakery/flagd');
    assert.deepEqual([value, contentType], [FLAGS.replace('10]', '25]').replace('90]', '75]'), LITERAL]);
    await see('enabled, 25%', main);
  },

  async 'a switch moves when its change is saved'() {
    await toggle('Turn on password-reset', false).click();
    await see('password-reset: default on', dialog);
    await confirm('Save');
    await toggle('Turn on password-reset', true).waitFor();
    await toggle('Enable theme', true).click();
    await see('theme: disabled', dialog);
    await confirm('Cancel');
    await toggle('Enable theme', true).waitFor();
    await toggle('Turn on delivery', false).click();
    await confirm('Save');
    assert.equal((await stored('config/bakery/'))['features/delivery'], 'true');
    await link('History').click();
    await see('express-checkout: 25%', main);
  },

  async 'under an approval rule it makes a draft for the profile'() {
    await put('config/bakery,prod/region', 'eu');
    await send('PUT', '/api/v1/approval-rules?prefix=config/bakery,prod/');
    await open('flags-of/config/bakery,prod');
    await percentage.fill('0.5');
    await button('Set the percentage of express-checkout').click();
    await see('This copies all flag definitions', dialog);
    await button('Request approval').click();
    await button('Send request').click();
    await see('needs the approval', main);
    await see('express-checkout: 0.5%', main);
    assert.deepEqual(await stored('config/bakery,prod/'), {region: 'eu'});
  },
});
