// What the page has read of the node. A view asks while it draws and gets what is there; what the last frame asked for is kept fresh.
// Each resource loads by itself, so a slow one holds up no other.
import { failureOf, request } from './api.js';
import { redraw } from './frame.js';

/**
 * @template T
 * @typedef {(signal: AbortSignal, before?: T) => Promise<T>} Loader
 */
/**
 * @typedef {object} Entry
 * @property {Resource<any>} resource
 * @property {Loader<any>} load
 * @property {number} every
 * @property {AbortController} [active] while a frame shows it
 * @property {boolean} busy loading, or resting after that
 * @property {boolean} due
 * @property {number} tried
 * @property {number} [began] while it loads
 */

const EVERY_MS = 2000;
const LONGEST_REST_MS = 1000;
const OVERDUE_MS = 3000; // after its interval
const SLOW_MS = 500; // A quicker reload replaces old data before anybody has read it.
const KEPT = 40; // of other views, for the back button

/** @type {Map<string, Entry>} the one that was asked for last comes last */
const entries = new Map();
/** @type {Set<Entry>} */
const asked = new Set();

/** @param {number} ms */
export const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** A resource rests twice as long as it took, so a large one cannot keep the node or the browser busy. @param {Entry} entry */
async function refresh(entry) {
  entry.due = true;
  if (entry.busy) return;
  entry.busy = true;
  while (entry.due && entry.active && !document.hidden) {
    entry.due = false;
    const { signal } = entry.active;
    const began = performance.now();
    entry.began = began;
    try {
      entry.resource = { data: await entry.load(signal, entry.resource.data), at: Date.now() };
    } catch (thrown) {
      if (signal.aborted) continue;
      const error = failureOf(thrown);
      entry.resource = error.status === 404 || error.status === 403 ? { error, at: Date.now() } : { ...entry.resource, error };
    } finally {
      entry.began = undefined;
    }
    entry.tried = performance.now();
    redraw();
    await pause(Math.min(LONGEST_REST_MS, 2 * (entry.tried - began)));
  }
  entry.busy = false;
}

/**
 * @template T
 * @param {string} key @param {Loader<T>} load @param {number} [every] ms until it is read again without an event
 * @returns {Resource<T>}
 */
export function use(key, load, every = EVERY_MS) {
  /** @type {Entry} */
  const entry = entries.get(key) ?? { resource: { at: 0 }, load, every, busy: false, due: false, tried: 0 };
  entries.delete(key);
  entries.set(key, entry);
  asked.add(entry);
  if (!entry.active) {
    entry.active = new AbortController();
    refresh(entry);
  }
  return entry.resource;
}

/** @type {WeakMap<object, { text: string, etag?: string }>} */
const sources = new WeakMap();

/**
 * A JSON resource. It stays the same object until the response changes.
 * @param {string} target @param {import('./api.js').Options & { every?: number }} [options]
 * @returns {Resource<any>}
 */
export function read(target, options = {}) {
  return use(`${target} ${JSON.stringify(options.json)}`, async (signal, before) => {
    const known = sources.get(before);
    const { status, headers, bytes } = await request(target, { ...options, signal, etag: known?.etag });
    const text = new TextDecoder().decode(bytes);
    if (status === 304 || text === known?.text) return before;
    const data = JSON.parse(text);
    sources.set(data, { text, etag: headers.get('ETag') ?? undefined });
    return data;
  }, options.every);
}

/**
 * The age in ms of the oldest data that this frame has asked for so far. It includes the `age_ms` that a response had when the node sent it.
 * `late`: some of the data is overdue, because its reload fails or is slow.
 */
export function freshness() {
  let age = 0;
  let late = false;
  for (const { resource: { data, error, at }, every, began = Infinity } of asked) {
    if (data === undefined) continue;
    const held = Date.now() - at;
    age = Math.max(age, held + (data?.age_ms ?? 0));
    late ||= held > every + OVERDUE_MS && (Boolean(error) || performance.now() - began > SLOW_MS);
  }
  return { age, late };
}

/** After each frame: stops what it has not asked for. */
export function endFrame() {
  for (const [key, entry] of entries) {
    if (asked.has(entry)) continue;
    entry.active?.abort();
    entry.active = undefined;
    if (entries.size > asked.size + KEPT) entries.delete(key);
  }
  asked.clear();
}

export function refreshAll() {
  for (const entry of entries.values()) if (entry.active) refresh(entry);
}

/** For what no event tells. */
export function refreshOld() {
  for (const entry of entries.values()) {
    if (entry.active && !entry.busy && performance.now() - entry.tried >= entry.every) refresh(entry);
  }
}

/** Nothing that one token has read is shown to the next. */
export function forgetAll() {
  for (const entry of entries.values()) {
    entry.active?.abort();
    entry.active = undefined;
  }
  entries.clear();
  redraw();
}
