/** A fake GitHub runner. It runs the steps of action.yml, and fails on any syntax that it does not support. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { labEnv, temporaryDirectory } from '../support/lab';
import { quickCompiling } from '../support/quick-compiling';
import { action, defaults, mapValues, type Step, type StringMap } from './definition';
import { gitOutput, token } from './origin';
import type { WorkflowEvent } from './plan';

export interface Job {
  readonly workspace: string;
  readonly server: string;
  readonly sha: string;
  readonly event?: WorkflowEvent;
  readonly inputs?: StringMap;
  readonly env?: StringMap;
  /** The job is cancelled when a step prints this. */
  readonly cancelAt?: RegExp;
}

const [temporary, cacheHome] = [temporaryDirectory(), temporaryDirectory()];

/** A copy of this repository as GitHub unpacks an action: without `.git`, `node_modules` and `dist`. */
export const actionPath = path.join(temporaryDirectory(), 'the action');
for (const file of gitOutput('.', 'ls-files', '-z', '--cached', '--others', '--exclude-standard', ':!test').split('\0'))
  if (file !== 'node_modules' && existsSync(file)) cpSync(file, path.join(actionPath, file));

/** The entries of the fake actions/cache, newest first. */
export const caches: { readonly key: string; readonly paths: string; readonly folder: string }[] = [];

export async function runAction(job: Job) {
  for (const folder of [temporary, cacheHome]) {
    rmSync(folder, { recursive: true });
    mkdirSync(folder);
  }
  const context = new Map([
    ['github.token', token],
    ['github.sha', job.sha],
  ]);
  const expand = (text: string) => text.replace(/\$\{\{ (.*?) }}/g, (_, expression) => evaluate(expression, context));
  for (const [name, value] of Object.entries({ ...mapValues(defaults, expand), ...job.inputs })) context.set(`inputs.${name}`, value);
  let [status, log, summary] = [0, '', ''];
  for (const step of action.runs.steps) {
    if (status !== 0 || (step.if && !evaluate(step.if, context))) continue;
    const ran = step.uses
      ? useCache(step.uses, mapValues(step.with ?? {}, expand))
      : await runScript(step, mapValues(step.env ?? {}, expand), job);
    for (const [name, value] of Object.entries(ran.outputs)) context.set(`steps.${step.id}.outputs.${name}`, value);
    [status, log, summary] = [ran.status, log + ran.log, summary + ran.summary];
  }
  const obeyed = log.replace(/^::stop-commands::(.+)\n[\s\S]*?^::\1::$/gm, '');
  const commands = obeyed.split(/[\r\n]/).filter((line) => /^\s*::|##\[/.test(line));
  return { status, log, summary, commands, context, outputs: mapValues(action.outputs, ({ value }) => expand(value)) };
}

/** Evaluates a workflow expression. False is represented by the empty string. */
function evaluate(expression: string, context: ReadonlyMap<string, string>): string {
  const operands = (operator: string) => expression.split(` ${operator} `).map((part) => evaluate(part, context));
  if (expression.includes(' || ')) return operands('||').find(Boolean) ?? '';
  if (expression.includes(' && ')) return operands('&&').reduce((a, b) => a && b);
  if (expression.includes(' == ')) return new Set(operands('==')).size === 1 ? 'true' : '';
  if (expression.includes(' != ')) return new Set(operands('!=')).size === 2 ? 'true' : '';
  assert.match(expression, /^(?:'\w*'|(?:inputs|steps)\.[\w.-]+|github\.(?:sha|token))$/);
  return expression.startsWith("'") ? expression.slice(1, -1) : (context.get(expression) ?? '');
}

function useCache(uses: string, { key = '', path: paths = '', 'restore-keys': prefix }: StringMap) {
  assert.match(uses, /^actions\/cache\/(?:save|restore)@/);
  assert.match(key, /^[^,\n]{1,512}$/);
  const isSave = uses.includes('/save@');
  if (isSave) caches.unshift({ key, paths, folder: temporaryDirectory() });
  const fitting = caches.filter((one) => one.paths === paths);
  const entry = fitting.find((one) => one.key === key) ?? fitting.find((one) => prefix && one.key.startsWith(prefix));
  for (const [index, place] of entry ? paths.split('\n').entries() : []) {
    const stored = path.join(entry!.folder, String(index));
    const [from, to] = isSave ? [place, stored] : [stored, place];
    if (existsSync(from)) cpSync(from, to, { recursive: true });
  }
  return { status: 0, log: '', summary: '', outputs: { 'cache-hit': entry ? String(entry.key === key) : '' } };
}

async function runScript({ run = '', shell }: Step, own: StringMap, job: Job) {
  assert.equal(shell, 'bash');
  const file = (name: string, text = '') => {
    writeFileSync(path.join(temporary, name), text);
    return path.join(temporary, name);
  };
  const [event, payload] = job.event ?? ['schedule', { schedule: '17 3 * * *' }];
  const env = {
    // Drop the variables set by `npm test`, which a real job does not have.
    ...Object.fromEntries(Object.entries(labEnv).filter(([name]) => !/^(?:npm_config_local_prefix|NODE_TEST_CONTEXT)$/.test(name))),
    XDG_CACHE_HOME: cacheHome,
    ...quickCompiling,
    // Only the first build downloads anything. Later runs unset this variable, which makes Node parse all certificates at each start.
    ...(caches.length > 0 && { NODE_EXTRA_CA_CERTS: undefined }),
    CI: 'true',
    GITHUB_ACTIONS: 'true',
    GITHUB_ACTION_PATH: actionPath,
    GITHUB_EVENT_NAME: event,
    GITHUB_EVENT_PATH: file('event.json', JSON.stringify(payload)),
    GITHUB_JOB: 'netsplit',
    GITHUB_REPOSITORY: 'team/shop',
    GITHUB_SERVER_URL: job.server,
    GITHUB_SHA: job.sha,
    GITHUB_WORKSPACE: job.workspace,
    GITHUB_ENV: file('env'),
    GITHUB_PATH: file('path'),
    GITHUB_OUTPUT: file('output'),
    GITHUB_STEP_SUMMARY: file('summary'),
    RUNNER_TEMP: temporary,
    RUNNER_TOOL_CACHE: path.join(temporary, 'tools'),
    ...job.env,
    ...own,
  };
  const args = ['--noprofile', '--norc', '-eo', 'pipefail', file('step.sh', run)];
  const child: ChildProcess = spawn('bash', args, { cwd: job.workspace, env, stdio: ['ignore', 'pipe', 'pipe'] });
  let [stdout, stderr] = ['', ''];
  child.stderr?.setEncoding('utf8').on('data', (text) => (stderr += text));
  child.stdout?.setEncoding('utf8').on('data', (text) => {
    stdout += text;
    if (!child.killed && job.cancelAt?.test(stdout)) child.kill('SIGINT');
  });
  const [status] = await once(child, 'close');
  const read = (name: string) => readFileSync(name, 'utf8');
  assert.equal(read(env.GITHUB_ENV) + read(env.GITHUB_PATH), '', 'later steps keep their environment');
  const written = [...read(env.GITHUB_OUTPUT).matchAll(/^([\w-]+)(?:=(.*)|<<(.+)\n([\s\S]*?)\n\3)$/gm)];
  const outputs: StringMap = Object.fromEntries(written.map(([, name, line, , lines]) => [name, line ?? lines]));
  return { status: status as number, log: stdout + stderr, summary: read(env.GITHUB_STEP_SUMMARY), outputs };
}
