/** Runs a case's ExUnit tests and drills, and then its mutants. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { outcomeOf } from '../cli/netsplit';
import { noSpinning } from '../elixir/beam';
import { labEnv, temporaryDirectory } from '../support/lab';
import { startDrill } from '../support/lab-cli';
import { quickCompiling } from '../support/quick-compiling';
import type { Case } from './cases';
import { checkClaims, type DrillReport } from './claims';
import { applyEdit, createProject } from './project';
import { startServers, storeFlags } from './servers';

/** A test or a drill. `place` is `FILE:LINE`. */
interface Check {
  readonly name: string;
  readonly place: string;
  readonly isDrill: boolean;
}

/**
 * `libraries` has the `PATH` and `ERL_LIBS` to run on. The environment variable `ONLY` selects the tests and drills whose name holds it,
 * and `MUTANTS` is `none` or `only`.
 */
export async function runCase(t: TestContext, one: Case, libraries: NodeJS.ProcessEnv, mutants = process.env.MUTANTS): Promise<void> {
  const { root, applications } = await createProject(one);
  const env = { ...labEnv, ERL_AFLAGS: noSpinning, ...quickCompiling, ...libraries, ...(await startServers(t, applications, one.replica)) };
  const mixEnv = { ...env, MIX_ENV: 'test' };
  const all = checksIn(root);
  const checks = all.filter(({ name }) => name.includes(process.env.ONLY ?? ''));
  assert.notEqual(checks.length, 0, 'The case has no such test or drill.');

  async function runTests(some: readonly Check[], expected: RegExp): Promise<void> {
    const database = applications.includes('ecto_sql')
      ? ['drop', 'create', 'migrate'].flatMap((task) => [`ecto.${task}`, '--quiet', '+'])
      : [];
    const places = some.length === all.filter(({ isDrill }) => !isDrill).length ? [] : some.map(({ place }) => place);
    const args = ['do', 'compile', '--force', '+', ...database, 'test', '--seed', '0', ...places];
    const { stdout, stderr } = await outcomeOf(spawn('mix', args, { cwd: root, env: mixEnv }));
    assert.match(stdout, expected, stdout + stderr);
  }

  async function runDrills(some: readonly Check[], expected: RegExp): Promise<readonly DrillReport[]> {
    const report = path.join(temporaryDirectory(), 'report.json');
    const args = [...storeFlags(env), '--no-progress', '--output-file', `json:${report}`, ...some.map(({ place }) => place)];
    const { stdout, stderr } = await startDrill(root, args, env).ended;
    assert.match(stdout, expected, stdout + stderr);
    return JSON.parse(readFileSync(report, 'utf8')).drills;
  }

  const [tests, drills] = [checks.filter(({ isDrill }) => !isDrill), checks.filter(({ isDrill }) => isDrill)];
  if (mutants !== 'only' && tests.length > 0) await runTests(tests, /^[1-9]\d* tests?, 0 failures(?!.*invalid)/m);
  if (mutants !== 'only' && drills.length > 0) checkClaims(t, one, await runDrills(drills, /^(?:The drill|All \d+ drills) passed/m));
  for (const mutant of one.mutants ?? []) {
    const check = all.find(({ name }) => name === mutant.fails);
    assert.ok(check, `No test or drill is called "${mutant.fails}".`);
    const undo = applyEdit(root, mutant);
    if (mutants !== 'none' && checks.includes(check))
      await t.test(`${t.name}: "${check.name}" fails without ${JSON.stringify(mutant.find)}`, async () => {
        await (check.isDrill ? runDrills([check], /^The drill failed/m) : runTests([check], /^\d+ tests?, [1-9]\d* failure/m));
      });
    undo();
  }
}

function checksIn(root: string): readonly Check[] {
  const files = readdirSync(path.join(root, 'test'), { recursive: true, encoding: 'utf8' }).filter((file) =>
    /(?:_test|\.drill)\.exs$/.test(file),
  );
  return files.flatMap((file) =>
    readFileSync(path.join(root, 'test', file), 'utf8')
      .split('\n')
      .flatMap((line, index) => {
        const [, kind, name] = /^ *(test|drill)[ (]"(.*?)"/.exec(line) ?? [];
        return name ? [{ name, place: `test/${file}:${index + 1}`, isDrill: kind === 'drill' }] : [];
      }),
  );
}
