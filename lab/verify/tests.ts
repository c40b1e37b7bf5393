/** Runs the whole test suite of one version. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { mask } from '../../core/text/mask';
import type { BlockedAccess } from '../history/fence';
import { type Lab, type LabOptions, openLab } from '../lab';
import { entriesOf } from '../nodes/directories';
import { appsPathOf } from '../nodes/project';
import { event } from '../nodes/protocol';
import type { Vm } from '../nodes/vm';
import { Rejection } from '../race/proof/rejection';
import { runSuite } from '../race/proof/suite';
import type { SuiteResult } from './result';

const testSkipped = event<string>('test_skipped');

export const isTestFile = (file: string): boolean => file.endsWith('_test.exs');

/** Whether the project has tests. Assumes so if `mix.exs` sets `test_paths` or `test_pattern`. */
export function hasTests(root: string): boolean {
  const apps = appsPathOf(root);
  if (apps !== undefined) return entriesOf(path.join(root, apps)).some((name) => hasTests(path.join(root, apps, name)));
  const [manifest, directory] = [path.join(root, 'mix.exs'), path.join(root, 'test')];
  if (existsSync(manifest) && /\btest_(?:paths|pattern):/.test(readFileSync(manifest, 'utf8'))) return true;
  return entriesOf(directory).length > 0 && readdirSync(directory, { recursive: true, encoding: 'utf8' }).some(isTestFile);
}

/** Opens a lab and runs `mix test` in it, with the arguments of `selection`. `deadline` is a `performance.now()` timestamp. */
export async function runTests(
  options: LabOptions,
  deadline: number,
  onOpen: (lab: Lab) => void,
  selection: readonly string[] = [],
): Promise<SuiteResult> {
  const lab = await openLab({ ...options, offline: false, env: { ...options.env, MIX_ENV: 'test' } });
  try {
    onOpen(lab);
    if (!hasTests(lab.project.compiledIn)) return { results: [] };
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
