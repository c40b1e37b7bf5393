/**
 * Tests that `mix netsplit` from an archive behaves like the CLI. The archive is built with the newest Elixir, the harder case for the
 * oldest to load.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Duplex } from 'node:stream';
import test, { before, describe } from 'node:test';
import { gzipSync } from 'node:zlib';
import { readBuildVersion } from '../../cli/src/process/build-version';
import { oldestTargetOtp, writeMixArchive } from '../../scripts/bundling/mix';
import { mixExs, temporaryDirectory, writeProject } from '../support/lab';
import { assertSucceeds, inTerminal, packageIn, shell, spawnInteractive, toolchains } from '../support/mix-package';

const [oldest, recent] = toolchains;
const folder = packageIn(temporaryDirectory());
const archive = `${folder}.ez`;
assert.equal(writeMixArchive(folder, archive, (recent.skip ? oldest : recent).env), undefined);

const faulty = readFileSync('examples/inventory/lib/inventory/quorum.ex', 'utf8');
const aliases = `aliases: [
  precommit: ["netsplit --version", "netsplit check apps/é.ex", fn _ -> IO.puts("continued") end, "netsplit check", fn _ -> IO.puts("too far") end],
  design: ["netsplit decide --format json", fn _ -> IO.puts("got " <> IO.gets("next? ")) end]
]`;
const root = writeProject({
  'mix.exs': mixExs('umbrella', { project: `apps_path: "apps", deps: [{:absent, path: "absent"}], ${aliases}` }),
  'apps/é.ex': ':ok',
  'apps/shop/mix.exs': mixExs('shop'),
  'apps/shop/lib/broken.ex': 'raise "compiled"',
  'apps/shop/lib/a "b" $c é日本.ex': faulty,
});
// The gzip data contains every byte value, and its checksum detects any corruption of stdin.
writeFileSync(path.join(root, 'log.gz'), gzipSync(randomBytes(600_000).toString('hex').replace(/.{60}/g, '$&\n')));

for (const { name, skip, env } of toolchains)
  describe(name, { skip }, () => {
    before(() => assertSucceeds(`mix archive.install --force '${archive}'`, temporaryDirectory(), env));
    const direct = (command: string) => command.replace('mix netsplit', 'node "$MIX_HOME"/archives/*/*/priv/dist/cli.js');

    for (const [what, status, command] of [
      ['JSON of an umbrella that does not compile', 1, 'mix netsplit check --format jsonl'],
      ['arguments in a child, under LANG=C', 1, 'cd apps/shop; LC_ALL=C mix netsplit check --format jsonl lib/a* 2>/dev/null'],
      ['a mistake', 2, `mix netsplit "it's é日本" ''`],
      ['help', 0, 'mix netsplit --help'],
      ['binary input', 0, 'cat log.gz | mix netsplit doctor -'],
      ['input that is refused halfway', 2, 'mix netsplit doctor - < <(tail -c +9 log.gz)'],
      ['a closed pipe', 0, 'mix netsplit rules --format json | true'],
    ] as const)
      test(what, () => {
        const result = shell(command, root, env);
        assert.deepEqual(result, shell(direct(command), root, env));
        assert.equal(result.status, status, result.stderr);
        assert.ok(!existsSync(path.join(root, '_build')));
      });

    test('a Mix alias can run netsplit several times, and stops when there are findings', () => {
      const { status, stdout, stderr } = shell('LC_ALL=C mix precommit', root, env);
      assert.match(stderr, /No findings/);
      assert.equal(stdout.split('\n')[0], readBuildVersion('dist'));
      assert.match(stdout, /^\S+\ncontinued.*quorum-half-is-not-majority/s);
      assert.doesNotMatch(stdout, /too far/);
      assert.equal(status, 1);
    });

    test('the language server answers while its input stays open', async () => {
      const server = spawnInteractive('mix', ['netsplit', 'lsp', '--stdio'], root, env);
      const send = (message: object) => {
        const json = JSON.stringify({ jsonrpc: '2.0', ...message });
        server.type(`Content-Length: ${Buffer.byteLength(json)}\r\n\r\n${json}`);
      };
      send({ id: 'é', method: 'initialize', params: { capabilities: {} } });
      await server.until(/^Content-Length.*"id":"é"/s);
      send({ id: '日本', method: 'shutdown' });
      await server.until(/"id":"日本"/);
      send({ method: 'exit' });
      assert.equal((await server.ended).status, 0);
    });

    test('the wizard prompts in colour, and leaves stdin usable for the next Mix task', async () => {
      const terminal = inTerminal('mix design', root, env);
      await terminal.until(/\[1mWhat is it/);
      for (let line = 'cart\r'; (await terminal.until(/\[3G|next\? /)) === '[3G'; line = '\r') terminal.type(line);
      terminal.type('é\r');
      const { status, seen } = await terminal.ended;
      assert.match(seen, /"kind": "cart".*got é/s);
      assert.equal(status, 0);
    });

    test('Ctrl-C exits with 130 and restores the terminal settings', async () => {
      const terminal = inTerminal('stty -g; mix netsplit doctor -; echo "status $?"; stty -g', root, env);
      const settings = await terminal.until(/^\S+\r\n/);
      await terminal.until(/Ctrl-D/);
      terminal.type('\x03');
      assert.equal(await terminal.until(/BREAK|status \d+/), 'status 130');
      assert.ok((await terminal.ended).seen.endsWith(settings));
    });
  });

test('mix netsplit explains what to install if Node is missing or too old', () => {
  const bin = writeProject({ 'old/node': '#!/bin/sh\necho v24.21.0' });
  chmodSync(path.join(bin, 'old/node'), 0o755);
  assertSucceeds('ln -s $(type -P mix elixir erl dirname basename readlink sed) .', bin, oldest.env);
  for (const [PATH, reason] of [
    [bin, 'there is no `node` on the PATH'],
    [`${bin}:${bin}/old`, `${bin}/old/node is 24.21.0`],
  ]) {
    const stderr = `netsplit: install Node.js 26 or later (https://nodejs.org): ${reason}.\n`;
    assert.deepEqual(shell(`PATH=${PATH} mix netsplit check`, root, oldest.env), { status: 2, stdout: '', stderr });
  }
});

test('`mix help netsplit` describes the task', () =>
  assert.match(assertSucceeds('mix help netsplit', temporaryDirectory(), oldest.env), /mix netsplit --help/));

test('an OTP target that the compiler no longer supports falls back to its oldest supported one', () =>
  assert.ok(oldestTargetOtp(oldest.env, 18) >= 22));

test('without Elixir, no archive is built and a stale one is deleted', () => {
  const stale = path.join(writeProject({ 'stale.ez': '' }), 'stale.ez');
  assert.match(writeMixArchive(folder, stale, { PATH: temporaryDirectory() }) ?? '', /needs Elixir/);
  assert.ok(!existsSync(stale));
});

test('the Mix package compiles without warnings', () => {
  const env = { ...oldest.env, MIX_HOME: temporaryDirectory(), MIX_BUILD_PATH: temporaryDirectory() };
  assertSucceeds('mix compile --warnings-as-errors', 'mix', env);
});

test('run.sh drains unread input, even after Node made the pipe non-blocking', async () => {
  const command = [process.execPath, '-e', 'new net.Socket({ fd: 3, readable: true, writable: false }).unref()'];
  const child = spawn('/bin/sh', ['mix/priv/run.sh', ...command], { stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe'] });
  const [exited, input, packets] = [once(child, 'exit'), child.stdio[3] as Duplex, child.stdio[4] as Duplex];
  await once(packets, 'data');
  input.end(Buffer.alloc(4_000_000));
  assert.deepEqual(await exited, [0, null]);
});
