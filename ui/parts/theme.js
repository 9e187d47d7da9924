// Light or dark: as the system says, until somebody chooses the other one.
import { stored } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { redraw } from '../lib/frame.js';
import { icon } from './icons.js';

const THEME = 'clusterkit.theme';
const { dataset } = document.documentElement;
const systemIsDark = () => matchMedia('(prefers-color-scheme: dark)').matches;
const isDark = () => (dataset.theme ? dataset.theme === 'dark' : systemIsDark());

function toggle() {
  const dark = !isDark();
  dataset.theme = stored('localStorage', THEME, dark === systemIsDark() ? '' : dark ? 'dark' : 'light');
  redraw();
}

dataset.theme = stored('localStorage', THEME);

export const themeButton = () =>
  h('button.plain', { type: 'button', onclick: toggle, 'aria-label': 'Dark theme', title: 'Dark theme', 'aria-pressed': String(isDark()) }, icon('theme'));
