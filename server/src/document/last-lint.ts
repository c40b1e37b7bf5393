/** Keeps the last lint of each open document, because an editor asks for code actions at each move of the caret, and for hovers. */
import type { TextDocument } from 'vscode-languageserver-textdocument';
import type { ShownFile } from './hide-baseline';
import type { FileLinter } from './linting';

export interface ShownLinter extends FileLinter {
  readonly hidesBaseline?: true;
}

export interface TimedLint {
  readonly linted: ShownFile;
  /** In milliseconds. */
  readonly took: number;
}

export function timedLint({ lint }: FileLinter, text: string, expandFor?: ReadonlySet<string>): TimedLint {
  const started = performance.now();
  const linted = lint(text, expandFor);
  return { linted, took: performance.now() - started };
}

interface LastLint {
  /** The text and the settings, compared with `===`. */
  readonly inputs: readonly unknown[];
  readonly lint: TimedLint;
}

/** Returns a function that lints a document only if its text, its settings or its project has changed since the last call. */
export function createLintOnce(): (document: TextDocument, linter: ShownLinter) => TimedLint {
  // A lint refers to its whole project. The weak key frees both at the project's next change, also for a tab that is not linted again.
  const lastLints = new WeakMap<TextDocument, WeakMap<object, LastLint>>();
  return (document, linter) => {
    const { settings, project = document, hidesBaseline } = linter;
    const text = document.getText();
    // `configuration` is a new object whenever its file or its baseline was read again.
    const inputs = [text, settings.root, settings.identity(), settings.configuration, hidesBaseline];
    const last = lastLints.get(document)?.get(project);
    if (last?.inputs.every((input, index) => input === inputs[index])) return last.lint;
    const lint = timedLint(linter, text);
    lastLints.set(document, new WeakMap([[project, { inputs, lint }]]));
    return lint;
  };
}
