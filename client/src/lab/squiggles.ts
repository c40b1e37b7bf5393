/**
 * Shows the findings of races and drills as diagnostics. Each remains until its proven fix is applied, its file is deleted, or every scenario that
 * produced it has rerun or been removed.
 */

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
  Position,
  Range,
  type TextDocumentChangeEvent,
  Uri,
  workspace,
} from 'vscode';
import type { Place } from '../../../core/picture/types';
import { explainCommand } from '../../../core/workspace/protocol';
import type { ResultOrigin } from '../../webview/messages';
import type { ConfirmedFindingFilter } from '../findings/confirmed';
import { isDeleted, onDidChangeFiles } from '../ui/freshness';
import { movedLine } from '../ui/moved-line';
import type { Finding, Region } from './cli';
import type { RunKind } from './tools';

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
  /** `lib/shop.ex:12`, as the run reported it. */
  readonly reportedAt: string;
  /** The lint findings that this squiggle confirms and replaces. Their lines are zero-based and track edits. */
  readonly confirms: readonly { readonly rule: string; readonly uri: Uri; line: number }[];
}

export interface SquiggleOptions<Shown> {
  /** Returns the commands for the light bulb menu. Each receives `shown` as its argument. */
  commandsOf(shown: Shown): readonly Command[];
  /** Hides confirmed lint findings. Only races pass this. */
  readonly confirmed?: ConfirmedFindingFilter | undefined;
}

export interface Squiggles<Shown> extends Disposable {
  /** Adds a finding of the scenario `shown.item`. The same finding from several scenarios is shown once. */
  add(finding: Finding, shown: Shown, confirms?: readonly (Place & { readonly rule: string })[]): void;
  /** Returns the current one-based line, after edits, of the finding originally reported at `place`. */
  lineOf(root: string, place: Place): number;
  /** Removes the finding originally reported at `place`. */
  remove(root: string, place: Place): void;
  /** Removes the squiggles of the test items whose id matches. */
  clear(isCleared: (item: string) => boolean): void;
  /** Returns the failure page of each visible squiggle. */
  failures(): readonly Shown[];
}

export function createSquiggles<Shown extends ResultOrigin>(
  tool: RunKind,
  { commandsOf, confirmed }: SquiggleOptions<Shown>,
): Squiggles<Shown> {
  const source = `netsplit ${tool === 'race' ? tool : 'drill'}`;
  const collection = languages.createDiagnosticCollection(`netsplit ${tool}`);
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

  const confirmedFindings = () =>
    squiggles.flatMap(({ confirms, uri, diagnostic: { range } }) => confirms.map((finding) => ({ ...finding, by: { uri, range } })));

  const isAt =
    (root: string, { path, line }: Place) =>
    (squiggle: Squiggle<Shown>) =>
      squiggle.shown.root === root && squiggle.reportedAt === `${path}:${line}`;

  function removeAll(isGone: (squiggle: Squiggle<Shown>) => boolean): void {
    const gone = squiggles.filter(isGone);
    squiggles = squiggles.filter((squiggle) => !isGone(squiggle));
    publish(gone);
    if (gone.length > 0) confirmed?.hide(confirmedFindings());
  }

  function publish(changed: readonly Squiggle<Shown>[]): void {
    for (const uri of new Map(changed.map(({ uri }) => [uri.toString(), uri])).values())
      collection.set(
        uri,
        inFile(uri).map(({ diagnostic }) => diagnostic),
      );
  }

  /** Moves squiggles and confirmed findings when lines are added or removed above them. */
  function follow(event: TextDocumentChangeEvent): void {
    const { document, contentChanges } = event;
    const moving = squiggles.filter(({ uri }) => uri.toString() === document.uri.toString());
    if (contentChanges.length === 0) return;
    for (const finding of squiggles.flatMap(({ confirms }) => confirms)) {
      if (finding.uri.toString() !== document.uri.toString()) continue;
      finding.line = movedLine(event, new Position(finding.line, 0));
      // Skip blank lines: a newline typed inside the indentation also pushes the code down.
      while (finding.line < document.lineCount - 1 && document.lineAt(finding.line).isEmptyOrWhitespace) finding.line++;
    }
    for (const { diagnostic } of moving) {
      const { range, firstNonWhitespaceCharacterIndex } = document.lineAt(movedLine(event, diagnostic.range.start));
      diagnostic.range = range.with(range.start.translate(0, firstNonWhitespaceCharacterIndex));
    }
    publish(moving);
    confirmed?.move(confirmedFindings());
  }

  const parts = Disposable.from(
    collection,
    workspace.onDidChangeTextDocument(follow),
    onDidChangeFiles(() => removeAll(({ uri }) => isDeleted(uri))),
    languages.registerCodeActionsProvider(
      { language: 'elixir', scheme: 'file' },
      {
        provideCodeActions: ({ uri }, range) =>
          inFile(uri)
            .filter(({ diagnostic }) => diagnostic.range.intersection(range))
            .flatMap(({ diagnostic, shown }) =>
              commandsOf(shown).map((command) => {
                const action = new CodeAction(command.title, CodeActionKind.QuickFix);
                action.diagnostics = [diagnostic];
                action.command = { ...command, arguments: [shown] };
                return action;
              }),
            ),
      },
      { providedCodeActionKinds: [CodeActionKind.QuickFix] },
    ),
  );

  return {
    dispose: () => parts.dispose(),
    add({ rule, severity, message, path, range, related }, shown, confirms = []) {
      const fileOf = (file: string) => Uri.joinPath(Uri.parse(shown.root, true), file);
      const diagnostic = new Diagnostic(rangeOf(range), message, severities[severity]);
      diagnostic.source = source;
      diagnostic.code = { value: rule, target: Uri.from({ scheme: 'command', path: explainCommand, query: JSON.stringify([rule]) }) };
      diagnostic.relatedInformation = related.map(
        (step) => new DiagnosticRelatedInformation(new Location(fileOf(step.path), rangeOf(step.range)), step.message),
      );
      // A finding downgraded to info or hint must not hide a lint warning.
      const hidden = severity === 'error' || severity === 'warning' ? confirms : [];
      const squiggle = {
        ...{ uri: fileOf(path), rule, diagnostic, shown, reportedAt: `${path}:${range.start.line}` },
        confirms: hidden.map((finding) => ({ rule: finding.rule, uri: fileOf(finding.path), line: finding.line - 1 })),
      };
      squiggles = [...squiggles, squiggle];
      publish([squiggle]);
      if (hidden.length > 0) confirmed?.hide(confirmedFindings());
    },
    lineOf: (root, place) => (squiggles.find(isAt(root, place))?.diagnostic.range.start.line ?? place.line - 1) + 1,
    remove: (root, place) => removeAll(isAt(root, place)),
    clear: (isCleared) => removeAll(({ shown }) => isCleared(shown.item)),
    failures: () => distinct().map(({ shown }) => shown),
  };
}

const rangeOf = ({ start, end }: Region): Range => new Range(start.line - 1, start.column - 1, end.line - 1, end.column - 1);
