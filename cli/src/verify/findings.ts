/** The failures of both versions as findings, and which of them a comment, a baseline or a setting silences. */

import path from 'node:path';
import { labRules } from '../../../core/lint/lab-rules';
import type { FailureView } from '../../../core/picture/view';
import { parseBaseline } from '../../../core/workspace/baseline';
import { withForwardSlashes } from '../../../host/disk';
import type { Check, Failure, VerifyRun, VersionResults } from '../../../lab/verify/result';
import { occurrenceOf, failureView as testFailureView } from '../drill/from-tests/failure';
import { failureView as drillFailureView } from '../drill/view';
import { Failure as CommandFailure } from '../failure';
import { createCachingDisk } from '../files/disk-snapshot';
import type { PathFormatter } from '../files/shown-paths';
import { diskAtCommit, readCommit } from '../git/files-at-commit';
import type { LabCommandContext } from '../lab/command';
import { findingsFrom, type LabFinding, type Occurrence } from '../lab/findings';
import { openWorkspace, type RunWorkspace } from '../lint/open-workspace';
import type { ParsedArguments } from '../options/arguments';
import { parseLevels } from '../options/rule-levels';
import { type BaselineLookup, configuredBaselines, withoutKnownFindings } from '../output/baseline';
import { type Findings, findingsOf } from '../output/report';
import { failureView as raceFailureView } from '../race/failure';
import { suppressionPlacesOf } from '../race/findings';

export const occurrencesOf = ({ checks }: VersionResults): readonly Occurrence<Failure, Check>[] =>
  checks.flatMap((source) =>
    source.failures.map((failure) => {
      if ('test' in failure) return { ...occurrenceOf(failure), source };
      const related = failure.steps.flatMap((step) =>
        step.place ? [{ message: 'label' in step ? step.label : step.text, place: step.place }] : [],
      );
      return { failure, source, related, ...('calls' in failure && suppressionPlacesOf(failure)) };
    }),
  );

export function failureViewOf(failure: Failure, shown: PathFormatter): FailureView {
  if ('test' in failure) return testFailureView(failure, shown);
  return 'scenario' in failure ? drillFailureView(failure, shown) : raceFailureView(failure, shown);
}

/**
 * Returns the failures that are not reported as an error or warning under their own version's comments, configuration and baseline. The old
 * version is checked only if the new one has such failures, or if a test failed there: one that fails through a silenced store
 * reproduces nothing.
 */
export async function silencedFailures(
  run: VerifyRun,
  parsed: ParsedArguments,
  { preview }: LabCommandContext,
  cwd: string,
): Promise<ReadonlySet<Failure>> {
  const now = unreportedFailures(run.after, await preview({ root: run.root, occurrences: occurrencesOf(run.after) }));
  if (now.length === 0 && !run.before.checks.some(({ kind, failures }) => kind === 'test' && failures.length > 0)) return new Set();
  // If the old commit's configuration or baseline cannot be loaded, treat nothing as suppressed there.
  const former = await findingsAtCommit(run, parsed, cwd).catch((error) =>
    error instanceof CommandFailure ? undefined : Promise.reject(error),
  );
  return new Set([...now, ...(former ? unreportedFailures(run.before, former) : [])]);
}

function unreportedFailures({ checks }: VersionResults, findings: Findings): readonly Failure[] {
  const reported = new Set(
    findingsOf(findings).flatMap(({ finding }) =>
      (finding as LabFinding<Failure, Check>).occurrences.flatMap(({ failure }) => {
        // A test's failure that is only an `info` by itself has not been silenced.
        const isUnchanged = 'test' in failure && finding.severity === failure.severity;
        return isUnchanged || finding.severity === 'error' || finding.severity === 'warning' ? failure : [];
      }),
    ),
  );
  return checks.flatMap(({ failures }) => failures.filter((failure) => !reported.has(failure)));
}

async function findingsAtCommit(
  { root, repository, commit, changed, before }: VerifyRun,
  parsed: ParsedArguments,
  cwd: string,
): Promise<Findings> {
  // A baseline can have any name, so every changed file is read.
  const disk = diskAtCommit(readCommit({ root: repository, base: commit }, root, changed, '`--against`'), createCachingDisk());
  const opened = await openWorkspace(cwd, [root], { disk, configuration: parsed.value('config') });
  // The command has already warned about unknown ids.
  const asked = { levels: parseLevels(parsed.values('rule'), labRules, () => {}) };
  const findings = await findingsFrom({ root, occurrences: occurrencesOf(before) }, opened, asked, cwd);
  if (parsed.has('no-baseline')) return findings;
  const given = parsed.value('baseline');
  const paths = findings.results.map((result) => result.path);
  const baselineOf = given
    ? baselineAt(withForwardSlashes(path.resolve(cwd, given)), opened)
    : await configuredBaselines(opened.workspace, paths, cwd);
  return withoutKnownFindings(findings, new Map(), baselineOf, [], cwd).findings;
}

function baselineAt(file: string, { disk }: RunWorkspace): BaselineLookup {
  const source = disk.read(file);
  const baseline = source.kind === 'text' ? parseBaseline(file, source.text) : undefined;
  return () => (baseline && 'entries' in baseline ? baseline : undefined);
}
