/** The two snippet files that package.json contributes, relative to the extension. */

/** The snippets of `snippets/source`, and the short ones for `:ra` and discovery. `npm run generate` writes it. */
export const committedSnippetsFile = 'snippets/elixir.code-snippets';

/** The wizard's other templates. The build writes it. */
export const builtSnippetsFile = 'dist/wizard.code-snippets';
