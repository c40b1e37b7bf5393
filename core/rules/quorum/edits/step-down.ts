/**
 * Adds a periodic check that keeps a server's role in line with the election. It polls the nodes instead of reacting to events, so it also
 * covers boots, restarts, any order of `:nodedown` messages and healed partitions. It writes the role, and repeats none of the takeover's
 * statements.
 */

import { exprsRunBy } from '../../../analysis/values/data-flow';
import { type FileFacts, functionClauseOf, type ModuleDef } from '../../../elixir/facts';
import { containsKind, type Expr, isAtom } from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { clauseCode, codeOf, elixir, spanOf } from '../../../lint/edits/code';
import type { TextEdit } from '../../../text/positions';
import type { Takeover } from '../analysis/takeovers';
import {
  checkMessageOf,
  handlersOf,
  isPeriodic,
  leftoverTimerEdits,
  periodicCheckEdits,
  scheduleCheckCode,
  serverTimeoutOf,
  timerMessageOf,
} from './check-timer';
import type { Election } from './elected-node';
import { onlyWritesRole, promotionStatementsAt, resultKindOf, workStartedBy } from './promotion';
import { holdsLeaderName, holdsPid, type RoleSlot, roleTestCode, roleWriteCode, slotsWrittenBy } from './role';

export interface StepDown {
  readonly edits: readonly TextEdit[];
  /** The edit to the statements that run on becoming leader, if they need one. */
  readonly promotion?: TextEdit | undefined;
}

type Slots = readonly [RoleSlot, ...RoleSlot[]];
type CondArm = readonly [condition: string, body: string];

const unchangedStateCode = '{:noreply, state}';

/**
 * Returns the step-down edits for a `GenServer`, or undefined if no node could lead again afterwards. That needs either the module's own
 * timeout for a silent leader, or a takeover that only writes the role, which the periodic check can do itself.
 */
export function stepDownOf(
  file: FileFacts,
  module: ModuleDef,
  { site, claim, reason }: Takeover,
  election: Election,
  hasTimeout: boolean,
): StepDown | undefined {
  const statements = promotionStatementsAt(file, site);
  const run = new Set(exprsRunBy(file, [...statements, ...promotionStatementsAt(file, claim)]));
  const [first, ...others] = slotsWrittenBy(file, module, run);
  const demotion = ownStepDownCallCode(file, module);
  if (!first || (!demotion && workStartedBy(file, module, run))) return undefined;
  const slots: Slots = [first, ...others];
  const [message, timeout] = [checkMessageOf(file, module), serverTimeoutOf(file, module)];
  const down = demotion ?? roleWriteCode(file, slots, 'following');
  const withCheck = (check: string, promotion?: TextEdit): StepDown | undefined => {
    const [edits, leftovers] = [periodicCheckEdits(file, module, message, check), leftoverTimerEdits(file, module, run, first, timeout)];
    return edits && leftovers && { edits: [...leftovers, ...edits], promotion };
  };
  if (timeout) {
    const arms = leaderOnlyCheckArms(file, module, site, first, down, timeout);
    const range = spanOf(statements);
    return arms && withCheck(checkBodyCode(election, first, arms), replace(range, `send(self(), ${message})\n${codeOf(file, range)}`));
  }
  if (!hasTimeout)
    return onlyWritesRole(file, module, run, slots) ? withCheck(roleUpdatingCheckCode(file, election, slots, message)) : undefined;
  const watchdog = timerMessageOf(file, reason);
  if (watchdog === undefined) return undefined;
  // Restart the follower's timer for a silent leader if the takeover ended it.
  const restart = isPeriodic(file, reason, site) ? '' : `send(self(), :${watchdog})\n`;
  const arms: CondArm[] = [
    ['leader == node()', unchangedStateCode],
    [roleTestCode(first, true), restart + down],
    ['true', unchangedStateCode],
  ];
  return withCheck(checkBodyCode(election, first, arms, message));
}

/** Generates the check that writes the role on every node. While there is no leader, a follower keeps the last one's name. */
function roleUpdatingCheckCode(file: FileFacts, election: Election, slots: Slots, message: string): string {
  const learnsName = slots.some(holdsLeaderName) && !slots.some(holdsPid);
  const arms: CondArm[] = [
    ['leader == node()', roleWriteCode(file, slots, 'leading')],
    [`${learnsName ? 'leader != nil or ' : ''}${roleTestCode(slots[0], true)}`, roleWriteCode(file, slots, 'following')],
    ['true', unchangedStateCode],
  ];
  return checkBodyCode(election, slots[0], arms, message);
}

/**
 * Returns the `cond` arms of a check that repeats on the leader only, because any message resets a follower's `GenServer` timeout.
 * Undefined if the leader also does work on `:timeout`.
 */
function leaderOnlyCheckArms(
  file: FileFacts,
  module: ModuleDef,
  site: Expr,
  slot: RoleSlot,
  down: string,
  timeout: Expr,
): readonly CondArm[] | undefined {
  const [own, message] = [functionClauseOf(file, site), checkMessageOf(file, module)];
  const isUsed = handlersOf(module, 'timeout').some(
    (handler) => handler !== own && isAtom(handler.clause.patterns[0], 'timeout') && containsKind(handler.clause.body, 'call'),
  );
  if (!isAtom(own?.clause.patterns[0], 'timeout') || isUsed || containsKind(timeout, 'variable')) return undefined;
  return [
    [roleTestCode(slot, false), `{:noreply, state, ${codeOf(file, timeout.range)}}`],
    ['leader == node()', `${scheduleCheckCode(message)}\n${unchangedStateCode}`],
    // One more check publishes the new role, and starts the timeout.
    ['true', `send(self(), ${message})\n${down}`],
  ];
}

/** Generates the body of the check's callback. If `message` is given, the check reschedules itself on every node. */
function checkBodyCode({ round, publish }: Election, slot: RoleSlot, arms: readonly CondArm[], message?: string): string {
  const branches = elixir`
    cond do
      ${arms.map((arm) => clauseCode(...arm)).join('\n')}
    end`;
  return [`${publish}(${roleTestCode(slot, true)})`, round, ...(message ? [scheduleCheckCode(message)] : []), '', branches].join('\n');
}

const stepDownNamePattern = /step_?down|resign|demot|abdicat|relinquish|stand_?down|minority/i;

/** Returns a callback result that calls the module's own step-down function, if it has one. That function knows which work to stop. */
export function ownStepDownCallCode(file: FileFacts, module: ModuleDef): string | undefined {
  const def = module.functions.find(
    ({ name, arity }) =>
      arity === 1 && (stepDownNamePattern.test(name) || /^become_(?:follower|standby|backup|replica|secondary)$/.test(name)),
  );
  const body = def?.clauses[0]?.clause.body;
  const end = body && resultKindOf(file, body);
  return end && (end === 'noreply' ? `${def.name}(state)` : `{:noreply, ${def.name}(state)}`);
}
