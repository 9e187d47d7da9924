// What several views read of the cluster. The node answers all of it from its own state, also without a majority.
import { may } from './access.js';
import { call } from './api.js';
import { memo } from './dom.js';
import { queryOf } from './route.js';
import { read, use } from './store.js';

const MOST_PAGES = 20;
const LEADER_SILENCE_MS = 5000;

/** @returns {Resource<Status>} */
export const status = () => (may('nodes') ? read('v1/status') : { at: 0 });

/** @returns {Resource<{ nodes: Member[] }>} */
export const members = () => (may('nodes') ? read('nodes?limit=1000') : { at: 0 });

/** @returns {Resource<Shares>} */
export const shares = () => read('partitions/stats');

/** @returns {Resource<Rebalance>} */
export const rebalance = () => read('v1/rebalance');

/** @returns {Resource<{ services: Service[] }>} */
export const serviceList = () => read('v1/services');

/** @returns {Resource<Check>} */
export const check = () => read('v1/check');

const byId = memo((/** @type {Check | undefined} */ result) => new Map(result?.nodes.map((node) => [node.id, node])));

/** @param {string} id */
export const checkedNode = (id) => byId(check().data).get(id);

/**
 * The node's status, or 'no_response' or 'stalled' in place of 'active'. Only a leader marks a node as down, and it takes some seconds.
 * Without a leader, an active node is 'unknown' until it is checked.
 * @param {Member} node
 */
export function healthOf({ id, status: state }) {
  if (state !== 'active') return state;
  const checked = checkedNode(id);
  if (!checked) return outage() ? 'unknown' : state;
  return !checked.answers ? 'no_response' : checked.stall ? 'stalled' : state;
}

/** @param {Member} node */
export const isSilent = (node) => node.status === 'down' || (node.status !== 'left' && checkedNode(node.id)?.answers === false);

/** A leader that may have failed is not shown as the leader. @param {Member} node */
export const roleOf = (node) => (node.role === 'leader' && (isSilent(node) || outage()) ? 'unknown' : node.role);

/** @returns {string} the headline while this node has no contact with a leader, otherwise empty */
export function outage() {
  const { data } = status();
  if (!data || (data.leader && (data.age_ms ?? 0) <= LEADER_SILENCE_MS)) return '';
  const allVotersUp = check().data?.subjects.some(({ subject, well }) => subject === 'voters' && well);
  return `${allVotersUp ? 'No leader' : 'No quorum'}: writes are refused`;
}

/**
 * All pages of a list, up to 20,000 entries for each prefix. `cut`: there are more.
 * @template T
 * @param {string} name of the route below /v1, and of its array @param {string[]} [prefixes]
 * @returns {Resource<{ rows: T[], cut: boolean }>}
 */
export function wholeList(name, prefixes = ['']) {
  return use(`list ${name} ${prefixes}`, async (signal) => {
    const rows = [];
    let cut = false;
    for (const prefix of prefixes) {
      for (let pages = 0, after = ''; pages < MOST_PAGES; pages++) {
        const page = await call(`v1/${name}${queryOf({ prefix, after, limit: 1000, consistency: 'local' })}`, { signal });
        rows.push(...page[name]);
        if (!page.has_more) break;
        after = page.next_after;
        cut ||= pages === MOST_PAGES - 1;
      }
    }
    return { rows, cut };
  });
}

/** The number for a name that users choose, such as "constructor". @param {Record<string, number> | undefined} numbers @param {string} name */
export const numberFor = (numbers, name) => (numbers && Object.hasOwn(numbers, name) ? numbers[name] : undefined);

/** @param {Member} node @returns {string} this place in the page of another node */
export const pageAt = (node, place = location.hash) => `${location.protocol}//${node.ip}/ui/${place}`;
