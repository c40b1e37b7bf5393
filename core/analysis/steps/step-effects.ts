/**
 * Lists all that a step does: the function around an update, its callers, and what they call.
 *
 * Two overlapping duplicates of a racy update write the same value, but after any cure both count. That is wrong for a step that may
 * happen only once, and such a step has to record that it happened. So an edit must know each of the step's reads and writes.
 */

import { ancestorsOf, exprsIn, type FunctionDef, functionClauseOf, parentOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { mayHaveHiddenCallers } from '../calls/hidden-callers';
import { type ExprInFile, referencesTo } from '../calls/references';
import type { Code } from '../summaries/project-code';
import { precedes, reachedFrom } from '../values/data-flow';
import { type CallEffect, isInvocation, maxFunctions, runOf } from './call-effects';
import { mayAdmitOnce } from './once-only-gates';
import { mayHaveSender } from './senders';

export interface Effect extends CallEffect {
  /** False if it runs after the update. */
  readonly isEarly: boolean;
}

export interface Step {
  /** The update, and each call that leads to it. */
  readonly sites: readonly ExprInFile[];
  readonly effects: readonly Effect[];
}

/** Describes the step around `update`, which adds to `fields`. The calls in `own` are left out, with all that they run. */
export function stepAround(code: Code, update: ExprInFile, fields: readonly string[], own: readonly Expr[] = []): Step {
  const seen = new Set<FunctionDef>();
  const sites = [
    ...reachedFrom([update], ([e, file]) => {
      const def = functionClauseOf(file, e)?.def;
      if (!def || seen.has(def) || seen.size > maxFunctions) return [];
      seen.add(def);
      return referencesTo(code, file, def);
    }),
  ];
  const skipped = new Set([...own, ...sites.slice(1).map(([e]) => e)]);
  const effectsOn = (isEarly: boolean): readonly Effect[] => {
    const start = sites.flatMap(([site, file]) => {
      const clause = functionClauseOf(file, site);
      // A call that is given the site in a function, as in `once(key, fn -> … end)`, also runs before it.
      const runners = [site, ...ancestorsOf(file, site)]
        .filter(({ kind }) => kind === 'fn' || kind === 'capture')
        .map((e) => parentOf(file, e));
      const isOnSide = (e: Expr): boolean =>
        isEarly ? e === site || runners.includes(e) || precedes(file, e, site) : e !== site && precedes(file, site, e);
      return (clause ? exprsIn(file, clause) : file.exprs).filter((e) => isInvocation(e) && isOnSide(e)).map((e): ExprInFile => [e, file]);
    });
    return runOf(code, start, ([e]) => skipped.has(e)).effects.map((effect) => ({ ...effect, isEarly }));
  };
  const references = sites.map(([e]) => e);
  const unknown: Step = { sites, effects: [{ kind: 'unknown', at: update, isEarly: true }] };
  if (seen.size > maxFunctions || [...seen].some((def) => mayHaveHiddenCallers(code, def, references))) return unknown;
  if (sites.some((site) => mayHaveSender(code, site))) return unknown;
  const effects = [...effectsOn(true), ...effectsOn(false)];
  return effects.some(({ kind }) => kind === 'unknown') || mayAdmitOnce(code, sites, effects, fields) ? unknown : { sites, effects };
}

/** The effects that may change stored state. */
export const writesOf = ({ effects }: Step): readonly Effect[] => effects.filter(({ kind }) => kind !== 'reads');
