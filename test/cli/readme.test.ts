import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { directory, netsplit } from './netsplit';

test("the README's first example gets the fix that it shows", async (t) => {
  const readme = readFileSync('README.md', 'utf8').replaceAll('\r\n', '\n');
  const [, diff = ''] = /```diff\n([^`]+)```/.exec(readme) ?? assert.fail();
  const before = diff.replace(/^\+.*\n|^[- ]/gm, '');
  const cwd = directory(t, { 'lib/quorum.ex': `defmodule Quorum do\ndef reached?(acks, cluster_size) do\n${before}end\nend\n` });
  assert.match((await netsplit(['check'], { cwd })).stdout, /Quorum too small/);
  assert.ok((await netsplit(['check', '--diff', '--unsafe-fixes'], { cwd })).stdout.includes(diff));
});
