// The web UI: picks the view that the URL names, and draws it whenever something has changed.
import { isRestricted, may, self } from './lib/access.js';
import { failureOf } from './lib/api.js';
import { status } from './lib/cluster.js';
import { h, render } from './lib/dom.js';
import { onFrame, redraw } from './lib/frame.js';
import { follow } from './lib/live.js';
import { route } from './lib/route.js';
import { endFrame, refreshOld } from './lib/store.js';
import { announce } from './lib/tabs.js';
import { printable } from './lib/words.js';
import { empty, heading, link } from './parts/basics.js';
import { dialog, dismiss, showDialog } from './parts/dialog.js';
import { focusContent, mayOpen, revealTab, shell } from './parts/shell.js';
import { accessNotice, signInForm } from './parts/sign_in.js';
import { events } from './views/events.js';
import { groups } from './views/groups.js';
import { locks } from './views/locks.js';
import { nodes } from './views/nodes.js';
import { overview } from './views/overview.js';
import { partitions } from './views/partitions.js';
import { services } from './views/services.js';
import { simulate } from './views/simulate.js';
import { sinks } from './views/sinks.js';
import { values } from './views/values.js';

const TICK_MS = 1000;

const views = new Map(Object.entries({ '': overview, nodes, partitions, groups, services, values, locks, sinks, events, simulate }));
const root = /** @type {Element} */ (document.getElementById('page'));
/** @type {string | undefined} */
let lastPlace;

/** @param {View | undefined} view @param {string[]} path below the view @returns {Child} */
function content(view, path) {
  if (!view) return [heading('No such view'), empty('There is no view at this address', link([], 'Go to the overview'))];
  if (!mayOpen(view) && isRestricted()) return h('h1.unseen', { tabindex: -1 }, view.title);
  if (!mayOpen(view)) return [heading(view.title), empty('Your token may not read this', `It lacks the permission ${view.area}=read.`)];
  try {
    return view.draw(...path);
  } catch (error) {
    return [heading(view.title), empty('This cannot be shown', failureOf(error).message)];
  }
}

function draw() {
  const contact = self();
  const closed = (!contact.data || contact.error?.status === 401) && contact.error;
  const { path } = route();
  const [name = [...views].find(([, view]) => mayOpen(view))?.[0] ?? '', ...below] = path;
  const view = views.get(name);
  const place = closed ? 'sign-in' : contact.data && `/${path.join('/')}`;
  if (place && place !== lastPlace) dismiss();

  const page = closed ? signInForm(closed) : contact.data && shell(views, name, contact, h('div.stack', { key: place }, accessNotice(), content(view, below)));
  render(root, [page, dialog()]);
  document.title = printable([closed ? 'Sign in' : (below.at(-1) ?? view?.title), status().data?.cluster.name, 'ClusterKit'].filter(Boolean).join(' · '));
  endFrame();
  showDialog();
  follow(may('events') ? ['leader_change', ...(view?.events() ?? [])] : []);

  if (!place) lastPlace &&= 'between two tokens';
  if (place === lastPlace || !place) return;
  if (lastPlace || closed) {
    scrollTo(0, 0);
    focusContent();
  }
  revealTab();
  lastPlace = place;
}

onFrame(draw);
addEventListener('hashchange', redraw);
addEventListener('keydown', (event) => {
  const search = /** @type {HTMLElement | null} */ (document.querySelector('input[type=search]'));
  if (event.key !== '/' || !search || /** @type {Element} */ (event.target).matches('input, textarea, select')) return;
  event.preventDefault();
  search.focus();
});
setInterval(() => {
  announce();
  refreshOld();
  redraw();
}, TICK_MS);
redraw();
