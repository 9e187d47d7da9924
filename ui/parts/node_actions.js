// What an operator does with a node.
import { may } from '../lib/access.js';
import { path, post } from '../lib/api.js';
import { shares, status } from '../lib/cluster.js';
import { h } from '../lib/dom.js';
import { queryOf } from '../lib/route.js';
import { read } from '../lib/store.js';
import { count } from '../lib/words.js';
import { button, facts, note, shown } from './basics.js';
import { ask } from './dialog.js';

/** Copies are dropped, not moved, when fewer nodes remain than a partition has copies. @param {DrainCost} left */
function fateOfCopies({ partitions_to_move: own, copies }) {
  const { data } = shares();
  if (!data) return `It holds ${count(own, 'partition copy', 'partition copies')}.`;
  const now = [...Object.values(data.partitions_per_node), ...Object.values(data.replicas_per_node)].reduce((a, b) => a + b, 0);
  const dropped = own > 0 && now - own >= data.total_partitions * copies;
  return `Its ${count(own, 'partition copy', 'partition copies')} will ${dropped ? 'be dropped, because every other node already has one' : 'move to other nodes'}.`;
}

/** @param {string} id */
function drain(id) {
  /** @returns {Resource<DrainCost>} */
  const cost = () => read(path`v1/nodes/${id}/drain?dry_run=true`, { method: 'POST', every: 10000 });
  ask({
    title: `Drain ${id}?`,
    verb: 'Drain',
    danger: true,
    ready: () => cost().data !== undefined,
    body: () => shown(cost(), (left) => [
      h('p', {}, fateOfCopies(left), ` Then ${id} leaves the cluster and can be shut down. Undrain reverses this.`),
      facts({ 'Nodes afterwards': left.live_nodes, 'Copies of a partition': left.copies, 'Nodes that may fail': left.nodes_that_may_fail }),
      left.nodes_that_may_fail === 0 && note('warn', 'Afterwards the cluster stops taking writes when one more node fails.'),
    ]),
    run: (key) => post(path`v1/nodes/${id}/drain`, key).then(() => `${id} is being drained.`),
  });
}

/** @param {string} id */
function undrain(id) {
  ask({
    title: `Undrain ${id}?`,
    verb: 'Undrain',
    body: () => h('p', {}, `${id} becomes active again, and a rebalance gives it its share of the partitions.`),
    run: (key) => post(path`v1/nodes/${id}/undrain`, key).then(() => `${id} takes partitions again.`),
  });
}

/** @param {string} id */
function transfer(id) {
  ask({
    title: `Transfer leadership to ${id}?`,
    verb: 'Transfer',
    body: () => h('p', {}, `${id} takes over from ${status().data?.leader?.id ?? 'the current leader'}. Writes pause briefly. No partition moves.`),
    run: (key) => post(`v1/consensus/transfer${queryOf({ to: id })}`, key).then(() => `${id} is now the leader.`),
  });
}

/** @param {Member & { drain_requested?: boolean }} node @param {string} [style] */
export function nodeActions({ id, status: state, role, drain_requested: drains }, style) {
  const options = { style, about: id };
  const drained = drains || state === 'draining' || state === 'left';
  return [
    may('admin', 'write') && state === 'active' && (role === 'voter' || role === 'follower') && button('Make leader', () => transfer(id), options),
    may('nodes', 'write') && (drained ? button('Undrain', () => undrain(id), options) : button('Drain', () => drain(id), options)),
  ];
}
