// Services, their instances, and what the checks of each say.
import { path } from '../lib/api.js';
import { healthOf, isSilent, members, serviceList } from '../lib/cluster.js';
import { h } from '../lib/dom.js';
import { NODE_EVENTS } from '../lib/event_log.js';
import { param, queryOf } from '../lib/route.js';
import { read } from '../lib/store.js';
import { count, number } from '../lib/words.js';
import { badge, bar, card, code, empty, facts, faint, heading, link, nodeLink, note, padded, shown, tags, toneOf, urgency } from '../parts/basics.js';
import { filter, table } from '../parts/table.js';

const STATES = /** @type {const} */ (['passing', 'warning', 'critical', 'unknown']);
const LARGE_EVERY_MS = 10000; // A change of status has an event, but a new output has none.
const MAX_SILENT_NODES = 10;

/** The nodes that report no results. The API shows their last ones until a leader marks them as down. */
const silentNodes = () => (members().data?.nodes ?? [])
  .filter((node) => node.status !== 'down' && (isSilent(node) || ['suspect', 'unknown'].includes(healthOf(node)))).map((node) => node.id);

/** Counts the passing instances of silent nodes as unknown. Until their number is known, all passing ones are. @param {Service[]} all */
function summaries(all) {
  const silent = silentNodes();
  /** @type {(Service[] | undefined)[]} */
  const lists = silent.length > MAX_SILENT_NODES ? [undefined] : silent.map((node) => read(`v1/services${queryOf({ node })}`).data?.services);
  const counts = lists.map((rows) => rows && new Map(rows.map((row) => [row.service, row.passing])));
  return all.map((service) => {
    const unknown = Math.min(service.passing, counts.reduce((sum, ofNode) => sum + (ofNode ? ofNode.get(service.service) ?? 0 : Infinity), 0));
    return { ...service, passing: service.passing - unknown, unknown };
  });
}

/** `outdated`: the results of the checks are the last ones of a node that is silent or down. @param {Instance[]} instances */
export function withNodeHealth(instances) {
  const silent = new Set(silentNodes());
  return instances.map((row) => ({
    ...row, outdated: silent.has(row.node) || /^its node (is down|has left)$/.test(row.problem),
    ...(silent.has(row.node) && row.status === 'passing' && { status: 'unknown', problem: 'its node does not respond' }),
  }));
}

/** @param {Service & { unknown: number }} service */
const health = (service) => STATES.map((state) => service[state] > 0 && badge(`${number(service[state])} ${state}`, toneOf(state)));

/** @param {Instance} instance */
export const addressOf = ({ address, port }) => (!port ? address : address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`);

/** @param {Instance & { outdated: boolean }} instance */
const checksOf = ({ checks, outdated }) => (!checks.length ? faint('none') : outdated ? faint('unknown')
  : `${checks.filter((check) => check.status === 'passing').length} of ${checks.length} pass`);

/** @param {string} name */
const clamped = (name) => h('span.clamped', { title: name }, name);

function list() {
  const found = serviceList();
  const all = found.data?.services;
  const below = all && `${count(all.length, 'service')} with ${count(all.reduce((sum, service) => sum + service.instances, 0), 'instance')}.`;
  return [
    heading('Services', { below }, filter('Filter by name or tag')),
    h('div.card', {}, shown(found, ({ services: rows }) => table({
      label: 'Services', rows: summaries(rows), key: (service) => service.service, order: 'Health',
      text: (service) => [service.service, ...service.tags, ...STATES.filter((state) => service[state])].join(' '),
      none: empty('No services', 'A program registers with ', code('PUT /v1/services/NAME/ID'), ', or by a section of a node\'s configuration.'),
      columns: [
        { title: 'Service', cell: (service) => link(['services', service.service], clamped(service.service)), sort: (service) => service.service },
        { title: 'Health', cell: health, sort: (service) => -(service.critical + (service.warning + service.unknown) / 2) / service.instances },
        {
          title: 'Instances', sort: (service) => service.instances, style: 'wide',
          cell: (service) => h('span.share', {},
            bar(service.instances, [service.passing, 'good'], [service.warning, 'warn'], [service.critical, 'bad']), number(service.instances)),
        },
        { title: 'Tags', cell: (service) => tags(service.tags), style: 'grow wide' },
      ],
    }))),
  ];
}

/** @param {string} name */
function one(name) {
  const [summary] = summaries(serviceList().data?.services.filter((service) => service.service === name) ?? []);
  return [
    heading(name, { above: [link(['services'], 'Services')], beside: summary && health(summary) }, filter('Filter instances')),
    h('div.card', {}, shown(read(path`v1/services/${name}`, { every: LARGE_EVERY_MS }), (/** @type {{ instances: Instance[] }} */ { instances: rows }) => table({
      label: 'Instances', rows: withNodeHealth(rows), key: (row) => `${row.id} ${row.node}`, order: 'Health', none: empty('This service has no instances'),
      text: (row) => `${row.id} ${row.node} ${row.status} ${row.problem} ${addressOf(row)} ${row.tags.join(' ')}`,
      columns: [
        { title: 'Instance', cell: (row) => link(['services', name, row.id], clamped(row.id), { node: row.node }), sort: (row) => row.id },
        { title: 'Health', cell: (row) => [badge(row.status), row.problem && h('p.trouble.clamped', {}, row.problem)], sort: (row) => urgency(row.status) },
        { title: 'Checks', cell: checksOf, style: 'wide' },
        { title: 'Node', cell: (row) => nodeLink(row.node), sort: (row) => row.node },
        { title: 'Address', cell: (row) => h('code.cut', {}, addressOf(row)), style: 'wide' },
        { title: 'Tags', cell: (row) => tags(row.tags), style: 'grow wide' },
      ],
    }))),
  ];
}

/** A long text scrolls, also with the keyboard. @param {string} element @param {string} label @param {Child} text */
const scrolling = (element, label, text) => h(`${element}.bounded`, { tabindex: 0, role: 'group', 'aria-label': label }, text);

/** @param {ServiceCheck} check @param {boolean} outdated */
const checkCard = (check, outdated) => card([check.name || check.id, ' ', outdated ? badge(`last result: ${check.status}`, 'calm') : badge(check.status)], padded(
  facts({ Kind: check.kind, Target: check.target && code(check.target), Interval: check.interval, TTL: check.ttl, Notes: check.notes && scrolling('div', 'Notes', check.notes) }),
  check.output ? scrolling('pre', 'Output', check.output) : faint('The check has no output.')));

/** @param {string} name @param {string} id */
function instance(name, id) {
  /** @type {Resource<{ instances: Instance[] }>} */
  const found = read(path`v1/services/${name}` + queryOf({ node: param('node') }));
  const [row] = withNodeHealth(found.data?.instances.filter((other) => other.id === id) ?? []);
  return [
    heading(id, { above: [link(['services'], 'Services'), link(['services', name])], beside: row && badge(row.status) }),
    shown(found, () => (row ? [
      row.problem && note(toneOf(row.status), scrolling('div', 'Problem', row.problem)),
      h('div.card', {}, padded(facts({
        Node: nodeLink(row.node), Address: code(addressOf(row)), Tags: row.tags.length > 0 && scrolling('div', 'Tags', tags(row.tags, Infinity)),
        Meta: Object.keys(row.meta).length > 0 && scrolling('div', 'Meta', tags(Object.entries(row.meta).map((entry) => entry.join(' = ')), Infinity)),
      }))),
      row.checks.length ? row.checks.map((check) => checkCard(check, row.outdated)) : empty('No checks', 'The instance passes while its node is up.'),
    ] : empty('Not found', 'This instance is not registered.'))),
  ];
}

/** @type {View} */
export const services = {
  title: 'Services', icon: 'services', area: 'services', public: true, events: () => ['service_change', ...NODE_EVENTS],
  draw: (name, id) => (id ? instance(name, id) : name ? one(name) : list()),
};
