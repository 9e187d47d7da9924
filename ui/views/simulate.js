// What if nodes fail, go or come? The scenario is in the URL, and the node answers by the code that would do it.
import { call } from '../lib/api.js';
import { healthOf, isSilent, members, outage } from '../lib/cluster.js';
import { h, submitted, typed } from '../lib/dom.js';
import { NODE_EVENTS, REBALANCE_EVENTS } from '../lib/event_log.js';
import { amend, route } from '../lib/route.js';
import { use } from '../lib/store.js';
import { compare, count, number } from '../lib/words.js';
import { badge, bar, button, card, empty, facts, faint, heading, joined, link, note, padded, shown } from '../parts/basics.js';
import { advice } from '../parts/explain.js';
import { movesTable } from '../parts/rebalance.js';
import { table } from '../parts/table.js';

const PARTITIONS_NAMED = 12;
const FATES = { '': 'stays', fail: 'fails', remove: 'is removed' };

/** @param {'fail' | 'remove' | 'zone' | 'add'} name */
const chosen = (name) => route().params.getAll(name);

/** @param {'fail' | 'remove' | 'zone' | 'add'} name @param {string} item @param {boolean} wanted */
const withItem = (name, item, wanted) => ({ [name]: [...chosen(name).filter((other) => other !== item), ...(wanted ? [item] : [])] });

/** @param {string} text ID:WEIGHT:ZONE */
function added(text) {
  const [id, weight, ...zone] = text.split(':');
  return { id, weight: Number(weight || 1), zone: zone.join(':') };
}

/** @param {Member} node */
function fateOf(node) {
  const { id, zone } = node;
  const status = healthOf(node);
  const fate = chosen('fail').includes(id) ? 'fail' : chosen('remove').includes(id) ? 'remove' : '';
  const onchange = (/** @type {Event} */ event) => amend({ ...withItem('fail', id, typed(event) === 'fail'), ...withItem('remove', id, typed(event) === 'remove') });
  return h('div.row.apart', { key: id }, h('span.row', {}, id, faint(zone), status !== 'active' && badge(status)),
    h('select', { value: fate, onchange, class: fate && 'chosen', 'aria-label': id }, Object.entries(FATES).map(([value, text]) => h('option', { value }, text))));
}

/** @param {Member[]} nodes */
function scenario(nodes) {
  const zones = [...new Set(nodes.flatMap((node) => node.zone || []))].sort(compare);
  const taken = new Set([...nodes, ...chosen('add').map(added)].map((node) => node.id));
  let free = nodes.length + 1;
  while (taken.has(`node-${free}`)) free++;
  const add = submitted((field) => amend(withItem('add', `${field('id')}:${field('weight')}:${field('zone')}`, true)));
  return padded(
    h('div.fates', {}, [...nodes].sort((a, b) => compare(a.id, b.id)).map(fateOf)),
    zones.length > 0 && h('div.row', { role: 'group', 'aria-label': 'Zones that fail' }, 'Zones that fail', zones.map((zone) => {
      const fails = chosen('zone').includes(zone);
      return h('button.chip', { type: 'button', 'aria-pressed': String(fails), onclick: () => amend(withItem('zone', zone, !fails)) }, zone);
    })),
    chosen('add').map((text) => {
      const { id, weight, zone } = added(text);
      return h('div.row.apart', {}, h('span.row', {}, id, faint(zone), faint(`weight ${weight}`), badge('added')),
        button('Remove', () => amend(withItem('add', text, false)), { style: 'small', about: id }));
    }),
    h('form.adding', { onsubmit: add },
      h('label', {}, 'New node', h('input', { name: 'id', required: true, pattern: '[^:]+', value: `node-${free}` })),
      h('label', {}, 'Weight', h('input', { name: 'weight', type: 'number', min: 1, required: true, value: '1' })),
      h('label', {}, 'Zone', h('input', { name: 'zone' })),
      h('button', {}, 'Add')));
}

/** @param {Tone} tone @param {string[]} partitions @param {string} fate */
const atRisk = (tone, partitions, fate) => partitions.length > 0 && note(tone, h('strong', {}, `${count(partitions.length, 'partition')} ${fate}: `),
  joined(partitions.slice(0, PARTITIONS_NAMED).map((id) => link(['partitions', id]))), partitions.length > PARTITIONS_NAMED && ' …');

/** @param {number} before @param {number} after */
const change = (before, after) => (before === after ? number(after) : [faint(`${number(before)} → `), h('strong', {}, number(after))]);

/** @param {Simulation} result */
function outcome({ summary, findings, copies_moved: copied, moves, nodes, offline, last_copies: last }) {
  const most = Math.max(1, ...nodes.flatMap((node) => [node.before.copies, node.after.copies]));
  return [
    card('What would happen', padded(
      h('p.lead', { role: 'status' }, advice(summary)),
      facts({ 'Partitions that move': number(moves.length), 'Copies to make': number(copied), Offline: number(offline.length), 'With one copy left': number(last.length) }),
      atRisk('bad', offline, 'would be offline'),
      atRisk('warn', last, 'would have one copy left'),
      findings.length > 0 && h('ul', {}, findings.map((finding) => h('li', {}, advice(finding)))))),
    card('Balance afterwards', table({
      label: 'Balance', rows: nodes, key: (node) => node.id, order: 'Node', size: 20,
      columns: [
        { title: 'Node', cell: (node) => [h('span', {}, node.id), ' ', node.change && badge(node.change)], sort: (node) => node.id },
        { title: 'Primaries', cell: ({ before, after }) => change(before.primaries, after.primaries), style: 'number' },
        { title: 'Copies', cell: ({ before, after }) => change(before.copies, after.copies), sort: (node) => node.after.copies, style: 'number' },
        { title: 'Share', cell: ({ after }) => bar(most, [after.primaries, 'primary'], [after.copies - after.primaries, 'replica']), style: 'grow wide' },
      ],
    })),
    moves.length > 0 && card('Moves', movesTable(moves, 10)),
  ];
}

function draw() {
  const json = { fail: chosen('fail'), remove: chosen('remove'), fail_zones: chosen('zone'), add: chosen('add').map(added) };
  const any = Object.values(json).some((list) => list.length);
  // Without a leader no event tells of a failure, and a result from before it must not stay.
  const key = JSON.stringify(['simulate', json, outage(), members().data?.nodes.filter(isSilent).map((node) => node.id)]);
  return [
    heading('What if', { below: 'Try a failure or a change on the live map. Nothing is changed.' }, any && link(['simulate'], 'Start over')),
    h('div.aside', {},
      card('Suppose that', shown(members(), ({ nodes }) => scenario(nodes))),
      h('div.stack', {}, any
        ? shown(use(key, (signal) => call('v1/simulate', { method: 'POST', json, signal }), 30000), outcome)
        : h('div.card', {}, empty('Let a node fail, remove one, or add one', 'You see the moves, the balance, and the partitions whose last copy is at risk.')))),
  ];
}

/** @type {View} */
export const simulate = { title: 'What if', icon: 'simulate', area: 'nodes', events: () => [...NODE_EVENTS, ...REBALANCE_EVENTS], draw };
