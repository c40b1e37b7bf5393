/**
 * Tests the flags of `netsplit drill` and its reports of a saved history, without Elixir. `history-1.json` comes from a real run, and every
 * release must be able to read it: do not record it again. Most tests run in-process, since starting a process takes longer than the test.
 */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { drill } from '../../cli/src/commands/drill';
import { withoutSignature } from '../../cli/src/files/earlier-output';
import { drillFileOf } from '../../lab/drill/saved/drill-file';
import { directory, fixture, fixtures, inProcess, netsplit, read, write } from './netsplit';
import { validSarif } from './sarif';

const savedHistory = read(fixtures, 'drill/history-1.json');
const briefRenderArgs = ['--render', 'history-1.json'];
const render = [...briefRenderArgs, '--verbose'];

const run = (cwd: string, args: readonly string[], isTTY = false) => inProcess(drill, args, cwd, isTTY);

/** The saved history, after `change` has been applied to its drill. */
// biome-ignore lint/suspicious/noExplicitAny: a stored file, which the tests damage
function modifiedHistory(change: (history: any) => unknown): string {
  const file = JSON.parse(savedHistory);
  change(file.drills[0]);
  return JSON.stringify(file);
}

/** Leaves only the scenario `boot`, in which nothing fails. */
function onlyBoot({ clusters: [cluster] }: { clusters: [{ events: { type: string }[] }] }): void {
  cluster.events.length = cluster.events.findIndex(({ type }) => type === 'scenario-end') + 1;
}

test('a history of version 1 is reported in every format, without Elixir', async (t) => {
  const cwd = fixture(t, 'drill');
  const outputs = ['json', 'sarif', 'github', 'junit', 'concise'].flatMap((format) => ['--output-file', `${format}:out.${format}`]);
  const { status, stdout, stderr } = await netsplit(['drill', ...render, ...outputs, '--html', 'out.html'], { cwd, env: { PATH: '' } });
  assert.deepEqual([status, stderr], [1, '']);
  assert.match(stdout, /^error\[drill-process-lost\]: Ledger\.Book .+\n --> lib\/ledger\/book\.ex:8:5\n {2}\|\n8 \| {5}case GenServer/);
  assert.match(stdout, /^ +8\.0 s +a is killed$/m);
  assert.match(stdout, /^ {2}The drill waited 12\.1 s for recovery\. Use --settle to wait longer\.$/m);
  assert.match(stdout, /^ {2}scenario: kill \(1 of 1 run\)$/m);
  assert.match(
    stdout,
    /^ledger: 3 nodes, split 2 \| 1\n {2}passed +boot +8\.0 s\n {2}failed +kill +13\.2 s {2}Ledger.+\(1 of 1 run\)\nWatched/m,
  );
  assert.match(stdout, /\n1 error\. 2 scenarios: 1 failed, 1 passed\. Timeline: out\.html\n$/);

  const { version, findings, drills, summary } = JSON.parse(read(cwd, 'out.json'));
  const { rule, path: file, line, scenario, runs, drills: ids } = findings[0].drill;
  assert.deepEqual(
    [version, findings.length, rule, file, line, scenario, runs, ids],
    [1, 1, 'drill-process-lost', 'lib/ledger/book.ex', 8, 'kill', { failed: 1, of: 1 }, ['ledger']],
  );
  const [{ id, status: verdict, watched, failures, picture }] = drills;
  assert.deepEqual([id, verdict, watched.names, watched.writes.acknowledged], ['ledger', 'failed', ['Ledger.Book'], 33]);
  assert.equal(watched.writes.unchecked, 33);
  assert.match(
    stdout,
    /^Writes: 33 acknowledged, 14 indeterminate\. Whether any was lost is unknown\.\nNot checked: 33 acknowledged writes/m,
  );
  assert.deepEqual([failures[0].path, picture.name], ['lib/ledger/book.ex', 'ledger']);
  assert.deepEqual(summary.scenarios, { failed: 1, passed: 1, survived: 0, inconclusive: 0, 'not-run': 0 });

  const [{ results, tool }] = validSarif(read(cwd, 'out.sarif')).runs;
  assert.equal(tool.driver.rules[results[0].ruleIndex].id, 'drill-process-lost');
  assert.equal(results[0].locations[0].physicalLocation.region.startLine, 8);
  assert.match(read(cwd, 'out.github'), /^::error file=lib\/ledger\/book\.ex,line=8,/);
  assert.match(read(cwd, 'out.junit'), /<testcase name="drill-process-lost".+<failure /s);
  assert.match(read(cwd, 'out.concise'), /^lib\/ledger\/book\.ex:8:5: /);
  assert.match(read(cwd, 'out.html'), /^<!DOCTYPE html>.+case GenServer\.start_link.+<svg/s);
});

test('the summary is a row for each scenario, the verdict with the timeline, and what to do next', async (t) => {
  const cwd = fixture(t, 'drill');
  const end = async (...args: string[]) => (await run(cwd, [...briefRenderArgs, ...args])).stdout.split('\n\n').slice(-2).join('\n\n');
  assert.equal(
    await end('--html', 'out.html'),
    `  passed  boot   8 s
  failed  kill  13 s  Ledger.Book has no registered process

The drill failed. Timeline: out.html
\`netsplit check --apply-suggestion lib/ledger/book.ex:9\` edits the possible cause. After your fix, run the drill again.
`,
  );
  assert.match(await end('--write-baseline', 'known.json'), /known {3}kill.+\nNo new failure \(1 in the baseline\)\.\n/s);
  write(cwd, {
    'history-1.json': modifiedHistory((history) => onlyBoot(Object.assign(history, { drill: { ...history.drill, scenarios: ['boot'] } }))),
  });
  assert.match(
    await end(),
    /^ {2}passed {2}boot {2}8 s {2}all \d+ checked writes are in .+\n\nThe drill passed, in one run\.\nOnly boot ran: .+\n$/,
  );
});

test('locations keep their line numbers without the source files, and are relative to the working directory', async (t) => {
  const bare = await run(directory(t, { 'history-1.json': Buffer.from(`\uFEFF${savedHistory}`, 'utf16le') }), render);
  assert.equal(bare.status, 1, bare.stderr);
  assert.match(bare.stdout, /--> lib\/ledger\/book\.ex:8:1\n\n/);
  const below = await run(path.join(fixture(t, 'drill'), 'lib'), ['--render', '../history-1.json']);
  assert.match(below.stdout, /--> ledger\/book\.ex:8:5\n/);
});

test('--render shows no source from outside the project, and escapes terminal control codes', async (t) => {
  const history = savedHistory.replaceAll('lib/ledger/book.ex', '../notes.txt').replaceAll('a is killed', 'a\\u001b[2J is killed');
  const root = directory(t, { 'notes.txt': 'private\n'.repeat(20), 'app/mix.exs': '', 'app/history-1.json': history });
  const { stdout } = await run(path.join(root, 'app'), [...render, '--html', 'out.html']);
  assert.match(stdout, /--> \.\.\/notes\.txt:8:1.+a␛\[2J is killed/s);
  assert.doesNotMatch(stdout + read(root, 'app/out.html'), /private/);
});

test('baselines, --rule, --config and disable comments apply to drill findings', async (t) => {
  const cwd = fixture(t, 'drill');
  const summary = async (...args: string[]) => {
    const { status, stdout } = await run(cwd, [...render, ...args]);
    return `${status} ${/^(.+)\. 2 scenarios/m.exec(stdout)?.[1]}`;
  };
  assert.equal(await summary('--write-baseline', 'known.json'), '0 No findings (1 in the baseline)');
  assert.equal(await summary('--baseline', 'known.json'), '0 No findings (1 in the baseline)');
  assert.equal(await summary('--rule', 'drill-process-lost=warning', '--fail-on', 'error'), '0 1 warning');
  write(cwd, { 'off.json': '{ "rules": { "drill-process-lost": "off" } }' });
  assert.equal(await summary('--config', 'off.json'), '0 No findings');
  const book = read(cwd, 'lib/ledger/book.ex');
  write(cwd, { 'lib/ledger/book.ex': book.replace('sync()\n\n', 'sync()\n    # netsplit:disable-for-next-line drill-process-lost\n') });
  assert.equal(await summary(), '0 No findings (1 suppressed)');
});

test('a failure in several drills is one finding', async (t) => {
  const file = JSON.parse(savedHistory);
  file.drills.push({ ...file.drills[0], drill: { ...file.drills[0].drill, id: 'again', name: 'again' } });
  const cwd = directory(t, { 'history-1.json': JSON.stringify(file) });
  const { stdout } = await run(cwd, [...render, '--output-file', 'json:out.json']);
  assert.match(stdout, /scenario: kill of "ledger" \(1 of 1 run\); also kill of "again" \(1 of 1 run\)/);
  assert.match(stdout, /1 error\. 2 drills, 4 scenarios/);
  assert.deepEqual(JSON.parse(read(cwd, 'out.json')).findings[0].drill.drills, ['ledger', 'again']);
});

test('a drill that stopped early exits with 2 and writes no baseline, but a skipped scenario is no error', async (t) => {
  const stopped = modifiedHistory((history) => onlyBoot(Object.assign(history, { stopped: { why: 'time-budget', message: 'no time.' } })));
  const skipped = modifiedHistory((history) => onlyBoot(Object.assign(history, { skipped: [{ scenario: 'kill', reason: 'not here.' }] })));
  const cwd = directory(t, { 'stopped.json': stopped, 'skipped.json': skipped });
  const events = await run(cwd, ['--render', 'stopped.json', '--format', 'events']);
  const { type, stopped: why } = JSON.parse(events.stdout);
  assert.deepEqual([events.status, events.stderr, type, why], [2, 'not all scenarios ran: no time.\n', 'report', 'time-budget']);
  assert.match((await run(cwd, ['--render', 'stopped.json', '--write-baseline', 'known.json'])).stderr, /no baseline was written/);
  assert.ok(!existsSync(path.join(cwd, 'known.json')));
  write(cwd, {
    'unstarted.json': modifiedHistory((history) =>
      Object.assign(history, { stopped: JSON.parse(stopped).drills[0].stopped, clusters: [] }),
    ),
  });
  assert.match(
    (await run(cwd, ['--render', 'unstarted.json', '--verbose'])).stdout,
    /not run +kill +no time\.\n\nInconclusive: .*no time\. 2 scenarios: 2 not run/,
  );
  const excused = await run(cwd, ['--render', 'skipped.json']);
  assert.equal(excused.status, 0, excused.stderr);
  assert.match(excused.stdout, /not run +kill +not here\./);
});

test('a drill with nothing to observe reports "survived" rather than "passed", and suggests flags', async (t) => {
  const idle = modifiedHistory((history) => {
    onlyBoot(history);
    Object.assign(history.drill, { scenarios: ['boot'], expressions: {} });
    for (const timeline of [history.control, ...history.clusters]) {
      timeline.events = timeline.events.filter(({ type }: { type: string }) => type !== 'write' && type !== 'expected');
      for (const { changed: looks = {} } of timeline.events)
        for (const label of Object.keys(looks)) Object.assign(looks[label], { names: [], processes: {}, observed: undefined });
    }
  });
  const cwd = directory(t, { 'history-1.json': idle });
  for (const format of ['pretty', 'concise']) {
    const { status, stdout, stderr } = await run(cwd, [...render, '--format', format]);
    assert.equal(status, 0, stderr);
    assert.doesNotMatch(stdout + stderr, /passed|Inconclusive|Not a pass/);
    assert.match(stdout + stderr, /survived.+--setup.+--observe/s);
    assert.doesNotMatch(stdout + stderr, /--from-tests/);
  }
  assert.match(
    (await run(cwd, briefRenderArgs)).stdout,
    /^ {2}survived {2}boot {2}8 s\n\nThe nodes survived, but no name, group or state of your own was checked\.\nAdd `--explore` .+\n$/,
  );
  assert.match((await run(cwd, [...render, '--format', 'junit'])).stdout, /<skipped message="The nodes survived/);
  const { inconclusive, drills } = JSON.parse((await run(cwd, [...render, '--format', 'json'])).stdout);
  assert.deepEqual([inconclusive, drills[0].status], [true, 'survived']);
  const phoenix = directory(t, { 'history-1.json': idle, 'mix.exs': '[{:phoenix, "~> 1.8"}]' });
  for (const args of [briefRenderArgs, render]) assert.match((await run(phoenix, args)).stdout, /`netsplit drill --from-tests` serves/);
});

test('on a terminal, a failed drill writes its picture to the cache unless --html is given', async (t) => {
  const cwd = fixture(t, 'drill');
  await run(cwd, render);
  await run(cwd, [...render, '--html', 'out.html'], true);
  assert.ok(!existsSync(path.join(cwd, 'cache')));
  const file = /\/.+\.html$/m.exec((await run(cwd, briefRenderArgs, true)).stdout)?.[0] ?? '';
  assert.equal(path.dirname(file), path.join(cwd, 'cache/netsplit/pictures'));
  assert.equal(read('/', file), read(cwd, 'out.html'));
});

test('wrong flags and damaged histories fail before anything is built or written', async (t) => {
  const cwd = fixture(t, 'drill');
  write(cwd, {
    'a.race.exs': '',
    'a.drill.exs': '',
    'empty.json': '',
    'cut-off.json': savedHistory.slice(0, savedHistory.length / 2),
    'other.json': '{ "version": 1, "findings": [] }',
    'future.json': savedHistory.replace('"version":1', '"version":7'),
    'damaged.json': modifiedHistory((history) => delete history.clusters[0].events[3].at),
    'binary.json': Buffer.from([0x1f, 0x8b, 8, 0, 0, 0, 0xff, 0xfe, 0]),
  });
  mkdirSync(path.join(cwd, 'none'));
  const before = readdirSync(cwd);
  for (const [args, expected] of [
    ['--scenario kil', /Did you mean `kill`\?/],
    ['--scenario cut,kill_in_cut,cut', /`cut` is named twice.+`--repeat`/],
    ['cut', /Use `--scenario cut`/],
    ['--nodes 1', /from 2 to 9/],
    ['--console-name a/b', /must be NAME or NAME@HOST/],
    ['--split 3', /two or more sides/],
    ['--split 3,0', /two or more sides/],
    ['--split 3,2 --nodes 4', /has 5 nodes, but `--nodes` is 4/],
    ['--split 5,5', /at most 9/],
    ['--repeat 0', /`--repeat` must be/],
    ['--settle soon', /must be a duration/],
    ['--write A.add(i)', /requires `--observe`/],
    ['--put A.put(key,i)', /`--put` requires `--get`/],
    ['--get A.get(key)', /`--get` requires `--put`/],
    ['--consistency eventual', /`--consistency` requires `--put`/],
    ['--put A.put(key,i) --get A.get(key) --consistency causal', /`--consistency`.*linearizable.*eventual/],
    ['--setup A.start( 1)', /Quote each expression/],
    ['--finding lib/a.ex:1 a.drill.exs', /`--finding` cannot be combined with files/],
    ['--finding lib/a.ex:1 --explore', /`--finding`.*`--explore`/],
    ['--finding lib/a.ex', /expected PATH:LINE/],
    ['--save a.drill.exs', /`--save` cannot be combined with files/],
    ['a.race.exs', /Run it with `netsplit race`/],
    ['history-1.json', /use `--render`/],
    ['a.drill.exs/b', /a part of the path is not a directory/],
    ['none', /no drill files/],
    ['--html missing/out.html', /the picture cannot be written to `missing\/out\.html`/],
    ['--history lib', /the history cannot be written to `lib`: is a directory/],
    ['--output-file sarif:missing/out', /the report cannot be written/],
    ['--history out --html ./out', /`--history` and `--html` name the same file/],
    ['--render history-1.json --html history-1.json', /`--render` and `--html` name the same file/],
    ['--render history-1.json --serial', /runs nothing.+`--serial`/],
    ['--render history-1.json --scenario cut', /runs nothing.+`--scenario`/],
    ['--render missing.json', /`missing\.json` cannot be read/],
    ['--render binary.json', /`binary\.json` cannot be read/],
    ['--render empty.json', /^empty\.json: .*not a drill history/],
    ['--render other.json', /not a drill history/],
    ['--render cut-off.json', /damaged or incomplete/],
    ['--render future.json', /version 7.+Update Netsplit/],
    ['--seed 2', /`--seed` requires `--explore`/],
    ['--explore --explore-with add', /takes a function or a module/],
    ['--render damaged.json --html out.html', /drills\[0\]\.clusters\[0\]\.events\[3\]\.at must be/],
  ] as const) {
    const { status, stdout, stderr } = await run(cwd, args.split(' '));
    assert.deepEqual([status, stdout], [2, ''], args);
    assert.match(stderr, expected, args);
  }
  assert.deepEqual(readdirSync(cwd), before);
  assert.equal(JSON.parse((await run(cwd, ['--nodes', '1', '--format', 'events'])).stdout).type, 'error');
});

test('--save writes `eventually` invariants and `console_name`', () => {
  const invariants = [{ kind: 'eventually', name: 'drained', expression: { text: 'Shop.drained?()' } }] as const;
  assert.match(
    drillFileOf({ consoleName: 'debug', invariants }).text,
    /after each fault" do\n {2}console_name "debug"\n {2}eventually "drained", Shop.drained\?\(\)\n/,
  );
});

test('--save writes the options and expressions verbatim', () => {
  const leader = 'Shop.Election.role() == "#{:leader}"';
  const { name, text } = drillFileOf({
    ...{ nodes: 5, split: [3, 2], scenarios: ['cut', 'kill-in-cut'], repeat: 2, settleMs: 1500 },
    setup: { text: 'note = "two\nlines" # kept' },
    observe: { text: 'Shop.all()' },
    invariants: [{ kind: 'at-most-one', name: leader, expression: { text: leader } }],
  });
  assert.equal(name, 'shop_election_role.drill.exs');
  assert.equal(
    text,
    `version 6

drill "Shop.Election.role holds on at most one node" do
  nodes 5
  split [3, 2]
  scenarios [:cut, :kill_in_cut]
  repeat 2
  settle "1500ms"
  setup do
    note = "two
lines" # kept
  end
  observe Shop.all()
  at_most_one "Shop.Election.role() == \\"\\#{:leader}\\"" do
    ${leader}
  end
end
`,
  );
});

test('a finding lists every scenario in which it occurred', async (t) => {
  const twice = modifiedHistory(({ drill, clusters }) => {
    drill.scenarios.push('rolling');
    clusters.push(JSON.parse(JSON.stringify(clusters[0]).replaceAll('"scenario":"kill"', '"scenario":"rolling"')));
  });
  const cwd = directory(t, { 'history-1.json': twice });
  for (const format of ['pretty', 'concise', 'github', 'sarif', 'junit', 'json'])
    assert.match((await run(cwd, [...render, '--format', format])).stdout, /calls to it fail\. Also in: rolling\./, format);
});

test('a report written with --output-file matches stdout, including the next step', async (t) => {
  const cwd = fixture(t, 'drill');
  const { stdout } = await run(cwd, [...briefRenderArgs, '--output-file', 'pretty:out.txt']);
  assert.match(stdout, /After your fix, run the drill again\.\n$/);
  assert.equal(withoutSignature(read(cwd, 'out.txt')), stdout);
});

test('a saved --always drill is titled by its kind', () => {
  const { text } = drillFileOf({ invariants: [{ kind: 'always', name: 'up', expression: { text: 'Shop.up?()' } }] });
  assert.match(text, /drill "Shop\.up\? always holds"/);
});
