// Each preview and dialog is compared with what real nodes then do.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { button, confirm, misses, question, row, sees, stories, visit } from './support/browser.js';
import { eventually } from './support/cluster.js';
import { BEHIND_PROXY, tlsProxy } from './support/proxy.js';

/** Runs the CLI against node 1, and returns all that it prints. */
const cli = (nodes, ...words) => new Promise((resolve) => {
  execFile(join(process.env.PAGE_BUILD, 'bin/clusterkit'), words, { env: { ...process.env, CLUSTERKIT_ADDRESS: nodes.address() } },
    (_, output, errors) => resolve(output + errors));
});

/** Delays the page's requests whose URL ends like this, until the returned function is called. */
async function hold(page, ending) {
  const { promise, resolve } = Promise.withResolvers();
  await page.route((url) => url.href.endsWith(ending), (route) => promise.then(() => route.fallback()));
  return resolve;
}

stories('Previews', {
  async PromiseOnlyWhatADrainAndAnUndrainDo({ cluster, window }) {
    const nodes = await cluster().start(2, (n) => (n === 2 ? { node: { voter: false } } : {}));
    const page = await (await window(BEHIND_PROXY)).open(`${await tlsProxy(nodes)}#/nodes`);
    const endless = await question(page, 'Drain node-1', 'add a node that may vote');
    assert.ok(await button(endless, 'Drain').isDisabled());
    await button(endless, 'Cancel').click();
    for (const flags of [['--dry-run'], []]) assert.match(await cli(nodes, 'drain', 'node-1', ...flags), /could take over the vote of node node-1/);
    assert.equal((await nodes.get('/v1/nodes/node-1')).drain_requested, false);

    for (const [opener, text, verb, target] of [
      ['Rebalance…', 'Nothing would move', 'Start rebalance', 'rebalance?dry_run=true'],
      ['Drain node-2', 'Its 64 partition copies will be dropped', 'Drain', 'node-2/drain?dry_run=true'],
    ]) {
      await button(await question(page, opener, text), 'Cancel').click();
      const release = await hold(page, target);
      const reopened = await question(page, opener, 'Loading…');
      assert.ok(await button(reopened, verb).isDisabled());
      release();
      await sees(reopened, text);
      await button(reopened, 'Cancel').click();
    }

    const release = await hold(page, 'node-2/drain');
    const sent = await question(page, 'Drain node-2', 'Then node-2 leaves the cluster');
    await button(sent, 'Drain').click();
    await sees(sent, 'Closing this dialog does not cancel it');
    assert.equal(await button(sent, 'Cancel').count(), 0);
    await page.keyboard.press('Escape');
    await sees(page.getByRole('status'), 'Drain was sent, and may still take effect');
    release();
    await sees(row(page, 'node-2'), /^left$/);

    await nodes.kill(2);
    await confirm(await question(page, 'Undrain node-2', 'the cluster is degraded until you start it or remove it'), 'Undrain');
    await sees(page.getByRole('status'), 'node-2 is no longer drained, but it is down');
    await sees(row(page, 'node-2'), /^down$/);
    assert.equal(await row(page, 'node-2').getByRole('button').count(), 0);
    await assert.rejects(nodes.post('/v1/nodes/node-2/drain?dry_run=true'), /409.*illegal_transition/);
  },

  async StartFromTheNodesThatDoNotRespond({ cluster, window }) {
    const nodes = await cluster({ cluster: { partition_count: 4096 } }).start(3);
    const page = await (await window()).open(`${nodes.url()}/ui/#/nodes`);
    const leader = await nodes.leader();
    const victim = leader === 'node-3' ? 2 : 3;
    const transfer = await question(page, `Make leader node-${victim}`, 'No partition moves');
    await nodes.kill(victim);
    await button(transfer, 'Transfer').click();
    await sees(transfer, `node-${victim} does not respond, so the leader has not changed`);
    await misses(transfer, 'may have been made');
    await button(transfer, 'Cancel').click();

    await visit(page, '#/simulate?fail=node-1');
    await sees(page, 'What would happen');
    await nodes.kill(5 - victim);
    await sees(page, 'Not responding now, and assumed to have failed: node-2 and node-3');
    await sees(page.getByRole('status'), /No majority.* 4096 partitions would be offline/);
    assert.match(await cli(nodes, 'drain', 'node-1', '--dry-run'), /no majority of the voters responds/);
    await visit(page, '#/nodes');
    await page.locator('main').getByRole('button', { name: /Drain|Make leader|Rebalance/ }).first().waitFor({ state: 'detached' });
  },

  async NameTheWaitAfterAMassFailure({ cluster, window }) {
    const nodes = await cluster({ rebalance: { grace: '3s' } }).start(5);
    await eventually('five nodes vote', async () => (await nodes.get('/nodes')).nodes.every((node) => node.role !== 'learner'));
    const page = await (await window()).open(`${nodes.url()}/ui/#/simulate?fail=node-4&fail=node-5`);
    await sees(page.getByRole('status'), 'copies would be made, starting in about 30m');
    await sees(page, 'The loss of node-4 and node-5 is a mass failure');
    const promised = await nodes.post('/v1/simulate', { fail: ['node-4', 'node-5'] });
    await Promise.all([nodes.kill(4), nodes.kill(5)]);
    await nodes.noticeDeaths();
    const { until } = await eventually('the leader waits', async () => (await nodes.get('/v1/rebalance')).mass_failure);
    assert.ok(Math.abs(Date.parse(until) - Date.now() - promised.first_copy_after_ms) < 300_000);
    await eventually('the promised copies wait', async () => (await nodes.get('/v1/rebalance?dry_run=true')).copies_moved === promised.copies_moved);
  },
});
