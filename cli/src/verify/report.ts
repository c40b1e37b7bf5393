/** Turns the results of both versions into the verdict, the report, the record and the exit status. */
import type { Verdict, VerifyRun } from '../../../lab/verify/result';
import type { KnowledgeBase } from '../design/knowledge-base';
import { createPathFormatter } from '../files/shown-paths';
import type { LabCommandContext } from '../lab/command';
import { hasResult } from '../lab/summary';
import type { ParsedArguments } from '../options/arguments';
import type { ExitStatus, Host } from '../terminal/host';
import { oneLine } from '../terminal/text';
import { occurrencesOf, silencedFailures } from './findings';
import { jsonVerify } from './json';
import { isProductionUnchanged } from './production-code';
import { recordVerifiedFix, withoutKnowledgeBase } from './record';
import { formatVerdict, nextStep, reasonLines } from './text';

const exitStatusByVerdict: Readonly<Record<Verdict['verdict'], ExitStatus>> = { fixed: 0, 'not-fixed': 1, worse: 1, 'not-reproduced': 2 };

export async function reportVerdict(
  results: VerifyRun,
  parsed: ParsedArguments,
  host: Host,
  labRun: LabCommandContext,
  knowledgeBase?: KnowledgeBase,
): Promise<ExitStatus> {
  const root = labRun.project.requireRoot();
  const ran = { ...withoutKnowledgeBase(results, knowledgeBase), isCodeUnchanged: await isProductionUnchanged(results) };
  const verdict = labRun.lab.verdictOf(ran, await silencedFailures(ran, parsed, labRun, host.cwd));
  const recording = knowledgeBase && recordVerifiedFix(ran, verdict, knowledgeBase, parsed);
  const status = exitStatusByVerdict[verdict.verdict];
  const isVerbose = parsed.has('verbose');
  const next = oneLine(nextStep(ran, verdict, { parsed, host, root }, createPathFormatter(host.cwd, root)));
  const grave = verdict.reasons.filter(({ kind }) => kind !== 'accepted' && kind !== 'note');
  await labRun.report({
    root,
    occurrences: occurrencesOf(ran.after),
    // A change can be worse without any finding, and must not look like a pass in SARIF or JUnit.
    problems: status === 0 ? [] : [{ message: verdict.conclusion }, ...grave],
    statesProblems: true,
    hasStopped: ran.stopped !== undefined,
    keepsFiles: ran.stopped === 'interrupted' && !ran.after.checks.some(hasResult),
    ran: () => verdict.conclusion,
    coverage: (shown) => reasonLines(verdict, isVerbose, shown),
    pretty: (_report, shown, colours) => `${formatVerdict(ran, verdict, isVerbose, shown, colours)}${next}\n`,
    json: (report, shown) => ({ ...jsonVerify(report, ran, verdict, shown), ...recording }),
  });
  if (recording?.notRecorded) host.note(recording.notRecorded);
  return status === 1 && parsed.value('fail-on') === 'never' ? 0 : status;
}
