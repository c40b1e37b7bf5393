/** Builds the code actions for findings: fixes, suggestions, suppression comments and explanations. Independent of LSP types. */

import { draftDrillFile } from '../../../core/drafts/drill-draft';
import { hasTodo } from '../../../core/drafts/placeholders';
import { groupBy } from '../../../core/elixir/facts';
import { correctedExampleOf } from '../../../core/lint/explain';
import type { LintFinding } from '../../../core/lint/linter';
import type { Conflict, NoEditReason } from '../../../core/lint/rule';
import type { PreparedEdit, PreparedSuggestion } from '../../../core/lint/suggestion';
import { type Directive, parseDirectives } from '../../../core/lint/suppression';
import type { Label } from '../../../core/text/labels';
import { elixirCells, isNotebook } from '../../../core/text/livebook';
import { applyEdits, indentationAt, lineAt, lineEnding, lineStarts, type TextEdit } from '../../../core/text/positions';
import { designKindOf, designSubjectOf } from '../../../core/workspace/design';
import { fixAll, nonConflictingFixes, safetyOf, withCheckedFixes } from '../../../core/workspace/fixing';
import type { LintedFile } from '../../../core/workspace/linting';
import { placeIn } from '../../../core/workspace/places';
import type { ConfigureArguments, DesignArguments, LabFile, Remark, ReproduceArguments } from '../../../core/workspace/protocol';
import type { Offer, SuggestionFormatting } from '../../../core/workspace/suggestions';
import { modelIdOfRule } from '../../../design/simulate/rule-presets';
import { draftRaceFile } from '../lab-files/race-draft';
import { uriOf } from '../protocol/uris';
import type { FileLinter, LintText } from './linting';

export interface Action extends Label {
  readonly kind: 'fix' | 'fixAll';
  /** The findings that the action addresses. */
  readonly findings: readonly LintFinding[];
  /** Whether the editor may apply this action as the default fix (LSP `isPreferred`). */
  readonly preferred?: boolean;
  readonly edits?: readonly PreparedEdit[];
  readonly conflicts?: readonly Conflict[];
  /** For an edit with conflicts: a race file that can judge it. */
  readonly race?: ReproduceArguments;
  /** Edits to another file, possibly outside the project. `text` is undefined if that file does not exist yet. */
  readonly elsewhere?: { readonly file: string; readonly text: string | undefined; readonly edits: readonly TextEdit[] };
  /** A command to run instead of an edit. */
  readonly command?: ActionCommand;
}

/**
 * A command that opens a rule's page, the simulator, the design wizard or a new race or drill file, changes the configuration, or says why
 * there is no edit. All but the last are the client's.
 */
export type ActionCommand =
  | { readonly name: 'explain'; readonly rule: string; readonly heading?: string }
  | { readonly name: 'configure'; readonly configure: ConfigureArguments }
  | { readonly name: 'simulate'; readonly preset: string }
  | { readonly name: 'design'; readonly design: DesignArguments }
  | { readonly name: 'reproduce'; readonly file: ReproduceArguments }
  | { readonly name: 'drill'; readonly file: ReproduceArguments }
  | { readonly name: 'why'; readonly reason: Remark; readonly rule: string };

/** The inputs of `quickActions` other than the findings: the client's commands and the precomputed suggestions. */
export interface ActionInputs {
  readonly commands: ReadonlySet<ActionCommand['name']>;
  readonly offers: ReadonlyMap<LintFinding, Offer>;
  locate(reason: NoEditReason): Remark;
  /** The action that declares the project clustered. Set if a finding was downgraded because no cluster was detected. */
  readonly declaration: Action | undefined;
}

/** Returns all actions for these findings that the client supports, in menu order: fixes first, suppressions last. */
export function quickActions(
  linted: LintedFile,
  factsOf: FileLinter['factsOf'],
  findings: readonly LintFinding[],
  { commands, offers, locate, declaration }: ActionInputs,
): readonly Action[] {
  const byRule = [...new Map(findings.map((finding) => [finding.rule.id, finding])).values()];
  const byLine = [...new Map(findings.map((finding) => [`${finding.rule.id} ${lineOf(linted, finding)}`, finding])).values()];
  const suggested = (finding: LintFinding): readonly PreparedSuggestion[] => offers.get(finding)?.suggestions ?? [];
  const withoutEdit = byRule.filter((finding) => !finding.fix && suggested(finding).length === 0);
  const whyAction = (finding: LintFinding): readonly Action[] => {
    const { noEditReason } = offers.get(finding) ?? {};
    const rule = finding.rule.id;
    const title = `Why is there no quick fix${byRule.length > 1 ? ` for ${rule}` : ''}?`;
    return noEditReason ? [{ title, kind: 'fix', findings: [finding], command: { name: 'why', reason: locate(noEditReason), rule } }] : [];
  };
  const raceOf = (finding: LintFinding) =>
    commands.has('reproduce') ? reproduceActions(linted, [finding], 'reproduce')[0]?.command : undefined;
  const designing = commands.has('design') ? designActions(linted, findings) : [];
  const leading = designing.filter((design) => design.findings.some((finding) => hasBetterDesign(linted, finding, suggested(finding))));
  return [
    ...findings.flatMap(fixActionOf),
    ...leading,
    ...findings.flatMap((finding) => suggested(finding).map((prepared) => suggestionActionOf(finding, prepared, raceOf))),
    ...byRule.flatMap((finding) => fixAllOfRule(linted, finding)),
    ...(commands.has('explain') ? withoutEdit.flatMap((finding) => showHowToFixAction(finding, byRule.length > 1)) : []),
    ...withoutEdit.flatMap(whyAction),
    ...designing.filter((design) => !leading.includes(design)),
    ...(declaration ? [declaration] : []),
    ...(commands.has('reproduce') ? reproduceActions(linted, findings, 'reproduce') : []),
    ...(commands.has('drill') ? reproduceActions(linted, findings, 'drill') : []),
    ...(commands.has('explain') ? byRule.map(explainAction) : []),
    ...(commands.has('simulate') ? simulateActions(byRule) : []),
    ...byLine.flatMap((finding) => disableForLine(linted, factsOf, finding)),
    ...byRule.flatMap((finding) => disableForFile(linted, factsOf, finding)),
  ];
}

/**
 * Whether to list "Design this…" before the suggestions. With PostgreSQL, the wizard's advisory lock beats a template for a hand-written
 * election.
 */
function hasBetterDesign({ project }: LintedFile, finding: LintFinding, [first]: readonly PreparedSuggestion[]): boolean {
  return first?.class === 'template' && designKindOf(finding) === 'leader' && project?.dependencies.has('postgrex') === true;
}

function showHowToFixAction(finding: LintFinding, namesRule: boolean): readonly Action[] {
  const { id } = finding.rule;
  const heading = correctedExampleOf(finding.rule)?.title;
  const title = `Show how to fix ${namesRule ? id : 'this'}`;
  return heading === undefined ? [] : [{ title, kind: 'fix', findings: [finding], command: { name: 'explain', rule: id, heading } }];
}

function suggestionActionOf(
  finding: LintFinding,
  prepared: PreparedSuggestion,
  raceOf: (finding: LintFinding) => ActionCommand | undefined,
): Action {
  // The lab tries no edit with a value to fill in, or with a conflict that only a person can judge.
  const race = prepared.class === 'fix' && prepared.conflicts?.every(({ needsReview }) => !needsReview) ? raceOf(finding) : undefined;
  return { ...prepared, kind: 'fix', findings: [finding], ...(race?.name === 'reproduce' && { race: race.file }) };
}

/** Returns one "Design this…" action per use case and module. If there are several, each title includes its rule. */
function designActions(linted: LintedFile, findings: readonly LintFinding[]): readonly Action[] {
  const { root = '' } = linted.settings;
  const wanted = findings.flatMap((finding) => {
    const kind = designKindOf(finding);
    if (kind === undefined) return [];
    const { project, ...named } = designSubjectOf(finding, linted);
    const folder = project !== undefined && { project: uriOf(placeIn(root, project)).toString() };
    return [{ finding, design: { answers: { kind, ...named }, ...folder } }];
  });
  const groups = groupBy(wanted, ({ design }) => JSON.stringify(design));
  return [...groups.values()].flatMap((group) =>
    group.slice(0, 1).map(
      ({ finding, design }): Action => ({
        title: groups.size > 1 ? `Design this… (${finding.rule.id})` : 'Design this…',
        kind: 'fix',
        findings: group.map(({ finding }) => finding),
        command: { name: 'design', design },
      }),
    ),
  );
}

function explainAction(finding: LintFinding): Action {
  const { id } = finding.rule;
  return { title: `Explain ${id}`, kind: 'fix', findings: [finding], command: { name: 'explain', rule: id } };
}

const labActions = {
  reproduce: { titleOf: () => 'Write a race file for this', draftOf: draftRaceFile },
  // The client runs a drill only if nothing is left to fill in.
  drill: {
    titleOf: ({ text }: LabFile) => (hasTodo(text) ? 'Write a drill for this' : 'Run this on real nodes (saves a drill)'),
    draftOf: draftDrillFile,
  },
};

/** Returns one action per distinct race or drill file. If there are several drills, each title includes its rule. */
function reproduceActions(linted: LintedFile, findings: readonly LintFinding[], name: keyof typeof labActions): readonly Action[] {
  const { root, file } = linted.settings;
  if (root === undefined || isNotebook(file)) return [];
  const { titleOf, draftOf } = labActions[name];
  const drafts = findings.flatMap((finding) => {
    const draft = draftOf(linted.facts(), finding, linted.project?.code);
    return draft ? [{ finding, draft }] : [];
  });
  // Compare drill files without their first line, which names the rule.
  const groups = groupBy(drafts, ({ draft }) => (name === 'drill' ? draft.text.slice(draft.text.indexOf('\n')) : draft.name));
  return [...groups.values()].flatMap((group) =>
    group.slice(0, 1).map(
      ({ finding, draft }): Action => ({
        title: name === 'drill' && groups.size > 1 ? `${titleOf(draft)}: ${finding.rule.id}` : titleOf(draft),
        kind: 'fix',
        findings: group.map(({ finding }) => finding),
        command: { name, file: { ...draft, uri: uriOf(file).toString() } },
      }),
    ),
  );
}

/** Returns one action per simulator preset of the findings' rules. */
function simulateActions(findings: readonly LintFinding[]): readonly Action[] {
  const byPreset = new Map<string, LintFinding[]>();
  for (const finding of findings) {
    const preset = modelIdOfRule(finding.rule.id);
    if (preset !== undefined) byPreset.set(preset, [...(byPreset.get(preset) ?? []), finding]);
  }
  const title = 'Show what happens in a partition';
  return [...byPreset].map(([preset, of]) => ({
    title: byPreset.size === 1 ? title : `Simulate a partition: ${of[0]?.rule.id}`,
    kind: 'fix',
    findings: of,
    command: { name: 'simulate', preset },
  }));
}

function fixActionOf(finding: LintFinding): readonly Action[] {
  if (!finding.fix) return [];
  const { title, edits } = finding.fix;
  return [{ title, kind: 'fix', findings: [finding], preferred: safetyOf(finding) === 'safe', edits }];
}

function fixAllOfRule({ result }: LintedFile, { rule }: LintFinding): readonly Action[] {
  const { fixed, edits } = nonConflictingFixes(result.findings.filter((finding) => finding.rule === rule));
  if (fixed.length < 2) return [];
  const title = `Fix all ${rule.id} findings`;
  return [{ title, kind: 'fix', findings: fixed, edits }];
}

/** Returns one action that applies all safe fixes in the file, including those that appear only after earlier ones. */
export async function fixAllSafe(linted: LintedFile, lintText: LintText, formatting: SuggestionFormatting): Promise<Action | undefined> {
  const { file } = linted.settings;
  const isWanted = (finding: LintFinding): boolean => safetyOf(finding) === 'safe';
  const { fixes } = await fixAll(new Map([[file, linted]]), {
    isWanted,
    isBroken: (_, text) => lintText(text).facts().broken,
    relint: async (changed) => new Map([...changed].map(([each, text]) => [each, withCheckedFixes(lintText(text), formatting)])),
  });
  const fixed = fixes.get(file);
  if (!fixed) return undefined;
  const { fixed: findings } = nonConflictingFixes(linted.result.findings.filter(isWanted));
  return { title: 'Netsplit: Apply all safe fixes', kind: 'fixAll', findings, edits: fixed.edits };
}

function lineOf({ text }: LintedFile, finding: LintFinding): number {
  return lineAt(lineStarts(text), finding.range.start);
}

function disableForLine(linted: LintedFile, factsOf: FileLinter['factsOf'], finding: LintFinding): readonly Action[] {
  const { text } = linted;
  const { id } = finding.rule;
  const starts = lineStarts(text);
  const line = lineAt(starts, finding.range.start);
  const start = starts[line] ?? 0;
  const end = endOfLine(text, start);
  const existing = parseDirectives(linted.facts()).find(
    (directive) => !isFileWideDirective(directive, text) && directive.rules.length > 0 && directive.covers(finding.range.start),
  );
  const indentation = indentationAt(text, end);
  const above = `${indentation}# netsplit:disable-for-next-line ${id}${lineEnding(text)}`;
  const candidates = [
    ...(existing ? [addRuleToDirective(existing, id)] : []),
    insertion(start, above),
    // Fall back to a trailing comment: a line inserted above could land inside a string.
    insertion(end, ` # netsplit:disable-for-this-line ${id}`),
  ];
  const edit = candidates.find((candidate) => suppresses(candidate, linted, factsOf, finding));
  return edit ? [{ title: `Disable ${id} for this line`, kind: 'fix', findings: [finding], edits: [edit] }] : [];
}

/**
 * Adds a file-wide suppression at the top, below any shebang or Dockerfile parser directive. In a notebook, it goes in the first Elixir
 * cell.
 */
function disableForFile(linted: LintedFile, factsOf: FileLinter['factsOf'], finding: LintFinding): readonly Action[] {
  const { text } = linted;
  const { id } = finding.rule;
  const existing = parseDirectives(linted.facts()).find((directive) => isFileWideDirective(directive, text) && directive.rules.length > 0);
  const head = /^\uFEFF?(?:#(?:!|[ \t]*(?:syntax|escape|check)[ \t]*=).*(?:\r\n|\n|\r|$))*/.exec(text)?.[0] ?? '';
  const top = isNotebook(linted.settings.path) ? (elixirCells(text)[0]?.start ?? 0) : head.length;
  const edit = existing ? addRuleToDirective(existing, id) : insertion(top, `# netsplit:disable-for-this-file ${id}${lineEnding(text)}`);
  if (!suppresses(edit, linted, factsOf, finding)) return [];
  return [{ title: `Disable ${id} for this file`, kind: 'fix', findings: [finding], edits: [edit] }];
}

function isFileWideDirective(directive: Directive, text: string): boolean {
  return text.slice(directive.range.start, directive.range.end).includes('netsplit:disable-for-this-file');
}

/** Appends a rule id to an existing suppression comment. */
function addRuleToDirective(directive: Directive, id: string): TextEdit {
  return insertion(directive.rules.at(-1)?.range.end ?? directive.range.end, `, ${id}`);
}

function insertion(at: number, newText: string): TextEdit {
  return { range: { start: at, end: at }, newText };
}

function endOfLine(text: string, start: number): number {
  const at = text.slice(start).search(/[\r\n]/);
  return at < 0 ? text.length : start + at;
}

/**
 * Whether the inserted text parses as a suppression comment that covers the finding, rather than as part of a string. Rerunning the rule
 * would not work: the project's facts still have the old offsets.
 */
function suppresses(edit: TextEdit, { text }: LintedFile, factsOf: FileLinter['factsOf'], { rule, range }: LintFinding): boolean {
  const start = range.start + (edit.range.start <= range.start ? edit.newText.length : 0);
  const directives = parseDirectives(factsOf(applyEdits(text, [edit])));
  return directives.some((directive) => directive.rules.some(({ id }) => id === rule.id) && directive.covers(start));
}
