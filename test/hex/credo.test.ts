/**
 * Runs Credo on the agent. credo-exempt.txt lists the files that existed at commit 7e8d51a, which a shallow clone could not ask git for.
 * Add no file to it.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { labEnv, writeProject } from '../support/lab';
import { hexEnv, prepareCredo } from './project';

test("Credo's strict checks find nothing in the agent's newer files, and do find a planted fault", () => {
  const cwd = writeProject({ 'lib/planted.ex': 'defmodule Planted do\nend\n' });
  for (const folder of ['lib', 'test']) cpSync(path.join('lab/agent', folder), path.join(cwd, folder), { recursive: true });
  for (const file of readFileSync('test/hex/credo-exempt.txt', 'utf8').trim().split('\n')) {
    assert.ok(existsSync(path.join(cwd, file)), `lab/agent/${file} does not exist. Update test/hex/credo-exempt.txt.`);
    rmSync(path.join(cwd, file));
  }
  const env = { ...labEnv, ...hexEnv, ERL_LIBS: prepareCredo() };
  const script = 'Mix.start(); Credo.CLI.main(~w(--strict --format flycheck))';
  const { stdout, stderr } = spawnSync('elixir', ['-e', script], { cwd, env, encoding: 'utf8' });
  assert.equal(stdout + stderr, 'lib/planted.ex:1:11: R: Modules should have a @moduledoc tag.\n');
});
