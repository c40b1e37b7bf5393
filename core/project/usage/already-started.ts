/** Determines what a `start_link` returns when its name is already registered. */

import { alreadyStartedResult, outcomesOf } from '../../analysis/solver/outcomes';
import { usesVariableBoundIn } from '../../analysis/values/bindings';
import { resultsOf } from '../../analysis/values/data-flow';
import type { FileFacts } from '../../elixir/facts';
import { type Call, type Expr, isAtom, tupleItems } from '../../elixir/ir';

/**
 * The result of `start_link` when the name is taken: an `error`, `:ignore`, or `foreign`, meaning `{:ok, pid}` with the existing process's
 * pid.
 */
export interface NameTakenResult {
  readonly kind: 'error' | 'foreign' | 'ignore';
  /** The returned expression. */
  readonly at: Expr;
}

/**
 * Classifies what the enclosing function returns when `start` fails with `:already_started`. Returns undefined if that is unknown or fits
 * no single kind.
 */
export function resultWhenNameTaken(file: FileFacts, start: Call): NameTakenResult | undefined {
  const outcomes = outcomesOf(file, start, alreadyStartedResult);
  const fails = outcomes.some(({ kind }) => kind === 'returned' || kind === 'unmatched');
  const { branch } = outcomes.find(({ kind }) => kind === 'named') ?? outcomes.find(({ kind }) => kind === 'taken') ?? {};
  if (!branch || branch.guard) return fails && !branch ? { kind: 'error', at: start } : undefined;
  const answers = resultsOf(branch.body).map((at): NameTakenResult | undefined => {
    const [tag, value] = tupleItems(at, 2);
    if (isAtom(tag, 'ok') && value?.kind === 'variable' && usesVariableBoundIn(file, value, branch.pattern.range))
      return { kind: 'foreign', at };
    if (isAtom(at, 'ignore')) return { kind: 'ignore', at };
    return isAtom(tag, 'error') || (at.kind === 'variable' && fails) ? { kind: 'error', at } : undefined;
  });
  return answers.every((answer) => answer?.kind === answers[0]?.kind) ? answers[0] : undefined;
}
