/** The next-step advice that ends a terminal report. It is not sent as an event, so editors never show it. */

import type { TestDrillReport } from '../../../../lab/two-nodes/result';
import type { PathFormatter } from '../../files/shown-paths';
import { blockedAdvice, namesAllowFlag } from '../../lab/blocked';
import type { Report } from '../../output/report';
import { type SummaryOptions, storeFindingsOf } from './findings';

export function nextStep(report: Report, run: TestDrillReport, { rolling, netsplit }: SummaryOptions, shown: PathFormatter): string {
  const again = (...words: string[]) => netsplit('drill', '--from-tests', ...(rolling ? ['--scenario', 'rolling'] : []), ...words);
  const failures = storeFindingsOf(report).map(({ finding }) => finding.failure);
  const files = [...new Set(failures.map(({ test }) => shown(test.path)))];
  const { stores, tests, stopped } = run;
  const editable = failures.find(({ hasEdit }) => hasEdit);
  const rerun = again(...(files.length > 3 ? [] : files));
  if (editable)
    return `${again('--fix')} tries an edit for ${editable.store.name}, and applies it if your tests then pass. After your own fix, run ${rerun}.`;
  if (failures.length > 0) return `After your fix, run ${rerun}.`;
  if (stopped || tests.ran === 0) return `${again()} runs all tests.`;
  if ([...tests.failing, ...tests.inconclusive].some(({ reason }) => namesAllowFlag(reason))) return blockedAdvice;
  if (tests.failing.length === tests.ran) return `See that \`mix test\` passes, then run ${again()}.`;
  const missed = stores.find(({ status }) => status === 'not-crossed');
  if (missed) return `Add a test that writes ${missed.name} in one request and reads it in the next, then run ${again()}.`;
  if (stores.some(({ status }) => status === 'passed')) {
    const cut = `No partition was tried: ${netsplit('drill', '--scenario', 'cut')} with \`--write\` and \`--observe\` does that.`;
    return rolling ? cut : `${cut} ${again('--scenario', 'rolling')} shows what a deploy loses.`;
  }
  return `${netsplit('race', '--from-tests')} runs the calls of your tests at the same time.`;
}
