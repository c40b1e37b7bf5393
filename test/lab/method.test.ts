/** Tests that the examples and commands in the skill for coding assistants reproduce the bugs of examples/polls and examples/election. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { cpSync } from 'node:fs';
import test from 'node:test';
import { skillMarkdown } from '../../design/assistant/method';
import { bundle, outcomeOf } from '../cli/netsplit';
import { type Files, labEnv, writeProject } from '../support/lab';

const examples = [...skillMarkdown().matchAll(/^```elixir\n([^`]+)/gm)].map(([, text = '']) => text);
const exampleWith = (text: string) => examples.find((example) => example.includes(text)) ?? assert.fail(text);

/** Runs the skill's command on its example file, and on `more` files, in a copy of `project`. Returns the report of the failure. */
async function reproduce(command: string, project: string, more: Files = {}): Promise<string> {
  const [, line = assert.fail(), file = ''] = new RegExp(`^netsplit (${command} (\\S+\\.exs))$`, 'm').exec(skillMarkdown()) ?? [];
  const cwd = writeProject({ [file]: exampleWith(`\n${command} "`), ...more });
  cpSync(project, cwd, { recursive: true });
  const args = [bundle, ...line.split(' '), ...Object.keys(more)];
  const { status, stdout, stderr } = await outcomeOf(spawn(process.execPath, args, { cwd, env: labEnv }));
  assert.equal(status, 1, stdout + stderr);
  return stdout;
}

test("the skill's example race file finds the bug in examples/polls", async () => {
  assert.match(await reproduce('race', 'examples/polls'), /one of two updates is lost/);
});

test("the skill's example drill files find the bug in examples/election, and the steps fail only after the cut", async () => {
  const report = await reproduce('drill', 'examples/election', { 'steps.drill.exs': exampleWith('steps do') });
  assert.match(report, /Two leaders/);
  assert.match(report, /steps\.drill\.exs:9\b/);
});
