// Every change asks first. The question stays open while the node works, and shows a refusal in place.
import { failureOf } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { redraw } from '../lib/frame.js';
import { refreshAll } from '../lib/store.js';
import { sentence } from '../lib/words.js';
import { note } from './basics.js';

const TOLD_MS = 6000;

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

export function dismiss() {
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

/** @param {Asking} mine */
async function confirm(mine) {
  if (mine.busy) return;
  Object.assign(mine, { busy: true, failure: undefined });
  redraw();
  try {
    tell(await mine.question.run(mine.key));
    if (asking === mine) dismiss();
  } catch (error) {
    mine.failure = failureOf(error);
    // A repetition with the same key counts once. After a refusal it would only get that refusal again.
    if (mine.failure.outcome === 'not_applied') mine.key = newKey();
    if (asking !== mine) tell(`${mine.question.verb} failed. ${sentence(mine.failure.message)}`);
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
      failure && note('bad', sentence(failure.message), failure.outcome === 'unknown' && ' The change may have been made.')),
    h('div.row.end', {},
      h('button', { type: 'button', autofocus: true, onclick: dismiss }, 'Cancel'),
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
