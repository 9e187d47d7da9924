// A cluster that has something for each view, and the places of all views.
import { eventually } from './cluster.js';

export const SETTINGS = { cluster: { name: 'shop' } };

const SERVICES = { api: ['v2', 'public'], checkout: ['v7'], postgres: ['primary'], search: ['eu', 'v3'], mailer: [] };
const VALUES = {
  'config/api/limits.json': '{\n  "requests_per_second": 1200,\n  "burst": 300,\n  "timeout": "2s"\n}\n',
  'config/api/log_level': 'info',
  'config/checkout/currency': 'EUR',
  'flags/new-basket': 'on',
  motd: 'Inventory on Friday',
};

/** One request of a worker that releases what it should, and reports a load for the rest. */
export async function work(cluster, group, id, grants = []) {
  const load = Object.fromEntries(grants.map(({ partition }) => [partition, 40 + ((Number(partition.split('-')[1]) * 37) % 23)]));
  const released = grants.filter((grant) => grant.release).map(({ partition, epoch }) => ({ partition, epoch }));
  return (await cluster.post(`/v1/groups/${group}/workers/${id}`, { run: '1', ttl: '1h', address: `10.0.3.${id.length}:9000`, released, load })).grants;
}

async function addGroups(cluster) {
  await cluster.put('/v1/groups/mail', { partitions: 12, max_ttl: '1h', release_timeout: '1h' });
  const held = { ann: [], basil: [], cornelia: [] };
  await eventually('each worker holds four partitions', async () => {
    const settled = Object.values(held).every((grants) => grants.length === 4);
    for (const id in held) held[id] = await work(cluster, 'mail', id, held[id]);
    return settled;
  });
}

async function addServices(cluster, nodes) {
  for (const [i, [name, tags]] of Object.entries(SERVICES).entries()) {
    for (let n = 1; n <= Math.max(1, nodes - (i % 3)); n++) {
      await cluster.send('PUT', `/v1/services/${name}/${name}-${n}`,
        { address: `10.0.${i}.${n}`, port: 7000 + i, tags, meta: { team: 'shop' }, checks: [{ name: 'heartbeat', ttl: '1h', status: 'passing' }] }, n);
    }
  }
  await cluster.post('/v1/services/api/api-1/fail?note=GET+/health:+503+the+pool+of+connections+is+empty');
  await cluster.post('/v1/services/search/search-1/warn?note=the+index+is+9+minutes+old');
}

/** Writes two keys that the sink refuses. The overview then reports a problem. */
export async function addDeadLetters(cluster) {
  for (const order of [1041, 1057]) await cluster.put(`/v1/kv/bad/order-${order}`, '{}');
  await eventually('two dead letters', async () => (await cluster.get('/v1/sinks/billing/dead-letters')).total === 2);
}

/** Starts the nodes and fills the cluster. Returns the places by name. */
export async function scene(cluster, nodes, { deadLetters = true } = {}) {
  await cluster.start(nodes, (n) => ({ node: { zone: ['fra', 'ams', 'par'][(n - 1) % 3] }, 'sink.billing': cluster.pickySink() }));
  for (const [key, value] of Object.entries(VALUES)) await cluster.put(`/v1/kv/${key}`, value);
  if (deadLetters) await addDeadLetters(cluster);
  await addServices(cluster, nodes);
  await addGroups(cluster);
  const { id } = await cluster.post('/v1/sessions', { name: 'nightly-backup', ttl: '1h' });
  await cluster.put(`/v1/kv/jobs/backup?acquire=${id}`, 'host-7');
  return {
    overview: '#/',
    nodes: '#/nodes',
    node: '#/nodes/node-2',
    partitions: '#/partitions?key=user%3A123',
    partition: '#/partitions/partition-7',
    groups: '#/groups',
    group: '#/groups/mail',
    grant: '#/groups/mail/partition-3',
    services: '#/services',
    service: '#/services/api',
    instance: '#/services/api/api-1?node=node-1',
    values: '#/values',
    'consul-keys': '#/values?space=consul',
    value: '#/values/config%2Fapi%2Flimits.json',
    locks: '#/locks',
    session: `#/locks/${id}`,
    sinks: '#/sinks',
    sink: '#/sinks/billing',
    events: '#/events',
    simulate: '#/simulate?fail=node-2&add=node-9%3A2%3Aams',
  };
}
