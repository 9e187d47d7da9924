// The page of a closed cluster.
import assert from 'node:assert/strict';
import { button, link, misses, sees, stories, visit } from './support/browser.js';
import { scene } from './support/scene.js';

const AREAS = ['nodes', 'values', 'services', 'groups', 'admin'];
const CHANGES = /^(Drain|Undrain|Evict|Make leader|Rebalance…|End session|Pause billing|Resume|Send again|Save|Create|Delete|New key)/;

const newToken = async (nodes, name, rules) => (await nodes.put(`/v1/tokens/${name}`, { rules })).token;

async function close(nodes) {
  nodes.token = await newToken(nodes, 'root', [...AREAS.map((area) => `${area}=write`), 'events=read']);
  await nodes.post('/v1/access/close');
}

async function signIn(page, token) {
  await page.getByLabel('Token').fill(token);
  await page.keyboard.press('Enter');
}

stories('Access', {
  async AsksForATokenKeepsItOutOfUrlsAndOffersAReaderNoChange({ cluster, window }) {
    const nodes = cluster();
    const places = await scene(nodes, 2);
    const { open, urls } = await window();
    const page = await open(`${nodes.url()}/ui/#/nodes`);
    await button(page, 'Drain node-2').waitFor();
    await close(nodes);
    await signIn(page, 'ck.nobody.wrong');
    await sees(page, 'This token is not known here');
    const token = await newToken(nodes, 'viewer', [...AREAS, 'events'].map((area) => `${area}=read`));
    await signIn(page, ` ${token} `);
    await sees(page, 'token viewer');
    await page.reload();
    for (const place of Object.values(places)) {
      await visit(page, place);
      assert.equal(await page.getByRole('button', { name: CHANGES }).count(), 0, place);
      assert.doesNotMatch(await page.locator('main').innerText(), /lacks the permission/, place);
    }
    const secret = token.split('.').at(-1);
    assert.deepEqual([...urls, page.url()].filter((url) => url.includes(secret)), []);
    assert.deepEqual(await page.evaluate(() => [localStorage.length, document.cookie]), [0, '']);

    await nodes.send('DELETE', '/v1/tokens/viewer');
    await sees(page, 'Authentication is required');
    await sees(page.getByRole('alert'), /revoked/);
    assert.equal(await page.evaluate(() => sessionStorage.length), 0);
  },

  async ShowsATokenWithPrefixesOnlyItsOwn({ cluster, window }) {
    const nodes = cluster();
    await nodes.start(1, () => ({ 'sink.billing': nodes.pickySink() }));
    for (const key of ['app/color', 'shared/size', 'secret/key']) await nodes.put(`/v1/kv/${key}`, 'x');
    for (const group of ['mail', 'payroll']) await nodes.put(`/v1/groups/${group}`, { partitions: 1 });
    await close(nodes);
    const page = await (await window()).open(nodes.url());
    await signIn(page, await newToken(nodes, 'app', ['values:app/=write', 'values:shared/=read', 'groups:mail=read']));
    await link(page, 'mail').waitFor();
    assert.deepEqual(await page.getByRole('navigation', { name: 'Views' }).getByRole('link').allInnerTexts(), ['Groups', 'Keys']);
    await link(page, 'Keys').click();
    await link(page, 'app/').waitFor();
    assert.deepEqual(await page.locator('tbody a').allInnerTexts(), ['app/', 'shared/']);
    await visit(page, '#/values/app/color');
    await button(page, 'Delete…').waitFor();
    await visit(page, '#/values/shared/size');
    assert.equal(await page.getByRole('button', { name: CHANGES }).count(), 0);
    await visit(page, '#/values?space=consul');
    assert.deepEqual(await page.locator('tbody a').allInnerTexts(), ['app/', 'shared/']);
    await visit(page, '#/nodes');
    await sees(page, 'It lacks the permission nodes=read');
    await button(page, 'Sign out').click();
    await misses(page, 'token app');

    nodes.token = await newToken(nodes, 'auditor', ['admin=read']);
    await assert.rejects(nodes.get('/v1/sinks/billing/dead-letters'), /403.*lacks the permission events=read/);
  },
});
