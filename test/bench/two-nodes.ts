// npm run bench -- two-nodes PROJECT…
// Compares the time of `netsplit drill --from-tests` and `mix test`, with warm builds. It runs `mix test` in each project's own directory.
import assert from 'node:assert/strict';
import path from 'node:path';
import { timed, timedNetsplit } from './timed';

const limits = { ratio: 4, megabytes: 300 };
const projects = process.argv.slice(2);
assert.ok(projects.length > 0, 'Name the Mix projects to measure: npm run bench -- two-nodes PROJECT…');

async function measure(project: string) {
  const plain = await timed('mix', ['test'], project, process.env);
  assert.match(plain.stdout, /\d+ tests?, /, plain.stderr);
  const drill = await timedNetsplit(['drill', '--from-tests', '--format', 'json'], project, process.env);
  assert.ok(drill.status === 0 || drill.status === 1, drill.stderr);
  return { plain, drill };
}

const ratios: number[] = [];
console.log(`| Project | Findings | mix test | Drill | Ratio | CLI | VMs |\n${'| --- '.repeat(7)}|`);
for (const project of projects) {
  await measure(project);
  const { plain, drill } = await measure(project);
  const ratio = drill.seconds / plain.seconds;
  const times = [plain, drill].map(({ seconds }) => `${seconds.toFixed(1)} s`);
  const memory = [drill.megabytes, drill.vmMegabytes].map((size) => `${Math.round(size)} MB`);
  console.log(
    `| ${[path.basename(project), JSON.parse(drill.stdout).findings.length, ...times, ratio.toFixed(1), ...memory].join(' | ')} |`,
  );
  ratios.push(ratio);
  if (drill.megabytes >= limits.megabytes) process.exitCode = 1;
}
ratios.sort((one, other) => one - other);
const median = ((ratios[(ratios.length - 1) >> 1] ?? 0) + (ratios[ratios.length >> 1] ?? 0)) / 2;
console.log(`\nThe median ratio is ${median.toFixed(1)}; the limit is ${limits.ratio}.`);
if (median > limits.ratio) process.exitCode = 1;
