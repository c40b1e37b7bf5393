/** Tests that reports end with the verdict and the next step, since a terminal shows only their last lines. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { dispatch } from '../../cli/src/commands/dispatch';
import { call } from './in-process';
import { directory, mix } from './netsplit';

const quorum = (name: string) =>
  `defmodule ${name} do\n  def enough?(acks, cluster_size) do\n    length(acks) >= div(cluster_size, 2)\n  end\nend\n`;
const sources = Object.fromEntries(['A', 'B', 'C', 'D'].map((name) => [`shop/lib/${name}.ex`, quorum(name)]));
const project = { ...sources, 'shop/mix.exs': mix.replace('deps: []', 'deps: [{:libcluster, "~> 3.3"}]') };

const stdoutOf = async (command: string, cwd: string, isTTY = true) =>
  (await call(dispatch, command.split(' '), { cwd, isTTY, env: { NO_COLOR: '1', NETSPLIT_UNDER_MIX: '1' } })).stdout;

test('a long check report ends with where to start, and suggests review only in a project', async (t) => {
  const cwd = directory(t, project);
  assert.match(await stdoutOf('check --no-cache', cwd), / at shop\/lib\/A\.ex:3: Quorum.*\nStart with `mix netsplit review shop`.*\n$/);
  assert.match(await stdoutOf('check --no-cache', directory(t, sources)), /\nStart at shop\/lib\/A\.ex:3: Quorum.*\n$/);
  assert.doesNotMatch(await stdoutOf('check --no-cache shop/lib/A.ex', cwd), /^Start/m);
  assert.doesNotMatch(await stdoutOf('check --no-cache --format pretty', cwd, false), /^Start/m);
});

test('a review ends with its verdict and next steps in a terminal, and begins with it in a pipe', async (t) => {
  const cwd = directory(t, project);
  assert.match(
    await stdoutOf('review shop', cwd),
    /`mix netsplit review --evidence`\.\n\n## Verdict\n\nSplit brain.*\n\n## Do first\n\n1\. Quorum[^#]*## Before a second node[^#]*## Files to read first[^#]*$/,
  );
  assert.match(
    await stdoutOf('review shop', cwd, false),
    /^# .*\n\n\*\*Split brain[\s\S]*`netsplit review --evidence`\.\n\n## Files to read first[^#]*$/,
  );
});

test('doctor ends with the top cause and its advice, or notes that several causes are tied', async (t) => {
  const cwd = directory(t, {
    'a.log': '** System NOT running to use fully qualified hostnames **\n** Hostname 10.0.1.5 is illegal **',
    'b.log': '** Node a@b not responding **',
  });
  assert.match(await stdoutOf('doctor a.log', cwd), /\. Top cause: A node with a short name dials long names\. Export .*\n$/);
  assert.match(await stdoutOf('doctor b.log', cwd), /\. Several causes fit; confirm this one first: .*\n$/);
});
