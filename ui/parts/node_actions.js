// What an operator does with a node.
import { may } from '../lib/access.js';
import { path, post } from '../lib/api.js';
import { check, checkedNode, healthOf, outage, status } from '../lib/cluster.js';
import { h } from '../lib/dom.js';
import { queryOf } from '../lib/route.js';
import { count, number, sentence } from '../lib/words.js';
import { button, facts, note, shown } from './basics.js';
import { ask, preview } from './dialog.js';

/** An election among nodes that respond is short, and a request waits for it. */
export const refusesChanges = () => Boolean(outage() && check().data?.nodes.some((node) => !node.answers));

/** @param {DrainCost} cost */
function fateOfCopies({ partitions_to_move: own, copies_dropped: dropped }) {
  if (!own) return 'It has no partition copies.';
  const fate = dropped === own ? 'be dropped, because no other node can take them' : 'move to other nodes';
  return `Its ${count(own, 'partition copy', 'partition copies')} will ${fate}${dropped && dropped < own ? `, except ${number(dropped)} that will be dropped` : ''}.`;
}

/** @param {string} id @param {DrainCost} left */
const drainEffects = (id, left) => [
  left.drain_waits_for
    ? note('warn', `The drain will not end by itself. ${sentence(left.drain_waits_for)}`)
    : h('p', {}, fateOfCopies(left), ` Then ${id} leaves the cluster and can be shut down. Undrain reverses this.`),
  facts({ 'Nodes afterwards': left.live_nodes, 'Copies of a partition': left.copies, 'Nodes that may fail': left.nodes_that_may_fail }),
  left.nodes_that_may_fail === 0 && note('warn', 'Afterwards the cluster stops taking writes when one more node fails.'),
];

/** @param {string} id */
function drain(id) {
  const cost = preview(path`v1/nodes/${id}/drain?dry_run=true`, 'POST');
  ask({
    title: `Drain ${id}?`,
    verb: 'Drain',
    danger: true,
    ready: () => cost().data !== undefined,
    body() {
      const { error } = cost();
      return error?.status === 409 ? note('bad', `${id} cannot be drained. ${sentence(error.message)}`) : shown(cost(), (left) => drainEffects(id, left));
    },
    run: (key) => post(path`v1/nodes/${id}/drain`, key).then(() => `${id} is being drained.`),
  });
}

/** @param {string} id */
function undrain(id) {
  const responds = () => checkedNode(id)?.answers;
  const degraded = 'the cluster is degraded until you start it or remove it.';
  ask({
    title: `Undrain ${id}?`,
    verb: 'Undrain',
    body: () => (responds() === false
      ? note('warn', `${id} does not respond. After an undrain it counts as down, and ${degraded}`)
      : h('p', {}, `If ${id} is running, it becomes active again, and a rebalance gives it its share of the partitions.`)),
    async run(key) {
      const isSilent = responds() === false;
      const node = await post(path`v1/nodes/${id}/undrain`, key);
      if (node.status !== 'down') return `${id} takes partitions again.`;
      return isSilent ? `${id} is no longer drained, but it is down: ${degraded}` : `${id} takes partitions again once it responds to the leader.`;
    },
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
export function nodeActions(node, style) {
  const { id, status: state, role } = node;
  const options = { style, about: id };
  const drained = node.drain_requested || state === 'draining' || state === 'left';
  return !refusesChanges() && [
    may('admin', 'write') && healthOf(node) === 'active' && (role === 'voter' || role === 'follower') && button('Make leader', () => transfer(id), options),
    may('nodes', 'write') && (drained ? button('Undrain', () => undrain(id), options) : state !== 'down' && button('Drain', () => drain(id), options)),
  ];
}
