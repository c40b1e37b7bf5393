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
  Uri,
  workspace,
} from 'vscode';
import { type BaseLanguageClient, SemanticTokensRequest, State } from 'vscode-languageclient';
import { semanticTokenTypes } from '../../../core/workspace/protocol';
import { distributedPatternOf, markDistributed, semanticTokenModifiers } from './distributed-tokens';
import { unlessContributed } from './other-extensions';

export function provideSemanticTokens(client: BaseLanguageClient, extension: Uri): Disposable {
  return unlessContributed(
    ({ grammars }) => grammars?.some(({ language }) => language === 'elixir'),
    () => registerProvider(client, extension),
  );
}

function registerProvider(client: BaseLanguageClient, extension: Uri): Disposable {
  const started = new EventEmitter<void>();
  const distributed = workspace.fs
    .readFile(Uri.joinPath(extension, 'syntaxes/primitives.tmLanguage.json'))
    .then((grammar) => distributedPatternOf(new TextDecoder().decode(grammar)));

  async function provideDocumentSemanticTokens(document: TextDocument, token: CancellationToken): Promise<SemanticTokens> {
    const textDocument = client.code2ProtocolConverter.asTextDocumentIdentifier(document);
    const text = document.getText();
    const tokens = client.isRunning()
      ? await client.sendRequest(SemanticTokensRequest.type, { textDocument }, token).catch(() => null)
      : null;
    // On a CancellationError VS Code keeps the existing highlighting, for example while the server restarts.
    if (!tokens) throw new CancellationError();
    return new SemanticTokens(markDistributed(tokens.data, text, await distributed));
  }

  return Disposable.from(
    started,
    client.onDidChangeState(({ newState }) => newState === State.Running && started.fire()),
    languages.registerDocumentSemanticTokensProvider(
      { language: 'elixir' },
      { onDidChangeSemanticTokens: started.event, provideDocumentSemanticTokens },
      new SemanticTokensLegend([...semanticTokenTypes], semanticTokenModifiers),
    ),
  );
}
