/** The next step after the tests on two nodes. */

import { isFor, option, quotedOption } from '../../../../core/lab/advice';
import { describeTestToWrite } from '../../../../core/lab/two-nodes';
import type { TestDrillReport } from '../../../../lab/two-nodes/result';
import type { PathFormatter } from '../../files/shown-paths';
import { blockedAdvice } from '../../lab/next-command';
import type { Report } from '../../output/report';
import { type SummaryOptions, twoNodeFindingsOf } from './findings';

export function nextStep(report: Report, run: TestDrillReport, asked: SummaryOptions, shown: PathFormatter): string {
  const { rolling, netsplit, isBlocked, isInGit } = asked;
  const again = (...words: string[]) => netsplit('drill', '--from-tests', ...(rolling ? ['--scenario', 'rolling'] : []), ...words);
  const failures = twoNodeFindingsOf(report).map(({ finding }) => finding.failure);
  const unknown = run.unexplained.filter(({ blame }) => blame === 'unknown');
  const files = [...new Set([...failures, ...unknown].map(({ test }) => shown(test.path)))];
  const { stores, tests, stopped } = run;
  const editable = failures.find(({ hasEdit }) => hasEdit)?.store;
  // `verify` compares with a commit, and restarts no node during a test. It too spreads some tests only if their file is named.
  const canVerify = isInGit && !failures.some(({ rule }) => rule === 'drill-state-lost-at-deploy');
  const check = canVerify
    ? netsplit('verify', '--from-tests', ...asked.files.filter((file) => /_test\.exs(?::\d+)*$/.test(file)))
    : again(...(files.length > 3 ? [] : files));
  if (editable && isFor('assistant')) return `${option('diff')} tries an edit. After your fix, run ${check}.`;
  if (editable)
    return `${again('--fix')} tries an edit for ${editable.name}, and applies it if your tests then pass. After your own fix, run ${check}.`;
  if (files.length > 0) return `After your fix, run ${check}.`;
  if (stopped || tests.ran === 0) return `${again()} runs all tests.`;
  if (isBlocked && tests.failing.length + tests.inconclusive.length > 0) return blockedAdvice();
  if (tests.failing.length === tests.ran) return `See that \`mix test\` passes, then run ${again()}.`;
  const missed = stores.find(({ status }) => status === 'not-crossed');
  if (missed || tests.onTwoNodes === 0) return `Write ${describeTestToWrite(missed?.name)}. Then run ${again()}.`;
  if (tests.passed > 0 || stores.some(({ status }) => status === 'passed')) {
    const cut = `No partition was tried: ${netsplit('drill', '--scenario', 'cut')} with ${quotedOption('write')} and ${quotedOption('observe')} does that.`;
    return rolling ? cut : `${cut} ${again('--scenario', 'rolling')} shows what a deploy loses.`;
  }
  return `${netsplit('race', '--from-tests')} runs the calls of your tests at the same time.`;
}
