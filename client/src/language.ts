/** Comments and brackets of Elixir, for an editor in which no other extension defines them. */
import { type Disposable, type LanguageConfiguration, languages } from 'vscode';
import { unlessContributed } from './other-extensions';

/**
 * `do` and `end` are left out: VS Code would take `do:` for a bracket that nothing closes. So are `<<` and `>>`: VS Code would insert the
 * `>>`, and does not type over a closer of two characters.
 */
const configuration: LanguageConfiguration = {
  comments: { lineComment: '#' },
  brackets: [
    ['{', '}'],
    ['[', ']'],
    ['(', ')'],
  ],
};

/** Registers the configuration only while no other extension provides one, because ours would override it. */
export function configureLanguage(): Disposable {
  return unlessContributed(
    (contributes) => contributes.languages?.some(({ id, configuration }) => id === 'elixir' && configuration !== undefined),
    () => languages.setLanguageConfiguration('elixir', configuration),
  );
}
