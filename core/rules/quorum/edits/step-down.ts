/**
 * Makes a server's role follow the election: a leader that is not elected steps down, and the elected node takes over. The check looks at the
 * nodes that are there, not at an event, so it also covers a boot, a restart, the order of `:nodedown` messages and the heal.
 */

import { exprsRunBy } from '../../../analysis/values/data-flow';
import { type FileFacts, functionClauseOf, type ModuleDef } from '../../../elixir/facts';
import { type Expr, hasPart, isAtom, statementsOf } from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { assigned, clauseOf, codeOf, elixir, spanOf } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import type { TextEdit } from '../../../text/positions';
import { bodyAround, type Takeover } from '../analysis/takeovers';
import { checkEdits, checkMessageOf, handlersOf, leftoverTimerEdits, serverTimeoutOf } from './check-timer';
import type { Election } from './elected-node';
import { endOf, promotionAt, startsWork } from './promotion';
import { holdsName, type Slot, slotsWrittenBy, testOf, writing } from './role';
import { withStateOnly } from './state-code';

export interface StepDown {
  readonly edits: readonly TextEdit[];
  /** What takes the place of the promotion's statements, if they change. */
  readonly promotion?: TextEdit | undefined;
  readonly definitions: readonly string[];
}

/** The body of the callback for the check, and what it needs. */
type Check = Omit<StepDown, 'edits'> & { readonly body: string };

interface Subject {
  readonly file: FileFacts;
  readonly site: Expr;
  readonly statements: readonly Expr[];
  readonly slots: readonly [Slot, ...Slot[]];
  readonly election: Election;
  readonly message: string;
  /** A call of the module's own function for stepping down. */
  readonly demotion: string | undefined;
}

/** Undefined unless the module is a `GenServer`, and all that the promotion does can be undone and repeated. */
export function stepDownOf(file: FileFacts, module: ModuleDef, { site, claim }: Takeover, election: Election): StepDown | undefined {
  const statements = promotionAt(file, site);
  const run = new Set(exprsRunBy(file, [...statements, ...promotionAt(file, claim)]));
  const [first, ...others] = slotsWrittenBy(file, module, run);
  const demotion = demotionIn(file, module);
  if (!first || (!demotion && startsWork(file, module, run))) return undefined;
  const subject: Subject = { file, site, statements, slots: [first, ...others], election, message: checkMessageOf(file, module), demotion };
  const timeout = serverTimeoutOf(file, module);
  const check = timeout ? checkOfLeader(subject, module, timeout) : checkOfAll(subject);
  const edits = check && checkEdits(file, module, subject.message, check.body);
  const leftovers = leftoverTimerEdits(file, module, run, first, timeout);
  return edits && leftovers && { ...check, edits: [...leftovers, ...edits] };
}

function checkOfAll(subject: Subject): Check | undefined {
  const { file, slots, election, message, demotion } = subject;
  const promotion = repeatedPromotion(subject);
  if (!promotion) return undefined;
  const [first] = slots;
  const names = slots.filter(holdsName);
  const down = demotion ?? writing(file, slots, 'following');
  // A pid is the followers' to find.
  const isForAll = !demotion && names.length > 0 && slots.every(({ following }) => following !== 'nil');
  // While the distribution lists a better node, the module's own failure detector decides when to take over.
  const isUndisputed = election.amongVisible && `${election.amongVisible} == node()`;
  const arms = condOf(
    !isForAll && [`leader != node() and ${testOf(first, true)}`, down],
    names.length > 0 && ['leader != node()', isForAll ? down : writing(file, names, 'following')],
    isUndisputed && names.length === 0 ? [`leader != node() or ${testOf(first, true)}`, '{:noreply, state}'] : false,
    [
      (isUndisputed
        ? [names.length > 0 && testOf(first, false), isUndisputed]
        : [names.length === 0 && 'leader == node()', testOf(first, false)]
      )
        .filter(Boolean)
        .join(' and '),
      promotion.body,
    ],
    ['true', '{:noreply, state}'],
  );
  const body = `leader = ${election.leader}\nProcess.send_after(self(), ${message}, ${isUndisputed ? 500 : 200})\n\n${arms}`;
  return { ...promotion, body };
}

/** Any message restarts the timeout of a `GenServer`, so only the leader can have a timer, and only if it does nothing on `:timeout`. */
function checkOfLeader(
  { file, site, statements, slots, election, message, demotion }: Subject,
  module: ModuleDef,
  timeout: Expr,
): Check | undefined {
  const own = functionClauseOf(file, site);
  const isUsed = handlersOf(module, 'timeout').some(
    (handler) => handler !== own && isAtom(handler.clause.patterns[0], 'timeout') && hasPart(handler.clause.body, 'call'),
  );
  const down = demotion ?? writing(file, slots, 'following');
  if (!isAtom(own?.clause.patterns[0], 'timeout') || isUsed || hasPart(timeout, 'variable') || !down.endsWith('}')) return undefined;
  const waiting = (code: string): string => `${code.slice(0, -1)}, ${codeOf(file, timeout.range)}}`;
  const arms = condOf(
    [testOf(slots[0], false), waiting('{:noreply, state}')],
    ['leader == node()', `Process.send_after(self(), ${message}, 500)\n{:noreply, state}`],
    ['true', waiting(down)],
  );
  const range = spanOf(statements);
  return {
    body: `leader = ${election.leader}\n\n${arms}`,
    promotion: replace(range, `send(self(), ${message})\n${codeOf(file, range)}`),
    definitions: [],
  };
}

/** The promotion as the end of a callback. Several statements move to a function if they can. */
function repeatedPromotion({ file, site, statements, slots }: Subject): Check | undefined {
  const { place, at } = slots[0].write;
  const end = endOf(file, statements, place.kind === 'whole' || (place.kind === 'item' && exprsRunBy(file, statements).includes(at)));
  const copies = withStateOnly(file, end || place.kind === 'store' ? statements : statements.slice(0, -1));
  if (!copies) return undefined;
  if (!end) {
    const result = place.kind === 'store' ? '{:noreply, state}' : writing(file, slots, 'leading');
    return { body: [...copies.filter((line) => !/^(?:state|:\w+)$/.test(line)), result].join('\n'), definitions: [] };
  }
  const returning = (state: string): string =>
    state.includes('\n') ? `${assigned('state', state)}\n\n{:noreply, state}` : `{:noreply, ${state}}`;
  const ending = (lines: readonly string[]): string =>
    (end === 'noreply' ? lines : [...lines.slice(0, -1), returning(lines.at(-1) ?? '')]).join('\n');
  const last = statementsOf(bodyAround(file, site).body).slice(-statements.length);
  const canMove = statements.every((e, index) => e === last[index] && copies[index] === codeOf(file, e.range));
  if (statements.length === 1 || !canMove || !copies.some((copy) => /\bstate\b/.test(copy)))
    return { body: ending(copies), definitions: [] };
  const [call, range] = [`${freshName(file, site, 'take_over')}(state)`, spanOf(statements)];
  const definition = elixir`
    defp ${call} do
      ${codeOf(file, range)}
    end`;
  return { body: ending([call]), promotion: replace(range, call), definitions: [definition] };
}

function condOf(...arms: readonly (readonly [string, string] | false)[]): string {
  return elixir`
    cond do
      ${arms.flatMap((arm) => (arm ? clauseOf(...arm) : [])).join('\n')}
    end`;
}

const steppingDown = /step_?down|resign|demot|abdicat|relinquish|stand_?down|minority/i;

/** The end of a callback that calls the module's own function for stepping down, which knows what to stop. */
function demotionIn(file: FileFacts, module: ModuleDef): string | undefined {
  const def = module.functions.find(
    ({ name, arity }) => arity === 1 && (steppingDown.test(name) || /^become_(?:follower|standby|backup|replica|secondary)$/.test(name)),
  );
  const body = def?.clauses[0]?.clause.body;
  const end = body && endOf(file, [body], false);
  return end && (end === 'noreply' ? `${def.name}(state)` : `{:noreply, ${def.name}(state)}`);
}
