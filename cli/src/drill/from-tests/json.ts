/** The JSON report of `netsplit drill --from-tests`: that of `check`, plus the stores and tests. See docs/lab/json.md. */

import type { Store, Test } from '../../../../lab/history/steps';
import type { StoreFailure, TestDrillReport } from '../../../../lab/two-nodes/result';
import type { PathFormatter } from '../../files/shown-paths';
import { jsonReport } from '../../format/json';
import { jsonPlace } from '../../lab/findings';
import type { Report } from '../../output/report';
import { adviceForStore } from './advice';
import { hasTwoNodeVerdict, type SummaryOptions, storeFindingsOf, storesOf } from './findings';
import { coverageOf, verdictOf } from './text';

export function jsonTestDrill(report: Report, run: TestDrillReport, asked: SummaryOptions, shown: PathFormatter) {
  const { findings, summary, ...rest } = jsonReport(report);
  const { tests, notes, stopped } = run;
  const stores = storesOf(report, run);
  const jsonTest = (test: Test) => ({ ...test, ...jsonPlace(test, shown) });
  const jsonStore = ({ declared, configured, ...store }: Store) => ({
    ...store,
    ...(configured && { configured: jsonPlace(configured, shown) }),
    ...(declared && { declared: jsonPlace(declared, shown) }),
  });
  const jsonFailure = (failure: StoreFailure) => {
    const { place, read, store, test, steps, fix: _, ...own } = failure;
    return {
      ...own,
      ...jsonPlace(place, shown),
      ...(read && { read: jsonPlace(read, shown) }),
      store: jsonStore(store),
      test: jsonTest(test),
      steps: steps.map(({ place: at, ...step }) => ({ ...step, ...jsonPlace(at, shown) })),
      remedy: adviceForStore(failure),
    };
  };
  return {
    ...rest,
    findings: storeFindingsOf(report).map(({ finding }, index) => ({ ...findings[index], twoNodes: jsonFailure(finding.failure) })),
    stores: stores.map(({ written, ...store }) => ({
      ...jsonStore(store),
      ...(written && { written: jsonPlace(written, shown) }),
    })),
    tests: { ...tests, failing: tests.failing.map(jsonTest), inconclusive: tests.inconclusive.map(jsonTest) },
    notes,
    coverage: coverageOf(report, run, shown),
    verdict: report.isInconclusive ? verdictOf(report, run, asked) : report.conclusion,
    ...(stopped && { stopped: stopped.why }),
    summary: { ...summary, crossed: stores.filter(hasTwoNodeVerdict).length },
  };
}
