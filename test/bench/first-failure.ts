// npm run bench -- first-failure [PROJECT]: when `netsplit drill` first shows a failure in a pipe, against its whole run.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { labEnv, temporaryDirectory } from '../support/lab';
import { reportRatio } from './ratio';
import { timedNetsplit } from './timed';

const cwd = temporaryDirectory();
cpSync(process.argv[2] ?? 'examples/election', cwd, { recursive: true });
// Leave out the compilation, which only a first run has.
await timedNetsplit(['drill', '--time-budget', '1ms'], cwd, labEnv);

const start = performance.now();
const seconds = (): number => (performance.now() - start) / 1000;
const child = spawn(process.execPath, [path.resolve('dist/cli.js'), 'drill'], { cwd, env: labEnv, stdio: ['ignore', 'ignore', 'pipe'] });
const failures: { readonly at: number; readonly isPreliminary: boolean }[] = [];
createInterface({ input: child.stderr }).on('line', (line) => {
  console.log(`${seconds().toFixed(1).padStart(6)} s  ${line}`);
  if (/ failed( \(preliminary\))?: /.test(line)) failures.push({ at: seconds(), isPreliminary: line.includes('(preliminary)') });
});
const [status] = await once(child, 'close');
const whole = seconds();
assert.equal(status, 1, 'The drill must fail.');
reportRatio('the first failure / the whole run', failures[0]?.at ?? whole, whole, 's', 0.5);
reportRatio('the first that is not preliminary', failures.find(({ isPreliminary }) => !isPreliminary)?.at ?? whole, whole, 's');
