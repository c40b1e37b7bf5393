import assert from 'node:assert/strict';
import test from 'node:test';
import { assertSucceeds, toolchains } from '../support/mix-package';
import { followTutorial } from '../support/tutorial';

const [, { env, skip }] = toolchains;

// test/hex/tutorial.test.ts runs the others too.
test('the steps of the tutorial that need no library from Hex print what it shows', { skip }, async () => {
  const ran = await followTutorial(env, (command, cwd) => {
    // The later steps need the bug fixed.
    if (command.endsWith(' --fix')) assertSucceeds('mix netsplit check --apply-suggestion lib/gifts/cards.ex:14', cwd, env);
    return /^mix (?!netsplit (?:check|decide))/.test(command);
  });
  assert.equal(ran.length, 4);
});
