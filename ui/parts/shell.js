// What stands around every view: the navigation, who is asked, and who asks.
import { isRestricted, readable, signOut } from '../lib/access.js';
import { hasToken, isCutOff } from '../lib/api.js';
import { status } from '../lib/cluster.js';
import { h } from '../lib/dom.js';
import { href } from '../lib/route.js';
import { badge, button, faint } from './basics.js';
import { connection } from './connection.js';
import { icon } from './icons.js';
import { askForToken } from './sign_in.js';
import { themeButton } from './theme.js';

/** @param {View} view */
export const mayOpen = (view) => (isRestricted() ? Boolean(view.public) : readable(view.area).length > 0);

export const focusContent = () => /** @type {HTMLElement | null} */ (document.querySelector('[data-first]') ?? document.querySelector('h1'))?.focus({ preventScroll: true });

/** On a phone the navigation is a row that scrolls. */
export function revealTab() {
  const tab = /** @type {HTMLElement | null} */ (document.querySelector('nav [aria-current]'));
  tab?.parentElement?.scrollTo({ left: tab.offsetLeft - innerWidth / 3 });
}

/** A token without nodes=read learns of a lost leader only from the age of what it reads. */
const cutOff = () => ({
  state: badge('no leader', 'bad'), old: true, banner: h('div.note.banner.bad', { role: 'alert' }, 'This node has no contact with a leader. Its data may be old.'),
});

/** @param {Map<string, View>} views @param {string} current @param {Resource<Self>} contact @param {Child} content */
export function shell(views, current, contact, content) {
  const { state, banner, old } = isCutOff() && !status().data && !contact.error ? cutOff() : connection(contact);
  const { data } = status();
  return h('div.shell', {},
    h('header', {},
      button('Skip to the content', focusContent, { style: 'skip' }),
      h('a.brand', { href: href([]) }, h('img', { src: 'icon.svg', alt: '', width: 26, height: 26 }),
        h('span', {}, h('strong', {}, 'ClusterKit'), faint(data?.cluster.name))),
      h('nav', { 'aria-label': 'Views' }, [...views].map(([name, view]) =>
        mayOpen(view) && h('a', { href: href([name]), 'aria-current': name === current && 'page' }, icon(view.icon), view.title))),
      h('div.about', {},
        h('div.row', {}, state, faint(data && `at ${data.node.id}`), themeButton()),
        h('div.row', {}, faint(contact.data?.by),
          hasToken() ? button('Sign out', signOut, { style: 'small' }) : !isRestricted() && button('Use a token', askForToken, { style: 'small' })))),
    h('main', { class: old && 'old' }, banner, content));
}
