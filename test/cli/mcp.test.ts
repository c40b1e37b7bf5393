/** Tests `netsplit mcp` through the MCP SDK's client, as an assistant would use it. */

import assert from 'node:assert/strict';
import { readFileSync, symlinkSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import test from 'node:test';
import { toCommandLineFlags, toolInputSchemas } from '../../cli/src/assistant/arguments';
import { flagsOfCommands } from '../../cli/src/options/known-names';
import { labRules } from '../../core/lint/lab-rules';
import { rules } from '../../core/rules/index';
import { kinds } from '../../design/decide/kinds/index';
import { probeScript } from '../../doctor/probe/script';
import { assertBrief } from '../support/brief';
import { tides, tracker } from '../support/conflicting-code';
import { umbrella } from '../support/design-project';
import { messagesIn } from '../support/messages';
import { connect, start } from './mcp-client';
import { cleanSource, directory, elapsedSource, mix, netsplit, repository, write } from './netsplit';

test('the default tools are read-only, and each description says when to use it', async (t) => {
  const { client } = await connect(t, directory(t, {}));
  const { tools } = await client.listTools();
  assert.deepEqual(
    tools.map(({ name }) => name),
    ['check', 'explain_rule', 'review_cluster', 'decide', 'doctor'],
  );
  for (const { name, description = '', annotations } of tools) {
    assert.equal(annotations?.readOnlyHint, true, name);
    assert.match(description, /\bUse it (?:when|after|before)\b/, name);
  }
});

test('check lists the conflicts of an edit without its diff, and says why a finding has no edit', async (t) => {
  const cwd = directory(t, { 'mix.exs': mix, 'lib/tides.ex': tides, 'lib/tracker.ex': tracker });
  const { text } = await (await connect(t, cwd)).call('check');
  assert.match(text, /Suggestion with conflicts: Insert the new rows first.*\n +conflict at lib\/tides\.ex:13: /);
  assert.doesNotMatch(text, /^ +@@ lib\/tides/m);
  assert.match(text, /There is no quick fix because of lib\/tracker\.ex:10: /);
});

test('check answers as the manual shows', async (t) => {
  const source = 'defmodule Vote do\n  def won?(acks, cluster_size), do: length(acks) >= div(cluster_size, 2)\nend\n';
  const { text } = await (await connect(t, directory(t, { 'lib/vote.ex': source }))).call('check');
  const [shown = assert.fail()] = /^lib\/vote\.ex.*\n.*/m.exec(readFileSync('docs/assistant.md', 'utf8')) ?? [];
  for (const part of shown.split('…')) assert.ok(text.includes(part), `${part}\n\n${text}`);
});

test('check hides findings in the baseline named by .netsplit.json, and counts them', async (t) => {
  const cwd = directory(t, { 'lib/a.ex': elapsedSource, '.netsplit.json': '{ "baseline": "known.json" }' });
  await netsplit(['check', '--write-baseline', 'known.json'], { cwd });
  const { call } = await connect(t, cwd);
  assert.match((await call('check')).text, /^No findings in 1 file\.\nThe baseline hides 1 finding; see `noBaseline`/);
  assert.match((await call('check', { noBaseline: true })).text, /^lib\/a\.ex:5: /);
});

test('without --allow-run, race, drill and verify are absent, and the instructions explain how to enable them', async (t) => {
  const { client, call } = await connect(t, directory(t, { 'mix.exs': mix }));
  assert.ok(Buffer.byteLength(client.getInstructions() ?? '') <= 2048, 'some clients truncate longer instructions');
  for (const text of [client.getInstructions(), (await call('explain_rule', { rule: 'drill-file' })).text])
    assert.match(text ?? '', /are off, .+ consent.+netsplit\.mcp\.allowRun.+--allow-run/);
  for (const tool of ['race', 'drill', 'verify']) {
    const { text, failed } = await call(tool, { setup: ':ok' });
    assert.ok(failed);
    assert.match(text, new RegExp(`Tool ${tool} not found`));
  }
});

test('--allow-run adds race, drill and verify, which are marked as running code', async (t) => {
  const root = directory(t, { 'mix.exs': mix, 'lib/a.ex': elapsedSource });
  const { client, call } = await start(t, directory(t, {}), ['--allow-run', root]);
  assert.match((await call('check')).text, /^lib\/a\.ex:5: /);
  const { tools } = await client.listTools();
  assert.doesNotMatch(client.getInstructions() ?? '', /are off/);
  assert.match(client.getInstructions() ?? '', /`wait: 45`.+Still running/);
  assert.ok(Buffer.byteLength(client.getInstructions() ?? '') <= 2048);
  assert.doesNotMatch(JSON.stringify(tools), /--[a-z]/);
  assert.match(JSON.stringify(tools), /kill-in-cut: During a cut.+demands a takeover/);
  const running = tools.filter(({ annotations }) => !annotations?.readOnlyHint);
  assert.deepEqual(
    running.map(({ name }) => name),
    ['race', 'drill', 'verify'],
  );
  for (const { annotations, description = '' } of running) {
    assert.deepEqual([annotations?.destructiveHint, annotations?.openWorldHint], [true, true]);
    assert.match(description, /^Runs the user’s code\b.+Use it when/);
  }
});

test('race, drill and verify refuse bad arguments before anything runs', async (t) => {
  const elsewhere = directory(t, { 'mix.exs': mix, 'a.race.exs': '' });
  const root = directory(t, { 'mix.exs': mix });
  symlinkSync(path.join(elsewhere, 'a.race.exs'), path.join(root, 'link.race.exs'));
  const { call } = await start(t, root, ['--allow-run']);
  for (const [args, expected] of [
    [{}, /no race files.+Use `fromTests`, or name the calls with `calls`/],
    [{ calls: [':ok'], fromTests: true }, /`fromTests`.+`calls`/],
    [{ since: 'HEAD' }, /`since` requires `fromTests`/],
    [{ fromTests: true, since: 'HEAD' }, /not in a git repository/],
    [{ setup: 'x = 1' }, /`setup` requires `calls`/],
    [{ calls: [':ok'], timeBudget: 0 }, /timeBudget/],
    [{ path: elsewhere }, /outside of the project/],
    [{ wait: -1 }, /wait/],
    [{ path: elsewhere, wait: 0 }, /outside of the project/],
    [{ setup: 'x = 1', wait: 500 }, /`setup` requires `calls`/],
    [{ path: 'mix.exs' }, /not a directory/],
    [{ files: ['link.race.exs:3'] }, /outside of the project/],
    [{ files: ['--save'] }, /`--save`: does not exist/],
  ] as const) {
    const { text, failed } = await call('race', args);
    assert.ok(failed, text);
    assert.match(text, expected);
  }
  for (const [args, expected] of [
    [{ scenarios: ['cutt'] }, /"cut"/],
    [{ nodes: 4, split: [3, 2] }, /`split: \[3,2\]` has 5 nodes, but `nodes` is 4/],
    [{ always: 'true', eventually: 'true' }, /`always` and `eventually` have the same/],
    [{ copy: [elsewhere] }, /outside of the project/],
    [{ path: elsewhere }, /outside of the project/],
  ] as const) {
    const { text, failed } = await call('drill', args);
    assert.ok(failed, text);
    assert.match(text, expected);
  }
  assert.match((await call('verify')).text, /keep it with `race` with `fromTests: true, save: true` or `drill` with `save`/);
});

test('check sees files that changed since the previous call', async (t) => {
  const root = directory(t, { 'mix.exs': mix, 'lib/a.ex': elapsedSource, 'lib/b.ex': cleanSource });
  const { call } = await connect(t, root);
  const before = await call('check');
  assert.match(
    before.text,
    /^lib\/a\.ex:5: warning\[clock-wall-elapsed\] .+\.\n {2}Fix: Measure with System\.monotonic_time(?:\n {4}.+)+$/,
  );
  assert.deepEqual(await call('check', { paths: ['lib/b.ex'] }), { text: 'No findings in 1 file.', failed: false });
  write(root, { 'lib/a.ex': cleanSource, 'lib/b.ex': elapsedSource });
  const after = await call('check');
  assert.equal(after.text, before.text.replaceAll('lib/a.ex', 'lib/b.ex'));
});

test('check and the review name a file with a syntax error', async (t) => {
  const { call } = await connect(t, directory(t, { 'mix.exs': mix, 'lib/a.ex': 'x = [1\n' }));
  assert.match((await call('check')).text, /^No findings in 1 file \(1 file not fully checked\)\.\nlib\/a\.ex:1:5: not fully checked/);
  assert.match((await call('review_cluster')).text, /Files not fully checked[\s\S]*lib\/a\.ex:1/);
});

test('check with `since` reports only findings that are new since that commit', async (t) => {
  const root = repository(t, { 'mix.exs': mix, 'lib/a.ex': elapsedSource, 'lib/b.ex': cleanSource });
  const { call } = await connect(t, root);
  assert.equal((await call('check', { since: 'main' })).text, 'No new findings in 3 files.');
  write(root, { 'lib/b.ex': elapsedSource });
  assert.match(
    (await call('check', { since: 'main' })).text,
    /^lib\/b\.ex:5: warning\[clock-wall-elapsed\] .+\.\n {2}Fix: Measure with System\.monotonic_time(?:\n {4}.+)+$/,
  );
});

test('invalid arguments and paths outside the project fail with a specific message', async (t) => {
  const elsewhere = directory(t, { 'secret.ex': elapsedSource });
  const root = directory(t, { 'mix.exs': mix, 'lib/a.ex': cleanSource });
  symlinkSync(path.join(elsewhere, 'secret.ex'), path.join(root, 'lib/link.ex'));
  const { call } = await start(t, root);
  const failure = async (tool: string, args: Readonly<Record<string, unknown>>): Promise<string> => {
    const { text, failed } = await call(tool, args);
    assert.ok(failed, text);
    return text;
  };
  for (const outside of [path.join(elsewhere, 'secret.ex'), '..', 'lib/link.ex'])
    assert.equal(await failure('check', { paths: [outside] }), `\`${outside}\` is outside of the project. Pass a path inside it.`);
  assert.match(await failure('review_cluster', { path: elsewhere }), /is outside of the project/);
  assert.equal((await call('check')).text, 'No findings in 2 files.');
  assert.match(await failure('check', { paths: ['lib/none.ex'] }), /`lib\/none\.ex`: does not exist/);
  assert.match(await failure('check', { path: 'lib' }), /"path"/);
  assert.match(await failure('check', { since: 'main' }), /since `main`: .+ not in a git repository/);
  assert.match(await failure('explain_rule', { rule: 'clock-wall-elapse' }), /Did you mean `clock-wall-elapsed`\?/);
});

test('check, review_cluster and explain_rule answer briefly', async (t) => {
  for (const example of ['inventory', 'tickets', 'presence', 'ledger']) {
    const { call } = await connect(t, path.resolve('examples', example));
    const found = await call('check');
    assert.match(found.text, /^[\w/.]+:\d+: (?:error|warning)\[/);
    assertBrief(found.text);
    const { text } = await call('review_cluster');
    for (const title of ['Consistency model', 'Clustering strategy', 'Failure modes', 'Split-brain risk', 'Recommendations'])
      assert.ok(text.includes(`## ${title}\n`), title);
    assert.match(text, /More: `review_cluster` with `evidence`/);
    const [answers = '', files = ''] = text.split('## Files to read first');
    assertBrief(answers);
    assert.match(files, /^- `lib\/\S+\.ex`: \w/m);
  }
  const { call } = await connect(t, directory(t, {}));
  for (const { id } of rules) {
    const { text } = await call('explain_rule', { rule: id });
    assert.ok(text.startsWith(`${id}: `));
    assertBrief(text);
  }
});

test('decide infers answers from the project, and asks only questions that can change the recommendation', async (t) => {
  const { call } = await connect(t, directory(t, { 'mix.exs': mix }));
  const cart = await call('decide', { kind: 'cart' });
  assert.match(cart.text, /^Keep carts in a `DeltaCrdt/);
  assert.match(cart.text, /\nOthers: `redis` 7, .+\nCAP: AP, eventual\. /);
  assert.match(cart.text, /\nAsk next: .+ \(`survives`\) If the data must survive a deploy, choose “Redis”\.$/);
  assert.match(
    (await call('decide', { kind: 'cart', option: 'ra', full: true })).text,
    /against the recommendation: \*\*Raft[\s\S]*# Rollback/,
  );
  assert.match((await call('decide', { kind: 'cart', option: 'oban' })).text, /expected an option for cart: .*delta-crdt, /);
  assert.match((await call('decide', { kind: 'inventory', runs: ['none'], nodes: 5 })).text, /`:ra`: each write needs 3 of 5 voters/);
  assert.match((await call('decide', { kind: 'stock' })).text, /expected one of "inventory"\|.+ at kind$/);

  const shop = await connect(t, directory(t, { 'mix.exs': mix.replace('deps: []', 'deps: [{:postgrex, "~> 0.20"}]') }));
  const decided = await shop.call('decide', { kind: 'cart' });
  assert.match(decided.text, /^Postgres, \d+ of 10: /m);
  assert.doesNotMatch(decided.text, /`runs`/);
  for (const kind of Object.keys(kinds)) {
    const { text, failed } = await call('decide', { kind, runs: ['none'] });
    assert.ok(!failed, text);
    assertBrief(text);
  }
});

test('decide reopens a saved decision, and --write says when it replaces one', async (t) => {
  const cwd = directory(t, { 'mix.exs': mix });
  const args = ['decide', '--kind', 'job', '--name', 'Digest', '--write'];
  await netsplit([...args, '--option', 'global'], { cwd });
  const { call } = await start(t, cwd);
  const { text } = await call('decide', { kind: 'job', saved: 'project-learnings.md#decision/digest' });
  assert.match(text, /^“Digest” was saved as “:global”\. Today’s advice differs.*\n\nLet a `:global` name/);
  assert.match((await call('decide', { kind: 'job', saved: '../notes.md' })).text, /outside of the project/);
  assert.match((await netsplit(args, { cwd })).stderr, /It replaces: Let a `:global` name/);
});

test('the server refuses the home directory as a project', async () => {
  const { status, stderr } = await netsplit(['mcp'], { cwd: homedir() });
  assert.equal(status, 2);
  assert.match(stderr, /not a project\. Pass the project directory/);
});

test("decide does not infer the cluster size from another program's StatefulSet", async (t) => {
  const set = 'apiVersion: apps/v1\nkind: StatefulSet\nmetadata:\n  name: spire-server\nspec:\n  replicas: 5\n';
  const { call } = await start(t, directory(t, { 'mix.exs': mix, 'k8s/spire.yaml': set }));
  assert.match((await call('decide', { kind: 'inventory', runs: ['none'] })).text, /2 of 3 voters/);
});

test('decide does not take the nodes of a local trial for the size of the cluster', async (t) => {
  const hosts = ['a', 'b', 'c', 'd', 'e'].map((name) => `:"${name}@127.0.0.1"`).join(', ');
  const config = `import Config\nconfig :libcluster, topologies: [shop: [strategy: Cluster.Strategy.Epmd, config: [hosts: [${hosts}]]]]\n`;
  for (const [text, voters] of [
    [config, /2 of 3 voters/],
    [config.replaceAll('127.0.0.1', 'shop.internal'), /3 of 5 voters/],
  ] as const) {
    const { call } = await start(t, directory(t, { 'mix.exs': mix, 'config/runtime.exs': text }));
    assert.match((await call('decide', { kind: 'inventory', runs: ['none'] })).text, voters);
  }
});

test('check shows the suggestions of a finding as diffs', async (t) => {
  const counter = 'def decrement(key) do\n  value = Storage.get(key)\n  Storage.put(key, value - 1)\nend\n';
  const { call } = await connect(t, directory(t, { 'mix.exs': mix, 'lib/a.ex': counter }));
  const { text } = await call('check');
  assert.match(
    text,
    /\n {2}Suggestion: Write with a compare-and-set.* \[class: template\]\n {4}The store must supply.*\n {4}@@ lib\/a\.ex:2\n.*\n {4}- {2}Storage\.put\(key, value - 1\)\n {4}\+/,
  );
});

test('check points to the `decide` tool for a finding about leader election', async (t) => {
  const { call } = await connect(t, directory(t, umbrella));
  assert.match((await call('check')).text, /\n {2}Design: `decide` with `kind: "leader"`$/m);
});

test('doctor reads text, a log inside the project, or only the project', async (t) => {
  const log = '[libcluster:k8s] unable to connect to :"shop@10.0.1.5"';
  const elsewhere = directory(t, { 'app.log': log });
  const root = directory(t, { 'mix.exs': mix, 'log/app.log': log });
  symlinkSync(path.join(elsewhere, 'app.log'), path.join(root, 'log/link.log'));
  const { call } = await start(t, root);
  const { text } = await call('doctor', { text: log });
  assert.match(text, /^1\. The peer has another node name.*\nEvidence: line 1: .*\nConfirm \(IEx\): :erl_epmd\.names\(~c"10\.0\.1\.5"\)/);
  assertBrief(text);
  assert.equal((await call('doctor', { path: 'log/app.log' })).text, text.replaceAll('line 1', 'log/app.log:1'));
  assert.match(
    (await call('doctor')).text,
    /^The files do not show whether .*Nothing was checked\. Found no discovery.* rpc .*Node name: /s,
  );
  for (const outside of [path.join(elsewhere, 'app.log'), 'log/link.log'])
    assert.deepEqual(await call('doctor', { path: outside }), {
      text: `\`${outside}\` is outside of the project. Pass a path inside it.`,
      failed: true,
    });
  assert.deepEqual(await call('doctor', { text: ' ' }), { text: 'The log is empty.', failed: true });
});

test('review_cluster returns evidence on request, and doctor returns the probe script', async (t) => {
  const { call } = await connect(t, path.resolve('examples/election'));
  const { text } = await call('review_cluster', { evidence: true });
  assert.match(text, /## In a partition/);
  assert.doesNotMatch(text, /netsplit [a-z]/);
  assert.equal((await call('doctor', { probe: true })).text, probeScript);
});

test('the arguments of race, drill and verify map to CLI flags', () => {
  for (const tool of ['race', 'drill', 'verify'] as const) {
    const names = Object.keys(toolInputSchemas[tool].shape);
    const flagOf = (name: string) => toCommandLineFlags(tool, { [name]: 1 })[0]?.slice(2, -2) ?? '';
    assert.deepEqual(
      names.filter((name) => !flagsOfCommands[tool]?.includes(flagOf(name))),
      ['files', 'wait', 'path'],
    );
  }
  const request = { tests: false, offline: true, write: false, split: [3, 2], nodeNames: ['a@x', 'b@x'], rootCause: '--fix' };
  assert.deepEqual(toCommandLineFlags('verify', request), [
    '--no-tests',
    '--root-cause=--fix',
    '--split=3,2',
    '--node-name=a@x',
    '--node-name=b@x',
    '--offline',
  ]);
  assert.deepEqual(toCommandLineFlags('verify', { tests: true, rootCause: '' }), []);
  assert.deepEqual(toCommandLineFlags('race', { findFixes: true }), ['--diff']);
});

test('explain_rule mentions no CLI command that has an MCP tool', async (t) => {
  const { call } = await connect(t, directory(t, {}));
  for (const rule of [...[...rules, ...labRules].map(({ id }) => id), 'race-file', 'drill-file'])
    assert.doesNotMatch(
      (await call('explain_rule', { rule })).text,
      /netsplit\s(?:race|drill|verify|review|decide|doctor|check`)|--(?:settle|observe|save)/,
    );
});

test('the race-file and drill-file topics document every keyword that the parsers mention', async (t) => {
  const cwd = directory(t, {});
  const { call } = await connect(t, cwd);
  for (const kind of ['race', 'drill']) {
    const parser = readFileSync(`lab/agent/lib/netsplit/${kind}/${kind}_file.ex`, 'utf8');
    const keywords = messagesIn(`lab/agent/lib/netsplit/${kind}`)
      .filter(({ file }) => file.endsWith('_file.ex'))
      .flatMap(({ text }) => text.match(/(?<=`)[a-z_]+/g) ?? []);
    keywords.push(...(parser.match(/(?<=defp value\(\{:)\w+/g) ?? []));
    assert.ok(keywords.includes('accept_unavailable'));
    const topic = `${kind}-file`;
    for (const text of [(await call('explain_rule', { rule: topic })).text, (await netsplit(['explain', topic], { cwd })).stdout]) {
      assert.deepEqual(
        keywords.filter((keyword) => !new RegExp(`\\b${keyword}\\b`).test(text)),
        [],
      );
      assert.doesNotMatch(text, /As the flags|\.md/);
    }
  }
});

test('decide names the best option without a new service, and returns the generated code on request', async (t) => {
  const config = 'import Config\nconfig :app, key: "hunter2"\n';
  const { call } = await connect(t, directory(t, { 'mix.exs': mix, 'config/config.exs': config }));
  const job = { kind: 'job', runs: ['none'], nodes: 3, network: 'private', twice: 'damage' };
  const answer = async (changes: object) => (await call('decide', { ...job, ...changes })).text;
  assert.match(await answer({}), /^Use Oban.+SQL database.+Best without a new service: `ra`.+`code: true`/s);
  assert.doesNotMatch(await answer({ runs: ['postgres'] }), /new service/);
  assert.match(await answer({ option: 'ra', code: true }), /Create `lib\/.+def fence.+\{:ra, /s);
  const oban = await answer({ code: true });
  assert.match(oban, /Add to `config\/config\.exs`/);
  assert.doesNotMatch(oban, /hunter2|`code: true`/);
});

test('review_cluster and the drill-file topic say what they cannot show', async (t) => {
  const { call } = await connect(t, directory(t, { 'mix.exs': mix, 'lib/a.ex': cleanSource }));
  for (const evidence of [false, true])
    assert.match((await call('review_cluster', { evidence })).text, /found nothing[^#]+does not judge the application’s own protocol/);
  assert.match((await call('explain_rule', { rule: 'drill-file' })).text, /reconnects nodes itself.+periodic job/s);
});
