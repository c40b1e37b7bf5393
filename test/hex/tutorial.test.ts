import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import test from 'node:test';
import { labEnv, temporaryDirectory } from '../support/lab';
import { assertSucceeds } from '../support/mix-package';
import { followTutorial } from '../support/tutorial';
import { copyLibraries } from './project';
import { env, libraries } from './run';

test('every tutorial command prints the documented output, on Phoenix and PostgreSQL', async () => {
  const base = { ...labEnv, ...env, TERM: 'xterm', SHELL: '/bin/bash' };
  // Use a copy of the Mix archives, which include Hex, so that the tutorial does not install Netsplit into the user's.
  const MIX_ARCHIVES = temporaryDirectory();
  cpSync(assertSucceeds(`elixir -e 'Mix.start(); IO.write(Mix.path_for(:archives))'`, libraries, base), MIX_ARCHIVES, { recursive: true });
  let project = '';
  const ran = await followTutorial({ ...base, MIX_ARCHIVES }, (command, cwd) => {
    if (command !== 'mix deps.get') return false;
    copyLibraries(libraries, cwd);
    assertSucceeds('mix deps.unlock --unused', cwd, base);
    project = cwd;
    return true;
  });
  assert.equal(ran.length, 11);
  // Run the saved files as the CI workflow does. By now `mix format` has rewritten them.
  assert.match(
    assertSucceeds('mix test && mix netsplit race && mix netsplit drill', project, { ...base, MIX_ARCHIVES }),
    /The saved race passed[\s\S]*The drill passed/,
  );
});
