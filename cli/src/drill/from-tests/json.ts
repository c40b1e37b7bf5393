/** The JSON report of `netsplit drill --from-tests`: that of `check`, plus the stores and tests. See docs/lab/json.md. */

import type { TestDrillReport } from '../../../../lab/two-nodes/result';
import type { PathFormatter } from '../../files/shown-paths';
import { jsonReport } from '../../format/json';
import { jsonPlace } from '../../lab/findings';
import type { Report } from '../../output/report';
import { jsonFailure, jsonStore, jsonTest, jsonUnexplained } from './failure';
import { hasTwoNodeVerdict, type SummaryOptions, storesOf, twoNodeFindingsOf } from './findings';
import { coverageOf, verdictOf } from './view';

export function jsonTestDrill(report: Report, run: TestDrillReport, asked: SummaryOptions, shown: PathFormatter) {
  const { findings, summary, ...rest } = jsonReport(report);
  const { tests, notes, stopped } = run;
  const stores = storesOf(report, run);
  return {
    ...rest,
    findings: twoNodeFindingsOf(report).map(({ finding }, index) => ({
      ...findings[index],
      twoNodes: jsonFailure(finding.failure, shown),
    })),
    stores: stores.map(({ written, crossedReads: _, ...store }) => ({
      ...jsonStore(store, shown),
      ...(written && { written: jsonPlace(written, shown) }),
    })),
    tests: {
      ...tests,
      failing: tests.failing.map((test) => jsonTest(test, shown)),
      inconclusive: tests.inconclusive.map((test) => jsonTest(test, shown)),
      unexplained: run.unexplained.map((failure) => jsonUnexplained(failure, shown)),
    },
    notes,
    coverage: coverageOf(report, run, asked, shown),
    verdict: report.isInconclusive ? verdictOf(report, run, asked) : report.conclusion,
    ...(stopped && { stopped: stopped.why }),
    summary: { ...summary, crossed: stores.filter(hasTwoNodeVerdict).length },
  };
}
