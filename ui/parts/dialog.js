// Every change asks first. The question stays open while the node works, and shows a refusal in place.
import { call, failureOf } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { redraw } from '../lib/frame.js';
import { refreshAll, use } from '../lib/store.js';
import { sentence } from '../lib/words.js';
import { note } from './basics.js';

const TOLD_MS = 6000;
const PREVIEW_MS = 5000;

/** @typedef {{ question: Question, key: string, busy: boolean, failure?: Failure }} Asking */
/** @type {Asking | undefined} */
let asking;
let told = '';
let toldTimer = 0;

const newKey = () => `page-${crypto.getRandomValues(new Uint32Array(4)).join('-')}`;

/** @param {Question} question */
export function ask(question) {
  asking = { question, key: newKey(), busy: false };
  redraw();
}

/**
 * Returns the reader of a dry run for one dialog. It shows neither the result of an earlier dialog, nor one that the node no longer confirms.
 * @param {string} target @returns {() => Resource<any>}
 */
export function preview(target, method = 'GET') {
  const key = newKey();
  return () => {
    const { data, error, at } = use(key, (signal) => call(target, { method, signal }), PREVIEW_MS);
    return error ? { error, at } : { data, at };
  };
}

/** A request that was sent cannot be canceled. The dialog closes anyway, because the node may hang. */
export function dismiss() {
  if (asking?.busy) tell(`${asking.question.verb} was sent, and may still take effect.`);
  asking = undefined;
  redraw();
}

/** @param {string} text */
function tell(text) {
  told = text;
  clearTimeout(toldTimer);
  if (text) toldTimer = setTimeout(() => tell(''), TOLD_MS);
  redraw();
}

/** @param {Failure} failure */
const described = ({ message, outcome }) => sentence(message) + (outcome === 'unknown' ? ' The change may have been made.' : '');

/** @param {Asking} mine */
async function confirm(mine) {
  if (mine.busy) return;
  Object.assign(mine, { busy: true, failure: undefined });
  redraw();
  try {
    tell(await mine.question.run(mine.key));
    if (asking === mine) asking = undefined;
  } catch (error) {
    mine.failure = failureOf(error);
    // A repetition with the same key counts once. After a refusal it would only get that refusal again.
    if (mine.failure.outcome === 'not_applied') mine.key = newKey();
    if (asking !== mine) tell(`${mine.question.verb}: ${described(mine.failure)}`);
  }
  mine.busy = false;
  refreshAll();
  redraw();
}

/** @param {Asking} mine */
function content(mine) {
  const { question: { title, body, verb, danger, ready }, failure, busy } = mine;
  return [
    h('h2', { id: 'question' }, title),
    h('div.stack', { id: 'consequences' }, body()),
    h('div', { role: 'alert' },
      failure && note('bad', described(failure))),
    busy && h('p.faint', {}, 'The request was sent. Closing this dialog does not cancel it.'),
    h('div.row.end', { key: 'buttons' },
      h('button', { type: 'button', autofocus: true, onclick: dismiss }, busy || failure?.outcome === 'unknown' ? 'Close' : 'Cancel'),
      h('button', { type: 'button', class: danger ? 'danger' : 'primary', disabled: ready?.() === false, onclick: () => confirm(mine) },
        busy ? 'Working…' : verb)),
  ];
}

export const dialog = () => [
  h('dialog', { 'aria-labelledby': asking && 'question', 'aria-describedby': asking && 'consequences', oncancel: dismiss }, asking && content(asking)),
  h('div.toast', { role: 'status' }, told && h('p', {}, told)),
];

/** After a frame. The browser keeps the focus in a modal dialog, and gives it back. */
export function showDialog() {
  const element = document.querySelector('dialog');
  if (asking && !element?.open) element?.showModal();
  if (!asking && element?.open) element.close();
}
