/** The client's capabilities, read once from its `initialize` request. */
import { DiagnosticTag, type InitializeParams, MarkupKind } from 'vscode-languageserver';
import type { InitializationOptions } from '../../../core/workspace/protocol';

export interface ClientSupport {
  readonly options: InitializationOptions;
  /** Whether the client pulls diagnostics. If not, the server publishes them. */
  readonly pull: boolean;
  readonly dynamicPull: boolean;
  readonly refresh: boolean;
  readonly configuration: boolean;
  readonly dynamicConfiguration: boolean;
  readonly watchedFiles: boolean;
  readonly folders: boolean;
  readonly documentChanges: boolean;
  readonly snippetEdits: boolean;
  readonly changeAnnotations: boolean;
  readonly createsFiles: boolean;
  /** Whether the server can ask the user a question, and then apply an edit. */
  readonly asksBeforeEdit: boolean;
  readonly showsDocuments: boolean;
  readonly codeActionLiterals: boolean;
  readonly hoverMarkdown: boolean;
  readonly relatedInformation: boolean;
  readonly codeDescription: boolean;
  readonly unnecessaryTag: boolean;
}

export function supportOf(params: InitializeParams): ClientSupport {
  const { textDocument, workspace, window } = params.capabilities;
  const options: unknown = params.initializationOptions;
  // Read the display capabilities from `diagnostic` if the client declares them there, and otherwise from `publishDiagnostics`.
  const display = textDocument?.diagnostic?.relatedInformation === undefined ? textDocument?.publishDiagnostics : textDocument.diagnostic;
  return {
    options: isInitializationOptions(options) ? options : {},
    pull: textDocument?.diagnostic !== undefined,
    dynamicPull: textDocument?.diagnostic?.dynamicRegistration === true,
    refresh: workspace?.diagnostics?.refreshSupport === true,
    configuration: workspace?.configuration === true,
    dynamicConfiguration: workspace?.didChangeConfiguration?.dynamicRegistration === true,
    watchedFiles: workspace?.didChangeWatchedFiles?.dynamicRegistration === true,
    folders: workspace?.workspaceFolders === true,
    documentChanges: workspace?.workspaceEdit?.documentChanges === true,
    snippetEdits: workspace?.workspaceEdit?.snippetEditSupport === true,
    changeAnnotations: workspace?.workspaceEdit?.changeAnnotationSupport !== undefined,
    createsFiles: workspace?.workspaceEdit?.resourceOperations?.includes('create') === true,
    asksBeforeEdit: workspace?.applyEdit === true && window?.showMessage !== undefined,
    showsDocuments: window?.showDocument?.support === true,
    codeActionLiterals: textDocument?.codeAction?.codeActionLiteralSupport !== undefined,
    hoverMarkdown: textDocument?.hover?.contentFormat?.includes(MarkupKind.Markdown) === true,
    relatedInformation: display?.relatedInformation === true,
    codeDescription: display?.codeDescriptionSupport === true,
    unnecessaryTag: display?.tagSupport?.valueSet.includes(DiagnosticTag.Unnecessary) === true,
  };
}

/** Options of a different shape are assumed to be meant for another server, and are ignored. */
function isInitializationOptions(value: unknown): value is InitializationOptions {
  if (typeof value !== 'object' || value === null) return false;
  const { pages, commands, commandLinks, previewsConflicts, files } = value as Record<string, unknown>;
  return (
    (pages === undefined || typeof pages === 'string') &&
    (commands === undefined || (Array.isArray(commands) && commands.every((command) => typeof command === 'string'))) &&
    (commandLinks === undefined || typeof commandLinks === 'boolean') &&
    (previewsConflicts === undefined || typeof previewsConflicts === 'boolean') &&
    (files === undefined || typeof files === 'boolean')
  );
}
