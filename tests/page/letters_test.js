// An operator who reaches only one node finds the dead letters of all nodes, and resends them in order.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { button, confirm, link, misses, question, sees, stories, visit } from './support/browser.js';
import { eventually } from './support/cluster.js';
import { BEHIND_PROXY, tlsProxy } from './support/proxy.js';

/** The sink refuses the keys that match a pattern in the file `refused`, and writes the others to `taken` with its node's ID. */
function receiver(nodes, scope) {
  const [command, refused, taken] = ['receiver', 'refused', 'taken'].map((name) => join(nodes.folder, name));
  writeFileSync(command, `#!/bin/sh
if echo "$CLUSTERKIT_EVENT_SUBJECT" | grep -qxf '${refused}'; then echo "no such customer ${'x'.repeat(300)}" >&2; exit 1; fi
echo "$CLUSTERKIT_NODE $CLUSTERKIT_EVENT_SUBJECT" >>'${taken}'
`, { mode: 0o755 });
  const refuse = (pattern) => writeFileSync(refused, `${pattern}\n`);
  refuse('.*');
  const take = () => {
    const lines = readFileSync(taken, 'utf8').trim().split('\n');
    rmSync(taken);
    return lines;
  };
  return { refuse, take, section: { plugin: 'script', command, scope, events: 'value_change', on_failure: 'dead_letter', timeout: '2m' } };
}

function cli(nodes, ...words) {
  const env = { ...process.env, CLUSTERKIT_TOKEN: nodes.token };
  const { status, stdout, stderr } = spawnSync(join(process.env.PAGE_BUILD, 'bin/clusterkit'), ['--address', nodes.address(), ...words], { encoding: 'utf8', env });
  return `${stdout}${stderr}exit ${status}`;
}

const stored = (nodes, total) => eventually(`${total} letters are stored`, async () => (await nodes.get('/v1/dead-letters/billing')).total === total);
const sinksCheck = async (nodes) => (await nodes.get('/v1/check')).subjects.find(({ subject }) => subject === 'sinks');

stories('Letters', {
  async ResendsTheLettersOfFormerLeadersInOrderThroughAProxy({ cluster, window }) {
    const nodes = cluster();
    const sink = receiver(nodes, 'leader');
    await nodes.start(3, () => ({ 'sink.billing': sink.section }));
    const expected = [];
    for (const [leader, keys] of [['node-2', 8], ['node-3', 7], ['node-2', 6], ['node-1', 0]]) {
      await eventually(`${leader} leads`, async () => (await nodes.leader()) === leader || !(await nodes.post(`/v1/consensus/transfer?to=${leader}`)));
      for (let i = 0; i < keys; i++) await nodes.put(`/v1/kv/k${expected.push(`${leader} k${expected.length + 1}`)}`, 'x');
      await stored(nodes, expected.length);
      await eventually('the cursor is saved', async () => (await nodes.get('/v1/sinks/billing', Number(leader.at(-1)))).lag === 0);
    }
    nodes.token = (await nodes.put('/v1/tokens/operator', { rules: ['admin=write', 'nodes=read', 'events=read'] })).token;
    await nodes.post('/v1/access/close');
    const page = await (await window(BEHIND_PROXY)).open(`${await tlsProxy(nodes)}#/sinks`);
    await page.getByLabel('Token').fill(nodes.token);
    await page.keyboard.press('Enter');
    const others = page.getByRole('table', { name: 'Sinks of other nodes' });
    await sees(others.getByRole('row').filter({ hasText: 'node-3' }), /^failing$/);
    assert.match(cli(nodes, 'sink', 'list'), /has dead letters: 21 \(node-2: 14, node-3: 7\)/);
    assert.match(cli(nodes, 'sink', 'show', 'billing'), /node-2 .*\n.*node-3 [^]*and 1 more/);
    await link(others, '14').click();
    await sees(page.locator('.letters li').first(), 'k1 was set');

    await link(page, 'Next').click();
    await sees(page, 'k21 was set');
    sink.refuse('k10');
    const last = (await nodes.get('/v1/dead-letters/billing?limit=21')).letters.at(-1).seq;
    await confirm(await question(page, `Send again event ${last} of node-2`, 'gets this one event'), 'Send');
    await sees(page, 'k1 was set');
    assert.deepEqual(sink.take(), [expected.pop()]);

    const dialog = await question(page, 'Send all…', 'Send 20 dead letters again?');
    await button(dialog, 'Send all').click();
    await sees(dialog, /Stopped at event \d+ on node-3: the sink has not taken the event/);
    await sees(dialog, /9 dead letters delivered, up to event \d+; 11 left/);
    assert.deepEqual(sink.take(), expected.slice(0, 9));
    await dialog.getByRole('button', { name: 'Pass over' }).click();
    await confirm(dialog, 'Send all');
    assert.deepEqual(sink.take(), expected.slice(10));

    sink.refuse('none');
    assert.match(cli(nodes, 'sink', 'send', 'billing', '--all'), /^sent 1 dead letter, up to event \d+\nexit 0$/);
    assert.deepEqual(sink.take(), ['node-3 k10']);
    await eventually('the holder logs the requester', () => /sink_sends_again.*operator/.test(readFileSync(join(process.env.PAGE_FOLDER, 'node3.log'), 'utf8')));
    await sees(page, 'No dead letters');
    await eventually('the check is clear', async () => (await sinksCheck(nodes)).summary === '3 of 3 healthy');
    await visit(page, '#/sinks');
    await misses(page, /failing|no such customer/);
  },

  async CountsLettersAfterARestartAndNamesSilentNodesWithoutAQuorum({ cluster, window }) {
    const nodes = cluster();
    const sink = receiver(nodes, 'every');
    await nodes.start(3, () => ({ 'sink.billing': sink.section }));
    for (const key of ['k1', 'k2', 'k3']) await nodes.put(`/v1/kv/${key}`, 'x');
    await stored(nodes, 9);
    const page = await (await window()).open(`${nodes.url()}/ui/#/sinks`);
    await sees(page.getByRole('table', { name: 'Sinks', exact: true }), /^failing$/);
    await eventually('the check fails', async () => /of node-1 has had 3 new dead letters/.test((await sinksCheck(nodes)).findings.join()));

    await nodes.kill(2);
    nodes.launch(2, { 'sink.billing': sink.section });
    await eventually('the check warns', async () => /of node-2 stores \d dead letters.*sink send billing --all/.test((await sinksCheck(nodes)).warnings.join()));
    sink.refuse('none');
    await eventually('node-2 sends its letters', () => cli(nodes, 'sink', 'send', 'billing', '--all', '--node', 'node-2').endsWith('exit 0'));
    assert.deepEqual([...new Set(sink.take())].sort(), ['node-2 k1', 'node-2 k2', 'node-2 k3']);

    await Promise.all([nodes.kill(2), nodes.kill(3)]);
    await visit(page, '#/sinks/billing');
    await sees(page, 'The dead letters of node-3 are not known');
    await confirm(await question(page, 'Send all…', 'The dead letters of node-2 are not known'), 'Send anyway');
    assert.deepEqual(sink.take(), ['node-1 k1', 'node-1 k2', 'node-1 k3']);
    await misses(page, /k1 was set|No dead letters/);
  },
});
