// Plugins and hook sinks. Sinks belong to a node, so the names of the others lead to the web UI of their node.
import { may } from '../lib/access.js';
import { path, post } from '../lib/api.js';
import { check, members, pageAt, status } from '../lib/cluster.js';
import { h } from '../lib/dom.js';
import { href } from '../lib/route.js';
import { read } from '../lib/store.js';
import { count, number } from '../lib/words.js';
import { badge, button, card, code, empty, facts, faint, heading, link, nodeLink, note, padded, shown, urgency } from '../parts/basics.js';
import { deadLetters } from '../parts/dead_letters.js';
import { ask } from '../parts/dialog.js';
import { table } from '../parts/table.js';

const CONTROLS = {
  pause: ['Pause', 'No new delivery starts, even after a restart. Events wait in the backlog on disk, up to its size limit.', 'is paused'],
  resume: ['Resume', 'The sink continues with the events that have waited.', 'is resumed'],
  skip: ['Unblock', 'The event at which the sink has crashed the node becomes a dead letter, and the sink continues.', 'is resumed'],
};

const here = () => status().data?.node.id ?? 'this node';

/** A sink in standby does not know whether the leader's is paused. @param {Sink} sink @param {string} [style] */
function controls({ name, state, scope, crashed_at: crashed }, style) {
  /** @param {keyof typeof CONTROLS} action */
  const control = (action) => {
    const [verb, effect, done] = CONTROLS[action];
    return button(verb, () => ask({
      title: `${verb} sink ${name}?`, verb,
      body: () => h('p', {}, `${effect} This applies ${scope === 'leader' ? 'to the whole cluster' : `on ${here()} only`}.`),
      run: (key) => post(path`v1/sinks/${name}/${action}`, key).then(() => `Sink ${name} ${done}.`),
    }), { style, about: name });
  };
  return may('admin', 'write') && [
    crashed !== undefined && control('skip'),
    ['running', 'stuck', 'restarting', 'standby'].includes(state) && control('pause'),
    ['paused', 'standby'].includes(state) && control('resume'),
  ];
}

/** @param {CheckedSink} sink */
const stateBadge = ({ state, retrying, failing }) => (retrying ? badge('retrying') : failing ? badge('failing', 'bad') : badge(state));

/** @param {CheckedSink} sink */
const keptNote = ({ kept }) => (kept ? h('p', {}, `Its server keeps ${count(kept, 'partition')} that nobody has copied from it.`) : null);

/** @param {CheckedSink} sink */
const stateCell = (sink) => [stateBadge(sink), sink.last_error && h('p.trouble', {}, sink.last_error), keptNote(sink)];

/** @param {{ state: string, lag: number }} sink */
const lagCell = (sink) => (sink.state === 'standby' ? faint('–') : number(sink.lag));

/** @param {CheckedSink} sink */
const lettersCell = ({ name, dead_letters_stored: stored }) => (stored ? link(['sinks', name], number(stored)) : stored ?? faint('–'));

/** @param {{ sinks: Sink[] }} found */
const ownSinks = ({ sinks: rows }) => table({
  label: 'Sinks', rows, key: (sink) => sink.name,
  none: empty('This node has no sinks', 'A section ', code('[sink.NAME]'), ' of its configuration sends each event to a script, a file or a webhook.'),
  columns: [
    { title: 'Sink', cell: (sink) => link(['sinks', sink.name]) },
    { title: 'Plugin', cell: (sink) => faint(sink.plugin), style: 'wide' },
    { title: 'State', cell: stateCell, style: 'grow' },
    { title: 'Lag', cell: lagCell, style: 'number wide' },
    { title: 'Delivered', cell: (sink) => number(sink.delivered_total), style: 'number wide' },
    { title: 'Dead letters', cell: lettersCell, style: 'number' },
    { title: 'Actions', cell: (sink) => controls(sink, 'small'), style: 'buttons' },
  ],
});

/** @param {{ missing?: MissingSink[] }} found */
const missingSinks = ({ missing = [] }) => missing.map(({ name, lag }) => note('warn',
  code(`[sink.${name}]`), ` is missing from the configuration, and is ${count(lag, 'event')} behind. The node keeps its events for up to seven days.`,
  ' Put the section back and reload, or give them up with ', code(`clusterkit sink retire ${name}`), '.'));

/** @param {Check} checked */
function otherSinks({ nodes }) {
  const rows = nodes.filter((node) => node.id !== here()).flatMap((node) => node.sinks.map((sink) => ({ ...sink, node: node.id })));
  const all = members().data?.nodes;
  const atItsNode = (/** @type {(typeof rows)[0]} */ { node, name }) => {
    const member = all?.find(({ id }) => id === node);
    return member ? h('a', { href: pageAt(member, href(['sinks', name])), title: `In the web UI of ${node}` }, name) : name;
  };
  const unknown = nodes.filter((node) => !node.sinks_known).map((node) => node.id);
  const known = table({
    label: 'Sinks of other nodes', rows, key: (sink) => `${sink.node} ${sink.name}`, order: 'State', size: 20, none: !unknown.length && empty('No other node has a sink'),
    columns: [
      { title: 'Sink', cell: atItsNode, sort: (sink) => sink.name },
      { title: 'Node', cell: (sink) => nodeLink(sink.node), sort: (sink) => sink.node },
      { title: 'State', cell: stateCell, sort: (sink) => urgency(sink.failing ? 'failed' : sink.retrying ? 'retrying' : sink.state) - (sink.last_error ? 0.5 : 0), style: 'grow' },
      { title: 'Lag', cell: lagCell, sort: (sink) => sink.lag, style: 'number wide' },
      { title: 'Dead letters', cell: lettersCell, sort: (sink) => sink.dead_letters_stored ?? 0, style: 'number' },
    ],
  });
  return [known, unknown.length > 0 && padded(faint(`The sinks of ${unknown.join(', ')} are not known.`))];
}

/** @param {{ plugins: LoadedPlugin[] }} found */
const pluginTable = ({ plugins: rows }) => table({
  label: 'Plugins', rows, key: (plugin) => `${plugin.kind} ${plugin.id} ${plugin.instance}`, scope: 'plugins-',
  columns: [
    { title: 'Plugin', cell: (plugin) => plugin.id },
    { title: 'Kind', cell: (plugin) => faint(plugin.kind, ' ', plugin.instance) },
    { title: 'State', cell: (plugin) => badge(plugin.state) },
    { title: 'Version', cell: (plugin) => plugin.version, style: 'wide' },
    { title: 'File', cell: (plugin) => code(plugin.file), style: 'grow wide' },
  ],
});

const list = () => [
  heading('Sinks and plugins', {
    below: 'A sink delivers events to a script, a file or a webhook. Lag counts all events after its cursor, including those that its filter will skip.'
      + ' For a copy hook, it counts the pending calls.',
  }),
  missingSinks(read('v1/sinks').data ?? {}),
  card(`Sinks of ${here()}`, shown(read('v1/sinks'), ownSinks)),
  may('nodes') && card('Sinks of other nodes', shown(check(), otherSinks)),
  card(`Plugins of ${here()}`, shown(read('v1/plugins'), pluginTable)),
];

/** @param {string} name */
function one(name) {
  /** @type {Resource<Sink>} */
  const found = read(path`v1/sinks/${name}`);
  return [
    heading(name, { above: [link(['sinks'], 'Sinks')], beside: found.data && stateBadge(found.data) }, found.data && controls(found.data)),
    found.error?.status !== 404 && shown(found, (sink) => [
      sink.last_error && note('warn', h('div.tall', { tabindex: 0 }, h('strong', {}, 'Last error: '), sink.last_error)),
      h('div.card', {}, padded(facts({
        Plugin: sink.plugin, Runs: sink.scope === 'leader' ? 'on the leader' : `on ${here()}`, Isolation: sink.isolation, Lag: lagCell(sink),
        'Since its start': `${number(sink.delivered_total)} delivered, ${number(sink.retries_total)} retried, ${number(sink.dead_letters_total)} given up`,
        'Last exit': sink.last_exit, 'Kept partitions': sink.kept ? number(sink.kept) : null,
      }))),
    ]),
    !found.data?.copies && deadLetters(name),
  ];
}

/** @type {View} */
export const sinks = { title: 'Sinks', icon: 'sinks', area: 'admin', events: () => ['admin_action'], draw: (name) => (name ? one(name) : list()) };
