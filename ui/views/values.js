// The keys as folders.
import { may, readable } from '../lib/access.js';
import { h, submitted, typed } from '../lib/dom.js';
import { amend, go, href, hrefWith, param } from '../lib/route.js';
import { keySpace, listing } from '../lib/values.js';
import { distinct, size } from '../lib/words.js';
import { empty, faint, heading, link, shown } from '../parts/basics.js';
import { icon } from '../parts/icons.js';
import { filter, pageLink, table } from '../parts/table.js';
import { editor, foldersAbove } from './value_editor.js';

const SPACES = {
  '': { title: 'ClusterKit API', about: 'The replicated key-value store. Edits use compare-and-set, so they never overwrite a concurrent change.' },
  consul: { title: 'Consul API', about: 'Keys written through the Consul API. They are a separate key space, and read-only here.' },
};

const spaceTabs = () => h('nav.row', { 'aria-label': 'Key spaces' }, Object.entries(SPACES).map(([space, { title }]) =>
  h('a.button.chip', { href: href(['values'], { space }), 'aria-current': space === keySpace() && 'true' }, title)));

/** @param {import('../lib/values.js').Row[]} rows @param {string} folder is left out of the names */
const keyTable = (rows, folder) => table({
  label: 'Keys', rows, key: (row) => row.name, size: rows.length, none: empty(param('prefix') ? 'No key has this prefix' : 'No keys yet'),
  columns: [
    {
      title: 'Key', style: 'fills',
      cell: ({ name, entry }) => (entry
        ? link(['values', name], [icon('file'), distinct(name.slice(folder.length) || name)], { space: keySpace() })
        : link(['values'], [icon('folder'), distinct(name.slice(folder.length))], { prefix: name, space: keySpace() })),
    },
    { title: 'TTL', cell: ({ entry }) => faint(entry?.ttl), style: 'number wide' },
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
  return shown(listing(prefix, param('after'), keySpace()), ({ rows, after }) => [
    keyTable(rows, folder),
    (after || param('after')) && h('div.pager', {}, pageLink('First', param('after') && hrefWith({ after: '' })), pageLink('Next', after && hrefWith({ after }))),
  ]);
}

function browse() {
  const prefix = param('prefix');
  const folder = prefix.slice(0, prefix.lastIndexOf('/') + 1);
  const above = foldersAbove(folder.slice(0, -1));
  return [
    heading(folder ? distinct(folder.slice(folder.lastIndexOf('/', folder.length - 2) + 1)) : 'Keys',
      folder ? { above } : { below: SPACES[keySpace()].about }, filter('Filter by prefix', 'prefix')),
    !folder && spaceTabs(),
    !keySpace() && may('values', 'write', prefix) && h('form.row', { onsubmit: submitted((field) => go(href(['values', folder + field('name')]))) },
      h('input', {
        name: 'name', required: true, 'aria-label': 'Name of a new key', placeholder: 'Name of a new key', autocapitalize: 'off',
        value: param('name'), oninput: (/** @type {Event} */ event) => amend({ name: typed(event) }),
      }),
      h('button', {}, 'New key')),
    h('div.card', {}, keys(prefix, folder)),
  ];
}

/** @type {View} */
export const values = {
  title: 'Keys', icon: 'values', area: 'values', events: () => ['value_change', 'session_change'],
  draw: (...key) => (key.length ? editor(key.join('/')) : browse()),
};
