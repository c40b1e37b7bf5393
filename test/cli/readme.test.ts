import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { directory, netsplit } from './netsplit';

test("the README's first example gets the finding and the fix that it shows", async (t) => {
  const readme = readFileSync('README.md', 'utf8').replaceAll('\r\n', '\n');
  const [, code, message, diff] = /```elixir\n([^`]+)```\n\n> (.+)\n\n```diff\n([^`]+)```/.exec(readme) ?? [];
  assert.ok(code && message && diff);
  const cwd = directory(t, { 'lib/quorum.ex': `defmodule Quorum do\n${code}end\n` });
  assert.ok((await netsplit(['check'], { cwd })).stdout.includes(message));
  assert.ok((await netsplit(['check', '--diff', '--unsafe-fixes'], { cwd })).stdout.includes(diff));
});
