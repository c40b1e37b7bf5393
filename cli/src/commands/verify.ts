/** `netsplit verify`: run the race and drill files before and after a change, and say whether it is a fix. */
import path from 'node:path';
import type { Verdict, VerifyProgress } from '../../../lab/verify/result';
import { knowledgeBaseOf } from '../design/knowledge-base';
import { createPathFormatter } from '../files/shown-paths';
import { type LabCommandContext, labCommand } from '../lab/command';
import type { ProgressFormatter } from '../lab/progress';
import { runInLab } from '../lab/run';
import { describeFlags, type ParsedArguments } from '../options/arguments';
import type { ExitStatus, Host } from '../terminal/host';
import { oneLine } from '../terminal/text';
import { occurrencesOf, silencedFailures } from '../verify/findings';
import { jsonVerify } from '../verify/json';
import { readVerifyOptions, verifyFlags } from '../verify/options';
import { isProductionUnchanged } from '../verify/production-code';
import { recordVerifiedFix, withoutKnowledgeBase } from '../verify/record';
import { formatVerdict, nextStep, reasonLines } from '../verify/text';

const help = `Check a fix: run your race and drill files on the code of a commit and on the working tree, and compare the results.
Also run the tests and, beside drill files, the default scenarios.

Usage: netsplit verify [FLAG…] [FILE[:LINE]…] [--against REF]

FILE is a race file, a drill file or a directory of them (default: test/netsplit), or the directory of a project.

This runs both versions of your code, as race and drill do. Ecto Repos use a scratch database; mail, HTTP calls and
other stores are real without --offline. Ctrl-C stops it and reports the results so far. docs/lab/verify.md is the manual.

Flags:
${describeFlags(verifyFlags)}

Exit status: 0 fixed; 1 not fixed, or worse; 2 not reproduced, inconclusive, or could not run.

Examples:
  netsplit verify
  netsplit verify test/netsplit/shop.race.exs --offline
  netsplit verify --write --root-cause 'The election had no quorum check.'
  netsplit verify --against origin/main --format json
`;

export const verify = labCommand({
  name: 'verify',
  summary: 'check that a change fixes what a race or a drill shows, and breaks nothing',
  help,
  flags: verifyFlags,
  run,
});

const exitStatusByVerdict: Readonly<Record<Verdict['verdict'], ExitStatus>> = { fixed: 0, 'not-fixed': 1, worse: 1, 'not-reproduced': 2 };

const progressFormatter: ProgressFormatter<VerifyProgress> = { isFrequent: true, json: (event) => event, status: ({ text }) => [text] };

async function run(parsed: ParsedArguments, host: Host, labRun: LabCommandContext): Promise<ExitStatus> {
  const { lab, project } = labRun;
  const asked = { ...readVerifyOptions(parsed, labRun, host.cwd), bundle: path.join(host.bundles, 'lab.js') };
  const root = project.requireRoot();
  const knowledgeBase = knowledgeBaseOf(parsed, host);
  const results = await runInLab(parsed, host, root, progressFormatter, (options) => lab.verify({ ...asked, ...options }));
  const ran = { ...withoutKnowledgeBase(results, knowledgeBase), isCodeUnchanged: await isProductionUnchanged(results) };
  const verdict = lab.verdictOf(ran, await silencedFailures(ran, parsed, labRun, host.cwd));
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
    ran: () => verdict.conclusion,
    coverage: (shown) => reasonLines(verdict, isVerbose, shown),
    pretty: (_report, shown, colours) => `${formatVerdict(ran, verdict, isVerbose, shown, colours)}${next}\n`,
    json: (report, shown) => ({ ...jsonVerify(report, ran, verdict, shown), ...recording }),
  });
  if (recording?.notRecorded) host.note(recording.notRecorded);
  return status === 1 && parsed.value('fail-on') === 'never' ? 0 : status;
}
