/** Comments, brackets, quotes and indentation of Elixir, for an editor in which no other extension defines them. */
import { type Disposable, IndentAction, type LanguageConfiguration, languages } from 'vscode';
import { closesBlock, opensBlock, opensClause } from './indentation';
import { unlessContributed } from './other-extensions';

const brackets: [string, string][] = [
  ['{', '}'],
  ['[', ']'],
  ['(', ')'],
];

/**
 * Omits `do`/`end`, because VS Code would treat `do:` as an unclosed bracket. Omits `<<`/`>>`, because VS Code would auto-insert `>>` but
 * cannot type over a two-character closing bracket.
 */
const configuration: LanguageConfiguration = {
  comments: { lineComment: '#' },
  brackets,
  autoClosingPairs: [
    ...brackets.map(([open, close]) => ({ open, close })),
    ...['"', "'"].flatMap((quote) => [
      { open: quote, close: quote },
      // The longest opening wins, so nothing is added to a heredoc's delimiter, a character, `name`'s or an escape.
      ...[quote + quote, '?', '`', '\\'].map((before) => ({ open: before + quote, close: '' })),
    ]),
  ],
  indentationRules: { increaseIndentPattern: opensBlock, decreaseIndentPattern: closesBlock },
  onEnterRules: [opensBlock, opensClause].map((beforeText) => ({ beforeText, action: { indentAction: IndentAction.Indent } })),
};

/** Registers the configuration only while no other extension provides one, because ours would override it. */
export function configureLanguage(): Disposable {
  return unlessContributed(
    (contributes) => contributes.languages?.some(({ id, configuration }) => id === 'elixir' && configuration !== undefined),
    () => languages.setLanguageConfiguration('elixir', configuration),
  );
}
