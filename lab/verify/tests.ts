/** Runs the whole test suite of one version. */
import { mask } from '../../core/text/mask';
import type { BlockedAccess } from '../history/fence';
import { type Lab, type LabOptions, openLab } from '../lab';
import { event } from '../nodes/protocol';
import type { Vm } from '../nodes/vm';
import { Rejection } from '../race/proof/rejection';
import { runSuite } from '../race/proof/suite';
import type { SuiteResult } from './result';

const testSkipped = event<string>('test_skipped');

export const isTestFile = (file: string): boolean => file.endsWith('_test.exs');

export interface TestOptions extends LabOptions {
  /** Whether the project in this directory may have tests. Only the command line has the parser for its `mix.exs`. */
  hasTests(root: string): boolean;
}

/** Opens a lab and runs `mix test` in it, with the arguments of `selection`. `deadline` is a `performance.now()` timestamp. */
export async function runTests(
  options: TestOptions,
  deadline: number,
  onOpen: (lab: Lab) => void,
  selection: readonly string[] = [],
): Promise<SuiteResult> {
  const lab = await openLab({ ...options, offline: false, env: { ...options.env, MIX_ENV: 'test' } });
  try {
    onOpen(lab);
    if (!options.hasTests(lab.project.compiledIn)) return { results: [] };
    options.progress?.('Running `mix test`');
    const met: BlockedAccess[] = [];
    const fence = lab.newFence();
    fence.onMet = (_node, access) => met.push(access);
    const skipped: string[] = [];
    const beforeGuard = async (vm: Vm) => vm.on(testSkipped, (id) => skipped.push(id));
    const suite = await runSuite(lab, { args: selection, deadline, fence, beforeGuard }).then(
      (results): SuiteResult => ({ results, skipped }),
      (error) => (error instanceof Rejection ? { results: [], error: mask(error.message) } : Promise.reject(error)),
    );
    return { ...suite, ...(met.length > 0 && { blocked: met }) };
  } finally {
    await lab.close();
  }
}
