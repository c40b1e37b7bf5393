/** Tests that the examples and commands in the skill for coding assistants reproduce the bugs of examples/polls and examples/election. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { cpSync } from 'node:fs';
import test from 'node:test';
import { skillMarkdown } from '../../design/assistant/method';
import { bundle, outcomeOf } from '../cli/netsplit';
import { labEnv, writeProject } from '../support/lab';

const examples = [...skillMarkdown().matchAll(/^```elixir\n([^`]+)/gm)].map(([, text = '']) => text);

for (const [command, project, failure] of [
  ['race', 'polls', /one of two updates is lost/],
  ['drill', 'election', /Two leaders/],
] as const) {
  test(`the skill's example ${command} file finds the bug in examples/${project}`, async () => {
    const [, line = assert.fail(), file = ''] = new RegExp(`^netsplit (${command} .* (\\S+))$`, 'm').exec(skillMarkdown()) ?? [];
    const cwd = writeProject({ [file]: examples.find((text) => text.includes(`\n${command} "`)) ?? assert.fail() });
    cpSync(`examples/${project}`, cwd, { recursive: true });
    const { status, stdout, stderr } = await outcomeOf(spawn(process.execPath, [bundle, ...line.split(' ')], { cwd, env: labEnv }));
    assert.equal(status, 1, stdout + stderr);
    assert.match(stdout, failure);
  });
}

test("the skill's example steps find a leader in examples/election, and fail only after the cut", async () => {
  const cwd = writeProject({ 'steps.drill.exs': examples.find((text) => text.includes('steps do')) ?? assert.fail() });
  cpSync('examples/election', cwd, { recursive: true });
  const { status, stdout, stderr } = await outcomeOf(spawn(process.execPath, [bundle, 'drill', 'steps.drill.exs'], { cwd, env: labEnv }));
  assert.equal(status, 1, stdout + stderr);
  assert.match(stdout, /steps\.drill\.exs:9\b/);
});
