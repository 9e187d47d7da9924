// The partitions as a picture: a lane for each node, and a cell for each copy on it. Tables beside it say the same in words.
import { healthOf, isSilent } from '../lib/cluster.js';
import { h, memo } from '../lib/dom.js';
import { go, href } from '../lib/route.js';
import { compare, count, number, spoken } from '../lib/words.js';
import { badge, bar, faint, nodeLink } from './basics.js';

/** @typedef {{ partition: Partition, kind: string, primary: boolean }} Copy */

// The limits are numbers of cells, in all lanes and in the fullest one. Several lanes must fit on the screen.
const MAX_NUMBERED = { all: 800, lane: 128 }; // More cells are drawn small.
const MAX_CELLS = { all: 16384, lane: 512 }; // With more cells, each lane shows a bar and counts instead.
const KINDS = { primary: 'primary', replica: 'replica', arriving: 'is being copied here', leaving: 'will leave', lost: 'its node is down or silent', offline: 'nobody serves it' };

/** @type {Map<string, Set<string>>} the cells of each lane when it was drawn last: new ones light up */
let before = new Map();

/** @param {Member[]} nodes @param {Partition[]} partitions @param {Handoff[]} handoffs @returns {Map<string, Copy[]>} */
function copiesOf(nodes, partitions, handoffs) {
  const moving = new Map(handoffs.map((handoff) => [handoff.partition, handoff]));
  const down = new Set(nodes.filter(isSilent).map((node) => node.id));
  /** @type {Map<string, Copy[]>} */
  const lanes = new Map(nodes.map((node) => [node.id, []]));
  for (const partition of partitions) {
    const handoff = moving.get(partition.id);
    const owners = [partition.primary_node, ...partition.replica_nodes];
    for (const node of new Set([...owners, ...(handoff?.target ?? [])])) {
      const primary = node === partition.primary_node;
      let kind = primary ? 'primary' : 'replica';
      if (handoff && !handoff.target.includes(node)) kind = 'leaving';
      if (!owners.includes(node) || partition.filling?.some((one) => one.node === node)) kind = 'arriving';
      if (down.has(node)) kind = 'lost';
      if (partition.state === 'offline') kind = 'offline';
      lanes.get(node)?.push({ partition, kind, primary });
    }
  }
  return lanes;
}

/** @param {Copy[]} copies @param {number} longest the number of copies in the fullest lane */
function summary(copies, longest) {
  /** @type {Record<string, number>} */
  const counts = { primary: 0, replica: 0 };
  for (const { kind } of copies) counts[kind] = (counts[kind] ?? 0) + 1;
  const { primary, replica, ...unusual } = counts;
  return h('div', {},
    bar(longest, [primary, 'primary'], [replica, 'replica'], [copies.length - primary - replica, 'warn']),
    faint(Object.entries(unusual).map(([kind, n]) => `${number(n)} ${kind === 'lost' ? 'unavailable' : kind}`).join(', ')));
}

/** @param {Member} node @param {Copy[]} copies @param {boolean} numbered @param {number} longest for a summary, otherwise 0 */
function lane(node, copies, numbered, longest) {
  const known = before.get(node.id) ?? (before.size ? new Set() : undefined);
  const primaries = copies.filter((copy) => copy.primary);
  const cell = (/** @type {Copy} */ { partition: { id, state }, kind }) =>
    h('i', { key: id, class: known && !known.has(id + kind) ? `${kind} fresh` : kind, 'data-id': id, title: `${id}: ${spoken(state)}` },
      numbered && id.slice('partition-'.length));
  return h('div.lane', { key: node.id },
    h('div', {},
      h('div.row', {}, nodeLink(node.id), healthOf(node) !== 'active' && badge(healthOf(node))),
      faint(`${number(primaries.length)} primary of ${count(copies.length, 'copy', 'copies')}`)),
    longest ? summary(copies, longest) : h('div.cells', { 'aria-hidden': 'true' }, [...primaries, ...copies.filter((copy) => !copy.primary)].map(cell)));
}

/** @param {Event} event */
const partitionAt = (event) => /** @type {HTMLElement} */ (event.target).dataset.id;

/** @param {Event} event */
function lightSiblings(event) {
  const picture = /** @type {Element} */ (event.currentTarget);
  for (const cell of picture.querySelectorAll('[data-lit]')) cell.removeAttribute('data-lit');
  const id = partitionAt(event);
  if (id) for (const cell of picture.querySelectorAll(`[data-id="${CSS.escape(id)}"]`)) cell.setAttribute('data-lit', '');
}

/** @param {Event} event */
function open(event) {
  const id = partitionAt(event);
  if (id) go(href(['partitions', id]));
}

/** @type {(...args: [...Parameters<typeof lanes>, health: string]) => Child} `health` only tells memo() when to draw again. */
const draw = memo((nodes, partitions, handoffs, only) => {
  const copies = copiesOf(nodes, partitions, handoffs ?? []);
  const drawn = nodes.filter((node) => !only || node.id === only).sort((a, b) => compare(a.id, b.id));
  const cells = drawn.flatMap((node) => copies.get(node.id) ?? []);
  const fullest = Math.max(0, ...drawn.map((node) => copies.get(node.id)?.length ?? 0));
  const fits = (/** @type {typeof MAX_CELLS} */ limit) => cells.length <= limit.all && fullest <= limit.lane;
  const numbered = fits(MAX_NUMBERED);
  const longest = fits(MAX_CELLS) ? 0 : fullest;
  const kinds = new Set(['primary', 'replica', ...(longest ? [] : cells.map((copy) => copy.kind))]);
  const picture = [
    h('div.lanes', { class: numbered && 'numbered', onclick: open, onmouseover: lightSiblings, onmouseleave: lightSiblings },
      drawn.map((node) => lane(node, copies.get(node.id) ?? [], numbered, longest))),
    h('p.legend.padded', {}, Object.entries(KINDS).map(([kind, meaning]) => kinds.has(kind) && h('span.cells', {}, h('i', { class: kind }), meaning))),
  ];
  before = new Map((longest ? [] : [...copies]).map(([node, all]) => [node, new Set(all.map((copy) => copy.partition.id + copy.kind))]));
  return picture;
});

/** @param {Member[]} nodes @param {Partition[]} partitions @param {Handoff[] | undefined} handoffs @param {string} only @returns {Child} */
export const lanes = (nodes, partitions, handoffs, only) => draw(nodes, partitions, handoffs, only, nodes.map((node) => [healthOf(node), isSilent(node)]).join());
