// What the services' views and the overview show while checks fail, nodes are silent, and limits are near.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { misses, PHONE, row, sees, stories, visit } from './support/browser.js';
import { eventually } from './support/cluster.js';

const LONG = `${'the pool is empty '.repeat(220)}THE END`;
const HEARTBEAT = { checks: [{ ttl: '1h', status: 'passing' }] };

/** Returns a server that closes each connection until `body` is set, and then responds with 500. */
async function failingServer() {
  const server = createServer((request, response) => (server.body ? response.writeHead(500).end(server.body) : request.destroy()));
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return server;
}

/** The checks run on the second and third node, and the web UI and the reports use the first. */
async function showsCurrentReasons(nodes, page) {
  const server = await failingServer();
  const shownBy = async (n, name) => (await nodes.get(`/v1/services/${name}`, n)).instances[0];
  await nodes.send('PUT', '/v1/services/web/web-1', { checks: [{ http: `http://127.0.0.1:${server.address().port}/`, interval: '1s' }] }, 2);
  await nodes.send('PUT', '/v1/services/job/job-1', { checks: [{ ttl: '1h' }] }, 3);
  await nodes.post('/v1/services/job/job-1/fail?node=node-3&note=first');
  const before = await eventually('the first reason', async () => {
    const instance = await shownBy(1, 'web');
    return instance.checks[0].output && instance;
  });
  await visit(page, '#/services/web/web-1');
  await sees(page, before.problem);
  server.body = 'no database';
  await nodes.post('/v1/services/job/job-1/fail?node=node-3&note=second');
  await sees(page, /500.*no database/s);
  for (const n of [1, 2, 3]) {
    await eventually(`node ${n} has both reasons`, async () => /500/.test((await shownBy(n, 'web')).problem) && (await shownBy(n, 'job')).problem === 'second');
  }
  assert.equal((await shownBy(1, 'web')).checks[0].changed_at, before.checks[0].changed_at);
  await nodes.send('DELETE', '/v1/services/web/web-1', '', 2);
  server.close();
}

async function boundsLongTexts(nodes, pages) {
  const id = 'web-0a1b2c3d'.repeat(10);
  const tags = ['a', 'b', 'c'].map((letter) => letter.repeat(250));
  const address = `${'h'.repeat(60)}.${'h'.repeat(60)}.example`;
  await nodes.put(`/v1/services/long/${id}`, { address, tags, meta: { key: 'm'.repeat(500) }, checks: [{ ttl: '1h', notes: 'n '.repeat(500) }] });
  await nodes.post(`/v1/services/long/${id}/fail?note=${LONG.replaceAll(' ', '+')}`);
  for (const page of pages) {
    for (const [place, name] of [['#/services', 'long'], ['#/services/long', id]]) {
      await visit(page, place);
      assert.ok((await row(page, name).boundingBox()).height < 200, `the row is high at ${place}`);
      assert.ok(await page.locator('.scrolls').evaluate((table) => table.scrollWidth <= table.clientWidth), `the table is wide at ${place}`);
    }
    await row(page, id).getByRole('link', { name: id }).click();
    const output = page.getByRole('group', { name: 'Output' });
    assert.equal(await output.innerText(), LONG);
    assert.ok((await output.boundingBox()).height < 400);
  }
}

async function failsNearACountLimit(nodes, page) {
  for (let batch = 0; batch < 9; batch++) {
    await Promise.all(Array.from({ length: 89 }, (_, n) => nodes.put(`/v1/groups/g${batch}-${n}`, { partitions: 1 })));
  }
  await visit(page, '#/');
  await sees(page, 'the cluster has 801 of at most 1000 groups');
  const metrics = await (await fetch(`${nodes.url()}/metrics`)).text();
  assert.match(metrics, /^clusterkit_records\{of="groups"\} 801$/m);
  assert.match(metrics, /^clusterkit_records_limit\{of="groups"\} 1000$/m);
}

async function showsNoInstanceOfASilentNodeAsPassing(nodes, page) {
  for (const n of [1, 2, 3]) await nodes.send('PUT', `/v1/services/api/api-${n}`, HEARTBEAT, n);
  await visit(page, '#/services');
  await sees(row(page, 'api'), '3 passing');
  await Promise.all([nodes.kill(2), nodes.kill(3)]);
  await sees(row(page, 'api'), '2 unknown');
  await sees(row(page, 'api'), '1 passing');
  await visit(page, '#/services/api');
  await sees(row(page, 'api-1'), 'passing');
  await sees(row(page, 'api-2'), 'its node does not respond');
  await misses(row(page, 'api-2'), 'pass');
  await visit(page, '#/services/api/api-2');
  await sees(page, 'last result: passing');
  assert.equal(await page.locator('main .badge.good').count(), 0);
}

stories('PageServices', {
  async ShowWhatIsTrueDuringAnIncident({ cluster, window }) {
    const nodes = await cluster().start(3);
    const page = await (await window()).open(`${nodes.url()}/ui/`);
    const phone = await (await window(PHONE)).open(`${nodes.url()}/ui/`);
    await showsCurrentReasons(nodes, page);
    await boundsLongTexts(nodes, [page, phone]);
    await phone.close();
    await failsNearACountLimit(nodes, page);
    await showsNoInstanceOfASilentNodeAsPassing(nodes, page);
  },
});
