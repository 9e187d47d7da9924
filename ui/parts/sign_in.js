// The two places that ask for a token: the sign-in form while authentication is enabled, and the notice of a protected cluster.
import { lastRefusal, signIn } from '../lib/access.js';
import { h, submitted } from '../lib/dom.js';
import { sentence } from '../lib/words.js';
import { code, note } from './basics.js';
import { advice } from './explain.js';

const VIEWER_TOKEN = 'clusterkit token new viewer nodes=read values=read services=read groups=read events=read admin=read';
/** The field has a name, but the content security policy lets no form be sent, so a token cannot get into a URL. */
const TOKEN_FIELD = { type: 'password', name: 'token', required: true, autocomplete: 'off', placeholder: 'ck.name.…' };

const onsubmit = submitted((field) => signIn(field('token').trim()));
const refusal = () => h('div', { role: 'alert' }, lastRefusal() && note('bad', sentence(lastRefusal())));

export const signInForm = () =>
  h('main.sign-in', {}, h('form.card.padded', { onsubmit },
    h('img', { src: 'icon.svg', alt: '', width: 32, height: 32 }),
    h('h1', { tabindex: -1 }, 'Authentication is required'),
    h('label', {}, 'Token', h('input', { ...TOKEN_FIELD, 'data-first': true })),
    refusal(),
    h('button.primary', {}, 'Sign in'),
    h('p.faint', {}, 'The token stays in this tab until you close it. An administrator creates one with ', code('clusterkit token new'), '.')));

export const protectedNotice = () =>
  h('section.card.padded.protected', { 'aria-label': 'Access' },
    h('p.lead', {}, h('strong', {}, 'This cluster is protected.'), ' From this machine, you see only its services.'),
    h('p', {}, 'To see everything, create a token on a machine that runs a node, and sign in with it:'),
    h('pre', {}, VIEWER_TOKEN),
    h('form.row', { onsubmit }, h('input.grow', { ...TOKEN_FIELD, 'aria-label': 'Token' }), h('button.primary', {}, 'Sign in')),
    refusal(),
    h('p.faint', {}, advice('On a trusted network, you can instead run `clusterkit access open` on that machine, which gives everyone full access. '
      + 'See docs/operate/security.md')));
