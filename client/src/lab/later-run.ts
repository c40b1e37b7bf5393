/** Chooses which result of a new run replaces the one on an open page. */
import type { FailureView, ResultView } from '../../../core/picture/view';

export interface ItemResult<Result> {
  /** The id of the result's item in the Testing view. */
  readonly item: string;
  readonly result: Result;
}

const statusesWorstFirst: readonly ResultView['status'][] = ['failed', 'inconclusive', 'info', 'not-run', 'skipped', 'survived', 'passed'];

/**
 * Returns the worst result for the page's item. If the item is gone, matches by scenario name instead: a fix changes the SQL that a test
 * runs, and with it the id of the scenario derived from that test.
 */
export function resultFor<Result extends Pick<ResultView, 'name' | 'status'>>(
  page: { readonly item: string; readonly name: string; readonly isGone: boolean },
  all: readonly ItemResult<Result>[],
): ItemResult<Result> | undefined {
  const own = all.filter(({ item, result }) => (page.isGone ? result.name === page.name : item === page.item));
  return own.sort((a, b) => statusesWorstFirst.indexOf(a.result.status) - statusesWorstFirst.indexOf(b.result.status))[0];
}

/** Returns the failure of a new result that is most like the one on the page. */
export function failureAfter(shown: FailureView | undefined, { status, failures }: ResultView): FailureView | undefined {
  const real = status === 'failed' ? failures.filter(({ severity }) => severity !== 'info') : [];
  const alike = real.filter(({ rule, store }) => (store ? store.name === shown?.store?.name : rule === shown?.rule));
  return alike.find(({ line }) => line === shown?.line) ?? alike[0] ?? real[0];
}
