// What holds for all views: accessibility, phones, URLs, the keyboard, and text that stays text.
import assert from 'node:assert/strict';
import { button, link, misses, PHONE, question, row, sees, stories, visit } from './support/browser.js';
import { eventually } from './support/cluster.js';
import { scene, SETTINGS } from './support/scene.js';
import { tool } from './support/tools.js';

const MARKUP = '<img src=x onerror=alert(1)><b>"\'&amp;';

/** What axe-core finds, however slight, in the light and in the dark theme. The themes differ only in colors. */
async function violations(page) {
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(tool('axe-core').source);
  const found = [];
  for (const [colorScheme, rules] of [['light', {}], ['dark', { runOnly: ['color-contrast', 'link-in-text-block'] }]]) {
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' });
    const results = await page.evaluate((options) => window.axe.run({ ...options, preload: false, resultTypes: ['violations'] }), rules);
    found.push(...results.violations.map(({ id, nodes }) => `${page.url()} ${colorScheme}: ${id}: ${nodes[0].html} ${nodes[0].failureSummary}`));
  }
  return found;
}

const focused = (page, text) => page.waitForFunction((wanted) => (document.activeElement.ariaLabel ?? document.activeElement.textContent) === wanted, text);

stories('Views', {
  async PassAxeInBothThemesAndFitAPhone({ cluster, window }) {
    const nodes = cluster(SETTINGS);
    const places = await scene(nodes, 2);
    const page = await (await window()).open(nodes.url());
    const phone = await (await window(PHONE)).open(nodes.url());
    const found = [];
    for (const place of Object.values(places)) {
      await Promise.all([visit(page, place), visit(phone, place)]);
      await misses(page, /cannot be shown|Not found/);
      found.push(...(await violations(page)));
      if (await phone.evaluate(() => document.documentElement.scrollWidth > 390)) found.push(`${place} is wider than a phone`);
    }
    await phone.close();
    await visit(page, places.nodes);
    await question(page, 'Drain node-2', 'Nodes afterwards');
    found.push(...(await violations(page)));
    await page.keyboard.press('Escape');

    await nodes.post('/v1/sinks/billing/pause');
    await nodes.send('PATCH', '/v1/rebalance/settings', { handoff: 'acknowledged' });
    nodes.launch(3);
    for (const [place, text] of [['#/partitions', 'to report the copy'], ['#/', 'your attention']]) {
      await visit(page, place);
      await sees(page, text);
      found.push(...(await violations(page)));
    }
    assert.equal(await link(page, 'Open sink billing').first().getAttribute('href'), '#/sinks/billing');
    nodes.signal(1, 'SIGSTOP');
    await sees(page, 'node-1 does not respond.');
    found.push(...(await violations(page)));
    nodes.signal(1, 'SIGCONT');
    await nodes.put('/v1/tokens/root', { rules: ['admin=write'] });
    await nodes.post('/v1/access/close');
    await sees(page, 'authentication is required');
    assert.deepEqual([...found, ...(await violations(page))], []);
  },

  async ExplainAndSimulate({ cluster, window }) {
    const nodes = await cluster({ cluster: { replication_factor: 1 } }).start(2, (n) => ({ node: { zone: `zone-${n}` } }));
    const page = await (await window()).open(nodes.url());
    for (const [place, query] of [['partitions/partition-7', 'partition=partition-7'], ['nodes/node-2', 'node=node-2']]) {
      await visit(page, `#/${place}`);
      await eventually(`${place} is explained`, async () =>
        (await page.locator('.lead').innerText()).toLowerCase().includes((await nodes.get(`/v1/explain?${query}`)).summary.toLowerCase().replaceAll('`', '')));
    }
    await link(page, 'What if it fails?').click();
    await sees(page, '32 partitions would be offline');
    await page.getByLabel('node-2', { exact: true }).selectOption('stays');
    await button(page, 'zone-1').click();
    await sees(row(page, 'node-1'), 'failed');
    await button(page, 'zone-1').click();
    await page.getByLabel('Weight').fill('2');
    await button(page, 'Add').click();
    await sees(row(page, 'node-3'), '0 → 32');

    const moved = (await nodes.get('/v1/nodes/node-2')).partitions.primary[0];
    const { changes } = await nodes.get(`/v1/partitions/${moved}/owners`);
    await visit(page, `#/partitions/${moved}`);
    await sees(page.getByRole('table'), 'node-2');
    await visit(page, `#/partitions/${moved}?at=${changes.at(-1).at}`);
    await sees(page, 'Owners at that time');
    assert.deepEqual(await page.locator('tbody a').allInnerTexts(), ['node-1']);
  },

  async HaveUrlsThatSurviveBackAndReload({ cluster, window }) {
    const nodes = await cluster().start(1);
    const page = await (await window()).open(nodes.url());
    await link(page, 'Partitions').click();
    await page.getByRole('searchbox').fill('partition-6');
    await button(page, 'Partition').click();
    await page.locator('[aria-sort=ascending]', { hasText: 'Partition' }).waitFor();
    await button(page, 'Partition').click();
    await page.locator('.cells [data-id=partition-9]').click();
    await sees(page.locator('h1'), 'partition-9');
    assert.equal(await page.title(), 'partition-9 · clusterkit · ClusterKit');
    await page.goBack();
    await page.reload();
    await sees(page.getByRole('table'), 'partition-63');
    assert.deepEqual(await page.locator('td:first-child').allInnerTexts(), [63, 62, 61, 60, 6].map((n) => `partition-${n}`));
    for (const [place, text] of [['#/nowhere', 'No such view'], ['#/nodes/node-9', 'Not found'], ['#/nodes/%', 'Not found']]) {
      await visit(page, place);
      await sees(page, text);
    }
  },

  async LinkToWhatOneNodeHasAndNotToThatOfALongerName({ cluster, window }) {
    const nodes = await cluster({ cluster: { replication_factor: 1 } }).start(2, (n) => (n === 2 ? { node: { id: 'node-10' } } : {}));
    await eventually('both have their share', async () => (await nodes.get('/v1/nodes/node-10')).partitions.primary.length === 32);
    const page = await (await window()).open(`${nodes.url()}/ui/#/nodes/node-1`);
    await link(page, 'As a list').click();
    await sees(page, '1–16 of 32');
    await visit(page, '#/events?type=node_join&q=%22node-1%22');
    await sees(page.locator('main'), 'node-1');
    await misses(page.locator('main'), 'node-10');
  },

  async ShowTheSharesOfTheLargestMapWithoutOverflowing({ cluster, window }) {
    const nodes = await cluster({ cluster: { partition_count: 65536 } }).start(1);
    const page = await (await window()).open(`${nodes.url()}/ui/`);
    await page.setViewportSize({ width: 1280, height: 900 });
    await sees(row(page, 'node-1'), '65,536 / 65,536');
    assert.ok(await page.locator('.scrolls').evaluateAll((all) => all.every((one) => one.scrollWidth <= one.clientWidth)));
  },

  async ShowTheServicesAndSessionsOfANodeWithoutOverflowing({ cluster, window }) {
    const nodes = await cluster().start(1);
    const name = 'a-long-session-name-'.repeat(6);
    await nodes.post('/v1/sessions', { name, node: 'node-1', ttl: '1h' });
    await nodes.put('/v1/services/web/web-1', { checks: [{ name: 'heartbeat', ttl: '1h' }] });
    const page = await (await window()).open(`${nodes.url()}/ui/#/nodes/node-1`);
    await sees(row(page, 'web'), 'heartbeat');
    await button(page, `End session ${name}`).waitFor();
    assert.ok(await page.locator('.scrolls').evaluateAll((all) => all.every((one) => one.scrollWidth <= one.clientWidth)));
  },

  async SayThatALongListIsCut({ cluster, window }) {
    const nodes = await cluster().start(1);
    const { context, open } = await window();
    await context.route(/\/v1\/locks\?/, (route) => {
      const key = `${new URL(route.request().url()).searchParams.get('after') ?? ''}k`;
      return route.fulfill({ json: { locks: [{ key, space: 'values', session: 's', name: 'n', index: 1 }], has_more: true, next_after: key } });
    });
    const page = await open(`${nodes.url()}/ui/#/locks`);
    await sees(page, 'No sessions');
    await sees(page, 'This list is cut after 20 entries');
    assert.equal(await page.getByText('This list is cut').count(), 1);
  },

  async AreUsedByKeyboardAlone({ cluster, window }) {
    const nodes = await cluster().start(2);
    const page = await (await window()).open(nodes.url());
    await sees(page, 'at node-1');
    const tabTo = (text) => eventually(`Tab leads to ${text}`, async () => {
      await page.keyboard.press('Tab');
      return page.evaluate((wanted) => (document.activeElement.ariaLabel ?? document.activeElement.textContent) === wanted, text);
    });
    await page.keyboard.press('Tab');
    await focused(page, 'Skip to the content');
    await tabTo('Dark theme');
    await page.keyboard.press('Space');
    await page.waitForFunction(() => getComputedStyle(document.documentElement).colorScheme === 'dark');
    await tabTo('All nodes');
    await page.keyboard.press('Enter');
    await focused(page, 'Nodes');
    await page.keyboard.type('/node-2');
    await row(page, 'node-1').waitFor({ state: 'detached' });
    await tabTo('Drain node-2');
    await page.keyboard.press('Enter');
    await focused(page, 'Cancel');
    await page.keyboard.press('Escape');
    await focused(page, 'Drain node-2');
    await nodes.post('/v1/nodes/node-1/drain');
    await sees(page, '1 of 2 nodes active');
    await focused(page, 'Drain node-2');
  },

  async ShowMarkupOfUsersAsText({ cluster, window }) {
    const nodes = cluster();
    await nodes.start(1, () => ({ 'sink.billing': nodes.pickySink() }));
    const key = encodeURIComponent(`bad/${MARKUP}?#%`);
    const { id } = await nodes.post('/v1/sessions', { name: MARKUP, ttl: '1h' });
    await nodes.put(`/v1/kv/${key}?acquire=${id}`, MARKUP);
    await nodes.put('/v1/services/web/web-1', { tags: [MARKUP], meta: { note: MARKUP }, checks: [{ name: MARKUP, ttl: '1h' }] });
    await nodes.post(`/v1/services/web/web-1/fail?note=${encodeURIComponent(MARKUP)}`);
    await nodes.put('/v1/groups/jobs', { tasks: [MARKUP, 'constructor'] });
    const page = await (await window()).open(nodes.url());
    const places = ['values?prefix=bad%2F', `values/${key}`, 'locks', `locks/${id}`, 'services', 'services/web', 'services/web/web-1', 'groups/jobs', 'events', 'sinks/billing'];
    for (const place of [...places, `nodes/${encodeURIComponent(MARKUP)}`]) {
      await visit(page, `#/${place}`);
      await sees(page.locator('main'), MARKUP);
      assert.equal(await page.locator('main img, main b').count(), 0, place);
    }
  },
});
