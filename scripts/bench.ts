// npm run bench -- [NAME] [ARGUMENT…]: runs test/bench/NAME.ts on a fresh build. Without a name, it times the rules.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { buildProducts } from './bundling/products';
import { stop } from './stop';

const names = [
  'commands',
  'compare',
  'consistency',
  'copy',
  'doctor',
  'drill',
  'editor',
  'first-failure',
  'planted',
  'race',
  'raft',
  'two-nodes',
  'verify',
];

const args = process.argv.slice(2);
const name = names.find((each) => each === args[0]);
if (name) await buildProducts();
else if (args[0] !== undefined && !existsSync(args[0])) stop(`\`${args[0]}\` is neither a path nor a benchmark: ${names.join(', ')}.`);

const command = ['scripts/run.mjs', `test/bench/${name ?? 'rules'}.ts`, ...args.slice(name ? 1 : 0)];
process.exitCode = spawnSync(process.execPath, command, { stdio: 'inherit' }).status ?? 1;
