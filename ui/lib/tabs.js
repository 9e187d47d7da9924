// A browser has six connections to a host for all its tabs. So only the two oldest visible tabs keep a request waiting.
// Web Locks would need HTTPS.

const WAITING_TABS = 2;
const FORGET_MS = 5000; // a tab that has crashed

const me = Date.now() + Math.random();
const channel = new BroadcastChannel('clusterkit.tabs');
/** @type {Map<number, number>} the older tabs, and when each was heard */
const older = new Map();
let changed = () => {};

export function mayWait() {
  for (const [tab, heard] of older) if (Date.now() - heard > FORGET_MS) older.delete(tab);
  return older.size < WAITING_TABS;
}

/** @param {() => void} handler runs when this tab has to stop waiting */
export function onCrowded(handler) {
  changed = handler;
}

/** @param {boolean} [visible] @param {boolean} [arrives] the others answer */
export const announce = (visible = !document.hidden, arrives = false) => channel.postMessage({ tab: me, visible, arrives });

channel.onmessage = (/** @type {MessageEvent} */ message) => {
  const { tab, visible, arrives } = message.data;
  if (tab > me) {
    if (arrives) announce();
    return;
  }
  const waited = mayWait();
  if (visible) older.set(tab, Date.now());
  else older.delete(tab);
  if (waited && !mayWait()) changed();
};

addEventListener('pagehide', () => announce(false));
document.addEventListener('visibilitychange', () => announce(!document.hidden, true));
announce(!document.hidden, true);
