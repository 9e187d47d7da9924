// measure.js: how long after its event the page shows a change, and how quick it is on a large cluster. It only prints.
import { launch, newWindow, sees, visit } from './support/browser.js';
import { Cluster, eventually } from './support/cluster.js';

const ROUNDS = 10;
const browser = await launch();

function print(what, times) {
  const sorted = times.map(Math.round).sort((a, b) => a - b);
  console.log(`${what.padEnd(48)} median ${String(sorted[sorted.length >> 1]).padStart(4)} ms, worst of ${sorted.length} ${String(sorted.at(-1)).padStart(4)} ms`);
}

/** The time of the first frame after which `selector` has an element whose text matches. */
const shownAt = (page, selector, pattern) => page.evaluate(async ([within, source]) => {
  const there = () => [...document.querySelectorAll(within)].some((element) => new RegExp(source).test(element.textContent));
  while (!there()) await new Promise(requestAnimationFrame);
  await new Promise(requestAnimationFrame);
  return Date.now();
}, [selector, pattern.source]);

async function delays() {
  const nodes = await new Cluster({ health: { threshold: 3 }, rebalance: { grace: '1h' } }).start(3);
  await nodes.send('PATCH', '/v1/rebalance/settings', { handoff: 'acknowledged', handoff_timeout: '1h' });
  const page = await (await newWindow(browser, { polling: false })).open(`${nodes.url()}/ui/#/nodes`);
  await sees(page, '3 of 3 nodes active');
  const found = { node_join: [], rebalance_start: [], node_leave: [] };
  for (let n = 4; n < 4 + ROUNDS; n++) {
    const since = (await nodes.get('/v1/events')).last_seq;
    const eventAt = async (type) => Date.parse((await nodes.get(`/v1/events?since=${since}&types=${type}`)).events[0].timestamp);
    const [joined, moves] = [shownAt(page, 'td', new RegExp(`^node-${n}$`)), shownAt(page, 'h2', /^Rebalance/)];
    nodes.launch(n);
    found.node_join.push((await joined) - (await eventAt('node_join')));
    found.rebalance_start.push((await moves) - (await eventAt('rebalance_start')));
    const died = shownAt(page, 'tr', new RegExp(`^node-${n}down`));
    await nodes.kill(n);
    found.node_leave.push((await died) - (await eventAt('node_leave')));
    await nodes.send('DELETE', `/v1/nodes/node-${n}`);
    await eventually('the cluster is as before', async () => (await page.locator('tbody tr').count()) === 3 && (await page.locator('h2').count()) === 0);
  }
  for (const [type, times] of Object.entries(found)) print(`from ${type} to the page`, times);
  await page.context().close();
  await nodes.stop();
}

/** The partitions and instances are real. These responses are made up, as those of 100 nodes. */
async function pretendNodes(context, nodes) {
  const ids = Array.from({ length: 100 }, (_, i) => `node-${i + 1}`);
  const [list, map, check] = await Promise.all(['/nodes', '/v1/map', '/v1/check'].map((target) => nodes.get(target)));
  const each = (n) => Object.fromEntries(ids.map((id) => [id, n]));
  const spread = (partition, p) => ({ ...partition, primary_node: ids[p % 100], replica_nodes: [ids[(p + 33) % 100], ids[(p + 67) % 100]] });
  const responses = {
    '/nodes?limit=1000': { nodes: ids.map((id, i) => ({ ...list.nodes[0], id, role: i === 0 ? 'leader' : i < 5 ? 'voter' : 'learner' })) },
    '/v1/map': { ...map, cluster: { partition_map: { partitions: Object.values(map.cluster.partition_map.partitions).map(spread) } } },
    '/partitions/stats': { partitions_per_node: each(41), replicas_per_node: each(82) },
    '/v1/check': { ...check, nodes: ids.map((id) => ({ ...check.nodes[0], id })) },
  };
  for (const [target, json] of Object.entries(responses)) await context.route(nodes.url() + target, (route) => route.fulfill({ json }));
}

/** From a change of the URL to the frame that has the view with its data. */
const opening = (page, place, ready) => page.evaluate(async ([hash, selector]) => {
  const began = performance.now();
  location.hash = hash;
  do await new Promise(requestAnimationFrame); while (!document.querySelector(selector) || document.querySelector('.loading'));
  await new Promise(requestAnimationFrame);
  return performance.now() - began;
}, [place, ready]);

async function largeCluster() {
  const nodes = await new Cluster({ cluster: { partition_count: 4096 } }).start(1);
  for (let first = 0; first < 10000; first += 100) {
    await Promise.all(Array.from({ length: 100 }, (_, i) => nodes.put(`/v1/services/web/web-${first + i}`,
      { address: `10.0.${first / 100}.${i}`, port: 80, tags: ['eu'] })));
  }
  const { context, open } = await newWindow(browser);
  await pretendNodes(context, nodes);
  const page = await open(`${nodes.url()}/ui/#/nowhere`);
  const views = {
    'overview, 100 nodes': ['#/', '.verdict'],
    'list of 100 nodes': ['#/nodes', 'tbody tr'],
    'picture of 4,096 partitions on 100 nodes': ['#/partitions', '.cells i'],
    'service with 10,000 instances': ['#/services/web', 'tbody tr'],
  };
  for (const [what, [place, ready]] of Object.entries(views)) {
    const times = [];
    for (let round = 0; round < 5; round++) {
      await visit(page, '#/nowhere');
      await page.reload();
      await sees(page, 'at node-1');
      times.push(await opening(page, place, ready));
    }
    print(`open: ${what}`, times);
  }
  const filtered = [];
  for (let n = 1; n <= ROUNDS; n++) filtered.push(await opening(page, `#/services/web?q=web-${n % 10}`, `a[href*="/web-${n % 10}?"]`));
  print('filter 10,000 instances', filtered);
  await nodes.stop();
}

await delays();
await largeCluster();
await browser.close();
