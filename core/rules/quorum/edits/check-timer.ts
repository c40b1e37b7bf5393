/** Edits that add a periodic leadership check to a `GenServer`, and handle its other timers that still fire after a role change. */

import { bodiesOf, exprsRunBy } from '../../../analysis/values/data-flow';
import { timerFunctions } from '../../../analysis/values/known-functions';
import { mayMatch } from '../../../analysis/values/pattern-matching';
import {
  atomsIn,
  callsTo,
  exprsIn,
  type FileFacts,
  type FunctionClause,
  findFunction,
  functionClauseOf,
  type ModuleDef,
  parentOf,
} from '../../../elixir/facts';
import { type Call, descendants, type Expr, isAtom, statementsOf, tagOf, tupleItems } from '../../../elixir/ir';
import { codeOf, elixir, insertAfter, replaceCode } from '../../../lint/edits/code';
import { addCallbackClause } from '../../../lint/edits/definitions';
import { isOneOf } from '../../../text/one-of';
import { contains, type TextEdit } from '../../../text/positions';
import { isKey } from '../analysis/step-downs';
import { bodyAround } from '../analysis/takeovers';
import { isLeadingValue, type RoleSlot } from './role';

export const checkMessageOf = (file: FileFacts, module: ModuleDef): string =>
  atomsIn(module, file).has('check_leader') ? ':check_leadership' : ':check_leader';

export const scheduleCheckCode = (message: string): string => `Process.send_after(self(), ${message}, 500)`;

/** Adds a `handle_info/2` clause that runs `check` on `message`, and sends that message from `init/1`. `state` names its parameter. */
export function periodicCheckEdits(
  file: FileFacts,
  module: ModuleDef,
  message: string,
  check: string,
  state = 'state',
): readonly TextEdit[] | undefined {
  const init = module.behaviours.includes('GenServer') ? findFunction(module, 'init', 1) : undefined;
  if (!init) return undefined;
  const firsts = init.clauses.map(({ clause }) => statementsOf(clause.body)[0]?.range ?? clause.body.range);
  const starts = firsts.map((range) => replaceCode(file, range, `send(self(), ${message})\n${codeOf(file, range)}`));
  const clause = elixir`
    # Steps down without a majority, and elects again after a boot or a partition.
    def handle_info(${message}, ${state}) do
      ${check}
    end`;
  return [...starts, ...addCallbackClause(file, module, 'handle_info', message.slice(1), clause)];
}

/** Returns the `handle_info/2` clauses that may match the atom `message`. */
export const handlersOf = (module: ModuleDef, message: string): readonly FunctionClause[] =>
  findFunction(module, 'handle_info', 2)?.clauses.filter(({ clause }) => mayMatch(clause.patterns[0], message)) ?? [];

/** Returns the timeout in `{:ok | :noreply, state, timeout}`, if the module handles `:timeout`. */
export function serverTimeoutOf(file: FileFacts, module: ModuleDef): Expr | undefined {
  return exprsIn(file, module)
    .flatMap((e) => (/^(?:ok|noreply)$/.test(tagOf(e) ?? '') ? (tupleItems(e, 3)[2] ?? []) : []))
    .find((e) => e.kind !== 'tuple' && e.kind !== 'atom' && handlersOf(module, 'timeout').length > 0);
}

/** Returns the module's calls that send an atom message, immediately or through a timer. */
export function atomsSentIn(file: FileFacts, module: ModuleDef): readonly { readonly call: Call; readonly message: string }[] {
  return callsTo(file, [...timerFunctions, ':timer.send_interval', 'Kernel.send'], module).flatMap((call) => {
    const message = call.args.find((arg) => arg.kind === 'atom')?.value;
    return message === undefined ? [] : { call, message };
  });
}

const isBranching = ({ kind }: Expr): boolean => isOneOf(kind, 'if', 'case', 'cond');

/** The message of the `handle_info/2` around `e`, if a timer of the module sends it. */
export function timerMessageOf(file: FileFacts, e: Expr): string | undefined {
  const { def, clause } = functionClauseOf(file, e) ?? {};
  const sends = def?.name === 'handle_info' ? atomsSentIn(file, def.module) : [];
  return sends.find(({ call, message }) => call.name !== 'send' && isAtom(clause?.patterns[0], message))?.message;
}

/**
 * Whether the `handle_info/2` clause around `e` repeats: through `send_interval`, or by restarting its timer unconditionally or in the
 * branch of `site`.
 */
export function isPeriodic(file: FileFacts, e: Expr, site?: Expr): boolean {
  const [own, message] = [functionClauseOf(file, e), timerMessageOf(file, e)];
  if (!own || message === undefined) return false;
  const bodies = [own.clause.body, ...(site ? [bodyAround(file, site).body] : [])];
  const always = exprsRunBy(
    file,
    bodies.flatMap(statementsOf).filter((statement) => !isBranching(statement)),
    isBranching,
  );
  return atomsSentIn(file, own.def.module).some(
    (send) => send.message === message && (send.call.name === 'send_interval' || always.includes(send.call)),
  );
}

/**
 * Adds clauses for timers that fire after a role change, so that they neither crash the server nor keep a former leader working.
 * `promotion` is the code that runs on becoming leader.
 */
export function leftoverTimerEdits(
  file: FileFacts,
  module: ModuleDef,
  promotion: ReadonlySet<Expr>,
  slot: RoleSlot,
  timeout: Expr | undefined,
): readonly TextEdit[] | undefined {
  const { place, value } = slot.write;
  const sends = atomsSentIn(file, module);
  const init = bodiesOf(findFunction(module, 'init', 1));
  const atBoot = exprsRunBy(file, init, isBranching).filter(
    (e) => !init.some((body) => body.kind === 'if' && contains(body.range, e.range)),
  );
  const ignored = `do: {:noreply, state${timeout ? `, ${codeOf(file, timeout.range)}` : ''}}`;
  const isSelective = ({ clause: { guard, patterns } }: FunctionClause): boolean =>
    guard !== undefined || patterns.slice(1).some((pattern) => [...descendants(pattern)].some((e) => e.kind === 'atom' && !isKey(file, e)));
  // The leader atom counts as a role check only in a comparison or a clause head. In `{:leader, node()}` it is just a message tag.
  const asksForRole = (e: Expr): boolean =>
    e === value ||
    (place.kind === 'field'
      ? e.kind === 'field' && e.name === place.key
      : isLeadingValue(file, slot, e) && isOneOf(parentOf(file, e)?.kind, 'binary', 'clause')) ||
    (e.kind === 'case' && e.subject.kind === 'variable');
  const edits = [...new Set(sends.map(({ message }) => message))].flatMap((message): readonly (TextEdit | undefined)[] => {
    const [handler, ...others] = handlersOf(module, message);
    if (!handler) return [];
    const calls = sends.flatMap((send) => (send.message === message ? send.call : []));
    const isOfLeader = calls.some((call) => promotion.has(call)) && !calls.some((call) => atBoot.includes(call));
    const run = exprsRunBy(file, [handler.clause.body]);
    // With a `GenServer` timeout, a role check in the existing clause is not enough: that clause would not restart the timeout.
    if (isOfLeader && (timeout ? !run.includes(value) : !isSelective(handler) && !run.some(asksForRole))) {
      if (place.kind === 'store') return [undefined];
      return addCallbackClause(
        file,
        module,
        'handle_info',
        message,
        `def handle_info(:${message}, state) when ${slot.read} != ${slot.leading}, ${ignored}`,
      );
    }
    return others.length === 0 && isSelective(handler)
      ? [insertAfter(file, handler.clause.range, `\ndef handle_info(:${message}, state), ${ignored}`)]
      : [];
  });
  return edits.every((edit) => edit !== undefined) ? edits : undefined;
}
