/** The lab runs the code that is on disk, also after an edit that keeps a file's size and mtime. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { utimesSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { labEnv, mixExs, writeProject } from '../support/lab';
import { startRace } from '../support/lab-cli';

test("neither the user's build nor the lab's hides such an edit", async () => {
  const root = writeProject({ 'mix.exs': mixExs('shop'), 'lib/shop.ex': '' });
  function edit(word: string): void {
    const file = path.join(root, 'lib/shop.ex');
    writeFileSync(file, `defmodule Shop do\n  def run, do: raise("version ${word}")\nend\n`);
    utimesSync(file, new Date('2020-01-01'), new Date('2020-01-01'));
  }
  edit('one');
  execFileSync('mix', ['compile'], { cwd: root, env: { ...labEnv, MIX_ENV: 'test' } });
  // The BEAM reads a file's times in whole seconds.
  await delay(1100);
  for (const word of ['two', 'six']) {
    edit(word);
    const { stdout, stderr } = await startRace(root, ['--call', 'Shop.run()', '--nodes', '1']).ended;
    assert.match(stdout + stderr, new RegExp(`\\(RuntimeError\\) version ${word}`));
  }
});
