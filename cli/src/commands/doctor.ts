/**
 * `netsplit doctor`: diagnoses why a cluster does not form or loses nodes, from the project's files, logs or the output of the probe
 * script.
 */
import path from 'node:path';
import { createDoctor, type Doctor } from '../../../doctor/doctor';
import { probeScript } from '../../../doctor/probe/script';
import { withForwardSlashes } from '../../../host/disk';
import { cacheOf } from '../cache/index';
import { causeRules } from '../doctor/causes';
import { findingsFrom } from '../doctor/findings';
import { bytesOfFile, finishReading, streamText, withByteCount } from '../doctor/input';
import { deploymentSummariesOf, diagnoseFiles, findFileMistakenForLog, readProject } from '../doctor/project';
import { describeDiagnosis, diagnosisText, type FullDiagnosis, withShownPaths } from '../doctor/text';
import { Failure } from '../failure';
import { createPathFormatter, relativePath } from '../files/shown-paths';
import { formatNames } from '../format/formats';
import { jsonReport } from '../format/json';
import { openWorkspace, type RunWorkspace } from '../lint/open-workspace';
import { type Flags, formatOf, type ParsedArguments, rejectConflictingFlags } from '../options/arguments';
import { isDirectory, isProjectDirectory, projectAt } from '../options/project-argument';
import { cacheFlags, flagsAndExitStatusHelp, lintProgressOf, sharedFlags, statusLineOf } from '../options/shared-flags';
import { openConfiguredWorkspace, openReporter } from '../output/publish-findings';
import { findingsOf } from '../output/report';
import type { ExitStatus, Host } from '../terminal/host';
import { printableLines, withMixPrefix } from '../terminal/text';
import { defineCommand } from './command';

/** Fail even on `info`: a log that shows a real fault often supports only "possible" causes, which have that severity. */
const defaultFailOn = 'info';

const ownFlags: Flags = {
  all: { help: 'show every possible cause in full (pretty)' },
  'no-project': { help: 'use only the logs, and no project' },
  probe: { help: 'print a read-only Elixir script that collects the state of a running cluster' },
  ...cacheFlags,
};

const commonFlags = sharedFlags(formatNames, 'pretty', defaultFailOn);

const help = `Diagnose a cluster that does not form or loses nodes. Each cause comes with its evidence, a command that confirms
it, and the fix.

Usage: netsplit doctor [FLAG…] [DIRECTORY]
       netsplit doctor [FLAG…] FILE…
       netsplit doctor --probe

Without FILE, it shows how the nodes of the project will meet, and what stands in the way. FILE is a log, plain or gzipped,
the output of the probe, or both; - is standard input. Pass the logs of all nodes together: often only the other side logs
the reason. A certain cause is an error, a likely one a warning, and a possible one info. docs/doctor.md is the manual.

${flagsAndExitStatusHelp(ownFlags, commonFlags)}

Examples:
  netsplit doctor
  netsplit doctor a.log b.log.gz
  kubectl logs -l app=shop --prefix --tail=-1 | netsplit doctor -
  bin/shop rpc "$(netsplit doctor --probe)" | netsplit doctor -
  netsplit doctor --format github --fail-on error
`;

export const doctor = defineCommand({
  help,
  flags: { ...ownFlags, ...commonFlags },
  run,
});

async function run(parsed: ParsedArguments, host: Host): Promise<ExitStatus> {
  if (parsed.has('probe')) {
    if (parsed.args.length > 1)
      throw new Failure('`--probe` only prints the script, and takes no other argument. Pass its output to `netsplit doctor -`.');
    host.stdout.write(probeScript);
    return 0;
  }
  const format = formatOf(parsed, formatNames, 'pretty');
  const rules = causeRules();
  const { asked, baselinesOf, write } = openReporter(parsed, host, 'doctor', rules, defaultFailOn);
  const { directory, logs } = inputsOf(parsed, host.cwd);
  const opened = await findProject(parsed, directory, logs.length === 0, host);
  if (directory !== undefined && !parsed.has('project') && !isProjectDirectory(directory, host.cwd))
    host.note(`diagnosing the whole Mix project that \`${directory}\` is in. To read logs, pass their files.`);
  // A log can be anywhere, so the project's baseline applies to all causes.
  const manifest = path.join(opened?.root ?? host.cwd, 'mix.exs');
  const baselineOf = await baselinesOf(opened, [manifest]);
  const reader = logs.length > 0 ? await readLogs(logs, parsed, host) : undefined;
  const project = opened && (await readProject(opened.root, host, opened, reader, lintProgressOf(parsed, host)));
  const diagnosis: FullDiagnosis =
    project && !reader
      ? { ...diagnoseFiles(project), deployments: deploymentSummariesOf(project.formation) }
      : finishReading(reader ?? createDoctor(), project);
  const mistaken = await findFileMistakenForLog(diagnosis, logs, host.cwd);
  if (mistaken) {
    const root = relativePath(host.cwd, mistaken.root);
    const command = root === '.' ? 'netsplit doctor' : `netsplit doctor ${root}`;
    throw new Failure(`\`${mistaken.file}\` is a file of a project, not a log. To diagnose the project, run \`${command}\`.`);
  }

  const shown = createPathFormatter(host.cwd, opened?.root ?? host.cwd);
  const textOf = (file: string) => {
    const source = opened?.disk.read(withForwardSlashes(path.resolve(opened.root, file)));
    return source?.kind === 'text' ? source.text : '';
  };
  const { status } = write(
    {
      findings: findingsFrom(diagnosis.causes, rules, asked, { input: logs[0] ?? shown('mix.exs'), shown, textOf }),
      baselineOf: () => baselineOf(manifest),
      describe: ({ summary }) => ({
        conclusion: describeDiagnosis(diagnosis, summary),
        pretty(report, colours) {
          const reported = new Set(findingsOf(report).map(({ finding }) => finding.rule.id));
          const left = { ...diagnosis, causes: diagnosis.causes.filter(({ id }) => reported.has(id)) };
          const text = diagnosisText(withShownPaths(left, shown), colours, parsed.has('all'), report.conclusion);
          return host.stdout.isTTY ? withMixPrefix(text, host.env) : text;
        },
        // `JSON.stringify` escapes only the control characters below U+0020, so `printableLines` handles the rest.
        json(report) {
          const { version, ...rest } = jsonReport(report);
          return `${printableLines(JSON.stringify({ version, ...diagnosis, toCheck: undefined, ...rest }, null, 2))}\n`;
        },
      }),
    },
    format,
  );
  return status;
}

/** Treats a lone directory argument as the project, unless `--project` or `--no-project` is given. Otherwise every argument is a log. */
function inputsOf(parsed: ParsedArguments, cwd: string): { readonly directory: string | undefined; readonly logs: readonly string[] } {
  rejectConflictingFlags(parsed, 'no-project', ['project', 'config']);
  const logs = [...new Set(parsed.positionals)];
  const [first, second] = logs;
  if (first === undefined && parsed.has('no-project'))
    throw new Failure('`--no-project` requires a log: pass a file, or `-` for standard input.');
  const isAlone = first !== undefined && first !== '-' && second === undefined && !parsed.has('project') && !parsed.has('no-project');
  return isAlone && isDirectory(first, cwd) ? { directory: first, logs: [] } : { directory: parsed.value('project'), logs };
}

/** Opens the project to diagnose. A missing project is an error only with `--project` or `isNeeded`; otherwise returns undefined. */
async function findProject(
  parsed: ParsedArguments,
  given: string | undefined,
  isNeeded: boolean,
  host: Host,
): Promise<(RunWorkspace & { readonly root: string }) | undefined> {
  if (parsed.has('no-project')) return undefined;
  const { cwd } = host;
  const directory = given ?? '.';
  const cache = cacheOf(parsed, host);
  const opened = await (parsed.has('config')
    ? openConfiguredWorkspace(parsed, directory, cwd, cache)
    : openWorkspace(cwd, [directory], { cache }));
  try {
    return { ...opened, root: await projectAt(directory, cwd, opened) };
  } catch (error) {
    if (parsed.has('project') || !(error instanceof Failure)) throw error;
    if (isNeeded) throw new Failure(`${error.message} To diagnose a log, pass a file, or \`-\` for standard input.`);
    return undefined;
  }
}

async function readLogs(files: readonly string[], parsed: ParsedArguments, host: Host): Promise<Doctor> {
  const { show } = statusLineOf(parsed, host);
  const reader = createDoctor();
  const empty: string[] = [];
  for (const file of files) {
    const isStdin = file === '-';
    const isTyped = isStdin && host.stdin.isTTY;
    const shown = isStdin ? 'standard input' : `\`${file}\``;
    if (isTyped) host.note('reading from the terminal: paste the log, then press Ctrl-D on an empty line.');
    reader.open(isStdin ? undefined : file);
    const source = isStdin ? host.stdin : bytesOfFile(path.resolve(host.cwd, file));
    // Show no progress before the first byte: the program that feeds the pipe may be prompting for a password.
    const bytes = isTyped ? source : withByteCount(source, (total) => show(`Reading ${shown}, ${(total / 1e6).toFixed(1)} MB`));
    if (!(await streamText(bytes, shown, reader.push))) empty.push(shown);
  }
  if (empty.length === files.length)
    throw new Failure(`nothing to diagnose: ${empty.join(', ')} ${files.length > 1 ? 'are' : 'is'} empty.`);
  for (const shown of empty) host.note(`${shown} is empty.`);
  return reader;
}
