/** What the wizard says that a user gives up, and what it infers from a project. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import test from 'node:test';
import { assertBrief } from '../support/brief';
import { directory, netsplit, read, repository } from './netsplit';
import { base, edited, type Files } from './requirements-files';

const { Dockerfile: _, ...plain } = base;
const withChildren = (dependencies: string, children: string): Files =>
  edited(plain, [
    ['    []\n', `    [${dependencies}]\n`],
    ['children = []', `children = [${children}]`],
  ]);
const phoenix: Files = {
  ...withChildren(
    '{:dns_cluster, "~> 0.2"}, {:phoenix_pubsub, "~> 2.1"}',
    '{DNSCluster, query: Application.get_env(:shop, :dns_cluster_query) || :ignore}, {Phoenix.PubSub, name: Shop.PubSub}',
  ),
  'config/runtime.exs':
    'import Config\n\nif config_env() == :prod do\n  config :shop, :dns_cluster_query, System.get_env("DNS_CLUSTER_QUERY")\nend\n',
};
const apply = '--code . --apply';

async function printed(cwd: string, flags: string): Promise<string> {
  const { status, stdout, stderr } = await netsplit(['decide', ...flags.split(' ')], { cwd });
  assert.equal(status, 0, stderr);
  return stdout + stderr;
}

test('--code says what can be lost, what was assumed, the limit, and what is left to do', async (t) => {
  const likes = await printed(directory(t, plain), `--kind counter ${apply}`);
  assert.match(likes, /^What can be lost: .*each deploy loses the totals/m);
  assert.match(likes, /^Assumed: The data may be lost/m);
  const stock = await printed(directory(t, plain), `--kind inventory --set runs=postgres --option ra ${apply}`);
  assert.match(stock, /^Recommended instead: Postgres, 10 of 10/m);
  assert.match(stock, /^Limit: [\d,]+ changes a second/m);
  assert.match(stock, /^Left to you\b[\s\S]*retry with the same arguments/m);
});

test('--code names the drawback of a design, and the limit of its code', async (t) => {
  assert.match(await printed(directory(t, plain), `--kind cache --set late=now ${apply}`), /^Score: Redis, .*Drawback: .*run Redis/m);
  const rows = (rate: number) =>
    printed(directory(t, plain), `--kind measurements --set runs=postgres --set writesPerSecond=${rate} ${apply}`);
  const [within, beyond] = [await rows(60_000), await rows(200_000)];
  assert.match(within, /^Limit: About 20,000 rows a second on each node/m);
  assert.doesNotMatch(within, /500,000|the code refuses rows/);
  assert.match(beyond, /At 200,000 changes a second on 3 nodes, the code refuses rows/);
});

test('a warning is dropped only from an output that has it twice, and a step only where the edits carry it out', async (t) => {
  const count = (output: string) => output.match(/discarded after 20 attempts/g)?.length;
  const events = '--kind events --set runs=postgres';
  assert.deepEqual(
    [count(await printed(directory(t, plain), events)), count(await printed(directory(t, plain), `${events} ${apply}`))],
    [1, 1],
  );
  const flags = `--kind last-seen --set runs=postgres ${apply}`;
  const step = /Keep it after the repo/;
  assert.doesNotMatch(await printed(directory(t, withChildren('', 'ShopWeb.Endpoint')), flags), step);
  // The callers may be among the children that the wizard cannot read.
  assert.match(await printed(directory(t, edited(plain, [['children = []', 'children = Core.children()']])), flags), step);
});

test('`mix deps.get` is a step only if a package was added, or mix.lock lacks one', async (t) => {
  const flags = `--kind cache --option pubsub-cache --set network=private ${apply}`;
  const files = edited(phoenix, [['{:dns_cluster,', '{:cachex, "~> 4.1"}, {:dns_cluster,']]);
  assert.doesNotMatch(await printed(directory(t, files), flags), /deps\.get/);
  const lock = '%{"dns_cluster": {:hex, :dns_cluster, "0.2.0", "a"}}';
  assert.match(await printed(directory(t, { ...files, 'mix.lock': lock }), flags), /deps\.get/);
});

test('a scheduled job is named by the run that adds it', async (t) => {
  const cwd = directory(t, plain);
  const flags = `--kind job --set runs=postgres --option oban ${apply}`;
  assert.match(await printed(cwd, flags), /cron entry runs `Shop\.\w+` every night/);
  assert.doesNotMatch(await printed(cwd, flags), /cron entry runs/);
});

test('only a discovery that a file turns on rules Raft out, and the wizard says so', async (t) => {
  const flags = '--kind inventory --set nodes=5';
  const idle = await printed(directory(t, phoenix), flags);
  assert.match(idle, /^Decision: .* Raft group[\s\S]*No file turns on `DNSCluster`[\s\S]*answer `disks`/);
  const fly = 'app = "shop"\n\n[env]\n  DNS_CLUSTER_QUERY = "shop.internal"\n';
  const active = await printed(directory(t, { ...phoenix, 'fly.toml': fly }), flags);
  assert.match(active, /^Decision: .* Postgres[\s\S]*“Raft with :ra” would have won, but is ruled out: .*DNSCluster/);
});

test('a topology under a condition is idle only if it waits for a variable that no file turns on', async (t) => {
  const bySwitch = 'enabled = System.get_env("CLUSTERED", "false") == "true"';
  for (const [definition, variable, isIdle] of [
    [bySwitch, 'CLUSTERED = "true"', false],
    [bySwitch, 'CLUSTERED = "false"', true],
    [bySwitch, 'PORT = "4000"', true],
    ['enabled = Shop.Settings.clustered?()', 'PORT = "4000"', false],
  ] as const) {
    const cwd = directory(t, {
      ...withChildren('{:libcluster, "~> 3.3"}', '{Cluster.Supervisor, [Application.get_env(:libcluster, :topologies, [])]}'),
      'config/runtime.exs': `import Config

${definition}

if enabled do
  config :libcluster,
    topologies: [shop: [strategy: Cluster.Strategy.DNSPoll, config: [query: "shop.internal", node_basename: "shop"]]]
end
`,
      'fly.toml': `app = "shop"\n\n[env]\n  ${variable}\n`,
    });
    const output = await printed(cwd, '--kind inventory --set nodes=5');
    assert.deepEqual(
      [/No file turns on/.test(output), /is ruled out: .*DNSPoll/.test(output)],
      [isIdle, !isIdle],
      `${variable}\n${output}`,
    );
  }
});

test('a design that broadcasts gets discovery only if its messages need it, and the project has none', async (t) => {
  const redis = withChildren(
    '{:phoenix_pubsub_redis, "~> 3.0"}',
    '{Phoenix.PubSub, name: Shop.PubSub, adapter: Phoenix.PubSub.Redis, node_name: "a"}',
  );
  for (const [files, answer, hasList, addsDiscovery] of [
    [plain, 'private', true, true],
    [plain, 'none', false, false],
    [phoenix, 'private', true, false],
    [redis, 'private', false, false],
  ] as const) {
    const cwd = directory(t, files);
    const output = await printed(cwd, `--kind cache --option pubsub-cache --set network=${answer} ${apply}`);
    assert.deepEqual([/RELEASE_COOKIE/.test(output), /libcluster/.test(read(cwd, 'mix.exs'))], [hasList, addsDiscovery], output);
  }
});

test('what stops the boot is listed again by a second run, until a file supplies it', async (t) => {
  const boot = /does not boot until you do this:\n(?:- .*\n)*- Set `RA_DATA_DIR`/;
  const cwd = directory(t, plain);
  for (const run of [1, 2]) assert.match(await printed(cwd, `--kind inventory ${apply}`), boot, `run ${run}`);
  const supplied = directory(t, { ...base, 'fly.toml': 'app = "shop"\n\n[env]\n  RA_DATA_DIR = "/data/ra"\n' });
  assert.doesNotMatch(await printed(supplied, `--kind inventory --option ra ${apply}`), boot);
});

test('git applies the output of both streams, as the advice says', async (t) => {
  const cwd = repository(t, plain);
  assert.match(await printed(cwd, '--kind inventory --code .'), /Run again with .*`2>&1 \| git apply`/);
  const { status, stderr } = spawnSync('git', ['apply'], { cwd, input: await printed(cwd, '--kind inventory --code .'), encoding: 'utf8' });
  assert.equal(status, 0, stderr);
  assert.match(read(cwd, 'mix.exs'), /\{:ra, /);
});

test('the summary of the inventory is brief', async (t) => {
  const summary = await printed(directory(t, plain), '--kind inventory --set nodes=5');
  assertBrief(summary);
});
