// The events as they happen. Pausing puts the number of the newest one into the URL.
import { h } from '../lib/dom.js';
import { eventTail, NODE_EVENTS, PARTITION_EVENTS, REBALANCE_EVENTS } from '../lib/event_log.js';
import { redraw } from '../lib/frame.js';
import { amend, hrefWith, param, route } from '../lib/route.js';
import { spoken } from '../lib/words.js';
import { badge, button, empty, faint, heading, shown } from '../parts/basics.js';
import { EVENT_TYPES, eventSentence } from '../parts/event_list.js';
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

const chosenTypes = () => route().params.getAll('type').filter((type) => EVENT_TYPES.includes(type));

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
  const time = new Date(event.timestamp);
  return h('li', { key: event.seq },
    faint(h('time', { datetime: time.toISOString(), title: time.toDateString() }, time.toTimeString().slice(0, 8))),
    h('div.grow', {}, eventSentence(event), open && h('pre', {}, JSON.stringify(event, null, 2))),
    h('span.faint.wide', {}, spoken(event.type)),
    h('button.plain.small', { type: 'button', 'aria-expanded': String(open), 'aria-label': `${event.seq}: all fields`, onclick }, event.seq));
}

function draw() {
  const types = chosenTypes();
  const before = Number.parseInt(param('before'), 10) || undefined;
  const tail = eventTail({ types, text: param('q'), count: SHOWN, before });
  return [
    heading('Events', { beside: before ? badge('paused') : badge('following', 'good') }, filter('Filter by any field'),
      before ? button('Follow', () => amend({ before: '' })) : button('Pause', () => amend({ before: (tail.data?.newest ?? 0) + 1 }))),
    kindButtons(types),
    h('div.card', {}, shown(tail, ({ events: found }) => [
      found.length ? h('ol.list.log', {}, found.map(row)) : empty('No matching events', !before && 'New ones appear as they happen.'),
      found.length === SHOWN && h('div.pager', {}, pageLink('Older', hrefWith({ before: found[SHOWN - 1].seq }))),
    ])),
  ];
}

/** @type {View} */
export const events = {
  title: 'Events', icon: 'events', area: 'events', draw,
  events: () => (param('before') ? [] : chosenTypes().length ? chosenTypes() : EVENT_TYPES),
};
