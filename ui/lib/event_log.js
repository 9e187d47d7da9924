// The newest events that fit a filter. The API reads forwards only, so this goes back in growing steps.
import { call, failureOf } from './api.js';
import { redraw } from './frame.js';
import { queryOf } from './route.js';
import { use } from './store.js';

/** @typedef {{ types?: string[], text?: string, count: number, before?: number }} Filter */
/** @typedef {(event: ClusterEvent) => boolean} Fits */
/** @typedef {{ events: ClusterEvent[], newest: number, history?: EventHistory, searched?: number }} Tail newest first; `searched` is set during a search */

const MAX_STEP = 4000; // among all events; the rare ones before them are far apart

export const NODE_EVENTS = ['node_join', 'node_rejoin', 'node_leave', 'leader_change', 'cluster_health_change', 'admin_action'];
export const REBALANCE_EVENTS = ['rebalance_start', 'rebalance_complete'];
export const PARTITION_EVENTS = ['partition_change', 'partition_ready', 'partition_released'];
export const MAP_EVENTS = [...NODE_EVENTS, ...REBALANCE_EVENTS, ...PARTITION_EVENTS];

/** @type {Map<string, Tail>} what the running searches have found so far */
const searches = new Map();

/** The types of a filter that the node retains longer than the others. @param {string[]} types none: all @param {EventHistory} [history] */
export const olderTypes = (types, history) => history?.older_types?.split(',').filter((type) => !types.length || types.includes(type)) ?? [];

/** @param {string[]} types @param {Fits} fits @param {number} since @param {number} until @param {AbortSignal} signal */
async function between(types, fits, since, until, signal) {
  /** @type {ClusterEvent[]} */
  const found = [];
  while (since < until) {
    /** @type {EventPage} */
    const page = await call(`v1/events${queryOf({ since, types: types.join(','), limit: Math.min(1000, until - since), wait: '0s' })}`, { signal });
    found.push(...page.events.filter((event) => event.seq <= until && fits(event)));
    if (page.last_seq <= since) break;
    since = page.last_seq;
  }
  return found.reverse();
}

/**
 * Yields the matches after `since` and up to `until` in batches, the newest first, each with the number down to which it has read.
 * @param {Filter} filter @param {Fits} fits @param {EventPage} now @param {number} since @param {number} until @param {AbortSignal} signal
 */
async function* backwards({ types = [], count }, fits, { oldest_seq: oldest, history }, since, until, signal) {
  const parts = [{ types, first: oldest, maxStep: MAX_STEP }];
  const older = olderTypes(types, history);
  if (history?.older_seq && older.length) parts.push({ types: older, first: history.older_seq, maxStep: Infinity });
  for (const part of parts) {
    for (let floor = Math.max(since, part.first - 1), step = count, margin = 1; until > floor;) {
      const from = Math.max(floor, until - step);
      try {
        yield { batch: await between(part.types, fits, from, until, signal), from };
        until = from;
        step = Math.min(4 * step, part.maxStep);
      } catch (error) {
        if (failureOf(error).status !== 410) throw error;
        floor = from + (margin *= 2); // Writes have dropped the oldest events meanwhile, and go on doing so.
      }
    }
  }
}

/** After the first search, only new events are read. @param {Filter} filter @param {Fits} fits @returns {Resource<Tail>} */
export function eventTail(filter, fits) {
  const key = `events ${JSON.stringify(filter)}`;
  const resource = use(key, async (signal, /** @type {Tail | undefined} */ before) => {
    /** @type {EventPage} */
    const now = await call('v1/events', { signal });
    const newest = Math.min(now.last_seq, (filter.before ?? Infinity) - 1);
    const known = before && before.newest <= newest ? before : undefined; // a restore goes back
    /** @type {ClusterEvent[]} */
    let events = [];
    try {
      for await (const { batch, from } of backwards(filter, fits, now, known?.newest ?? 0, newest, signal)) {
        events = [...events, ...batch];
        if (events.length >= filter.count) break;
        if (known) continue;
        searches.set(key, { events, newest, searched: newest - from });
        redraw();
      }
    } finally {
      searches.delete(key);
    }
    return { events: [...events, ...(known?.events ?? [])].slice(0, filter.count), newest, history: now.history };
  });
  return { ...resource, data: searches.get(key) ?? resource.data };
}
