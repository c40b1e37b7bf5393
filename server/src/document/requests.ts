/** Handles the per-document requests: diagnostics, code actions, hovers and status. They always use the latest text. */

import {
  type CancellationToken,
  type CodeAction,
  type CodeActionContext,
  CodeActionKind,
  type CodeActionParams,
  CodeActionTriggerKind,
  type Diagnostic,
  type Hover,
  type HoverParams,
  type TextDocuments,
} from 'vscode-languageserver';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { URI } from 'vscode-uri';
import { groupBy, onceFor } from '../../../core/elixir/facts';
import { hasSameCause, mergeByCause } from '../../../core/lint/causes';
import type { LintFinding, RuleFailure } from '../../../core/lint/linter';
import type { Rule } from '../../../core/lint/rule';
import { parseDirectives } from '../../../core/lint/suppression';
import { isElixir as isElixirFile, manifestKindOf } from '../../../core/project/manifests';
import { lessonAt } from '../../../core/teach/teach';
import { getOrCreate } from '../../../core/text/collections';
import { isNotebook } from '../../../core/text/livebook';
import { textOf } from '../../../core/workspace/files';
import { withCheckedFixes } from '../../../core/workspace/fixing';
import type { LintedFile } from '../../../core/workspace/linting';
import { placeIn } from '../../../core/workspace/places';
import {
  type BaselineParams,
  designCommand,
  drillFindingCommand,
  explainCommand,
  type FileStatus,
  type FixArguments,
  fixCommand,
  type ProjectStatus,
  reproduceCommand,
  simulateCommand,
} from '../../../core/workspace/protocol';
import { offerOf, suggestionFormattingAt } from '../../../core/workspace/suggestions';
import type { Workspace } from '../../../core/workspace/workspace';
import type { CachedPass } from '../../../host/cache/passes';
import { isTooLarge, type OverlayFileSystem } from '../files/open-files';
import type { ClientSupport } from '../protocol/client-capabilities';
import { errorStackOrMessage } from '../protocol/logged-failures';
import { uriOf } from '../protocol/uris';
import { type Action, type ActionCommand, fixAllSafe, quickActions } from './actions';
import { declareCluster, disableForProject } from './configuration-actions';
import { hideBaseline } from './hide-baseline';
import { type FindingEdits, findingText, type Link, lessonText, ruleText } from './hover';
import { createLintOnce, type ShownLinter, timedLint } from './last-lint';
import type { FileLinter, LintService } from './linting';
import { locateConflict, locateReason, offerTo } from './offers';
import * as convert from './to-protocol';
import { type FileEdit, toWorkspaceEdit } from './workspace-edit';

export interface DocumentHandlers {
  /**
   * Lints the version that the document has once its settings are resolved. `complete` waits for the project to load.
   * `quick` expands wrappers only for the rules that had a finding last time.
   */
  diagnose(
    document: TextDocument,
    effort?: 'complete' | 'quick',
    includeBaseline?: boolean,
  ): Promise<{ readonly version: number; readonly diagnostics: Diagnostic[] }>;
  /** Returns a file's linter for a scan of the workspace, after its project has loaded. Undefined if the file is not linted. */
  linterInPass(uri: string, pass: CachedPass | undefined): Promise<FileLinter | undefined>;
  toDiagnostics(uri: string, linted: LintedFile): readonly Diagnostic[];
  codeActions(params: CodeActionParams & BaselineParams, token: CancellationToken, isRetry?: boolean): Promise<CodeAction[]>;
  hover(params: HoverParams): Promise<Hover | null>;
  status(uri: string): Promise<FileStatus>;
}

export interface DocumentHandlerOptions {
  readonly rules: readonly Rule[];
  readonly documents: TextDocuments<TextDocument>;
  readonly files: OverlayFileSystem;
  readonly linting: LintService;
  readonly workspace: Workspace;
  readonly support: ClientSupport;
  /** URI of the folder with the rules' pages. */
  readonly pages: string | undefined;
  /** Called with a file that has changed without an event. */
  onOutdated(uri: string): void;
  projectStatusOf(root: string): Promise<ProjectStatus | undefined>;
  log(message: string): void;
}

export function createDocumentHandlers({
  rules,
  documents,
  files,
  linting,
  workspace,
  support,
  pages,
  onOutdated,
  projectStatusOf,
  log,
}: DocumentHandlerOptions): DocumentHandlers {
  const { documentSettingsOf: standingOf } = linting;
  const { projects } = workspace;
  const lintOnce = createLintOnce();
  /** The last lint of each document: its version, its duration in milliseconds, and the rules that did not finish. */
  const measured = new Map<string, { readonly version: number; readonly took: number; readonly unfinished: readonly string[] }>();
  documents.onDidClose(({ document }) => void measured.delete(document.uri));
  /** The rules that had a finding when the document was linted last. */
  const reporting = new WeakMap<TextDocument, ReadonlySet<string>>();
  /** Returns the URI of a rule's documentation: a command link that renders it if the client supports those, or else the Markdown file. */
  const pageOf = (id: string): string | undefined =>
    support.options.commandLinks ? convert.commandUri(explainCommand, id) : pages && `${pages.replace(/\/$/, '')}/${id}.md`;

  const known: Readonly<Record<string, ActionCommand['name']>> = {
    [explainCommand]: 'explain',
    [simulateCommand]: 'simulate',
    [designCommand]: 'design',
    [reproduceCommand]: 'reproduce',
    [drillFindingCommand]: 'drill',
  };
  const commands = new Set((support.options.commands ?? []).flatMap((command) => known[command] ?? []));

  function toDiagnostic(lines: convert.Lines, finding: LintFinding, uri: string, { settings: { root }, project }: LintedFile): Diagnostic {
    const fileAt = (path: string) => {
      const text = root && (project?.textOf(path) ?? projects.textOf(root, path));
      return root && text !== undefined ? { uri: uriOf(placeIn(root, path)).toString(), text } : undefined;
    };
    return convert.toDiagnostic(lines, finding, { support, uri, pageOf, fileAt });
  }

  function toDiagnostics(uri: string, linted: LintedFile): Diagnostic[] {
    if (linted.result.findings.length === 0) return [];
    const lines = linesOf(linted);
    return mergeByCause(linted.result.findings).map((finding) => toDiagnostic(lines, finding, uri, linted));
  }

  /** Like `linting.linterFor`, but hides the baseline's findings unless the settings or the caller ask for them. */
  async function linterAt(uri: string, complete: boolean, includeBaseline = false, pass?: CachedPass): Promise<ShownLinter | undefined> {
    const standing = await standingOf(uri);
    const linter = await linting.linterFor(standing, complete, pass);
    if (!linter || standing.notLinted || standing.editor.showBaseline || includeBaseline) return linter;
    return { ...linter, hidesBaseline: true, lint: (text, expandFor) => hideBaseline(linter.lint(text, expandFor)) };
  }

  async function openLinted(uri: string, { includeBaseline = false, waitsForProject = false }: BaselineParams = {}) {
    const document = documents.get(uri);
    if (!document || !isLintableDocument(document)) return undefined;
    const linter = await linterAt(uri, waitsForProject, includeBaseline);
    if (!linter) return undefined;
    const { linted } = lintOnce(document, linter);
    return { version: document.version, linter, linted, lines: linesOf(linted) };
  }

  // These are kept for as long as their lint, because the gate lints each edit's result. A project includes its `.formatter.exs`.
  const formattingOf = onceFor(({ settings }: LintedFile) => suggestionFormattingAt(settings, workspace));
  const checkedOf = onceFor(async (linted: LintedFile) => withCheckedFixes(linted, await formattingOf(linted)));
  const preparedOf = onceFor(async (finding: LintFinding, linted: LintedFile) => {
    const failed = ({ rule, error }: RuleFailure): void =>
      log(`The suggestions of ${rule.id} failed on ${linted.settings.path}: ${errorStackOrMessage(error)}`);
    return offerTo(support, offerOf(await formattingOf(linted), finding, linted, failed));
  });
  const menusOf = onceFor((_: LintedFile) => new Map<string, Promise<readonly Action[]>>());

  /** Runs the gate on the fixes, but only if a finding in the range has one. */
  const checkedAt = async (linted: LintedFile, start: number, end: number): Promise<LintedFile> =>
    linted.result.findings.some((finding) => finding.fix && touches(finding, start, end)) ? checkedOf(linted) : linted;

  /** Returns the light bulb's actions for some of the findings of `linted`. */
  function menuFor(findings: readonly LintFinding[], uri: string, linted: LintedFile, { factsOf }: FileLinter): Promise<readonly Action[]> {
    const key = findings.map((finding) => linted.result.findings.indexOf(finding)).join();
    return getOrCreate(menusOf(linted), key, async () => {
      const offers = new Map(await Promise.all(findings.map(async (finding) => [finding, await preparedOf(finding, linted)] as const)));
      const declaration = declareCluster(findings, linted.settings, support);
      return [
        ...quickActions(linted, factsOf, findings, {
          commands,
          offers,
          locate: (reason) => locateReason(reason, uri, linted),
          declaration,
        }),
        ...disableForProject(findings, linted, support),
      ];
    });
  }

  /**
   * Groups an action's edits by file. `own` is the document of the request. Returns undefined if another file no longer has the text that
   * the edits were made for: not every editor reports changes on disk.
   */
  async function editsOf({ edits = [], elsewhere }: Action, own: Omit<FileEdit, 'edits'>, { settings, project }: LintedFile) {
    const all: FileEdit[] = [];
    const others = elsewhere ? [elsewhere] : [];
    for (const [path, ofFile] of groupBy(edits, (edit) => edit.path)) {
      if (path) others.push({ file: placeIn(settings.root ?? '', path), text: project?.textOf(path), edits: ofFile });
      else all.push({ ...own, edits: ofFile });
    }
    for (const { file, ...change } of others) {
      const { uri = uriOf(file).toString(), version = null } = files.document(file) ?? {};
      if ((await textOf(files, file)) !== change.text) return void onOutdated(uri);
      all.push({ uri, version, ...change });
    }
    return all;
  }

  return {
    async diagnose(document, effort, includeBaseline) {
      const { uri } = document;
      const linter = isLintableDocument(document) && (await linterAt(uri, effort === 'complete', includeBaseline));
      const { version } = document;
      if (!linter) return { version, diagnostics: [] };
      const expandFor = effort === 'quick' ? reporting.get(document) : undefined;
      const { linted, took } = expandFor ? timedLint(linter, document.getText(), expandFor) : lintOnce(document, linter);
      reporting.set(document, new Set([...linted.result.findings, ...linted.result.suppressed].map(({ rule }) => rule.id)));
      // Time only the first lint of each version: later ones are faster, because the facts are cached.
      if (measured.get(uri)?.version !== version)
        measured.set(uri, { version, took, unfinished: linted.result.failures.map(({ rule }) => rule.id) });
      return { version, diagnostics: toDiagnostics(uri, linted) };
    },

    linterInPass: (uri, pass) => linterAt(uri, true, false, pass),
    toDiagnostics,

    async codeActions(params, token, isRetry) {
      const { range, context } = params;
      const { uri } = params.textDocument;
      // Each move of the caret cancels a request. Preparing its edits would delay the one that the user waits for.
      if (token.isCancellationRequested) return [];
      const opened = support.codeActionLiterals ? await openLinted(uri, params) : undefined;
      if (!opened) return [];
      const { version, linter, lines } = opened;
      const start = convert.toOffset(lines, range.start);
      const end = convert.toOffset(lines, range.end);
      const linted = isKindRequested(context, convert.fixAllKind)
        ? await checkedOf(opened.linted)
        : await checkedAt(opened.linted, start, end);
      const asked = context.diagnostics.filter((diagnostic) => diagnostic.source === convert.source);
      const shown = mergeByCause(linted.result.findings);
      const shownAs = (finding: LintFinding): LintFinding => shown.find((first) => hasSameCause(first, finding)) ?? finding;
      // Always include a finding merged into another with the same cause: it has no diagnostic of its own for the client to send.
      const isAsked = (finding: LintFinding): boolean =>
        asked.length === 0 || shownAs(finding).range !== finding.range || asked.some(({ code }) => code === finding.rule.id);
      const findings = linted.result.findings.filter((finding) => touches(finding, start, end) && isAsked(finding));
      const fixAll = isKindRequested(context, convert.fixAllKind)
        ? await fixAllSafe(linted, linter.lint, await formattingOf(linted))
        : undefined;
      const toFix = isKindRequested(context, CodeActionKind.QuickFix) ? findings : [];
      const actions = [...(await menuFor(toFix, uri, linted, linter)), ...(fixAll ? [fixAll] : [])];
      const diagnosticOf = (finding: LintFinding): Diagnostic => {
        const own = toDiagnostic(lines, shownAs(finding), uri, linted);
        return asked.find((diagnostic) => diagnostic.code === own.code && haveSameStart(diagnostic, own)) ?? own;
      };
      const converted = await Promise.all(
        actions.map(async (action) => {
          const edits = await editsOf(action, { uri, version, text: linted.text }, linted);
          if (!edits) return undefined;
          const plain = convert.toCodeAction(action, toWorkspaceEdit(action, edits, uri, support), diagnosticOf);
          const conflicts = action.conflicts?.map((conflict) => locateConflict(conflict, uri, linted)) ?? [];
          return convert.withConflictsShown(plain, action, conflicts, support);
        }),
      );
      const current = converted.filter((action) => action !== undefined);
      return isRetry || current.length === actions.length ? current : this.codeActions(params, token, true);
    },

    async hover({ textDocument: { uri }, position }) {
      const opened = await openLinted(uri);
      if (!opened) return null;
      const { lines } = opened;
      const offset = convert.toOffset(lines, position);
      const linted = await checkedAt(opened.linted, offset, offset);
      const findings = linted.result.findings.filter((finding) => touches(finding, offset, offset));
      const explain = ({ id }: Rule): Link => ({ text: `Explain ${id}`, href: pageOf(id) });
      const prepared = await Promise.all(findings.map((finding) => preparedOf(finding, linted)));
      const findingEditsOf = (finding: LintFinding, at: number): FindingEdits => ({
        fix: finding.fix?.title,
        suggestions: prepared[at]?.suggestions ?? [],
        noEditReason: prepared[at]?.noEditReason && locateReason(prepared[at].noEditReason, uri, linted),
        hrefOf(title) {
          const fixArguments: FixArguments = { uri, ...convert.toPosition(lines, finding.range.start), title };
          return support.options.commandLinks ? convert.commandUri(fixCommand, fixArguments) : undefined;
        },
      });
      const texts = new Map(
        findings.map((finding, at) => [finding.rule.id, findingText(finding.rule, explain(finding.rule), findingEditsOf(finding, at))]),
      );
      const named = parseDirectives(linted.facts())
        .flatMap((directive) => directive.rules)
        .find((name) => touches(name, offset, offset));
      const rule = rules.find((candidate) => candidate.id === named?.id);
      if (rule) texts.set(rule.id, ruleText(rule, explain(rule)));
      const range = findings[0]?.range ?? named?.range;
      if (range && texts.size > 0) return convert.toHover(lines, range, [...texts.values()], support);
      // Show the explanatory hover only where there is no finding: its table would push the fix out of view.
      const lesson = lessonAt(linted.facts(), offset, linted.project);
      return lesson ? convert.toHover(lines, lesson.range, [lessonText(lesson, pageOf)], support) : null;
    },

    async status(uri) {
      const standing = await standingOf(uri);
      if (standing.notLinted === 'foreign') return { notLinted: 'foreign' };
      const { notLinted, editor, settings } = standing;
      const { root, configuration, path } = settings;
      const document = documents.get(uri);
      const { version, took, unfinished = [] } = measured.get(uri) ?? {};
      const why = notLinted ?? (document && isTooLarge(document.getText(), path) ? 'tooLarge' : undefined);
      // With `onSave`, an unsaved change does not count as pending: it is linted only on save.
      const isPending = document && !why && (version === undefined || (version !== document.version && editor.run !== 'onSave'));
      const problem =
        document && !why && !isPending && isLintableDocument(document) ? linting.problemOf(settings, document.getText()) : undefined;
      const project = root === undefined ? undefined : await projectStatusOf(root);
      return {
        ...(project && { project }),
        ...(problem && { problem }),
        ...(why && { notLinted: why }),
        ...(configuration && { configuration: uriOf(configuration.file).toString(), configurationErrors: configuration.errors.length }),
        ...(root && projects.isTooLarge(root) && { projectTooLarge: true }),
        ...(took !== undefined && { took }),
        ...(isPending && { pending: true as const }),
        ...(unfinished.length > 0 && { unfinished }),
      };
    },
  };
}

const linesOf = onceFor(({ text }: LintedFile) => convert.linesOf(text));

/** Whether a document is Elixir or a notebook: editors may be set up to send others as well. */
export function isElixir(document: TextDocument): boolean {
  const { path } = URI.parse(document.uri);
  return document.languageId === 'elixir' || isElixirFile(path) || isNotebook(path);
}

/** Whether the document is Elixir, or may be a deployment file such as a Dockerfile or YAML manifest. */
function isLintableDocument(document: TextDocument): boolean {
  return isElixir(document) || manifestKindOf(URI.parse(document.uri).path) !== undefined;
}

/** Whether the ranges overlap, including at their endpoints. */
function touches({ range }: Pick<LintFinding, 'range'>, start: number, end: number): boolean {
  return range.start <= end && start <= range.end;
}

function haveSameStart(a: Diagnostic, b: Diagnostic): boolean {
  return a.range.start.line === b.range.start.line && a.range.start.character === b.range.start.character;
}

/**
 * Whether the client wants this kind of action. `only` matches by prefix: `source` includes `source.fixAll.netsplit`. Without `only`,
 * fix-all needs an explicit invocation, so that it does not run on every caret move.
 */
function isKindRequested({ only, triggerKind }: CodeActionContext, kind: string): boolean {
  if (only) return only.some((wanted) => kind === wanted || kind.startsWith(`${wanted}.`));
  return kind === CodeActionKind.QuickFix || triggerKind === CodeActionTriggerKind.Invoked;
}
