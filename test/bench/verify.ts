// npm run bench -- verify [--compare CLI]: the time and memory of the README's `netsplit verify`. CLI is the `dist/cli.js` of 7e8d51a.
import assert from 'node:assert/strict';
import { cpSync, existsSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { labEnv, temporaryDirectory } from '../support/lab';
import { commitAndTag } from '../support/lab-versions';
import { timedNetsplit } from './timed';

const limits = { ratio: 0.4, megabytes: 300 };

/** Follows the README with one build, in its own copy of the example and with its own cache, and prints a row of the table. */
async function measure(name: string, cli?: string) {
  const cwd = temporaryDirectory();
  cpSync('examples/election', cwd, { recursive: true, filter: (file) => path.basename(file) !== '_build' });
  commitAndTag('v1', {}, cwd);
  const env = { ...labEnv, XDG_CACHE_HOME: temporaryDirectory() };
  const netsplit = (...args: string[]) => timedNetsplit(args, cwd, env, cli);
  // The README's `drill` has compiled the agent and the project.
  await netsplit('drill', '--time-budget', '1ms');
  await netsplit('check', '--apply-suggestion', 'lib/election/leader.ex:54');
  const run = await netsplit('verify');
  assert.ok(run.status === 0 && /^Fixed: /m.test(run.stdout), `${name} did not say "Fixed".\n${run.stdout}${run.stderr}`);
  const [seconds, cpu, own, vms] = [run.seconds, run.cpuSeconds, run.megabytes, run.vmMegabytes].map(Math.round);
  console.log(`| ${name} | ${seconds} s | ${cpu} s | ${own} MB | ${vms} MB |`);
  return run;
}

const { compare } = parseArgs({ options: { compare: { type: 'string' } } }).values;
assert.ok(compare === undefined || existsSync(compare), `${compare} does not exist. Name the dist/cli.js of another build.`);
console.log(`| Build | Time | CPU | Peak memory of the CLI | Of all VMs |\n${'| --- '.repeat(5)}|`);
const own = await measure('This build');
if (compare !== undefined) {
  const ratio = own.seconds / (await measure('The compared build', compare)).seconds;
  console.log(`\nRatio: ${ratio.toFixed(2)}×`);
  assert.ok(ratio <= limits.ratio, `The ratio is over ${limits.ratio}.`);
}
assert.ok(own.megabytes < limits.megabytes, `The CLI took over ${limits.megabytes} MB.`);
