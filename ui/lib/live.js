// Follows the events, and has the store read again when one concerns the view. One event is enough for that, so a flood costs nothing more.
import { call, failureOf } from './api.js';
import { queryOf } from './route.js';
import { pause, refreshAll } from './store.js';
import { mayWait, onCrowded } from './tabs.js';

const GATHER_MS = 200; // between two refreshes
const ASK_MS = 400; // of a tab that may not wait
const RETRY_MS = 1000;
const ECHO_MS = 1200; // GET /v1/check may have been a second old

let followed = '';
let stop = new AbortController();
let echo = 0;

function news() {
  refreshAll();
  clearTimeout(echo);
  echo = setTimeout(refreshAll, ECHO_MS);
}

/** @param {string} types @param {AbortSignal} signal */
async function watch(types, signal) {
  /** @type {number | undefined} */
  let since;
  while (!signal.aborted) {
    try {
      if (since === undefined) {
        since = (await call('v1/events', { signal })).last_seq;
        news();
        await pause(GATHER_MS);
      }
      const waits = mayWait();
      /** @type {EventPage} */
      const page = await call(`v1/events${queryOf({ since, types, limit: 1, wait: waits ? '20s' : '0s' })}`, { signal, timeout: 25000 });
      since = page.events.length ? undefined : page.last_seq;
      if (!waits && since !== undefined) await pause(ASK_MS);
    } catch (error) {
      if (signal.aborted) return;
      if (since !== undefined) refreshAll(); // shows at once that the node is gone
      since = undefined;
      if (failureOf(error).status !== 410) await pause(RETRY_MS);
    }
  }
}

function restart() {
  stop.abort();
  stop = new AbortController();
  if (followed && !document.hidden) watch(followed, stop.signal);
}

/** @param {string[]} types none: follows nothing */
export function follow(types) {
  const wanted = [...new Set(types)].join(',');
  if (wanted === followed) return;
  followed = wanted;
  restart();
}

onCrowded(restart);
document.addEventListener('visibilitychange', () => {
  restart();
  refreshAll();
});
