/** Tests on untrusted or malformed projects: Netsplit must not hang, run their code, or touch files outside them. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { marked } from 'marked';
import { asProcess, bundle, cleanSource, directory, elapsedSource, fixedElapsedSource, mix, netsplit, read, write } from './netsplit';

const isWindows = process.platform === 'win32';

test('symlinks to devices and named pipes are not read', { skip: isWindows }, async (t) => {
  const names = [
    'mix.exs',
    'mix.lock',
    '.gitignore',
    'Dockerfile',
    'config/config.exs',
    'rel/vm.args.eex',
    'lib/b.ex',
    'known.json',
    'a.yaml',
  ];
  for (const endless of ['/dev/zero', 'pipe']) {
    const cwd = directory(t, { 'lib/a.ex': elapsedSource, 'config/.keep': '', 'rel/.keep': '' });
    execFileSync('mkfifo', [path.join(cwd, 'pipe')]);
    for (const name of names) symlinkSync(endless === 'pipe' ? path.join(cwd, endless) : endless, path.join(cwd, name));
    const linted = await asProcess(['check'], { cwd });
    assert.match(linted.stdout, /^lib\/a\.ex:5:5: /);
    assert.match((await asProcess(['check', 'lib/b.ex'], { cwd })).stderr, /lib\/b\.ex: cannot be read: not a regular file/);
    assert.match(
      (await asProcess(['check', '--baseline', 'known.json'], { cwd })).stderr,
      /`known\.json` cannot be read: not a regular file/,
    );
    assert.match((await asProcess(['decide', '--answers', 'a.yaml'], { cwd })).stderr, /`a\.yaml` cannot be read: not a regular file/);
    symlinkSync(path.join(cwd, 'pipe'), path.join(cwd, 'lib/.netsplit.json'));
    const configured = await asProcess(['check'], { cwd });
    assert.equal(configured.status, 2);
    assert.match(configured.stderr, /the configuration `lib\/\.netsplit\.json` cannot be read: not a regular file/);
  }
});

test('nothing is written through a link that leads out of the project', { skip: isWindows }, async (t) => {
  const outside = directory(t, { 'precious.md': 'mine' });
  const cwd = directory(t, { 'a.ex': elapsedSource, 'docs/.keep': '', 'known.json': '' });
  symlinkSync(path.join(outside, 'precious.md'), path.join(cwd, 'link.md'));
  symlinkSync(outside, path.join(cwd, 'linked'));
  symlinkSync('../known.json', path.join(cwd, 'docs/inside.json'));
  const refused: readonly (readonly string[])[] = [
    ['check', '--output-file', 'json:link.md'],
    ['check', '--output-file', 'json:linked/new.json'],
    ['check', '--write-baseline', 'link.md'],
    ['learn', '--gotcha', 'clock-wall-elapsed', '--write', 'link.md'],
    ['decide', '--kind', 'cart', '--code', 'linked/code'],
  ];
  for (const args of refused) {
    const { status, stderr } = await netsplit(args, { cwd });
    assert.equal(status, 2, args.join(' '));
    assert.match(stderr, /: a symbolic link points outside the project\./);
  }
  assert.deepEqual(readdirSync(outside).sort(), ['.git', 'precious.md']);
  assert.equal(read(outside, 'precious.md'), 'mine');
  assert.equal((await netsplit(['check', '--write-baseline', 'docs/inside.json'], { cwd })).status, 0);
  assert.match(read(cwd, 'known.json'), /^\{\n {2}"version": 1,/);
});

test('a failed write leaves the existing report or baseline intact', { skip: isWindows }, (t) => {
  const cwd = directory(t, { 'a.ex': elapsedSource, 'old.json': '\n' });
  for (const args of ['--write-baseline old.json', '--output-file sarif:old.json']) {
    // A file size limit of 0 simulates a full disk.
    const command = `ulimit -f 0; exec "${process.execPath}" "${bundle}" check ${args}`;
    const { status, stderr } = spawnSync('sh', ['-c', command], { cwd, encoding: 'utf8' });
    assert.equal(status, 2, stderr);
    assert.match(stderr, /cannot be written to `old\.json`/);
    assert.equal(read(cwd, 'old.json'), '\n');
    assert.deepEqual(readdirSync(cwd).sort(), ['.git', 'a.ex', 'old.json']);
  }
});

test('--fix deletes temporary files of dead runs, and keeps those of running ones', async (t) => {
  const { pid: ended } = spawnSync(process.execPath, ['--version']);
  const cwd = directory(t, { 'a.ex': elapsedSource });
  write(cwd, { [`.netsplit-${ended}.tmp`]: 'half', [`.netsplit-${process.pid}.tmp`]: 'half' });
  assert.equal((await asProcess(['check', '--fix', '--unsafe-fixes'], { cwd })).status, 0);
  assert.equal(read(cwd, 'a.ex'), fixedElapsedSource);
  assert.deepEqual(readdirSync(cwd).sort(), ['.git', `.netsplit-${process.pid}.tmp`, 'a.ex']);
});

test('manifests with very long lines are linted, and oversized YAML is reported as skipped', async (t) => {
  const cwd = directory(t, {
    'mix.exs': mix,
    Dockerfile: `FROM elixir:1.15\nRUN echo ${'a'.repeat(300_000)}\nENV RELEASE_COOKIE=monster\n`,
    'k8s/all.yaml': `replicas: 3\n${'a: b\n'.repeat(110_000)}`,
    'k8s/api.yaml': 'a: b\n'.repeat(110_000),
  });
  const { stdout, stderr } = await asProcess(['check'], { cwd });
  assert.match(stdout, /^Dockerfile:3:\d+: \w+\[cluster-secrets\]/);
  assert.match(stderr, /^netsplit: k8s\/all\.yaml: not linted: YAML of 550012 characters takes too long to read$/m);
  assert.doesNotMatch(stderr, /api\.yaml/);
});

test('inputs that could cause catastrophic regex backtracking are linted normally', async (t) => {
  const long = `${'a'.repeat(200)}.ex`;
  const deep = 'a/'.repeat(40);
  const cwd = directory(t, {
    'mix.exs': mix,
    '.netsplit.json': JSON.stringify({ exclude: ['lib/*a*a*a*a*a*a*b', `${'**/a/'.repeat(3)}b`, 'lib/{generated,old}/*.ex'] }),
    '.gitignore': `${'**/a/'.repeat(12)}b\n*a*a*a*a*a*a*b\n`,
    [`lib/${long}`]: elapsedSource,
    [`lib/${deep}c.ex`]: cleanSource,
    'lib/old/a.ex': elapsedSource,
    'lib/spaces.ex': `defmodule${' '.repeat(100_000)}\n`,
    'lib/name.ex': `defmodule Names do\n  def ${'add_'.repeat(50_000)}!(node), do: Node.connect(node)\nend\n`,
    Dockerfile: `FROM elixir:1.15\nENV ${'A'.repeat(190_000)}\nENV X ${'${A-'.repeat(40_000)}\n`.slice(0, 199_999),
    'k8s/a.yaml': `replicas: 3 # netsplit:\na: [${','.repeat(200_000)}]\n`,
    'k8s/b.yaml': `replicas: 3\na: ${'{{'.repeat(20_000)}\n`,
    'rel/env.sh.eex': `# netsplit:\nexport RELEASE_NODE="${'\\"'.repeat(90_000)}\n`,
  });
  const { status, stdout, stderr } = await asProcess(['check'], { cwd });
  assert.equal(status, 1, stderr);
  assert.match(stdout, new RegExp(`^lib/${long}:5:5: warning\\[clock-wall-elapsed\\][^\\n]*\\n$`));
});

/** A name with an HTML image, a Markdown link, and the escape sequence that sets a terminal's title. */
const injectionName = 'a`<img/src=x>[b](c)\u001b]0;d\u0007';
const withName = (text: string) => text.replace('    work.()\n', `$&    # netsplit:disable-for-next-line ${injectionName} -- why\n`);

test('names from the code are escaped in pretty, concise, GitHub and Markdown output', async (t) => {
  const cwd = directory(t, { 'a.ex': withName(elapsedSource), '::error::b.ex': elapsedSource });
  for (const format of ['pretty', 'concise', 'github', 'markdown']) {
    const { stdout } = await netsplit(['check', '--format', format], { cwd });
    assert.match(stdout, /img\/src=x/, format);
    assert.ok(!stdout.includes('\u001b') && !stdout.includes('\u0007'), format);
    if (format === 'markdown') assert.doesNotMatch(await marked(stdout), /<(?:img|a)\b/);
    else if (format !== 'github') assert.doesNotMatch(stdout, /^\s*::/m);
  }
});

const hasTerminal = process.platform === 'linux' && spawnSync('script', ['--version']).status === 0;

test('--diff escapes control characters in a terminal, and omits such files from a piped patch', { skip: !hasTerminal }, async (t) => {
  const cwd = directory(t, { 'a.ex': withName(elapsedSource) });
  const { stdout } = spawnSync('script', ['-qec', `'${process.execPath}' '${bundle}' check --diff --unsafe-fixes`, '/dev/null'], {
    cwd,
    encoding: 'utf8',
  });
  assert.match(stdout, /img\/src=x/);
  assert.ok(!stdout.includes('\u001b]0;') && !stdout.includes('\u0007'));
  write(cwd, { 'b.ex': elapsedSource.replaceAll('\n', '\r\n') });
  const piped = await asProcess(['check', '--diff', '--unsafe-fixes'], { cwd });
  assert.match(piped.stderr, /a\.ex: omitted from the patch/);
  execFileSync('git', ['apply', '-'], { cwd, input: piped.stdout });
  assert.deepEqual([read(cwd, 'a.ex'), read(cwd, 'b.ex')], [withName(elapsedSource), fixedElapsedSource.replaceAll('\n', '\r\n')]);
});
