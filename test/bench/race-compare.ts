// `npm run bench -- race --compare CLI`: times this build and another one alternately, on the same compiled project.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import path from 'node:path';
import { userCacheFolder } from '../../host/user-folder';
import type { Environment } from '../../lab/nodes/child';
import { mixExs, temporaryDirectory, writeProject } from '../support/lab';
import { timed, timedNetsplit } from './timed';

/** The flags of each stage. `--diff` does the same work as `--fix`, but leaves the sources unchanged for the next run. */
const flagsOf = { first: [], again: [], fix: ['--diff'] };

export type Stage = keyof typeof flagsOf;

export const stages = Object.keys(flagsOf) as readonly Stage[];

export interface StageMeasurement {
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
): Promise<StageMeasurement[]> {
  const compiled = await timed('mix', ['compile'], cwd, { ...env, MIX_ENV: 'test' });
  assert.equal(compiled.status, 0, compiled.stderr);
  // Separate caches keep the two builds from invalidating each other's entries.
  const builds = [undefined, other].map((cli) => ({ cli, env: { ...env, XDG_CACHE_HOME: temporaryDirectory() } }));
  // Untimed warm-up: it compiles the agent, which all projects share.
  const empty = writeProject({ 'mix.exs': mixExs('empty') });
  await Promise.all(builds.map((build) => timedNetsplit(['race', '--call', ':ok'], empty, build.env, build.cli)));

  const measured: StageMeasurement[] = [];
  for (let round = 0; round < rounds; round++) {
    for (const build of builds) rmSync(path.join(userCacheFolder(build.env), 'lab/builds'), { recursive: true });
    for (const stage of stages) {
      // Alternate which build runs first.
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
