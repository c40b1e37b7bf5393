/** Selects the cases and mutants for `npm run test:hex -- --since=REF`. */
import { execFileSync } from 'node:child_process';
import { cpSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { temporaryDirectory } from '../support/lab';
import type { Case } from './cases';
import type { Fingerprints } from './fingerprints';

export interface Selected extends Case {
  /** Set if the project is unchanged. `mutants` then has only the new and changed ones. */
  readonly onlyMutants?: true;
}

/** Builds a copy of the commit, and generates its cases with its own wizard and snippets. */
export function fingerprintsAt(commit: string): Fingerprints {
  const cwd = temporaryDirectory();
  const runScript = (file: string) => execFileSync(process.execPath, ['scripts/run.mjs', file], { cwd, encoding: 'utf8' });
  try {
    execFileSync('git', ['archive', '--output', path.join(cwd, 'sources.tar'), '--end-of-options', commit]);
    execFileSync('tar', ['-xf', 'sources.tar'], { cwd });
    symlinkSync(path.resolve('node_modules'), path.join(cwd, 'node_modules'), 'junction');
    // Both sides must hash in the same way.
    for (const file of ['test/generated/fingerprints.ts', 'test/generated/print-fingerprints.ts']) cpSync(file, path.join(cwd, file));
    runScript('scripts/build.ts');
    return JSON.parse(runScript('test/generated/print-fingerprints.ts'));
  } catch (cause) {
    throw new Error(`Could not generate the cases of ${commit}. Name a newer commit, or run without --since.`, { cause });
  }
}

export function selectChanged(cases: readonly Case[], before: Fingerprints, now: Fingerprints): readonly Selected[] {
  return cases.flatMap((one): readonly Selected[] => {
    const old = before[one.name];
    if (!old || old.project !== now[one.name]?.project) return [one];
    const mutants = (one.mutants ?? []).filter((mutant) => !old.mutants.some((other) => isDeepStrictEqual(other, mutant)));
    return mutants.length > 0 ? [{ ...one, mutants, onlyMutants: true }] : [];
  });
}

export function leftOutText(cases: readonly Case[], selected: readonly Selected[]): string {
  const mutantsIn = (some: readonly Case[]) => some.flatMap(({ mutants = [] }) => mutants).length;
  const unchanged = cases.length - selected.filter(({ onlyMutants }) => !onlyMutants).length;
  return `Left out as unchanged: ${unchanged} of ${cases.length} generated cases, and ${mutantsIn(cases) - mutantsIn(selected)} of ${mutantsIn(cases)} mutants.`;
}
