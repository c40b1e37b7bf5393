/** Validates action.yml, and the GitHub workflows and GitLab pipeline in the docs. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { parse, stringify } from 'yaml';
import { readInputs } from '../../cli/src/action/inputs';
import { drill } from '../../cli/src/commands/drill';
import { race } from '../../cli/src/commands/race';
import { readOverrides } from '../../cli/src/drill/options';
import { readRunOptions } from '../../cli/src/lab/flags';
import { parseArguments } from '../../cli/src/options/arguments';
import { readRaceOptions } from '../../cli/src/race/options';
import { git, repository } from '../cli/netsplit';
import { labEnv, temporaryDirectory, writeProject } from '../support/lab';
import { actionlintEnv, actionlintMissing } from '../support/machine/actionlint';
import { action, defaults, mapValues, type Step, type StringMap } from './definition';

const skip = (process.env.CI !== 'true' && actionlintMissing()) || false;

const pagesIn = (folder: string) => readdirSync(folder).flatMap((name) => (name.endsWith('.md') ? `${folder}/${name}` : []));
const pages = ['README.md', ...pagesIn('docs'), ...pagesIn('docs/lab')];
const blocks = pages.flatMap((page) =>
  [...readFileSync(page, 'utf8').matchAll(/^( *)```ya?ml.*\n([\s\S]*?)^\1```/gm)].map(([, , text = '']) => ({ page, text })),
);

const jobOf = (steps: readonly Step[]) => ({ 'runs-on': 'ubuntu-latest', strategy: { matrix: { shard: [1, 2] } }, steps });

/** The GitHub workflows in the docs. A block that only lists steps is wrapped in a job. */
const workflows = blocks
  .filter(({ text }) => /\b(?:uses|runs-on):/.test(text))
  .map(({ page, text }) => ({
    page,
    text: Array.isArray(parse(text)) ? stringify({ on: 'push', jobs: { job: jobOf(parse(text)) } }) : text,
  }));

/**
 * Returns actionlint's errors for a workflow. The action is copied in, because actionlint checks inputs and outputs only for local actions.
 */
function lint(workflow: string): string {
  const cwd = writeProject({ '.github/workflows/ci.yml': workflow.replace(/YOUR-ORG\/netsplit@\S+/g, './netsplit') });
  cpSync('action.yml', path.join(cwd, 'netsplit/action.yml'));
  git(cwd, 'init');
  const { status, stdout, stderr, error } = spawnSync('actionlint', ['-no-color'], { cwd, env: actionlintEnv, encoding: 'utf8' });
  assert.equal(status, stdout ? 1 : 0, error?.message ?? stderr);
  return stdout;
}

/** The commands of each step that uses the action. */
function commandsIn(workflow: string) {
  const steps = Object.values<{ steps: readonly Step[] }>(parse(workflow).jobs).flatMap((job) => job.steps);
  return steps.flatMap(({ uses = '', with: given }) => {
    if (!uses.includes('netsplit')) return [];
    assert.match(uses, /^YOUR-ORG\/netsplit@/);
    const { commands } = readInputs((name) => String(given?.[name] ?? defaults[name]).replace(/\$\{\{.*?}}/g, '1'));
    for (const { name, parsed } of commands) {
      if (name === 'race') readRaceOptions(parsed);
      if (name === 'drill') for (const read of [readRunOptions, readOverrides]) read(parsed);
    }
    return commands;
  });
}

const phoenix = workflows.find(({ page, text }) => page === 'docs/ci.md' && text.includes('services:'))!.text;

test('actionlint accepts each workflow, and refuses a wrong input, output or script', { skip }, () => {
  for (const { page, text } of workflows) assert.equal(lint(text), '', page);
  assert.equal(lint(readFileSync('.github/workflows/test.yml', 'utf8')), '');
  assert.match(lint(phoenix.replace('race-args:', 'race-flags:')), /input "race-flags" is not defined/);
  assert.match(lint(phoenix.replace('outputs.reports', 'outputs.report')), /property "report" is not defined/);
  assert.match(lint(phoenix.replace('mix deps.get', 'mix deps.get $ONLY')), /SC2086/);
});

test('actionlint accepts the steps of the action, and refuses a wrong input, step or script', { skip }, () => {
  // actionlint does not check the steps of a composite action, so wrap them in a reusable workflow.
  const on = { workflow_call: { inputs: mapValues(action.inputs, () => ({ type: 'string' })) } };
  const job = { ...jobOf(action.runs.steps), outputs: mapValues(action.outputs, ({ value }) => value) };
  const text = stringify({ on, jobs: { job } }, { lineWidth: 0 });
  assert.equal(lint(text), '');
  assert.match(lint(text.replace('inputs.shard', 'inputs.shards')), /property "shards" is not defined/);
  assert.match(lint(text.replace('steps.run.outputs.sarif', 'steps.ran.outputs.sarif')), /property "ran" is not defined/);
  assert.match(lint(text.replace('restore-keys', 'restore-key')), /input "restore-key" is not defined/);
  assert.match(lint(text.replace('"$NETSPLIT_PLAN"', '$NETSPLIT_PLAN')), /SC2086/);
});

test('no `run:` script of the action interpolates a workflow expression', () => {
  for (const { run = '' } of action.runs.steps) assert.doesNotMatch(run, /\$\{\{/);
});

test('the workflows pass only arguments that the commands take', () => {
  for (const { page, text } of workflows) assert.doesNotThrow(() => commandsIn(text), page);
  assert.throws(() => commandsIn(phoenix.replace('--from-tests', '--from-test')), /unknown flag/);
  assert.throws(() => commandsIn(phoenix.replace('15m', '15min')), /must be a duration/);
});

test('the manual lists the inputs and outputs of action.yml', () => {
  const page = readFileSync('docs/ci.md', 'utf8');
  assert.deepEqual(page.slice(page.indexOf('### Inputs'), page.indexOf('### What it compares')).match(/^\| `.*/gm), [
    ...Object.entries(action.inputs).map(
      ([name, one]) => `| \`${name}\` | ${one.default ? `\`${one.default}\` ` : ''}| ${one.description} |`,
    ),
    ...Object.entries(action.outputs).map(([name, { description }]) => `| \`${name}\` | ${description} |`),
  ]);
});

const pipeline = parse(blocks.find(({ text }) => text.startsWith('.netsplit:'))!.text);
const codeQuality: string = pipeline['.netsplit'].artifacts.reports.codequality;

/** Returns the script of a GitLab job, without its installation commands. */
const scriptOf = (name: string): string =>
  [...pipeline['.netsplit'].before_script, ...pipeline[`netsplit-${name}`].script]
    .filter((line) => /^(?:export|netsplit) /.test(line))
    .join('\n');

test('the GitLab pipeline passes race and drill the same arguments as the GitHub workflow, and allows its database host', () => {
  const { variables, services } = pipeline['.netsplit-lab'];
  for (const [name, { flags }] of Object.entries({ race, drill })) {
    for (const base of ['', 'c0ffee']) {
      const env = { ...labEnv, ...variables, CI_NODE_INDEX: '2', CI_NODE_TOTAL: '3', CI_MERGE_REQUEST_DIFF_BASE_SHA: base };
      const { stdout } = spawnSync('bash', ['-ec', `netsplit() { printf '%s\\n' "$@"; }\n${scriptOf(name)}`], { env, encoding: 'utf8' });
      const parsed = parseArguments(stdout.trim().split('\n'), flags);
      const { shard, databaseHosts } = readRunOptions(parsed);
      assert.deepEqual([parsed.positionals, shard, databaseHosts], [[name], { index: 2, count: 3 }, [services[0].split(':')[0]]]);
      assert.equal(parsed.value('changed-since') ?? '', name === 'race' ? base : '');
      assert.equal(parsed.value('output-file'), `gitlab:${codeQuality}`);
      assert.deepEqual(['html', 'history'].flatMap(parsed.values), pipeline[`netsplit-${name}`].artifacts?.paths ?? []);
      const twin = commandsIn(phoenix).find((command) => command.name === name)!.parsed.args;
      assert.deepEqual(parsed.args.slice(1, twin.length + 1), twin);
    }
  }
});

test("GitLab's check reports what a merge request adds, and everything on the default branch", (t) => {
  const faulty = 'Node.connect("shop@10.0.0.1")\n';
  const cwd = writeProject({ 'lib/new.ex': faulty }, repository(t, { 'lib/old.ex': faulty }));
  const bin = temporaryDirectory();
  symlinkSync(path.resolve('dist/cli.js'), path.join(bin, 'netsplit'));
  const reported = (variables: StringMap) => {
    const env = { ...labEnv, ...variables, CI_PROJECT_DIR: cwd, PATH: `${bin}:${labEnv.PATH}` };
    assert.equal(spawnSync('bash', ['-ec', scriptOf('check')], { cwd, env }).status, 1);
    return JSON.parse(readFileSync(path.join(cwd, codeQuality), 'utf8')).map((entry: { location: StringMap }) => entry.location.path);
  };
  assert.deepEqual(reported({ CI_MERGE_REQUEST_DIFF_BASE_SHA: 'main' }), ['lib/new.ex']);
  assert.deepEqual(reported({ CI_MERGE_REQUEST_DIFF_BASE_SHA: '' }), ['lib/new.ex', 'lib/old.ex']);

  // In a merged results pipeline, the target branch has moved on since the diff's base.
  git(cwd, 'add', 'lib');
  git(cwd, 'commit', '-m', 'Of somebody else');
  writeProject({ 'lib/own.ex': faulty }, cwd);
  assert.deepEqual(reported({ CI_MERGE_REQUEST_DIFF_BASE_SHA: 'main~1', CI_MERGE_REQUEST_TARGET_BRANCH_SHA: 'main' }), ['lib/own.ex']);
});
