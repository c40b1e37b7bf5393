/** Baselines: the findings that a project knows of already, in a file, so that only new ones are reported. */

import { existsSync, statSync } from 'node:fs';
import path from 'node:path';
import { groupBy, onceFor } from '../../../core/elixir/facts';
import { sharedFaultOf } from '../../../core/lint/causes';
import type { LintFinding } from '../../../core/lint/linter';
import type { Severity } from '../../../core/lint/rule';
import {
  type Baseline,
  type BaselineEntry,
  type BrokenBaseline,
  createIdenticalLinesNote,
  entryPathOf,
  lineHashOf,
  matchBaseline,
  recordedPathOf,
} from '../../../core/workspace/baseline';
import type { Workspace } from '../../../core/workspace/workspace';
import { writeFile } from '../../../host/atomic-write';
import { disk, withForwardSlashes } from '../../../host/disk';
import { isWithin } from '../../../host/paths';
import { Failure } from '../failure';
import { entriesToUpdate, readBaseline } from '../files/baseline-file';
import { relativePath } from '../files/shown-paths';
import { createFingerprints } from '../format/fingerprint';
import { outputNameByFlag, writeOrFail } from '../options/output-paths';
import { commandOfRule, runKindOfRule, runKinds } from '../options/rule-commands';
import type { ReportOptions } from './destinations';
import { type Findings, findingsOf, severities } from './report';

/** Returns the baseline that applies to a file, given its display path. */
export type BaselineLookup = (shown: string) => Baseline | undefined;

/** The findings that remain after comparison with the baseline and the base commit. */
export interface BaselineComparison {
  readonly findings: Findings;
  /** The number of findings that the baseline hides. */
  readonly known: number;
  /** The number of stale entries per baseline file: findings of `check`, in linted files, that no longer occur. */
  readonly gone: ReadonlyMap<string, number>;
}

/**
 * Returns the baseline lookup for `--baseline`, `--no-baseline` or `--write-baseline`. Undefined without these flags: the configuration
 * then decides.
 */
export function baselineOfFlags(
  { baseline: given, ignoresBaseline }: Pick<ReportOptions, 'baseline' | 'ignoresBaseline'>,
  cwd: string,
): BaselineLookup | undefined {
  if (given === undefined) return ignoresBaseline ? () => undefined : undefined;
  const baseline = readBaseline(absolutePathOf(given, cwd));
  if ('problem' in baseline) throw brokenBaselineFailure(baseline, given);
  return () => baseline;
}

/** Loads the baseline that each file's configuration names. Throws a `Failure` if one is missing or invalid. */
export async function configuredBaselines(workspace: Workspace, paths: readonly string[], cwd: string): Promise<BaselineLookup> {
  const byPath = new Map<string, Baseline>();
  for (const shown of paths) {
    const { configuration } = await workspace.settingsOf(absolutePathOf(shown, cwd));
    if (!configuration?.baseline) continue;
    const { baseline, file } = configuration;
    if ('problem' in baseline) throw brokenBaselineFailure(baseline, relativePath(cwd, baseline.file), relativePath(cwd, file));
    byPath.set(shown, baseline);
  }
  return (shown) => byPath.get(shown);
}

function brokenBaselineFailure({ file, problem, reason }: BrokenBaseline, shown: string, configuration?: string): Failure {
  const advice = `${existsSync(file) ? 'Repair it, or delete it so that ' : ''}\`--write-baseline ${shown}\` creates it`;
  if (configuration === undefined) return new Failure(`the baseline \`${shown}\` ${problem}: ${reason}. ${advice}.`);
  return new Failure(
    `the baseline \`${shown}\` of \`${configuration}\` ${problem}: ${reason}. ${advice}, and \`--no-baseline\` runs without it.`,
  );
}

/** A folder that cannot be opened does not show that its files are gone. */
function isDeleted(place: string): boolean {
  try {
    return !statSync(place, { throwIfNoEntry: false });
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOTDIR';
  }
}

/**
 * Writes these findings to the baseline. They replace the entries of `command` in deleted files, and in the `covered` paths if the file was
 * read. `linted` has the display paths of the files that `check` linted in full. Returns how many findings were written, and how many other
 * entries were kept.
 */
export function writeBaseline(
  given: string,
  cwd: string,
  all: Findings,
  linted: readonly string[],
  { command, covered }: Pick<ReportOptions, 'command' | 'covered'>,
): { readonly written: number; readonly kept: number } {
  const file = absolutePathOf(given, cwd);
  const own = entriesOf(all, file, cwd);
  const existing = entriesToUpdate(file, given);
  const found = new Set(own.map(({ fingerprint }) => fingerprint));
  const baseline = { file, entries: new Map(existing.map((entry) => [entry.fingerprint, entry])) };
  const lintedPaths = new Set(linted.map((shown) => recordedPathOf(baseline, absolutePathOf(shown, cwd))));
  const isReplaced = (entry: BaselineEntry) => {
    const place = path.resolve(path.dirname(file), entry.path);
    if (found.has(entry.fingerprint) || isDeleted(place)) return true;
    if (!covered.some((each) => isWithin(each, place))) return false;
    return command === 'check' ? lintedPaths.has(entry.path) : disk.read(withForwardSlashes(place)).kind === 'text';
  };
  // Grouped by command, so that the file does not depend on which one ran last.
  const findings = runKinds.flatMap((each) => {
    const old = existing.filter(({ rule }) => runKindOfRule(rule) === each);
    return each === command ? [...old.filter((entry) => !isReplaced(entry)), ...own] : old;
  });
  const text = `${JSON.stringify({ version: 1, findings }, null, 2)}\n`;
  writeOrFail(outputNameByFlag['write-baseline'], file, cwd, (absolute) => writeFile(absolute, text, 'anything', cwd));
  return { written: own.length, kept: findings.length - own.length };
}

/** The severity that a finding had at the base commit. A new finding has none. */
export type BaseCommitSeverities = ReadonlyMap<LintFinding, Severity>;

/**
 * Removes findings that are in the baseline, or that the base commit had at the same or a higher severity. `linted` has the display paths
 * of all linted files.
 */
export function withoutKnownFindings(
  all: Findings,
  old: BaseCommitSeverities,
  baselineOf: BaselineLookup,
  linted: readonly string[],
  cwd: string,
): BaselineComparison {
  const formerPlacesOf = onceFor((baseline: Baseline) =>
    createFormerPlaceMatcher(baseline.entries, all, (shown) => recordedPathOf(baseline, absolutePathOf(shown, cwd))),
  );
  const found = new Set<BaselineEntry>();
  const knownFaults = new Set<string | undefined>();
  let known = 0;
  const unlisted = all.results.map((result) => {
    const baseline = baselineOf(result.path);
    const text = all.documents.get(result.path)?.text ?? '';
    const matches = baseline && matchBaseline(baseline, absolutePathOf(result.path, cwd), text, result.findings);
    for (const entry of matches?.values() ?? []) found.add(entry);
    const findings = result.findings.filter((finding) => {
      const before = old.get(finding);
      const isKnown = baseline && (matches?.has(finding) || formerPlacesOf(baseline)(finding));
      if (isKnown) known++;
      if (isKnown && finding.sharedFault) knownFaults.add(sharedFaultOf(finding));
      return !isKnown && (before === undefined || severities.indexOf(before) > severities.indexOf(finding.severity));
    });
    return { ...result, findings: matches ? findings.map(createIdenticalLinesNote(matches, text, result.findings)) : findings };
  });
  // An entry for a shared fault covers all its files: older baselines list only one of them.
  const results = unlisted.flatMap((result) => {
    const findings = result.findings.filter((finding) => !knownFaults.has(sharedFaultOf(finding)));
    return findings.length + result.suppressed.length === 0 ? [] : [{ ...result, findings }];
  });
  return { findings: { results, documents: all.documents }, known, gone: countStaleEntries(found, baselineOf, linted, cwd) };
}

function countStaleEntries(
  found: ReadonlySet<BaselineEntry>,
  baselineOf: BaselineLookup,
  linted: readonly string[],
  cwd: string,
): BaselineComparison['gone'] {
  const gone = new Map<string, number>();
  for (const [baseline, paths] of groupBy(linted, baselineOf)) {
    if (!baseline) continue;
    const { file, entries } = baseline;
    const looked = new Set(paths.map((shown) => recordedPathOf(baseline, absolutePathOf(shown, cwd))));
    for (const entry of entries.values())
      if (looked.has(entry.path) && !found.has(entry) && commandOfRule(entry.rule) === 'check') gone.set(file, (gone.get(file) ?? 0) + 1);
  }
  return gone;
}

/**
 * Returns a test for whether the baseline has a finding under all its `formerPlaces`. A fingerprint includes the number of earlier findings
 * with identical code, so each place is fingerprinted once, in source order, as in the original report.
 */
function createFormerPlaceMatcher(
  baseline: Baseline['entries'],
  all: Findings,
  name: (shown: string) => string,
): (finding: LintFinding) => boolean {
  const placesOf = (finding: LintFinding) =>
    (finding.formerPlaces ?? []).map(({ path: shown, range }) => ({
      key: [finding.rule.id, shown, range.start].join('\0'),
      shown,
      former: { ...finding, range },
    }));
  const places = findingsOf(all).flatMap(({ finding }) => placesOf(finding));
  const fingerprintOf = createFingerprints(all, name);
  const isKnown = new Map<string, boolean>();
  for (const { key, shown, former } of places.sort((x, y) => x.former.range.start - y.former.range.start))
    if (!isKnown.has(key)) isKnown.set(key, baseline.has(fingerprintOf(shown, former)));
  return (finding) => finding.formerPlaces !== undefined && placesOf(finding).every(({ key }) => isKnown.get(key));
}

function entriesOf(all: Findings, file: string, cwd: string): readonly BaselineEntry[] {
  const name = (shown: string): string => pathInBaseline(shown, file, cwd);
  const fingerprintOf = createFingerprints(all, name);
  return all.results.flatMap(({ path: shown, findings }) =>
    findings.map((finding) => ({
      rule: finding.rule.id,
      path: name(shown),
      fingerprint: fingerprintOf(shown, finding),
      lineHash: lineHashOf(all.documents.get(shown)?.text ?? '', finding.range),
    })),
  );
}

const absolutePathOf = (shown: string, cwd: string): string => withForwardSlashes(path.resolve(cwd, shown));

const pathInBaseline = (shown: string, file: string, cwd: string): string => entryPathOf(file, absolutePathOf(shown, cwd));
