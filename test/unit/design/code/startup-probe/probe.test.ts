/** Tests that the startup probe's function exists, and covers every store. test/hex/rollout runs it. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { codeForOption } from '../../../../../design/code/code';
import type { OptionId } from '../../../../../design/decide/ids';
import type { Platform } from '../../../../../design/decide/questions';
import { type Files, factsOf } from '../../../../support/snippet-needs';

const path = 'lib/shop/startup_probe.ex';
const fresh = { 'mix.exs': 'defmodule Shop.MixProject do\n  def project, do: [app: :shop, deps: []]\n  def application, do: []\nend\n' };

async function generate(files: Files, option: OptionId, platform: Platform = 'kubernetes') {
  const code = codeForOption(option, 'other', option, await factsOf(files), { platform });
  const after: Files = { ...files, ...Object.fromEntries(code.files.map((file) => [file.path, file.text])) };
  return { code, after, checks: after[path]?.match(/(?<=^ {4}check_)\w+/gm) };
}

test('the manifest calls one function, which checks only the stores of the project', async () => {
  const expected = { ra: 'raft', 'raft-groups': 'raft', followers: 'raft', khepri: 'raft', mnesia: 'mnesia' };
  for (const [option, check] of Object.entries(expected)) {
    const { after, checks } = await generate(fresh, option as OptionId);
    assert.match(after['k8s/shop.yaml'] ?? '', /- rpc\n +- Shop\.StartupProbe\.check!\(\)\n/);
    assert.deepEqual([checks, after[path]?.match(/(?<=defp check_)\w+/g)], [[check], [check]]);
  }
  assert.deepEqual((await generate(fresh, 'ra', 'hosts')).checks, ['raft']);
  assert.equal((await generate(fresh, 'horde')).after[path], undefined);
});

test('a store that has no such module gets it with the probe, and a further store extends it', async () => {
  const { [path]: _probe, ...after } = (await generate(fresh, 'mnesia', 'hosts')).after;
  assert.deepEqual((await generate(after, 'libcluster')).checks, ['mnesia']);
  const second = await generate((await generate(fresh, 'mnesia')).after, 'ra');
  assert.deepEqual(second.checks, ['raft', 'mnesia']);
  assert.equal(second.code.files.find((file) => file.path === path)?.edit, true);
});

test('a further store keeps the module’s documentation', async () => {
  const { after } = await generate(fresh, 'mnesia');
  const documented = after[path]?.replace('Holds a deploy', 'Our runbook uses this. Holds a deploy') ?? '';
  const second = await generate({ ...after, [path]: documented }, 'ra');
  assert.deepEqual(second.checks, ['raft', 'mnesia']);
  assert.match(second.after[path] ?? '', /Our runbook uses this/);
});

test('an edited module stays, and the missing check becomes a step', async () => {
  const { after } = await generate(fresh, 'ra');
  const edited = after[path]?.replace('Process.sleep(500)', 'Process.sleep(900)') ?? '';
  const { code, after: later } = await generate({ ...after, [path]: edited }, 'mnesia');
  assert.equal(later[path], edited);
  assert.match(code.manual?.find((edit) => edit.path === path)?.text ?? '', /^ {2}#.*\n {2}defp check_mnesia! do\n[\s\S]*\n {2}end\n$/);
});

test('a module of that name without the function is a collision', async () => {
  const { code } = await generate({ ...fresh, 'lib/probe.ex': 'defmodule Shop.StartupProbe do\nend\n' }, 'ra');
  assert.match(code.refused ?? '', /`Shop\.StartupProbe` is already defined in `lib\/probe\.ex`/);
});
