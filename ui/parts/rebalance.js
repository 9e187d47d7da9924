// The rebalance: its progress, what its moves wait for, and its buttons.
import { may } from '../lib/access.js';
import { path, post } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { read } from '../lib/store.js';
import { count, number, span, spoken } from '../lib/words.js';
import { age, ago, badge, bar, button, card, facts, faint, joined, link, nodeLinks, padded, shown } from './basics.js';
import { ask, preview } from './dialog.js';
import { refusesChanges } from './node_actions.js';
import { table } from './table.js';

const MOVES_IN_PREVIEW = 200;

/** The owners after a move; the first one is the primary. @param {string[]} owners @param {string[]} others marks what is not among these */
const marked = (owners, others, tag = 'ins') => joined(owners.map((node) => (others.includes(node) ? node : h(tag, {}, node))));

/** @param {Move[]} moves @param {number} [size] */
export const movesTable = (moves, size = 20) => table({
  label: 'Moves', rows: moves, key: (move) => move.partition, scope: 'moves-', size,
  columns: [
    { title: 'Partition', cell: (move) => move.partition },
    { title: 'From (primary first)', cell: (move) => marked(move.from, move.to, 'del') },
    { title: 'To', cell: (move) => marked(move.to, move.from) },
  ],
});

function start() {
  /** @type {() => Resource<Preview>} */
  const planned = preview('v1/rebalance?dry_run=true');
  ask({
    title: 'Rebalance the partitions?',
    verb: 'Start rebalance',
    ready: () => Boolean(planned().data?.partitions_to_move),
    body: () => shown(planned(), (plan) => (plan.partitions_to_move ? [
      facts({ 'Partitions that move': number(plan.partitions_to_move), 'Copies to make': number(plan.copies_moved), 'New primaries': number(plan.primaries_changed) }),
      h('div.card', {}, movesTable(plan.moves.slice(0, MOVES_IN_PREVIEW), MOVES_IN_PREVIEW)),
      plan.moves.length > MOVES_IN_PREVIEW && faint(`These are the first ${MOVES_IN_PREVIEW} moves.`),
    ] : h('p', {}, 'Nothing would move now.'))),
    run: (key) => post('v1/rebalance', key).then(() => 'The rebalance has begun.'),
  });
}

const CONTROLS = {
  pause: ['Pause', 'No further move begins until you resume. Moves in progress continue.', 'The rebalance is paused.'],
  resume: ['Resume', 'The remaining moves begin.', 'The rebalance is resumed.'],
  cancel: ['Stop', 'Completed moves stay. The others wait until nodes or pins change, or until you start a rebalance.', 'The rebalance is stopped.'],
};

/** @param {keyof typeof CONTROLS} action @param {number} plan */
function control(action, plan) {
  const [verb, effect, done] = CONTROLS[action];
  return button(verb, () => ask({
    title: `${verb} the rebalance?`, verb, danger: action === 'cancel', body: () => h('p', {}, effect),
    run: (key) => post(`v1/rebalance/${action}?plan=${plan}`, key).then(() => done),
  }), { style: 'small', about: 'the rebalance' });
}

const mayRebalance = () => may('nodes', 'write') && !refusesChanges();

/** @param {Rebalance} [now] */
export const rebalanceButton = (now) => mayRebalance() && now?.state === 'idle' && button('Rebalance…', start, { style: 'primary' });

/** @param {Handoff} handoff */
function waited({ partition }) {
  /** @type {PartitionDetail | undefined} */
  const detail = read(path`v1/partitions/${partition}`, { every: 10000 }).data;
  return detail?.handoff && span(age(detail.handoff.started_at));
}

/** @param {Rebalance} now @param {boolean} [withMoves] */
export function rebalanceCard({ state, rebalance: plan }, withMoves = false) {
  if (!plan) return null;
  const { partitions_moved: moved, partitions_to_move: all, handoffs, pending } = plan;
  return card(['Rebalance ', badge(state, state === 'running' ? 'info' : 'warn')], [
    padded(
      h('div.progress', {}, bar(all, [moved, 'primary'], [handoffs.length, 'warn'])),
      h('p', {}, h('strong', {}, `${number(moved)} of ${count(all, 'partition')} moved`), `, ${number(handoffs.length)} in progress, ${number(pending)} waiting `,
        state === 'paused' ? 'until you resume. ' : 'for their turn. ',
        faint('It began ', ago(plan.started_at), `: ${[spoken(plan.trigger), plan.trigger_node_id].filter(Boolean).join(' of ')}.`))),
    withMoves && table({
      label: 'Moves in progress', rows: handoffs, key: (move) => move.partition, scope: 'moves-', size: 8,
      columns: [
        { title: 'Partition', cell: (move) => link(['partitions', move.partition]) },
        { title: 'Moves to', cell: (move) => nodeLinks(move.target), style: 'wide' },
        { title: 'Waits for', cell: (move) => [nodeLinks(move.waiting), ' to report the copy'], style: 'grow' },
        { title: 'Waited', cell: waited, style: 'number' },
      ],
    }),
  ], !withMoves && link(['partitions'], 'See the moves'),
  mayRebalance() && [control(state === 'paused' ? 'resume' : 'pause', plan.plan), control('cancel', plan.plan)]);
}
