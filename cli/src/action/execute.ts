/** Runs one `netsplit` command as a child process, which writes all report formats in a single run. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { withoutSignature } from '../files/earlier-output';
import type { ExitStatus } from '../terminal/host';
import { shellQuote } from '../terminal/text';
import type { Plan, PlannedCommand } from './plan';

const reportExtensions = { github: 'annotations', markdown: 'md', pretty: 'txt', sarif: 'sarif', json: 'json' };

export interface CommandResult {
  readonly command: PlannedCommand;
  readonly status: ExitStatus;
  /** The tail of the command's stderr if the status is 2, otherwise empty. */
  readonly problem: string;
  /** Returns the report in this format, or '' if the command did not write it. */
  report(format: keyof typeof reportExtensions): string;
}

export const drillHtmlPath = (reports: string): string => path.join(reports, 'drill.html');

export async function runPlannedCommand(command: PlannedCommand, { cwd, reports }: Plan, cancelled: AbortSignal): Promise<CommandResult> {
  const { name, since, shard } = command;
  const fileOf = (extension: string) => path.join(reports, `${name}.${extension}`);
  const asked = [...(since ? [`--changed-since=${since}`] : []), ...(shard ? [`--shard=${shard}`] : []), ...command.args];
  const outputs = [
    '--format=pretty',
    ...Object.entries(reportExtensions).map(([format, extension]) => `--output-file=${format}:${fileOf(extension)}`),
    ...(name === 'drill' && !command.args.includes('--from-tests')
      ? [`--html=${drillHtmlPath(reports)}`, `--history=${fileOf('history.json')}`]
      : []),
  ];
  console.log(['$ netsplit', name, ...asked.map(shellQuote)].join(' '));
  const child = spawn(process.execPath, [path.join(__dirname, 'cli.js'), name, ...outputs, ...asked], {
    cwd,
    env: { ...process.env, ...command.env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  cancelled.addEventListener('abort', () => child.kill('SIGINT'));
  // Send stderr to stdout too. The runner reads the two in no fixed order, so stderr could arrive after workflow commands are re-enabled.
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').pipe(process.stdout, { end: false });
  let notes = '';
  child.stderr.on('data', (text: string) => (notes = (notes + text).slice(-3000)));
  const [code, signal] = await once(child, 'close');

  const report: CommandResult['report'] = (format) =>
    existsSync(fileOf(reportExtensions[format])) ? withoutSignature(readFileSync(fileOf(reportExtensions[format]), 'utf8')) : '';
  // Trust the exit code only if there is a report: Node also exits with 1 when it crashes, and `--help` with 0.
  if ((code === 0 || code === 1) && existsSync(fileOf(reportExtensions.sarif))) return { command, status: code, problem: '', report };
  const ending = code === 2 ? '' : `It exited with ${signal ?? code}, without a complete report.`;
  return { command, status: 2, problem: stripVTControlCharacters(notes + ending).trim(), report };
}
