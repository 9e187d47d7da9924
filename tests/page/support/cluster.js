// Real nodes for a story, in the folder and on the ports that run_page has given.
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

export const PATIENCE_MS = 1000 * (process.env.PAGE_PATIENCE ?? 120);

/** Returns the first true result. An exception counts as "not yet". */
export async function eventually(what, look) {
  const deadline = Date.now() + PATIENCE_MS;
  for (let cause; ; await sleep(50)) {
    try {
      const result = await look();
      if (result) return result;
    } catch (error) {
      cause = error;
    }
    if (Date.now() > deadline) throw new Error(`Not so: ${what}`, { cause });
  }
}

async function end(child) {
  if (child.kill('SIGKILL')) await once(child, 'exit');
}

export class Cluster {
  folder = mkdtempSync(join(process.env.PAGE_FOLDER, 'cluster-'));
  token = '';
  #processes = new Map();
  #others = [];
  #settings;

  /** `settings`: sections for all nodes. They are patient with each other, so that a busy machine is no death. */
  constructor(settings = {}) {
    this.#settings = { health: { threshold: 100 }, consensus: { election_timeout: '1s' }, ...settings };
    process.on('exit', () => [...this.#processes.values(), ...this.#others].forEach((child) => child.kill('SIGKILL')));
  }

  address = (n = 1) => `127.0.0.1:${Number(process.env.PAGE_PORT) + n}`;
  url = (n = 1) => `http://${this.address(n)}`;

  launch(n, own = {}) {
    const sections = { node: { id: `node-${n}`, data_dir: join(this.folder, `node${n}`) }, http: { listen: this.address(n) } };
    if (n > 1) sections.cluster = { seeds: this.address(1) };
    for (const [name, keys] of [...Object.entries(this.#settings), ...Object.entries(own)]) sections[name] = { ...sections[name], ...keys };
    const config = join(this.folder, `node${n}.ini`);
    writeFileSync(config, Object.entries(sections).flatMap(([name, keys]) => [`[${name}]`, ...Object.entries(keys).map((key) => key.join(' = ')), '']).join('\n'));
    const log = openSync(join(process.env.PAGE_FOLDER, `node${n}.log`), 'a');
    this.#processes.set(n, spawn(join(process.env.PAGE_BUILD, 'bin/clusterkitd'), ['--config', config], { stdio: ['ignore', log, log] }));
  }

  /** Nodes 1 to `count`. `own(n)` has the sections of one. */
  async start(count, own = () => ({})) {
    for (let n = 1; n <= count; n++) this.launch(n, own(n));
    await eventually(`${count} nodes are active, and an odd number of them votes`, async () => {
      const active = (await this.get('/nodes')).nodes.filter((node) => node.status === 'active');
      return active.length === count && active.filter((node) => node.role === 'learner').length <= 1 - (count % 2);
    });
    await this.settled();
    return this;
  }

  /** Until the partitions are where they belong. */
  settled = () => eventually('nothing is left to move', async () =>
    (await this.get('/v1/rebalance?dry_run=true')).partitions_to_move === 0 && (await this.get('/v1/rebalance')).state === 'idle');

  /** From now on a dead node is declared down as early as by default. */
  async noticeDeaths() {
    for (const n of this.#processes.keys()) {
      const config = join(this.folder, `node${n}.ini`);
      writeFileSync(config, readFileSync(config, 'utf8').replace('threshold = 100', 'threshold = 3'));
      await this.send('POST', '/v1/node/reload', '', n);
    }
  }

  signal = (n, name) => this.#processes.get(n).kill(name);

  async kill(n) {
    const child = this.#processes.get(n);
    this.#processes.delete(n);
    await end(child);
  }

  /** The child process is killed when the cluster stops. */
  adopt = (child) => this.#others.push(child);

  stop = () => Promise.all([...[...this.#processes.keys()].map((n) => this.kill(n)), ...this.#others.splice(0).map(end)]);

  /** An object goes as JSON. Repeats the request after a 5xx, and throws at a 4xx. */
  async send(method, target, content = '', n = 1) {
    const json = content.constructor === Object;
    const headers = { 'Idempotency-Key': randomUUID(), ...(json && { 'Content-Type': 'application/json' }), ...(this.token && { Authorization: `Bearer ${this.token}` }) };
    const body = method === 'GET' ? undefined : json ? JSON.stringify(content) : content;
    const { status, bytes } = await eventually(`${method} ${target} is answered`, async () => {
      const response = await fetch(this.url(n) + target, { method, headers, body });
      const whole = Buffer.from(await response.arrayBuffer());
      return response.status < 500 && { status: response.status, bytes: whole };
    });
    if (status >= 400) throw new Error(`${method} ${target}: ${status} ${bytes}`);
    return method === 'GET' && target.startsWith('/v1/kv/') ? bytes : JSON.parse(bytes);
  }

  get = (target, n = 1) => this.send('GET', target, '', n);
  put = (target, content) => this.send('PUT', target, content);
  post = (target, content) => this.send('POST', target, content);
  leader = async () => (await eventually('a node leads', () => this.get('/consensus/leader'))).leader_id;

  /** The section of a sink that notes the subjects that it takes in the file `taken`. It refuses keys below bad/ until the file `mended` exists. */
  pickySink() {
    const command = join(this.folder, 'picky');
    writeFileSync(command, `#!/bin/sh
case $CLUSTERKIT_EVENT_SUBJECT in bad/*) [ -e '${this.folder}/mended' ] || { echo "no such customer" >&2; exit 1; } ;; esac
printf '%s\\n' "$CLUSTERKIT_EVENT_SUBJECT" >>'${this.folder}/taken'
`, { mode: 0o755 });
    return { plugin: 'script', command, events: 'value_change', on_failure: 'dead_letter', timeout: '2m' };
  }
}
