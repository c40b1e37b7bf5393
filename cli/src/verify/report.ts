/** Turns the results of both versions into the verdict, the report, the record and the exit status. */
import type { Verdict, VerifyRun } from '../../../lab/verify/result';
import type { KnowledgeBase } from '../design/knowledge-base';
import type { LabCommandContext } from '../lab/command';
import { hasResult } from '../lab/summary';
import type { ParsedArguments } from '../options/arguments';
import type { ExitStatus, Host } from '../terminal/host';
import { occurrencesOf, silencedFailures } from './findings';
import { jsonVerify } from './json';
import { openStateOf } from './open-state';
import { isProductionUnchanged } from './production-code';
import { recordVerifiedFix, withoutKnowledgeBase } from './record';
import { verifyView } from './view';

const exitStatusByVerdict: Readonly<Record<Verdict['verdict'], ExitStatus>> = { fixed: 0, 'not-fixed': 1, worse: 1, 'not-reproduced': 2 };

export async function reportVerdict(
  results: VerifyRun,
  parsed: ParsedArguments,
  host: Host,
  labRun: LabCommandContext,
  knowledgeBase?: KnowledgeBase,
): Promise<ExitStatus> {
  const root = labRun.project.requireRoot();
  const { twoNodes } = results.after;
  const open = twoNodes && (await openStateOf(root, twoNodes, labRun, host.cwd, parsed.value('config')));
  const ran = {
    ...withoutKnowledgeBase(results, knowledgeBase),
    isCodeUnchanged: await isProductionUnchanged(results),
    ...(open && { open }),
  };
  const silenced = await silencedFailures(ran, parsed, labRun, host.cwd);
  const judge = (run: VerifyRun) => labRun.lab.verdictOf(run, silenced);
  const verdict = judge(ran);
  const recording = knowledgeBase && recordVerifiedFix(ran, judge, knowledgeBase, parsed);
  const status = exitStatusByVerdict[verdict.verdict];
  const grave = verdict.reasons.filter(({ kind }) => kind !== 'accepted' && kind !== 'note');
  await labRun.report({
    root,
    occurrences: occurrencesOf(ran.after),
    // A change can be worse without any finding, and must not look like a pass in SARIF or JUnit.
    problems: status === 0 ? [] : [{ message: verdict.conclusion }, ...grave],
    statesProblems: true,
    hasStopped: ran.stopped !== undefined,
    keepsFiles: ran.stopped === 'interrupted' && !ran.after.checks.some(hasResult),
    view: (_, shown, ending) => verifyView(ran, verdict, shown, ending),
    json: (report, shown) => ({ ...jsonVerify(report, ran, verdict, shown), ...recording }),
  });
  if (recording?.notRecorded) host.note(recording.notRecorded);
  return status === 1 && parsed.value('fail-on') === 'never' ? 0 : status;
}
