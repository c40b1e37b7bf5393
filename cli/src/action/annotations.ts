/** Chooses the annotations of a run. GitHub shows ten of each level for a step, and silently drops the rest. */
import type { CommandResult } from './execute';
import { annotation } from './runner';

const maxAnnotationsPerLevel = 10;

export function annotationsOf(
  results: readonly CommandResult[],
  warning: string | undefined,
): { shown: readonly string[]; leftOut: number } {
  const problems = results.flatMap(({ command, status, problem }) =>
    status === 2 ? annotation('error', `netsplit ${command.name} could not run, or could not tell.\n${problem}`) : [],
  );
  // Interleave the commands' annotations, so that many findings of `check` do not crowd out a failed drill.
  const findings = results
    .flatMap(({ report }) => [...report('github').split('\n').filter(Boolean).entries()])
    .sort(([a], [b]) => a - b)
    .map(([, line]) => line);
  const all = [...problems, ...(warning ? [annotation('warning', warning)] : []), ...findings];
  const shown = ['error', 'warning', 'notice'].flatMap((level) =>
    all.filter((line) => line.startsWith(`::${level} `)).slice(0, maxAnnotationsPerLevel),
  );
  return { shown, leftOut: all.length - shown.length };
}
