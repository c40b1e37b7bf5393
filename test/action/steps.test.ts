/**
 * End-to-end tests of action.yml: annotations, summary and outputs. The first job builds Netsplit, and later ones restore that build from
 * the cache.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { marked } from 'marked';
import { Run } from '../../lab/nodes/run';
import { findToolchain } from '../../lab/nodes/toolchain';
import { git } from '../cli/netsplit';
import { validSarif } from '../cli/sarif';
import { cacheHome, labEnv, mixExs, temporaryDirectory, writeProject } from '../support/lab';
import { authorization, createOrigin, gitOutput, token } from './origin';
import { planFor, type WorkflowEvent } from './plan';
import { actionPath, caches, type Job, runAction } from './runner';

type ActionResult = Awaited<ReturnType<typeof runAction>>;

const moduleWithFinding = (name: string) => `defmodule ${name} do\n  def join, do: Node.connect("shop@10.0.0.1")\nend\n`;

const origin = await createOrigin();
for (const name of ['polls', 'election']) cpSync(`examples/${name}`, path.join(origin.root, name), { recursive: true });
origin.commit();
const fork = origin.commit({ 'shop/mix.exs': mixExs('shop'), 'shop/lib/old.ex': moduleWithFinding('Old') });
const main = origin.commit({ 'shop/lib/later.ex': moduleWithFinding('Later') });
const oddBranch = '$(touch$IFS"ran");`id`';
git(origin.root, 'branch', oddBranch);
git(origin.root, 'checkout', '-b', 'feature', fork);
const pushed = origin.commit({ 'shop/lib/new.ex': moduleWithFinding('New') });
origin.commit();
const head = origin.commit();
git(origin.root, 'checkout', '--detach', main);
git(origin.root, 'merge', '--no-commit', head);
const merge = origin.commit();
git(origin.root, 'update-ref', 'refs/pull/1/merge', merge);

// The jobs that run the lab start with the agent of the tests' shared cache, as on a self-hosted runner. Each would otherwise compile it.
const labRun = new Run(labEnv, path.join(cacheHome, 'netsplit/lab'), () => {});
const { agent } = await findToolchain(labRun, origin.root).finally(() => labRun.removeDirectory());
const warmCacheEnv = { XDG_CACHE_HOME: temporaryDirectory() };
cpSync(agent, path.join(warmCacheEnv.XDG_CACHE_HOME, path.relative(cacheHome, agent)), { recursive: true });

const pullRequest = (base = fork) => ['pull_request', { pull_request: { base: { sha: base }, head: { sha: head } } }] as const;
const push = (ref: string, more = {}) => ['push', { ref, repository: { default_branch: 'main' }, ...more }] as const;

const run = (sha: string, job: Partial<Job> = {}) =>
  runAction({ ...origin.checkOut(sha), ...job, inputs: { 'working-directory': 'shop', ...job.inputs } });

const annotatedFiles = ({ commands }: ActionResult) => commands.map((line) => /file=shop\/lib\/(\w+)\.ex,/.exec(line)?.[1] ?? line);

const sarifOf = ({ outputs }: ActionResult) => validSarif(readFileSync(outputs.sarif!, 'utf8'));

function assertStatus({ status, outputs, log }: ActionResult, expected: number): void {
  assert.deepEqual([status, outputs.status], [expected, String(expected)], log);
}

test('a pull request at depth 1, without credentials, fails on its own finding and keeps its outputs and caches', async () => {
  const checkout = origin.checkOut(merge);
  const job = { ...checkout, event: pullRequest(), env: { NODE_ENV: 'production' } };
  const first = await run(merge, job);
  assertStatus(first, 1);
  assert.deepEqual(annotatedFiles(first), ['new']);
  assert.match(first.summary, /^## Netsplit check: failed\n[\s\S]*\| `lib\/new\.ex:2:\d+` \| `node-name-as-string` \|/);
  const [{ results }] = sarifOf(first).runs;
  assert.equal(results.length, 1);
  assert.equal(results[0].locations[0].physicalLocation.artifactLocation.uri, 'shop/lib/new.ex');
  assert.equal(first.outputs.picture, '');
  assert.equal(first.context.get('steps.compile.outputs.built'), 'true');
  assert.notDeepEqual(readdirSync(path.join(caches[0]!.folder, '0/netsplit/check')), []);

  assert.equal(gitOutput(checkout.workspace, 'status', '--porcelain', '--ignored'), '');
  assert.equal(gitOutput(checkout.workspace, 'rev-parse', '--is-shallow-repository'), 'true');
  assert.ok(!existsSync(path.join(actionPath, 'node_modules')));
  const kept = first.log + gitOutput(checkout.workspace, 'config', '--local', '--list');
  assert.ok(!kept.includes(token) && !kept.includes(authorization));

  const next = await run(merge, { ...job, sha: head });
  assert.deepEqual(annotatedFiles(next), ['new']);
  assert.equal(next.context.get('steps.compile.outputs.built'), undefined);
  assert.equal(next.context.get('steps.cache.outputs.cache-hit'), 'false', 'restored from the earlier commit');
});

test("changing the action's sources changes the build's cache key", () => {
  const keyOf = () => {
    const env = { GITHUB_OUTPUT: path.join(temporaryDirectory(), 'output') };
    spawnSync(process.execPath, [path.join(actionPath, 'scripts/action/bootstrap.mjs'), 'identify'], { env });
    return /^key=(.+)/m.exec(readFileSync(env.GITHUB_OUTPUT, 'utf8'))![1];
  };
  const before = keyOf();
  writeProject({ 'core/added.ts': '' }, actionPath);
  const after = keyOf();
  rmSync(path.join(actionPath, 'core/added.ts'));
  assert.notEqual(after, before);
});

const bases: readonly (readonly [string, string, WorkflowEvent, string | undefined])[] = [
  ['a pull request whose head is checked out', head, pullRequest(main), fork],
  ['a merge group', merge, ['merge_group', { merge_group: { base_sha: main } }], main],
  ['a new branch', pushed, push('refs/heads/feature', { before: '0'.repeat(40), created: true }), fork],
  ['a force push', head, push('refs/heads/feature', { before: '1'.repeat(40), forced: true }), fork],
  ['a schedule', main, ['schedule', { schedule: '17 3 * * *' }], undefined],
];

for (const [name, sha, event, expected] of bases) {
  test(`${name} ${expected ? 'is compared with its merge base' : 'covers the whole project'}`, () => {
    const { workspace } = origin.checkOut(sha);
    git(workspace, 'remote', 'set-url', 'origin', `file://${origin.root}`);
    const { since, warning } = planFor(event, workspace, { 'working-directory': 'shop' });
    assert.deepEqual([since, warning], [expected, undefined]);
  });
}

const events: readonly (readonly [string, string, Partial<Job>, readonly string[]])[] = [
  ['a push to the default branch', main, { event: push('refs/heads/main', { before: fork }) }, ['later', 'old']],
  ['a branch with shell syntax in its name', merge, { inputs: { 'changed-since': oddBranch } }, ['new']],
  ['a change without a new finding', head, { inputs: { 'changed-since': pushed } }, []],
];

for (const [name, sha, job, expected] of events) {
  test(`${name} reports: ${expected.join(', ') || 'nothing'}`, async () => {
    const ran = await run(sha, job);
    assert.deepEqual(annotatedFiles(ran), expected, ran.log);
    assertStatus(ran, expected.length > 0 ? 1 : 0);
  });
}

test('the action uses persisted credentials, and falls back to the tool cache if Node on the PATH is broken', async () => {
  const checkout = origin.checkOut(merge);
  git(checkout.workspace, 'config', `http.${checkout.server}/.extraheader`, `AUTHORIZATION: ${authorization}`);
  const tools = writeProject({ 'broken/node': '#!/bin/sh\nexit 1\n' });
  chmodSync(path.join(tools, 'broken/node'), 0o755);
  mkdirSync(path.join(tools, 'node/26.0.0/x64'), { recursive: true });
  symlinkSync(path.dirname(process.execPath), path.join(tools, 'node/26.0.0/x64/bin'));
  const env = { RUNNER_TOOL_CACHE: tools, PATH: `${tools}/broken:${process.env.PATH}` };
  assert.deepEqual(annotatedFiles(await run(merge, { ...checkout, event: pullRequest(), env })), ['new']);
});

test('without access to the base commit, the action warns and reports all findings', async () => {
  const [later, added, old, warning] = annotatedFiles(await run(merge, { event: pullRequest(), inputs: { token: '' } }));
  assert.deepEqual([later, added, old], ['later', 'new', 'old']);
  assert.match(warning!, /^::warning .*covers the whole project.*403.*fetch-depth: 0/);
});

test('a command that cannot run fails the job with status 2 and a reason', async () => {
  for (const [inputs, reason] of [
    [{ 'working-directory': 'gone\n::notice::injected' }, /is no folder/],
    [{ 'check-args': '--fail-on never --baseline gone.json' }, /gone\.json/],
    [{ 'check-args': '--help' }, /without a complete report/],
  ] as const) {
    const ran = await run(main, { inputs });
    assertStatus(ran, 2);
    assert.equal(ran.commands.length, 1, ran.log);
    for (const text of [ran.commands[0]!, ran.summary]) assert.match(text, reason);
    assert.equal(ran.outputs.sarif, '');
  }
});

test('inputs, paths and code cannot inject shell commands, workflow commands or HTML', async () => {
  const checkout = origin.checkOut(main);
  const [folder, file] = ['a "b" $(touch ran)', '`touch ran`|<img src=x>,\n::notice::injected.ex'];
  writeProject(
    { [`${folder}/${file}`]: moduleWithFinding('Odd').replace(')\n', ') # ##[notice]injected ``` </details><img>\n') },
    checkout.workspace,
  );
  const ran = await run(main, { ...checkout, inputs: { 'working-directory': folder, 'check-args': `"${file}"` } });
  assertStatus(ran, 1);
  assert.match(ran.log, /##\[notice]injected/);
  assert.deepEqual(
    ran.commands.map((line) => decodeURIComponent(/^::error file=([^,]*)/.exec(line)?.[1] ?? line)),
    [`${folder}/${file}`],
  );
  assert.doesNotMatch(await marked(ran.summary), /<img/);
  for (const place of ['.', folder]) assert.ok(!existsSync(path.join(checkout.workspace, place, 'ran')));
});

const raceInputs = { 'working-directory': 'polls', check: 'false', race: 'true' };

test('a failed race shows its steps in the summary; an empty shard or an empty change passes', async () => {
  const checkout = origin.checkOut(merge);
  const ran = await run(merge, { ...checkout, event: pullRequest(), env: warmCacheEnv, inputs: raceInputs });
  assertStatus(ran, 1);
  assert.match(ran.commands.join('\n'), /^::error file=polls\/lib\/polls\/tally\.ex,.*race-not-serializable/);
  assert.match(ran.summary, /## Netsplit race: failed[\s\S]*<details>[\s\S]*:ets\.lookup :votes/);
  assert.deepEqual(readdirSync(path.join(caches[0]!.folder, '0')), [path.basename(agent)], 'the agent is cached');
  assert.doesNotMatch(ran.log, /Compiling Netsplit's agent/, 'the lab reads the cached folder');

  const inputs = { ...raceInputs, check: 'true', drill: 'true', shard: '9/999', 'race-args': '--from-tests', 'changed-since': merge };
  const empty = await run(merge, { ...checkout, env: warmCacheEnv, inputs });
  assertStatus(empty, 0);
  assert.deepEqual(empty.summary.match(/^## .*/gm), ['## Netsplit race: nothing was checked', '## Netsplit drill: nothing was checked']);
  assert.match(empty.summary, /nothing has changed since/);
  assert.equal(empty.outputs.picture, '');
  assert.equal(sarifOf(empty).runs[0].automationDetails.id, 'netsplit/polls/race-from-tests/9-of-999/');

  const onTwoNodes = { ...inputs, race: 'false', 'drill-args': '--from-tests' };
  const unchecked = await run(merge, { ...checkout, env: warmCacheEnv, inputs: onTwoNodes });
  assertStatus(unchecked, 0);
  assert.match(unchecked.summary, /^## Netsplit drill: nothing was checked.*no test reaches what has changed/s);
  assert.equal(sarifOf(unchecked).runs[0].automationDetails.id, 'netsplit/polls/drill-from-tests/9-of-999/');
});

test('a drill runs once, without the token, after a check with findings and a race that could not run', async () => {
  const setup = `false = "${token}" in Map.values(System.get_env())`;
  const args = `--scenario cut --split 3,2\n--at-most-one 'Election.leader?()' --setup '${setup}'`;
  const ran = await run(main, {
    env: warmCacheEnv,
    inputs: { 'working-directory': 'election', race: 'true', drill: 'true', 'drill-args': args },
  });
  assertStatus(ran, 2);
  assert.deepEqual(ran.log.match(/(?<=^\$ netsplit )\w+/gm), ['check', 'race', 'drill']);
  assert.match(ran.commands[0]!, /netsplit race could not run.*no race files/);
  assert.match(ran.commands.join('\n'), /^::error file=election\/.*drill-invariant-broken/m);
  assert.deepEqual(
    sarifOf(ran).runs.map((one: { automationDetails: { id: string } }) => one.automationDetails.id),
    ['netsplit/election/check/', 'netsplit/election/drill/'],
  );
  assert.ok(readFileSync(ran.outputs.picture!, 'utf8').includes(`/team/shop/blob/${main}/election/`));
  assert.ok(existsSync(path.join(ran.outputs.reports!, 'drill.history.json')));
});

test('a cancelled job stops its command and starts no other', async () => {
  const ran = await run(main, { env: warmCacheEnv, inputs: { ...raceInputs, drill: 'true' }, cancelAt: /\$ netsplit race/ });
  assertStatus(ran, 2);
  assert.doesNotMatch(ran.log, /race-not-serializable|\$ netsplit drill/);
});
