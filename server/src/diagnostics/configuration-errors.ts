/**
 * Publishes errors and warnings in `.netsplit.json`. They are pushed even to clients that pull diagnostics, which do not pull for this file and may not
 * have it open.
 */
import { findNodeAtLocation, parseTree } from 'jsonc-parser';
import { type Connection, DiagnosticSeverity } from 'vscode-languageserver';
import type { ConfigurationError } from '../../../core/lint/configuration';
import type { ConfigurationFile } from '../../../core/workspace/configurations';
import { pathWithin } from '../../../core/workspace/places';
import * as convert from '../document/to-protocol';
import type { OverlayFileSystem } from '../files/open-files';
import { logRejection } from '../protocol/logged-failures';
import { uriOf } from '../protocol/uris';

export function createConfigurationErrorPublisher(connection: Connection, files: OverlayFileSystem) {
  /** The diagnostics last published for each file, as JSON, to avoid resending them. */
  const published = new Map<string, string>();

  function publish(file: string, read: ConfigurationFile | undefined): void {
    const lines = convert.linesOf(read?.text ?? '');
    const errors = read ? [...read.errors, ...baselineErrors(read)] : [];
    const diagnostics = [
      ...errors.map((error) => convert.toConfigurationDiagnostic(lines, error, DiagnosticSeverity.Error)),
      ...(read?.warnings ?? []).map((warning) => convert.toConfigurationDiagnostic(lines, warning, DiagnosticSeverity.Warning)),
    ];
    const json = JSON.stringify(diagnostics);
    if ((published.get(file) ?? '[]') === json) return;
    published.set(file, json);
    const uri = files.document(file)?.uri ?? uriOf(file).toString();
    logRejection(connection, 'Publishing', connection.sendDiagnostics({ uri, diagnostics }));
  }

  return {
    publish,
    clearBelow(folder: string): void {
      for (const file of published.keys()) if (pathWithin(folder, file) !== undefined) publish(file, undefined);
    },
  };
}

function baselineErrors({ baseline, text, errors }: ConfigurationFile): readonly ConfigurationError[] {
  if (!baseline || !('problem' in baseline) || errors.length > 0) return [];
  const root = parseTree(text);
  const node = root && findNodeAtLocation(root, ['baseline']);
  if (!node) return [];
  const advice = `${baseline.problem === 'is not valid' ? 'Repair it, or delete it. ' : ''}To write it, run “Netsplit: Write a Baseline” in VS Code, or \`netsplit check --write-baseline ${node.value}\` in this folder.`;
  const message = `The baseline ${baseline.problem}: ${baseline.reason}. All findings are shown. ${advice}`;
  return [{ message, range: { start: node.offset, end: node.offset + node.length } }];
}
