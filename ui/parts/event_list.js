// Events as sentences, the search for their words, and where their history begins.
import { may } from '../lib/access.js';
import { h } from '../lib/dom.js';
import { eventTail, olderTypes } from '../lib/event_log.js';
import { count, exactName, size, spoken } from '../lib/words.js';
import { ago, card, empty, faint, link, nodeLink, shown } from './basics.js';

/** @import { Filter, Tail } from '../lib/event_log.js' */

/** Partitions are named only if no node explains the status. @param {ClusterEvent} e */
function healthInWords(e) {
  const cause = e.status === 'healthy' || e.healthy_nodes < e.total_nodes ? `${e.healthy_nodes} of ${e.total_nodes} nodes are healthy`
    : e.partitions_offline ? `${count(e.partitions_offline, 'partition is', 'partitions are')} offline`
      : e.partitions_under_replicated && `${count(e.partitions_under_replicated, 'partition has', 'partitions have')} too few copies`;
  return `The cluster is ${e.status}${cause ? `: ${cause}` : ''}`;
}

/** @param {ClusterEvent} event */
const partitionOf = (event) => link(['partitions', event.partition_id]);

/** @type {Record<string, (event: ClusterEvent) => [Tone, ...Child[]]>} */
const SENTENCES = {
  node_join: (e) => ['good', nodeLink(e.node.id), e.is_bootstrap ? ' bootstrapped the cluster' : ' joined'],
  node_rejoin: (e) => ['good', nodeLink(e.node.id), ' is back'],
  node_leave: (e) => (e.reason === 'health_check_failure'
    ? ['bad', nodeLink(e.node.id), ' is down']
    : ['warn', nodeLink(e.node.id), e.reason === 'removed_by_admin' ? ' was removed' : ' has left']),
  leader_change: (e) => ['info', nodeLink(e.leader_id), ` became the leader in term ${e.term}`],
  cluster_health_change: (e) => [e.status === 'healthy' ? 'good' : 'warn', healthInWords(e)],
  rebalance_start: (e) => ['info', `A rebalance of ${count(e.partitions_to_move, 'partition')} began `, faint(`(${spoken(e.trigger)})`)],
  rebalance_complete: (e) => [e.outcome === 'completed' ? 'good' : 'warn', `The rebalance of ${count(e.partitions_to_move, 'partition')} was ${e.outcome}`],
  partition_change: (e) => [e.change_reason === 'failover' ? 'warn' : 'info', partitionOf(e),
    e.copy_to_node ? [' goes to ', nodeLink(e.copy_to_node)] : [' is served by ', nodeLink(e.new_primary)], faint(` (${spoken(e.change_reason)})`)],
  partition_ready: (e) => ['good', nodeLink(e.node), ' has its copy of ', partitionOf(e)],
  partition_released: (e) => ['calm', nodeLink(e.node), ' released ', partitionOf(e)],
  value_change: (e) => ['calm', link(['values', e.key]), e.change === 'set' ? [' was set ', faint(`(${size(e.size)})`)] : ` was ${e.change}`],
  session_change: (e) => ['calm', 'Session ', link(['locks', e.session], e.name || e.session.slice(0, 8)),
    e.key ? ` ${e.change} ${e.key}` : e.change === 'created' ? ' was created' : ' ended', e.reason && faint(` (${spoken(e.reason)})`)],
  group_change: (e) => [e.change === 'worker_left' ? 'warn' : 'calm', link(['groups', e.group]), ': ', spoken(e.change).split('worker').join(e.worker)],
  service_change: (e) => [e.change === 'failing' ? 'bad' : e.change === 'warning' ? 'warn' : 'calm',
    link(['services', e.service]), `: ${e.service_id} on `, nodeLink(e.node), e.change === 'warning' ? ' has a warning' : ` is ${e.change}`,
    e.previous_node && faint(` (moved from ${e.previous_node})`)],
  admin_action: (e) => ['info', `Admin action "${spoken(e.action)}"`, e.subject && ` on ${e.subject}`],
};

export const EVENT_TYPES = Object.keys(SENTENCES);

/** A newer node may tell of types that this page does not know. @param {ClusterEvent} event */
export function eventSentence(event) {
  const [tone, ...text] = Object.hasOwn(SENTENCES, event.type) ? SENTENCES[event.type](event) : ['calm', spoken(event.type)];
  return h('span.event', { class: tone }, text, event.by && faint(` by ${event.by}`));
}

/**
 * Changes of the health take no place from the events that caused them. A failure causes two that read the same, as suspect and as down.
 * @param {ClusterEvent[]} events @param {number} places
 */
function newest(events, places) {
  const health = events.filter((event) => event.type === 'cluster_health_change');
  const repeated = health.filter((event, i) => i > 0 && healthInWords(event) === healthInWords(health[i - 1]));
  return events.filter((event) => (health.includes(event) ? places > 0 && !repeated.includes(event) : places-- > 0));
}

/** The date precedes the time unless it is today's. @param {string} timestamp */
function clockText(timestamp) {
  const time = new Date(timestamp);
  return `${time.toDateString() === new Date().toDateString() ? '' : time.toDateString().slice(4, 11)}${time.toTimeString().slice(0, 8)}`;
}

/** @param {string} timestamp */
export const clock = (timestamp) => h('time', { datetime: new Date(timestamp).toISOString(), title: new Date(timestamp).toDateString() }, clockText(timestamp));

/** @param {Child} child @returns {string} */
const textOf = (child) => (Array.isArray(child) ? child.map(textOf).join('') : typeof child === 'object' && child ? textOf(child.children) : String(child || ''));

/** @param {unknown} value @returns {string[]} */
const fieldsOf = (value) => (typeof value === 'object' && value ? Object.values(value).flatMap(fieldsOf) : [String(value)]);

/** Each word must be in the event's row or in a field. A name in quotes must be a whole field. @param {Filter} filter */
export function findEvents(filter) {
  const words = filter.text?.match(/"[^"]+"|\S+/g) ?? [];
  return eventTail({ ...filter, text: words.join(' ') }, (event) => {
    if (!words.length) return true;
    const fields = fieldsOf({ ...event, id: '', timestamp: '' });
    const text = [clockText(event.timestamp), textOf(eventSentence(event)), spoken(event.type), ...fields].join(' ').toLowerCase();
    return words.every((word) => {
      const name = exactName(word);
      return name ? fields.includes(name) : text.includes(word.toLowerCase());
    });
  });
}

/** Goes below each list of events. @param {Tail} tail @param {string[]} [types] */
export function historyNote({ history, searched }, types = []) {
  if (searched) return h('div.loading', {}, `Still searching, ${count(searched, 'event')} back…`);
  if (!history) return null;
  const older = olderTypes(types, history);
  const isMixed = older.length > 0 && (!types.length || types.some((type) => !older.includes(type)));
  return h('p.history.faint', {}, 'The history begins at ', clock((older.length > 0 && history.older_timestamp) || history.timestamp), '.',
    isMixed && [' Before ', clock(history.timestamp), ', it has only the events of nodes, rebalances and operators.']);
}

/** @param {string} title @param {Filter} filter */
export function recentEvents(title, filter) {
  return may('events') && card(title, shown(findEvents({ ...filter, count: 3 * filter.count }), (tail) => [
    tail.events.length
      ? h('ol.list', {}, newest(tail.events, filter.count).map((event) => h('li', { key: event.seq }, eventSentence(event), faint(ago(event.timestamp)))))
      : !tail.searched && empty('No matching events are retained'),
    historyNote(tail, filter.types),
  ]), link(['events'], 'All events', { type: filter.types, q: filter.text }));
}
