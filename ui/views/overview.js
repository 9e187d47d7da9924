// Is all well, and what should I do?
import { may } from '../lib/access.js';
import { check, rebalance, serviceList } from '../lib/cluster.js';
import { h } from '../lib/dom.js';
import { MAP_EVENTS, NODE_EVENTS, REBALANCE_EVENTS } from '../lib/event_log.js';
import { count, span } from '../lib/words.js';
import { card, link, shown } from '../parts/basics.js';
import { recentEvents } from '../parts/event_list.js';
import { advice } from '../parts/explain.js';
import { icon } from '../parts/icons.js';
import { nodeTable } from '../parts/node_table.js';
import { plots } from '../parts/plots.js';
import { rebalanceCard } from '../parts/rebalance.js';

const FINDINGS_SHOWN = 5; // of one subject, before the rest is folded
const OLD_MS = 6000;

/** @param {string} subject */
const viewOf = (subject) => (['partitions', 'groups', 'sinks', 'services', 'values'].includes(subject) ? subject : 'nodes');

/** @param {Subject} subject */
function findingsOf({ subject, findings }) {
  const lines = findings.map((finding) => h('p', {}, advice(finding)));
  return h('li', { key: subject }, link([viewOf(subject)], subject), h('div', {}, lines.slice(0, FINDINGS_SHOWN),
    lines.length > FINDINGS_SHOWN && h('details', {}, h('summary', {}, `${lines.length - FINDINGS_SHOWN} more`), lines.slice(FINDINGS_SHOWN))));
}

/** The checks are about the cluster, and not about what runs beside it. */
function failingServices() {
  const failing = may('services') ? (serviceList().data?.services ?? []).filter((service) => service.critical).length : 0;
  return failing > 0 && [' There are critical instances in ', link(['services'], count(failing, 'service')), '.'];
}

/** @param {Check} result */
function verdict({ well, subjects, age_ms: age }) {
  const checked = Date.now() - check().at + age;
  const troubled = subjects.filter((subject) => !subject.well);
  const findings = troubled.flatMap((subject) => subject.findings).length;
  return [
    h('div.verdict', { class: well ? 'good' : 'warn' }, icon(well ? 'good' : 'warn'),
      h('div', {},
        h('h2', { 'aria-live': 'polite' }, well ? 'All is well' : `${count(findings, 'thing needs', 'things need')} your attention`),
        h('p.faint', {}, `${subjects.length - troubled.length} of ${subjects.length} checks of the cluster `,
          checked > OLD_MS ? `passed ${span(checked)} ago.` : 'pass.', failingServices()))),
    !well && h('ul.findings', {}, troubled.map(findingsOf)),
    h('ul.subjects', {}, subjects.map(({ subject, well: fine, summary }) =>
      h('li', { key: subject, class: fine ? 'good' : 'warn' }, icon(fine ? 'good' : 'warn'),
        h('div', {}, link([viewOf(subject)], subject), h('span.unseen', {}, fine ? ' is well: ' : ' needs attention: '), h('p.faint', {}, summary))))),
  ];
}

function draw() {
  const { data: moves } = rebalance();
  return [
    h('h1.unseen', { tabindex: -1 }, 'Overview'),
    h('section.card', {}, shown(check(), verdict)),
    moves && rebalanceCard(moves),
    plots(),
    h('div.halves', {},
      card('Nodes', nodeTable(true), link(['nodes'], 'All nodes')),
      recentEvents('What happened', { types: [...NODE_EVENTS, ...REBALANCE_EVENTS], count: 6 })),
  ];
}

/** @type {View} */
export const overview = { title: 'Overview', icon: 'overview', area: 'nodes', events: () => MAP_EVENTS, draw };
