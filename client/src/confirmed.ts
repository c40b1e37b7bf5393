/** A finding of the linter that a race has confirmed has no squiggle of its own while the race has one. */
import { type Diagnostic, type DiagnosticCollection, languages, type Range, type Uri } from 'vscode';
import { DiagnosticCollectionSource, type LanguageClientOptions } from 'vscode-languageclient';

export interface ConfirmedFinding {
  readonly rule: string;
  readonly uri: Uri;
  /** From 0. */
  readonly line: number;
  /** The squiggle of the race. */
  readonly by: { readonly uri: Uri; readonly range: Range };
}

export interface Confirmed {
  /** For the language client. */
  readonly collections: NonNullable<LanguageClientOptions['diagnosticCollectionProvider']>;
  /** Hides these findings, and shows all others again. */
  hide(findings: readonly ConfirmedFinding[]): void;
  /** The same after an edit, when the linter's diagnostics still have their old lines: it holds for the next ones. */
  move(findings: readonly ConfirmedFinding[]): void;
  /** The findings behind the race squiggles in a range. */
  behind(uri: Uri, range: Range): readonly ConfirmedFinding[];
}

export function createConfirmed(): Confirmed {
  let confirmed: readonly ConfirmedFinding[] = [];
  /** What the server has reported, by file. */
  const reported = new Map<string, readonly Diagnostic[]>();
  let publish = (_uri: Uri): void => {};

  const isHidden = (file: Uri, { code, range }: Diagnostic): boolean =>
    confirmed.some(
      ({ rule, uri, line }) =>
        rule === (typeof code === 'object' ? code.value : code) && line === range.start.line && uri.toString() === file.toString(),
    );

  /** Of a collection for pulled diagnostics, the library calls `set` with one file, `delete` and `dispose`. */
  function filtered(collection: DiagnosticCollection): DiagnosticCollection {
    publish = (uri) =>
      collection.set(
        uri,
        reported.get(uri.toString())?.filter((diagnostic) => !isHidden(uri, diagnostic)),
      );
    const used = {
      set(uri: Uri, diagnostics: readonly Diagnostic[]) {
        if (diagnostics.length > 0) reported.set(uri.toString(), diagnostics);
        else reported.delete(uri.toString());
        publish(uri);
      },
      delete: (uri: Uri) => used.set(uri, []),
      dispose() {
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
