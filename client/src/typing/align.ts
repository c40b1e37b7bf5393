/**
 * Aligns `end`, `else` and clauses with their block as they are typed. VS Code's indentation rules would also move `endpoint` and lines of
 * a heredoc, and move only one level. Formatting on type is off by default, and turning it on would affect other extensions.
 */
import { type Disposable, Range, type TextDocumentContentChangeEvent, type TextEditor, window, workspace } from 'vscode';
import { contextAfter, indentationOf } from './context';
import { closesBody, indentationFor } from './indentation';

/** A line to align. A new line has copied the indentation of the line above, so it moves with it. */
interface Typed {
  readonly line: number;
  readonly isNew: boolean;
}

export function alignWhileTyping(): Disposable {
  const aligners = new WeakMap<TextEditor, ReturnType<typeof createAligner>>();
  return workspace.onDidChangeTextDocument(({ document, contentChanges, reason }) => {
    const editor = window.activeTextEditor;
    if (document.languageId !== 'elixir' || editor?.document !== document) return;
    if (workspace.getConfiguration('editor', document).get('autoIndent') !== 'full') return;
    const aligner = aligners.get(editor) ?? createAligner(editor);
    aligners.set(editor, aligner);
    if (reason !== undefined || editor.selections.length > 1) aligner.forget();
    else aligner.follow(contentChanges);
  });
}

function createAligner(editor: TextEditor): { forget(): void; follow(changes: readonly TextDocumentContentChangeEvent[]): void } {
  const { document } = editor;
  let pending: readonly Typed[] = [];
  /** Where the latest keyword was before it moved. It goes back if it turns out to be the start of a name. */
  let moved: { readonly line: number; readonly from: string } | undefined;
  let isAligning = false;

  function forget(): void {
    pending = [];
    moved = undefined;
  }

  const textAbove = (line: number) => document.getText(new Range(0, 0, line, 0));

  function note({ range, text }: TextDocumentContentChangeEvent): void {
    const { line, character } = range.start;
    if (!range.isSingleLine || /\n[^\n]*[\S\n]|\S\s*\n/.test(text)) forget();
    else if (text.includes('\n')) pending = [...pending.filter((typed) => typed.line <= line), { line: line + 1, isNew: true }];
    else if (/^\S$/.test(text) && line < document.lineCount) {
      const typed = document.lineAt(line).text.slice(0, character + 1);
      const pastKeyword = typed.length - (closesBody.exec(typed.slice(0, -1))?.[0].length ?? typed.length);
      if (closesBody.exec(typed)?.[0] === typed) moved = undefined;
      else if (pastKeyword !== 1 && !typed.endsWith('->')) return;
      if (!contextAfter(textAbove(line) + typed).isText) pending = [...pending, { line, isNew: false }];
    }
  }

  function editsFor(typed: readonly Typed[]): readonly (readonly [Range, string])[] {
    const unit = editor.options.insertSpaces ? ' '.repeat(Number(editor.options.indentSize)) : '\t';
    const lines = document.getText().split(/\r?\n/);
    let shift = 0;
    return [...new Set(typed.map(({ line }) => line))].flatMap((line) => {
      const text = lines[line] ?? '';
      const isNew = typed.some((one) => one.line === line && one.isNew);
      // VS Code has trimmed a blank line that the caret left.
      if (text === '' && line !== typed.at(-1)?.line) return [];
      const current = indentationOf(text);
      let usual = isNew && shift !== 0 ? unit.charAt(0).repeat(Math.max(0, current.length + shift)) : current;
      if (!isNew && moved?.line === line) usual = moved.from;
      const wanted = indentationFor([...lines.slice(0, line), ''].join('\n'), text, unit) ?? usual;
      if (closesBody.test(text)) moved = { line, from: usual };
      shift = wanted.length - current.length;
      lines[line] = wanted + text.slice(current.length);
      return wanted === current ? [] : [[new Range(line, 0, line, current.length), wanted] as const];
    });
  }

  /** VS Code refuses an edit if another key came first. The lines are then aligned again, in the new text. */
  async function align(): Promise<void> {
    isAligning = true;
    while (pending.length > 0) {
      const [typed, { version }] = [pending, document];
      const edits = editsFor(typed);
      const isDone =
        edits.length === 0 ||
        (await editor.edit(
          (builder) => {
            for (const [range, indentation] of edits) {
              // Unlike a replacement, these leave the caret after the indentation, with nothing selected.
              builder.delete(range);
              builder.insert(range.end, indentation);
            }
          },
          { undoStopBefore: false, undoStopAfter: false },
        ));
      if (isDone || document.version === version) pending = pending.filter((one) => !typed.includes(one));
    }
    isAligning = false;
  }

  return {
    forget,
    follow(changes) {
      // A key inserts in one place. A formatter or a fix may insert in several.
      if (changes.filter(({ text }) => /[\S\n]/.test(text)).length > 1) return forget();
      for (const change of changes) note(change);
      // An edit throws only if the editor has been closed.
      if (!isAligning) align().catch(forget);
    },
  };
}
