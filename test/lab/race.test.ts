/** End-to-end tests of `netsplit race`: reports, saved race files, output formats, stopping early and invalid input. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, truncateSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { planFiles } from '../../lab/race/written';
import { mixExs, openTestLab, writeProject } from '../support/lab';
import { netsplit } from '../support/race';

const bank = `defmodule Bank do
  def start(_, _) do
    :ets.new(:left, [:named_table, :public])
    :ets.new(:right, [:named_table, :public])
    Supervisor.start_link([], strategy: :one_for_one)
  end

  def open, do: elem(Agent.start_link(fn -> 0 end), 1)
  def balance(account), do: Agent.get(account, & &1)

  def deposit(account, amount, _note \\\\ "") do
    balance = balance(account)
    Agent.update(account, fn _ -> balance + amount end)
  end

  def transfer(from, to), do: :global.trans({from, self()}, fn -> :global.trans({to, self()}, fn -> :ok end) end)
end
`;

const root = writeProject({
  'mix.exs': mixExs('bank', { project: 'deps: [{:meter, path: "deps/meter"}]', application: 'mod: {Bank, []}' }),
  'deps/meter/mix.exs': mixExs('meter'),
  'deps/meter/lib/meter.ex': 'defmodule Meter do\n  def count(table),\n    do: :ets.insert(table, {:ets.info(table, :size)})\nend\n',
  'lib/bank.ex': bank,
});
const race = (...args: string[]) => netsplit(root, ['race', '--verbose', ...args]);
const onAccount = ['--setup', 'account = Bank.open()', '--observe', 'Bank.balance(account)'];
const read = (file: string) => readFileSync(path.join(root, file), 'utf8');

function raceFile(name: string, races: Readonly<Record<string, string>>): string {
  const text = Object.entries(races).map(([title, body]) => `race "${title}" do\n${body}\nend\n`);
  writeProject({ [`races/${name}.race.exs`]: text.join('') }, root);
  return `races/${name}.race.exs`;
}
const deposits = 'setup account = Bank.open()\na Bank.deposit(account, 1)\nobserve Bank.balance(account)';
const reads = 'setup account = Bank.open()\na Bank.balance(account)';

test('a race is shown and saved', async (t) => {
  const call = String.raw`Bank.deposit(account, 5, "\#{exit(:text)} \" end") # a comment`;
  const files = ['sarif:out.sarif', 'json:out.json', 'markdown:out.md'].flatMap((output) => ['--output-file', output]);
  const shown = await race(...onAccount, '--call', call, '--save', '--no-progress', ...files);
  assert.equal(shown.status, 1, shown.stderr);
  assert.match(
    shown.stderr,
    /^netsplit: This runs the application in .* with MIX_ENV=test\..* are not fenced\.\nnetsplit: saved test\/netsplit\/bank_deposit.race.exs\.\nnetsplit: on Elixir 1\.19 .*\n.*test_ignore_filters: .*\n$/,
  );
  assert.equal(
    shown.stdout,
    `error[race-not-serializable]: Bank.deposit/3 races with itself: one of two updates is lost (\`observe\` returns 5 instead of 10).
  --> lib/bank.ex:12:5
   |
12 |     balance = balance(account)
   |     ^^^^^^^^^^^^^^^^^^^^^^^^^^
  What is read here is stale by the time of \`Agent.update\`.
  This confirms \`kv-get-then-put\` at lib/bank.ex:13.

     node a                         node b
  1  Agent.get     lib/bank.ex:9
  2                                 Agent.get     lib/bank.ex:9
  3                                 Agent.update  lib/bank.ex:13
  4  Agent.update  lib/bank.ex:13

  observe: 5; in a serial order: 10
  remedy: Make the read and the write one atomic operation, or run both under one lock that all nodes share.
  scenario: ${call} with itself

1 error. 1 scenario, 5 schedules: 1 failed.
`,
  );
  const [result] = JSON.parse(read('out.sarif')).runs[0].results;
  assert.deepEqual([result.ruleId, result.ruleIndex, result.relatedLocations.length], ['race-not-serializable', 4, 5]);
  assert.match(read('out.md'), /race-not-serializable[\s\S]*1 error\. 1 scenario/);
  assert.equal(JSON.parse(read('out.json')).findings[0].race.raceFile.text, read('test/netsplit/bank_deposit.race.exs'));

  await t.test('the saved race file reproduces the finding, which can be written to a baseline', async () => {
    const { status, stdout, stderr } = await race('--write-baseline', 'baseline.json');
    assert.match(stderr, /1 finding written/);
    assert.deepEqual([status, stdout.split('\n')[0]], [0, 'No findings (1 in the baseline). 1 scenario, 5 schedules: 1 failed.']);
    assert.match(read('test/netsplit/bank_deposit.race.exs'), /^ {2}crashes\(false\)$/m);
  });
});

test('three calls are raced in all pairs, and failures at the same line are one finding', async () => {
  const calls = ['Bank.deposit(account, 1)', 'Bank.deposit(account, 2)', ':ets.lookup(:left, 1)'].flatMap((call) => ['--call', call]);
  const { status, stdout } = await race(...onAccount, ...calls, '--format', 'events', '--nodes', '2', '--no-crashes');
  assert.equal(status, 1);
  const events = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const types = events.map(({ type }) => type).filter((type) => type !== 'message' && type !== 'progress');
  assert.deepEqual(types, ['planned', ...Array(6).fill(['started', 'finished']).flat(), 'report']);
  const { scenarios, findings, coverage } = events.at(-1);
  assert.match(coverage.join('\n'), /^Raced 1 of the application's 3 functions that write\.$/m);
  assert.ok(coverage.includes('Crashes were not tried, because of --no-crashes.') && scenarios.every((one: object) => !('crashes' in one)));
  assert.deepEqual(
    scenarios.map((one: { status: string }) => one.status),
    ['failed', 'failed', 'skipped', 'failed', 'skipped', 'passed'],
  );
  assert.deepEqual(
    findings.map((one: { race: { scenarios: string[] } }) => one.race.scenarios.length),
    [3],
  );
});

test("races in a race file's own code and in a dependency are located, and a deadlock gets its --rule severity", async () => {
  const file = raceFile('more', {
    inline: 'a do\nsize = :ets.info(:left, :size)\n\n# comment\n\n:ets.insert(:left, {size})\nend\nobserve :ets.tab2list(:left)\nnodes 1',
    dependency: 'a Meter.count(:left)\nobserve :ets.info(:left, :size)\nnodes 1\npause_in [:meter]',
    deadlock: 'a Bank.transfer(:x, :y)\nb Bank.transfer(:y, :x)\nnodes 2',
    fixed: `${reads}\nnodes 1`,
  });
  const formats = ['--format', 'concise', '--output-file', 'pretty:more.txt'];
  const { stdout } = await race(file, '--call-timeout', '2s', ...formats, '--rule', 'race-call-fails=info');
  assert.deepEqual(read('more.txt').match(/^Passed: .*:/gm), [`Passed: fixed (${file}:`]);
  assert.match(read('more.txt'), /^Covered .* forced switches, on one node\.\nCrashes were not tried .*\nNot covered: /m);
  assert.match(stdout, /^races\/more\.race\.exs:3:1: error\[race-not-serializable\] /m);
  assert.match(stdout, /^deps\/meter\/lib\/meter\.ex:3:5: error\[race-not-serializable\] Meter\.count\/1 /m);
  assert.match(stdout, /^lib\/bank\.ex:16:3: info\[race-call-fails\] .* a call never returns/m);
});

test('Ctrl-C keeps the results so far', async () => {
  const file = raceFile('stopped', { first: deposits, second: 'a Process.sleep(:infinity)', third: reads });
  let isSent = false;
  const { status, stdout } = await netsplit(root, ['race', file, '--format', 'events', '--call-timeout', '1h'], {
    onOutput(output, child) {
      if (!isSent && output.includes(`"started","id":"${file}:second"`)) isSent = child.kill('SIGINT');
    },
  });
  const { scenarios, findings, stopped } = JSON.parse(stdout.trim().split('\n').at(-1) ?? '');
  assert.deepEqual([status, stopped, findings.length], [1, 'interrupted', 1]);
  assert.deepEqual(
    scenarios.map((one: Record<string, unknown>) => `${one.path}:${one.line} ${one.status}`),
    [`${file}:1 failed`, `${file}:6 not-run`, `${file}:9 not-run`],
  );
});

test('a race file cut short by the time budget exits with 2, and --shard selects a subset', async () => {
  const file = raceFile('many', Object.fromEntries(Array.from({ length: 8 }, (_, index) => [`race ${index}`, reads])));
  const { status, stdout, stderr } = await race(file, '--time-budget', '1ms', '--shard', '1/2', '--format', 'json');
  const { stopped, summary } = JSON.parse(stdout);
  assert.deepEqual([status, stopped], [2, 'time-budget']);
  assert.ok(summary.scenarios['not-run'] > 0 && summary.scenarios['not-run'] < 8);
  assert.match(stderr, /not all scenarios ran: the time budget was spent/);
});

test('an invalid scenario is inconclusive with a reason, and other scenarios still run', async (t) => {
  const cases: Readonly<Record<string, readonly [string, RegExp]>> = {
    'a call that does not compile': ['a Bank.balance(acount)', /does not compile: .*acount/],
    'a call that always raises': ['a Bank.withdraw(1)', /Bank\.withdraw\/1 raises in every serial order[\s\S]*UndefinedFunctionError/],
    'a setup that raises': ['setup raise("no fixture")\na :ok', /the setup raises[\s\S]*no fixture/],
    'an observation that always raises': [`${reads}\nobserve hd([])`, /`observe` raises in every serial order/],
    'calls without shared state': ['a 1 + 1', /share no state/],
    'calls on different tables': ['a :ets.insert(:left, {1})\nb :ets.insert(:right, {1})', /share no state/],
    'calls that both fail': ['a {:error, :ets.lookup(:left, 1)}', /both calls return an error/],
    'calls that fail in a transaction': ['a {:ok, {:error, :ets.lookup(:left, 1)}}', /both calls return an error/],
    'calls that are aborted': ['a {:aborted, :ets.lookup(:left, 1)}', /both calls return an error/],
    'a call that waits for ever': ['a Process.sleep(:infinity)', /did not return within 2 s/],
    'a call that computes for ever': ['a Enum.count(Stream.cycle([1]))', /did not return within 2 s/],
    'too many steps': ['a for(i <- 1..50, do: :ets.lookup(:left, i))', /more than 40 steps\. .*--max-steps/],
    'too many schedules': ['a for(i <- 1..15, do: :ets.lookup(:left, i))', /more than 12 schedules\. .*--max-schedules/],
  };
  const file = raceFile('bad', { ...Object.fromEntries(Object.entries(cases).map(([name, [body]]) => [name, body])), sound: reads });
  const limits = ['--call-timeout', '2s', '--max-steps', '40', '--max-schedules', '12'];
  const { status, stdout, stderr } = await race(file, ...limits, '--format', 'json');
  assert.equal(status, 2, stderr);
  const { scenarios, inconclusive, conclusion, coverage } = JSON.parse(stdout);
  assert.equal(inconclusive, true);
  assert.match(conclusion, /^Inconclusive: both calls return an error .*other reasons/);
  for (const [index, [name, [, expected]]] of Object.entries(cases).entries())
    await t.test(name, () => {
      assert.equal(scenarios[index].status, 'inconclusive');
      assert.match(scenarios[index].reason, expected);
      assert.ok(stderr.includes(`netsplit: ${file}:${scenarios[index].line}: ${name}: `));
    });
  assert.equal(scenarios.at(-1).status, 'passed');
  assert.match(coverage.join('\n'), /^Covered .* 2 forced switches, on two nodes and on one node\.$/m);
});

test('what only Elixir can refuse exits with 2', async (t) => {
  const cases: readonly (readonly [readonly string[], RegExp])[] = [
    [['--call', 'Bank.open('], /`Bank\.open\(` is not valid Elixir: missing terminator/],
    [['--call', ':ok', '--pause-in', 'metre'], /no dependency `metre`/],
  ];
  for (const [args, expected] of cases)
    await t.test(args.join(' '), async () => {
      const { status, stderr } = await race(...args);
      assert.equal(status, 2);
      assert.match(stderr, expected);
    });
  assert.ok(!readdirSync(root).includes('_build'));
});

test('a mistake in a race file is reported at its line, and an oversized file is refused', async (t) => {
  const lab = await openTestLab(root);
  t.after(() => lab.close());
  const [node] = await lab.boot(1);
  const context = { lab, node: async () => node!, warmUp() {}, progress() {} };
  const plan = (file: string) => planFiles([{ file: path.join(root, file) }])(context);
  for (const [name, body, expected] of [
    ['typo', 'a :ok\nobserv 1', /typo\.race\.exs:3: expected setup, a, b/],
    ['old', 'setup :ok\ncrash :ok', /old\.race\.exs:3: `crash` is not in version 1\. Write `version 2`/],
    ['many', `calls [${':ok, '.repeat(101)}]`, /many\.race\.exs:2: `calls` takes at most 100 calls/],
  ] as const)
    await assert.rejects(plan(raceFile(name, { [name]: body })), expected);
  writeProject({ 'races/future.race.exs': 'version 3\n' }, root);
  await assert.rejects(plan('races/future.race.exs'), /^LabError: races\/future\.race\.exs:1: this Netsplit reads version 1 or 2, not 3/);
  truncateSync(path.join(root, 'races/future.race.exs'), 3e9);
  await assert.rejects(plan('races/future.race.exs'), /^LabError: races\/future\.race\.exs has more than 20 MB/);
});
