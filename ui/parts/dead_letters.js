// The dead letters of a sink on all nodes. The node merges them, and sends them in order.
import { may } from '../lib/access.js';
import { ApiError, call, failureOf, path } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { redraw } from '../lib/frame.js';
import { hrefWith, param, queryOf } from '../lib/route.js';
import { read } from '../lib/store.js';
import { count, number } from '../lib/words.js';
import { ago, button, card, empty, faint, note, padded, shown } from './basics.js';
import { ask } from './dialog.js';
import { eventSentence } from './event_list.js';
import { pageLink } from './table.js';

/** The node waits up to 30 s for the sink. @param {string} sink @param {Params} params @returns {Promise<Resent>} */
const send = (sink, params) => call(path`v1/dead-letters/${sink}/send` + queryOf(params), { method: 'POST', timeout: 35000 });

/** @param {NonNullable<Resent['failed']>} failed */
const errorOf = ({ seq, node, message, outcome }) => new ApiError(409, { message: `Stopped at event ${seq} on ${node}: ${message}`, outcome });

/** @param {LetterHolder[]} nodes */
const silences = (nodes) => nodes.flatMap(({ id, silence }) => (silence ? `The dead letters of ${id} are not known: ${silence}.` : []));

/** @param {string} sink @param {Letter} letter */
const askForOne = (sink, { seq, node }) => ask({
  title: `Send event ${seq} again?`, verb: 'Send',
  body: () => h('p', {}, `Sink ${sink} of ${node} gets this one event now, after newer ones. If it takes the event, the dead letter is removed.`),
  async run() {
    try {
      const { failed } = await send(sink, { seq, node });
      if (failed) throw errorOf(failed);
      return `Event ${seq} is delivered.`;
    } catch (error) {
      if (!failureOf(error).message.includes('has no dead letter')) throw error;
      return `Event ${seq} is no longer a dead letter. An earlier attempt may have delivered it.`;
    }
  },
});

/** @param {string} sink @param {Letters} letters */
function askForAll(sink, { total: left, nodes, scope }) {
  const node = param('node');
  const force = silences(nodes).length > 0;
  let from = 0, sent = 0, last = 0, failedAt = 0, sending = false;
  const progress = () => `${count(sent, 'dead letter')} delivered${last ? `, up to event ${last}` : ''}; ${number(left)} left.`;
  ask({
    title: `Send ${count(left, 'dead letter')} again?`, verb: force ? 'Send anyway' : 'Send all',
    body: () => [
      h('p', {}, `Sink ${sink} gets them the oldest first, each on the node that stores it. Delivered letters are removed. Sending stops at the first failure.`),
      silences(nodes).map((text) => note('warn', text, scope === 'leader' && ' They may be older, and would then arrive out of order.')),
      (sending || sent + failedAt > 0) && h('p', { 'aria-live': 'polite' }, progress(), from > 0 && ` Events before ${from} are passed over.`),
      h('div.row', {}, sending ? button('Stop', () => (sending = false)) : failedAt >= Math.max(from, 1) && button(`Pass over event ${failedAt}`, () => {
        from = failedAt + 1;
        redraw();
      })),
    ],
    async run() {
      sending = true;
      try {
        for (let /** @type {number | undefined} */ next = from; sending && next !== undefined; redraw()) {
          const round = await send(sink, { node, from: next, force: String(force) });
          sent += round.sent;
          ({ left, nodes, next, last = last } = round);
          failedAt = round.failed?.seq ?? 0;
          if (round.failed) throw errorOf(round.failed);
        }
      } finally {
        sending = false;
      }
      return [progress(), ...silences(nodes)].join(' ');
    },
  });
}

/** @param {string} sink @param {Letters} found @param {string} from */
const list = (sink, { total, nodes, letters, next, scope }, from) => [
  (total > 0 || silences(nodes).length > 0 || param('node')) && padded(
    silences(nodes).map((text) => note('warn', text)),
    h('div.row', {}, faint(`${count(total, 'dead letter')}, the oldest first`), pageLink('All nodes', param('node') !== '' && hrefWith({ node: '', from: '' })),
      nodes.length > 1 && nodes.map(({ id, total: own }) => Boolean(own)
        && (scope === 'leader' ? h('span.tag', {}, `${id}: ${number(own ?? 0)}`) : pageLink(`${id}: ${number(own ?? 0)}`, hrefWith({ node: id, from: '' })))))),
  total === 0 && !silences(nodes).length && empty('No dead letters', 'Events that the sink rejects permanently, or fails on too often, are kept here.'),
  h('ol.list.letters', {}, letters.map((letter) => {
    const { seq, node, event, reason, attempts, given_up_at: at } = letter;
    return h('li', { key: `${seq} ${node}` },
      h('div.grow', {},
        event && eventSentence(event),
        h('p.trouble.tall', { tabindex: reason.length > 200 && 0 }, reason),
        event && h('details', {}, h('summary', {}, `Event ${seq}, dead-lettered after ${count(attempts ?? 0, 'attempt')}`), h('pre', {}, JSON.stringify(event, null, 2)))),
      faint(node, at && [', ', ago(at)]),
      seq && may('admin', 'write') && button('Send again', () => askForOne(sink, letter), { style: 'small', about: `event ${seq} of ${node}` }));
  })),
  Boolean(from || next) && h('div.pager', {}, pageLink('First', from !== '' && hrefWith({ from: '' })), pageLink('Next', Boolean(next) && hrefWith({ from: next }))),
];

/** @param {string} sink */
export function deadLetters(sink) {
  if (!may('events')) return card('Dead letters', empty('Your token may not read them', 'They are events, and need the permission events=read.'));
  /** @param {string} first @returns {Resource<Letters>} */
  const page = (first) => read(path`v1/dead-letters/${sink}` + queryOf({ node: param('node'), from: first }), { every: 5000 });
  // A page whose letters have all been sent gives way to the first one.
  const from = page(param('from')).data?.letters.length === 0 ? '' : param('from');
  const { data } = page(from);
  return card('Dead letters', shown(page(from), (found) => list(sink, found, from)),
    data && data.total > 0 && may('admin', 'write') && button('Send all…', () => askForAll(sink, data)));
}
