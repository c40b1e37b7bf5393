/** Tests that the language server and the CLI report the same findings for unusual folder layouts. */
import assert from 'node:assert/strict';
import { symlinkSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import type { WorkspaceDiagnosticReport } from 'vscode-languageserver/node';
import { asProcess, directory, elapsedSource, mix, otpDependentSource } from '../cli/netsplit';
import { startEditor, uriOf } from './editor';
import { stdio } from './transports';

const secret = 'FROM elixir:1.17\nENV RELEASE_COOKIE=monster\n';
const level = (severity: string) => JSON.stringify({ rules: { 'clock-wall-elapsed': severity } });

async function inEditor(t: TestContext, cwd: string): Promise<readonly string[]> {
  const editor = await startEditor(t, stdio, { folders: [uriOf(cwd)], settings: { workspaceDiagnostics: 'all' } });
  const report: WorkspaceDiagnosticReport = await editor.connection.sendRequest('workspace/diagnostic', { previousResultIds: [] });
  const severities = ['', 'error', 'warning', 'info', 'hint'];
  return report.items
    .flatMap(({ uri, ...one }) =>
      one.kind === 'full'
        ? one.items.map(({ range, severity = 0, code }) => {
            const shown = path.relative(cwd, fileURLToPath(uri)).split(path.sep).join('/');
            return `${shown}:${range.start.line + 1} ${severities[severity]} ${code}`;
          })
        : [],
    )
    .sort();
}

async function inTerminal(cwd: string): Promise<readonly string[]> {
  const { stdout, stderr } = await asProcess(['check', '--format', 'jsonl'], { cwd });
  const lines = stdout.split('\n').filter(Boolean);
  assert.ok(lines.length > 0, stderr);
  return lines
    .map((line) => JSON.parse(line))
    .map(({ path: file, range, severity, rule }) => `${file}:${range.start.line} ${severity} ${rule}`)
    .sort();
}

test('the server and the CLI agree on nested projects, ignored and symlinked folders, and nested configurations', async (t) => {
  const cwd = directory(t, {
    '.gitignore': 'generated/\nLOCAL.ex\n/app/inner\n',
    '.netsplit.json': level('hint'),
    'lone.ex': elapsedSource,
    Dockerfile: secret,
    'app/mix.exs': mix,
    'app/.tool-versions': 'erlang 27.1\n',
    'app/lib/late.ex': otpDependentSource,
    'app/lib/local.ex': elapsedSource,
    'app/lib/generated/a.ex': elapsedSource,
    'app/tools/two/mix.exs': mix,
    'app/tools/two/Dockerfile': secret,
    'app/tools/two/lib/late.ex': otpDependentSource,
    'app/deps/d/lib/d.ex': elapsedSource,
    'umbrella/mix.exs': 'defmodule U do\n  use Mix.Project\n  def project, do: [apps_path: "apps", version: "1.0.0"]\nend\n',
    'umbrella/.tool-versions': 'erlang 27.1\n',
    'umbrella/apps/one/mix.exs': mix,
    'umbrella/apps/one/.netsplit.json': level('error'),
    'umbrella/apps/one/lib/late.ex': otpDependentSource,
    'umbrella/other/mix.exs': mix,
    'umbrella/other/lib/late.ex': otpDependentSource,
    'shared/s.ex': elapsedSource,
  });
  symlinkSync('../../shared', path.join(cwd, 'app/lib/shared'));
  const found = await inTerminal(cwd);
  assert.deepEqual(await inEditor(t, cwd), found);
  assert.deepEqual(
    new Set(found.map((line) => line.split(':')[0])),
    new Set([
      'app/lib/late.ex',
      'app/lib/local.ex',
      'app/tools/two/Dockerfile',
      'app/tools/two/lib/late.ex',
      'lone.ex',
      'shared/s.ex',
      'umbrella/apps/one/lib/late.ex',
      'umbrella/other/lib/late.ex',
    ]),
  );
});

test('a git-ignored folder is linted when it is opened directly', async (t) => {
  const cwd = directory(t, { '.gitignore': 'scratch/\n', 'scratch/mix.exs': mix, 'scratch/lib/a.ex': elapsedSource });
  const opened = path.join(cwd, 'scratch');
  const found = await inTerminal(opened);
  assert.deepEqual(found, ['lib/a.ex:5 warning clock-wall-elapsed']);
  assert.deepEqual(await inEditor(t, opened), found);
});
