// Who uses the page, and what the node allows them. The node decides; this only keeps the page from offering what would be refused.
import { hasToken, onUnauthorized, setToken } from './api.js';
import { forgetAll, read } from './store.js';

/** @type {{ area: string, prefix: string, writes: boolean }[]} */
let rules = [];
let refusal = '';

/** Every token may ask for this, so it also tells whether the node lives. @returns {Resource<Self>} */
export function self() {
  const resource = read('v1/access/self', { timeout: 4000 });
  rules = (resource.data?.rules ?? []).map((/** @type {string} */ rule) => {
    const [, area, prefix = '', right] = /^(\w+)(?::(.*))?=(\w+)$/s.exec(rule) ?? [];
    return { area, prefix, writes: right === 'write' };
  });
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

/** Why the last token was dropped. */
export const lastRefusal = () => refusal;

/** @param {string} token empty signs out */
export function signIn(token) {
  const valid = /^[!-~]*$/.test(token);
  refusal = valid ? '' : 'a token has only ASCII letters, digits and punctuation';
  setToken(valid ? token : '');
  forgetAll();
}

// A refused token is not sent again: the node counts failed logins.
onUnauthorized((why) => {
  const hadToken = hasToken();
  if (hadToken || rules.length) signIn('');
  rules = [];
  if (hadToken) refusal = why.message;
});
