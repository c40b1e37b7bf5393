/**
 * Highlights Elixir with semantic tokens if no other extension has a grammar. A grammar of our own would conflict with theirs, and cannot
 * be unregistered.
 */
import {
  CancellationError,
  type CancellationToken,
  Disposable,
  EventEmitter,
  languages,
  SemanticTokens,
  SemanticTokensLegend,
  type TextDocument,
} from 'vscode';
import { type BaseLanguageClient, SemanticTokensRequest, State } from 'vscode-languageclient';
import { semanticTokenTypes } from '../../core/workspace/protocol';
import { unlessContributed } from './other-extensions';

export function provideSemanticTokens(client: BaseLanguageClient): Disposable {
  return unlessContributed(
    ({ grammars }) => grammars?.some(({ language }) => language === 'elixir'),
    () => registerProvider(client),
  );
}

function registerProvider(client: BaseLanguageClient): Disposable {
  const started = new EventEmitter<void>();

  async function provideDocumentSemanticTokens(document: TextDocument, token: CancellationToken): Promise<SemanticTokens> {
    const textDocument = client.code2ProtocolConverter.asTextDocumentIdentifier(document);
    const tokens = client.isRunning()
      ? await client.sendRequest(SemanticTokensRequest.type, { textDocument }, token).catch(() => null)
      : null;
    // On a CancellationError VS Code keeps the existing highlighting, for example while the server restarts.
    if (!tokens) throw new CancellationError();
    return new SemanticTokens(Uint32Array.from(tokens.data));
  }

  return Disposable.from(
    started,
    client.onDidChangeState(({ newState }) => newState === State.Running && started.fire()),
    languages.registerDocumentSemanticTokensProvider(
      { language: 'elixir' },
      { onDidChangeSemanticTokens: started.event, provideDocumentSemanticTokens },
      new SemanticTokensLegend([...semanticTokenTypes]),
    ),
  );
}
