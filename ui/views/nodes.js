// All nodes, and one of them.
import { may } from '../lib/access.js';
import { path } from '../lib/api.js';
import { checkedNode, healthOf, members, pageAt, rebalance, roleOf, status, wholeList } from '../lib/cluster.js';
import { partitions } from '../lib/maps.js';
import { h } from '../lib/dom.js';
import { MAP_EVENTS, NODE_EVENTS } from '../lib/event_log.js';
import { href, queryOf } from '../lib/route.js';
import { read } from '../lib/store.js';
import { count, exactly, sentence } from '../lib/words.js';
import { ago, badge, card, code, empty, facts, faint, heading, link, note, padded, shown, urgency } from '../parts/basics.js';
import { recentEvents } from '../parts/event_list.js';
import { explanation } from '../parts/explain.js';
import { lanes } from '../parts/lanes.js';
import { nodeActions } from '../parts/node_actions.js';
import { lag, nodeTable, troublesOf } from '../parts/node_table.js';
import { rebalanceButton, rebalanceCard } from '../parts/rebalance.js';
import { filter, shownList, table } from '../parts/table.js';
import { sessionTable } from './locks.js';
import { addressOf, withNodeHealth } from './services.js';

function list() {
  const all = members().data?.nodes;
  const { data: moves } = rebalance();
  const below = all && `${all.filter((node) => healthOf(node) === 'active').length} of ${count(all.length, 'node')} active. Lag counts the log entries that a node is behind.`;
  return [heading('Nodes', { below }, filter('Filter nodes'), rebalanceButton(moves)), h('div.card', {}, nodeTable(false)), moves && rebalanceCard(moves)];
}

/** @param {ServiceCheck} one */
const checkLine = ({ id, name, status: state, output }) =>
  h('div', {}, badge(state), name || id, state !== 'passing' && output && h('p.trouble', {}, output.split('\n')[0]));

/** @param {string} node */
function servicesCard(node) {
  /** @type {Resource<{ instances: Instance[] }>} */
  const found = read(`v1/services${queryOf({ node })}`);
  return card('Services and checks', shown(found, ({ instances }) => table({
    label: 'Services of this node', rows: withNodeHealth(instances), key: (row) => row.id, order: 'Health', scope: 'services-', size: 20, none: empty('No services on this node'),
    columns: [
      { title: 'Service', cell: (row) => link(['services', row.service]), sort: (row) => row.service },
      { title: 'Instance', cell: (row) => link(['services', row.service, row.id], row.id, { node }), style: 'wide' },
      { title: 'Health', cell: (row) => badge(row.status), sort: (row) => urgency(row.status) },
      { title: 'Address', cell: (row) => code(addressOf(row)), style: 'wide' },
      { title: 'Checks', cell: (row) => (!row.checks.length ? faint('none') : row.outdated ? faint('unknown') : row.checks.map(checkLine)), style: 'grow' },
    ],
  })));
}

/** @param {string} node */
const sessionsCard = (node) =>
  card('Sessions', shownList(wholeList('sessions'), (/** @type {Session[]} */ rows) => sessionTable(rows.filter((session) => session.node === node))));

/** @param {MemberDetail} node */
function details(node) {
  const all = members();
  const moves = rebalance().data?.rebalance;
  return [
    troublesOf(node, checkedNode(node.id)).map((text) => note('warn', sentence(text))),
    h('div.card', {}, padded(facts({
      Role: roleOf(node),
      Name: node.name !== node.id && node.name,
      Address: node.id === status().data?.node.id ? code(node.ip) : h('a', { href: pageAt(node), title: 'Open the web UI of this node' }, code(node.ip)),
      Transport: code(node.transport_address),
      Zone: node.zone,
      Weight: node.weight,
      Lag: lag(node) >= 0 && count(lag(node), 'entry', 'entries'),
      Version: node.version,
      Joined: ago(node.joined_at),
    }))),
    healthOf(node) !== 'no_response' && explanation({ node: node.id }), // It says "active" until a leader suspects the node.
    may('services') && [servicesCard(node.id), sessionsCard(node.id)],
    card('Partitions', shown(partitions(), (map) => shown(all, ({ nodes }) => lanes(nodes, map.partitions, moves?.handoffs, node.id))),
      link(['partitions'], 'As a list', { q: exactly(node.id) })),
    recentEvents('Recent events', { types: NODE_EVENTS, text: exactly(node.id), count: 6 }),
  ];
}

/** @param {string} id */
function one(id) {
  /** @type {Resource<MemberDetail>} */
  const node = read(path`v1/nodes/${id}`);
  return [
    heading(id, { above: [link(['nodes'], 'Nodes')], beside: node.data && badge(healthOf(node.data)) },
      node.data && [h('a.button', { href: href(['simulate'], { fail: id }) }, 'What if it fails?'), nodeActions({ ...node.data, status: healthOf(node.data) })]),
    shown(node, details),
  ];
}

/** @type {View} */
export const nodes = {
  title: 'Nodes', icon: 'nodes', area: 'nodes', events: () => [...MAP_EVENTS, 'service_change', 'session_change'],
  draw: (id) => (id ? one(id) : list()),
};
