/** Conditions that suppress a finding and need the whole project to decide. A rule lists them in `unless`, as plain data. */

import { OutOfSteps, withSeparateBudget } from '../elixir/step-budget';
import { noteCap } from '../incremental/caps';
import type { Place } from '../text/positions';
import { type CallSite, type ConditionEvidence, placeOf, stepAt, summaryKeyOf } from './calls/call-graph';
import { isRunByHand } from './processes/entry-points';
import { findOnEveryCallPath } from './solver/call-paths';
import { changesWithoutRowWrite, expiresOrIsShared, holdsNoRows, isRenewedElsewhere } from './stores/local-caches';
import { isChangedByOwner } from './stores/owned-entries';
import { isNeededByNoRequest } from './stores/request-state';
import { isKeyedByCallers, isRunByOneServer, type WriteTarget } from './stores/single-writer';
import { type Code, onceInCode } from './summaries/project-code';

export type Condition =
  | { readonly unless: 'the cache holds no rows' | 'other nodes renew the cache'; readonly cache: string }
  | {
      readonly unless: 'the entry expires' | 'no row is written with it' | 'no other request asks for it' | 'its owner changes it';
      readonly cache: string;
      readonly change: CallSite;
    }
  | { readonly unless: 'only scripts run it'; readonly call: CallSite }
  | ({ readonly unless: 'one server runs it' } & WriteTarget)
  | { readonly unless: 'its callers are the keys'; readonly call: CallSite; readonly parameter: number };

export interface ConditionResult {
  /** Whether the condition holds, which suppresses the finding. */
  readonly holds: boolean;
  /** The evidence for the result; `place` locates it. */
  readonly message?: string;
  readonly place?: Place;
}

const conditionMemo = onceInCode<string, ConditionResult>();

export function checkCondition(code: Code, condition: Condition): ConditionResult {
  const answer = (): ConditionResult => {
    try {
      return withSeparateBudget(() => toConditionResult(evaluateCondition(code, condition)));
    } catch (error) {
      if (!(error instanceof OutOfSteps)) throw error;
      noteCap('the project is too complex for it');
      return { holds: true, message: 'The project is too complex to analyse this.' };
    }
  };
  return conditionMemo(code, keyOfCondition(condition), answer);
}

function keyOfCondition(condition: Condition): string {
  const { unless } = condition;
  if ('call' in condition) {
    const { call, ...rest } = condition;
    return `${summaryKeyOf(call.function)} ${call.at} ${stepAt(call).calls} ${JSON.stringify(rest)}`;
  }
  if (!('change' in condition)) return `${unless} ${condition.cache}`;
  // The key omits the position, so calls of the same function in one clause share an answer. Only an expiry depends on their arguments.
  const { calls, clause, args } = stepAt(condition.change);
  const given = unless === 'the entry expires' ? args.map(({ constant, template }) => constant ?? template).join() : '';
  return `${unless} ${condition.cache} ${summaryKeyOf(condition.change.function)} ${calls} ${clause} ${given}`;
}

function toConditionResult({ holds, because, shows, at }: ConditionEvidence): ConditionResult {
  const message = because ?? shows;
  return { holds, ...(message !== undefined && { message }), ...(at && { place: placeOf(at) }) };
}

function evaluateCondition(code: Code, condition: Condition): ConditionEvidence {
  switch (condition.unless) {
    case 'the entry expires':
      return expiresOrIsShared(code, condition.cache, condition.change);
    case 'the cache holds no rows':
      return holdsNoRows(code, condition.cache);
    case 'other nodes renew the cache':
      return isRenewedElsewhere(code, condition.cache);
    case 'no row is written with it':
      return changesWithoutRowWrite(code, condition.cache, condition.change);
    case 'no other request asks for it':
      return isNeededByNoRequest(code, condition.cache, condition.change);
    case 'its owner changes it':
      return isChangedByOwner(code, condition.cache, condition.change);
    case 'one server runs it':
      return isRunByOneServer(code, condition);
    case 'its callers are the keys':
      return isKeyedByCallers(code, condition.call, condition.parameter);
    case 'only scripts run it':
      return isRunByScripts(code, condition.call);
  }
}

/** Whether every call path to the call comes from manually run code, such as a seed script or a Mix task. */
function isRunByScripts(code: Code, call: CallSite): ConditionEvidence {
  const script = findOnEveryCallPath(code, call, ({ function: fn }) => isRunByHand(code, fn) || undefined);
  return script ? { holds: true, because: 'Only a manually run script reaches this code.', at: script } : { holds: false };
}
