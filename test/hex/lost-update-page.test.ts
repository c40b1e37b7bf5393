/** Runs the examples on the page of `repo-read-modify-write` with two callers, on the real Ecto and PostgreSQL. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import path from 'node:path';
import test from 'node:test';
import { promisify } from 'node:util';
import { labEnv, writeProject } from '../support/lab';
import { lostUpdateMistake, lostUpdateRemedies } from '../support/lost-update-page';
import { startPostgres } from '../support/postgres';
import { hexEnv, prepareLibraries } from './project';

test('the mistake loses an update, and each remedy keeps its promise', async (t) => {
  const libraries = process.env.NETSPLIT_HEX_LIBS ?? path.join(prepareLibraries(), '_build/test/lib');
  const page = `defmodule Shop.Mistake do\n${lostUpdateMistake}\nend\ndefmodule Shop.Wallets do\n${lostUpdateRemedies}\nend\n`;
  const postgres = await startPostgres();
  t.after(() => postgres.stop());
  const { stdout } = await promisify(execFile)('elixir', [path.resolve('test/hex/lost-update-page.exs')], {
    cwd: writeProject({ 'page.exs': page }),
    env: { ...labEnv, ...hexEnv, ...postgres.env, ERL_LIBS: libraries },
  }).catch((error) => assert.fail(`${error.stdout}${error.stderr}`));
  assert.match(stdout, /\b7 (?:tests, 0 failures|passed)/);
});
