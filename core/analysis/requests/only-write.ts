/** Decides whether an edit of a lost update in a key-value store is known to be right without a run. `request-trace.ts` says why. */

import type { FileFacts } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { usesSameStore } from '../stores/store-calls';
import type { Code } from '../summaries/project-code';
import type { RepeatRisk } from './outside-checks';
import { repeatRisksOf, unlessTooLarge } from './repeat-risks';
import { isFullyKnown, type RequestTrace, requestAround, writesOf } from './request-trace';

/**
 * Whether the request around `write` writes nothing but the calls in `own`, so that `--fix` may apply an edit that covers them. It accepts
 * less than a suggestion does: the state of an Agent counts as unknown.
 */
export function isOnlyWrite(code: Code, file: FileFacts, write: Call, own: readonly Expr[]): boolean {
  const request = requestAround(code, [write, file], [], own, true);
  return writesNothingElse(request, write) && request.effects().every(({ at: [e] }) => e.kind !== 'call' || e.module !== 'Agent');
}

/** The edit does not cover an earlier read of the store, which may test the old value. */
const writesNothingElse = (request: RequestTrace, write: Call): boolean =>
  isFullyKnown(request) &&
  writesOf(request).length === 0 &&
  !request.effects().some(({ isEarly, at: [e] }) => isEarly && usesSameStore(e, write));

/** The lines because of which an edit that makes the calls in `own` atomic may let a repeated request count twice. */
export const storeRepeatRisksOf = (code: Code, file: FileFacts, write: Call, own: readonly Expr[]): readonly RepeatRisk[] =>
  unlessTooLarge([write, file], () => {
    const request = requestAround(code, [write, file], [], own);
    if (writesNothingElse(request, write)) return [];
    return repeatRisksOf(code, request, {
      sums: [],
      columnsOf: () => [],
      own,
      isCovered: (e) => own.includes(e),
      counts: true,
      isKnownSound: false,
    });
  });
