import js from '@eslint/js';
import globals from 'globals';

/** Names and data come from the ensemble's clients, so nothing may turn a string into markup. */
const MARKUP = '/^(innerHTML|outerHTML|insertAdjacentHTML|srcdoc|setHTMLUnsafe|createContextualFragment)$/';

export default [
  { ignores: ['target'] },
  js.configs.recommended,
  {
    rules: {
      eqeqeq: ['error', 'always', { null: 'ignore' }],
      'no-eval': 'error',
      'no-new-func': 'error',
      'prefer-const': 'error',
      'no-restricted-syntax': [
        'error',
        { selector: `Identifier[name=${MARKUP}], Literal[value=${MARKUP}]`, message: 'Build elements with el().' },
      ],
    },
  },
  { files: ['src/main/**'], languageOptions: { globals: globals.browser } },
  { files: ['src/test/**', '*.config.js'], languageOptions: { globals: { ...globals.node, ...globals.browser } } },
];
