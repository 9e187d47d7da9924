// The health of the cluster, with advice on each problem.
import { may } from '../lib/access.js';
import { check, members, outage, pageAt, rebalance, serviceList, status } from '../lib/cluster.js';
import { h } from '../lib/dom.js';
import { MAP_EVENTS, NODE_EVENTS, REBALANCE_EVENTS } from '../lib/event_log.js';
import { href } from '../lib/route.js';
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
const CONSEQUENCE = / may fail until | too few live copies: start the nodes that are down|^the primaries are uneven /;
const CAUSED_BY_SERVICE = /, because (a copy hook|service \S+) is |^the copy hook is not working /;

/** @param {string} subject */
const viewOf = (subject) => (subject === 'service' ? 'services' : ['partitions', 'groups', 'sinks', 'values'].includes(subject) ? subject : 'nodes');

/** @param {Subject} one */
const isAboutQuorum = ({ subject }) => ['leader', 'voters', 'engine'].includes(subject);

/** A sink's controls are in the web UI of its own node, but every node shows its dead letters. @param {string} finding */
function sinkLink(finding) {
  const [, name, id] = /^sink (\S+) of (\S+) /.exec(finding) ?? [];
  const node = members().data?.nodes.find((one) => one.id === id);
  if (!node) return null;
  const place = href(['sinks', name]);
  return [' ', h('a', { href: id === status().data?.node.id || finding.includes(' dead letter') ? place : pageAt(node, place) }, `Open sink ${name}`)];
}

/**
 * Drops the findings that only follow from nodes that are down. The summaries of their subjects still show the effect.
 * @param {Subject[]} troubled @param {CheckedNode[]} nodes @returns {Subject[]}
 */
function causesOnly(troubled, nodes) {
  if (!nodes.some((node) => node.status === 'down') || !troubled.some(({ subject }) => subject === 'nodes')) return troubled;
  return troubled.map((one) => ({ ...one, findings: one.findings.filter((finding) => !CONSEQUENCE.test(finding)) })).filter((one) => one.findings.length);
}

/** @param {Subject} subject */
function findingsOf({ subject, findings }) {
  const lines = findings.map((finding) => h('p', {}, advice(finding), sinkLink(finding)));
  return h('li', { key: subject }, link([viewOf(subject)], subject), h('div', {}, lines.slice(0, FINDINGS_SHOWN),
    lines.length > FINDINGS_SHOWN && h('details', {}, h('summary', {}, `${lines.length - FINDINGS_SHOWN} more`), lines.slice(FINDINGS_SHOWN))));
}

/** @param {Subject} one */
const isClear = (one) => one.well && one.known && !one.warnings.length;

/** @param {Subject} one */
const isUnknown = (one) => one.well && !one.known;

/** Returns the subject with its warnings in place of its findings. @param {Subject} one @returns {Subject} */
const risksOf = (one) => ({ ...one, findings: one.warnings.filter((warning) => !CAUSED_BY_SERVICE.test(warning)).map((warning) => `Warning: ${warning}`) });

/** The checks are about the cluster, and not about what runs beside it. */
function failingServices() {
  const failing = may('services') ? (serviceList().data?.services ?? []).filter((service) => service.critical).length : 0;
  return failing > 0 && [' There are critical instances in ', link(['services'], count(failing, 'service')), '.'];
}

/** @param {Check} result */
function verdict(result) {
  const checked = Date.now() - check().at + result.age_ms;
  const alarm = outage();
  const { subjects } = result;
  const old = checked > OLD_MS || Boolean(check().error);
  const troubled = subjects.filter((subject) => !subject.well);
  const causes = causesOnly(troubled, result.nodes);
  const findings = causes.flatMap((subject) => subject.findings).filter((finding) => !CAUSED_BY_SERVICE.test(finding)).length || 1;
  const risks = subjects.map(risksOf).filter((one) => one.findings.length);
  const warnings = risks.flatMap((one) => one.findings).length;
  const healthy = `The cluster ${old ? 'was' : 'is'} healthy${warnings ? `, with ${count(warnings, 'warning')}` : ''}`;
  const tone = alarm ? 'bad' : result.well ? 'good' : 'warn';
  const toneOf = (/** @type {Subject} */ one) => (isClear(one) ? 'good' : isUnknown(one) ? 'calm' : alarm && isAboutQuorum(one) ? 'bad' : 'warn');
  return [
    h('div.verdict', { class: tone }, icon(tone === 'good' ? 'good' : 'warn'),
      h('div', {},
        h('h2', { 'aria-live': 'polite' }, alarm || (result.well ? healthy : `${count(findings, 'problem needs', 'problems need')} your attention`)),
        h('p.faint', {}, `${subjects.filter((one) => one.well && one.known).length} of ${subjects.length} cluster checks `,
          old ? `passed ${span(checked)} ago.` : 'pass.', failingServices()))),
    troubled.length > 0 && h('ul.findings', { class: tone }, causes.map(findingsOf)),
    risks.length > 0 && h('ul.findings.risks', { 'aria-label': 'Warnings' }, risks.map(findingsOf)),
    h('ul.subjects', {}, subjects.map((one) =>
      h('li', { key: one.subject, class: toneOf(one) }, icon(isClear(one) ? 'good' : isUnknown(one) ? 'unknown' : 'warn'),
        h('div', {}, link([viewOf(one.subject)], one.subject),
          h('span.unseen', {}, isClear(one) ? ' is healthy: ' : isUnknown(one) ? ' is not known: ' : one.well ? ' has a warning: ' : ' needs attention: '),
          h('p.faint', {}, one.summary.split('; warning: ')[0]))))),
  ];
}

function draw() {
  const { data: moves } = rebalance();
  return [
    h('h1.unseen', { tabindex: -1 }, 'Overview'),
    h('section.card', { class: outage() && 'alarm' }, shown(check(), verdict)),
    moves && rebalanceCard(moves),
    plots(),
    h('div.halves', {},
      card('Nodes', nodeTable(true), link(['nodes'], 'All nodes')),
      recentEvents('Recent events', { types: [...NODE_EVENTS, ...REBALANCE_EVENTS], count: 6 })),
  ];
}

/** @type {View} */
export const overview = { title: 'Overview', icon: 'overview', area: 'nodes', events: () => MAP_EVENTS, draw };
