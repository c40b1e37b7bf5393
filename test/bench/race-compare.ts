// `npm run bench:race -- --compare CLI`: this build and another one, in turns, on one project that Mix has built.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import path from 'node:path';
import { folderOf } from '../../cli/src/cache/user-folder';
import type { Environment } from '../../lab/nodes/child';
import { mixExs, temporaryDirectory, writeProject } from '../support/lab';
import { timed, timedNetsplit } from './timed';

/** `--diff` does the work of `--fix`, and leaves the sources for the next run. */
const flagsOf = { first: [], again: [], fix: ['--diff'] };

export type Stage = keyof typeof flagsOf;

export const stages = Object.keys(flagsOf) as readonly Stage[];

export interface Measured {
  readonly stage: Stage;
  readonly isOwn: boolean;
  readonly seconds: number;
  readonly cpuSeconds: number;
  readonly megabytes: number;
  readonly scenarios: number;
  readonly edits: number;
}

export async function compareBuilds(
  other: string,
  cwd: string,
  args: readonly string[],
  env: Environment,
  rounds: number,
): Promise<Measured[]> {
  const compiled = await timed('mix', ['compile'], cwd, { ...env, MIX_ENV: 'test' });
  assert.equal(compiled.status, 0, compiled.stderr);
  // With a cache of its own, neither build makes that of the other stale.
  const builds = [undefined, other].map((cli) => ({ cli, env: { ...env, XDG_CACHE_HOME: temporaryDirectory() } }));
  // The agent is compiled once for all projects, so that is not timed.
  const empty = writeProject({ 'mix.exs': mixExs('empty') });
  await Promise.all(builds.map((build) => timedNetsplit(['race', '--call', ':ok'], empty, build.env, build.cli)));

  const measured: Measured[] = [];
  for (let round = 0; round < rounds; round++) {
    for (const build of builds) rmSync(path.join(folderOf(build.env), 'lab/builds'), { recursive: true });
    for (const stage of stages) {
      // Neither build always runs first.
      for (const build of builds.reverse()) {
        const run = await timedNetsplit(
          ['race', '--from-tests', '--format', 'json', ...flagsOf[stage], ...args],
          cwd,
          build.env,
          build.cli,
        );
        assert.notEqual(run.stdout, '', run.stderr);
        const { scenarios, edits = [] } = JSON.parse(run.stdout);
        measured.push({ ...run, stage, isOwn: build.cli === undefined, scenarios: scenarios.length, edits: edits.length });
      }
    }
  }
  return measured;
}
