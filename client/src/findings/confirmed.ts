/** Hides the diagnostic of a lint finding while a race's diagnostic confirms it, so that the bug is reported once, and those of a deleted file. */
import { type Diagnostic, type DiagnosticCollection, languages, type Range, type Uri, workspace } from 'vscode';
import { DiagnosticCollectionSource, type LanguageClientOptions } from 'vscode-languageclient';
import { isDeleted, onDidChangeFiles } from '../ui/freshness';

export interface ConfirmedFinding {
  readonly rule: string;
  readonly uri: Uri;
  /** Zero-based. */
  readonly line: number;
  /** The location of the race diagnostic that confirms the finding. */
  readonly by: { readonly uri: Uri; readonly range: Range };
}

export interface ConfirmedFindingFilter {
  /** Gives the language client diagnostic collections that filter out the hidden findings. */
  readonly collections: NonNullable<LanguageClientOptions['diagnosticCollectionProvider']>;
  /** Hides these findings, and shows all others again. */
  hide(findings: readonly ConfirmedFinding[]): void;
  /**
   * Updates the hidden findings after an edit. Takes effect with the linter's next diagnostics, because the current ones still have their
   * old lines.
   */
  move(findings: readonly ConfirmedFinding[]): void;
  /** Returns the hidden findings whose race diagnostic intersects the range. */
  behind(uri: Uri, range: Range): readonly ConfirmedFinding[];
}

export function createConfirmedFindingFilter(): ConfirmedFindingFilter {
  let confirmed: readonly ConfirmedFinding[] = [];
  /** The server's unfiltered diagnostics, by file URI. */
  const reported = new Map<string, readonly Diagnostic[]>();
  let publish = (_uri: Uri): void => {};

  const isHidden = (file: Uri, { code, range }: Diagnostic): boolean =>
    confirmed.some(
      ({ rule, uri, line }) =>
        rule === (typeof code === 'object' ? code.value : code) && line === range.start.line && uri.toString() === file.toString(),
    );

  /**
   * Wraps the collection of pulled diagnostics. Implements only what the client library calls: single-file `set`, `delete` and `dispose`.
   */
  function filtered(collection: DiagnosticCollection): DiagnosticCollection {
    // The server still lints a deleted file while its tab is open.
    const deleted = new Set<string>();
    publish = (uri) => {
      const all = reported.get(`${uri}`);
      deleted[all && isDeleted(uri) ? 'add' : 'delete'](`${uri}`);
      collection.set(uri, deleted.has(`${uri}`) ? undefined : all?.filter((diagnostic) => !isHidden(uri, diagnostic)));
    };
    const following = onDidChangeFiles(() => {
      for (const { uri } of workspace.textDocuments) if (reported.has(`${uri}`) && isDeleted(uri) !== deleted.has(`${uri}`)) publish(uri);
    });
    const used = {
      set(uri: Uri, diagnostics: readonly Diagnostic[]) {
        if (diagnostics.length > 0) reported.set(uri.toString(), diagnostics);
        else reported.delete(uri.toString());
        publish(uri);
      },
      delete: (uri: Uri) => used.set(uri, []),
      dispose() {
        following.dispose();
        reported.clear();
        publish = () => {};
        collection.dispose();
      },
    };
    return used as DiagnosticCollection;
  }

  return {
    collections: {
      create(name, source) {
        const collection = languages.createDiagnosticCollection(name);
        return source === DiagnosticCollectionSource.pull ? filtered(collection) : collection;
      },
      dispose: (collection) => collection.dispose(),
    },
    hide(findings) {
      const files = new Map([...confirmed, ...findings].map(({ uri }) => [uri.toString(), uri]));
      confirmed = findings;
      for (const uri of files.values()) publish(uri);
    },
    move(findings) {
      confirmed = findings;
    },
    behind: (uri, range) => confirmed.filter(({ by }) => by.uri.toString() === uri.toString() && by.range.intersection(range)),
  };
}
