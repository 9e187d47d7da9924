// Reads values, and lists their keys as folders.
import { call, failureOf, path, request } from './api.js';
import { lineEndsOf } from './drafts.js';
import { param, queryOf } from './route.js';
import { use } from './store.js';

/** @typedef {{ name: string, entry?: KeyEntry }} Row a folder has no entry, and its name ends with a slash */

const ROWS = 100;
const MOST_REQUESTS = 25;
const LAST_CHARACTER = '\u{10ffff}';

/** 'consul' for the keys written through Consul's API, which are read-only here; otherwise empty. */
export const keySpace = () => (param('space') === 'consul' ? 'consul' : '');

/** The API knows no folders: behind each one, the next request skips its keys. @param {string} prefix @param {string} from @param {string} space */
export function listing(prefix, from, space) {
  return use(`keys ${JSON.stringify([prefix, from, space])}`, async (signal) => {
    /** @type {Row[]} */
    const rows = [];
    let after = from;
    for (let requests = 0; requests < MOST_REQUESTS && rows.length < ROWS; requests++) {
      /** @type {{ keys: KeyEntry[], has_more: boolean }} */
      const page = await call(`v1/kv${queryOf({ prefix, after, space, limit: 2 * ROWS, consistency: 'local' })}`, { signal });
      for (const entry of page.keys) {
        const slash = entry.key.indexOf('/', prefix.length);
        const name = slash < 0 ? entry.key : entry.key.slice(0, slash + 1);
        if (name === rows.at(-1)?.name) continue;
        if (rows.length === ROWS) return { rows, after };
        rows.push({ name, entry: slash < 0 ? entry : undefined });
        after = slash < 0 || new TextEncoder().encode(name).length > 508 ? entry.key : name + LAST_CHARACTER;
      }
      if (!page.has_more) return { rows, after: '' };
    }
    return { rows, after };
  });
}

/** A text field turns each line end into \n. So only text with one kind of line ends can be edited. @param {Uint8Array} bytes */
function textOf(bytes) {
  try {
    const text = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
    return ['CR', 'mixed'].includes(lineEndsOf(text)) || text.includes('\0') ? undefined : text;
  } catch {
    return undefined;
  }
}

/** @param {string} key @param {string} space @returns {Resource<Value>} */
export function value(key, space) {
  return use(`value ${JSON.stringify([key, space])}`, async (signal) => {
    try {
      const { headers, bytes } = await request(path`v1/kv/${key}` + queryOf({ space, consistency: 'local' }), { signal });
      const header = (/** @type {string} */ name) => headers.get(`X-ClusterKit-${name}`) ?? '';
      return { version: Number(header('Version')), bytes, text: textOf(bytes), ttl: header('Ttl'), session: header('Lock-Session') };
    } catch (error) {
      if (failureOf(error).code !== 'not_found') throw error;
      return { version: 0, bytes: new Uint8Array(), text: '', ttl: '', session: '' };
    }
  });
}
