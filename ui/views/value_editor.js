// One value. Each change names the version that the operator has seen, so it never overwrites another one unseen.
import { may, self } from '../lib/access.js';
import { call, path } from '../lib/api.js';
import { h, typed } from '../lib/dom.js';
import { redraw } from '../lib/frame.js';
import { go, href, queryOf } from '../lib/route.js';
import { keySpace, value } from '../lib/values.js';
import { size } from '../lib/words.js';
import { badge, button, card, empty, facts, faint, heading, link, note, padded, shown } from '../parts/basics.js';
import { ask } from '../parts/dialog.js';

/** @typedef {{ text: string, ttl: string, base: Value }} Draft */

const BYTES_SHOWN = 1024;

/** @type {Map<string, Draft>} they outlast a visit to another view */
const drafts = new Map();

/** @param {string} key */
const draftName = (key) => `${self().data?.by}\n${key}`;

/** @param {string} key @param {Draft} [draft] */
function keep(key, draft) {
  if (draft) drafts.set(draftName(key), draft);
  else drafts.delete(draftName(key));
  redraw();
}

/** @param {string} key @returns {Child[]} */
export function foldersAbove(key) {
  const names = key.split('/').slice(0, -1);
  const space = keySpace();
  return [
    link(['values'], space ? 'Consul keys' : 'Keys', { space }),
    ...names.map((name, i) => link(['values'], name || '(no name)', { prefix: `${names.slice(0, i + 1).join('/')}/`, space })),
  ];
}

/** @param {string} key @param {Draft} draft */
function save(key, { text, ttl, base }) {
  const body = new TextEncoder().encode(base.text?.includes('\r') ? text.replace(/\r?\n/g, '\r\n') : text);
  ask({
    title: `${base.version ? 'Save' : 'Create'} ${key}?`,
    verb: base.version ? 'Save' : 'Create',
    body: () => [
      h('p', {}, base.version
        ? `Your text of ${size(body.length)} replaces version ${base.version}, unless somebody has changed the value meanwhile.`
        : `The key gets your text of ${size(body.length)}, unless somebody has given it a value meanwhile.`),
      ttl ? h('p', {}, `The key expires after ${ttl}.`) : base.ttl && h('p', {}, 'The key no longer expires.'),
      base.session && note('warn', 'A session holds the lock of this key. The lock does not stop this write.'),
    ],
    run: async (once) => {
      const saved = await call(path`v1/kv/${key}` + queryOf({ cas: base.version, ttl }), { method: 'PUT', body, key: once });
      keep(key);
      return `Saved as version ${saved.version}.`;
    },
  });
}

/** @param {string} key @param {Value} seen */
function remove(key, { version, session }) {
  ask({
    title: `Delete ${key}?`, verb: 'Delete', danger: true,
    body: () => [
      h('p', {}, `Version ${version} is deleted permanently, unless somebody has changed the value meanwhile.`),
      session && note('warn', `Session ${session} loses the lock of this key, and another one can take it. Its program is not stopped.`),
    ],
    run: async (once) => {
      await call(path`v1/kv/${key}?cas=${version}`, { method: 'DELETE', key: once });
      keep(key);
      go(href(['values'], { prefix: key.slice(0, key.lastIndexOf('/') + 1) }));
      return `${key} is deleted.`;
    },
  });
}

/** @param {Uint8Array} bytes */
function dump(bytes) {
  const hex = [...bytes.subarray(0, BYTES_SHOWN)].map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
  return [faint('A text field would change these bytes, so they are not edited here.'), h('pre', {}, hex, bytes.length > BYTES_SHOWN && ' …')];
}

/** @param {string} key @param {Draft} draft @param {Value} now */
const conflict = (key, draft, now) => h('div.note.warn.stack', {},
  h('strong', { role: 'alert' }, `Somebody has ${now.version ? 'changed' : 'deleted'} this value while you were editing.`),
  now.version > 0 && [`Version ${now.version} has:`, now.text === undefined ? dump(now.bytes) : h('pre', {}, now.text)],
  h('div.row', {}, button('Keep my text', () => keep(key, { ...draft, base: now })), button('Take theirs', () => keep(key))));

/** @param {string} key @param {Value} now */
function form(key, now) {
  const writes = !keySpace() && may('values', 'write', key);
  if (!now.version && !writes) return empty('Not found', 'This key does not exist.');
  const edited = keySpace() ? undefined : drafts.get(draftName(key));
  const draft = edited ?? { text: now.text ?? '', ttl: now.ttl, base: now };
  const editable = edited !== undefined || now.text !== undefined;
  const latest = () => drafts.get(draftName(key)) ?? draft; // a key may have been typed since this frame
  /** @param {'text' | 'ttl'} field */
  const edit = (field) => (/** @type {Event} */ event) => keep(key, { ...latest(), [field]: typed(event) });
  return [
    draft.base.version !== now.version && conflict(key, draft, now),
    card(now.version ? 'Value' : 'New key', padded(
      now.version > 0 && facts({
        Version: now.version, Size: size(now.bytes.length), TTL: now.ttl, 'Locked by': now.session && link(['locks', now.session]),
      }),
      editable ? h('textarea', { 'aria-label': 'Value', rows: 14, spellcheck: 'false', readonly: !writes, value: draft.text, oninput: edit('text') }) : dump(now.bytes),
      writes && h('div.row.apart', {},
        h('div.row', {}, editable && [
          h('label.row', {}, 'TTL', h('input', { size: 7, placeholder: 'none', value: draft.ttl, oninput: edit('ttl') })),
          h('button.primary', { type: 'button', disabled: !edited && now.version > 0, onclick: () => save(key, latest()) }, draft.base.version ? 'Save…' : 'Create…'),
          edited && button('Discard', () => keep(key)),
        ]),
        now.version > 0 && button('Delete…', () => remove(key, now)))),
    edited && badge('not saved', 'warn')),
  ];
}

/** @param {string} key */
export const editor = (key) => [
  heading(key.slice(key.lastIndexOf('/') + 1) || key, { above: foldersAbove(key) }),
  shown(value(key, keySpace()), (now) => form(key, now)),
];

addEventListener('beforeunload', (event) => {
  if (drafts.size) event.preventDefault();
});
