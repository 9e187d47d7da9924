// Asks for a token: in a form while the node shows nothing, or above the view.
import { isRestricted, lastRefusal, may, signIn, signOut } from '../lib/access.js';
import { hasToken } from '../lib/api.js';
import { drafts, keep } from '../lib/drafts.js';
import { h, submitted } from '../lib/dom.js';
import { redraw } from '../lib/frame.js';
import { count, sentence } from '../lib/words.js';
import { button, code, note } from './basics.js';
import { advice } from './explain.js';

const VIEWER_TOKEN = 'clusterkit token new viewer nodes=read values=read services=read groups=read events=read admin=read';
/** The field has a name, but the content security policy lets no form be sent, so a token cannot get into a URL. */
const TOKEN_FIELD = { type: 'password', name: 'token', required: true, autocomplete: 'off', placeholder: 'ck.name.…' };

let wanted = false;

export function askForToken() {
  wanted = true;
  redraw();
}

/** @param {string} token */
function enter(token) {
  wanted = false;
  signIn(token);
}

const onsubmit = submitted((field) => enter(field('token').trim()));

const refusal = (text = lastRefusal()) => h('div', { role: 'alert' }, text && note('bad', sentence(text)));

/** @param {number} n */
const kept = (n) => note('info', `This tab keeps ${count(n, 'unsaved edit')} for a token with write permission, until you sign out.`);

/** @param {Failure} failure */
export const signInForm = (failure) =>
  h('main.sign-in', {}, h('form.card.padded', { onsubmit },
    h('img', { src: 'icon.svg', alt: '', width: 32, height: 32 }),
    h('h1', { tabindex: -1 }, failure.status === 401 ? 'Authentication is required' : failure.status ? 'No access' : 'No contact'),
    h('label', {}, 'Token', h('input', { ...TOKEN_FIELD, 'data-first': true })),
    refusal(lastRefusal() || (failure.status === 401 ? '' : `${sentence(failure.message)} Retrying`)),
    h('button.primary', {}, 'Sign in'),
    drafts.size > 0 && kept(drafts.size),
    (hasToken() || drafts.size > 0) && button('Sign out', signOut),
    h('p.faint', {}, 'The token stays in this tab until you close it. An administrator creates one with ', code('clusterkit token new'), '.')));

export function accessNotice() {
  const restricted = isRestricted();
  const hidden = [...drafts.keys()].filter((key) => !may('values', 'write', key));
  return (restricted || wanted || hidden[0] || lastRefusal()) && h('section.card.padded.protected', { 'aria-label': 'Access' },
    restricted && [
      h('p.lead', {}, h('strong', {}, 'This cluster is protected.'), ' From this machine, you see only its services.'),
      h('p', {}, 'To see everything, create a token on a machine that runs a node, and sign in with it:'),
      h('pre', {}, VIEWER_TOKEN),
    ],
    hidden[0] && kept(hidden.length),
    h('form.row', { onsubmit }, h('input.grow', { ...TOKEN_FIELD, 'aria-label': 'Token' }), h('button.primary', {}, 'Sign in'),
      hidden[0] ? button('Discard', () => hidden.forEach((key) => keep(key))) : !restricted && button('Use no token', () => enter(''))),
    refusal(),
    restricted && h('p.faint', {}, advice('On a trusted network, you can instead run `clusterkit access open` on that machine, which gives everyone full access. '
      + 'See docs/operate/security.md')));
}
