import { repositoryOf } from '../../../../host/paths';
import type { StoreFailure, TestDrillReport } from '../../../../lab/two-nodes/result';
import type { LabCommandContext, LabOutcome } from '../../lab/command';
import { formatProjectCommand } from '../../lab/next-command';
import { hasResult } from '../../lab/summary';
import type { ParsedArguments } from '../../options/arguments';
import { readFixOptions } from '../../race/fix/flags';
import { reportFixes } from '../../race/fix/report';
import type { ExitStatus, Host } from '../../terminal/host';
import { readFromTestsOptions } from '../options';
import { occurrencesOf, problemsOf, type ShownFailure, type SummaryOptions } from './findings';
import { attemptsOf, editsFor } from './fix';
import { jsonTestDrill } from './json';
import { testDrillView } from './view';

export async function reportTestDrill(
  ran: TestDrillReport,
  parsed: ParsedArguments,
  host: Host,
  labRun: LabCommandContext,
): Promise<ExitStatus> {
  const fixing = readFixOptions(parsed, host.cwd);
  const asked = {
    ...readFromTestsOptions(parsed),
    since: parsed.value('changed-since'),
    isVerbose: parsed.has('verbose'),
    netsplit: (...words: string[]) => formatProjectCommand({ parsed, host, root: ran.root }, ...words),
    files: parsed.positionals,
    isInGit: repositoryOf(ran.root) !== undefined,
    isShard: parsed.has('shard'),
    isBlocked: labRun.blocked.length > 0,
  };
  if (fixing) {
    const outcome = outcomeOf(ran, asked);
    const found = await labRun.preview(outcome);
    const attempts = attemptsOf(found, ran, fixing);
    const proofs = { root: ran.root, fixes: attempts.map(({ fix }) => fix), ...(ran.stopped && { stopped: ran.stopped.why }) };
    const chosen = attempts.map((attempt) => attempt.chosen);
    return (await reportFixes(proofs, { fixing, outcome, found, chosen, field: 'twoNodes' }, labRun, host)).status;
  }
  const failures: (StoreFailure & ShownFailure)[] = [];
  for (const failure of ran.failures)
    failures.push({ ...failure, hasEdit: (await editsFor(failure, ran.root, new Map(), host.note)).length > 0 });
  return (await labRun.report(outcomeOf({ ...ran, failures }, asked))).status;
}

function outcomeOf(run: TestDrillReport, asked: SummaryOptions): LabOutcome {
  return {
    root: run.root,
    occurrences: occurrencesOf(run),
    problems: problemsOf(run),
    hasStopped: run.stopped !== undefined,
    keepsFiles: run.stopped?.why === 'interrupted' && !run.stores.some(hasResult),
    view: (report, shown) => testDrillView(report, run, asked, shown),
    json: (report, shown) => jsonTestDrill(report, run, asked, shown),
  };
}
