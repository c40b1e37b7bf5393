/** `netsplit drill --from-tests`: serve the steps of the project's tests from two nodes, and report state that only one of them has. */
import path from 'node:path';
import { readChanges } from '../../git/changed-files';
import type { LabCommandContext } from '../../lab/command';
import { readRunOptions } from '../../lab/flags';
import { runInLab } from '../../lab/run';
import type { ParsedArguments } from '../../options/arguments';
import { readFixOptions } from '../../race/fix/flags';
import type { ExitStatus, Host } from '../../terminal/host';
import { readFromTestsOptions } from '../options';
import { occurrenceOf } from './failure';
import { editsFor, findingsToFix } from './fix';
import { reportTestDrill } from './report';

export async function runFromTests(parsed: ParsedArguments, host: Host, labRun: LabCommandContext): Promise<ExitStatus> {
  const { rolling } = readFromTestsOptions(parsed);
  const fixing = readFixOptions(parsed, host.cwd);
  const limits = readRunOptions(parsed);
  const root = labRun.project.requireRoot();
  const since = parsed.value('changed-since');
  const changes = since === undefined ? undefined : readChanges(since, root);
  const testFiles = parsed.positionals.map((file) => path.relative(root, path.resolve(host.cwd, file)) || '.');
  const ran = await runInLab(parsed, host, labRun, {}, ({ onEvent, ...options }) => {
    let start: number | undefined;
    return labRun.lab.drillFromTests({
      ...limits,
      ...options,
      testFiles,
      rolling,
      changes,
      editsFor:
        fixing &&
        (async (failure, _, texts) => {
          // Build no edits for a finding that a comment, the configuration or the baseline suppresses.
          const found = await labRun.preview({ root, occurrences: [occurrenceOf(failure)] });
          return findingsToFix(found, fixing).length > 0 ? editsFor(failure, root, texts, host.note) : [];
        }),
      onTest({ name }, finished, total) {
        start ??= performance.now();
        const remainingMs = finished && Math.round(((performance.now() - start) / finished) * (total - finished));
        onEvent({ type: 'progress', finished, total, remainingMs, test: name });
      },
    });
  });
  return reportTestDrill(ran, parsed, host, labRun);
}
