/** Mistakes in `.netsplit.json`, published also to a client that pulls: it pulls for Elixir, and this file need not even be open. */
import type { Connection } from 'vscode-languageserver';
import type { ConfigurationFile } from '../../../core/workspace/configurations';
import { pathWithin } from '../../../core/workspace/places';
import * as convert from '../document/to-protocol';
import type { Files } from '../files/open-files';
import { guard } from '../protocol/logged-failures';
import { uriOf } from '../protocol/uris';

export function createConfigurationErrors(connection: Connection, files: Files) {
  /** By file, as JSON. */
  const published = new Map<string, string>();

  function publish(file: string, read: ConfigurationFile | undefined): void {
    const lines = convert.linesOf(read?.text ?? '');
    const errors = (read?.errors ?? []).map((error) => convert.toConfigurationDiagnostic(lines, error));
    const json = JSON.stringify(errors);
    if ((published.get(file) ?? '[]') === json) return;
    published.set(file, json);
    const uri = files.document(file)?.uri ?? uriOf(file).toString();
    guard(connection, 'Publishing', connection.sendDiagnostics({ uri, diagnostics: errors }));
  }

  return {
    publish,
    clearBelow(folder: string): void {
      for (const file of published.keys()) if (pathWithin(folder, file) !== undefined) publish(file, undefined);
    },
  };
}
