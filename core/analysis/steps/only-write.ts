/** Decides whether an edit of a lost update in a key-value store is known to be right without a run. `step-effects.ts` says why. */

import type { FileFacts } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { usesSameStore } from '../stores/store-calls';
import type { Code } from '../summaries/project-code';
import { stepAround, writesOf } from './step-effects';

/**
 * Whether the step of `write` writes nothing but the calls in `own`, which one edit covers. The edit does not cover an earlier read of the
 * store, which may test the old value.
 */
export function isOnlyWrite(code: Code, file: FileFacts, write: Call, own: readonly Expr[]): boolean {
  const step = stepAround(code, [write, file], [], own);
  return writesOf(step).length === 0 && !step.effects.some(({ isEarly, at: [e] }) => isEarly && usesSameStore(e, write));
}
