// The sign-in form, shown while authentication is enabled.
import { lastRefusal, signIn } from '../lib/access.js';
import { h, submitted } from '../lib/dom.js';
import { sentence } from '../lib/words.js';
import { code, note } from './basics.js';

/** The field has a name, but the policy of the page lets no form be sent: a token cannot get into a URL. */
export const signInForm = () =>
  h('main.sign-in', {}, h('form.card.padded', { onsubmit: submitted((field) => signIn(field('token').trim())) },
    h('img', { src: 'icon.svg', alt: '', width: 32, height: 32 }),
    h('h1', { tabindex: -1 }, 'Authentication is required'),
    h('label', {}, 'Token', h('input', { type: 'password', name: 'token', required: true, autocomplete: 'off', placeholder: 'ck.name.…', 'data-first': true })),
    h('div', { role: 'alert' }, lastRefusal() && note('bad', sentence(lastRefusal()))),
    h('button.primary', {}, 'Sign in'),
    h('p.faint', {}, 'The token stays in this tab until you close it. An administrator creates one with ', code('clusterkit token new'), '.')));
