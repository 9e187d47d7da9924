// The partition map and the maps of groups. After the first response, only their changes are read.
import { call, path } from './api.js';
import { queryOf } from './route.js';
import { use } from './store.js';

/** @param {Partition} partition */
export const numberOf = ({ id }) => Number(id.slice('partition-'.length));

/** The array stays the same object until a partition changes. @returns {Resource<{ partitions: Partition[], cursor?: string }>} */
export const partitions = () => use('map', async (signal, before) => {
  const { cluster, cursor, full } = await call(`v1/map${queryOf({ since: before?.cursor })}`, { signal });
  /** @type {Partition[]} */
  const changed = Object.values(cluster.partition_map.partitions);
  const known = full || !before ? [] : before.partitions;
  const all = changed.length ? [...known] : known;
  for (const partition of changed) all[numberOf(partition)] = partition;
  return { partitions: all, cursor };
});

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
