// The partition map and the maps of groups. After the first response, only their changes are read.
import { call, path } from './api.js';
import { isSilent, members, outage } from './cluster.js';
import { memo } from './dom.js';
import { queryOf } from './route.js';
import { use } from './store.js';

/** @param {Partition} partition */
export const numberOf = ({ id }) => Number(id.slice('partition-'.length));

/** @returns {Resource<{ partitions: Partition[], cursor?: string }>} */
const recordedMap = () => use('map', async (signal, before) => {
  const { cluster, cursor, full } = await call(`v1/map${queryOf({ since: before?.cursor })}`, { signal });
  /** @type {Partition[]} */
  const changed = Object.values(cluster.partition_map.partitions);
  const known = full || !before ? [] : before.partitions;
  const all = changed.length ? [...known] : known;
  for (const partition of changed) all[numberOf(partition)] = partition;
  return { partitions: all, cursor };
});

export const silentNodes = () => (members().data?.nodes ?? []).filter(isSilent).map((node) => node.id);

/**
 * The map says 'active' until a leader has marked an owner as down.
 * @param {Partition} partition @param {string[]} silent @param {boolean} cutOff
 */
export function stateOf({ state, primary_node: primary, replica_nodes: replicas }, silent = silentNodes(), cutOff = Boolean(outage())) {
  if (state !== 'active') return state;
  if (silent.includes(primary)) return 'no_response';
  if (cutOff) return 'unknown';
  return replicas.some((id) => silent.includes(id)) ? 'under_replicated' : state;
}

const withStates = memo((/** @type {Partition[]} */ all, /** @type {string} */ ids, /** @type {boolean} */ cutOff) => {
  const silent = JSON.parse(ids);
  return silent.length || cutOff ? all.map((partition) => ({ ...partition, state: stateOf(partition, silent, cutOff) })) : all;
});

/** Each partition has the state of stateOf(). The array stays the same object until a partition changes. @returns {Resource<{ partitions: Partition[] }>} */
export function partitions() {
  const map = recordedMap();
  return { ...map, data: map.data && { partitions: withStates(map.data.partitions, JSON.stringify(silentNodes()), Boolean(outage())) } };
}

/** @template T @param {T[]} known @param {T[]} changed @param {string[]} removed @param {(row: T) => string} key */
function merged(known, changed, removed, key) {
  if (!changed.length && !removed.length) return known;
  const replaced = new Set([...removed, ...changed.map(key)]);
  return known.filter((row) => !replaced.has(key(row))).concat(changed);
}

/** @param {string} name @returns {Resource<GroupMap>} */
export function groupMap(name) {
  const group = path`v1/groups/${name}`;
  return use(`map ${name}`, async (signal, /** @type {GroupMap | undefined} */ before) => {
    const update = await call(`${group}/map${queryOf({ since: before?.cursor, consistency: 'local' })}`, { signal });
    return update.full || !before ? update : {
      ...update,
      workers: merged(before.workers, update.workers, update.removed_workers, (worker) => worker.id),
      partitions: merged(before.partitions, update.partitions, update.removed_partitions, (grant) => grant.partition),
    };
  });
}
