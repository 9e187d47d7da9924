// The linter's rules for ui/, examples/nodejs and these tests. scripts/check --new runs it.
import { tool } from './support/tools.js';

const globals = tool('globals');
const parsesMarkup = ['innerHTML', 'outerHTML', 'insertAdjacentHTML', 'setHTMLUnsafe', 'srcdoc', 'createContextualFragment'];

export default [
  tool('@eslint/js').configs.recommended,
  {
    rules: {
      eqeqeq: 'error',
      'max-len': ['error', 180],
      'max-lines': ['error', 300],
      'max-lines-per-function': ['error', 70],
      'no-eval': 'error',
      'no-implied-eval': 'error',
      'no-new-func': 'error',
      'no-var': 'error',
      'prefer-const': 'error',
    },
  },
  {
    files: ['ui/**'],
    languageOptions: { globals: globals.browser },
    rules: { 'no-restricted-properties': ['error', ...parsesMarkup.map((property) => ({ property, message: 'Text stays text: use h().' }))] },
  },
  { files: ['examples/**'], languageOptions: { globals: globals.nodeBuiltin } },
  { files: ['tests/**'], languageOptions: { globals: { ...globals.node, ...globals.browser } } },
];
