// What the editor stores, what the views of locks and groups say, and the ways out of a failed sign-in.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { button, confirm, link, misses, PHONE, question, row, sees, stories, visit } from './support/browser.js';
import { eventually } from './support/cluster.js';
import { BEHIND_PROXY, tlsProxy } from './support/proxy.js';
import { work } from './support/scene.js';

const field = (page) => page.getByRole('textbox', { name: 'Value', exact: true });
const lineEnds = (page) => page.getByLabel('Line ends');
const newToken = async (nodes, name, rules, more = {}) => (await nodes.put(`/v1/tokens/${name}`, { rules, ...more })).token;
const warnsOnLeaving = (page) => page.evaluate(() => !dispatchEvent(new Event('beforeunload', { cancelable: true })));

async function paste(page, text, before = 'Control+A') {
  await page.evaluate((copied) => navigator.clipboard.writeText(copied), text);
  await field(page).press(before);
  await field(page).press('Control+V');
}

async function drop(page, text) {
  const { x, y } = await field(page).boundingBox();
  const devTools = await page.context().newCDPSession(page);
  const data = { items: [{ mimeType: 'text/plain', data: text }], dragOperationsMask: 1 };
  for (const type of ['dragEnter', 'dragOver', 'drop']) await devTools.send('Input.dispatchDragEvent', { type, x: x + 20, y: y + 20, data });
}

async function signIn(page, token) {
  await page.getByLabel('Token').fill(token);
  await page.keyboard.press('Enter');
}

/** The number of badges whose text is more green than red or blue. */
const greenBadges = (page) => page.locator('.badge').evaluateAll((all) => all.filter((badge) => {
  const [red, green, blue] = getComputedStyle(badge).color.match(/\d+/g).map(Number);
  return green > red && green > blue;
}).length);

stories('Editor', {
  async StoresTheBytesThatTheUserSees({ cluster, window }) {
    const nodes = await cluster().start(1);
    const page = await (await window({ permissions: ['clipboard-read', 'clipboard-write'] })).open(`${nodes.url()}/ui/`);
    const edit = async (key, stored) => {
      if (stored) await nodes.put(`/v1/kv/${key}`, stored);
      await visit(page, `#/values/${key}`);
    };
    const saves = async (key, verb, promise, bytes) => {
      await confirm(await question(page, `${verb}…`, promise), verb);
      assert.deepEqual(await nodes.get(`/v1/kv/${key}`), Buffer.from(bytes));
    };

    await edit('changed', '\ufeffa\r\nb');
    await field(page).press('Control+Home');
    await page.keyboard.type('0\n');
    await nodes.put('/v1/kv/changed', 'x\ny\n');
    await button(page, 'Keep my text').click();
    assert.equal(await lineEnds(page).inputValue(), 'CRLF');
    await saves('changed', 'Save', 'The stored value has LF line ends, a final newline.', '\ufeff0\r\na\r\nb');

    await edit('expired', 'a\r\n');
    await field(page).fill('b\n');
    await nodes.put('/v1/kv/expired?ttl=1ms', 'x');
    await sees(page, 'deleted or has expired');
    await button(page, 'Keep my text').click();
    await saves('expired', 'Create', 'It has CRLF line ends', 'b\r\n');

    await edit('pasted');
    await paste(page, '\ufeffa\r\nb');
    await saves('pasted', 'Create', 'CRLF line ends, no final newline, a BOM', '\ufeffa\r\nb');
    await edit('dropped');
    await drop(page, 'a\r\nb');
    await saves('dropped', 'Create', 'CRLF line ends', 'a\r\nb');
    await edit('replaced', 'a\nb');
    await paste(page, 'c\r\nd');
    await saves('replaced', 'Save', 'The stored value has LF', 'c\r\nd');
    await edit('appended', 'a\n');
    await paste(page, 'b\r\nc', 'Control+End');
    await saves('appended', 'Save', 'You pasted CRLF line ends. All are saved as LF.', 'a\nb\nc');
    await edit('chosen');
    await paste(page, 'a\rb\nc');
    await lineEnds(page).selectOption('CRLF');
    await saves('chosen', 'Create', 'You pasted mixed line ends. All are saved as CRLF.', 'a\r\nb\r\nc');
    for (const [key, stored] of [['mixed', 'a\r\nb\n'], ['lone', 'a\rb']]) {
      await edit(key, stored);
      await sees(page, 'mixed line ends or a lone CR');
      assert.equal(await field(page).count(), 0);
    }

    await edit('locked', 'a');
    await field(page).fill('b');
    await nodes.put(`/v1/kv/locked?acquire=${(await nodes.post('/v1/sessions', { name: 'backup', ttl: '1h' })).id}`);
    await link(page, 'backup').waitFor();
    assert.equal(await button(page, 'Keep my text').count(), 0);
    await saves('locked', 'Save', 'does not stop this write', 'b');

    await edit('undone', 'a');
    await field(page).fill('b');
    await field(page).fill('a');
    assert.equal(await warnsOnLeaving(page), false);

    for (const name of [' a', 'a', 'a ', 'a  b', 'a b', 'a\u00a0b']) await nodes.put(`/v1/kv/s/${encodeURIComponent(name)}`, 'x');
    await visit(page, '#/values?prefix=s%2F');
    assert.deepEqual(await page.locator('tbody a').allInnerTexts(), ['\\x20a', 'a', 'a\\x20', 'a\\x20\\x20b', 'a b', 'a\\u00a0b']);
  },

  async ShowsLeadersAndDrainedWorkersAndKeepsItsPromises({ cluster, window }) {
    const nodes = await cluster().start(1);
    const long = 'w'.repeat(60);
    const { id } = await nodes.post('/v1/sessions', { name: 'candidate', ttl: '1h', behavior: 'delete' });
    await nodes.put(`/v1/kv/leader?acquire=${id}`, '10.0.0.7:80');
    const holder = spawn(join(process.env.PAGE_BUILD, 'bin/clusterkit'), ['--address', nodes.address(), 'lock', 'job', '--', 'sleep', '3600']);
    nodes.adopt(holder);
    const ended = once(holder, 'exit');
    const page = await (await window()).open(`${nodes.url()}/ui/#/locks`);
    await row(page, 'job').getByRole('link', { name: `process ${holder.pid}` }).click();
    await sees(page.locator('h1'), `process ${holder.pid}`);
    await confirm(await question(page, `End session ${hostname()}, process ${holder.pid}`, 'clusterkit lock kills its command'), 'End session');

    await visit(page, '#/locks?q=10.0.0.7');
    await sees(row(page, 'leader'), 'candidate');
    await visit(page, `#/locks/${id}`);
    await sees(row(page, 'leader'), '10.0.0.7:80');
    await confirm(await question(page, 'End session candidate', 'These keys are deleted at once'), 'End session');
    await assert.rejects(nodes.get('/v1/kv/leader'), /404/);

    await nodes.put('/v1/groups/mail', { partitions: 4096, max_ttl: '1h', grace: '0s' });
    for (const worker of ['ann', long]) await work(nodes, 'mail', worker);
    await visit(page, '#/groups/mail');
    await confirm(await question(page, 'Drain ann', 'even after a restart'), 'Drain');
    await nodes.send('DELETE', '/v1/groups/mail/workers/ann?run=1');
    await page.getByRole('searchbox').fill('exited drained');
    await sees(row(page, 'ann'), 'exited');

    await nodes.put(`/v1/kv/${long.repeat(8)}?acquire=${(await nodes.post('/v1/sessions', { name: long.repeat(4), ttl: '1h' })).id}`, long.repeat(4));
    for (const viewport of [page.viewportSize(), PHONE.viewport]) {
      await page.setViewportSize(viewport);
      for (const place of ['groups/mail', 'locks', 'values']) {
        await visit(page, `#/${place}`);
        await sees(page.locator('tbody'), long);
        assert.ok(await page.locator('.scrolls, html').evaluateAll((all) => all.every((one) => one.scrollWidth <= one.clientWidth)), `${place} ${viewport.width}`);
      }
    }

    await visit(page, '#/groups/mail');
    await confirm(await question(page, 'Undrain ann', 'whenever it runs'), 'Undrain');
    await row(page, 'ann').waitFor({ state: 'detached' });
    assert.equal((await nodes.get('/v1/groups/mail')).drained_ids, undefined);
    assert.notEqual((await ended)[0], 0);
  },

  async KeepsADraftAndOffersAWayInBehindAProxy({ cluster, window }) {
    const nodes = await cluster().start(3);
    await nodes.put('/v1/groups/mail', { partitions: 1, max_ttl: '1h' });
    await eventually('a grant', async () => (await work(nodes, 'mail', 'ann')).length);
    await nodes.put('/v1/kv/app/color', 'red');
    const root = await newToken(nodes, 'root', ['admin=write', 'values=write']);
    const [writer, worker] = [await newToken(nodes, 'writer', ['values=write']), await newToken(nodes, 'worker', ['groups=read'])];
    const expired = await newToken(nodes, 'expired', ['values=write'], { expires_in: '1ms' });
    const page = await (await window(BEHIND_PROXY)).open(`${await tlsProxy(nodes)}#/values`);
    const alert = page.getByRole('alert');

    await page.getByLabel('Name of a new key').fill('new');
    await button(page, 'Use a token').click();
    await signIn(page, expired);
    await sees(alert, /Token 'expired' expired at/);
    await button(page, 'New key').click();
    await field(page).fill('my\ndraft');
    await lineEnds(page).selectOption('CRLF');
    nodes.token = root;
    await nodes.post('/v1/access/close');
    await sees(page, 'Authentication is required');
    await signIn(page, worker);
    await sees(page, 'It lacks the permission values=read');
    await sees(page, 'This tab keeps 1 unsaved edit');
    assert.equal(await field(page).count(), 0);
    await signIn(page, writer);
    assert.equal(await field(page).inputValue(), 'my\ndraft');
    await nodes.send('DELETE', '/v1/tokens/writer');
    await sees(alert, /revoked/);
    await signIn(page, root);
    await confirm(await question(page, 'Create…', 'CRLF'), 'Create');
    assert.equal(String(await nodes.get('/v1/kv/new')), 'my\r\ndraft');
    assert.equal(await warnsOnLeaving(page), false);

    await visit(page, '#/values/app%2Fcolor');
    await field(page).fill('private');
    await button(page, 'Sign out').click();
    assert.equal(await warnsOnLeaving(page), false);
    for (let guess = 0; guess < 10; guess++) await fetch(`${nodes.url()}/v1/access/self`, { headers: { Authorization: `Bearer ck.nobody.${guess}` } });
    await signIn(page, 'ck.nobody.wrong');
    await sees(alert, /Too many failed logins.* wait \d+ s/);
    assert.equal(await page.evaluate(() => sessionStorage.length), 0, 'the token is not sent again');
    await signIn(page, root);
    await visit(page, '#/values/app%2Fcolor');
    assert.equal(await field(page).inputValue(), 'red');

    await button(page, 'Sign out').click();
    await Promise.all([nodes.kill(2), nodes.kill(3)]);
    await signIn(page, worker);
    await visit(page, '#/groups/mail');
    await sees(page, 'no contact with a leader');
    await sees(row(page, 'ann'), 'active');
    assert.equal(await greenBadges(page), 0);

    await button(page, 'Sign out').click();
    await signIn(page, `${root}wrong`);
    await sees(alert, 'cannot confirm');
    await page.reload();
    await button(page, 'Sign out').waitFor();
    await signIn(page, worker);
    await sees(page, 'token worker');
    await nodes.kill(1);
    await sees(page, 'does not respond');
    await button(page, 'Sign out').click();
    await signIn(page, root);
    await sees(page, 'No contact');
    await button(page, 'Sign out').click();
    await misses(page, 'Sign out');
  },
});
