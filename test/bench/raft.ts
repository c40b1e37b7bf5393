// npm run bench -- raft: the generated inventory and `ra-cluster` beside bare `:ra`, on three nodes, before and after a restart.
//   --soak SECONDS   sends orders to the inventory instead, and watches its memory and timeouts
//   --upgrade REF    sends orders while the inventory of that commit is upgraded, rolled back and upgraded again
//   --rate N         orders a second, of two commands each (1,000 for --soak, 300 for --upgrade)
//   --closed N       the limit of closed orders for --soak, so that a short run reaches it
// It needs Linux. ERL_LIBS may name another `:ra` than the one that `npm run test:all` installs.
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { noSpinning } from '../elixir/beam';
import { createProject } from '../generated/project';
import { writeProject } from '../support/lab';
import { raEnv, raMissing } from '../support/ra';

const text = { type: 'string' } as const;
const { soak, upgrade, rate, closed } = parseArgs({ options: { soak: text, upgrade: text, rate: text, closed: text } }).values;
for (const value of [soak, rate, closed])
  if (value !== undefined && !/^[1-9]\d*$/.test(value)) throw new Error(`"${value}" is not a positive whole number.`);
if (raMissing()) throw new Error(raMissing());

const { root } = await createProject({
  name: 'benchmark',
  suite: 'hex',
  recipes: { stock: 'ra inventory' },
  answers: { platform: 'kubernetes' },
  snippets: { 'lib/shop/raft.ex': 'ra-cluster' },
  children: ['Shop.Raft'],
});
cpSync('test/bench/raft', path.join(root, 'lib/bench'), { recursive: true });

if (upgrade)
  for (const name of ['stock', 'raft', 'group', 'machine']) {
    const template = execFileSync('git', ['show', `${upgrade}:design/code/ra/${name}.ex`], { encoding: 'utf8' });
    const code = template.replaceAll('MyApp.Thing', 'Shop.Stock').replaceAll(':my_app', ':shop').replaceAll(':thing', ':stock');
    writeProject({ [`earlier/${name}.ex`]: code }, root);
  }

function call(): string {
  if (soak) return `Bench.Soak.run(${soak}, ${rate ?? 1000}, ${closed ?? 360_000})`;
  return upgrade ? `Bench.Upgrade.run(${rate ?? 300})` : 'Bench.Cost.run()';
}

const env = { ...process.env, ...raEnv, ERL_LIBS: process.env.ERL_LIBS ?? raEnv.ERL_LIBS, ERL_AFLAGS: noSpinning, MIX_ENV: 'test' };
process.exitCode = spawnSync('mix', ['run', '--no-start', '-e', call()], { cwd: root, env, stdio: 'inherit' }).status ?? 1;
