/** Shows the active editor's language status items: server state, finding counts, configuration, and why linting is slow or incomplete. */
import {
  commands,
  DiagnosticSeverity,
  Disposable,
  type DocumentSelector,
  type Event,
  type LanguageStatusItem,
  LanguageStatusSeverity,
  languages,
  type TextDocument,
  Uri,
  window,
  workspace,
} from 'vscode';
import { type BaseLanguageClient, State } from 'vscode-languageclient';
import { type FileStatus, fileStatus, lintedDocuments } from '../../../core/workspace/protocol';
import {
  checkingRow,
  configurationRow,
  findingsRow,
  incompleteOrSlowRow,
  listUncheckedCommand,
  projectRow,
  type ServerState,
  type SeverityCounts,
  type StatusRow,
} from './status-rows';
import { listUncheckedFiles } from './unchecked-files';
import { showUncheckedSign } from './unchecked-sign';

const selector = [{ language: 'elixir' }, { pattern: '**/*.livemd' }];

/** The debounce delay after typing, and how long to wait for the server before showing a busy indicator. */
const statusDelayMs = 300;

/** Creates the language status items and keeps them up to date. `linted` fires when the diagnostics of a document or of the workspace have arrived. */
export function showStatus(client: BaseLanguageClient, linted: Event<void>): Disposable {
  const findings = languages.createLanguageStatusItem('netsplit.findings', selector);
  findings.name = 'Netsplit: Findings';
  applyRow(findings, findingsRow('starting', undefined, { error: 0, warning: 0, info: 0, hint: 0 }, 0));
  /** The optional status items, by id. Each exists only while it has a row to show. */
  const others = new Map<string, LanguageStatusItem>();

  function show(id: string, name: string, row: StatusRow | undefined, where: DocumentSelector = selector): void {
    if (!row) {
      others.get(id)?.dispose();
      others.delete(id);
      return;
    }
    let item = others.get(id);
    if (!item) {
      item = languages.createLanguageStatusItem(id, where);
      item.name = name;
      others.set(id, item);
    }
    applyRow(item, row);
  }

  async function update(): Promise<void> {
    const document = window.activeTextEditor?.document;
    const state = serverStateOf(client);
    if (!document || languages.match(lintedDocuments, document) === 0) return;
    // A busy server replies only after linting, so show a spinner if the reply is slow.
    const waiting = setTimeout(() => applyRow(findings, checkingRow), statusDelayMs);
    const status = state === 'running' ? await fetchFileStatus(client, document.uri) : undefined;
    clearTimeout(waiting);
    const { here, elsewhere } = countFindings(document);
    applyRow(findings, findingsRow(state, status, here, elsewhere));
    show('netsplit.project', 'Netsplit: Project', status && projectRow(status), lintedDocuments);
    show('netsplit.configuration', 'Netsplit: Configuration', status && configurationRow(status, workspaceRelativePath));
    show('netsplit.limit', 'Netsplit: Limits', status && incompleteOrSlowRow(status), lintedDocuments);
  }

  // Run one update at a time. Requests that arrive meanwhile are coalesced into one more update.
  let updating: Promise<void> | undefined;
  let isAskedAgain = false;
  function refresh(): void {
    if (updating) {
      isAskedAgain = true;
      return;
    }
    updating = update()
      .catch((error: unknown) => client.warn('The language status could not be shown', error, false))
      .finally(() => {
        updating = undefined;
        if (isAskedAgain) {
          isAskedAgain = false;
          refresh();
        }
      });
  }

  let changed: ReturnType<typeof setTimeout> | undefined;
  const textChanged = workspace.onDidChangeTextDocument(({ document }) => {
    if (document !== window.activeTextEditor?.document) return;
    clearTimeout(changed);
    changed = setTimeout(refresh, statusDelayMs);
  });

  refresh();
  return Disposable.from(
    findings,
    textChanged,
    showUncheckedSign(
      async (file) => (client.isRunning() ? fetchFileStatus(client, file) : undefined),
      linted,
      client.onDidChangeState,
      window.onDidChangeActiveTextEditor,
    ),
    { dispose: () => clearTimeout(changed) },
    { dispose: () => others.forEach((item) => void item.dispose()) },
    client.onDidChangeState(refresh),
    window.onDidChangeActiveTextEditor(refresh),
    languages.onDidChangeDiagnostics(refresh),
    linted(refresh),
    commands.registerCommand(listUncheckedCommand, listUncheckedFiles),
    commands.registerCommand('netsplit.openConfig', (uri: string) => window.showTextDocument(Uri.parse(uri))),
  );
}

function applyRow(item: LanguageStatusItem, { text, detail = '', severity, busy = false, command }: StatusRow): void {
  item.text = text;
  item.busy = busy;
  item.severity =
    severity === 'error'
      ? LanguageStatusSeverity.Error
      : severity === 'warning'
        ? LanguageStatusSeverity.Warning
        : LanguageStatusSeverity.Information;
  item.detail = detail;
  item.command = command && { ...command, arguments: [...(command.arguments ?? [])] };
}

function serverStateOf({ state }: BaseLanguageClient): ServerState {
  if (state === State.Running) return 'running';
  return state === State.Starting ? 'starting' : 'stopped';
}

/** Returns undefined if the request fails, as when the server has stopped. The state change triggers another update. */
async function fetchFileStatus(client: BaseLanguageClient, uri: Uri): Promise<FileStatus | undefined> {
  try {
    return await client.sendRequest<FileStatus>(fileStatus, { uri: client.code2ProtocolConverter.asUri(uri) });
  } catch {
    return undefined;
  }
}

function countFindings(document: TextDocument): { readonly here: SeverityCounts; readonly elsewhere: number } {
  const here = { error: 0, warning: 0, info: 0, hint: 0 };
  let elsewhere = 0;
  for (const [uri, diagnostics] of languages.getDiagnostics()) {
    for (const { source, severity } of diagnostics) {
      if (source !== 'netsplit') continue;
      if (uri.toString() === document.uri.toString()) here[severities[severity]]++;
      else elsewhere++;
    }
  }
  return { here, elsewhere };
}

const severities = {
  [DiagnosticSeverity.Error]: 'error',
  [DiagnosticSeverity.Warning]: 'warning',
  [DiagnosticSeverity.Information]: 'info',
  [DiagnosticSeverity.Hint]: 'hint',
} as const;

function workspaceRelativePath(uri: string): string {
  return workspace.asRelativePath(Uri.parse(uri), false);
}
