/** `netsplit drill --from-tests`: serve the steps of the project's tests from two nodes, and report state that only one of them has. */
import path from 'node:path';
import type { TestDrillReport } from '../../../../lab/drill/from-tests/result';
import { readChanges } from '../../git/changed-files';
import type { LabRun, Outcome } from '../../lab/command';
import { readRunOptions } from '../../lab/flags';
import type { LabEvent, Narration } from '../../lab/progress';
import { runInLab } from '../../lab/run';
import type { Parsed } from '../../options/arguments';
import type { ExitStatus, Host } from '../../terminal/host';
import { readFromTests } from '../options';
import { occurrencesOf, problemsOf } from './findings';
import { jsonTestDrill } from './json';
import { type Asked, coverageOf, formatTestDrill, verdictOf } from './text';

const narration: Narration<LabEvent & { readonly test: string }> = {
  isFrequent: false,
  unit: 'Test',
  json: (event) => event,
  status: ({ test }) => [test],
};

export async function runFromTests(parsed: Parsed, host: Host, labRun: LabRun): Promise<ExitStatus> {
  const { rolling } = readFromTests(parsed);
  const limits = readRunOptions(parsed);
  const root = labRun.project.requireRoot();
  const since = parsed.value('changed-since');
  const changes = since === undefined ? undefined : readChanges(since, root);
  const testFiles = parsed.positionals.map((file) => path.relative(root, path.resolve(host.cwd, file)) || '.');
  const ran = await runInLab(parsed, host, root, narration, ({ onEvent, ...options }) => {
    let start: number | undefined;
    return labRun.lab.drillFromTests({
      ...limits,
      ...options,
      testFiles,
      rolling,
      changes,
      onTest({ name }, finished, total) {
        start ??= performance.now();
        const remainingMs = finished && Math.round(((performance.now() - start) / finished) * (total - finished));
        onEvent({ type: 'progress', finished, total, remainingMs, test: name });
      },
    });
  });
  const asked = { rolling, since, project: parsed.value('project'), isShard: parsed.has('shard') };
  return (await labRun.report(outcomeOf(ran, asked, host.stdout.columns || 140))).status;
}

export function outcomeOf(run: TestDrillReport, asked: Asked, width: number): Outcome {
  return {
    root: run.root,
    occurrences: occurrencesOf(run),
    problems: problemsOf(run),
    hasStopped: run.stopped !== undefined,
    ran: (report) => verdictOf(report, run, asked),
    coverage: (shown, report) => coverageOf(report, run, shown),
    pretty: (report, shown, colours) => formatTestDrill(report, run, asked, shown, colours, width),
    json: (report, shown) => jsonTestDrill(report, run, shown),
  };
}
