// Says when the page shows old data, and where fresh data is.
import { members, pageAt, status } from '../lib/cluster.js';
import { h } from '../lib/dom.js';
import { sentence, span } from '../lib/words.js';
import { badge, joined } from './basics.js';

const OLD_MS = 5000; // since the node heard its leader
const OFFERED = 5;

function otherNodes() {
  const here = status().data?.node.id;
  const others = (members().data?.nodes ?? []).filter((node) => node.id !== here && node.status !== 'down' && node.status !== 'left');
  return others.length > 0 && [' Go on at ', joined(others.slice(0, OFFERED).map((node) => h('a', { href: pageAt(node) }, node.id))), '.'];
}

/** @param {Resource<Self>} contact @returns {{ state: Child, banner: Child, old: boolean }} */
export function connection(contact) {
  const { data } = status();
  const name = data?.node.id ?? 'The node';
  const others = otherNodes();
  /** A screen reader hears the alert once, and not each second of the age. @param {Tone} tone @param {string} state @param {string} alert @param {string} more */
  const trouble = (tone, state, alert, more) => ({
    state: badge(state, tone), old: true,
    banner: h('div.note.banner', { class: tone }, h('strong', { role: 'alert' }, alert), ` ${more}`, others),
  });
  if (contact.error) {
    const alert = contact.error.status ? sentence(contact.error.message) : `${name} does not answer.`;
    return trouble('bad', 'no contact', alert, `${contact.data ? `What you see is ${span(Date.now() - contact.at)} old. ` : ''}The page keeps trying.`);
  }
  if (data && (!data.leader || (data.age_ms ?? 0) > OLD_MS)) {
    const age = data.age_ms === null ? 'old' : `${span(data.age_ms)} old`;
    return trouble('warn', 'no leader', `${name} has no contact with a leader.`, `You see what it has, which may be ${age}. Changes are refused.`);
  }
  return { state: badge('live', 'good'), banner: null, old: false };
}
