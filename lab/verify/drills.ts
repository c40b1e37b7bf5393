/** Runs drills on one version, and returns a `Check` result for each scenario. */
import { type DrillOptions, type DrillPlanner, drill } from '../drill/drill';
import { judge } from '../drill/judge/judge';
import { withOverrides } from '../drill/planning/outline';
import type { DrillStatus } from '../drill/result';
import type { DrillSpec } from '../drill/spec';
import type { DrillHistory } from '../history/drill';
import { repetitionsWithFault } from './first-fault';
import type { Check } from './result';
import { scriptCallsIn, servicesEverProvided, servicesIn } from './services';

export async function drillChecks(kind: Check['kind'], planner: DrillPlanner, options: DrillOptions): Promise<readonly Check[]> {
  const { histories } = await drill(planner, options);
  return histories.flatMap((history) => checksOf(kind, history));
}

const clusterSettingKeys: readonly string[] = ['nodes', 'nodeNames', 'settleMs', 'consoleName'];

/**
 * Returns the default drill, with the cluster settings of the first drill file: the application may depend on that size or those node
 * names.
 */
export function defaultDrillOf([first = {}]: readonly DrillSpec[], overrides: DrillSpec): DrillSpec {
  const spec = withOverrides(first, overrides);
  const nodes = spec.split?.reduce((sum, size) => sum + size);
  return { ...(nodes && { nodes }), ...Object.fromEntries(Object.entries(spec).filter(([key]) => clusterSettingKeys.includes(key))) };
}

const checkStatusByDrillStatus: Readonly<Record<DrillStatus, Check['status']>> = {
  failed: 'failed',
  passed: 'passed',
  survived: 'survived',
  inconclusive: 'inconclusive',
  'not-run': 'inconclusive',
};

function checksOf(kind: Check['kind'], history: DrillHistory): readonly Check[] {
  const { id, name, place, acceptUnavailable, repeat } = history.drill;
  const { scenarios, failures, watched } = judge(history);
  const basics = servicesEverProvided(history);
  return scenarios.map(({ scenario, status, reason, runs }): Check => {
    const isSkipped = status === 'not-run' && history.skipped?.some((each) => each.scenario === scenario);
    return {
      id: `${id}:${scenario}`,
      kind,
      name: kind === 'default' ? `default scenario ${scenario}` : `${name} (${scenario})`,
      place,
      status: isSkipped ? 'skipped' : checkStatusByDrillStatus[status],
      reason,
      failures: failures.filter((failure) => failure.scenario === scenario),
      acceptUnavailable,
      runs: runs.of,
      failedRuns: runs.failed,
      drill: { id, name, repeat },
      watchesOwnCode: Object.values(watched.own ?? {}).some((list) => list.length > 0),
      basics,
      ...(scenario === 'steps' && { faultedRepetitions: repetitionsWithFault(history) }),
      services: history.clusters.flatMap((timeline) => servicesIn(history, timeline, scenario)),
      calls: history.clusters.map((timeline) => scriptCallsIn(timeline, history.drill.nodes)).filter((calls) => calls.length > 0),
    };
  });
}
