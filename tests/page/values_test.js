// Browsing values, and changing them by compare-and-set.
import assert from 'node:assert/strict';
import { button, confirm, link, question, sees, stories, visit } from './support/browser.js';

const field = (page) => page.getByRole('textbox', { name: 'Value', exact: true });

stories('Values', {
  async BrowsesFoldersBehindALargeOneAndPages({ cluster, window }) {
    const nodes = await cluster().start(1);
    for (let first = 100; first < 400; first += 100) {
      await nodes.post('/v1/kv', { then: Array.from({ length: 100 }, (_, i) => ({ put: `big/${first + i}`, value: 'x' })) });
    }
    await nodes.put('/v1/kv/small/one', '1');
    const page = await (await window()).open(`${nodes.url()}/ui/#/values`);
    await sees(page, 'small/');
    assert.deepEqual(await page.locator('tbody a').allInnerTexts(), ['big/', 'small/']);
    await link(page, 'big/').click();
    await link(page, '199').waitFor();
    await link(page, 'Next').click();
    await link(page, '200').waitFor();
    await page.getByRole('searchbox').fill('big/39');
    await link(page, '399').click();
    assert.equal(await field(page).inputValue(), 'x');
  },

  async CreatesChangesAndDeletesAValueAndKeepsItsLifetime({ cluster, window }) {
    const nodes = await cluster().start(1);
    const page = await (await window()).open(`${nodes.url()}/ui/#/values?prefix=app%2F`);
    await page.getByLabel('Name of a new key').fill('color');
    await button(page, 'New key').click();
    await field(page).fill('red');
    await page.getByLabel('TTL', { exact: true }).fill('1h');
    await confirm(await question(page, 'Create…', 'expires after 1h'), 'Create');
    await sees(page, '3 bytes');
    await field(page).fill('green');
    await confirm(await question(page, 'Save…', 'expires after 1h'), 'Save');
    const [{ ttl, value }] = (await nodes.get('/v1/kv?values=true')).keys;
    assert.deepEqual([value, ttl], ['green', '1h']);
    await sees(page.locator('.facts'), '5 bytes');
    await confirm(await question(page, 'Delete…', 'deleted permanently'), 'Delete');
    await sees(page, 'No key has this prefix');
  },

  async RetriesAWriteWithItsFirstKeyAndIndexAfterALostResponseAndARefusal({ cluster, window }) {
    const nodes = await cluster().start(1);
    const page = await (await window()).open(`${nodes.url()}/ui/#/values`);
    const attempts = [];
    await page.route('**/v1/kv/once?*', async (route) => {
      if (route.request().method() !== 'PUT') return route.continue();
      const headers = route.request().headers();
      const count = attempts.push(`${headers['idempotency-key']} ${headers['x-clusterkit-index']}`);
      if (count === 1) return route.fetch().then(() => route.abort());
      if (count === 2) return route.fulfill({ status: 503, json: { error: { code: 'no_leader', message: 'no leader', outcome: 'not_applied' } } });
      return route.continue();
    });
    await page.getByLabel('Name of a new key').fill('once');
    await button(page, 'New key').click();
    await field(page).fill('x');
    await confirm(await question(page, 'Create…', 'once'), 'Create');
    assert.match(attempts[0], /^page-\S+ \d+$/);
    assert.deepEqual(attempts, Array(3).fill(attempts[0]));
  },

  async ShowsConsulKeysReadOnlyUnderASecondRoot({ cluster, window }) {
    const nodes = cluster();
    await nodes.start(1, () => ({ consul: { listen: nodes.address(9) } }));
    await nodes.send('PUT', '/v1/kv/patroni/leader', 'pg-1', 9);
    const page = await (await window()).open(`${nodes.url(9)}/ui/`);
    await link(page, 'Keys').click();
    await sees(page, 'No keys yet');
    for (const name of ['Consul API', 'patroni/', 'leader']) await link(page, name).click();
    assert.equal(await field(page).inputValue(), 'pg-1');
    assert.equal(await button(page, 'Delete…').count(), 0);
  },

  async EscapesCharactersThatDisguiseAKey({ cluster, window }) {
    const nodes = await cluster().start(1);
    const key = encodeURIComponent('rtl\u202eevil\n.txt');
    await nodes.put(`/v1/kv/${key}`, 'x');
    const page = await (await window()).open(`${nodes.url()}/ui/#/values/${key}`);
    await question(page, 'Delete…', 'Delete rtl\\u202eevil\\x0a.txt?');
  },

  async WarnsThatDeletingALockedValueFreesItsLock({ cluster, window }) {
    const nodes = await cluster().start(1);
    const { id } = await nodes.post('/v1/sessions', { ttl: '1h' });
    await nodes.put(`/v1/kv/job?acquire=${id}`, 'x');
    const page = await (await window()).open(`${nodes.url()}/ui/#/values/job`);
    await confirm(await question(page, 'Delete…', `Session ${id} loses the lock`), 'Delete');
    assert.deepEqual((await nodes.get('/v1/locks')).locks, []);
  },

  async OverwritesNothingThatTheOperatorHasNotSeen({ cluster, window }) {
    const nodes = await cluster().start(1);
    await nodes.put('/v1/kv/color', 'red');
    const page = await (await window()).open(`${nodes.url()}/ui/#/values/color`);
    await field(page).fill('mine');
    const dialog = await question(page, 'Save…', 'replaces version');
    await nodes.put('/v1/kv/color', 'theirs');
    await button(dialog, 'Save').click();
    await sees(dialog, 'Expected version');
    assert.equal(String(await nodes.get('/v1/kv/color')), 'theirs');
    await button(dialog, 'Cancel').click();
    await sees(page.locator('pre'), 'theirs');
    assert.equal(await field(page).inputValue(), 'mine');
    await button(page, 'Keep my text').click();
    await confirm(await question(page, 'Save…', 'replaces version'), 'Save');
    assert.equal(String(await nodes.get('/v1/kv/color')), 'mine');
  },

  async KeepsLineEndsAndLeavesBytesAloneThatAreNoText({ cluster, window }) {
    const nodes = await cluster().start(1);
    await nodes.put('/v1/kv/dos', '\ufeffa\r\nb');
    await nodes.put('/v1/kv/image', Buffer.from([0x89, 0x50, 0xff]));
    const page = await (await window()).open(`${nodes.url()}/ui/#/values/dos`);
    await field(page).press('Control+End');
    await page.keyboard.type('\nc');
    await confirm(await question(page, 'Save…', 'replaces version'), 'Save');
    assert.equal(String(await nodes.get('/v1/kv/dos')), '\ufeffa\r\nb\r\nc');
    await visit(page, '#/values/image');
    await sees(page, '89 50 ff');
    assert.equal(await field(page).count(), 0);
    await visit(page, '#/values/..');
    await sees(page, 'A browser cannot request the name');
  },
});
