// One value. Each change names the version that the operator has seen, so it never overwrites another one unseen.
import { may } from '../lib/access.js';
import { call, path } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { afterPaste, contentOf, draftOf, drafts, formatOf, keep, rebased, withText } from '../lib/drafts.js';
import { go, href, queryOf } from '../lib/route.js';
import { keySpace, value } from '../lib/values.js';
import { distinct, size } from '../lib/words.js';
import { badge, button, card, empty, facts, faint, heading, link, note, padded, shown } from '../parts/basics.js';
import { ask } from '../parts/dialog.js';
import { HOLDERS, sessionLink } from './locks.js';

const BYTES_SHOWN = 1024;
const UNLESS = ', unless somebody has written or locked the key meanwhile.';

/** @param {string} key @returns {Child[]} */
export function foldersAbove(key) {
  const names = key.split('/').slice(0, -1);
  const space = keySpace();
  return [
    link(['values'], space ? 'Consul keys' : 'Keys', { space }),
    ...names.map((name, i) => link(['values'], distinct(name) || '(no name)', { prefix: `${names.slice(0, i + 1).join('/')}/`, space })),
  ];
}

/** @param {Draft} draft */
function conversion({ pasted, ends, text }) {
  const others = pasted.filter((kind) => kind && kind !== ends);
  return others.length > 0 && text.includes('\n') && note('warn', `You pasted ${others.join(' and ')} line ends. All are saved as ${ends}.`);
}

/** @param {string} key @param {Draft} draft */
function save(key, draft) {
  const { ttl, base } = draft;
  const text = contentOf(draft);
  const body = new TextEncoder().encode(text);
  const before = base.text && formatOf(base.text);
  ask({
    title: `${base.version ? 'Save' : 'Create'} ${distinct(key)}?`,
    verb: base.version ? 'Save' : 'Create',
    body: () => [
      h('p', {}, base.version ? `Your text of ${size(body.length)} replaces version ${base.version}` : `The key gets your text of ${size(body.length)}`, UNLESS),
      h('p', {}, `It has ${formatOf(text)}.`),
      before && before !== formatOf(text) && note('warn', `The stored value has ${before}.`),
      conversion(draft),
      ttl ? h('p', {}, `The key expires after ${ttl}.`) : base.ttl && h('p', {}, 'The key no longer expires.'),
      base.session && note('warn', 'The key is locked. The lock does not stop this write', ttl && ', and is lost when the key expires', '.'),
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
    title: `Delete ${distinct(key)}?`, verb: 'Delete', danger: true,
    body: () => [
      h('p', {}, `Version ${version} is deleted permanently`, UNLESS),
      session && note('warn', 'Session ', sessionLink(session), ' loses the lock of this key, and others can take it after its lock delay. ', HOLDERS),
    ],
    run: async (once) => {
      await call(path`v1/kv/${key}?cas=${version}`, { method: 'DELETE', key: once });
      keep(key);
      go(href(['values'], { prefix: key.slice(0, key.lastIndexOf('/') + 1) }));
      return `${distinct(key)} is deleted.`;
    },
  });
}

/** @param {Uint8Array} bytes */
function dump(bytes) {
  const hex = [...bytes.subarray(0, BYTES_SHOWN)].map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
  return [faint('This is binary, or has mixed line ends or a lone CR. Edit it with the CLI.'), h('pre', {}, hex, bytes.length > BYTES_SHOWN && ' …')];
}

/** @param {string} key @param {Draft} draft @param {Value} now */
const conflict = (key, draft, now) => h('div.note.warn.stack', {},
  h('strong', { role: 'alert' }, now.version ? 'Somebody has changed this value' : 'This key was deleted or has expired', ' while you were editing.'),
  now.version > 0 && (now.text === undefined ? dump(now.bytes) : [`Version ${now.version} has ${formatOf(now.text)}:`, h('pre', {}, now.text)]),
  h('div.row', {}, button('Keep my text', () => keep(key, { ...draft, base: now })), button('Take theirs', () => keep(key))));

/** @param {string} key @param {Value} now */
function form(key, now) {
  const writes = !keySpace() && may('values', 'write', key);
  if (!now.version && !writes) return empty('Not found', 'This key does not exist.');
  const edited = writes && drafts.has(key);
  const stored = draftOf(now);
  const latest = () => rebased((writes && drafts.get(key)) || stored, now); // a key may have been typed since this frame
  const draft = latest();
  const editable = edited || now.text !== undefined;
  /** An edit that is undone leaves no draft. @param {(field: HTMLInputElement) => Partial<Draft>} change */
  const edit = (change) => (/** @type {FieldEvent} */ { target }) => {
    const next = { ...latest(), ...change(target) };
    keep(key, contentOf(next) === now.text && next.ttl === now.ttl && !next.chosen && !conversion(next) ? undefined : next);
  };
  const paste = (/** @type {FieldEvent} */ { clipboardData, dataTransfer, target: { value: all, selectionStart, selectionEnd } }) => {
    const text = (clipboardData ?? dataTransfer)?.getData('text/plain');
    if (writes && text) keep(key, afterPaste(latest(), text, clipboardData ? all.slice(0, selectionStart) + all.slice(selectionEnd) : all));
  };
  return [
    draft.base.version !== now.version && conflict(key, draft, now),
    card(now.version ? 'Value' : 'New key', padded(
      now.version > 0 && facts({
        Version: now.version, Size: size(now.bytes.length), Format: now.text && formatOf(now.text), TTL: now.ttl, 'Locked by': now.session && sessionLink(now.session),
      }),
      editable ? h('textarea', {
        'aria-label': 'Value', rows: 14, spellcheck: 'false', readonly: !writes, value: draft.text, onpaste: paste, ondrop: paste,
        oninput: edit((field) => withText(field.value, latest().bom)),
      }) : dump(now.bytes),
      conversion(draft),
      writes && h('div.row.apart', {},
        h('div.row', {}, editable && [
          h('select', { 'aria-label': 'Line ends', value: draft.ends, onchange: edit((field) => ({ ends: field.value, chosen: true })) },
            ['LF', 'CRLF'].map((ends) => h('option', { value: ends }, `${ends} line ends`))),
          (draft.bom || stored.bom) && h('label.row', {},
            h('input', { type: 'checkbox', checked: draft.bom !== '', onchange: edit((field) => ({ bom: field.checked ? '\ufeff' : '' })) }), 'BOM'),
          h('label.row', {}, 'TTL', h('input', { size: 7, placeholder: 'none', value: draft.ttl, oninput: edit((field) => ({ ttl: field.value })) })),
          h('button.primary', { type: 'button', disabled: !edited && now.version > 0, onclick: () => save(key, latest()) }, draft.base.version ? 'Save…' : 'Create…'),
          edited && button('Discard', () => keep(key)),
        ]),
        now.version > 0 && button('Delete…', () => remove(key, now)))),
    edited && badge('not saved', 'warn')),
  ];
}

/** @param {string} key */
export const editor = (key) => [
  heading(distinct(key.slice(key.lastIndexOf('/') + 1) || key), { above: foldersAbove(key) }),
  shown(value(key, keySpace()), (now) => form(key, now)),
];

addEventListener('beforeunload', (event) => {
  if (drafts.size) event.preventDefault();
});
