// All nodes, and one of them.
import { path } from '../lib/api.js';
import { check, members, pageAt, partitions, rebalance, status } from '../lib/cluster.js';
import { h } from '../lib/dom.js';
import { MAP_EVENTS, NODE_EVENTS } from '../lib/event_log.js';
import { href } from '../lib/route.js';
import { read } from '../lib/store.js';
import { count, exactly, sentence } from '../lib/words.js';
import { ago, badge, card, code, facts, heading, link, note, padded, shown } from '../parts/basics.js';
import { recentEvents } from '../parts/event_list.js';
import { explanation } from '../parts/explain.js';
import { lanes } from '../parts/lanes.js';
import { nodeActions } from '../parts/node_actions.js';
import { nodeTable, troublesOf } from '../parts/node_table.js';
import { rebalanceButton, rebalanceCard } from '../parts/rebalance.js';
import { filter } from '../parts/table.js';

function list() {
  const all = members().data?.nodes;
  const { data: moves } = rebalance();
  const below = all && `${all.filter((node) => node.status === 'active').length} of ${count(all.length, 'node')} active. Lag counts the log entries that a node lacks.`;
  return [heading('Nodes', { below }, filter('Filter nodes'), rebalanceButton(moves)), h('div.card', {}, nodeTable(false)), moves && rebalanceCard(moves)];
}

/** @param {MemberDetail} node */
function details(node) {
  const checked = check().data?.nodes.find((one) => one.id === node.id);
  const all = members();
  const moves = rebalance().data?.rebalance;
  return [
    troublesOf(node, checked).map((text) => note('warn', sentence(text))),
    h('div.card', {}, padded(facts({
      Role: node.role,
      Name: node.name !== node.id && node.name,
      Address: node.id === status().data?.node.id ? code(node.ip) : h('a', { href: pageAt(node), title: 'The page of this node' }, code(node.ip)),
      Transport: code(node.transport_address),
      Zone: node.zone,
      Weight: node.weight,
      Lag: checked?.answers && count(checked.lag, 'entry', 'entries'),
      Version: node.version,
      Joined: ago(node.joined_at),
    }))),
    explanation({ node: node.id }),
    card('Partitions', shown(partitions(), (map) => shown(all, ({ nodes }) => lanes(nodes, map.partitions, moves?.handoffs, node.id))),
      link(['partitions'], 'As a list', { q: exactly(node.id) })),
    recentEvents('What happened', { types: NODE_EVENTS, text: exactly(node.id), count: 6 }),
  ];
}

/** @param {string} id */
function one(id) {
  /** @type {Resource<MemberDetail>} */
  const node = read(path`v1/nodes/${id}`);
  return [
    heading(id, { above: [link(['nodes'], 'Nodes')], beside: node.data && badge(node.data.status) },
      node.data && [h('a.button', { href: href(['simulate'], { fail: id }) }, 'What if it fails?'), nodeActions(node.data)]),
    shown(node, details),
  ];
}

/** @type {View} */
export const nodes = { title: 'Nodes', icon: 'nodes', area: 'nodes', events: () => MAP_EVENTS, draw: (id) => (id ? one(id) : list()) };
