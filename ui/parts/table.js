// Tables that draw one page of their rows. Filter, order and page are parameters of the URL.
import { h, typed } from '../lib/dom.js';
import { amend, hrefWith, param } from '../lib/route.js';
import { compare, exactName, number, printable } from '../lib/words.js';
import { empty, note, shown } from './basics.js';

/**
 * @template T
 * @typedef {object} Table
 * @property {string} label
 * @property {T[]} rows
 * @property {Column<T>[]} columns
 * @property {(row: T) => string | number} key
 * @property {Child} [none] in the place of a table without rows
 * @property {(row: T) => string} [text] With it, the parameter `q` searches this text and that of the cells.
 * @property {string} [order] the title of the column that sorts by default
 * @property {string} [scope] goes before `sort` and `page`, for a second table of a view
 * @property {number} [size]
 */

const LARGE = 1000; // rows
const LONG = 16; // A cell with more characters wraps when space is short.
const VERY_LONG = 100; // A cell with more characters scrolls when it gets too high.

/** @type {WeakMap<object, { by: string, rows: any[] }>} 10,000 rows are sorted when they change, not for each frame */
const arranged = new WeakMap();

/** @type {WeakMap<any, string>} the text of each row of a large table */
const rowTexts = new WeakMap();

/** @param {Child} child @returns {string} */
function textOf(child) {
  if (Array.isArray(child)) return child.map(textOf).filter(Boolean).join(' ');
  return child && typeof child === 'object' ? textOf(child.children) : child || child === 0 ? String(child) : '';
}

/** @template T @param {Table<T>} options @param {T} row */
function searchedText({ rows, columns, text }, row) {
  const large = rows.length > LARGE;
  const found = (large && rowTexts.get(row)) || printable(textOf([text?.(row), columns.map(({ cell, style }) => !style?.includes('buttons') && cell(row))]));
  if (large) rowTexts.set(row, found);
  return found;
}

/** @param {string} text @param {string} word */
function fits(text, word) {
  const name = exactName(word);
  return name ? ` ${text} `.includes(` ${name} `) : text.toLowerCase().includes(word.toLowerCase());
}

/** @template T @param {Table<T>} options @param {string} order '-' before the title: descending @returns {T[]} */
function arrange(options, order) {
  const { label, rows, columns, text, key } = options;
  const words = (text && param('q').match(/"[^"]+"|\S+/g)) ?? [];
  const by = JSON.stringify([label, words, order]);
  const known = arranged.get(rows);
  if (known?.by === by && rows.length > LARGE) return known.rows;
  const found = rows.filter((row) => words.every((word) => fits(searchedText(options, row), word)));
  const sort = columns.find((column) => column.title === order.replace(/^-/, ''))?.sort;
  const sign = order.startsWith('-') ? -1 : 1;
  if (sort) found.sort((a, b) => sign * compare(sort(a), sort(b)) || compare(key(a), key(b)));
  arranged.set(rows, { by, rows: found });
  return found;
}

/** @template T @param {Column<T>} column @param {string} order @param {string} scope */
function head({ title, sort, style }, order, scope) {
  const direction = order === title ? 'ascending' : order === `-${title}` ? 'descending' : undefined;
  const onclick = () => amend({ [`${scope}sort`]: direction === 'ascending' ? `-${title}` : title, [`${scope}page`]: '' });
  return h('th', { scope: 'col', class: style, 'aria-sort': direction },
    sort ? h('button', { type: 'button', onclick }, title) : h('span', { class: style?.includes('buttons') && 'unseen' }, title));
}

/** @template T @param {Column<T>} column @param {T} row */
function bodyCell({ cell, style = '' }, row) {
  const content = cell(row);
  const length = /buttons|shrinks/.test(style) ? 0 : textOf(content).length;
  return h(length > LONG ? 'td.long' : 'td', { class: style || undefined }, length > VERY_LONG ? h('div.tall', { tabindex: 0 }, content) : content);
}

/** @param {string} text @param {string | false} target */
export const pageLink = (text, target) => target && h('a.button.small', { href: target, key: text }, text);

/** @param {string} name of the parameter @param {number} page from 1 @param {number} size @param {number} total */
export function pager(name, page, size, total) {
  return (total > size || page > 1) && h('div.pager', {},
    `${number(Math.min(total, (page - 1) * size + 1))}–${number(Math.min(total, page * size))} of ${number(total)}`,
    pageLink('Previous', page > 1 && hrefWith({ [name]: page - 1 })),
    pageLink('Next', page * size < total && hrefWith({ [name]: page + 1 })));
}

/** @param {string} name */
export const pageIn = (name) => Math.max(1, Number.parseInt(param(name), 10) || 1);

/** @template T @param {Table<T>} options @returns {Child} */
export function table(options) {
  const { label, columns, key, none, scope = '', size = 50 } = options;
  if (!options.rows.length) return none;
  const order = param(`${scope}sort`) || (options.order ?? '');
  const rows = arrange(options, order);
  if (!rows.length) return empty('Nothing matches the filter');
  const page = Math.min(pageIn(`${scope}page`), Math.ceil(rows.length / size));
  return [
    h('div.scrolls', { role: 'group', 'aria-label': label, tabindex: 0 },
      h('table', { 'aria-label': label },
        h('thead', {}, h('tr', {}, columns.map((column) => head(column, order, scope)))),
        h('tbody', {}, rows.slice((page - 1) * size, page * size).map((row) =>
          h('tr', { key: key(row) }, columns.map((column) => bodyCell(column, row))))))),
    pager(`${scope}page`, page, size, rows.length),
  ];
}

/** @template T @param {Resource<{ rows: T[], cut: boolean }>} list of wholeList() @param {(rows: T[]) => Child} draw */
export const shownList = (list, draw) => shown(list, ({ rows, cut }) => [
  cut && note('warn', `This list is cut after ${number(rows.length)} entries. Filter and order cover only these; the HTTP API lists all.`),
  draw(rows),
]);

/** The field that the key "/" leads to. @param {string} label @param {string} [name] of the parameter */
export const filter = (label, name = 'q') =>
  h('input', {
    type: 'search', 'aria-label': label, placeholder: label, 'aria-keyshortcuts': '/', spellcheck: 'false', autocapitalize: 'off', value: param(name),
    oninput: (/** @type {Event} */ event) => amend({ [name]: typed(event), page: '', after: '' }),
  });
