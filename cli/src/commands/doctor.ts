/** `netsplit doctor`: why a cluster does not form, from the project's files or from logs. */
import { statSync } from 'node:fs';
import path from 'node:path';
import { createDoctor, diagnoseProject } from '../../../design/investigate/doctor';
import { probeScript } from '../../../design/investigate/probe/script';
import { slashed } from '../../../server/src/disk.node';
import { choiceOf, describeFlags, type Flags, helpFlag, type Parsed } from '../arguments';
import { bytesOfFile, finishReading, streamText } from '../doctor/input';
import { readProject, summariesOf } from '../doctor/project';
import { diagnosisText, type Report } from '../doctor/text';
import { Failure } from '../failure';
import type { ExitStatus, Host } from '../host';
import { coloursFor, printableLines } from '../terminal';
import { openWorkspace } from '../workspace';
import { defineCommand } from './command';
import { projectAt } from './review';

const formatNames = ['text', 'json'] as const;

const flags: Flags = {
  format: { value: 'FORMAT', help: `${formatNames.join(', ')} (default: text)` },
  all: { help: 'show every possible cause in full (text)' },
  project: { value: 'PATH', help: 'use the Mix project at PATH (default: that of the working directory)' },
  'no-project': { help: 'use only the logs, and no project' },
  probe: { help: 'print a read-only Elixir script that collects the state of a running cluster' },
  ...helpFlag,
};

const help = `Diagnose a cluster that does not form or loses nodes. Each cause comes with its evidence, a command that confirms
it, and the fix.

Usage: netsplit doctor [FLAG…]          how the nodes of this project will meet, and what stands in the way
       netsplit doctor [FLAG…] FILE…    the likely causes of the lines in these logs; \`-\` is standard input
       bin/APP rpc "$(netsplit doctor --probe)" | netsplit doctor -     the running cluster

Pass the logs of all nodes together: often only the other side logs the reason. Logs may be gzipped, and mixed
with the probe's output from any number of nodes.

Flags:
${describeFlags(flags)}

Exit status: 0 no cause was found; 1 there are causes; 2 the input could not be read.
`;

export const doctor = defineCommand({
  summary: 'diagnose a cluster that does not form, from the project, logs or the running nodes',
  help,
  flags,
  run,
});

async function run(parsed: Parsed, host: Host): Promise<ExitStatus> {
  if (parsed.has('probe')) {
    if (parsed.args.length > 1)
      throw new Failure('`--probe` only prints the script, and takes no other argument. Pass its output to `netsplit doctor -`.');
    host.stdout.write(probeScript);
    return 0;
  }
  const format = choiceOf(parsed, 'format', formatNames, 'text');
  const directory = projectDirectory(parsed, host);
  const report = directory === undefined ? await ofLogs(parsed, host) : await ofProject(directory, host);
  // JSON escapes the control characters below the space, but not the others.
  if (format === 'json') host.stdout.write(`${printableLines(JSON.stringify({ version: 1, ...report }, null, 2))}\n`);
  else host.stdout.write(diagnosisText(report, coloursFor(host.stdout, host.env), parsed.has('all')));
  return report.causes.length > 0 ? 1 : 0;
}

/** Where the project is that is to be diagnosed; undefined if there are logs to read. */
function projectDirectory(parsed: Parsed, host: Host): string | undefined {
  if (parsed.has('project') && parsed.has('no-project')) throw new Failure('`--project` and `--no-project` cannot be combined.');
  const [first, second] = parsed.positionals;
  if (first === undefined) {
    if (parsed.has('no-project')) throw new Failure('`--no-project` needs a log: pass a file, or `-` for standard input.');
    return parsed.value('project') ?? '.';
  }
  if (second !== undefined || first === '-' || parsed.has('project') || parsed.has('no-project')) return undefined;
  try {
    return statSync(path.resolve(host.cwd, first, 'mix.exs')).isFile() ? first : undefined;
  } catch {
    return undefined;
  }
}

async function ofProject(given: string, host: Host): Promise<Report> {
  const run = await openWorkspace(host.cwd, [given]);
  const root = await projectAt(given, host.cwd, run).catch((error: unknown) => {
    throw error instanceof Failure ? new Failure(`${error.message} To diagnose a log, pass a file, or \`-\` for standard input.`) : error;
  });
  const project = await readProject(root, host, run);
  return { ...diagnoseProject(project), deployments: summariesOf(project.formation) };
}

async function ofLogs(parsed: Parsed, host: Host): Promise<Report> {
  const given = parsed.value('project');
  const run = parsed.has('no-project') ? undefined : await openWorkspace(host.cwd, given === undefined ? [] : [given]);
  const root = run && (await (given === undefined ? run.workspace.projects.rootOf(slashed(host.cwd)) : projectAt(given, host.cwd, run)));
  const reader = createDoctor();
  const empty: string[] = [];
  const files = new Set(parsed.positionals);
  for (const file of files) {
    const isStdin = file === '-';
    const shown = isStdin ? 'standard input' : `\`${file}\``;
    if (isStdin && host.stdin.isTTY) host.note('reading from the terminal: paste the log, then press Ctrl-D on an empty line.');
    reader.open(isStdin ? undefined : file);
    if (!(await streamText(isStdin ? host.stdin : bytesOfFile(path.resolve(host.cwd, file)), shown, reader.push))) empty.push(shown);
  }
  if (empty.length === files.size) throw new Failure(`nothing to diagnose: ${empty.join(', ')} ${files.size > 1 ? 'are' : 'is'} empty.`);
  for (const shown of empty) host.note(`${shown} is empty.`);
  return finishReading(reader, run && root !== undefined ? await readProject(root, host, run) : undefined);
}
