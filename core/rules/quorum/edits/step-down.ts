/**
 * Adds a periodic check that keeps a server's role in line with the election. It polls the nodes instead of reacting to events, so it also
 * covers boots, restarts, any order of `:nodedown` messages and healed partitions. It writes the role, and repeats none of the takeover's
 * statements.
 */

import { exprsRunBy } from '../../../analysis/values/data-flow';
import { type FileFacts, functionClauseOf, type ModuleDef } from '../../../elixir/facts';
import { type Expr, hasPart, isAtom } from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { clauseOf, codeOf, elixir, spanOf } from '../../../lint/edits/code';
import type { TextEdit } from '../../../text/positions';
import type { Takeover } from '../analysis/takeovers';
import {
  checkAgain,
  checkEdits,
  checkMessageOf,
  handlersOf,
  isPeriodic,
  leftoverTimerEdits,
  serverTimeoutOf,
  timerMessageOf,
} from './check-timer';
import type { Election } from './elected-node';
import { endOf, onlyWritesRole, promotionAt, startsWork } from './promotion';
import { holdsName, holdsPid, type Slot, slotsWrittenBy, testOf, writing } from './role';

export interface StepDown {
  readonly edits: readonly TextEdit[];
  /** The edit to the promotion's statements, if they need one. */
  readonly promotion?: TextEdit | undefined;
}

type Slots = readonly [Slot, ...Slot[]];
type Arm = readonly [condition: string, body: string];

const unchanged = '{:noreply, state}';

/**
 * Returns the step-down edits for a `GenServer`. Undefined unless a node can lead again afterwards: through the module's own timeout for a
 * silent leader, or because a takeover changes only the role, which the check can write.
 */
export function stepDownOf(
  file: FileFacts,
  module: ModuleDef,
  { site, claim, reason }: Takeover,
  election: Election,
  hasTimeout: boolean,
): StepDown | undefined {
  const statements = promotionAt(file, site);
  const run = new Set(exprsRunBy(file, [...statements, ...promotionAt(file, claim)]));
  const [first, ...others] = slotsWrittenBy(file, module, run);
  const demotion = demotionIn(file, module);
  if (!first || (!demotion && startsWork(file, module, run))) return undefined;
  const slots: Slots = [first, ...others];
  const [message, timeout] = [checkMessageOf(file, module), serverTimeoutOf(file, module)];
  const down = demotion ?? writing(file, slots, 'following');
  const withCheck = (check: string, promotion?: TextEdit): StepDown | undefined => {
    const [edits, leftovers] = [checkEdits(file, module, message, check), leftoverTimerEdits(file, module, run, first, timeout)];
    return edits && leftovers && { edits: [...leftovers, ...edits], promotion };
  };
  if (timeout) {
    const arms = armsOfLeader(file, module, site, first, down, timeout);
    const range = spanOf(statements);
    return arms && withCheck(checkOf(election, first, arms), replace(range, `send(self(), ${message})\n${codeOf(file, range)}`));
  }
  if (!hasTimeout) return onlyWritesRole(file, module, run, slots) ? withCheck(roleCheck(file, election, slots, message)) : undefined;
  const watchdog = timerMessageOf(file, reason);
  if (watchdog === undefined) return undefined;
  // Restart the follower's timer for a silent leader if the takeover ended it.
  const restart = isPeriodic(file, reason, site) ? '' : `send(self(), :${watchdog})\n`;
  const arms: Arm[] = [
    ['leader == node()', unchanged],
    [testOf(first, true), restart + down],
    ['true', unchanged],
  ];
  return withCheck(checkOf(election, first, arms, message));
}

/** Generates the check that writes the role on every node. While there is no leader, a follower keeps the last one's name. */
function roleCheck(file: FileFacts, election: Election, slots: Slots, message: string): string {
  const learnsName = slots.some(holdsName) && !slots.some(holdsPid);
  const arms: Arm[] = [
    ['leader == node()', writing(file, slots, 'leading')],
    [`${learnsName ? 'leader != nil or ' : ''}${testOf(slots[0], true)}`, writing(file, slots, 'following')],
    ['true', unchanged],
  ];
  return checkOf(election, slots[0], arms, message);
}

/**
 * Returns the `cond` arms of a check that repeats on the leader only, because any message resets a follower's `GenServer` timeout.
 * Undefined if the leader also does work on `:timeout`.
 */
function armsOfLeader(file: FileFacts, module: ModuleDef, site: Expr, slot: Slot, down: string, timeout: Expr): readonly Arm[] | undefined {
  const [own, message] = [functionClauseOf(file, site), checkMessageOf(file, module)];
  const isUsed = handlersOf(module, 'timeout').some(
    (handler) => handler !== own && isAtom(handler.clause.patterns[0], 'timeout') && hasPart(handler.clause.body, 'call'),
  );
  if (!isAtom(own?.clause.patterns[0], 'timeout') || isUsed || hasPart(timeout, 'variable')) return undefined;
  return [
    [testOf(slot, false), `{:noreply, state, ${codeOf(file, timeout.range)}}`],
    ['leader == node()', `${checkAgain(message)}\n${unchanged}`],
    // One more check publishes the new role, and starts the timeout.
    ['true', `send(self(), ${message})\n${down}`],
  ];
}

/** Generates the body of the check's callback. If `message` is given, the check reschedules itself on every node. */
function checkOf({ round, publish }: Election, slot: Slot, arms: readonly Arm[], message?: string): string {
  const branches = elixir`
    cond do
      ${arms.map((arm) => clauseOf(...arm)).join('\n')}
    end`;
  return [`${publish}(${testOf(slot, true)})`, round, ...(message ? [checkAgain(message)] : []), '', branches].join('\n');
}

const steppingDown = /step_?down|resign|demot|abdicat|relinquish|stand_?down|minority/i;

/** Returns a callback result that calls the module's own step-down function, if it has one. That function knows which work to stop. */
function demotionIn(file: FileFacts, module: ModuleDef): string | undefined {
  const def = module.functions.find(
    ({ name, arity }) => arity === 1 && (steppingDown.test(name) || /^become_(?:follower|standby|backup|replica|secondary)$/.test(name)),
  );
  const body = def?.clauses[0]?.clause.body;
  const end = body && endOf(file, body);
  return end && (end === 'noreply' ? `${def.name}(state)` : `{:noreply, ${def.name}(state)}`);
}
