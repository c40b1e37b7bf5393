import assert from 'node:assert/strict';
import { existsSync, readFileSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { stripVTControlCharacters } from 'node:util';
import { createProtocolConnection, StreamMessageReader, StreamMessageWriter } from 'vscode-languageserver/node';
import { commands } from '../../cli/src/commands/index';
import { parseConfiguration } from '../../core/lint/configuration';
import { explain } from '../../core/lint/explain';
import { rules } from '../../core/rules/index';
import { checksum } from '../../core/text/checksum';
import { skillMarkdown, skillPaths } from '../../design/assistant/method';
import {
  asProcess,
  bundle,
  commandsNeedingProcess,
  directory,
  elapsedSource,
  mix,
  netsplit,
  outcomeOf,
  read,
  start,
  write,
} from './netsplit';

test('commands behave the same in-process as in a child process', async (t) => {
  const files = { 'mix.exs': mix, 'lib/a.ex': elapsedSource, 'answers.json': '{ "kind": "lock" }' };
  const input = '** Connection attempt from node :"a@b" rejected. Invalid challenge reply. **\n';
  const lines = [
    'check --format jsonl',
    'rules',
    'explain clock-wall-elapsed',
    'explain no-such-rule',
    'review',
    'doctor -',
    'decide --answers answers.json',
    'simulate ra',
    'learn --gotcha clock-wall-elapsed',
    'init',
  ].map((line) => line.split(' '));
  for (const name of Object.keys(commands))
    assert.ok(commandsNeedingProcess.includes(name) || lines.some(([first]) => first === name), name);
  for (const args of lines) {
    const [called, started] = [netsplit, asProcess].map(async (run) => {
      const cwd = directory(t, files);
      const { status, stdout, stderr } = await run(args, { cwd, input });
      return { status, stdout: stdout.replaceAll(cwd, ''), stderr };
    });
    assert.deepEqual(await called, await started);
    assert.equal((await started)?.status === 2, args.includes('no-such-rule'), args.join(' '));
  }
});

test('--help lists all commands, and each command has its own help', async (t) => {
  const cwd = directory(t, {});
  const all = await netsplit(['--help'], { cwd });
  assert.equal(all.status, 0);
  const names = [...all.stdout.matchAll(/^ {2}([a-z]+) {2,}\S/gm)].map(([, name]) => name!);
  assert.deepEqual(names, [
    'check',
    'rules',
    'explain',
    'init',
    'decide',
    'simulate',
    'review',
    'doctor',
    'learn',
    'lsp',
    'mcp',
    'race',
    'drill',
    'verify',
  ]);
  for (const command of names) {
    const { status, stdout, stderr } = await netsplit([command, '--help'], { cwd });
    assert.equal(status, 0);
    assert.equal(stderr, '');
    assert.match(stdout, new RegExp(`^Usage: netsplit ${command}`, 'm'));
    assert.equal((await netsplit(['help', command], { cwd })).stdout, stdout);
    assert.ok(Math.max(...stdout.split('\n').map((line) => line.length)) <= 130);
  }
  const { stdout } = await netsplit(['check', '-h'], { cwd });
  for (const flag of [
    'format',
    'output-file',
    'fix',
    'unsafe-fixes',
    'diff',
    'rule',
    'config',
    'stdin-filename',
    'fail-on',
    'timings',
    'help',
  ]) {
    assert.match(stdout, new RegExp(`^ +(-h, )?--${flag}\\b`, 'm'));
  }
});

test('`rules` lists every rule, as text and as JSON', async (t) => {
  const cwd = directory(t, {});
  const text = await netsplit(['rules'], { cwd });
  assert.deepEqual(
    text.stdout
      .trimEnd()
      .split('\n')
      .map((line) => line.split(' ')[0]),
    rules.map((rule) => rule.id),
  );
  const json = JSON.parse((await netsplit(['rules', '--format', 'json'], { cwd })).stdout);
  assert.equal(json.version, 1);
  assert.deepEqual(
    json.rules.map(({ id, severity, category, summary, enabled }: Record<string, unknown>) => [id, severity, category, summary, enabled]),
    rules.map((rule) => [rule.id, rule.severity, rule.category, rule.summary, rule.strict !== true]),
  );
  assert.equal((await netsplit(['rules', 'extra'], { cwd })).status, 2);
  assert.match((await netsplit(['rules', '--format', 'yaml'], { cwd })).stderr, /must be one of text, json/);
});

test("explain prints a rule's page, and suggests the closest id for an unknown rule", async (t) => {
  const cwd = directory(t, {});
  for (const rule of [rules[0]!, rules.at(-1)!]) {
    assert.deepEqual(await netsplit(['explain', rule.id], { cwd }), { status: 0, stdout: explain(rule), stderr: '' });
  }
  const wrong = await netsplit(['explain', 'clock-wall-elapse'], { cwd });
  assert.equal(wrong.status, 2);
  assert.equal(wrong.stdout, '');
  assert.match(wrong.stderr, /there is no rule `clock-wall-elapse`\. Did you mean `clock-wall-elapsed`\?/);
  assert.match((await netsplit(['explain', 'zzz'], { cwd })).stderr, /`netsplit rules` lists them/);
  assert.equal((await netsplit(['explain'], { cwd })).status, 2);
  const coloured = await netsplit(['explain', rules[0]!.id], { cwd, env: { FORCE_COLOR: '1' } });
  assert.equal(stripVTControlCharacters(coloured.stdout), explain(rules[0]!));
});

test('init writes a valid configuration that changes no findings, and never overwrites one', async (t) => {
  const cwd = directory(t, { 'a.ex': elapsedSource });
  const before = await netsplit(['check'], { cwd });
  assert.equal((await netsplit(['init'], { cwd })).status, 0);
  const text = read(cwd, '.netsplit.json');
  assert.deepEqual(parseConfiguration(text, rules).errors, []);
  for (const rule of rules) assert.ok(text.includes(`// "${rule.id}": `), rule.id);
  assert.deepEqual(await netsplit(['check'], { cwd }), before);
  // Every commented-out setting is valid when uncommented.
  const uncommented = text.replace(/^( +)\/\/ (?=["{])/gm, '$1');
  assert.deepEqual(parseConfiguration(uncommented, rules).errors, []);
  assert.equal(parseConfiguration(uncommented, rules).configuration.rules.size, rules.length);
  const again = await netsplit(['init'], { cwd });
  assert.equal(again.status, 2);
  assert.match(again.stderr, /already exists/);
  assert.equal(read(cwd, '.netsplit.json'), text);
});

test('init --assistant describes the tools in AGENTS.md, and preserves existing instructions', async (t) => {
  const own = '# Shop\r\n\r\nRun `mix test`.\r\n';
  const cwd = directory(t, { 'CLAUDE.md': own });
  assert.equal((await netsplit(['init', '--assistant'], { cwd })).status, 0);
  const [agents, claude] = [read(cwd, 'AGENTS.md'), read(cwd, 'CLAUDE.md')];
  for (const tool of ['check', 'explain_rule', 'review_cluster', 'decide', 'doctor']) assert.ok(agents.includes(`\`${tool}\``), tool);
  assert.ok(claude.startsWith(own));
  write(cwd, { 'AGENTS.md': `${agents}\nMore.\n` });
  assert.match((await netsplit(['init', '--assistant'], { cwd })).stderr, /AGENTS\.md: unchanged.*\n.*CLAUDE\.md: unchanged/);
  assert.deepEqual([read(cwd, 'AGENTS.md'), read(cwd, 'CLAUDE.md')], [`${agents}\nMore.\n`, claude]);
});

test('init --assistant updates what an earlier release wrote, also with CRLF and a BOM', async (t) => {
  const onWindows = (text: string) => `\uFEFF${text.replaceAll('\n', '\r\n')}`;
  const old = '---\nname: netsplit\ndescription: Old.\n---\n';
  const cwd = directory(t, {
    'AGENTS.md': onWindows(readFileSync('test/releases/e4dcad4/AGENTS.md', 'utf8')),
    [skillPaths[0]]: onWindows(`${old}\n<!-- netsplit:skill sum=${checksum(old)} -->\n`),
  });
  assert.match((await netsplit(['init', '--assistant'], { cwd })).stderr, /updated.*\n.*created.*\n.*AGENTS\.md: updated/);
  assert.ok(read(cwd, skillPaths[1]).startsWith(skillMarkdown()));
  assert.equal(read(cwd, skillPaths[0]), onWindows(read(cwd, skillPaths[1])));
  assert.ok(read(cwd, 'AGENTS.md').includes(skillPaths[0]));
  assert.equal((await netsplit(['init', '--assistant'], { cwd })).stderr.match(/: unchanged/g)?.length, 3);
});

test('init --assistant keeps a section with edited punctuation, and updates one that was only rewrapped', async (t) => {
  const cwd = directory(t, {});
  const afterInit = async (text: string) => {
    write(cwd, { 'AGENTS.md': text });
    await netsplit(['init', '--assistant'], { cwd });
    return read(cwd, 'AGENTS.md');
  };
  const current = await afterInit('');
  const released = ['e4dcad4', '986f57f'].map((release) => readFileSync(`test/releases/${release}/AGENTS.md`, 'utf8'));
  for (const text of [current, ...released]) {
    const edited = text.replace('Fix what it finds.', '~~Fix what it finds.~~');
    assert.equal(await afterInit(edited), edited);
    assert.equal(await afterInit(text + edited), text + edited);
    assert.equal(await afterInit(text.replace('Fix what', 'Fix\n  what')), current);
  }
});

test('init --assistant keeps edited text, and says so', async (t) => {
  const cwd = directory(t, {});
  await netsplit(['init', '--assistant'], { cwd });
  const edited = {
    'AGENTS.md': read(cwd, 'AGENTS.md').replace('several', 'five'),
    [skillPaths[0]]: read(cwd, skillPaths[0]).replace('two leaders', 'two primaries'),
    [skillPaths[1]]: `${read(cwd, skillPaths[1])}Use five nodes.\n`,
  };
  write(cwd, edited);
  const { status, stderr } = await netsplit(['init', '--assistant'], { cwd });
  assert.equal(status, 0);
  for (const [name, text] of Object.entries(edited)) {
    assert.equal(read(cwd, name), text);
    assert.ok(stderr.includes(`${name}: kept, because`), stderr);
  }
});

test('init --assistant does not write through a symlink that leaves the project', async (t) => {
  const elsewhere = directory(t, { 'AGENTS.md': 'Ours.\n' });
  const cwd = directory(t, {});
  symlinkSync(path.join(elsewhere, 'AGENTS.md'), path.join(cwd, 'AGENTS.md'));
  const { status, stderr } = await netsplit(['init', '--assistant'], { cwd });
  assert.equal(status, 2);
  assert.match(stderr, /AGENTS\.md` cannot be written: a symbolic link points outside the project/);
  assert.equal(read(elsewhere, 'AGENTS.md'), 'Ours.\n');
});

test('lsp runs the language server', async (t) => {
  const cwd = directory(t, {});
  assert.match((await netsplit(['lsp'], { cwd })).stderr, /netsplit lsp --stdio/);
  assert.equal((await netsplit(['lsp', '--stdoi'], { cwd })).status, 2);
  assert.ok(existsSync(path.join(path.dirname(bundle), 'server.js')));
  const child = start(['lsp', '--stdio'], { cwd });
  const outcome = outcomeOf(child);
  const connection = createProtocolConnection(new StreamMessageReader(child.stdout!), new StreamMessageWriter(child.stdin!));
  connection.listen();
  const { capabilities, serverInfo } = await connection.sendRequest<{ capabilities: object; serverInfo?: { name: string } }>('initialize', {
    processId: process.pid,
    rootUri: null,
    capabilities: {},
  });
  assert.ok('codeActionProvider' in capabilities);
  assert.equal(serverInfo?.name, 'netsplit');
  await connection.sendRequest('shutdown');
  await connection.sendNotification('exit');
  assert.equal((await outcome).status, 0);
});

test('init --assistant creates the targets of dangling links', async (t) => {
  const cwd = directory(t, { '.agents/keep': '' });
  symlinkSync('../.claude/skills', path.join(cwd, '.agents/skills'));
  symlinkSync('CLAUDE.md', path.join(cwd, 'AGENTS.md'));
  const { status, stderr } = await netsplit(['init', '--assistant'], { cwd });
  assert.equal(status, 0, stderr);
  assert.ok(read(cwd, skillPaths[0]).startsWith(skillMarkdown()));
  assert.ok(read(cwd, 'CLAUDE.md').includes(skillPaths[0]));
});

test('init --assistant skips a skill whose link loops or leaves the project, and points to the other', async (t) => {
  const elsewhere = directory(t, {});
  for (const target of [elsewhere, path.join(elsewhere, 'skills'), '.agents', '.git/hooks']) {
    const cwd = directory(t, {});
    symlinkSync(target, path.join(cwd, '.agents'));
    const { status, stderr } = await netsplit(['init', '--assistant'], { cwd });
    assert.equal(status, 0, stderr);
    assert.match(stderr, /\.agents\S+ skipped, because/);
    assert.ok(read(cwd, 'AGENTS.md').includes(skillPaths[1]));
    assert.ok(!existsSync(path.join(elsewhere, 'skills')));
  }
});

test('a deeply nested value in a stored file is an ordinary error', async (t) => {
  const deep = '['.repeat(1e5) + ']'.repeat(1e5);
  const cwd = directory(t, { 'a.exs': ':ok', 'known.json': `{"version":${deep}}` });
  assert.match((await netsplit(['check', '--baseline', 'known.json'], { cwd })).stderr, /must be 1, not \[{60}…/);
  await netsplit(['decide', '--kind', 'job', '--name', 'Digest', '--write', 'saved.md'], { cwd });
  const saved = read(cwd, 'saved.md');
  const fields = [...saved.matchAll(/("(?:version|kind|name|option|disks)":)(?:\w+|"[^"]*")/g)];
  assert.ok(fields.length >= 3);
  for (const [field, key] of fields) {
    write(cwd, { 'saved.md': saved.replace(field, key + deep) });
    assert.doesNotMatch((await netsplit(['decide', '--answers', 'saved.md#decision/digest'], { cwd })).stderr, /internal error/, key);
  }
});
