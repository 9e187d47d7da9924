// The nodes with role, health, lag and share.
import { checkedNode, healthOf, members, numberFor, outage, roleOf, shares } from '../lib/cluster.js';
import { h } from '../lib/dom.js';
import { number } from '../lib/words.js';
import { badge, bar, code, faint, nodeLink, shown, urgency } from './basics.js';
import { nodeActions } from './node_actions.js';
import { table } from './table.js';

/** @param {CheckedNode} [checked] */
const slowDisk = (checked) => (checked?.disk_delay_ms ? `its disk is slow or hangs: a write has taken ${number(checked.disk_delay_ms)} ms` : '');

/** @param {Member} node @param {CheckedNode} [checked] @returns {string[]} */
export const troublesOf = (node, checked) =>
  [checked?.silence, checked?.problem, checked?.stall, slowDisk(checked),
    ...(checked?.warnings ?? []), node.no_partitions?.reason].flatMap((text) => text || []);

/** Returns -1 if the lag is not known. @param {Member} node */
export function lag({ id }) {
  const checked = checkedNode(id);
  return checked?.answers && !outage() ? checked.lag : -1;
}

/** @param {boolean} brief for the overview: the first few, those in trouble first */
export function nodeTable(brief) {
  const { data: share } = shares();
  const primaries = (/** @type {Member} */ node) => numberFor(share?.partitions_per_node, node.id) ?? 0;
  const copies = (/** @type {Member} */ node) => primaries(node) + (numberFor(share?.replicas_per_node, node.id) ?? 0);
  return shown(members(), ({ nodes }) => {
    const most = Math.max(1, ...nodes.map(copies));
    /** @type {(Column<Member> | false)[]} */
    const columns = [
      { title: 'Node', cell: (node) => nodeLink(node.id), sort: (node) => node.id },
      {
        title: 'Health', sort: (node) => urgency(healthOf(node)),
        cell: (node) => [
          badge(healthOf(node)),
          !brief && troublesOf(node, checkedNode(node.id)).map((text) => h('p.trouble', {}, text)),
        ],
      },
      { title: 'Role', cell: (node) => (roleOf(node) === 'leader' ? badge('leader', 'info') : faint(roleOf(node))), sort: (node) => roleOf(node) ?? '' },
      !brief && { title: 'Address', cell: (node) => code(node.ip), style: 'wide' },
      !brief && nodes.some((node) => node.zone) && { title: 'Zone', cell: (node) => node.zone, sort: (node) => node.zone, style: 'wide' },
      { title: 'Lag', cell: (node) => (lag(node) < 0 ? faint('–') : number(lag(node))), sort: lag, style: brief ? 'number wide' : 'number' },
      {
        title: 'Primaries / copies', sort: copies, style: 'grow wide',
        cell: (node) => h(most >= 1000 ? 'span.share.stacked' : 'span.share', {},
          bar(most, [primaries(node), 'primary'], [copies(node) - primaries(node), 'replica']), `${number(primaries(node))} / ${number(copies(node))}`),
      },
      !brief && { title: 'Actions', cell: (node) => nodeActions({ ...node, status: healthOf(node) }, 'small'), style: 'buttons wide' },
    ];
    return table({
      label: 'Nodes', rows: nodes, key: (node) => node.id, columns: columns.filter((column) => column !== false),
      order: brief && nodes.length > 8 ? 'Health' : 'Node', size: brief ? 8 : 100,
      text: (node) => node.name,
    });
  });
}
