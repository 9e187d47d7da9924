// The events as they happen. Pausing puts the number of the newest one into the URL.
import { self } from '../lib/access.js';
import { h } from '../lib/dom.js';
import { NODE_EVENTS, PARTITION_EVENTS, REBALANCE_EVENTS } from '../lib/event_log.js';
import { redraw } from '../lib/frame.js';
import { amend, hrefWith, param, route } from '../lib/route.js';
import { spoken } from '../lib/words.js';
import { badge, button, empty, faint, heading, link, shown } from '../parts/basics.js';
import { connection } from '../parts/connection.js';
import { clock, EVENT_TYPES, eventSentence, findEvents, historyNote } from '../parts/event_list.js';
import { filter, pageLink } from '../parts/table.js';

const SHOWN = 100;

const KINDS = {
  Nodes: NODE_EVENTS.filter((type) => type !== 'admin_action'),
  Operators: ['admin_action'],
  Rebalances: REBALANCE_EVENTS,
  Partitions: PARTITION_EVENTS,
  Groups: ['group_change'],
  Services: ['service_change'],
  Keys: ['value_change'],
  Locks: ['session_change'],
};

/** @type {Set<number>} the events whose JSON is open */
const opened = new Set();

const namedTypes = () => route().params.getAll('type').flatMap((list) => list.split(',')).filter(Boolean);
const chosenTypes = () => namedTypes().filter((type) => EVENT_TYPES.includes(type));

/** @param {string[]} chosen */
const kindButtons = (chosen) => h('div.row', { role: 'group', 'aria-label': 'Kinds of events' },
  h('button.chip', { type: 'button', 'aria-pressed': String(!chosen.length), onclick: () => amend({ type: [] }) }, 'All'),
  Object.entries(KINDS).map(([kind, types]) => {
    const on = types.some((type) => chosen.includes(type));
    const onclick = () => amend({ type: on ? chosen.filter((type) => !types.includes(type)) : [...chosen, ...types] });
    return h('button.chip', { type: 'button', 'aria-pressed': String(on), onclick }, kind);
  }));

/** @param {ClusterEvent} event */
function row(event) {
  const open = opened.has(event.seq);
  const onclick = () => {
    if (!opened.delete(event.seq)) opened.add(event.seq);
    redraw();
  };
  return h('li', { key: event.seq },
    faint(clock(event.timestamp)),
    h('div.grow', {}, eventSentence(event), open && h('pre', {}, JSON.stringify(event, null, 2))),
    h('span.faint.wide', {}, spoken(event.type)),
    h('button.plain.small', { type: 'button', 'aria-expanded': String(open), 'aria-label': `${event.seq}: all fields`, onclick }, event.seq));
}

function draw() {
  const types = chosenTypes();
  const unknown = namedTypes().find((type) => !types.includes(type));
  if (unknown) return [heading('Events'), h('div.card', {}, empty(`There is no event type "${unknown}"`, link(['events'], 'All events')))];
  const before = Number.parseInt(param('before'), 10) || undefined;
  const tail = findEvents({ types, text: param('q'), count: SHOWN, before });
  const state = before ? badge('paused') : tail.error || connection(self()).old ? badge('not following', 'bad') : badge('following', 'good');
  return [
    heading('Events', { beside: state }, filter('Filter by text or field'),
      before ? button('Follow', () => amend({ before: '' })) : button('Pause', () => amend({ before: (tail.data?.newest ?? 0) + 1 }))),
    kindButtons(types),
    h('div.card', {}, shown(tail, (data) => [
      data.events.length ? h('ol.list.log', {}, data.events.map(row)) : !data.searched && empty('No matching events', !before && 'New ones appear as they happen.'),
      data.events.length === SHOWN && h('div.pager', {}, pageLink('Older', hrefWith({ before: data.events[SHOWN - 1].seq }))),
      historyNote(data, types),
    ])),
  ];
}

/** @type {View} */
export const events = {
  title: 'Events', icon: 'events', area: 'events', draw,
  events: () => (param('before') ? [] : chosenTypes().length ? chosenTypes() : EVENT_TYPES),
};
