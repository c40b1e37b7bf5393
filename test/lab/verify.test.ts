/** `netsplit verify` on real nodes, in a project below the root of its repository. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { directorySnapshot, mixExs, temporaryDirectory, writeProject } from '../support/lab';
import { startVerify } from '../support/lab-cli';
import { commitAndTag } from '../support/lab-versions';

const lock = (take: string) => `defmodule Shop do
  def start(_, _), do: Agent.start_link(fn -> :free end, name: Shop)
  def state, do: Agent.get(Shop, & &1)
  def take, do: ${take}
end
`;
const faulty = lock('if(state() == :free, do: Agent.update(Shop, fn _ -> :held end), else: {:error, :locked})');
const atomic = lock('Agent.get_and_update(Shop, &{if(&1 == :free, do: :ok, else: {:error, :locked}), :held})');
const manifest = mixExs('shop', { application: 'mod: {Shop, []}' });
const raceFile = {
  'test/netsplit/lock.race.exs': 'version 1\nrace "one holder" do\n  nodes 1\n  a Shop.take()\n  observe Shop.state()\nend\n',
};
const suite = (tag = '') => `defmodule ShopTest do
  use ExUnit.Case
  test "takes", do: assert(Shop.take() == :ok)
  ${tag}
  test "has a state", do: assert(Shop.state() in [:free, :held])
end
`;

test("verify distinguishes a fix from rejecting every call, and caches the base commit's results", async () => {
  const top = commitAndTag('v1', {
    'app/mix.exs': manifest,
    'app/lib/shop.ex': faulty,
    'app/test/test_helper.exs': 'ExUnit.start()',
    'app/test/shop_test.exs': suite(),
  });
  const root = writeProject({ ...raceFile, 'lib/shop.ex': atomic }, path.join(top, 'app'));
  const verify = (...args: readonly string[]) => startVerify(root, ['--offline', ...args]).ended;

  writeProject({ '.claude/project-learnings.md': '# Ours\n' }, root);
  const learnings = () => readFileSync(path.join(root, '.claude/project-learnings.md'), 'utf8');
  const otherFiles = () => directorySnapshot(top).filter((entry) => !entry.includes('.claude'));
  const untouched = otherFiles();
  const fixed = await verify('--format', 'json', '--write', '--root-cause', 'Check, then act.');
  assert.equal(fixed.status, 0, fixed.stderr);
  const { verdict, conclusion, failedBefore, against, changed, files, checks, tests, recorded } = JSON.parse(fixed.stdout);
  assert.deepEqual(
    [verdict, against.reused, changed, files],
    ['fixed', false, ['lib/shop.ex', ...Object.keys(raceFile)], Object.keys(raceFile)],
  );
  assert.equal(checks[0].before.failures[0].path, 'lib/shop.ex');
  assert.equal(failedBefore[0].message, checks[0].before.failures[0].message);
  assert.equal(conclusion, 'Fixed: what failed at HEAD now passes (ran 1 race and 2 tests).');
  assert.deepEqual(tests, { before: { passed: 2, failed: 0 }, after: { passed: 2, failed: 0 } });
  assert.deepEqual(otherFiles(), untouched);
  assert.equal(recorded, '.claude/project-learnings.md');
  const entry = learnings();
  assert.match(entry, /^# Ours\n\n## Bug investigation: one holder\n.*lib\/shop.ex:\d.*Check, then act\..*\n\+ {2}def take.*2 passed/s);

  writeProject(
    { 'lib/shop.ex': lock('{:error, :locked}'), 'test/shop_test.exs': suite('test "is new", do: assert(Shop.state())\n  @tag :skip') },
    root,
  );
  const refusing = await verify('--write');
  assert.match(refusing.stderr, /Nothing was written/);
  assert.equal(learnings(), entry);
  assert.equal(refusing.status, 1, refusing.stderr);
  assert.match(refusing.stdout, /worse: one holder: call a alone returned :ok, and is now refused: \{:error, :locked\}/);
  assert.match(refusing.stdout, /takes: it passed at HEAD, and now fails.*\n.*has a state: .* deleted or skipped/);
  assert.match(refusing.stdout, /^at HEAD: one holder: .+ \(lib\/shop.ex:\d\)$/m);
  assert.match(refusing.stdout, /^note: test\/shop_test.exs was changed or deleted since HEAD/m);
  assert.match(refusing.stderr, /Reusing the results of the races at HEAD[\s\S]*Reusing the results of the tests/);

  const { child, ended } = startVerify(root, ['--format', 'events']);
  child.stdout.once('data', () => child.kill('SIGINT'));
  const interrupted = await ended;
  assert.equal(interrupted.status, 2);
  assert.match(interrupted.stdout, /"verdict":"not-reproduced".*"stopped":"interrupted"/);
});

test('verify names a flaky test, lets tests run programs with --offline, and cannot tell if the code changes meanwhile', async () => {
  const root = commitAndTag('v1', {
    ...raceFile,
    'mix.exs': manifest,
    'lib/shop.ex': faulty,
    'test/test_helper.exs': 'ExUnit.start()',
    'test/shop_test.exs': suite(),
    'test/program_test.exs': `defmodule ProgramTest do
  use ExUnit.Case
  setup_all do: [result: Task.await(Task.async(fn -> System.cmd("true", []) end))]
  test "runs", %{result: result}, do: assert(result == {"", 0})
end`,
  });
  writeProject({ 'lib/shop.ex': atomic }, root);
  const marker = JSON.stringify(path.join(temporaryDirectory(), 'ran'));
  writeProject({ 'test/shop_test.exs': suite(`test "fails once", do: assert(elem(System.cmd("mkdir", [${marker}]), 1) != 0)`) }, root);
  const { child, ended } = startVerify(root, [
    '--offline',
    '--allow-program=true',
    '--allow-program=mkdir',
    '--format',
    'events',
    '--write',
  ]);
  child.stdout.on('data', (text) => /tests again/.test(text) && writeProject({ 'lib/late.ex': '# New' }, root));
  const { stdout } = await ended;
  assert.match(stdout, /"inconclusive":true,"conclusion":"Inconclusive: lib\/late.ex changed during the run/);
  assert.match(stdout, /fails once: it is flaky.*"after":\{"passed":3,"failed":0,"flaky":1\}.*"notRecorded"/);
});
