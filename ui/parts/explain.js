// Why something is where it is, what it waits for, and since when.
import { h } from '../lib/dom.js';
import { queryOf } from '../lib/route.js';
import { read } from '../lib/store.js';
import { sentence, span } from '../lib/words.js';
import { age, ago, card, code, faint, note, padded, shown } from './basics.js';

/** @param {string} text @returns {Child} */
const withManualPages = (text) => text.split(/\b(docs\/[a-z/-]+\.md)/).map((part, i) =>
  (i % 2 ? h('code', { title: `In the manual. The package installs it as /usr/share/doc/clusterkit/${part}` }, part) : part));

/** A sentence of the node, whose commands stand between backticks. @param {string} text @returns {Child} */
export const advice = (text) => sentence(text).split(/`([^`]+)`/).map((part, i) => (i % 2 ? code(part) : withManualPages(part)));

/** @param {Explanation['waiting'][0]} wait */
const waitsFor = (wait) =>
  note('warn', h('strong', {}, wait.since ? `Waiting for ${span(age(wait.since))}: ` : 'Waiting: '), advice(wait.for), wait.remedy && h('p', {}, advice(wait.remedy)));

/** @param {Params} subject the parameters of GET /v1/explain */
export function explanation(subject) {
  return card('Why', shown(read(`v1/explain${queryOf(subject)}`), (/** @type {Explanation} */ { summary, since, reasons, waiting }) =>
    padded(
      h('p.lead', {}, advice(summary), since && faint(' Last change: ', ago(since), '.')),
      waiting.map(waitsFor),
      reasons.length > 0 && h('ul', {}, reasons.map((reason) => h('li', {}, advice(reason)))))));
}
