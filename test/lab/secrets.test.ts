/** A secret from the shell, from `.env` or from a file that is not in the repository reaches no output of the lab. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { mixExs, writeProject } from '../support/lab';
import { startDrill, startRace } from '../support/lab-cli';

const env = { SMS_AUTH_TOKEN: '4f1c9a07d2be4c5e8a33b6d0917e52aa' };
const loaded = { dotenv: 'Zk3vQ8mLp2Xw7RtY5nBc', unexported: 'Hh6sD1fGj9Kq4WeU0oPa', configured: 'Mm2xC7vBn5Lz8AsT3dFg' };
const mounted = 'Qq4wE7rTy1Ui9OpA3sDf';
const outside = writeProject({ key: `${mounted}\n` });
const root = writeProject({
  '.gitignore': '.env\n*.secret.exs\n',
  '.env': `export PAY_API_KEY="${loaded.unexported}" # Read by the application itself\r\n`,
  'config/config.exs': 'import Config\nconfig :shop, test_token: "made-up-for-the-tests"\nimport_config "local.secret.exs"\n',
  'config/local.secret.exs': `import Config
config :shop, mail: [api_key: "${loaded.configured}"]
System.put_env("PAGER_TOKEN", "${loaded.dotenv}")
`,
  'config/runtime.exs': `import Config
config :shop, mounted_token: String.trim(File.read!("${outside}/key")), fixture_token: File.read!("test/token.txt")
config :shop,
  private_key: """
  made-up-in-a-heredoc
  with-a-second-line
  """
`,
  'test/token.txt': 'made-up-in-a-fixture',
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

  def count_if_known(token), do: if(token == account(), do: count(token), else: Agent.get(Shop, & &1))

  def loaded do
    [_, key, _] = String.split(File.read!(".env"), "\\"")
    [key, System.get_env("PAGER_TOKEN"), Application.get_env(:shop, :mail)[:api_key], Application.get_env(:shop, :test_token)]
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
    on(:a, Shop.loaded())
    on(:a, Enum.map([:mounted_token, :fixture_token, :private_key], &Application.get_env(:shop, &1)))
    wait_until(on(nodes(), Shop.account() == "none"), timeout: 1)
  end
end
`,
});
const secrets = [env.SMS_AUTH_TOKEN, mounted, ...Object.values(loaded)];
const assertMasked = (text: string) => assert.ok(text.includes('***') && !secrets.some((each) => text.includes(each.slice(0, 8))), text);

test("a drill's report, timeline and history mask it", async () => {
  const outputs = ['--html', 't.html', '--history', 't.json', '--output-file', 'json:r.json'];
  const { status, stdout, stderr } = await startDrill(root, ['a.drill.exs', ...outputs], env).ended;
  assert.equal(status, 1, stdout + stderr);
  assert.match(stderr, /MIX_ENV=dev/);
  assert.match(stdout, /left on a: "\*\*\*\d"/);
  for (const text of [stdout + stderr, ...['t.html', 't.json', 'r.json'].map((file) => readFileSync(path.join(root, file), 'utf8'))])
    assertMasked(text);
  assert.match(readFileSync(path.join(root, 't.json'), 'utf8'), /made-up-for-the-tests.+made-up-in-a-fixture.+made-up-in-a-heredoc/s);
});

test('the error of a failed boot masks it, also as an event', async () => {
  const { status, stdout, stderr } = await startRace(root, ['--call', 'Shop.account()', '--format', 'events'], { ...env, BROKEN: '1' })
    .ended;
  assert.equal(status, 2);
  for (const text of [stdout, stderr]) assertMasked(text);
});

test('a secret that is an ordinary word is masked in an atom, a name and a path, unless the project has that word', async () => {
  const project = writeProject({
    'mix.exs': mixExs('shop', { application: 'mod: {Shop, []}' }),
    'lib/shop.ex': `defmodule Shop do
  def start(_, _) do
    # Not the sunshines
    [a, b, c] = Enum.map(~w(A_PASSWORD B_PASSWORD C_PASSWORD), &System.fetch_env!/1)
    raise "no :#{a}, my_#{a} or /srv/#{a}/a; #{b} in #{inspect(:garden_gate)}; test/#{c}/a"
  end
end
`,
  });
  const passwords = { A_PASSWORD: 'sunshine', B_PASSWORD: 'garden', C_PASSWORD: 'netsplit' };
  const { status, stderr } = await startRace(project, ['--call', 'Shop.start(1, 2)'], passwords).ended;
  assert.equal(status, 2);
  assert.ok(stderr.includes('no :***, my_*** or /srv/***/a; *** in :garden_gate; test/netsplit/a'), stderr);
});

const flags = ['--observe', 'Agent.get(Shop, & &1)', '--nodes', '1', '--no-crashes', '--save', '--reveal-race-files'];

test('a race that passes with a stand-in is not saved, also with the flag that the editor passes', async () => {
  const call = `Shop.count_if_known("${env.SMS_AUTH_TOKEN}")`;
  const { status, stdout, stderr } = await startRace(root, ['--call', call, ...flags, '--format', 'json'], env).ended;
  assert.equal(status, 1, stdout + stderr);
  assert.match(stderr, /not saved, because .+ with a stand-in for it the race no longer fails in the same way/);
  assert.equal(JSON.parse(stdout).findings[0].race.raceFile, undefined);
  assert.ok(!existsSync(path.join(root, 'test/netsplit')));
});

test('a saved race has stand-ins, keeps what the test made up, and still fails', async () => {
  const call = `Shop.count({"${env.SMS_AUTH_TOKEN}", "${loaded.configured}", "made-up-for-the-tests"})`;
  const { stdout, stderr } = await startRace(root, ['--call', call, ...flags, '--format', 'json'], env).ended;
  const { name, text } = JSON.parse(stdout).findings[0].race.raceFile ?? assert.fail(stderr);
  assert.match(text, /"(?:facade0)+fac1",\s+"standin2x+",\s+"made-up-for-the-tests"/);
  assert.equal(readFileSync(path.join(root, 'test/netsplit', name), 'utf8'), text);
  assert.equal((await startRace(root, [], env).ended).status, 1);
});
