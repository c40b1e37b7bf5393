/** Converts syntax highlights to LSP semantic tokens. */
import { type SemanticTokens, SemanticTokensBuilder } from 'vscode-languageserver';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { createHighlighter, type HighlightKind } from '../../../core/elixir/highlight';
import { maxFileSize } from '../../../core/workspace/files';
import { semanticTokenTypes } from '../../../core/workspace/protocol';

/** Only standard types: every theme with semantic highlighting has colours for them. */
const tokenTypes: Readonly<Record<HighlightKind, (typeof semanticTokenTypes)[number]>> = {
  atom: 'enumMember',
  attribute: 'decorator',
  comment: 'comment',
  function: 'function',
  keyword: 'keyword',
  module: 'class',
  number: 'number',
  string: 'string',
  variable: 'variable',
};

/** No tokens for a document that is not open, or too large to parse. */
export async function semanticTokensOf(document: TextDocument | undefined): Promise<SemanticTokens> {
  const highlight = await createHighlighter();
  const text = document?.getText() ?? '';
  if (!document || text.length > maxFileSize) return { data: [] };
  const builder = new SemanticTokensBuilder();
  for (const { start, end, kind } of highlight(text)) {
    const type = semanticTokenTypes.indexOf(tokenTypes[kind]);
    // A token cannot span lines.
    for (const { 0: piece, index } of text.slice(start, end).matchAll(/[^\r\n]+/g)) {
      const { line, character } = document.positionAt(start + index);
      builder.push(line, character, piece.length, type, 0);
    }
  }
  return { data: builder.build().data };
}
