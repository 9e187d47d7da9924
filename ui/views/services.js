// Services, their instances, and what the checks of each say.
import { path } from '../lib/api.js';
import { serviceList } from '../lib/cluster.js';
import { h } from '../lib/dom.js';
import { NODE_EVENTS } from '../lib/event_log.js';
import { param, queryOf } from '../lib/route.js';
import { read } from '../lib/store.js';
import { count, number } from '../lib/words.js';
import { badge, bar, card, code, empty, facts, faint, heading, link, nodeLink, note, padded, shown, tags, toneOf, urgency } from '../parts/basics.js';
import { filter, table } from '../parts/table.js';

const STATES = /** @type {const} */ (['passing', 'warning', 'critical']);
const LARGE_EVERY_MS = 10000; // events tell each change of status; this is for the text of a problem

/** @param {Service} service */
const health = (service) => STATES.map((state) => service[state] > 0 && badge(`${number(service[state])} ${state}`, toneOf(state)));

/** @param {Instance} instance */
export const addressOf = ({ address, port }) => (!port ? address : address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`);

/** @param {Instance} instance */
const checksOf = ({ checks }) => (checks.length ? `${checks.filter((check) => check.status === 'passing').length} of ${checks.length} pass` : faint('none'));

function list() {
  const found = serviceList();
  const all = found.data?.services;
  const below = all && `${count(all.length, 'service')} with ${count(all.reduce((sum, service) => sum + service.instances, 0), 'instance')}.`;
  return [
    heading('Services', { below }, filter('Filter by name or tag')),
    h('div.card', {}, shown(found, ({ services: rows }) => table({
      label: 'Services', rows, key: (service) => service.service, order: 'Health',
      text: (service) => [service.service, ...service.tags, ...STATES.filter((state) => service[state])].join(' '),
      none: empty('No services', 'A program registers with ', code('PUT /v1/services/NAME/ID'), ', or by a section of a node\'s configuration.'),
      columns: [
        { title: 'Service', cell: (service) => link(['services', service.service]), sort: (service) => service.service },
        { title: 'Health', cell: health, sort: (service) => -(service.critical + service.warning / 2) / service.instances },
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
  const summary = serviceList().data?.services.find((service) => service.service === name);
  return [
    heading(name, { above: [link(['services'], 'Services')], beside: summary && health(summary) }, filter('Filter instances')),
    h('div.card', {}, shown(read(path`v1/services/${name}`, { every: LARGE_EVERY_MS }), (/** @type {{ instances: Instance[] }} */ { instances: rows }) => table({
      label: 'Instances', rows, key: (row) => `${row.id} ${row.node}`, order: 'Health', none: empty('This service has no instances'),
      text: (row) => `${row.id} ${row.node} ${row.status} ${addressOf(row)} ${row.tags.join(' ')}`,
      columns: [
        { title: 'Instance', cell: (row) => link(['services', name, row.id], row.id, { node: row.node }), sort: (row) => row.id },
        { title: 'Health', cell: (row) => [badge(row.status), row.problem && h('p.trouble', {}, row.problem)], sort: (row) => urgency(row.status) },
        { title: 'Checks', cell: checksOf, style: 'wide' },
        { title: 'Node', cell: (row) => nodeLink(row.node), sort: (row) => row.node },
        { title: 'Address', cell: (row) => code(addressOf(row)), style: 'wide' },
        { title: 'Tags', cell: (row) => tags(row.tags), style: 'grow wide' },
      ],
    }))),
  ];
}

/** @param {ServiceCheck} check */
const checkCard = (check) => card([check.name || check.id, ' ', badge(check.status)], padded(
  facts({ Kind: check.kind, Target: check.target && code(check.target), Interval: check.interval, TTL: check.ttl, Notes: check.notes }),
  check.output ? h('pre', {}, check.output) : faint('The check has no output.')));

/** @param {string} name @param {string} id */
function instance(name, id) {
  /** @type {Resource<{ instances: Instance[] }>} */
  const found = read(path`v1/services/${name}` + queryOf({ node: param('node') }));
  const row = found.data?.instances.find((other) => other.id === id);
  return [
    heading(id, { above: [link(['services'], 'Services'), link(['services', name])], beside: row && badge(row.status) }),
    shown(found, () => (row ? [
      row.problem && note(toneOf(row.status), row.problem),
      h('div.card', {}, padded(facts({
        Node: nodeLink(row.node), Address: code(addressOf(row)), Tags: row.tags.length > 0 && tags(row.tags, Infinity),
        Meta: Object.keys(row.meta).length > 0 && tags(Object.entries(row.meta).map((entry) => entry.join(' = ')), Infinity),
      }))),
      row.checks.length ? row.checks.map(checkCard) : empty('No checks', 'The instance passes while its node is up.'),
    ] : empty('Not found', 'This instance is not registered.'))),
  ];
}

/** @type {View} */
export const services = {
  title: 'Services', icon: 'services', area: 'services', public: true, events: () => ['service_change', ...NODE_EVENTS],
  draw: (name, id) => (id ? instance(name, id) : name ? one(name) : list()),
};
