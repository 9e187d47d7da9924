// What the page shows while the cluster changes. Where polling is off, only an event can have changed the view.
import assert from 'node:assert/strict';
import { button, link, misses, row, sees, stories, visit } from './support/browser.js';
import { eventually } from './support/cluster.js';

stories('Live', {
  async SummarizesALargeMapAndThenReadsOnlyItsChanges({ cluster, window }) {
    const nodes = await cluster({ cluster: { partition_count: 20000 } }).start(1);
    const { open, urls } = await window();
    const page = await open(`${nodes.url()}/ui/#/partitions`);
    await sees(page, '20,000 primary of 20,000 copies');
    await nodes.put('/v1/partitions/3/pin', { node: 'node-1' });
    await sees(row(page, 'partition-3'), 'pinned to node-1');
    assert.equal(await page.locator('.lane .cells').count(), 0);
    assert.equal(urls.filter((url) => url.endsWith('/v1/map')).length, 1);
  },

  async ShowsAJoinARebalanceAndAKillByTheirEvents({ cluster, window }) {
    const nodes = await cluster({ rebalance: { delay: '0s', grace: '1h' } }).start(3);
    await nodes.send('PATCH', '/v1/rebalance/settings', { handoff: 'acknowledged', handoff_timeout: '1h' });
    const { open } = await window({ polling: false });
    const [list, picture] = [await open(`${nodes.url()}/ui/#/nodes`), await open(`${nodes.url()}/ui/#/partitions`)];
    await sees(list, '3 of 3 nodes active');
    await sees(picture, '64 active');

    nodes.launch(4);
    await sees(row(list, 'node-4'), 'active');
    await sees(picture.getByRole('table', { name: 'Moves in progress' }), 'node-4 to report the copy');
    await picture.locator('.lane', { hasText: 'node-4' }).locator('.arriving').first().waitFor();
    await eventually('all copies are reported', async () => {
      const { rebalance } = await nodes.get('/v1/rebalance');
      for (const { partition, waiting } of rebalance?.handoffs ?? []) {
        for (const node of waiting) await nodes.post(`/v1/partitions/${partition}/ready`, { node });
      }
      return !rebalance && (await nodes.get('/v1/rebalance?dry_run=true')).partitions_to_move === 0;
    });
    await misses(picture, 'in progress');
    await sees(picture.locator('.lane', { hasText: 'node-4' }), 'of 48 copies');

    await visit(picture, '#/');
    await nodes.kill(4);
    await nodes.noticeDeaths();
    await sees(row(list, 'node-4'), /^down$/);
    await sees(picture.locator('.list'), 'node-4 is down');
  },

  async SaysWhatToDoAsTheCommandDoes({ cluster, window }) {
    const nodes = await cluster({ rebalance: { grace: '1h' } }).start(3);
    const page = await (await window()).open(nodes.url());
    await sees(page, '3 of 3 answer');
    const healthy = page.getByRole('heading', { name: 'The cluster is healthy' });
    await eventually('the verdict is that of the node', async () => (await nodes.get('/v1/check')).well === (await healthy.isVisible()));
    await nodes.kill(3);
    await nodes.noticeDeaths();
    await sees(page.locator('.findings'), 'node-3 is down: read its log');
    await sees(page, '1 problem needs your attention');
    await sees(page.locator('.list'), 'node-3 is down');
    assert.equal(await page.getByText('The cluster is degraded: 2 of 3').count(), 1);
    await visit(page, '#/partitions');
    await sees(page.getByRole('table').locator('s'), 'node-3');
  },

  async PlotsWhatHappenedBeforeItWasOpened({ cluster, window }) {
    const nodes = await cluster().start(1);
    await eventually('a sample has writes', async () => {
      await nodes.put('/v1/kv/counter', '1');
      return (await nodes.get('/v1/load')).samples.some(({ entries, writes }) => entries > 0 && writes.count > 0 && writes.time_us > 0);
    });
    const page = await (await window({ polling: false })).open(nodes.url());
    for (const title of ['Writes', 'Latency']) await sees(page.locator('.plot', { hasText: title }), /peak (?!0 )/);
  },

  async SaysThatItsDataIsOldAndOffersAnotherNodeWhenItsOwnDies({ cluster, window }) {
    const nodes = await cluster().start(3);
    const page = await (await window()).open(`${nodes.url(3)}/ui/#/nodes?q=node`);
    await sees(row(page, 'node-2'), 'active');
    await sees(page, 'at node-3');
    nodes.signal(3, 'SIGSTOP');
    await sees(page, 'node-3 does not respond.');
    nodes.signal(3, 'SIGCONT');
    await misses(page, 'node-3 does not respond.');
    await nodes.kill(3);
    await sees(page, /node-3 does not respond. What you see is \d+ \w+ old/);
    await sees(row(page, 'node-2'), 'active');
    await link(page.locator('.banner'), 'node-2').click();
    await sees(page, /^at node-2$/);
    assert.equal(page.url(), `${nodes.url(2)}/ui/#/nodes?q=node`);
  },

  async ShowsWhatTheNodeHasWithoutAMajority({ cluster, window }) {
    const nodes = await cluster().start(3);
    await nodes.put('/v1/kv/color', 'red');
    await nodes.put('/v1/groups/mail', { partitions: 2 });
    await nodes.put('/v1/services/web/web-1', {});
    await nodes.post('/v1/sessions', { name: 'backup', ttl: '1h' });
    await Promise.all([nodes.kill(2), nodes.kill(3)]);
    const page = await (await window()).open(nodes.url());
    await sees(page, /node-1 has no contact with a leader. Its data may be \d+ \w+ old/);
    await sees(page.locator('.verdict.bad'), 'No quorum: writes are refused');
    assert.equal(await page.locator('.alarm').evaluate((card) => getComputedStyle(card).filter), 'none');
    await sees(page.locator('.findings li').first(), 'leader');
    assert.equal(await page.locator('.banner a').count(), 0, 'nodes that do not respond are not offered');
    await sees(page.locator('.findings'), 'no lease is renewed');
    await sees(page.locator('.findings'), 'node-2');
    await sees(page.locator('.findings'), 'mail');
    await sees(row(page, 'node-2'), 'no response');
    const views = {
      nodes: 'node-3', partitions: 'partition-1', values: 'color', 'values/color': '3 bytes', 'groups/mail': 'partition-1', services: 'web', locks: 'backup', events: 'color',
    };
    for (const [place, text] of Object.entries(views)) {
      await visit(page, `#/${place}`);
      await sees(page.locator('.card'), text);
    }
  },

  async FiltersAndPausesTheEvents({ cluster, window }) {
    const nodes = await cluster().start(1);
    const page = await (await window({ polling: false })).open(`${nodes.url()}/ui/#/events`);
    await sees(page, 'node-1 bootstrapped the cluster');
    await button(page, 'Keys').click();
    await sees(page, 'No matching events');
    for (const key of ['apple', 'pear']) await nodes.put(`/v1/kv/${key}`, '1');
    await sees(page, 'pear was set');
    await page.getByRole('searchbox').fill('APP');
    await misses(page, 'pear was set');
    await sees(page, 'apple was set');
    await button(page, 'Pause').click();
    await nodes.put('/v1/kv/apple-pie', '1');
    await page.reload();
    await sees(page, 'apple was set');
    assert.equal(await page.getByText('apple-pie').count(), 0);
    await button(page, 'Follow').click();
    await sees(page, 'apple-pie was set');
  },

  async EightTabsLeaveEachOtherConnections({ cluster, window }) {
    const nodes = await cluster().start(1);
    const { open } = await window();
    const tabs = [];
    while (tabs.length < 8) tabs.push(await open(`${nodes.url()}/ui/#/values`));
    for (const tab of tabs) await sees(tab, 'No keys yet');
    for (const tab of tabs.slice(2)) await tab.waitForRequest(/v1\/events.*wait=0s/);
    await nodes.put('/v1/kv/color', 'red');
    for (const tab of tabs) await sees(tab, 'color');
  },
});
