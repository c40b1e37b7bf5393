/** The findings of runs as diagnostics. Each stays until every scenario that showed it has run again or is gone. */
import {
  CodeAction,
  CodeActionKind,
  type Command,
  Diagnostic,
  DiagnosticRelatedInformation,
  DiagnosticSeverity,
  Disposable,
  Location,
  languages,
  Range,
  type TextDocumentChangeEvent,
  Uri,
  workspace,
} from 'vscode';
import { explainCommand } from '../../../core/workspace/protocol';
import type { Finding, Region } from './cli';
import type { Origin } from './presenter';
import type { ToolName } from './tools';

const severities: Readonly<Record<Finding['severity'], DiagnosticSeverity>> = {
  error: DiagnosticSeverity.Error,
  warning: DiagnosticSeverity.Warning,
  info: DiagnosticSeverity.Information,
  hint: DiagnosticSeverity.Hint,
};

interface Squiggle<Shown> {
  readonly uri: Uri;
  readonly rule: string;
  readonly diagnostic: Diagnostic;
  readonly shown: Shown;
}

export interface Squiggles<Shown> extends Disposable {
  /** For the scenario of `shown.item`. Several scenarios with one finding give one squiggle. */
  add(finding: Finding, shown: Shown): void;
  /** Removes those of the items with such an id. */
  clear(isCleared: (item: string) => boolean): void;
  /** One for each squiggle. */
  failures(): readonly Shown[];
}

/** `show` is offered in the light bulb, with the page as its argument. */
export function createSquiggles<Shown extends Origin>(tool: ToolName, show: Command): Squiggles<Shown> {
  const source = `netsplit ${tool}`;
  const collection = languages.createDiagnosticCollection(source);
  let squiggles: readonly Squiggle<Shown>[] = [];

  function distinct(): readonly Squiggle<Shown>[] {
    const byPlace = new Map<string, Squiggle<Shown>>();
    for (const squiggle of squiggles) {
      const key = `${squiggle.uri} ${squiggle.diagnostic.range.start.line} ${squiggle.rule}`;
      if (!byPlace.has(key)) byPlace.set(key, squiggle);
    }
    return [...byPlace.values()];
  }

  const inFile = (file: Uri) => distinct().filter(({ uri }) => uri.toString() === file.toString());

  function publish(changed: readonly Squiggle<Shown>[]): void {
    for (const uri of new Map(changed.map(({ uri }) => [uri.toString(), uri])).values())
      collection.set(
        uri,
        inFile(uri).map(({ diagnostic }) => diagnostic),
      );
  }

  /** Keeps them on their lines when lines are added or removed above. */
  function follow({ document, contentChanges }: TextDocumentChangeEvent): void {
    const moving = squiggles.filter(({ uri }) => uri.toString() === document.uri.toString());
    if (contentChanges.length === 0) return;
    for (const { diagnostic } of moving) {
      let { line } = diagnostic.range.start;
      const { start } = diagnostic.range;
      for (const { range, text } of contentChanges) {
        if (range.end.isBeforeOrEqual(start)) line += text.split('\n').length - 1 - (range.end.line - range.start.line);
        else if (range.start.line < start.line) line -= start.line - range.start.line;
      }
      const { range, firstNonWhitespaceCharacterIndex } = document.lineAt(Math.max(0, Math.min(line, document.lineCount - 1)));
      diagnostic.range = range.with(range.start.translate(0, firstNonWhitespaceCharacterIndex));
    }
    publish(moving);
  }

  const parts = Disposable.from(
    collection,
    workspace.onDidChangeTextDocument(follow),
    languages.registerCodeActionsProvider(
      { language: 'elixir', scheme: 'file' },
      {
        provideCodeActions: ({ uri }, range) =>
          inFile(uri)
            .filter(({ diagnostic }) => diagnostic.range.intersection(range))
            .map(({ diagnostic, shown }) => {
              const action = new CodeAction(show.title, CodeActionKind.QuickFix);
              action.diagnostics = [diagnostic];
              action.command = { ...show, arguments: [shown] };
              return action;
            }),
      },
      { providedCodeActionKinds: [CodeActionKind.QuickFix] },
    ),
  );

  return {
    dispose: () => parts.dispose(),
    add({ rule, severity, message, path, range, related }, shown) {
      const fileOf = (file: string) => Uri.joinPath(Uri.parse(shown.root, true), file);
      const diagnostic = new Diagnostic(rangeOf(range), message, severities[severity]);
      diagnostic.source = source;
      diagnostic.code = { value: rule, target: Uri.from({ scheme: 'command', path: explainCommand, query: JSON.stringify([rule]) }) };
      diagnostic.relatedInformation = related.map(
        (step) => new DiagnosticRelatedInformation(new Location(fileOf(step.path), rangeOf(step.range)), step.message),
      );
      const squiggle = { uri: fileOf(path), rule, diagnostic, shown };
      squiggles = [...squiggles, squiggle];
      publish([squiggle]);
    },
    clear(isCleared) {
      const cleared = squiggles.filter(({ shown }) => isCleared(shown.item));
      squiggles = squiggles.filter(({ shown }) => !isCleared(shown.item));
      publish(cleared);
    },
    failures: () => distinct().map(({ shown }) => shown),
  };
}

const rangeOf = ({ start, end }: Region): Range => new Range(start.line - 1, start.column - 1, end.line - 1, end.column - 1);
