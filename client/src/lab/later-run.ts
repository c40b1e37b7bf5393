/** Which result of a run belongs on a page that was open before it. */
import type { ScenarioResult } from './cli';

export interface Ran<Result> {
  /** The id of its item in the Testing view. */
  readonly item: string;
  readonly result: Result;
}

const worstFirst: readonly ScenarioResult['status'][] = ['failed', 'inconclusive', 'not-run', 'skipped', 'survived', 'passed'];

/**
 * After a fix, a recorded call runs other statements and is another scenario. So a page whose item `isGone` follows the scenarios of its
 * name, and shows a pass only if they all pass.
 */
export function resultFor<Result extends ScenarioResult>(
  page: { readonly item: string; readonly name: string; readonly isGone: boolean },
  all: readonly Ran<Result>[],
): Ran<Result> | undefined {
  const own = all.filter(({ item, result }) => (page.isGone ? result.name === page.name : item === page.item));
  return own.sort((a, b) => worstFirst.indexOf(a.result.status) - worstFirst.indexOf(b.result.status))[0];
}
