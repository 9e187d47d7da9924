// The web UI of a protected cluster, in a browser on another machine. run_page gives this file a network with the address OTHER_MACHINE.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { button, link, misses, sees, stories, visit } from './support/browser.js';

const OTHER_MACHINE = '192.0.2.9';
const NOTICE = 'This cluster is protected.';

/** Returns a URL through which requests reach the node from OTHER_MACHINE. */
async function fromOtherMachine(nodes) {
  const { hostname: host, port } = new URL(nodes.url());
  const relay = createServer((browser) => {
    const node = connect({ host, port: Number(port), localAddress: OTHER_MACHINE });
    pipeline(browser, node, browser, () => node.destroy());
  });
  await once(relay.listen(0, host).unref(), 'listening');
  return `http://${host}:${relay.address().port}`;
}

stories('Protected', {
  async ShowsServicesAndTheRemedyWithoutARefusedRequest({ cluster, window }) {
    const nodes = await cluster().start(1);
    await nodes.put('/v1/services/web/web-1', { port: 7000 });
    const { open, context } = await window();
    const refused = [];
    context.on('response', (response) => response.status() >= 400 && refused.push(response.url()));
    const page = await open(await fromOtherMachine(nodes));
    await sees(page, NOTICE);
    await link(page, 'web').click();
    await link(page, 'web-1').click();
    await sees(page, 'No checks');
    assert.deepEqual(await page.getByRole('navigation', { name: 'Views' }).getByRole('link').allInnerTexts(), ['Services']);
    for (const view of ['nodes', 'partitions', 'groups', 'values', 'locks', 'sinks', 'events', 'simulate']) {
      await visit(page, `#/${view}`);
      assert.equal(await page.getByText(NOTICE).count(), 1, view);
    }
    assert.deepEqual(refused, []);

    const [name, ...rules] = (await page.locator('pre').innerText()).replace('clusterkit token new ', '').split(' ');
    await page.getByLabel('Token').fill((await nodes.put(`/v1/tokens/${name}`, { rules })).token);
    await button(page, 'Sign in').click();
    await link(page, 'Keys').waitFor();
    await misses(page, NOTICE);

    await nodes.send('DELETE', `/v1/tokens/${name}`);
    await sees(page, NOTICE);
    await sees(page.getByRole('alert'), /revoked/);

    await nodes.post('/v1/access/open');
    await link(page, 'Keys').waitFor();
    await misses(page, NOTICE);
  },
});
