// The keys as folders.
import { may, readable } from '../lib/access.js';
import { h, submitted } from '../lib/dom.js';
import { go, href, hrefWith, param } from '../lib/route.js';
import { listing } from '../lib/values.js';
import { size } from '../lib/words.js';
import { empty, faint, heading, link, shown } from '../parts/basics.js';
import { icon } from '../parts/icons.js';
import { filter, pageLink, table } from '../parts/table.js';
import { editor, foldersAbove } from './value_editor.js';

/** @param {import('../lib/values.js').Row[]} rows @param {string} folder is left out of the names */
const keyTable = (rows, folder) => table({
  label: 'Keys', rows, key: (row) => row.name, size: rows.length, none: empty(param('prefix') ? 'No key begins with this' : 'No values yet'),
  columns: [
    {
      title: 'Key', style: 'fills',
      cell: ({ name, entry }) => (entry
        ? link(['values', name], [icon('file'), name.slice(folder.length) || name])
        : link(['values'], [icon('folder'), name.slice(folder.length)], { prefix: name })),
    },
    { title: 'Lifetime', cell: ({ entry }) => faint(entry?.ttl), style: 'number wide' },
    { title: 'Size', cell: ({ entry }) => entry && size(entry.size), style: 'number' },
    { title: 'Version', cell: ({ entry }) => entry?.version, style: 'number wide' },
  ],
});

/** @param {string} prefix @param {string} folder */
function keys(prefix, folder) {
  if (!may('values', 'read', prefix)) {
    const allowed = readable('values').filter((name) => name.startsWith(prefix));
    return allowed.length ? keyTable(allowed.map((name) => ({ name })), folder) : empty('Your token may not read these keys');
  }
  return shown(listing(prefix, param('after')), ({ rows, after }) => [
    keyTable(rows, folder),
    (after || param('after')) && h('div.pager', {}, pageLink('First', param('after') && hrefWith({ after: '' })), pageLink('Next', after && hrefWith({ after }))),
  ]);
}

function browse() {
  const prefix = param('prefix');
  const folder = prefix.slice(0, prefix.lastIndexOf('/') + 1);
  const above = foldersAbove(folder.slice(0, -1));
  return [
    heading(folder ? folder.slice(folder.lastIndexOf('/', folder.length - 2) + 1) : 'Values',
      folder ? { above } : { below: 'Replicated values. A change counts only if nobody else was faster.' }, filter('Keys that begin with', 'prefix')),
    may('values', 'write', prefix) && h('form.row', { onsubmit: submitted((field) => go(href(['values', folder + field('name')]))) },
      h('input', { name: 'name', required: true, 'aria-label': 'Name of a new key', placeholder: 'Name of a new key', autocapitalize: 'off' }),
      h('button', {}, 'New value')),
    h('div.card', {}, keys(prefix, folder)),
  ];
}

/** @type {View} */
export const values = {
  title: 'Values', icon: 'values', area: 'values', events: () => ['value_change', 'session_change'],
  draw: (...key) => (key.length ? editor(key.join('/')) : browse()),
};
