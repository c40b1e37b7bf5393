/** The agent as a Mix project: warnings, Dialyzer and its ExUnit suite. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import test from 'node:test';
import { labEnv, temporaryDirectory } from '../support/lab';
import { quickCompiling } from '../support/quick-compiling';
import { recentPath, skipRecent } from '../support/recent-elixir';

function assertSucceeds(program: string, args: readonly string[], env = {}): string {
  const { status, stdout, stderr } = spawnSync(program, args, {
    cwd: 'lab/agent',
    env: { ...labEnv, ...quickCompiling, ...env },
    encoding: 'utf8',
  });
  assert.equal(status, 0, stdout + stderr);
  return stdout;
}

const [build, recentBuild] = [temporaryDirectory(), temporaryDirectory()];

test('the agent compiles without warnings', () => {
  assertSucceeds('mix', ['compile', '--warnings-as-errors'], { MIX_BUILD_PATH: build });
});

const functionsUnknownToFence = (compiled: string, env = {}) =>
  assertSucceeds('elixir', ['-pa', path.join(compiled, 'lib/netsplit/ebin'), path.resolve('test/lab/ungated.exs')], env);

test('the fence accounts for every OTP socket and file function', () => assert.equal(functionsUnknownToFence(build), '[]\n'));

const assertCertificatesLoad = (compiled: string, env = {}) =>
  assertSucceeds(
    'elixir',
    ['-pa', path.join(compiled, 'lib/netsplit/ebin'), path.resolve('test/lab/fence/macos.exs'), temporaryDirectory()],
    env,
  );

test("a simulated macOS has the system's certificates behind the fence, and may run no program", () => {
  assertCertificatesLoad(build);
});

test('Dialyzer finds nothing', () => {
  assertSucceeds('elixir', [path.resolve('test/lab/dialyze.exs'), path.join(build, 'lib/netsplit/ebin'), path.resolve('out/test/plt')]);
});

test('the agent compiles without warnings on a recent Elixir', { skip: skipRecent }, () => {
  const env = { PATH: recentPath, MIX_BUILD_PATH: recentBuild };
  assert.match(
    assertSucceeds('mix', ['do', 'compile', '--warnings-as-errors', '+', 'run', '-e', 'IO.puts(System.version())'], env),
    /^1\.19\./m,
  );
  assert.equal(functionsUnknownToFence(env.MIX_BUILD_PATH, env), '[]\n');
  assertCertificatesLoad(env.MIX_BUILD_PATH, env);
});

const assertSuitePasses = (env: object) => assert.match(assertSucceeds('mix', ['test'], env), /\b[1-9]\d* tests?, 0 failures/);

test("the agent's ExUnit suite passes", () => assertSuitePasses({ MIX_BUILD_PATH: build }));

test("the agent's ExUnit suite passes on a recent Elixir", { skip: skipRecent }, () =>
  assertSuitePasses({ PATH: recentPath, MIX_BUILD_PATH: recentBuild }),
);
