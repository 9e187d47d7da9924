// Where the partitions are, what moves, and why one is where it is.
import { path } from '../lib/api.js';
import { healthOf, isSilent, members, rebalance } from '../lib/cluster.js';
import { h, submitted, typed } from '../lib/dom.js';
import { MAP_EVENTS } from '../lib/event_log.js';
import { numberOf, partitions as partitionMap, silentNodes, stateOf } from '../lib/maps.js';
import { amend, param, queryOf } from '../lib/route.js';
import { read } from '../lib/store.js';
import { count, number } from '../lib/words.js';
import { ago, badge, card, empty, facts, faint, heading, joined, link, nodeLink, nodeLinks, padded, shown, toneOf, urgency } from '../parts/basics.js';
import { recentEvents } from '../parts/event_list.js';
import { explanation } from '../parts/explain.js';
import { lanes } from '../parts/lanes.js';
import { rebalanceButton, rebalanceCard } from '../parts/rebalance.js';
import { filter, table } from '../parts/table.js';

/** @param {Partition[]} all */
function states(all) {
  /** @type {Map<string, number>} */
  const counts = new Map();
  for (const { state } of all) counts.set(state, (counts.get(state) ?? 0) + 1);
  return [...counts].sort(([a], [b]) => urgency(b) - urgency(a)).map(([state, n]) => badge(`${number(n)} ${state}`, toneOf(state)));
}

/** @param {string[]} ids @param {string[]} silent */
const ownerLinks = (ids, silent = silentNodes()) => (ids.length
  ? joined(ids.map((id) => (silent.includes(id)
    ? h('s', { title: 'This node is down or does not respond' }, nodeLink(id), h('span.unseen', {}, ' (down)'))
    : nodeLink(id))))
  : faint('none'));

/** @param {Partition[]} rows */
const partitionTable = (rows, silent = silentNodes()) => table({
  label: 'Partitions', rows, key: numberOf, order: 'State', size: 16,
  text: (row) => row.id,
  columns: [
    { title: 'Partition', cell: (row) => link(['partitions', row.id]), sort: numberOf },
    { title: 'State', cell: (row) => badge(row.state), sort: (row) => urgency(row.state) },
    { title: 'Primary', cell: (row) => [ownerLinks([row.primary_node], silent), row.pinned_to && faint(` pinned to ${row.pinned_to}`)], sort: (row) => row.primary_node },
    { title: 'Replicas', cell: (row) => ownerLinks(row.replica_nodes, silent), style: 'grow wide' },
    { title: 'Epoch', cell: (row) => row.epoch, sort: (row) => row.epoch, style: 'number wide' },
  ],
});

/** `writable` has only the owners that take writes. @param {Member} node @param {KeyOwner[]} writable */
function keyOwner(node, writable) {
  const copy = writable.find((owner) => owner.node === node.id);
  const state = isSilent(node) ? healthOf(node) : !copy ? 'offline' : copy.in_sync ? 'in_sync' : 'catching_up';
  return h('div', {}, nodeLink(node.id), copy?.address && faint(' ', copy.address), (node.application || state !== 'in_sync') && [' ', badge(state)]);
}

function lookup() {
  const key = param('key');
  return card('Find the owners of a key', padded(
    h('form.row', { onsubmit: submitted((field) => amend({ key: field('key') })) },
      h('input.grow', { name: 'key', 'aria-label': 'Key', placeholder: 'user:123', value: key }), h('button', {}, 'Look up')),
    h('div', { role: 'status' }, key && shown(read(`v1/lookup${queryOf({ key, consistency: 'local' })}`), ({ keys: [found] }) => facts({
      Partition: link(['partitions', found.partition]),
      Primary: found.primary ? keyOwner(found.primary, found.owners) : faint('none'),
      Replicas: found.replicas.length ? found.replicas.map((/** @type {Member} */ node) => keyOwner(node, found.owners)) : faint('none'),
    })))));
}

function list() {
  const map = partitionMap();
  const nodes = members();
  const { data: moves } = rebalance();
  const last = moves?.last;
  const below = last && ['The last rebalance moved ', count(last.partitions_moved, 'partition'), ', and was ', last.outcome, ' ', ago(last.finished_at), '.'];
  return [
    heading('Partitions', { beside: map.data && states(map.data.partitions), below }, rebalanceButton(moves)),
    card('Copies on each node', shown(map, ({ partitions }) => shown(nodes, (all) => lanes(all.nodes, partitions, moves?.rebalance?.handoffs, '')))),
    moves && rebalanceCard(moves, true),
    h('div.mainly', {},
      card('Owners', shown(map, ({ partitions }) => partitionTable(partitions)), filter('Filter partitions')),
      h('div.stack', {}, lookup(), recentEvents('Latest moves', { types: ['partition_change'], count: 12 }))),
  ];
}

/** @param {string} id */
function owners(id) {
  const at = param('at');
  const time = new Date(at);
  const local = Number.isNaN(time.getTime()) ? '' : new Date(time.getTime() - time.getTimezoneOffset() * 60000).toISOString().slice(0, 19);
  const onchange = (/** @type {Event} */ event) => amend({ at: typed(event) && new Date(typed(event)).toISOString() });
  return card(at ? 'Owners at that time' : 'Owners over time',
    shown(read(path`v1/partitions/${id}/owners` + queryOf({ at })), (/** @type {{ changes: OwnerChange[] }} */ { changes }) => table({
      label: 'Changes of owners', rows: changes, key: (change) => `${change.epoch} ${change.at} ${change.replicas}`, none: empty('No change is recorded'),
      columns: [
        { title: 'Since', cell: (change) => [h('span.wide', {}, new Date(change.at).toLocaleString(), ' '), faint(ago(change.at))] },
        { title: 'Primary', cell: (change) => nodeLink(change.primary) },
        { title: 'Replicas', cell: (change) => nodeLinks(change.replicas), style: 'wide' },
        { title: 'Why', cell: (change) => [change.cause, !change.certain && faint(' (a restore may have lost later changes)')], style: 'grow' },
        { title: 'Epoch', cell: (change) => change.epoch, style: 'number wide' },
      ],
    })),
    h('label.row', {}, 'At', h('input', { type: 'datetime-local', step: 1, value: local, onchange })), at && link(['partitions', id], 'All changes'));
}

/** @param {string} id */
function one(id) {
  /** @type {Resource<PartitionDetail>} */
  const found = read(path`v1/partitions/${id}`);
  const some = (/** @type {string[] | undefined} */ nodes) => (nodes?.length ? nodeLinks(nodes) : null);
  return [
    heading(id, { above: [link(['partitions'], 'Partitions')], beside: found.data && badge(stateOf(found.data)) }),
    shown(found, (partition) => [
      h('div.card', {}, padded(facts({
        Primary: ownerLinks([partition.primary_node]),
        Replicas: ownerLinks(partition.replica_nodes),
        Epoch: partition.epoch,
        'Pinned to': partition.pinned_to && nodeLink(partition.pinned_to),
        'Moves to': some(partition.handoff?.target ?? partition.planned),
        'Being copied to': some(partition.filling?.map((owner) => owner.node)),
        'Out of sync': some(partition.out_of_sync),
      }))),
      stateOf(partition) === partition.state && explanation({ partition: partition.id }), // It knows only the recorded state.
      owners(partition.id),
    ]),
  ];
}

/** @type {View} */
export const partitions = { title: 'Partitions', icon: 'partitions', area: 'nodes', events: () => MAP_EVENTS, draw: (id) => (id ? one(id) : list()) };
