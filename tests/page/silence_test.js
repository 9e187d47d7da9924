// What the web UI and the CLI show of nodes that do not respond, and of old data. One large cluster behind a proxy fails step by step.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { button, misses, PHONE, row, sees, stories, visit } from './support/browser.js';
import { eventually } from './support/cluster.js';
import { BEHIND_PROXY, tlsProxy } from './support/proxy.js';

const LONG_ID = 'ip-10-120-33-207.eu-central-1.compute.internal.example-rack17';
const VIEWS = ['', 'nodes', 'nodes/node-2', 'partitions', 'partitions/partition-7', 'services', 'services/web', 'groups', 'sinks'];

/** Lists the elements whose text or background is green. */
const greens = (page) => page.evaluate(() => [...document.querySelectorAll('body *')].filter((element) =>
  [getComputedStyle(element), getComputedStyle(element, '::before')].flatMap((style) => [style.color, style.backgroundColor]).some((color) => {
    const [red, green, blue] = color.match(/[\d.]+/g).map(Number);
    return green > red + 5 && green > blue + 5;
  })).map((element) => element.outerHTML));

/** Lists the tables that scroll sideways, and the rows that fill much of the screen. */
const brokenTables = (page) => page.evaluate(() => [
  ...[...document.querySelectorAll('.scrolls')].filter((one) => one.scrollWidth > one.clientWidth),
  ...[...document.querySelectorAll('tr')].filter((one) => one.offsetHeight > 300),
].map((one) => `${location.hash} at ${innerWidth} px: ${one.innerText.slice(0, 80)}`));

const cli = (nodes, command) => spawnSync(join(process.env.PAGE_BUILD, 'bin/clusterkit'), ['--address', nodes.address(), command], { encoding: 'utf8' }).stdout;
const shownAge = async (page) => /is (\d+) (s|min) old/.exec(await page.locator('.banner').innerText()).slice(1).join(' ');

async function fitsLongTexts(page, phone) {
  for (const place of ['', 'nodes', 'nodes/node-2', 'partitions', 'services/web']) {
    await Promise.all([visit(page, `#/${place}`), visit(phone, `#/${place}`)]);
    assert.deepEqual([...(await brokenTables(page)), ...(await brokenTables(phone))], []);
  }
  await visit(page, '#/partitions');
  assert.equal(await page.locator('.lane').count(), 3);
  assert.ok(await page.locator('.lanes').evaluate((lanes) => lanes.scrollHeight <= lanes.clientHeight), 'all lanes are in view');
}

async function showsASilentNode(page, nodes) {
  await visit(page, '#/nodes');
  await sees(row(page, 'node-2'), 'no response');
  await sees(page, '2 of 3 nodes active');
  assert.equal(await button(page, 'Make leader node-2').count(), 0);
  await page.getByRole('searchbox').fill(' response no ');
  await row(page, 'node-1').waitFor({ state: 'detached' });
  await sees(row(page, 'node-2'), 'no response');
  await visit(page, '#/partitions');
  await sees(page.locator('.heading'), /[\d,]+ no response/);
  await misses(page.locator('.heading'), 'active');
  assert.match(cli(nodes, 'check'), /^!! {2}partitions +4096; 2 of 3 copies each/m);
}

async function showsNoQuorum(page, nodes) {
  await sees(page, 'No quorum');
  for (const place of VIEWS) {
    await visit(page, `#/${place}`);
    await misses(page.locator('.badge'), /^leader$/);
    if (/^(nodes|partitions)/.test(place)) await misses(page.locator('.badge'), 'active');
    assert.deepEqual(await greens(page), [], place);
  }
  assert.deepEqual((await nodes.get('/v1/check')).subjects.filter(({ well, known }) => well && known), []);
}

stories('Silence', {
  async IsNeverGreenAndHasItsTrueAge({ cluster, window }) {
    const nodes = cluster({ cluster: { partition_count: 4096 }, health: { threshold: 100, interval: '1s' }, rebalance: { delay: '0s' } });
    await nodes.start(3, (n) => (n === 3 ? { node: { id: LONG_ID } } : {}));
    await nodes.put('/v1/groups/mail', { partitions: 2, allow_empty: true });
    await nodes.send('PUT', `/v1/services/web/${LONG_ID}`, { tags: [LONG_ID], checks: [{ name: 'heartbeat', ttl: '1h', status: 'passing' }] }, 3);
    await nodes.send('PUT', '/v1/services/web/web-2', { checks: [{ name: 'heartbeat', ttl: '1h' }] }, 2);
    await nodes.send('POST', `/v1/services/web/web-2/fail?note=${'error+'.repeat(300)}${'x'.repeat(1000)}`, '', 2);
    const url = await tlsProxy(nodes);
    const desktop = await window(BEHIND_PROXY);
    await desktop.context.clock.install();
    const page = await desktop.open(url);
    const phone = await (await window({ ...PHONE, ...BEHIND_PROXY })).open(url);
    await sees(page, '3 of 3 answer');
    await eventually('a healthy cluster is green', async () => (await greens(page)).length > 0);
    await fitsLongTexts(page, phone);
    await phone.close();

    // The map is from a visit ten minutes ago, and its reload hangs.
    const leaveTheMapFor = async (time) => {
      await visit(page, '#/locks');
      await page.clock.fastForward(time);
      await page.waitForResponse(/access\/self/);
    };
    await leaveTheMapFor('10:00');
    await page.route(/v1\/map/, () => {});
    await visit(page, '#/partitions');
    await sees(page.locator('.banner'), /Some data is out of date. What you see is 1\d min old/);
    assert.deepEqual(await greens(page), []);
    await page.unroute(/v1\/map/);

    await nodes.kill(2); // The leader of a test's cluster takes long to mark it as down.
    await showsASilentNode(page, nodes);
    nodes.signal(3, 'SIGSTOP');
    await showsNoQuorum(page, nodes);

    await leaveTheMapFor('30:00');
    await nodes.kill(1);
    await sees(page, 'node-1 does not respond.');
    await visit(page, '#/partitions');
    assert.match(await shownAge(page), /^3\d min$/);
    assert.deepEqual(await greens(page), []);
  },
});
