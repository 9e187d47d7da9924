// Locks, and the sessions that hold them.
import { may } from '../lib/access.js';
import { call, path } from '../lib/api.js';
import { wholeList } from '../lib/cluster.js';
import { h } from '../lib/dom.js';
import { read } from '../lib/store.js';
import { count } from '../lib/words.js';
import { button, card, code, empty, facts, faint, heading, link, nodeLink, note, padded, shown, tags } from '../parts/basics.js';
import { ask } from '../parts/dialog.js';
import { filter, shownList, table } from '../parts/table.js';

/** @param {string} id @param {string} name */
const nameOf = (id, name) => name || id.slice(0, 8);

/** @param {string} id @returns {Resource<Session & { locks: { key: string, index: number }[] }>} */
const sessionWithLocks = (id) => read(path`v1/sessions/${id}?consistency=local`);

/** @param {Session} session @param {string} [style] */
function endButton({ id, name, behavior, lock_delay: delay }, style) {
  const end = () => ask({
    title: `End session ${nameOf(id, name)}?`, verb: 'End session', danger: true,
    ready: () => sessionWithLocks(id).data !== undefined,
    body: () => shown(sessionWithLocks(id), ({ locks: held }) => (held.length ? [
      h('p', {}, `It loses ${count(held.length, 'lock')}${behavior === 'delete' ? ', and its keys are deleted' : ''}. `,
        `Others can take over ${delay === '0s' ? 'at once' : `after ${delay}`}.`),
      h('p', {}, tags(held.map((lock) => lock.key), 20)),
      note('warn', 'Its program is not stopped. It learns of the end when it next renews the session.'),
    ] : h('p', {}, 'It holds no lock. Its program has to begin a new session.'))),
    run: (key) => call(path`v1/sessions/${id}`, { method: 'DELETE', key }).then(() => `Session ${nameOf(id, name)} has ended.`),
  });
  return may('services', 'write') && button('End session', end, { style, about: nameOf(id, name) });
}

/** @param {HeldLock} lock */
const keyLink = ({ key, space }) => (space === 'values' ? link(['values', key]) : link(['values', key], [key, faint(' (Consul API)')], { space }));

/** @param {HeldLock[]} rows */
const lockTable = (rows) => table({
  label: 'Locks', rows, key: (lock) => `${lock.key} ${lock.space}`, text: (lock) => `${lock.key} ${lock.name} ${lock.session}`, size: 20,
  none: empty('No locks are held', code('clusterkit lock KEY -- COMMAND'), ' runs a command on one machine of many.'),
  columns: [
    { title: 'Key', cell: (lock) => keyLink(lock), sort: (lock) => lock.key, style: 'shrinks' },
    { title: 'Held by', cell: (lock) => link(['locks', lock.session], nameOf(lock.session, lock.name)), sort: (lock) => lock.name, style: 'shrinks' },
    { title: 'Fencing token', cell: (lock) => lock.index, sort: (lock) => lock.index, style: 'number wide' },
  ],
});

/** @param {Session[]} rows */
export const sessionTable = (rows) => table({
  label: 'Sessions', rows, key: (session) => session.id, text: (session) => `${session.name} ${session.id} ${session.node}`,
  order: 'Session', scope: 'sessions-', size: 20, none: empty('No sessions'),
  columns: [
    { title: 'Session', cell: (session) => link(['locks', session.id], nameOf(session.id, session.name)), sort: (session) => session.name, style: 'shrinks' },
    { title: 'Id', cell: (session) => code(session.id), style: 'wide' },
    { title: 'Node', cell: (session) => nodeLink(session.node), style: 'wide' },
    { title: 'TTL', cell: (session) => session.ttl, style: 'number' },
    { title: 'Lock delay', cell: (session) => session.lock_delay, style: 'number wide' },
    { title: 'Actions', cell: (session) => endButton(session, 'small'), style: 'buttons' },
  ],
});

const list = () => [
  heading('Locks', { below: 'A session holds its locks while its program renews it.' }, filter('Filter locks and sessions')),
  card('Held locks', shownList(wholeList('locks'), lockTable)),
  card('Sessions', shownList(wholeList('sessions'), sessionTable)),
];

/** @param {string} id */
function one(id) {
  const found = sessionWithLocks(id);
  return [
    heading(nameOf(id, found.data?.name ?? ''), { above: [link(['locks'], 'Locks')] }, found.data && endButton(found.data)),
    shown(found, (session) => [
      h('div.card', {}, padded(facts({
        Id: code(id), TTL: session.ttl, 'Lock delay': session.lock_delay, Node: session.node && nodeLink(session.node),
        'On expiry': session.behavior === 'delete' ? 'its keys are deleted' : 'its locks are released', Checks: session.checks.length > 0 && tags(session.checks),
      }))),
      card('Its locks', table({
        label: 'Locks', rows: session.locks, key: (lock) => `${lock.index} ${lock.key}`, none: empty('It holds no lock'),
        columns: [{ title: 'Key', cell: (lock) => lock.key, style: 'grow' }, { title: 'Fencing token', cell: (lock) => lock.index, style: 'number' }],
      })),
    ]),
  ];
}

/** @type {View} */
export const locks = { title: 'Locks', icon: 'locks', area: 'services', events: () => ['session_change'], draw: (id) => (id ? one(id) : list()) };
