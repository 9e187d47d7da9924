// pictures.js FOLDER: a screenshot of each view, light, dark and on a phone. FOLDER/page.png is the picture of the README.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { launch, misses, newWindow, PHONE, question, sees, visit } from './support/browser.js';
import { Cluster } from './support/cluster.js';
import { addDeadLetters, scene, SETTINGS } from './support/scene.js';

const LOOKS = { light: {}, dark: { colorScheme: 'dark' }, phone: PHONE };
const folder = process.argv[2] ?? 'build/pictures';
mkdirSync(folder, { recursive: true });

const nodes = new Cluster({ ...SETTINGS, rebalance: { grace: '1h' } });
const places = await scene(nodes, 4, { deadLetters: false });

const browser = await launch();
const pages = {};
for (const [look, options] of Object.entries(LOOKS)) pages[look] = await (await newWindow(browser, options)).open(`${nodes.url()}/ui/#/locks`);

async function shoot(name, place, prepare = () => {}) {
  for (const [look, page] of Object.entries(pages)) {
    await visit(page, place);
    await prepare(page);
    await page.screenshot({ path: join(folder, `${name}-${look}.png`), fullPage: name !== 'events' && name !== 'question', animations: 'disabled' });
    await page.keyboard.press('Escape');
  }
}

// A minute of traffic for the plots.
const began = Date.now();
for (let step = 0; step < 240; step++) {
  for (let writes = Math.round(3 + 2 * Math.sin(step / 14) + Math.sin(step / 5)); writes > 0; writes--) await nodes.put(`/v1/kv/counters/${writes}`, String(step));
  await nodes.get('/v1/kv/motd');
  await sleep(Math.max(0, began + 250 * step - Date.now()));
}
await nodes.post('/v1/services/api/api-1/pass');
await visit(pages.light, '#/');
await misses(pages.light, 'critical instances');
await sees(pages.light, 'The cluster is healthy');
await pages.light.screenshot({ path: join(folder, 'page.png'), animations: 'disabled' });
await addDeadLetters(nodes);
await nodes.post('/v1/services/api/api-1/fail?note=the+connection+pool+is+empty');
for (const [name, place] of Object.entries(places)) await shoot(name, place);
await shoot('question', places.node, (page) => question(page, 'Drain node-2', 'Nodes afterwards'));

await nodes.send('PATCH', '/v1/rebalance/settings', { handoff: 'acknowledged', max_moves: 4 });
nodes.launch(5, { node: { zone: 'ams' } });
await shoot('moves', '#/partitions', (page) => sees(page, 'to report the copy'));
await nodes.kill(3);
await nodes.noticeDeaths();
await shoot('trouble', '#/', (page) => sees(page.locator('.findings'), 'node-3 is down'));
await nodes.kill(1);
await shoot('no-contact', '#/', (page) => sees(page, 'node-1 does not respond.'));
await nodes.stop();

const closed = await new Cluster().start(1);
await closed.put('/v1/tokens/root', { rules: ['admin=write'] });
await closed.post('/v1/access/close');
for (const page of Object.values(pages)) await page.reload(); // A page refuses another cluster until it is reloaded.
await shoot('sign-in', '#/', (page) => sees(page, 'authentication is required'));
await closed.stop();
await browser.close();
