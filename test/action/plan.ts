/** Runs the action's `plan` step in the test's process. It blocks, so a remote must be a folder. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { type Plan, writePlan } from '../../cli/src/action/plan';
import { writeProject } from '../support/lab';
import { defaults, type StringMap } from './definition';

export type WorkflowEvent = readonly [name: string, payload: object];

export function withEnv<T>(env: StringMap, work: () => T): T {
  const before = { ...process.env };
  Object.assign(process.env, env);
  try {
    return work();
  } finally {
    for (const name of Object.keys(process.env)) if (!(name in before)) delete process.env[name];
    Object.assign(process.env, before);
  }
}

export function planFor([event, payload]: WorkflowEvent, workspace: string, inputs: StringMap = {}, env: StringMap = {}) {
  const temporary = writeProject({ event: JSON.stringify(payload) });
  const given = Object.entries({ ...defaults, token: '', ...inputs });
  const variables = {
    ...Object.fromEntries(given.map(([name, value]) => [`NETSPLIT_${name.toUpperCase().replaceAll('-', '_')}`, value])),
    NETSPLIT_BUILD: 'build',
    GITHUB_EVENT_NAME: event,
    GITHUB_EVENT_PATH: path.join(temporary, 'event'),
    GITHUB_JOB: 'job',
    GITHUB_OUTPUT: path.join(temporary, 'output'),
    GITHUB_SERVER_URL: 'http://localhost',
    GITHUB_WORKSPACE: workspace,
    RUNNER_TEMP: temporary,
    XDG_CACHE_HOME: path.join(temporary, 'cache'),
  };
  withEnv({ ...variables, ...env }, writePlan);
  const output = (name: string) => readFileSync(variables.GITHUB_OUTPUT, 'utf8').split(`${name}<<`)[1]!.split('\n')[1]!;
  const { commands, warning }: Plan = JSON.parse(readFileSync(output('file'), 'utf8'));
  return { ...commands[0]!, warning, output };
}
