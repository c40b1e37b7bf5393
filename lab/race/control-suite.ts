/** Finds out whether the lab's instrumentation makes `mix test` fail, by running the tests without it. */

import { capitalize, countWithNoun } from '../../core/text/words';
import { planSeeds } from '../database/migrations';
import { excerpt, LabError } from '../error';
import { type BlockedAccess, blockedAccessAdvice } from '../history/fence';
import type { Lab } from '../lab';
import { Rejection } from './proof/rejection';
import { runSuite } from './proof/suite';

export interface ControlRun {
  /** How many tests failed: infinite if the suite stopped before its end. */
  readonly failures: number;
  /** What the fence blocked. */
  readonly blocked: readonly BlockedAccess[];
  /** The steps of the `test` alias that did not run. */
  readonly omitted: readonly string[];
}

/** Runs the unchanged code with ordinary ids. The scratch databases with their triggers, the mirror and the fence stay. */
export async function runControl(lab: Lab, files: readonly string[], progress?: (message: string) => void): Promise<ControlRun> {
  progress?.('mix test failed in the lab. Running it again without instrumentation');
  await lab.database?.restore(lab.database.initial);
  const fence = lab.newFence();
  const blocked: BlockedAccess[] = [];
  fence.onMet = (_node, access) => blocked.push(access);
  const failures = await runSuite(lab, { args: files, deadline: Number.POSITIVE_INFINITY, fence }).then(
    (results) => results.filter(({ passed }) => !passed).length,
    (error) => (error instanceof Rejection ? Number.POSITIVE_INFINITY : Promise.reject(error)),
  );
  return { failures, blocked, omitted: planSeeds(lab.project.aliases).flatMap(({ omitted }) => omitted) };
}

/** The error for a `mix test` that `problem` describes. `differences` is what that run did and the control did not. */
export function failedSuiteError(problem: string, output: string, failures: number, control: ControlRun, differences: string): LabError {
  const error = new LabError(`${problem} ${explainFailures(failures, control, differences)}${excerpt(output)}`);
  error.hasFenceAdvice = control.failures >= failures && control.blocked.length > 0;
  return error;
}

/** Says who is at fault for `failures`, and what to do. */
function explainFailures(failures: number, control: ControlRun, differences: string): string {
  if (control.failures < failures) {
    const result = control.failures === 0 ? 'the tests pass' : `the tests end with ${countWithNoun(control.failures, 'failure')}`;
    return `The lab ${differences}. Without that, ${result}, so the lab is the likely cause. Name other test files, and report this as a bug in Netsplit.`;
  }
  const again = `The lab ${differences}, but the tests also fail without that.`;
  if (control.blocked.length > 0) return `${again} ${capitalize(blockedAccessAdvice(control.blocked))}`;
  const remaining = 'They ran in a copy of the project, with --seed 0, and each Repo had a new scratch database.';
  if (control.omitted.length === 0) return `${again} ${remaining} Fix them so that \`mix test --seed 0\` passes on a new database.`;
  return `${again} ${remaining} The lab left out these steps of the \`test\` alias: ${control.omitted.join(', ')}. If the tests need one, do its work in test/test_helper.exs.`;
}
