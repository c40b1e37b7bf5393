/** What can be done about findings: fixes, comments that turn rules off, explanations. Edits of texts; nothing of LSP. */

import { groupBy } from '../../../core/elixir/facts';
import { correctedExampleOf } from '../../../core/lint/explain';
import type { LintFinding } from '../../../core/lint/linter';
import type { Offer, OfferedEdit } from '../../../core/lint/suggestion';
import { type Directive, parseDirectives } from '../../../core/lint/suppression';
import type { Label } from '../../../core/text/labels';
import { elixirCells, isNotebook } from '../../../core/text/livebook';
import { applyEdits, indentationAt, lineAt, lineEnding, lineStarts, type TextEdit } from '../../../core/text/positions';
import { designKindOf, designSubjectOf } from '../../../core/workspace/design';
import { compatible, fixAll, safetyOf, withCheckedFixes } from '../../../core/workspace/fixing';
import type { Linted } from '../../../core/workspace/linting';
import { placeIn } from '../../../core/workspace/places';
import type { ConfigureArguments, DesignArguments, ReproduceArguments } from '../../../core/workspace/protocol';
import { presetOf } from '../../../design/simulate/rule-presets';
import { draftDrillFile } from '../lab-files/drill-draft';
import { draftRaceFile } from '../lab-files/race-draft';
import { uriOf } from '../protocol/uris';
import type { LintText } from './linting';

export interface Action extends Label {
  readonly kind: 'fix' | 'fixAll';
  /** The findings that it is for. */
  readonly findings: readonly LintFinding[];
  /** The one to take without asking. */
  readonly preferred?: boolean;
  readonly edits?: readonly OfferedEdit[];
  /** An edit of a file that may be outside of the project, or not there yet: then it has no text. */
  readonly elsewhere?: { readonly file: string; readonly text: string | undefined; readonly edits: readonly TextEdit[] };
  /** What the client does instead of an edit. */
  readonly command?: ActionCommand;
}

/** Something that the client shows: a rule's page, a scenario, the design wizard, or a new race file or drill file. Or it changes the configuration. */
export type ActionCommand =
  | { readonly name: 'explain'; readonly rule: string; readonly heading?: string }
  | { readonly name: 'configure'; readonly configure: ConfigureArguments }
  | { readonly name: 'simulate'; readonly preset: string }
  | { readonly name: 'design'; readonly design: DesignArguments }
  | { readonly name: 'reproduce'; readonly file: ReproduceArguments }
  | { readonly name: 'drill'; readonly file: ReproduceArguments };

/** What the menu is made of besides the findings. */
export interface Available {
  readonly commands: ReadonlySet<ActionCommand['name']>;
  readonly offers: ReadonlyMap<LintFinding, readonly Offer[]>;
  /** Declares a cluster, where one of the findings is lowered for want of one. */
  readonly declaration: Action | undefined;
}

/** Everything that can be done about these findings, with the commands that the client has: remedies first, and turning a rule off last. */
export function quickActions(
  linted: Linted,
  lintText: LintText,
  findings: readonly LintFinding[],
  { commands, offers, declaration }: Available,
): readonly Action[] {
  const byRule = [...new Map(findings.map((finding) => [finding.rule.id, finding])).values()];
  const byLine = [...new Map(findings.map((finding) => [`${finding.rule.id} ${lineOf(linted, finding)}`, finding])).values()];
  const suggested = (finding: LintFinding): readonly Offer[] => offers.get(finding) ?? [];
  const withoutEdit = byRule.filter((finding) => !finding.fix && suggested(finding).length === 0);
  const designing = commands.has('design') ? designs(linted, findings) : [];
  const leading = designing.filter((design) => design.findings.some((finding) => hasBetterDesign(linted, finding, suggested(finding))));
  return [
    ...findings.flatMap(fixOf),
    ...leading,
    ...findings.flatMap((finding) => suggested(finding).map((offer) => suggestionOf(finding, offer))),
    ...byRule.flatMap((finding) => fixAllOfRule(linted, finding)),
    ...(commands.has('explain') ? withoutEdit.flatMap((finding) => correctedExample(finding, byRule.length > 1)) : []),
    ...designing.filter((design) => !leading.includes(design)),
    ...(declaration ? [declaration] : []),
    ...(commands.has('reproduce') ? reproductions(linted, findings, 'reproduce') : []),
    ...(commands.has('drill') ? reproductions(linted, findings, 'drill') : []),
    ...(commands.has('explain') ? byRule.map(explanation) : []),
    ...(commands.has('simulate') ? simulations(byRule) : []),
    ...byLine.flatMap((finding) => disableForLine(linted, lintText, finding)),
    ...byRule.flatMap((finding) => disableForFile(linted, lintText, finding)),
  ];
}

/** With PostgreSQL, the wizard's advisory lock is a better remedy than a template for a home-made election. */
function hasBetterDesign({ project }: Linted, finding: LintFinding, [first]: readonly Offer[]): boolean {
  return first?.class === 'template' && designKindOf(finding) === 'leader' && project?.dependencies.has('postgrex') === true;
}

function correctedExample(finding: LintFinding, namesRule: boolean): readonly Action[] {
  const { id } = finding.rule;
  const heading = correctedExampleOf(finding.rule)?.title;
  const title = `Show how to fix ${namesRule ? id : 'this'}`;
  return heading === undefined ? [] : [{ title, kind: 'fix', findings: [finding], command: { name: 'explain', rule: id, heading } }];
}

function suggestionOf(finding: LintFinding, offer: Offer): Action {
  return { ...offer, kind: 'fix', findings: [finding] };
}

/** Findings of one use case in one module share the action. Several actions name their rules. */
function designs(linted: Linted, findings: readonly LintFinding[]): readonly Action[] {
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

function explanation(finding: LintFinding): Action {
  const { id } = finding.rule;
  return { title: `Explain ${id}`, kind: 'fix', findings: [finding], command: { name: 'explain', rule: id } };
}

const labActions = {
  reproduce: { title: 'Reproduce this race', draftOf: draftRaceFile },
  drill: { title: 'Run this on real nodes', draftOf: draftDrillFile },
};

/** Findings that give the same race or drill share the action. Several actions name their rules. */
function reproductions(linted: Linted, findings: readonly LintFinding[], name: keyof typeof labActions): readonly Action[] {
  const { root, file } = linted.settings;
  if (root === undefined || isNotebook(file)) return [];
  const { title, draftOf } = labActions[name];
  const drafts = findings.flatMap((finding) => {
    const draft = draftOf(linted.facts(), finding, linted.project?.code);
    return draft ? [{ finding, draft }] : [];
  });
  // The first line of a file names the rule.
  const groups = groupBy(drafts, ({ draft }) => (name === 'drill' ? draft.text.slice(draft.text.indexOf('\n')) : draft.name));
  return [...groups.values()].flatMap((group) =>
    group.slice(0, 1).map(
      ({ finding, draft }): Action => ({
        title: name === 'drill' && groups.size > 1 ? `${title}: ${finding.rule.id}` : title,
        kind: 'fix',
        findings: group.map(({ finding }) => finding),
        command: { name, file: { ...draft, uri: uriOf(file).toString() } },
      }),
    ),
  );
}

/** A scenario for each of the rules that has one; rules that share one share the action. */
function simulations(findings: readonly LintFinding[]): readonly Action[] {
  const byPreset = new Map<string, LintFinding[]>();
  for (const finding of findings) {
    const preset = presetOf(finding.rule.id);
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

function fixOf(finding: LintFinding): readonly Action[] {
  if (!finding.fix) return [];
  const { title, edits } = finding.fix;
  return [{ title, kind: 'fix', findings: [finding], preferred: safetyOf(finding) === 'safe', edits }];
}

function fixAllOfRule({ result }: Linted, { rule }: LintFinding): readonly Action[] {
  const { fixed, edits } = compatible(result.findings.filter((finding) => finding.rule === rule));
  if (fixed.length < 2) return [];
  const title = `Fix all ${rule.id} findings`;
  return [{ title, kind: 'fix', findings: fixed, edits }];
}

/** All safe fixes of the file, also those that only others make possible. */
export async function fixAllSafe(linted: Linted, lintText: LintText): Promise<Action | undefined> {
  const { file } = linted.settings;
  const isWanted = (finding: LintFinding): boolean => safetyOf(finding) === 'safe';
  const { fixes } = await fixAll(new Map([[file, linted]]), {
    isWanted,
    isBroken: (_, text) => lintText(text).facts().broken,
    relint: async (changed) => new Map([...changed].map(([each, text]) => [each, withCheckedFixes(lintText(text))])),
  });
  const fixed = fixes.get(file);
  if (!fixed) return undefined;
  const { fixed: findings } = compatible(linted.result.findings.filter(isWanted));
  return { title: 'Netsplit: Apply all safe fixes', kind: 'fixAll', findings, edits: fixed.edits };
}

function lineOf({ text }: Linted, finding: LintFinding): number {
  return lineAt(lineStarts(text), finding.range.start);
}

function disableForLine(linted: Linted, lintText: LintText, finding: LintFinding): readonly Action[] {
  const { text } = linted;
  const { id } = finding.rule;
  const starts = lineStarts(text);
  const line = lineAt(starts, finding.range.start);
  const start = starts[line] ?? 0;
  const end = endOfLine(text, start);
  const existing = parseDirectives(linted.facts()).find(
    (directive) => !isForFile(directive, text) && directive.rules.length > 0 && directive.covers(finding.range.start),
  );
  const indentation = indentationAt(text, end);
  const above = `${indentation}# netsplit:disable-for-next-line ${id}${lineEnding(text)}`;
  const candidates = [
    ...(existing ? [extend(existing, id)] : []),
    insertion(start, above),
    // A line above may be within a string.
    insertion(end, ` # netsplit:disable-for-this-line ${id}`),
  ];
  const edit = candidates.find((candidate) => suppresses(candidate, linted, lintText, finding));
  return edit ? [{ title: `Disable ${id} for this line`, kind: 'fix', findings: [finding], edits: [edit] }] : [];
}

/** At the top, but below what must stand there: a shebang, and what a Dockerfile tells its parser. In a notebook, in the first cell. */
function disableForFile(linted: Linted, lintText: LintText, finding: LintFinding): readonly Action[] {
  const { text } = linted;
  const { id } = finding.rule;
  const existing = parseDirectives(linted.facts()).find((directive) => isForFile(directive, text) && directive.rules.length > 0);
  const head = /^\uFEFF?(?:#(?:!|[ \t]*(?:syntax|escape|check)[ \t]*=).*(?:\r\n|\n|\r|$))*/.exec(text)?.[0] ?? '';
  const top = isNotebook(linted.settings.path) ? (elixirCells(text)[0]?.start ?? 0) : head.length;
  const edit = existing ? extend(existing, id) : insertion(top, `# netsplit:disable-for-this-file ${id}${lineEnding(text)}`);
  if (!suppresses(edit, linted, lintText, finding)) return [];
  return [{ title: `Disable ${id} for this file`, kind: 'fix', findings: [finding], edits: [edit] }];
}

function isForFile(directive: Directive, text: string): boolean {
  return text.slice(directive.range.start, directive.range.end).includes('netsplit:disable-for-this-file');
}

/** Names one more rule in a comment. */
function extend(directive: Directive, id: string): TextEdit {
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
 * Whether the inserted text becomes a comment that covers the finding, and not text of a string. The rule is not asked again: the project's facts
 * have the places of the old text.
 */
function suppresses(edit: TextEdit, { text }: Linted, lintText: LintText, { rule, range }: LintFinding): boolean {
  const start = range.start + (edit.range.start <= range.start ? edit.newText.length : 0);
  const directives = parseDirectives(lintText(applyEdits(text, [edit])).facts());
  return directives.some((directive) => directive.rules.some(({ id }) => id === rule.id) && directive.covers(start));
}
