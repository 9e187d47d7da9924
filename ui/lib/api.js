// Requests to the node that has served the page. The token goes into a header, and lives as long as the tab.

const TOKEN = 'clusterkit.token';
const TIMEOUT_MS = 15000; // the node gives the cluster 10 s

/** @typedef {{ method?: string, json?: unknown, body?: BodyInit, key?: string, etag?: string, signal?: AbortSignal, timeout?: number }} Options */

export class ApiError extends Error {
  /** @param {number} status @param {{ code?: string, message: string, outcome?: string }} error */
  constructor(status, { code = '', message, outcome = 'unknown' }) {
    super(message);
    this.status = status;
    this.code = code;
    this.outcome = outcome;
  }
}

/** @param {unknown} error @returns {Failure} */
export const failureOf = (error) =>
  error instanceof ApiError ? error : new ApiError(400, { message: error instanceof Error ? error.message : String(error) });

/** @param {'sessionStorage' | 'localStorage'} kind @param {string} name @param {string} [value] to store; empty removes it */
export function stored(kind, name, value) {
  try {
    if (value) window[kind].setItem(name, value);
    else if (value === '') window[kind].removeItem(name);
    return window[kind].getItem(name) ?? '';
  } catch {
    return value ?? ''; // the browser allows no storage, so it lasts until a reload
  }
}

/** The cluster that has responded to this page. Nodes of another one refuse its requests until a reload. */
let cluster = '';
/** The log index of the last response. No write is older than the first entry. */
let seenIndex = '1';
/** The index from before the first attempt, for each idempotency key whose outcome is unknown. @type {Map<string, string>} */
const undecided = new Map();
let token = stored('sessionStorage', TOKEN);
/** @type {(why: Failure) => void} */
let refused = () => {};
let cutOffUntil = 0;

/** The latest local read came from a node without a leader. */
export const isCutOff = () => Date.now() < cutOffUntil;

export const hasToken = () => token !== '';

/** @param {string} text */
export function setToken(text) {
  token = stored('sessionStorage', TOKEN, text);
}

/** @param {typeof refused} handler hears of each refused login */
export function onUnauthorized(handler) {
  refused = handler;
}

/** A template for paths, which encodes each name: path`v1/nodes/${id}`. @param {TemplateStringsArray} fixed @param {(string | number)[]} names */
export function path(fixed, ...names) {
  const dots = names.find((name) => name === '.' || name === '..');
  if (dots) throw new Error(`A browser cannot request the name "${dots}". Use the CLI.`);
  return String.raw(fixed, ...names.map(encodeURIComponent));
}

/** @param {Response} response @param {Uint8Array} bytes */
function errorOf(response, bytes) {
  try {
    return new ApiError(response.status, JSON.parse(new TextDecoder().decode(bytes)).error);
  } catch {
    const message = `A proxy in front of the node responded with ${response.status} ${response.statusText}`;
    return new ApiError(response.status >= 502 ? 0 : response.status, { message });
  }
}

/** @param {string} target @param {Options} options @param {string} [index] goes with the key @throws {ApiError} */
async function send(target, { method = 'GET', json, body, key, etag, signal, timeout = TIMEOUT_MS }, index) {
  const shown = token;
  const headers = new Headers();
  if (shown) headers.set('Authorization', `Bearer ${shown}`);
  if (key) headers.set('Idempotency-Key', key);
  if (index) headers.set('X-ClusterKit-Index', index);
  if (method !== 'GET') headers.set('X-ClusterKit-Same-Origin', '1'); // a proxy may have changed Host
  if (cluster) headers.set('X-ClusterKit-Cluster', cluster);
  const route = `/${target.split('?')[0]}`;
  const root = new URL('..', location.href).href;
  if (!new URL(`.${route.replace(/(%2F|\/)+/g, '/')}`, root).href.startsWith(root))
    throw new ApiError(400, { message: 'A proxy would send this name elsewhere, because of its .. segments', outcome: 'not_applied' });
  if (route.includes('%')) headers.set('X-ClusterKit-Path', route); // a proxy may normalize it
  if (etag) headers.set('If-None-Match', etag);
  if (json) headers.set('Content-Type', 'application/json');
  const limit = AbortSignal.timeout(timeout);
  let response, bytes;
  try {
    // Without 'no-store' a browser makes equal requests of several tabs wait for each other.
    response = await fetch(`../${target}`, {
      method, headers, cache: 'no-store', body: json ? JSON.stringify(json) : body, signal: signal ? AbortSignal.any([signal, limit]) : limit,
    });
    bytes = new Uint8Array(await response.arrayBuffer());
  } catch {
    throw new ApiError(0, { message: 'The node does not respond' });
  }
  const reached = response.headers.get('X-ClusterKit-Index');
  if (reached && reached !== '0' && (response.ok || response.status === 409)) seenIndex = reached;
  const age = target.includes('consistency=local') && response.headers.get('X-ClusterKit-Age-Ms');
  if (age) cutOffUntil = Number(age) <= 5000 ? 0 : Date.now() + 5000;
  if (response.ok) cluster ||= response.headers.get('X-ClusterKit-Cluster') ?? '';
  if (response.ok || response.status === 304) return { status: response.status, headers: response.headers, bytes };
  const error = errorOf(response, bytes);
  if (error.code === 'wrong_cluster' && cluster) error.message = 'This node now belongs to another cluster. Reload to see that one';
  if ((error.status === 401 || (error.code === 'too_many_requests' && method === 'GET')) && shown === token) refused(error);
  throw error;
}

/**
 * A write with a key is applied at most once: a cluster that may have forgotten keys since the write's index refuses it.
 * The outcome of an error covers all requests with that key.
 * @param {string} target relative to the root of the API @param {Options} [options] @throws {ApiError}
 */
export async function request(target, options = {}) {
  const { key } = options;
  if (!key) return send(target, options);
  for (let renewals = 3; ; renewals--) {
    const index = undecided.get(key) ?? seenIndex;
    const sent = performance.now();
    try {
      return await send(target, options, index);
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      // Only the index was too old, and the refusal has brought a newer one. A slow refusal, however, may answer
      // a proxy's retry of a write that was applied, and whose key is forgotten by now.
      const quick = performance.now() - sent <= 1000;
      if (error.code === 'idempotency_expired' && quick && !undecided.has(key) && renewals > 0) continue;
      // The log decides on 404 and 409. Any other refusal says nothing about earlier attempts.
      if (undecided.has(key) && error.status !== 404 && error.status !== 409) error.outcome = 'unknown';
      if (error.outcome === 'unknown') undecided.set(key, index);
      throw error;
    }
  }
}

/** @param {string} target @param {Options} [options] @returns {Promise<any>} the JSON of the response */
export const call = async (target, options) => JSON.parse(new TextDecoder().decode((await request(target, options)).bytes));

/** @param {string} target @param {string} key an Idempotency-Key */
export const post = (target, key) => call(target, { method: 'POST', key });
