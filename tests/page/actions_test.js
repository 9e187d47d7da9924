// Each button asks, says what will happen, and then does it.
import assert from 'node:assert/strict';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { button, confirm, link, misses, question, row, sees, stories, visit } from './support/browser.js';
import { eventually } from './support/cluster.js';
import { work } from './support/scene.js';

stories('Actions', {
  async DrainsUndrainsAndTransfersOnlyAfterAYes({ cluster, window }) {
    const nodes = await cluster().start(3);
    const page = await (await window()).open(`${nodes.url()}/ui/#/nodes`);
    const dialog = await question(page, 'Drain node-3', 'Its 64 partition copies will be dropped');
    await sees(dialog, 'stops taking writes when one more node fails');
    await button(dialog, 'Cancel').click();
    assert.equal((await nodes.get('/v1/nodes/node-3')).drain_requested, false);
    await confirm(await question(page, 'Drain node-3', 'Its 64 partition copies'), 'Drain');
    await sees(row(page, 'node-3'), /^left$/);
    await visit(page, '#/nodes/node-3');
    await confirm(await question(page, 'Undrain node-3', 'becomes active again'), 'Undrain');
    await visit(page, '#/nodes');
    await sees(row(page, 'node-3'), /^active$/);
    await nodes.settled();
    const next = (await nodes.leader()) === 'node-2' ? 'node-1' : 'node-2';
    await confirm(await question(page, `Make leader ${next}`, 'No partition moves'), 'Transfer');
    await sees(page.getByRole('status'), `${next} is now the leader`);
    assert.ok((await nodes.get('/v1/events?since=0&wait=1m&types=leader_change')).events.some((event) => event.leader_id === next));
  },

  async PreviewsStartsPausesResumesAndStopsARebalance({ cluster, window }) {
    const nodes = await cluster().start(1);
    const page = await (await window()).open(`${nodes.url()}/ui/#/partitions`);
    const idle = await question(page, 'Rebalance…', 'Nothing would move');
    assert.ok(await button(idle, 'Start rebalance').isDisabled());
    await page.keyboard.press('Escape');
    await nodes.send('PATCH', '/v1/rebalance/settings', { delay: '1h', handoff: 'acknowledged', handoff_timeout: '1h' });
    nodes.launch(2);
    await eventually('there is something to move', async () => (await nodes.get('/v1/rebalance?dry_run=true')).partitions_to_move);
    const preview = await question(page, 'Rebalance…', 'Copies to make');
    await sees(row(page, 'partition-0').locator('ins'), 'node-2');
    await confirm(preview, 'Start rebalance');
    for (const [verb, consequence, state] of [['Pause', 'No further move', 'paused'], ['Resume', 'remaining moves begin', 'running'], ['Stop', 'Completed moves stay', 'idle']]) {
      await confirm(await question(page, `${verb} the rebalance`, consequence), verb);
      assert.equal((await nodes.get('/v1/rebalance')).state, state);
    }
  },

  async PausesASinkAndSendsOneDeadLetterAgainThatTheClusterHasForgotten({ cluster, window }) {
    const nodes = cluster({ events: { retain: 100 } });
    await nodes.start(1, () => ({ 'sink.billing': nodes.pickySink() }));
    for (const key of ['bad/1', 'bad/2', 'good']) await nodes.put(`/v1/kv/${key}`, 'x');
    await eventually('the sink is through', () => readFileSync(join(nodes.folder, 'taken'), 'utf8') === 'good\n');
    const [{ event: { seq } }] = (await nodes.get('/v1/sinks/billing/dead-letters?offset=1')).letters;
    await eventually('the event is forgotten', async () => {
      await nodes.post('/v1/sessions', {});
      return (await nodes.get('/v1/events')).oldest_seq > seq;
    });
    appendFileSync(join(nodes.folder, 'node1/dead-letters/billing.jsonl'), 'damaged\n');
    const page = await (await window()).open(`${nodes.url()}/ui/#/sinks`);
    await sees(page.getByRole('table', { name: 'Plugins' }), 'raft');
    await link(row(page, 'billing'), '3').click(); // what is stored, not what this run has given up
    await sees(page, 'this line cannot be read');

    await confirm(await question(page, 'Pause billing', 'on node-1 only'), 'Pause');
    const refused = async (why) => {
      const dialog = await question(page, `Send again event ${seq} of node-1`, 'gets this one event');
      await button(dialog, 'Send').click();
      await sees(dialog, why);
      return dialog;
    };
    await button(await refused('the sink is paused'), 'Cancel').click();
    await confirm(await question(page, 'Resume billing', 'events that have waited'), 'Resume');
    const dialog = await refused('has not taken the event');
    writeFileSync(join(nodes.folder, 'mended'), '');
    await confirm(dialog, 'Send');
    await misses(page, 'bad/1 was set');
    await sees(page, 'bad/2 was set');
    assert.equal(readFileSync(join(nodes.folder, 'taken'), 'utf8'), 'good\nbad/1\n');

    const [other] = (await nodes.get('/v1/sinks/billing/dead-letters')).letters.filter((letter) => letter.event).map(({ event }) => event.seq);
    const late = await question(page, `Send again event ${other} of node-1`, 'gets this one event');
    await nodes.post(`/v1/sinks/billing/dead-letters/${other}/send`);
    await confirm(late, 'Send');
    await sees(page, 'An earlier attempt may have delivered it');
  },

  async ShowsASinkWhoseDeliveriesFailAsRetrying({ cluster, window }) {
    const nodes = cluster();
    await nodes.start(1, () => ({ 'sink.billing': { ...nodes.pickySink(), on_failure: 'retry' } }));
    const page = await (await window()).open(`${nodes.url()}/ui/#/sinks`);
    await sees(row(page, 'billing'), 'running');
    await nodes.put('/v1/kv/bad/1', 'x');
    await sees(row(page, 'billing'), 'retrying');
  },

  async NamesASinkWhoseSectionIsMissing({ cluster, window }) {
    const nodes = cluster();
    await nodes.start(1, () => ({ 'sink.billing': nodes.pickySink() }));
    await nodes.kill(1);
    await nodes.start(1);
    const page = await (await window()).open(`${nodes.url()}/ui/#/sinks`);
    await sees(page.locator('main'), 'clusterkit sink retire billing');
  },

  async EndsASession({ cluster, window }) {
    const nodes = await cluster().start(1);
    const { id } = await nodes.post('/v1/sessions', { name: 'backup', ttl: '1h' });
    for (const key of ['jobs/a', 'jobs/b']) await nodes.put(`/v1/kv/${key}?acquire=${id}`);
    const first = await nodes.get('/v1/locks?limit=1');
    assert.deepEqual((await nodes.get(`/v1/locks?after=${first.next_after}`)).locks.map((lock) => lock.key), ['jobs/b']);
    const page = await (await window()).open(`${nodes.url()}/ui/#/locks`);
    await sees(row(page, 'jobs/a'), 'backup');
    await confirm(await question(page, 'End session backup', 'It loses 2 locks. Others can take over after 15s.'), 'End session');
    await sees(page, 'No locks are held');
    await sees(page, 'No sessions');
  },

  async DrainsAndEvictsAWorker({ cluster, window }) {
    const nodes = await cluster().start(1);
    await nodes.put('/v1/groups/mail', { partitions: 1, max_ttl: '1h' });
    await work(nodes, 'mail', 'ann', await eventually('a grant', async () => (await work(nodes, 'mail', 'ann')).length && [{ partition: 'partition-0' }]));
    const page = await (await window()).open(nodes.url());
    await visit(page, '#/groups/mail');
    await sees(row(page, 'ann').locator('.share'), '40');
    for (const [verb, consequence, state] of [['Drain', 'go to the other workers', 'drained'], ['Undrain', 'its share', 'active'], ['Evict', 'not renewed', 'evicted']]) {
      await confirm(await question(page, `${verb} ann`, consequence), verb);
      await sees(row(page, 'ann'), state);
    }
  },
});
