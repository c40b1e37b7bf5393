/** From findings to the Language Server Protocol: diagnostics, code actions and hovers. Edits are in `workspace-edit.ts`. */
import {
  type CodeAction,
  CodeActionKind,
  type Command,
  type Diagnostic,
  DiagnosticSeverity,
  DiagnosticTag,
  type Hover,
  type Range as LspRange,
  MarkupKind,
  type Position,
  type WorkspaceEdit,
} from 'vscode-languageserver';
import type { ConfigurationError } from '../../../core/lint/configuration';
import type { LintFinding } from '../../../core/lint/linter';
import type { RelatedPlace, Severity } from '../../../core/lint/rule';
import { lineAt, lineStarts, type Range } from '../../../core/text/positions';
import {
  type ConflictData,
  caveatCommand,
  configureCommand,
  designCommand,
  drillFindingCommand,
  explainCommand,
  reproduceCommand,
  type SimulateArguments,
  simulateCommand,
  whyNoEditCommand,
} from '../../../core/workspace/protocol';
import type { ClientSupport } from '../protocol/client-capabilities';
import { type ConflictingEdit, confirmEditCommand } from '../protocol/commands';
import type { Action, ActionCommand } from './actions';
import { plainText } from './hover';

export const source = 'netsplit';

export const fixAllKind = `${CodeActionKind.SourceFixAll}.netsplit`;

const severities: Readonly<Record<Severity, DiagnosticSeverity>> = {
  error: DiagnosticSeverity.Error,
  warning: DiagnosticSeverity.Warning,
  info: DiagnosticSeverity.Information,
  hint: DiagnosticSeverity.Hint,
};

/** A text and the offsets of its line starts, for converting offsets to positions. */
export interface Lines {
  readonly text: string;
  readonly starts: readonly number[];
}

export function linesOf(text: string): Lines {
  return { text, starts: lineStarts(text) };
}

export function toPosition({ starts }: Lines, offset: number): Position {
  const line = lineAt(starts, offset);
  return { line, character: offset - (starts[line] ?? 0) };
}

export function toRange(lines: Lines, range: Range): LspRange {
  return { start: toPosition(lines, range.start), end: toPosition(lines, range.end) };
}

/** Converts a position to an offset, clamped to the end of its line, before the line break, or to the end of the text. */
export function toOffset({ text, starts }: Lines, { line, character }: Position): number {
  const start = starts[line];
  if (start === undefined) return text.length;
  const content = text.slice(start, starts[line + 1]).replace(/[\r\n]/g, '');
  return start + Math.min(character, content.length);
}

export interface DiagnosticOptions {
  readonly support: ClientSupport;
  readonly uri: string;
  readonly pageOf: (rule: string) => string | undefined;
  /** URI and text of another file of the project, by its path; undefined when it is not known. */
  readonly fileAt: (path: string) => { readonly uri: string; readonly text: string } | undefined;
}

export function toDiagnostic(lines: Lines, finding: LintFinding, options: DiagnosticOptions): Diagnostic {
  const { rule } = finding;
  const { support } = options;
  const page = support.codeDescription ? options.pageOf(rule.id) : undefined;
  const related = support.relatedInformation ? (finding.related ?? []).flatMap((other) => toRelated(lines, other, options)) : [];
  return {
    range: toRange(lines, finding.range),
    severity: severities[finding.severity],
    code: rule.id,
    ...(page !== undefined && { codeDescription: { href: page } }),
    source,
    message: finding.message,
    ...(support.unnecessaryTag && rule.id === 'unused-suppression' && { tags: [DiagnosticTag.Unnecessary] }),
    ...(related.length > 0 && { relatedInformation: related }),
  };
}

function toRelated(lines: Lines, { message, range, path }: RelatedPlace, { uri, fileAt }: DiagnosticOptions) {
  const other = path === undefined ? { uri, text: lines.text } : fileAt(path);
  if (!other) return [];
  const otherLines = path === undefined ? lines : linesOf(other.text);
  return [{ message, location: { uri: other.uri, range: toRange(otherLines, range) } }];
}

export function toConfigurationDiagnostic(lines: Lines, { message, range }: ConfigurationError, severity: DiagnosticSeverity): Diagnostic {
  return { range: toRange(lines, range), severity, source, message };
}

/** `diagnosticOf` returns a finding's diagnostic, preferably the one that the client sent with the request. */
export function toCodeAction(action: Action, edit: WorkspaceEdit, diagnosticOf: (finding: LintFinding) => Diagnostic): CodeAction {
  const diagnostics =
    action.kind === 'fixAll'
      ? []
      : [...new Map(action.findings.map(diagnosticOf).map((one) => [JSON.stringify([one.code, one.range]), one])).values()];
  return {
    title: action.title,
    kind: action.kind === 'fixAll' ? fixAllKind : CodeActionKind.QuickFix,
    ...(diagnostics.length > 0 && { diagnostics }),
    ...(action.preferred && { isPreferred: true }),
    ...(action.command ? { command: toCommand(action.title, action.command) } : { edit }),
    ...(action.caveat && {
      command: {
        title: action.title,
        command: caveatCommand,
        arguments: [plainText(action.caveat), ...(action.needsDiscovery ? [{ needsDiscovery: true }] : [])],
      },
    }),
  };
}

/** Hands the conflicts to a client that previews them. Any other client gets no edit, but a command that asks first. */
export function withConflictsShown(
  converted: CodeAction,
  { title, caveat, race }: Action,
  conflicts: ConflictData['conflicts'],
  { options }: ClientSupport,
): CodeAction {
  const { edit, ...rest } = converted;
  if (!edit || conflicts.length === 0) return converted;
  const data: ConflictData = { conflicts, ...(race && { race }) };
  if (options.previewsConflicts) return { ...converted, data };
  const asked: ConflictingEdit = { title, caveat, conflicts, edit };
  return { ...rest, command: { title, command: confirmEditCommand, arguments: [asked] } };
}

function toCommand(title: string, command: ActionCommand): Command {
  if (command.name === 'explain')
    return { title, command: explainCommand, arguments: [command.rule, ...(command.heading ? [command.heading] : [])] };
  if (command.name === 'why') return { title, command: whyNoEditCommand, arguments: [command.reason, command.rule] };
  if (command.name === 'configure') return { title, command: configureCommand, arguments: [command.configure] };
  if (command.name === 'design') return { title, command: designCommand, arguments: [command.design] };
  if (command.name === 'reproduce') return { title, command: reproduceCommand, arguments: [command.file] };
  if (command.name === 'drill') return { title, command: drillFindingCommand, arguments: [command.file] };
  const simulated: SimulateArguments = { preset: command.preset };
  return { title, command: simulateCommand, arguments: [simulated] };
}

/** Returns a `command:` URI. Parentheses are escaped, because they would end a Markdown link. */
export function commandUri(command: string, argument: unknown): string {
  const encoded = encodeURIComponent(JSON.stringify([argument]));
  return `command:${command}?${encoded.replaceAll('(', '%28').replaceAll(')', '%29')}`;
}

/** Combines several Markdown texts, such as one per rule, into one hover. */
export function toHover(lines: Lines, range: Range, texts: readonly string[], { hoverMarkdown }: ClientSupport): Hover {
  const markdown = texts.join('\n\n---\n\n');
  return {
    range: toRange(lines, range),
    contents: hoverMarkdown
      ? { kind: MarkupKind.Markdown, value: markdown }
      : { kind: MarkupKind.PlainText, value: texts.map(plainText).join('\n\n') },
  };
}
