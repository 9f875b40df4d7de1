import js from '@eslint/js';
import globals from 'globals';

const markup = ['innerHTML', 'outerHTML', 'insertAdjacentHTML']
  .map((property) => ({ property, message: 'Text must stay text: use dom.js.' }));

export default [
  { ignores: ['build/'] },
  js.configs.recommended,
  // Only these two files may touch the browser.
  { files: ['**/page/main.js', '**/page/dom.js'], languageOptions: { globals: globals.browser } },
  {
    rules: {
      eqeqeq: 'error',
      'prefer-const': 'error',
      'max-len': ['error', 140],
      'max-lines': ['error', 400],
      'max-lines-per-function': ['error', 70],
      'no-restricted-properties': ['error', ...markup],
    },
  },
];
