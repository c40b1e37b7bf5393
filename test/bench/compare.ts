// npm run bench -- compare [--no-growth] PATH…
// Compares `netsplit check` with `ast-grep scan` (ten patterns) on a copy of each project (default: examples/tickets). Needs GNU time.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { type Cost, copyOfProject, forgetResults, measureCommand, medians } from './cost';
import { grownProject } from './grown-project';
import { reportRatio } from './ratio';

const rounds = 5;
/** In a project with fewer source files, the start of Node takes longer than all of ast-grep's run. */
const minFilesOfLargeProject = 300;
const astGrep = '@ast-grep/cli@0.51.4';
const patterns = [
  ':rpc.call($$$)',
  'GenServer.multi_call($$$)',
  'GenServer.call($SERVER, $MESSAGE, :infinity)',
  ':global.register_name($$$)',
  'Node.connect($NODE)',
  'Process.sleep($TIME)',
  '$REPO.transaction($$$)',
  'DateTime.diff(DateTime.utc_now(), $THEN)',
  'div($TOTAL, 2)',
  'case $ANSWER do $$$ end',
];

type ProjectReplicator = (folder: string, copies: number, project: string) => string;

function compare(folder: string, grow: ProjectReplicator | undefined, print: (line: string) => void): void {
  const scratch = mkdtempSync(path.join(tmpdir(), 'netsplit-compare-'));
  try {
    const project = copyOfProject(folder, scratch);
    print(`\n${folder.padEnd(40)}       wall  processor     memory  times ast-grep's CPU`);
    compareRuns(project, scratch, print);
    if (grow) compareSizes((copies) => grow(project, copies, path.join(scratch, `copies-${copies}`)), scratch, print);
  } finally {
    rmSync(scratch, { recursive: true });
  }
}

function compareRuns(project: string, scratch: string, print: (line: string) => void): void {
  const [scan, files] = [astGrepScanner(scratch), sourceFilesBySize(project)];
  const runs = Array.from({ length: rounds }, (_, round) => {
    // Each round edits a file from a different size quintile, smallest first.
    const file = files[Math.floor(((round + 0.5) / rounds) * files.length)] as string;
    return {
      'first run': firstCheck(project, scratch),
      'nothing changed': check(project, scratch),
      'a function added to one file': checkAfterEdit(file, project, scratch),
      'a function added to the largest file': checkAfterEdit(files.at(-1) as string, project, scratch),
      'ast-grep': scan(project),
    };
  });
  const other = medians(runs.map((run) => run['ast-grep']));
  for (const name of Object.keys(runs[0] ?? {}) as (keyof (typeof runs)[number])[]) {
    const { wall, cpu, memory } = medians(runs.map((run) => run[name]));
    const cells = [`${wall.toFixed(2)} s`, `${cpu.toFixed(2)} s`, `${memory.toFixed(0)} MB`, (cpu / other.cpu).toFixed(2)];
    print(name.padEnd(40) + cells.map((cell) => cell.padStart(11)).join(''));
  }
  const edited = medians(runs.map((run) => run['a function added to one file']));
  const limit = files.length >= minFilesOfLargeProject ? 1.2 : undefined;
  reportRatio('after one edit / ast-grep, by the clock', edited.wall, other.wall, 's', limit);
}

function compareSizes(projectOf: (copies: number) => string, scratch: string, print: (line: string) => void): void {
  const [one, ten] = [1, 10].map((copies) => {
    const project = projectOf(copies);
    const files = sourceFilesBySize(project);
    const runs = [0, 1, 2].map(() => [firstCheck(project, scratch), checkAfterEdit(files[files.length >> 1] as string, project, scratch)]);
    return [0, 1].map((at) => medians(runs.map((run) => run[at] as Cost)).wall);
  });
  const [first, edited] = [0, 1].map((at) => (Number(ten?.[at]) / Number(one?.[at])).toFixed(1));
  print(`With ten times the code, a first run takes ${first} times as long, and one after an edit ${edited} times.`);
}

/** Returns the `.ex` files under `lib/`, smallest first. */
function sourceFilesBySize(project: string): readonly string[] {
  return readdirSync(project, { recursive: true, encoding: 'utf8' })
    .filter((file) => /^(?:apps\/[^/]+\/)?lib\/.*\.ex$/.test(file))
    .map((file) => path.join(project, file))
    .sort((a, b) => statSync(a).size - statSync(b).size || (a < b ? -1 : 1));
}

const check = (project: string, scratch: string): Cost =>
  measureCommand([process.execPath, path.resolve('dist/cli.js'), 'check', project], scratch);

function firstCheck(project: string, scratch: string): Cost {
  forgetResults(scratch);
  return check(project, scratch);
}

let edits = 0;

/** Adds a function to `file` and times a check. The function is inserted first, so that the offsets of all others change. */
function checkAfterEdit(file: string, project: string, scratch: string): Cost {
  const text = readFileSync(file, 'utf8');
  const edited = text.replace(/^(?= {2}(?:@doc|@spec|@impl|defp?) |end\b)/m, `  def added_${edits++}(value), do: List.wrap(value)\n\n`);
  assert.notEqual(edited, text, `${file} holds no module.`);
  writeFileSync(file, edited);
  return check(project, scratch);
}

/** Returns a function that times an ast-grep scan. ast-grep is fetched with `npm exec`, because only this benchmark needs it. */
function astGrepScanner(scratch: string): (project: string) => Cost {
  const { stdout, stderr, status } = spawnSync('npm', ['exec', '--yes', `--package=${astGrep}`, '-c', 'command -v ast-grep'], {
    encoding: 'utf8',
  });
  if (status !== 0) throw new Error(`npm cannot fetch ${astGrep}: ${stderr}`);
  const rules = path.join(scratch, 'rules.yml');
  writeFileSync(
    rules,
    patterns.map((pattern, at) => `id: rule-${at}\nmessage: found\nlanguage: elixir\nrule: { pattern: '${pattern}' }\n`).join('---\n'),
  );
  return (project) => measureCommand([stdout.trim(), 'scan', '--rule', rules, '--report-style', 'short', project], scratch);
}

const folders = process.argv.slice(2).filter((argument) => argument !== '--no-growth');
for (const folder of folders.length > 0 ? folders : ['examples/tickets'])
  compare(folder, process.argv.includes('--no-growth') ? undefined : grownProject, console.log);
