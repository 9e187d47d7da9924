// An HTTP service that registers with ClusterKit, follows its other instances, and routes requests by key.
// Usage: node service.mjs HOST PORT
import { hash, randomBytes } from 'node:crypto';
import { ALL } from 'node:dns';
import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import * as consumers from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const SERVICE = 'greeter';
const FORWARDED = 'x-greeter-forwarded';
const TOKEN = process.env.CLUSTERKIT_TOKEN?.trim();
const AUTHORIZATION = TOKEN ? { Authorization: `Bearer ${TOKEN}` } : undefined;
// The run identifies this process. Its deregistration then spares a successor, and ends no maintenance.
const RUN = { 'X-ClusterKit-Run': randomBytes(8).toString('hex') };
// The first address is the node next to this program. The instance is registered there.
const NODES = (process.env.CLUSTERKIT_ADDRESS || '127.0.0.1:8080').split(',')
  .map((address) => (address.includes('://') ? '' : 'http://') + address.trim());

const [host, port] = process.argv.slice(2);
if (process.argv.length !== 4 || !/^[1-9]\d*$/.test(port)) {
  console.error('usage: node service.mjs HOST PORT');
  process.exit(2);
}
const id = `${host}:${port}`;
const instancePath = `/v1/services/${SERVICE}/${encodeURIComponent(id)}`;

let registration = { node: '', cluster: '' };
/** @type {{id: string, node: string, address: string, port: number}[]} */
let instances = [];
/** @type {Record<string, {primary_node: string, replica_nodes: string[]}>} */
let partitions = {};
let partitionCount = 1;

/** @param {string} what @param {any} error */
function warn(what, error) {
  // If a name has several addresses, `errors` has one error for each.
  console.error(`${what}: ${error.errors?.join(', ') ?? error.cause?.message ?? error.message}`);
}

/**
 * Sends a request, and reads the whole response within `timeout` milliseconds. It does not use `fetch`, which
 * refuses ports such as 6000, or `URL`, which refuses names such as web.1.
 * @param {string} method @param {string} url
 * @param {{body?: string, headers: http.OutgoingHttpHeaders, timeout: number}} options
 */
async function send(method, url, { body, headers, timeout }) {
  const parts = /^(https?):\/\/(?:\[(.+?)\]|([^:/]+))(?::(\d+))?(\/.*)$/.exec(url);
  if (!parts) throw new Error('expected HOST:PORT or [IPV6]:PORT, optionally after http:// or https://');
  const [, scheme, ipv6, name, port, path] = parts;
  const signal = AbortSignal.timeout(timeout);
  // Without the hint, a name loses its address ::1 on a machine that has no other IPv6 address.
  const options = { method, host: ipv6 ?? name, port, path, headers, signal, hints: ALL };
  /** @type {http.IncomingMessage} */
  const response = await new Promise((resolve, reject) => {
    (scheme === 'https' ? https : http).request(options, resolve).on('error', reject).end(body);
  });
  const text = await consumers.text(response);
  return { status: response.statusCode ?? 0, headers: response.headers, text };
}

/**
 * Sends a request to a node. It throws unless the status is 200 or is listed in `allow`.
 * @param {string} method @param {string} url
 * @param {{body?: object, headers?: Record<string, string>, timeout?: number, allow?: number[]}} options
 */
async function call(method, url, { body, headers, timeout = 3000, allow = [] } = {}) {
  const { status, text, headers: received } = await send(method, url, {
    body: body && JSON.stringify(body),
    headers: { 'Content-Type': 'application/json', ...AUTHORIZATION, ...RUN, ...headers },
    timeout,
  });
  if (status !== 200 && !allow.includes(status)) throw new Error(`${status} ${text}`);
  return {
    found: status === 200,
    body: JSON.parse(text),
    cluster: String(received['x-clusterkit-cluster'] ?? ''),
    index: Number(received['x-clusterkit-index'] ?? 0),
  };
}

// With ?node=, a request cannot reach another machine's instance with the same ID.
const ownNode = () => `?node=${encodeURIComponent(registration.node)}`;

async function register() {
  const checks = [{ ttl: '10s', status: 'passing', deregister_after: '1m' }];
  const body = { address: host, port: Number(port), checks };
  const response = await call('PUT', NODES[0] + instancePath, { body });
  registration = { node: response.body.node, cluster: response.cluster };
  // A check that existed before keeps its status until the next report.
  await call('POST', `${NODES[0]}${instancePath}/pass${ownNode()}`);
}

// Registers again if the node has lost the instance (404), if another node may have replaced it (503), or
// if a restore may have brought back an older instance.
async function report() {
  const response = await call('POST', `${NODES[0]}${instancePath}/pass${ownNode()}`, { allow: [404, 503] });
  if (!response.found || response.cluster !== registration.cluster) await register();
}

/**
 * Long-polls a path forever, and passes each response to `apply`. After a failure, it tries the next node.
 * @param {string} path @param {(body: any) => void} apply
 */
async function follow(path, apply) {
  let node = 0, since = '', cluster = '', index = 0;
  for (;;) {
    try {
      // With these headers, a node refuses if it belongs to another cluster, or was left behind by a restore.
      const headers = cluster
        ? { 'X-ClusterKit-Cluster': cluster, 'X-ClusterKit-Seen-Index': `${index}` } : undefined;
      const response = await call('GET', `${NODES[node]}${path}wait=5s${since}`, { headers, timeout: 8000 });
      if (response.cluster === cluster && response.index < index) throw new Error('the node lags behind');
      apply(response.body);
      ({ cluster, index } = response);
      since = `&since=${response.body.cursor}`;
    } catch (error) {
      warn(`cannot follow ${NODES[node]}${path.split('?')[0]}`, error);
      node = (node + 1) % NODES.length;
      await sleep(500);
    }
  }
}

/**
 * Returns the status and body of the response. It tries the key's primary first, and then its replicas.
 * @param {string} key @param {boolean} isForwarded @returns {Promise<[number, string]>}
 */
async function route(key, isForwarded) {
  // Two instances may briefly disagree about the owners, so a request is forwarded at most once.
  if (isForwarded) return [200, greet(key)];
  const keyHash = hash('md5', key, 'buffer').readUInt32BE();
  const partition = partitions[`partition-${keyHash % partitionCount}`];
  const nodes = partition ? [partition.primary_node, ...partition.replica_nodes] : [];
  for (const owner of nodes.flatMap((node) => instances.filter((instance) => instance.node === node))) {
    if (owner.node === registration.node && owner.id === id) return [200, greet(key)];
    const address = `${owner.address.includes(':') ? `[${owner.address}]` : owner.address}:${owner.port}`;
    try {
      const options = { headers: { [FORWARDED]: 'true' }, timeout: 2000 };
      const response = await send('GET', `http://${address}/?key=${encodeURIComponent(key)}`, options);
      return [response.status, response.text];
    } catch (error) {
      warn(`cannot forward to ${address}`, error);
    }
  }
  return [503, 'no owner of this key has a reachable instance\n'];
}

/** Your application's work goes here. @param {string} key */
function greet(key) {
  return `Hello ${key}, from ${id}\n`;
}

const server = http.createServer(async (request, response) => {
  const url = request.url ?? '';
  const [status, text] = request.method === 'GET' && /^\/\?key=[!-%'-~]*$/.test(url)
    ? await route(new URLSearchParams(url.slice(1)).get('key') ?? '', FORWARDED in request.headers)
    : [400, 'expected GET /?key=KEY, with a percent-encoded key\n'];
  response.writeHead(status, { 'Content-Type': 'text/plain; charset=utf-8' }).end(text);
});

let stopping = false;
for (const signal of ['SIGTERM', 'SIGINT']) process.once(signal, () => { stopping = true; });
try {
  await once(server.listen(Number(port), host), 'listening');
  await register();
} catch (error) {
  warn(`cannot start ${id} with the node ${NODES[0]}`, error);
  process.exit(1);
}
follow(`/v1/services/${SERVICE}?passing=true&`, (body) => { instances = body.instances; });
follow('/v1/map?', (body) => {
  // Unless the response is the full map, it has only the partitions that have changed.
  partitions = Object.assign(body.full ? {} : partitions, body.cluster.partition_map.partitions);
  partitionCount = body.hash_config.modulo;
});

// The reports end before the deregistration, so that none of them registers the instance again.
while (!stopping) {
  await report().catch((error) => warn(`cannot report to ${NODES[0]}`, error));
  await sleep(1000);
}
await call('DELETE', NODES[0] + instancePath + ownNode(), { allow: [404] })
  .catch((error) => warn(`cannot deregister at ${NODES[0]}`, error));
server.close();
await sleep(1000); // Requests in progress get this long to finish.
process.exit(0);
