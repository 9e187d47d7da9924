// How a node hands the page out.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { join, posix } from 'node:path';
import { confirm, question, sees, stories, visit } from './support/browser.js';
import { SOURCE } from './support/tools.js';

const filesBelow = (folder) => readdirSync(join(SOURCE, 'ui', folder), { withFileTypes: true })
  .flatMap((entry) => (entry.isDirectory() ? filesBelow(join(folder, entry.name)) : join(folder, entry.name)))
  .filter((name) => /\.(html|css|svg|js)$/.test(name));

/** Takes /tools/cluster off each path, normalizes the rest, and sends the node's own name as Host, as nginx does by default. */
async function proxyTo(address) {
  const proxy = createServer((asked, response) => {
    if (!asked.url.startsWith('/tools/cluster/')) return response.writeHead(404).end();
    const options = { method: asked.method, headers: { ...asked.headers, host: address } };
    const target = asked.url.slice('/tools/cluster'.length).replace(/^[^?]*/, (path) => posix.normalize(path.replaceAll('%2F', '/')));
    const passed = request(`http://${address}${target}`, options, (answer) => answer.pipe(response.writeHead(answer.statusCode, answer.headers)));
    return asked.pipe(passed.on('error', () => response.writeHead(502).end('Bad Gateway')));
  });
  await once(proxy.listen(0, '127.0.0.1').unref(), 'listening');
  return `http://127.0.0.1:${proxy.address().port}/tools/cluster/`;
}

stories('Serving', {
  async GivesEveryFileWithPolicyAndETagInLessThan200KiB({ cluster }) {
    const url = (await cluster().start(1)).url();
    let bytes = 0;
    for (const name of filesBelow('')) {
      const response = await fetch(`${url}/ui/${name}`);
      const body = Buffer.from(await response.arrayBuffer());
      assert.ok(body.equals(readFileSync(join(SOURCE, 'ui', name))), `${name} is served as it stands in ui/`);
      bytes += body.length;
      const policy = response.headers.get('Content-Security-Policy');
      for (const rule of ["default-src 'none'", "frame-ancestors 'none'", "require-trusted-types-for 'script'"]) assert.ok(policy.includes(rule), rule);
      assert.doesNotMatch(policy, /unsafe|\*|data:|http/);
      assert.equal((await fetch(`${url}/ui/${name}`, { headers: { 'If-None-Match': response.headers.get('ETag') } })).status, 304);
    }
    assert.ok(bytes > 0 && bytes <= 200 * 1024, `the page has ${bytes} bytes`);
    for (const path of ['/ui/README.md', '/ui/lib', '/ui/..%2FREADME.md']) assert.equal((await fetch(url + path)).status, 404, path);
    assert.equal((await fetch(`${url}/ui/`, { method: 'POST' })).status, 404);
  },

  async LeadsBrowsersFromTheRootAndLeavesItAsItWasForPrograms({ cluster, window }) {
    const url = (await cluster().start(1)).url();
    const response = await fetch(`${url}/`);
    assert.deepEqual([response.status, (await response.json()).error.message], [404, 'there is no such path; the web UI is at /ui/, and /openapi.yaml describes the API']);
    const { open } = await window();
    for (const [path, place] of [['/', ''], ['/ui#/nodes', '#/nodes']]) {
      const page = await open(url + path);
      await sees(page, 'at node-1');
      assert.equal(page.url(), `${url}/ui/${place}`);
    }
  },

  async WorksBehindAProxyWithAPath({ cluster, window }) {
    const nodes = await cluster().start(1);
    const root = await proxyTo(nodes.address());
    const { open, urls } = await window();
    const page = await open(root);
    await visit(page, '#/values/color');
    await page.getByRole('textbox', { name: 'Value' }).fill('red');
    await confirm(await question(page, 'Create…', 'The key gets your text'), 'Create');
    assert.equal(String(await nodes.get('/v1/kv/color')), 'red');
    assert.deepEqual(urls.filter((url) => !url.startsWith(root)), []);
    await nodes.kill(1);
    await sees(page, 'node-1 does not respond.');
  },

  async HitsItsKeyBehindAProxyThatNormalizesPaths({ cluster, window }) {
    const nodes = await cluster().start(1);
    const page = await (await window()).open(await proxyTo(nodes.address()));
    const keys = ['/registry/pods', 'users/../admin'];
    for (const key of keys) {
      await visit(page, `#/values/${encodeURIComponent(key)}`);
      await page.getByRole('textbox', { name: 'Value' }).fill('x');
      await confirm(await question(page, 'Create…', `Create ${key}?`), 'Create');
    }
    assert.deepEqual((await nodes.get('/v1/kv')).keys.map(({ key }) => key), keys);
    await visit(page, `#/values/${encodeURIComponent('../../../app')}`);
    await sees(page, 'A proxy would send this name elsewhere');
  },
});
