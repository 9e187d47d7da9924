// Unsaved edits. A text field normalizes line ends and hides a BOM, so a draft keeps both itself.
import { redraw } from './frame.js';

/** By key. They last until a sign-out. @type {Map<string, Draft>} */
export const drafts = new Map();

/** @param {string} key @param {Draft} [draft] */
export function keep(key, draft) {
  if (draft) drafts.set(key, draft);
  else drafts.delete(key);
  redraw();
}

/** @param {string} text */
export function lineEndsOf(text) {
  const [first = '', second] = new Set(text.match(/\r\n?|\n/g));
  return second ? 'mixed' : first.replace('\r', 'CR').replace('\n', 'LF');
}

/** @param {string} text */
export const formatOf = (text) =>
  `${lineEndsOf(text) || 'no'} line ends, ${text.endsWith('\n') ? 'a' : 'no'} final newline${text.startsWith('\ufeff') ? ', a BOM' : ''}`;

/** @param {string} typed @param {string} [bom] */
export function withText(typed, bom = '') {
  const text = typed.replace(/^\ufeff+/, '');
  return { bom: typed.slice(0, typed.length - text.length) || bom, text: text.replaceAll('\r\n', '\n') };
}

/** @param {Value} base @returns {Draft} */
export const draftOf = (base) => ({ ...withText(base.text ?? ''), ends: lineEndsOf(base.text ?? '') || 'LF', ttl: base.ttl, pasted: [], base });

/** @param {Draft} draft */
export const contentOf = ({ bom, text, ends }) => bom + (ends === 'CRLF' ? text.replaceAll('\n', '\r\n') : text);

/** A paste decides the line ends, unless the user or the remaining lines have. @param {Draft} draft @param {string} text @param {string} rest */
export function afterPaste(draft, text, rest) {
  const kind = lineEndsOf(text);
  const alone = !rest.includes('\n');
  const decides = !draft.chosen && kind.endsWith('LF') && (alone || (kind === 'CRLF' && !draft.base.version));
  return { ...draft, ends: decides ? kind : draft.ends, pasted: [...new Set([...(alone ? [] : draft.pasted), kind])] };
}

/** Locking a key changes only its version, which is no conflict. @param {Draft} draft @param {Value} now */
export function rebased(draft, now) {
  const { base, ttl } = draft;
  return now.version && now.text !== undefined && now.text === base.text ? { ...draft, base: now, ttl: ttl === base.ttl ? now.ttl : ttl } : draft;
}
