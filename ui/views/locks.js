// Locks, and the sessions that hold them.
import { may } from '../lib/access.js';
import { call, path } from '../lib/api.js';
import { wholeList } from '../lib/cluster.js';
import { h } from '../lib/dom.js';
import { read } from '../lib/store.js';
import { count, distinct, size } from '../lib/words.js';
import { button, card, code, empty, facts, faint, heading, link, nodeLink, note, padded, shown, tags } from '../parts/basics.js';
import { ask } from '../parts/dialog.js';
import { filter, shownList, table } from '../parts/table.js';

export const HOLDERS = ['The holder notices when it next renews its session. Then ', code('clusterkit lock'),
  ' kills its command. A library only reports the loss, and its program must stop the work.'];

/** @param {string} id @param {string} name */
const nameOf = (id, name) => name || id.slice(0, 8);

/** @param {string} id @returns {Resource<Session & { locks: { key: string, index: number }[] }>} */
const sessionWithLocks = (id) => read(path`v1/sessions/${id}?consistency=local`);

/** @param {string} id */
export const sessionLink = (id) => (may('services') ? link(['locks', id], sessionWithLocks(id).data?.name || id) : id);

/** @param {Session} session @param {string} [style] */
function endButton({ id, name, behavior, ttl, lock_delay: delay }, style) {
  const end = () => ask({
    title: `End session ${nameOf(id, name)}?`, verb: 'End session', danger: true,
    ready: () => sessionWithLocks(id).data !== undefined,
    body: () => shown(sessionWithLocks(id), ({ locks: held }) => (held.length ? [
      h('p', {}, `It loses ${count(held.length, 'lock')}. Others can take over ${delay === '0s' ? 'at once, even before the holder notices' : `after ${delay}`}.`,
        behavior === 'delete' && ' These keys are deleted at once:'),
      h('p', {}, tags(held.map((lock) => distinct(lock.key)), 20)),
      note('warn', ttl === '0s' ? 'This session needs no renewal, so its holder may continue without noticing.' : HOLDERS),
    ] : h('p', {}, 'It holds no lock now. A program that waits for one continues with a new session.'))),
    run: (key) => call(path`v1/sessions/${id}`, { method: 'DELETE', key }).then(() => `Session ${nameOf(id, name)} has ended.`),
  });
  return may('services', 'write') && button('End session', end, { style, about: nameOf(id, name) });
}

/** @param {HeldLock} lock @param {Child} text */
const keyLink = ({ key, space }, text) => text && link(['values', key], text, space === 'values' ? {} : { space });

/** @param {HeldLock[]} rows */
const lockTable = (rows) => table({
  label: 'Locks', rows, key: (lock) => `${lock.key} ${lock.space}`, text: (lock) => `${lock.key} ${lock.session}`, size: 20,
  none: empty('No locks are held', code('clusterkit lock KEY -- COMMAND'), ' runs a command on one machine of many.'),
  columns: [
    { title: 'Key', cell: (lock) => keyLink(lock, [distinct(lock.key), lock.space !== 'values' && faint(' (Consul API)')]), sort: (lock) => lock.key },
    { title: 'Held by', cell: (lock) => link(['locks', lock.session], nameOf(lock.session, lock.name)), sort: (lock) => lock.name },
    { title: 'Value', cell: (lock) => keyLink(lock, lock.value ?? (lock.size ? faint(size(lock.size)) : '')) },
    { title: 'Fencing token', cell: (lock) => lock.index, sort: (lock) => lock.index, style: 'number wide' },
  ],
});

/** @param {Session[]} rows */
export const sessionTable = (rows) => table({
  label: 'Sessions', rows, key: (session) => session.id, text: (session) => session.id,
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
      card('Its locks', session.locks.length
        ? shownList(wholeList('locks'), (/** @type {HeldLock[]} */ rows) => lockTable(rows.filter((lock) => lock.session === id))) : empty('It holds no lock')),
    ]),
  ];
}

/** @type {View} */
export const locks = { title: 'Locks', icon: 'locks', area: 'services', events: () => ['session_change'], draw: (id) => (id ? one(id) : list()) };
