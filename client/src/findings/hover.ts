/**
 * Puts the hover of a finding above the documentation that another extension shows there. VS Code has no priorities for hovers: the provider
 * that was registered last comes first. No event tells when another language server starts, so ours is renewed while a finding is in sight.
 */
import { Disposable, type HoverProvider, languages, type Position, type TextDocument, window } from 'vscode';
import { type BaseLanguageClient, type HoverMiddleware, HoverRequest } from 'vscode-languageclient';

const renewalMs = 1000;

const findingsIn = ({ uri, languageId }: TextDocument) =>
  languageId === 'elixir' ? languages.getDiagnostics(uri).filter(({ source }) => source?.startsWith('netsplit')) : [];

const isOnFinding = (document: TextDocument, position: Position) => findingsIn(document).some(({ range }) => range.contains(position));

/** Leaves the language client the hovers that only explain a call. They need not come first. */
export const hoverOutsideFindings: NonNullable<HoverMiddleware['provideHover']> = (document, position, token, next) =>
  isOnFinding(document, position) ? null : next(document, position, token);

export function showFindingsFirst(client: BaseLanguageClient): Disposable {
  const registrations: Disposable[] = [];
  let registered = 0;
  let newestAsked = 0;

  /** Keeps the previous provider for a request that is on its way. It falls silent once VS Code has asked a newer one. */
  function renew(): void {
    const own = ++registered;
    const provider: HoverProvider = {
      async provideHover(document, position, token) {
        newestAsked = Math.max(newestAsked, own);
        if (own < newestAsked || !client.isRunning() || !isOnFinding(document, position)) return null;
        const place = client.code2ProtocolConverter.asTextDocumentPositionParams(document, position);
        return client.protocol2CodeConverter.asHover(await client.sendRequest(HoverRequest.type, place, token).catch(() => null));
      },
    };
    if (registrations.push(languages.registerHoverProvider({ language: 'elixir' }, provider)) > 2) registrations.shift()?.dispose();
  }

  renew();
  const timer = setInterval(() => {
    if (window.visibleTextEditors.some(({ document }) => findingsIn(document).length > 0)) renew();
  }, renewalMs);
  return new Disposable(() => {
    clearInterval(timer);
    Disposable.from(...registrations).dispose();
  });
}
