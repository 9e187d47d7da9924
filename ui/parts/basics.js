// The small parts that all views are made of.
import { readable, self } from '../lib/access.js';
import { status } from '../lib/cluster.js';
import { h } from '../lib/dom.js';
import { href } from '../lib/route.js';
import { sentence, span, spoken } from '../lib/words.js';

const OLD_MS = 5000;

/** @type {[Tone, string[]][]} */
const TONES = [
  ['good', ['active', 'passing', 'running', 'held', 'added', 'in_sync']],
  ['info', ['joining', 'moving', 'starting', 'releasing']],
  ['warn', ['suspect', 'draining', 'drained', 'warning', 'under_replicated', 'paused', 'waiting', 'reserved', 'leaving',
    'absent', 'restarting', 'retrying', 'deleting', 'removed', 'catching_up']],
  ['bad', ['down', 'critical', 'offline', 'unassigned', 'failed', 'stuck', 'free', 'evicted', 'stalled', 'no_response']],
];

/** @param {string} state @returns {Tone} */
export const toneOf = (state) => TONES.find(([, states]) => states.includes(state))?.[0] ?? 'calm';

/** For sorting: what needs attention comes first. @param {string} state */
export const urgency = (state) => ['bad', 'warn', 'info', 'calm', 'good'].indexOf(toneOf(state));

/** @param {string} state @param {Tone} [tone] */
export const badge = (state, tone = toneOf(state)) => h('span.badge', { class: tone }, spoken(state));

/** @param {Child[]} text */
export const faint = (...text) => h('span.faint', {}, text);

/** @param {Child} text */
export const code = (text) => h('code', {}, text);

/** @param {string[]} words @param {number} [most] */
export const tags = (words, most = 6) => [words.slice(0, most).map((word) => h('span.tag', {}, word)), words.length > most && faint(`+${words.length - most}`)];

/** @param {string[]} path @param {Child} [text] @param {Params} [params] */
export const link = (path, text = path.at(-1), params = {}) => h('a', { href: href(path, params) }, text);

/** @param {string} id */
export const nodeLink = (id) => (!id ? faint('none') : readable('nodes').length ? link(['nodes', id]) : id);

/** @param {Child[]} items @param {string} [between] @returns {Child[]} */
export const joined = (items, between = ', ') => items.map((item, i) => [i > 0 && between, item]);

/** @param {string[]} ids */
export const nodeLinks = (ids) => (ids.length ? joined(ids.map(nodeLink)) : faint('none'));

/** @param {string} text @param {() => void} onclick @param {{ style?: string, about?: string }} [options] `about` tells equal buttons apart */
export const button = (text, onclick, { style, about } = {}) =>
  h('button', { type: 'button', class: style, onclick, 'aria-label': about && `${text} ${about}` }, text);

/** By the node's clock, which the browser's may not agree with. @param {string} time */
export function age(time) {
  const { data, at } = status();
  return Date.now() + (data ? Date.parse(data.time) - at : 0) - Date.parse(time);
}

/** @param {string} time RFC 3339 */
export const ago = (time) => h('time', { datetime: new Date(time).toISOString(), title: new Date(time).toLocaleString() }, `${span(age(time))} ago`);

/** @param {Child} title @param {{ above?: Child[], beside?: Child, below?: Child }} [more] @param {Child[]} actions */
export function heading(title, { above, beside, below } = {}, ...actions) {
  return h('div.heading', {},
    h('div', {},
      above && h('nav.crumbs', { 'aria-label': 'Breadcrumbs' }, joined(above, ' / '), ' /'),
      h('div.row', {}, h('h1', { tabindex: -1 }, title), beside),
      below && h('p.faint', {}, below)),
    h('div.row', {}, actions));
}

/** @param {Child} title @param {Child} content @param {Child[]} tools */
export const card = (title, content, ...tools) =>
  h('section.card', {}, h('div.card-head', {}, h('h2', {}, title), h('div.row', {}, tools)), content);

/** @param {Child[]} content */
export const padded = (...content) => h('div.padded', {}, content);

/** @param {string} title @param {Child[]} advice */
export const empty = (title, ...advice) => h('div.empty', {}, h('strong', {}, title), advice.length > 0 && h('p', {}, advice));

/** @param {Tone} tone @param {Child[]} text */
export const note = (tone, ...text) => h('div.note', { class: tone }, text);

/** @param {Record<string, Child>} entries those without a value are left out */
export const facts = (entries) =>
  h('dl.facts', {}, Object.entries(entries).map(([name, value]) => (value || value === 0) && h('div', {}, h('dt', {}, name), h('dd', {}, value))));

/** A bar beside numbers that say the same. @param {number} whole @param {[number, string][]} parts each with its class */
export const bar = (whole, ...parts) =>
  h('span.bar', { 'aria-hidden': 'true' }, parts.map(([size, style]) => size > 0 && h('i', { class: style, style: { width: `${(100 * size) / whole}%` } })));

/**
 * A resource in each of its states. The banner of the page tells of a node that does not answer.
 * @template T
 * @param {Resource<T>} resource @param {(data: T) => Child} draw @returns {Child}
 */
export function shown({ data, error, at }, draw) {
  if (data === undefined && !error) return h('div.loading', {}, 'Loading…');
  if (data === undefined) return empty(error?.status === 404 ? 'Not found' : 'This cannot be shown now', sentence(error?.message ?? ''));
  const told = error && Date.now() - at > OLD_MS && !self().error;
  return [told && note('warn', `This is ${span(Date.now() - at)} old. ${sentence(error.message)}`), draw(data)];
}
