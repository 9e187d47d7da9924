// Says when the page shows old data, and where fresh data is.
import { healthOf, members, outage, pageAt, status } from '../lib/cluster.js';
import { h } from '../lib/dom.js';
import { freshness } from '../lib/store.js';
import { sentence, span } from '../lib/words.js';
import { badge, joined } from './basics.js';

const OFFERED = 5;

function otherNodes() {
  const here = status().data?.node.id;
  const others = (members().data?.nodes ?? []).filter((node) => node.id !== here && !['down', 'left', 'no_response', 'unknown'].includes(healthOf(node)));
  return others.length > 0 && [' Try ', joined(others.slice(0, OFFERED).map((node) => h('a', { href: pageAt(node) }, node.id))), '.'];
}

/** @param {Resource<Self>} contact @returns {{ state: Child, banner: Child, old: boolean }} */
export function connection(contact) {
  const { data } = status();
  const { age, late } = freshness(); // before the reads below, whose data the view does not show
  const shownAge = `What you see is ${span(age)} old.`;
  const name = data?.node.id ?? 'The node';
  const others = otherNodes();
  /** A screen reader hears the alert once, and not each second of the age. @param {Tone} tone @param {string} state @param {string} alert @param {string} more */
  const trouble = (tone, state, alert, more) => ({
    state: badge(state, tone), old: true,
    banner: h('div.note.banner', { class: tone }, h('strong', { role: 'alert' }, alert), ` ${more}`, others),
  });
  if (contact.error) {
    const alert = contact.error.status ? sentence(contact.error.message) : `${name} does not respond.`;
    return trouble('bad', 'no contact', alert, `${contact.data ? `${shownAge} ` : ''}Retrying.`);
  }
  if (data && outage()) {
    const old = data.age_ms === null ? 'old' : `${span(age)} old`;
    return trouble('bad', 'no leader', `${outage()}.`, `${name} has no contact with a leader. Its data may be ${old}.`);
  }
  if (data?.serving?.stalled) return trouble('bad', 'stalled', `${name} is not serving.`, `${sentence(data.serving.message ?? '')} Its data may be ${span(age)} old, or older.`);
  if (late) return trouble('warn', 'delayed', 'Some data is out of date.', `${shownAge} Reloading.`);
  return { state: badge('live', 'good'), banner: null, old: false };
}
