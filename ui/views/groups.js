// Groups, their workers with their loads, and who holds what.
import { may, readable } from '../lib/access.js';
import { path, post } from '../lib/api.js';
import { numberFor, wholeList } from '../lib/cluster.js';
import { h } from '../lib/dom.js';
import { groupMap } from '../lib/maps.js';
import { read } from '../lib/store.js';
import { count, distinct, exactly, number, rounded } from '../lib/words.js';
import { badge, bar, button, card, code, empty, faint, heading, link, shown, urgency } from '../parts/basics.js';
import { ask } from '../parts/dialog.js';
import { explanation } from '../parts/explain.js';
import { filter, shownList, table } from '../parts/table.js';

const CONTROLS = {
  drain: ['Drain', 'Its partitions go to the other workers, if there are any. It gets none until you undrain it, even after a restart.', 'is being drained'],
  undrain: ['Undrain', 'It gets its share of the partitions again, whenever it runs.', 'is no longer drained'],
  evict: ['Evict', 'Its lease is not renewed, and its partitions move once the lease has expired. A process that still runs then joins again.', 'is evicted'],
};

/** @param {string} group @param {string} worker @param {keyof typeof CONTROLS} action */
function control(group, worker, action) {
  const [verb, effect, done] = CONTROLS[action];
  return button(verb, () => ask({
    title: `${verb} worker ${worker}?`, verb, danger: action !== 'undrain', body: () => h('p', {}, effect),
    run: (key) => post(path`v1/groups/${group}/workers/${worker}/${action}`, key).then(() => `${worker} ${done}.`),
  }), { style: 'small', about: worker });
}

/** @param {Group} group */
function groupBadge(group) {
  if (group.state === 'paused') return badge(group.state);
  if (group.allow_empty && !group.worker_count) return badge('scaled to zero');
  if (group.failing) return badge(`${number(group.failing)} failing`, 'bad');
  return group.without_worker ? badge(`${number(group.without_worker)} without worker`, 'warn') : badge(group.state);
}

/** @param {Grant} grant @param {boolean} idle The group runs nothing on purpose. */
const grantState = ({ state, failing, failure }, idle) => [
  badge(state, idle ? 'calm' : undefined), failing && badge('failing', 'bad'),
  failure && faint(` ${count(failure.count, 'failure')}, last on ${failure.worker}: ${failure.reason}`),
];

function list() {
  const held = (/** @type {Group} */ group) => group.partition_count - group.without_worker;
  return [
    heading('Groups', { below: 'A group spreads partitions or tasks over your processes.' }, filter('Filter groups')),
    h('div.card', {}, shownList(wholeList('groups', readable('groups')), (/** @type {Group[]} */ rows) => table({
      label: 'Groups', rows, key: (group) => group.name, text: (group) => group.name,
      none: empty('No groups', 'The first worker creates one: ', code('clusterkit work mail --partitions 8 -- COMMAND')),
      columns: [
        { title: 'Group', cell: (group) => link(['groups', group.name]), sort: (group) => group.name },
        { title: 'State', cell: groupBadge, sort: (group) => -group.without_worker },
        { title: 'Spread by', cell: (group) => faint(group.by_load ? 'load' : 'count'), style: 'wide' },
        { title: 'Workers', cell: (group) => number(group.worker_count), sort: (group) => group.worker_count, style: 'number' },
        {
          title: 'Held', sort: (group) => group.partition_count, style: 'grow',
          cell: (group) => h('span.share', {},
            bar(group.partition_count, [held(group), 'primary'], [group.without_worker, 'warn']), `${number(held(group))} of ${number(group.partition_count)}`),
        },
      ],
    }))),
  ];
}

/** @param {number | undefined} load @param {number} most */
const loadCell = (load, most) => (load === undefined ? faint('–') : h('span.share', {}, bar(most, [load, 'primary']), rounded(load)));

/** @param {Record<string, number> | undefined} loads */
const highest = (loads) => Object.values(loads ?? {}).reduce((a, b) => Math.max(a, b), 0);

/** @param {GroupMap} group @param {Loads} [loads] */
function workerTable({ name, workers }, loads) {
  const ids = new Set(read(path`v1/groups/${name}/drained?consistency=local`).data?.drained_ids);
  for (const { id } of workers) ids.delete(id);
  const exited = [...ids].map((id) => /** @type {GroupWorker} */ ({ id, status: 'exited', drained: true, grants: 0 }));
  const most = highest(loads?.workers);
  const load = (/** @type {GroupWorker} */ worker) => numberFor(loads?.workers, worker.id);
  const stateOf = (/** @type {GroupWorker} */ worker) => (worker.drained && worker.status === 'active' ? 'drained' : worker.status);
  return table({
    label: 'Workers', rows: [...workers, ...exited], key: (worker) => worker.id, text: () => '', order: 'Worker', scope: 'workers-', size: 20,
    none: empty('No worker runs', 'Start one: ', code(`clusterkit work ${name} -- COMMAND`)),
    columns: [
      { title: 'Worker', cell: (worker) => link(['groups', name], worker.id, { q: exactly(worker.id) }), sort: (worker) => worker.id, style: 'grow' },
      {
        title: 'State', sort: (worker) => urgency(stateOf(worker)),
        cell: (worker) => [badge(stateOf(worker)), worker.drained && worker.status !== 'active' && h('p', {}, badge('drained')),
          worker.unconfirmed && badge('unconfirmed', 'warn'), worker.held_back && badge(`held back: ${worker.held_back}`, 'warn')],
      },
      { title: 'Address', cell: (worker) => [worker.address && code(worker.address), ' ', faint(worker.zone)], style: 'wide' },
      { title: 'Weight', cell: (worker) => worker.weight, style: 'number wide' },
      { title: 'Holds', cell: (worker) => number(worker.grants) + (worker.max_partitions ? ` of ${number(worker.max_partitions)}` : ''),
        sort: (worker) => worker.grants, style: 'number' },
      { title: 'Load', cell: (worker) => loadCell(load(worker), most), sort: (worker) => load(worker) ?? -1, style: 'wide' },
      {
        title: 'Actions', style: 'buttons',
        cell: ({ id, drained, status }) => may('groups', 'write', name)
          && [control(name, id, drained ? 'undrain' : 'drain'), !/evicted|exited/.test(status) && control(name, id, 'evict')],
      },
    ],
  });
}

/** @param {GroupMap} group @param {Loads} [loads] */
function grantTable(group, loads) {
  const { name, partitions } = group;
  const idle = group.state === 'paused' || Boolean(group.allow_empty && !group.worker_count);
  const most = highest(loads?.partitions);
  const load = (/** @type {Grant} */ grant) => numberFor(loads?.partitions, grant.partition);
  return table({
    label: 'Partitions of the group', rows: partitions, key: (grant) => grant.partition, order: 'State', none: empty('The group has no tasks'),
    text: (grant) => grant.partition,
    columns: [
      { title: 'Partition', cell: (grant) => link(['groups', name, grant.partition], distinct(grant.partition)), sort: (grant) => grant.partition },
      { title: 'State', cell: (grant) => grantState(grant, idle), sort: (grant) => urgency(grant.failing ? 'failed' : grant.state) },
      {
        title: 'Worker', sort: (grant) => grant.worker,
        cell: (grant) => [grant.worker || faint('none'), grant.next_worker && ` → ${grant.next_worker}`, grant.pinned_to && faint(` pinned to ${grant.pinned_to}`)],
      },
      { title: 'Epoch', cell: (grant) => grant.epoch, style: 'number wide' },
      { title: 'Load', cell: (grant) => loadCell(load(grant), most), sort: (grant) => load(grant) ?? -1, style: 'grow wide' },
    ],
  });
}

/** @param {string} name */
function one(name) {
  const found = groupMap(name);
  const group = found.data;
  /** @type {Loads | undefined} only the leader knows them */
  const loads = group && read(path`v1/groups/${name}/load`).data;
  const below = group && [
    count(group.partition_count, group.kind === 'tasks' ? 'task' : 'partition'), ' on ', count(group.worker_count, 'worker'), `, spread by ${group.by_load ? 'load' : 'count'}.`,
    group.splitting_from !== undefined && ` Splitting from ${count(group.splitting_from, 'partition')}: the new ones move once all workers have confirmed the count.`,
  ];
  return [
    heading(name, { above: [link(['groups'], 'Groups')], beside: group && groupBadge(group), below }, filter('Filter workers and partitions')),
    shown(found, (map) => [card('Workers', workerTable(map, loads)), card('Partitions', grantTable(map, loads))]),
  ];
}

/** @param {string} group @param {string} partition */
const grant = (group, partition) => [heading(distinct(partition), { above: [link(['groups'], 'Groups'), link(['groups', group])] }), explanation({ group, partition })];

/** @type {View} */
export const groups = {
  title: 'Groups', icon: 'groups', area: 'groups', events: () => ['group_change', 'admin_action'],
  draw: (name, partition) => (partition ? grant(name, partition) : name ? one(name) : list()),
};
