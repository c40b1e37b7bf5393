/** The entry point of `netsplit drill --from-tests`, which runs the steps of the project's tests on two nodes. */

import path from 'node:path';
import { option } from '../../core/lab/advice';
import { LabError } from '../error';
import { openLab } from '../lab';
import { findProjectRoot, mixEnvOf } from '../nodes/project';
import { ChangeSelection, planForDocsOnlyChange } from '../race/from-tests/changed/selection';
import { resolveTestFile } from '../race/from-tests/plan';
import { interrupted } from '../stop';
import { crashFailureOf, failureOf, maskStrings, unexplainedFailureOf } from './failure';
import { EditProver } from './proof';
import type { StoreFailure, TestDrillOptions, TestDrillReport } from './result';
import { runSession } from './session';

/** If aborted, resolves with partial results once the trials have started, and rejects before that. */
export async function drillFromTests(options: TestDrillOptions): Promise<TestDrillReport> {
  const { changes, editsFor } = options;
  const root = findProjectRoot(options.cwd);
  let files: readonly string[] = options.testFiles.map((file) => path.relative(root, resolveTestFile(file, options.cwd)) || '.');
  const mixEnv = mixEnvOf(options.env, 'test');
  if (mixEnv !== 'test') throw new LabError(`${option('from-tests')} runs mix test, so it cannot use MIX_ENV=${mixEnv}. Unset MIX_ENV.`);
  const tests = { ran: 0, onTwoNodes: 0, passed: 0, failing: [], tagged: 0, inconclusive: [], notRun: 0 };
  const empty = { root, failures: [], crashes: [], unexplained: [], stores: [], tests, notes: [] };
  const asked = { ...options, namedFiles: files };
  if (changes && planForDocsOnlyChange(changes, root)) return empty;

  const lab = await openLab(options, { mixEnv, inGroups: false, runsTests: true });
  try {
    const session = await runSession(lab, asked, {
      allowsNoTests: changes !== undefined,
      choose: async (vm) => {
        if (changes) files = (await ChangeSelection.of(vm, changes, lab.project, files)).args;
        return changes && files.length === 0 ? undefined : files;
      },
    });
    if (!session) return empty;
    const { survey } = session;
    const prover = new EditProver(lab, asked, files, survey);
    const failures: StoreFailure[] = [];
    for (const cause of [...survey.causes.values()].sort((one, other) => survey.rankOf(one) - survey.rankOf(other))) {
      const failure = maskStrings(failureOf(cause, survey.usage));
      const edits = session.stopped ? undefined : await editsFor?.(failure, root, prover.texts);
      failures.push(edits ? { ...failure, fix: maskStrings(await prover.fix(cause, edits)) } : failure);
    }
    const stopped = session.stopped ?? (options.signal?.aborted ? interrupted : undefined);
    const failing = survey.runs.flatMap(({ test, failure, spoiled }) =>
      failure ? [{ ...test, reason: spoiled ?? failure.message, stack: failure.stack }] : [],
    );
    const unexplained = [...survey.unexplained.values()];
    return {
      root,
      failures,
      ...maskStrings({
        crashes: unexplained.filter(({ blame }) => blame === 'application').map(crashFailureOf),
        unexplained: unexplained.filter(({ blame }) => blame !== 'application').map(unexplainedFailureOf),
        stores: survey.stores(),
        tests: {
          ran: survey.runs.length,
          onTwoNodes: survey.tried.size,
          passed: [...survey.tried].filter(([id, { causes, doubt }]) => causes.length === 0 && !doubt && !survey.unexplained.has(id))
            .length,
          failing,
          tagged: survey.runs.filter(({ isOneNode }) => isOneNode).length,
          inconclusive: [...survey.inconclusive.values()],
          notRun: survey.left,
        },
        notes: [...session.unfollowed.map((reason) => `The lab cannot see the stores of ${reason}.`), ...lab.notices],
        ...(stopped && { stopped }),
      }),
    };
  } catch (error) {
    throw lab.explain(error);
  } finally {
    await lab.close();
  }
}
