/**
 * Makes an untitled plain-text file Elixir when a module is pasted into it. `firstLine` in package.json does that even before the extension
 * is active, but cannot look past a leading comment.
 */
import { type Disposable, languages, workspace } from 'vscode';
import { startsWithModule } from './module-start';

export function detectPastedModules(): Disposable {
  return workspace.onDidChangeTextDocument(({ document, contentChanges }) => {
    if (!document.isUntitled || document.languageId !== 'plaintext') return;
    if (contentChanges.some(({ text }) => startsWithModule(text)) && startsWithModule(document.getText()))
      void languages.setTextDocumentLanguage(document, 'elixir');
  });
}
