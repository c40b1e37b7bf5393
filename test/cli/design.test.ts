import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { stripVTControlCharacters } from 'node:util';
import { rules } from '../../core/rules/index';
import { maxQuestionsAsked } from '../../design/decide/decide';
import type { Decision } from '../../design/decide/types';
import { sectionsOf } from '../../design/shared/learnings';
import { simulationModels } from '../../design/simulate/models';
import { symptoms } from '../../doctor/symptoms';
import { writeFile } from '../../host/atomic-write';
import { storedAnswers } from '../support/stored-answers';
import { bundle, directory, elapsedSource, mix, netsplit, outcomeOf, read, start, write } from './netsplit';
import { nobody } from './unprivileged';

const inventory = path.resolve('examples/answers/inventory.yaml');
const cart = path.resolve('examples/answers/shopping-cart.yaml');

/** Lists a directory's entries, except `.git`. */
const filesIn = (root: string) => readdirSync(root).filter((name) => name !== '.git');

const scoreOf = ({ recommended, others }: Decision, option: string) =>
  [...(recommended ? [recommended] : []), ...others].find((one) => one.option === option)!.score;

test('without a database, decide recommends a CRDT for a cart, and Raft with a 3-of-5 quorum for seats', async (t) => {
  const cwd = directory(t, {});
  const decided = async (file: string): Promise<Decision> =>
    JSON.parse((await netsplit(['decide', '--answers', file, '--format', 'json'], { cwd })).stdout);
  const carts = await decided(cart);
  assert.equal(carts.recommended?.option, 'delta-crdt');
  assert.ok(carts.recommended.score >= 9 && scoreOf(carts, 'ra') <= 3);
  const seats = await decided(inventory);
  assert.equal(seats.recommended?.option, 'ra');
  assert.match(JSON.stringify(seats.recommended), /3 of 5|three of five/);
});

test('--kind alone prints a plain-text summary, and names a question that could change the recommendation', async (t) => {
  const cwd = directory(t, {});
  const { status, stdout, stderr } = await netsplit(['decide', '--kind', 'inventory'], { cwd });
  assert.equal(status, 0);
  assert.deepEqual(
    stdout.match(/^[A-Z][\w -]+(?=:|$)/gm)?.slice(0, 10),
    ['Decision', 'Score', 'Runner-up', 'CAP', 'In a partition', 'Code', 'Steps', 'What goes wrong', 'Limit', 'Assumed'],
    stdout,
  );
  assert.match(stdout, /^3\. .*\n\n/m);
  assert.doesNotMatch(stdout, /<details>|\*\*|\\/);
  assert.match(stderr, /^netsplit: the recommendation may change if you answer `(\w+)`: .*\? Pass `--set \1=ANSWER`\.\n$/);
  assert.deepEqual(filesIn(cwd), []);
});

test('text and Markdown output both include all warnings', async (t) => {
  const cwd = directory(t, {});
  const as = async (format: string) => (await netsplit(['decide', '--kind', 'leader', '--format', format], { cwd })).stdout;
  const { recommended, assumed }: Decision = JSON.parse(await as('json'));
  const warnings = [...recommended!.watch, ...assumed.slice(0, maxQuestionsAsked).map(({ otherwise }) => otherwise)];
  assert.ok(warnings.length > 3);
  for (const format of ['text', 'markdown']) {
    const shown = (await as(format)).replace(/\\(?=\W)/g, '');
    for (const warning of warnings) assert.ok(shown.includes(warning), `${format}: ${warning}`);
  }
});

test('decide names a relevant open question even for a detailed answers file', async (t) => {
  const answers = 'kind: entity\nsurvives: false\ntwice: damage\nruns: [etcd]\ndisks: true\nnodes: 300\n';
  const cwd = directory(t, { 'a.yaml': answers });
  const { stderr } = await netsplit(['decide', '--answers', 'a.yaml'], { cwd });
  assert.match(stderr, /^netsplit: the recommendation may change if you answer `count`: /);
});

test('decide reports an answer that has no effect', async (t) => {
  const cwd = directory(t, { 'a.yaml': 'kind: lock\npurge: true\ntwice: damage\n' });
  const { stderr } = await netsplit(['decide', '--answers', 'a.yaml'], { cwd });
  assert.deepEqual(stderr.match(/`\w+`(?= has no effect)/g), ['`purge`']);
});

test('decide infers the application name and the database from mix.exs', async (t) => {
  const deps = '[{:postgrex, "~> 0.19"}, {:oban, "~> 2.18"}]';
  const mix = `defmodule Shop.MixProject do\n  def project do\n    [\n      app: :shop,\n      deps: deps()\n    ]\n  end\n  defp deps do\n    ${deps}\n  end\nend\n`;
  const cwd = directory(t, { 'mix.exs': mix });
  const { stdout } = await netsplit(['decide', '--kind', 'job', '--format', 'json'], { cwd });
  const { situation, recommended }: Decision = JSON.parse(stdout);
  assert.deepEqual(situation, { app: 'shop', runs: ['postgres'], kind: 'job' });
  assert.equal(recommended?.option, 'oban');
});

test('decide does not assume Postgres in a project without a database driver', async (t) => {
  const mix = 'defmodule Shop.MixProject do\n  def project, do: [app: :shop, deps: deps()]\n  defp deps, do: [{:jason, "~> 1.4"}]\nend\n';
  const { stdout } = await netsplit(['decide', '--kind', 'inventory', '--format', 'json'], { cwd: directory(t, { 'mix.exs': mix }) });
  const { recommended, others }: Decision = JSON.parse(stdout);
  assert.equal(recommended?.option, 'ra');
  assert.match(others.find(({ option }) => option === 'postgres')?.why ?? '', /would have to run a SQL database/);
});

test('--format madr has the MADR sections and all the content of the Markdown output', async (t) => {
  const cwd = directory(t, {});
  const as = async (format: string) => (await netsplit(['decide', '--answers', inventory, '--format', format], { cwd })).stdout;
  const record = await as('madr');
  assert.deepEqual(record.match(/^## .*$/gm), [
    '## Context and Problem Statement',
    '## Decision Drivers',
    '## Considered Options',
    '## Decision Outcome',
    '## Pros and Cons of the Options',
    '## More Information',
  ]);
  assert.match(record, /^---\nstatus: "proposed"\ndate: \d{4}-\d\d-\d\d\n---\n\n# Seat reservations: Raft with :ra\n/);
  for (const line of (await as('markdown')).split('\n')) assert.ok(line.startsWith('#') || record.includes(line), line);
});

test('--option evaluates another option, writes its code, and is kept with the saved decision', async (t) => {
  const cwd = directory(t, { 'wrong.yaml': 'kind: cart\noption: raft\n', 'kindless.yaml': 'option: oban\n' });
  const args = ['decide', '--answers', cart, '--option', 'ra', '--format', 'json', '--write', '--code', '.'];
  const { recommended, chosen, evaluation } = JSON.parse((await netsplit(args, { cwd })).stdout);
  assert.deepEqual([recommended.option, chosen.option, evaluation.option], ['delta-crdt', 'ra', 'ra']);
  assert.match(read(cwd, 'lib/my_app/cart/group.ex'), /:ra\.process_command/);
  const saved = read(cwd, 'project-learnings.md');
  assert.match(saved, /\*\*Recommended instead\*\*: CRDT/);
  assert.equal((storedAnswers(saved)[0]!.answers as { option: string }).option, 'ra');

  const refusal = async (...flags: readonly string[]) => {
    const { status, stdout, stderr } = await netsplit(['decide', ...flags], { cwd });
    assert.deepEqual([status, stdout], [2, '']);
    return stderr;
  };
  assert.match(await refusal('--kind', 'cart', '--option', 'redi'), /`--option redi`: expected an option for cart: .*Did you mean `redis`/);
  assert.match(await refusal('--answers', 'wrong.yaml'), /^wrong\.yaml:2:1: option: Found "raft"; expected an option for cart: /m);
  assert.match(await refusal('--answers', 'kindless.yaml', '--kind', 'cart'), /`option: oban`: expected an option for cart/);
});

test('invalid answers are reported with their position and the expected value', async (t) => {
  const cwd = directory(t, {
    'a.yaml': 'kind: invntory\nnodes: many\nruns: [postgres, oracle]\nofline: true\nname: ""\n',
    'b.json': '{\n  "kind": "cart",\n  "offline": "maybe"\n}',
    'c.json': '{ "kind": cart }',
    'd.yaml': 'kind: cart\nkind: job\n',
    'e.yaml': '- cart\n',
    'f.yaml': ' \n',
    'g.toml': 'kind = "cart"',
    'h.yaml': 'nodes: 3\n',
  });
  const failure = async (...args: readonly string[]) => {
    const { status, stdout, stderr } = await netsplit(['decide', ...args, '--write'], { cwd });
    assert.deepEqual([status, stdout], [2, ''], args.join(' '));
    assert.doesNotMatch(stderr, /internal error/);
    return stderr;
  };
  const yaml = await failure('--answers', 'a.yaml');
  assert.match(yaml, /^a\.yaml:1:1: kind: Found "invntory"; expected one of inventory, .*\. Did you mean `inventory`\?$/m);
  assert.match(yaml, /^a\.yaml:2:1: nodes: Found "many"; expected a number from 1 to \d+ \(nodes\)\.$/m);
  assert.match(yaml, /^a\.yaml:3:1: runs: Found .*"oracle".*; expected a list of postgres, /m);
  assert.match(yaml, /^a\.yaml:4:1: ofline: There is no answer with this name\. Did you mean `offline`\?/m);
  assert.match(yaml, /^a\.yaml:5:1: name: Found ""; expected a name/m);
  assert.match(await failure('--answers', 'b.json'), /^b\.json:3:3: offline: Found "maybe"; expected true or false\.$/m);
  assert.match(await failure('--answers', 'c.json'), /^c\.json:1:11: /m);
  assert.match(await failure('--answers', 'd.yaml'), /^d\.yaml:2:1: /m);
  assert.match(await failure('--answers', 'e.yaml'), /^e\.yaml:1:1: Found \["cart"\]; expected answers/m);
  assert.match(await failure('--answers', 'f.yaml'), /`f\.yaml` is empty: expected answers/);
  assert.match(await failure('--answers', 'g.toml'), /its name must end in \.json, \.yaml or \.yml/);
  assert.match(await failure('--answers', 'h.yaml'), /`h\.yaml` does not specify a use case: add `kind: …`/);
  assert.match(await failure('--answers', 'missing.yaml'), /`missing\.yaml` cannot be read: does not exist/);
  assert.match(await failure('--kind', 'crat'), /`--kind crat`: expected one of .* Did you mean `cart`\?/);
  assert.match(await failure('--kind', 'cart', '--set', 'nodes'), /`--set nodes`: expected KEY=VALUE/);
  assert.match(await failure('--kind', 'cart', '--set', 'nodes=many'), /expected a number/);
  assert.match(await failure('cart'), /takes no arguments, got `cart`\. To select a use case, use `--kind cart`/);
  assert.match(await failure(), /no use case given\. Use `--kind KIND`/);
  assert.deepEqual(
    filesIn(cwd).filter((name) => name.endsWith('.md')),
    [],
  );
});

test('--write updates its own section, and preserves other text and manual edits', async (t) => {
  const mine = '# What we learned\r\n\r\nKept  \r\n';
  const cwd = directory(t, { 'docs/a.md': mine, 'a.yaml': readFileSync(inventory) });
  chmodSync(path.join(cwd, 'docs/a.md'), 0o640);
  const { mode } = statSync(path.join(cwd, 'docs/a.md'));
  const run = (...args: readonly string[]) => netsplit(['decide', '--answers', 'a.yaml', '--write', 'docs/a.md', ...args], { cwd });
  assert.deepEqual(await run(), { status: 0, stdout: '', stderr: 'netsplit: docs/a.md: added “Distributed design: Seat reservations”.\n' });
  const once = read(cwd, 'docs/a.md');
  assert.ok(once.startsWith(mine));
  assert.doesNotMatch(once, /[^\r]\n/);
  assert.equal(statSync(path.join(cwd, 'docs/a.md')).mode, mode);
  assert.match((await run()).stderr, /^netsplit: docs\/a\.md: unchanged, already contains/);
  assert.equal(read(cwd, 'docs/a.md'), once);

  write(cwd, { 'a.yaml': read(cwd, 'a.yaml').replace('nodes: 5', 'nodes: 3') });
  const replaced = await run('--format', 'json');
  assert.equal(JSON.parse(replaced.stdout).situation.nodes, 3);
  assert.match(replaced.stderr, /^netsplit: docs\/a\.md: updated “/);
  assert.deepEqual(storedAnswers(read(cwd, 'docs/a.md'))[0]!.answers, {
    kind: 'inventory',
    name: 'seat reservations',
    runs: ['none'],
    nodes: 3,
  });
  assert.equal(sectionsOf(read(cwd, 'docs/a.md')).length, 1);

  const edited = read(cwd, 'docs/a.md').replace('**Decision**: ', '**Decision**: As before. ');
  write(cwd, { 'docs/a.md': edited });
  const beside = await run();
  assert.match(beside.stderr, /An older section .* was edited by hand .* left unchanged/);
  assert.ok(read(cwd, 'docs/a.md').startsWith(edited.trimEnd()));
  assert.deepEqual(filesIn(path.join(cwd, 'docs')), ['a.md']);
});

test('--write without a path uses the existing knowledge base, or creates project-learnings.md', async (t) => {
  const cwd = directory(t, {});
  const first = await netsplit(['decide', '--write', '--answers', inventory], { cwd });
  assert.deepEqual(
    [first.status, first.stderr],
    [0, 'netsplit: project-learnings.md: created with “Distributed design: Seat reservations”.\n'],
  );
  write(cwd, { '.claude/project-learnings.md': '# Ours\n' });
  assert.equal(statSync(path.join(cwd, 'project-learnings.md')).mode, statSync(path.join(cwd, '.claude/project-learnings.md')).mode);
  await netsplit(['decide', '--answers', cart, '--write'], { cwd });
  assert.match(read(cwd, '.claude/project-learnings.md'), /^# Ours\n\n## Distributed design: Shopping cart\n/);
  assert.doesNotMatch(read(cwd, 'project-learnings.md'), /Shopping cart/);
});

test('--write rejects unusable targets without changing them, and follows a valid symlink', async (t) => {
  const bytes = Buffer.from([0xff, 0xfe, 0x00]);
  const cwd = directory(t, { 'lib/a.ex': elapsedSource, 'binary.md': bytes, 'link/target.md': '# Linked\n' });
  const failure = async (file: string) => {
    const { status, stdout, stderr } = await netsplit(['decide', '--answers', inventory, '--write', file], { cwd });
    assert.deepEqual([status, stdout], [2, ''], file);
    return stderr;
  };
  assert.match(await failure('lib/a.ex'), /ending in \.md/);
  assert.equal(read(cwd, 'lib/a.ex'), elapsedSource);
  assert.match(await failure('binary.md'), /`binary\.md` was not changed, because it cannot be read: not valid UTF-16/);
  assert.deepEqual(readFileSync(path.join(cwd, 'binary.md')), bytes);
  assert.match(await failure('nowhere/a.md'), /its directory does not exist/);
  mkdirSync(path.join(cwd, 'folder.md'));
  assert.match(await failure('folder.md'), /is a directory/);
  symlinkSync('nowhere.md', path.join(cwd, 'dangling.md'));
  assert.match(await failure('dangling.md'), /nothing was written/i);
  symlinkSync('link/target.md', path.join(cwd, 'link.md'));
  assert.equal((await netsplit(['decide', '--answers', inventory, '--write', 'link.md'], { cwd })).status, 0);
  assert.match(read(cwd, 'link/target.md'), /^# Linked\n\n## Distributed design/);
  assert.deepEqual(filesIn(cwd), ['binary.md', 'dangling.md', 'folder.md', 'lib', 'link', 'link.md']);
});

test('--write fails on a read-only knowledge base, and leaves no temporary file', { skip: process.platform === 'win32' }, async (t) => {
  const cwd = directory(t, { 'project-learnings.md': '# Ours\n', 'answers.yaml': readFileSync(inventory) });
  chmodSync(cwd, 0o777);
  chmodSync(path.join(cwd, 'project-learnings.md'), 0o444);
  const refused = await netsplit(['decide', '--answers', 'answers.yaml', '--write'], { cwd, ...nobody });
  assert.deepEqual([refused.status, refused.stdout], [2, '']);
  assert.match(refused.stderr, /`project-learnings\.md` cannot be written: /);
  chmodSync(path.join(cwd, 'project-learnings.md'), 0o666);
  chmodSync(cwd, 0o555);
  const noRoom = await netsplit(['decide', '--answers', 'answers.yaml', '--write'], { cwd, ...nobody });
  assert.deepEqual([noRoom.status, noRoom.stdout], [2, '']);
  assert.match(noRoom.stderr, /cannot be written: /);
  chmodSync(cwd, 0o755);
  assert.equal(read(cwd, 'project-learnings.md'), '# Ours\n');
  assert.deepEqual(filesIn(cwd).sort(), ['answers.yaml', 'project-learnings.md']);
});

test('writeFile does not overwrite a concurrently modified file, and leaves no temporary file', (t) => {
  const cwd = directory(t, { 'project-learnings.md': '# Theirs\n' });
  const file = path.join(cwd, 'project-learnings.md');
  assert.equal(writeFile(file, '# Ours\nMore\n', Buffer.from('# Ours\n'), cwd), false);
  assert.equal(writeFile(file, '# New\n', 'nothing', cwd), false);
  assert.equal(read(cwd, 'project-learnings.md'), '# Theirs\n');
  assert.deepEqual(filesIn(cwd), ['project-learnings.md']);
});

test('--code creates missing files, and prints a diff for existing ones without changing them', async (t) => {
  const cwd = directory(t, {});
  const run = () => netsplit(['decide', '--kind', 'inventory', '--write', '--code', 'shop'], { cwd });
  const first = await run();
  assert.deepEqual([first.status, first.stdout], [0, '']);
  const written = [...first.stderr.matchAll(/^(shop\/\S+): /gm)].map(([, file]) => file!);
  assert.ok(written.length > 0, first.stderr);
  assert.match(first.stderr, /Add to `deps` in mix\.exs:\n\{:\w+, ".*"\}/);
  // The generated code must pass `netsplit check`.
  assert.equal((await netsplit(['check', 'shop'], { cwd })).status, 0);
  const [file = ''] = written;
  write(cwd, { [file]: elapsedSource });
  const again = await run();
  assert.equal(again.status, 0);
  assert.doesNotMatch(again.stderr, /^Wrote /m);
  assert.match(again.stderr, /exist and were not changed[\s\S]*^-defmodule Elapsed do$/m);
  assert.equal(read(cwd, file), elapsedSource);
});

const hasTerminal = process.platform === 'linux' && spawnSync('script', ['--version']).status === 0;

/** Runs `netsplit ARGS` in a pseudo-terminal, and types one of `lines` at each prompt. `before` is called before each line is typed. */
async function inTerminal(
  args: readonly string[],
  cwd: string,
  lines: readonly string[],
  before: (line: string) => void = () => {},
  redirect = '> stdout',
) {
  const command = [process.execPath, bundle, ...args].map((word) => `'${word}'`).join(' ');
  const child = spawn('script', ['-qec', `${command} ${redirect}`, '/dev/null'], { cwd, env: { ...process.env, TERM: 'xterm' } });
  let typed = 0;
  let seen = '';
  child.stdout.on('data', (chunk: Buffer) => {
    seen += chunk.toString();
    // Count prompts by the escape sequence with which readline moves the cursor past the prompt.
    while (typed < lines.length && seen.split('\u001b[3G').length - 1 > typed) {
      const line = lines[typed++] ?? '';
      before(line);
      child.stdin.write(line);
    }
  });
  const { status } = await outcomeOf(child);
  return { status, seen: stripVTControlCharacters(seen) };
}

test('interactive decide shows a recommendation, asks up to five more questions, and writes only the report to stdout', {
  skip: !hasTerminal,
}, async (t) => {
  const cwd = directory(t, {});
  const { status, seen } = await inTerminal(['decide', '--format', 'json', '--write'], cwd, [
    'crat\r',
    'cart\r',
    ...Array<string>(6).fill('\r'),
  ]);
  assert.equal(status, 0, seen);
  assert.match(seen, /What is it\?[\s\S]*Shopping cart[\s\S]*Did you mean `cart`\?[\s\S]* of 10\. CP, linearizable\.\r?\n/);
  assert.match(seen, /project-learnings\.md: created with “Distributed design: Shopping cart”/);
  const { situation }: Decision = JSON.parse(read(cwd, 'stdout'));
  const { kind, ...further } = situation;
  assert.equal(kind, 'cart');
  const count = Object.keys(further).length;
  assert.ok(count >= 1 && count <= 5, seen);
  assert.deepEqual(Object.values(further), Array(count).fill('unknown'));
});

test('interactive decide filters use cases by keywords, and ends with a command that generates the code', {
  skip: !hasTerminal,
}, async (t) => {
  const cwd = directory(t, { 'mix.exs': mix });
  const { seen } = await inTerminal(
    ['decide'],
    cwd,
    ['nightly invoice\r', '6\r', 'harmless\r', ...Array<string>(5).fill('\r')],
    undefined,
    '',
  );
  assert.match(seen, /What is it\?(?:[^\n]*\n){1,20}These match[^\n]*\n +6 +Scheduled(?:[^\n]*\n){1,5}> 6/);
  const [, decision = '', command = ''] = /(Decision: .*)\s+No code was written.*`netsplit (.*)`\.\s*$/.exec(seen) ?? assert.fail(seen);
  assert.equal(command, 'decide --kind job --set twice=harmless --code . --apply');
  const { stdout, stderr } = await netsplit(command.split(' '), { cwd });
  assert.ok(stdout.startsWith(decision));
  assert.match(stderr, /Wrote [1-9]/);
});

test('interactive decide asks before it replaces a decision with other answers', { skip: !hasTerminal }, async (t) => {
  const cwd = directory(t, {});
  await netsplit(['decide', '--kind', 'ids', '--set', 'nodes=7', '--write'], { cwd });
  const saved = read(cwd, 'project-learnings.md');
  for (const reply of ['\r', 'y\r']) {
    const { status, seen } = await inTerminal(['decide', '--write', '--set', 'numbering=time', '--set', 'runs=none'], cwd, [
      'ids\r',
      reply,
    ]);
    assert.equal(status, 0, seen);
    assert.match(seen, /7 nodes → Not known[\s\S]*Replace it\?/);
    assert.equal(read(cwd, 'project-learnings.md') === saved, reply === '\r');
    assert.equal(read(cwd, 'stdout').startsWith('Decision: '), reply === '\r');
  }
});

test('Ctrl-C or Ctrl-D in interactive decide exits with 2 and writes nothing', { skip: !hasTerminal }, async (t) => {
  for (const stop of ['\u0003', '\u0004']) {
    const cwd = directory(t, {});
    const { status, seen } = await inTerminal(['decide', '--write'], cwd, ['1\r', stop]);
    assert.equal(status, 2);
    assert.match(seen, /input ended before the last question/);
    assert.deepEqual(filesIn(cwd), ['stdout']);
    assert.equal(read(cwd, 'stdout'), '');
  }
});

test('interactive decide preserves changes made to the knowledge base during the questions', { skip: !hasTerminal }, async (t) => {
  const cwd = directory(t, { 'project-learnings.md': '# Ours\n' });
  const theirs = '# Ours\n\nWritten while you were thinking.\n';
  const { status } = await inTerminal(['decide', '--write'], cwd, ['cart\r', ...Array<string>(6).fill('\r')], (line) => {
    if (line === '\r') write(cwd, { 'project-learnings.md': theirs });
  });
  assert.equal(status, 0);
  const text = read(cwd, 'project-learnings.md');
  assert.ok(text.startsWith(theirs));
  assert.equal(storedAnswers(text).length, 1);
});

test('interactive decide rejects an invalid --write path before the first question', { skip: !hasTerminal }, async (t) => {
  const cwd = directory(t, {});
  const { status, seen } = await inTerminal(['decide', '--write', 'a.txt'], cwd, []);
  assert.equal(status, 2);
  assert.match(seen, /ending in \.md/);
  assert.doesNotMatch(seen, /What is it/);
});

test('simulate lists its components, and shows how one behaves in a partition', async (t) => {
  const cwd = directory(t, {});
  const run = (...args: readonly string[]) => netsplit(['simulate', ...args], { cwd });
  const listed = (await run()).stdout.trimEnd().split('\n');
  assert.deepEqual(
    listed.map((line) => line.split(' ')[0]),
    Object.keys(simulationModels),
  );
  const cart = await run('delta-crdt', 'cart');
  assert.deepEqual([cart.status, cart.stderr], [0, '']);
  assert.match(cart.stdout, /Ann adds socks \(n5\): yes[\s\S]*\nSafe: Whatever Ann puts into her cart stays there\.\n/);
  assert.match(
    (await run('half-is-a-quorum')).stdout,
    /Unsafe: Bob and Carl both bought the last socks\.\nThe requests of Bob \(n4, 4\.5 s\)/,
  );
  const json = JSON.parse((await run('ra', 'inventory', '--nodes', '3', '--format', 'json')).stdout);
  assert.deepEqual([json.version, json.scenario.nodes, json.verdict.state, json.operations.length], [1, 3, 'kept', 4]);
});

test('simulate rejects an unknown component, an unsupported use case and an invalid node count', async (t) => {
  const cwd = directory(t, {});
  const failure = async (...args: readonly string[]) => {
    const { status, stdout, stderr } = await netsplit(['simulate', ...args], { cwd });
    assert.deepEqual([status, stdout], [2, ''], args.join(' '));
    return stderr;
  };
  assert.match(await failure('half-is-quorum'), /there is no `half-is-quorum` to simulate\. Did you mean `half-is-a-quorum`\?/);
  assert.match(await failure('yjs', 'inventory'), /`yjs` cannot be simulated with `inventory`\. Expected one of document\./);
  assert.match(await failure('ra', '--nodes', '10'), /from 2 to 9; got `10`/);
});

const leader = `defmodule Leader do
  def one, do: 1

  @doc "Whether a write was stored."
  def enough?(acks, cluster_size) do
    length(acks) >= div(cluster_size, 2)
  end
end
`;

test("learn --gotcha describes a rule, using the project's own finding if given a path", async (t) => {
  const cwd = directory(t, { 'lib/leader.ex': leader });
  const id = 'quorum-half-is-not-majority';
  const rule = await netsplit(['learn', '--gotcha', id], { cwd });
  assert.deepEqual([rule.status, rule.stderr], [0, '']);
  assert.match(rule.stdout, /^### A quorum check accepts exactly half of the members\n\n\*\*Problem\*\*: /);
  assert.doesNotMatch(rule.stdout, /lib\/leader\.ex|\^\^\^/);
  const found = await netsplit(['learn', 'lib', '--gotcha', id], { cwd });
  assert.match(found.stdout, /Found in `lib\/leader\.ex`, line 6\./);
  const code = (added: string) =>
    `\`\`\`elixir\ndef enough?(acks, cluster_size) do\n  length(acks) >= div(cluster_size, 2)${added}\nend\n\`\`\``;
  assert.ok(found.stdout.includes(`**Wrong**\n\n${code('')}\n\n**Right**\n\n${code(' + 1')}\n`), found.stdout);
  assert.equal(read(cwd, 'lib/leader.ex'), leader);
});

test('learn --investigation lists findings as evidence for a symptom', async (t) => {
  const cwd = directory(t, { 'lib/leader.ex': leader });
  const { status, stdout } = await netsplit(['learn', '--investigation', 'duplicate-leaders'], { cwd });
  assert.equal(status, 0);
  assert.match(stdout, /^## Bug investigation: /);
  assert.match(stdout, /### Evidence\n\n- `lib\/leader\.ex`, line 6: .*\(`quorum-half-is-not-majority`\)/);
  const empty = await netsplit(['learn', '--investigation', 'duplicate-leaders'], { cwd: directory(t, {}) });
  assert.equal(empty.status, 0);
  assert.match(empty.stdout, /### Evidence\n\n- _to be completed_/);
});

test('learn --write adds each entry to the knowledge base only once', async (t) => {
  const cwd = directory(t, { 'lib/leader.ex': leader });
  const run = (...args: readonly string[]) => netsplit(['learn', ...args, '--write'], { cwd });
  assert.deepEqual(await run('--gotcha', 'quorum-half-is-not-majority'), {
    status: 0,
    stdout: '',
    stderr: 'netsplit: project-learnings.md: created with “A quorum check accepts exactly half of the members”.\n',
  });
  await run('--gotcha', 'rpc-infinite-timeout');
  await run('--investigation', 'duplicate-leaders');
  const again = await run('--gotcha', 'rpc-infinite-timeout');
  assert.match(again.stderr, /unchanged, already contains/);
  const text = read(cwd, 'project-learnings.md');
  assert.equal(text.match(/^## Distributed Systems Gotchas$/gm)!.length, 1);
  assert.deepEqual(
    sectionsOf(text).map(({ id, intact }) => [id, intact]),
    [
      ['gotcha/quorum-half-is-not-majority', true],
      ['gotcha/rpc-infinite-timeout', true],
      ['investigation/duplicate-leaders', true],
    ],
  );
});

test('learn explains missing or invalid arguments, and lists the symptoms', async (t) => {
  const cwd = directory(t, { 'lib/a.ex': elapsedSource });
  const failure = async (...args: readonly string[]) => {
    const { status, stdout, stderr } = await netsplit(['learn', ...args], { cwd });
    assert.deepEqual([status, stdout], [2, ''], args.join(' '));
    return stderr;
  };
  for (const args of [['--investigation'], ['--investigation', '--write'], ['--investigation', 'duplicate-leader']]) {
    const stderr = await failure(...args);
    for (const { id, title } of symptoms) assert.match(stderr, new RegExp(`^ +${id} +${title}$`, 'm'));
  }
  assert.match(await failure('--investigation', 'duplicate-leader'), /Did you mean `duplicate-leaders`\?/);
  assert.match(await failure('--gotcha'), /`--gotcha` needs a value: `--gotcha RULE`/);
  assert.match(await failure('--gotcha', `${rules[0]!.id}x`), /there is no rule .* Did you mean/);
  assert.match(await failure('lib', '--gotcha', 'quorum-half-is-not-majority'), /has no findings in `lib`/);
  assert.match(await failure('nowhere', '--investigation', 'messages-vanish'), /`nowhere`/);
  assert.match(await failure(), /`--gotcha RULE` or `--investigation SYMPTOM`/);
  assert.match(await failure('--gotcha', 'clock-wall-elapsed', '--investigation', 'messages-vanish'), /use either/);
  assert.match(await failure('--gotcha', 'clock-wall-elapsed', '--write', 'lib/a.ex'), /ending in \.md/);
  assert.equal(read(cwd, 'lib/a.ex'), elapsedSource);
});

test('simulate exits with 0 if its stdout pipe is closed early', async (t) => {
  const child = start(['simulate', 'ra', '--format', 'json'], { cwd: directory(t, {}) });
  child.stdout!.once('data', () => child.stdout!.destroy());
  assert.equal((await outcomeOf(child)).status, 0);
});
