/** The value of a secret environment variable reaches no output of the lab. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { mixExs, writeProject } from '../support/lab';
import { startDrill, startRace } from '../support/lab-cli';

const env = { SMS_AUTH_TOKEN: '4f1c9a07d2be4c5e8a33b6d0917e52aa' };
const root = writeProject({
  'mix.exs': mixExs('shop', { application: 'mod: {Shop, []}' }),
  'lib/shop.ex': `defmodule Shop do
  def start(_, _) do
    if System.get_env("BROKEN"), do: raise("cannot sign in with #{account()}")
    Agent.start_link(fn -> 0 end, name: Shop)
  end

  def count(_token) do
    count = Agent.get(Shop, & &1)
    Agent.update(Shop, fn _ -> count + 1 end)
  end

  def account, do: System.fetch_env!("SMS_AUTH_TOKEN")
end
`,
  // The agent shortens the second answer in the middle of the value.
  'a.drill.exs': `version 4
drill "account" do
  nodes 2
  steps do
    on(:a, String.duplicate("x", 280) <> Shop.account())
    wait_until(on(nodes(), Shop.account() == "none"), timeout: 1)
  end
end
`,
});
const assertMasked = (text: string) => assert.ok(text.includes('***') && !text.includes(env.SMS_AUTH_TOKEN.slice(0, 8)), text);

test("a drill's report, timeline and history mask it", async () => {
  const outputs = ['--html', 't.html', '--history', 't.json', '--output-file', 'json:r.json'];
  const { status, stdout, stderr } = await startDrill(root, ['a.drill.exs', ...outputs], env).ended;
  assert.equal(status, 1, stdout + stderr);
  assert.match(stderr, /MIX_ENV=dev/);
  assert.match(stdout, /left on a: "\*\*\*\d"/);
  for (const text of [stdout + stderr, ...['t.html', 't.json', 'r.json'].map((file) => readFileSync(path.join(root, file), 'utf8'))])
    assertMasked(text);
});

test('the error of a failed boot masks it, also as an event', async () => {
  const { status, stdout, stderr } = await startRace(root, ['--call', 'Shop.account()', '--format', 'events'], { ...env, BROKEN: '1' })
    .ended;
  assert.equal(status, 2);
  for (const text of [stdout, stderr]) assertMasked(text);
});

test('race --save writes no file that holds it, also with the flag that the editor passes', async () => {
  const calls = ['--call', `Shop.count("${env.SMS_AUTH_TOKEN}")`, '--observe', 'Agent.get(Shop, & &1)'];
  const { status, stdout, stderr } = await startRace(root, [...calls, '--nodes', '1', '--no-crashes', '--save', '--reveal-race-files'], env)
    .ended;
  assert.equal(status, 1, stdout + stderr);
  assert.match(stderr, /not saved, because the file would hold the value of a secret/);
  assert.ok(!existsSync(path.join(root, 'test/netsplit')));
});
