/** Takes back a quote that VS Code closed in a comment or a string. Without a grammar, VS Code takes all text for code. */
import { Disposable, Range, type TextDocument, window, workspace } from 'vscode';
import { contextAfter } from './context';

export function leaveQuotesOpenInText(): Disposable {
  let added: { readonly document: TextDocument; offset: number } | undefined;
  return Disposable.from(
    workspace.onDidChangeTextDocument(({ document, contentChanges, reason }) => {
      if (document.languageId !== 'elixir') return;
      for (const { text, rangeOffset, rangeLength } of contentChanges) {
        if (added?.document === document && rangeOffset <= added.offset) {
          // The quote is either typed over or pushed along.
          if (rangeOffset + rangeLength > added.offset) added = undefined;
          else added.offset += text.length - rangeLength;
        }
        const isClosedQuote = /^(?:""|'')$/.test(text) && reason === undefined && contentChanges.length === 1;
        if (isClosedQuote && contextAfter(document.getText().slice(0, rangeOffset)).isText) added = { document, offset: rangeOffset + 1 };
      }
    }),
    // If another key comes first, VS Code refuses the edit, and the caret moves again.
    window.onDidChangeTextEditorSelection(({ textEditor }) => {
      if (added?.document !== textEditor.document) return;
      const quote = added.document.positionAt(added.offset);
      // The caret is elsewhere if the pair was pasted, or came from another edit.
      if (!textEditor.selection.active.isEqual(quote)) added = undefined;
      else
        void textEditor.edit((builder) => builder.delete(new Range(quote, quote.translate(0, 1))), {
          undoStopBefore: false,
          undoStopAfter: false,
        });
    }),
  );
}
