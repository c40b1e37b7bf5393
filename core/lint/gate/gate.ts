/**
 * The gate checks every edit before it is offered or applied. It compares the files before and after, so existing faults do not reject an
 * edit.
 */

import type { SourceFile, Sources } from '../../analysis/sources/source-file';
import { groupBy, onceFor } from '../../elixir/facts';
import { OutOfSteps, withBudget } from '../../elixir/step-budget';
import { withClusterSetting } from '../../project/evidence';
import type { ProjectFacts } from '../../project/project';
import type { Label } from '../../text/labels';
import { type LintFinding, type LintOptions, lint, lintManifest, lintProject, type Manifest, ruleBudget } from '../linter';
import { applicableRulesIn, createManifestPrefilter, createPrefilter } from '../prefilter';
import type { Conflict, EditClass, Rule } from '../rule';
import { syntaxFault } from './broken-code';
import type { Change, EditFault, Refusal } from './change';
import { changedTypes } from './changed-types';
import { deadCodeFaults } from './dead-code';
import { hiddenFindings } from './hidden-findings';
import { undefinedNames } from './undefined-names';

export interface GateContext {
  /** The lint options of the finding's file, with the project before the edit. They are used for all files that the edit touches. */
  readonly options: LintOptions;
  /** Findings before the edit, by path, to avoid linting those files again. */
  readonly known?: ReadonlyMap<string, readonly LintFinding[]>;
  /** The rules whose findings the edit is meant to resolve. */
  readonly targetRules?: readonly Rule[];
  /** Parses the files if there is no project. */
  readonly sources: Pick<Sources, 'of'>;
}

export interface EditedFile {
  readonly path: string;
  readonly isElixir: boolean;
  readonly before: string;
  readonly after: string;
}

interface ClassifiedLabel extends Label {
  readonly class?: EditClass;
  readonly conflicts?: readonly Conflict[];
}

/** Returns why the gate refuses the edit, or undefined if the edit passes. */
export function refusalOf(
  { title, caveat = '', class: editClass, conflicts = [] }: ClassifiedLabel,
  files: readonly EditedFile[],
  context: GateContext,
): Refusal | undefined {
  const inCaveat = caveat.match(/`[^`]+`/g)?.flatMap((code) => code.match(/[@\w][\w?!-]*/g) ?? []) ?? [];
  const stated = [...inCaveat, ...conflicts.flatMap(({ remainsAs }) => remainsAs ?? [])];
  for (const { reason, name, needsTemplate } of faultsOf(files, context)) {
    const isLeftToUser = name !== undefined && stated.includes(name) && (!needsTemplate || editClass === 'template');
    if (!isLeftToUser) return { title, reason };
  }
  return undefined;
}

/** Yields faults lazily, cheapest check first, since the caller stops at the first fault that it does not accept. */
function* faultsOf(files: readonly EditedFile[], { options, sources, known, targetRules = [] }: GateContext): Iterable<EditFault> {
  const real = options.context.project;
  const supposed = real?.supposing(new Map(files.map(({ path, after }) => [path, after])));
  const project = supposed && withClusterSetting(supposed, options.cluster);
  for (const { path, isElixir, before, after } of files) {
    const versionOf = (text: string, project: ProjectFacts | undefined) => {
      const source = isElixir ? (project?.sources ?? sources).of(path, text) : undefined;
      const within = { ...options, context: { ...options.context, ...(project && { project }) } };
      return { source, findings: () => (source ? findingsInCode(source, within) : findingsInManifest({ path, text }, within)) };
    };
    const [old, now] = [versionOf(before, real), versionOf(after, project)];
    const change = old.source && now.source && { before: old.source.facts(), after: now.source.facts(), project };
    if (change) yield* faultsOfCode(change);
    const remaining = now.findings();
    yield* newFindingFaults(remaining, () => known?.get(path) ?? old.findings());
    const findingsIn = (text: string) => (text === after ? remaining : versionOf(text, real).findings());
    if (change) yield* hiddenFindings(change, (text) => findingsIn(text).filter(({ rule }) => !targetRules.includes(rule)));
  }
}

const prefiltersOf = onceFor((rules: readonly Rule[]) => ({ code: createPrefilter(rules), manifest: createManifestPrefilter(rules) }));

function findingsInCode(source: SourceFile, options: LintOptions): readonly LintFinding[] {
  const candidates = applicableRulesIn(options.context.project, source, prefiltersOf(options.rules).code(source.text));
  return lint(source.facts(), { ...options, candidates }).findings;
}

function findingsInManifest(manifest: Manifest, options: LintOptions): readonly LintFinding[] {
  const { project } = options.context;
  return lintManifest(manifest, project && lintProject(project, prefiltersOf(options.rules).manifest(manifest.text)), options).findings;
}

function faultsOfCode(change: Change): readonly EditFault[] {
  // If the file already had a syntax error, its bindings and uses are unreliable.
  if (change.before.broken) return [];
  if (change.after.broken) return [syntaxFault];
  const faults: EditFault[] = [];
  try {
    for (const check of [undefinedNames, deadCodeFaults, changedTypes]) withBudget(ruleBudget, () => void faults.push(...check(change)));
  } catch (error) {
    if (!(error instanceof OutOfSteps)) throw error;
    faults.push({ reason: 'is in a file that is too complex to check it' });
  }
  return faults;
}

/**
 * Reports rules that have more errors and warnings than they had findings before. A raised severity alone does not count, because the edit
 * may be the project's first sign of a cluster.
 */
function newFindingFaults(after: readonly LintFinding[], before: () => readonly LintFinding[]): readonly EditFault[] {
  // A comment that becomes unused shows that the edit changed code which the user chose to keep.
  const grave = after.filter(({ severity, rule }) => severity === 'error' || severity === 'warning' || rule.id === 'unused-suppression');
  const known = groupBy(grave.length > 0 ? before() : [], ({ rule }) => rule.id);
  return [...groupBy(grave, ({ rule }) => rule.id)].flatMap(([name, { length }]) =>
    length > (known.get(name)?.length ?? 0) ? { reason: `brings a finding of \`${name}\``, name } : [],
  );
}
