// The history of events after an incident: what the lists find, and what they say about its end.
import assert from 'node:assert/strict';
import { button, link, misses, sees, stories, visit } from './support/browser.js';
import { eventually } from './support/cluster.js';
import { BEHIND_PROXY, tlsProxy } from './support/proxy.js';

/** Emits 100 events for each number. */
async function flood(nodes, hundreds) {
  for (let n = 0; n < hundreds; n++) await nodes.post('/v1/kv', { then: Array.from({ length: 100 }, (_, i) => ({ put: `flood/${i}`, value: String(n) })) });
}

stories('History', {
  async HasTheFailureAfterARestartWith4096Partitions({ cluster, window }) {
    const nodes = await cluster({ cluster: { partition_count: 4096 } }).start(3);
    const victim = (await nodes.leader()) === 'node-3' ? 2 : 3;
    const down = `node-${victim} is down`;
    await nodes.noticeDeaths();
    await nodes.kill(victim);
    const leaves = async () => (await nodes.get('/v1/events?since=0&types=node_leave&wait=0s')).events.filter(({ node }) => node.id === `node-${victim}`);
    const { seq } = await eventually('the node is down', async () => (await leaves())[0]);
    nodes.launch(victim);
    await eventually('the node is back', async () => (await nodes.get(`/v1/nodes/node-${victim}`)).status === 'active');
    await nodes.settled(); // The writes must be the newest events.
    await flood(nodes, 100);
    assert.ok((await nodes.get('/v1/events')).oldest_seq > seq);

    const page = await (await window(BEHIND_PROXY)).open(await tlsProxy(nodes));
    const main = page.locator('main');
    const mixed = /The history begins at .*\. Before .*, it has only the events of nodes, rebalances and operators\./;
    await sees(main, mixed);
    await eventually('the overview has the failure, unless elections on a busy machine are more recent', async () =>
      (await main.locator('.event', { hasText: down }).count()) ||
      (await nodes.get(`/v1/events?since=${seq}&types=leader_change,node_leave&wait=0s`)).events.length);
    await visit(page, `#/nodes/node-${victim}`);
    await sees(main.locator('.event'), down);
    await sees(main, mixed);

    for (const types of ['', 'type=node_leave', 'type=node_leave&type=value_change']) {
      await visit(page, `#/events?${types}&q=${encodeURIComponent(` DOWN node-${victim} is `)}`);
      await sees(main, down);
      await sees(main, types === 'type=node_leave' ? /The history begins at [^.]*\.$/ : mixed);
      await misses(main, 'was set');
    }
    await visit(page, `#/events?before=${seq + 1}`);
    await sees(main, down);
    await visit(page, '#/events?type=partition_change');
    await sees(main, /The history begins at [^.]*\.$/);

    await visit(page, '#/events?type=node_left');
    await sees(main, 'There is no event type "node_left"');
    await link(main, 'All events').click();
    await sees(main, /^following$/);
    await nodes.kill(victim);
    await nodes.kill(5 - victim);
    await sees(main, 'not following');
    await sees(main, 'flood/99 was set');
  },

  async SearchesAllThatIsRetainedOnlyOnce({ cluster, window }) {
    const nodes = await cluster({ events: { retain: 200000 } }).start(1);
    for (const key of ['needle', 'needle two']) await nodes.put(`/v1/kv/${encodeURIComponent(key)}`, '1');
    await flood(nodes, 210);
    const { context, open, urls } = await window();
    const held = Promise.withResolvers();
    await context.route(/v1\/events\?since=0&/, (route) => held.promise.then(() => route.continue()));
    const page = await open(`${nodes.url()}/ui/#/events?q=needle+set`);
    await sees(page, /Still searching, [\d,]+ events back/);
    assert.equal(await page.getByText('No matching events').count(), 0);
    held.resolve();
    await sees(page, 'needle was set');
    await misses(page, 'Still searching');

    await nodes.put('/v1/kv/needle-3', '1');
    await sees(page, 'needle-3 was set');
    assert.equal(urls.filter((url) => url.includes('since=0&')).length, 1);

    await page.getByRole('searchbox').fill('"needle two" ');
    await misses(page, 'needle-3');
    await sees(page, 'needle two was set');
    await misses(page, 'needle was set');
    await nodes.kill(1);
    await sees(page, 'not following');
    await button(page, 'Pause').click();
    await sees(page, 'paused');
  },
});
