// The place in the page is the fragment of its URL: #/nodes/node-1?sort=Lag. So it needs nothing of a proxy in front of the node.
import { redraw } from './frame.js';

/** @param {Params} params @returns {string} with its '?'; parameters without a value are left out */
export function queryOf(params) {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(params)) {
    for (const one of [value].flat()) if (one !== undefined && one !== '') query.append(name, String(one));
  }
  return query.size ? `?${query}` : '';
}

/** @param {string} part */
function decoded(part) {
  try {
    return decodeURIComponent(part);
  } catch {
    return part; // somebody typed a lone %
  }
}

export function route() {
  const [, path, query] = /** @type {string[]} */ (/^#?\/?([^?]*)(.*)$/.exec(location.hash));
  return { path: path.split('/').filter(Boolean).map(decoded), params: new URLSearchParams(query) };
}

/** @param {string} name */
export const param = (name) => route().params.get(name) ?? '';

/** @param {string[]} path @param {Params} [params] */
export const href = (path, params = {}) => `#/${path.map(encodeURIComponent).join('/')}${queryOf(params)}`;

/** @param {Params} changes @returns {string} this place with other parameters */
export function hrefWith(changes) {
  const { path, params } = route();
  return href(path, { ...Object.fromEntries([...params.keys()].map((name) => [name, params.getAll(name)])), ...changes });
}

/** @param {string} place */
export function go(place) {
  location.hash = place;
}

/** Changes parameters without a step for the back button: for what is typed. @param {Params} changes */
export function amend(changes) {
  history.replaceState(null, '', hrefWith(changes));
  redraw();
}
