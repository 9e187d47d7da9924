// What an operator does with a node.
import { may } from '../lib/access.js';
import { path, post } from '../lib/api.js';
import { status } from '../lib/cluster.js';
import { h } from '../lib/dom.js';
import { queryOf } from '../lib/route.js';
import { read } from '../lib/store.js';
import { count } from '../lib/words.js';
import { button, facts, note, shown } from './basics.js';
import { ask } from './dialog.js';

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
      h('p', {}, `Its ${count(left.partitions_to_move, 'copy', 'copies')} of partitions move to other nodes. `,
        `Then ${id} has left, and can be switched off. Undrain takes this back.`),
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
    body: () => h('p', {}, `${id} leads in the place of ${status().data?.leader?.id ?? 'the present leader'}. Writes wait for a moment. No partition moves.`),
    run: (key) => post(`v1/consensus/transfer${queryOf({ to: id })}`, key).then(() => `${id} leads now.`),
  });
}

/** @param {Member & { drain_requested?: boolean }} node @param {string} [style] */
export function nodeActions({ id, status: state, role, drain_requested: drains }, style) {
  const options = { style, about: id };
  const drained = drains ?? (state === 'draining' || state === 'left');
  return [
    may('admin', 'write') && state === 'active' && (role === 'voter' || role === 'follower') && button('Make leader', () => transfer(id), options),
    may('nodes', 'write') && (drained ? button('Undrain', () => undrain(id), options) : button('Drain', () => drain(id), options)),
  ];
}
