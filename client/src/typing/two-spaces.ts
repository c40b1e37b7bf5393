/** Indents Elixir by two spaces. A default in the manifest would also apply beside another Elixir extension. */
import { Disposable, type TextDocument, window, workspace } from 'vscode';

export function indentByTwoSpaces(): Disposable {
  const seen = new WeakSet<TextDocument>();
  function update(): void {
    for (const editor of window.visibleTextEditors) {
      const { document } = editor;
      if (document.languageId !== 'elixir' || seen.has(document)) continue;
      seen.add(document);
      if (!hasOwnIndentation(document)) editor.options = { tabSize: 2, insertSpaces: true };
    }
  }
  update();
  // A document is opened again when its language changes.
  return Disposable.from(window.onDidChangeVisibleTextEditors(update), workspace.onDidOpenTextDocument(update));
}

/** Whether the user has set the indentation for Elixir, or VS Code has detected it in the file. */
function hasOwnIndentation(document: TextDocument): boolean {
  const settings = workspace.getConfiguration('editor', document);
  return (
    ['tabSize', 'indentSize', 'insertSpaces'].some((name) => settings.inspect(name)?.languageIds?.includes('elixir')) ||
    (settings.get('detectIndentation', true) && /^[ \t]+\S/m.test(document.getText()))
  );
}
