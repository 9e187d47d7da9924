// The newest events that fit a filter. The API reads forwards only, so this goes back in growing windows.
import { call, failureOf } from './api.js';
import { queryOf } from './route.js';
import { use } from './store.js';
import { exactName } from './words.js';

/** @typedef {{ types?: string[], text?: string, count: number, before?: number }} Filter */
/** @typedef {{ events: ClusterEvent[], newest: number }} Tail the newest event first */

const MOST_SEARCHED = 20000;

export const NODE_EVENTS = ['node_join', 'node_rejoin', 'node_leave', 'leader_change', 'cluster_health_change', 'admin_action'];
export const REBALANCE_EVENTS = ['rebalance_start', 'rebalance_complete'];
export const PARTITION_EVENTS = ['partition_change', 'partition_ready', 'partition_released'];
export const MAP_EVENTS = [...NODE_EVENTS, ...REBALANCE_EVENTS, ...PARTITION_EVENTS];

/** @param {unknown} value @param {(field: string) => boolean} fits @returns {boolean} */
const mentions = (value, fits) => (typeof value === 'object' && value ? Object.values(value).some((part) => mentions(part, fits)) : fits(String(value)));

/** @param {Filter} filter @param {number} since @param {number} until @param {AbortSignal} signal */
async function between({ types, text = '' }, since, until, signal) {
  /** @type {ClusterEvent[]} */
  const found = [];
  const name = exactName(text);
  const fits = (/** @type {string} */ field) => (name ? field === name : field.toLowerCase().includes(text.toLowerCase()));
  while (since < until) {
    const limit = Math.min(1000, until - since);
    /** @type {EventPage} */
    const page = await call(`v1/events${queryOf({ since, types: types?.join(','), limit, wait: '0s' })}`, { signal });
    found.push(...page.events.filter((event) => event.seq <= until && mentions({ ...event, id: '', timestamp: '' }, fits)));
    if (page.last_seq <= since) break;
    since = page.last_seq;
  }
  return found.reverse();
}

/** @param {Filter} filter @returns {Resource<Tail>} */
export function eventTail(filter) {
  return use(`events ${JSON.stringify(filter)}`, async (signal, /** @type {Tail | undefined} */ before) => {
    /** @type {EventPage} */
    const now = await call('v1/events', { signal });
    const newest = Math.min(now.last_seq, (filter.before ?? Infinity) - 1);
    if (before?.newest === newest) return before;
    const known = before && before.newest < newest ? before : { events: [], newest: 0 }; // a restore goes back
    const floor = Math.max(known.newest, now.oldest_seq - 1, newest - MOST_SEARCHED);
    /** @type {ClusterEvent[]} */
    const events = [];
    try {
      for (let until = newest, size = filter.count; until > floor && events.length < filter.count; until -= size, size *= 4) {
        events.push(...(await between(filter, Math.max(floor, until - size), until, signal)));
      }
    } catch (error) {
      if (failureOf(error).status !== 410) throw error; // the oldest ones went meanwhile
    }
    return { events: [...events, ...known.events].slice(0, filter.count), newest };
  });
}
