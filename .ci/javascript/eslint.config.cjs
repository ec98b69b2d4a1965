// The rules of .ci/lint-js. It is CommonJS because only require() finds the tools through NODE_PATH.
const js = require('@eslint/js');
const globals = require('globals');

const PAGES = '**/src/main/resources/**';

module.exports = [
  js.configs.recommended,
  {rules: {eqeqeq: 'error', 'no-var': 'error', 'prefer-const': 'error'}},
  {files: [`${PAGES}/*.{js,mjs}`], languageOptions: {globals: globals.browser}},
  {ignores: [PAGES], languageOptions: {globals: globals.node}},
  // The console's tests pass functions to the browser.
  {files: ['integration-tests/clients/console/**/*.mjs'], languageOptions: {globals: globals.browser}},
];
