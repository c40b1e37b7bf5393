/** Comments and brackets of Elixir, for an editor in which no other extension defines them. */
import { type Disposable, type LanguageConfiguration, languages } from 'vscode';
import { unlessContributed } from './other-extensions';

/**
 * Omits `do`/`end`, because VS Code would treat `do:` as an unclosed bracket. Omits `<<`/`>>`, because VS Code would auto-insert `>>` but
 * cannot type over a two-character closing bracket.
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
