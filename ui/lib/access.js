// Who uses the page, and what the node allows them. The node decides; this only keeps the page from offering what would be refused.
import { hasToken, onUnauthorized, setToken } from './api.js';
import { drafts } from './drafts.js';
import { go } from './route.js';
import { forgetAll, read } from './store.js';

/** @type {{ area: string, prefix: string, writes: boolean }[]} */
let rules = [];
let refusal = '';
let restricted = false;

/** Every token may ask for this, so it also tells whether the node lives. @returns {Resource<Self>} */
export function self() {
  const resource = read('v1/access/self', { timeout: 4000 });
  restricted = Boolean(resource.data?.protected);
  // A protected cluster serves only a part of each area. Of those parts, only the services are enough for a view.
  rules = (restricted ? ['services=read'] : resource.data?.rules ?? []).map((/** @type {string} */ rule) => {
    const [, area, prefix = '', right] = /^(\w+)(?::(.*))?=(\w+)$/s.exec(rule) ?? [];
    return { area, prefix, writes: right === 'write' };
  });
  // The views of services and locks begin with a list, which a permission for some services does not cover.
  rules = rules.filter((rule) => rule.area !== 'services' || !rule.prefix);
  return resource;
}

/** @param {Area} area @param {'read' | 'write'} [right] @param {string} [name] of a value or a group */
export const may = (area, right = 'read', name = '') =>
  rules.some((rule) => rule.area === area && (rule.writes || right === 'read') && name.startsWith(rule.prefix));

/** @param {Area} area @returns {string[]} the shortest prefixes that may be read; [''] is all */
export function readable(area) {
  const all = [...new Set(rules.filter((rule) => rule.area === area).map((rule) => rule.prefix))];
  return all.filter((prefix) => !all.some((other) => other !== prefix && prefix.startsWith(other))).sort();
}

/** Tells whether the cluster is protected, and this browser is on another machine and has no token. */
export const isRestricted = () => restricted;

/** Why the last token was dropped. */
export const lastRefusal = () => refusal;

/** @param {string} token */
export function signIn(token) {
  const valid = /^[!-~]*$/.test(token);
  refusal = valid ? '' : 'a token has only ASCII letters, digits and punctuation';
  rules = [];
  setToken(valid ? token : '');
  forgetAll();
}

/** Leaves the next user neither a draft nor its name. */
export function signOut() {
  drafts.clear();
  go('/');
  signIn('');
}

// A refused token is not sent again: the node counts failed logins.
onUnauthorized((why) => {
  if (why.status === 429 && rules.length) return; // The token has worked, and others may share the address.
  const hadToken = hasToken();
  if (hadToken || rules.length) signIn('');
  if (hadToken) refusal = why.message;
});
