/** Tests that the `netsplit decide` command printed with a finding works when pasted into a shell. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import test from 'node:test';
import { electionFile, electionIn, umbrella } from '../support/design-project';
import { directory, netsplit, read } from './netsplit';

/** The printed commands, each as the arguments that a shell passes to `netsplit`. */
async function printedDecideCommands(cwd: string): Promise<readonly (readonly string[])[]> {
  const { stdout } = await netsplit(['check', '--format', 'pretty'], { cwd });
  return [...stdout.matchAll(/= design: (.*)/g)].map(([, command]) =>
    execFileSync('sh', ['-c', `netsplit() { printf '%s\\n' "$@"; }; ${command}`], { cwd, encoding: 'utf8' })
      .trimEnd()
      .split('\n'),
  );
}

test("the printed command uses the application's dependencies, and writes code next to the module", async (t) => {
  const cwd = directory(t, umbrella);
  const [command = [], ...others] = await printedDecideCommands(cwd);
  assert.deepEqual([command.join(' '), others], ['decide --kind leader --name Shop.Leader --project apps/shop', []]);
  const { situation, recommended } = JSON.parse((await netsplit([...command, '--format', 'json'], { cwd })).stdout);
  assert.deepEqual([situation.runs, recommended.option], [['postgres'], 'postgres-lock']);

  const elsewhere = await netsplit([...command, '--code', '.'], { cwd });
  assert.equal(elsewhere.status, 2);
  assert.match(elsewhere.stderr, /Use `--code apps\/shop`/);
  const { status, stderr } = await netsplit([...command, '--code', 'apps/shop'], { cwd });
  assert.equal(status, 0, stderr);
  assert.match(read(cwd, 'apps/shop/lib/shop/leader_v2.ex'), /^defmodule Shop\.LeaderV2 do/);
});

test('JSON findings include the decide command and its arguments, relative to the working directory', async (t) => {
  const root = directory(t, umbrella);
  const designsIn = async (cwd: string) =>
    JSON.parse((await netsplit(['check', '--format', 'json'], { cwd })).stdout).findings.map(({ design }: { design?: object }) => design);
  const design = { kind: 'leader', name: 'Shop.Leader', command: 'netsplit decide --kind leader --name Shop.Leader' };
  assert.deepEqual(await designsIn(root), [
    { ...design, project: 'apps/shop', command: `${design.command} --project apps/shop` },
    undefined,
  ]);
  assert.deepEqual(await designsIn(path.join(root, 'apps/shop')), [design, undefined]);
});

test('the printed command shell-quotes module and folder names', async (t) => {
  const [name, folder] = [`it's $(echo run) \`echo run\`; *`, '-my $shop'];
  const cwd = directory(t, { [`${folder}/mix.exs`]: umbrella['apps/shop/mix.exs'], [`${folder}/lib/a.ex`]: electionIn(`:"${name}"`) });
  const [command = []] = await printedDecideCommands(cwd);
  const { situation } = JSON.parse((await netsplit([...command, '--format', 'json'], { cwd })).stdout);
  assert.deepEqual([situation.name, situation.app], [`:${name}`, 'shop']);
});

test('the printed command omits a name that is too long for the wizard', async (t) => {
  const cwd = directory(t, { ...umbrella, [electionFile]: electionIn(`Shop.L${'o'.repeat(100)}ng`) });
  assert.deepEqual(await printedDecideCommands(cwd), [['decide', '--kind', 'leader', '--project', 'apps/shop']]);
});

test('the generated module is named after the original module and the use case', async (t) => {
  const cwd = directory(t, umbrella);
  for (const [kind, name, module] of [
    ['lock', 'Shop.Billing', 'Shop.BillingLock'],
    ['leader', 'Shop.Cluster.Leader', 'Shop.ClusterLeader'],
    ['leader', 'Shop.Warehouse.Replenishment.Scheduler', 'Shop.SchedulerLeader'],
    ['leader', 'night shift', 'Shop.NightShift'],
  ] as const) {
    const { stderr } = await netsplit(['decide', '--kind', kind, '--name', name, '--code', 'apps/shop'], { cwd });
    const [, file = assert.fail(stderr)] = /^(\S+\.ex): /m.exec(stderr) ?? [];
    assert.ok(read(cwd, file).startsWith(`defmodule ${module} do`), `${name}: ${file}`);
  }
});

test('--project needs a Mix project', async (t) => {
  const { status, stderr } = await netsplit(['decide', '--kind', 'lock', '--project', 'apps'], { cwd: directory(t, umbrella) });
  assert.equal(status, 2);
  assert.match(stderr, /`--project apps`: there is no mix\.exs/);
});
