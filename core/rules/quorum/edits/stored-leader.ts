/** Finds where a server stores the result of an election, and adds a timer that holds the election again. */

import { bindingsUsedIn } from '../../../analysis/values/bindings';
import { enclosingConjunctsOf } from '../../../analysis/values/control-dependence';
import {
  bodiesOf,
  calledFunction,
  clausesCalledBy,
  definitionOf,
  dependenciesInFileOf,
  exprsRunBy,
} from '../../../analysis/values/data-flow';
import { atomsIn, exprsIn, type FileFacts, type FunctionDef, fullNameOf, type ModuleDef, moduleOf } from '../../../elixir/facts';
import { bothOrders, type Clause, calledName, children, conditionOf, type Expr, isVariable, statementsOf } from '../../../elixir/ir';
import { isReason, noEdit } from '../../../lint/edits/attempt';
import { codeOf } from '../../../lint/edits/code';
import type { Conflict, NoEditReason } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { isOneOf } from '../../../text/one-of';
import { contains, type Place, type TextEdit } from '../../../text/positions';
import { leadershipClaimsIn } from '../analysis/claims';
import { readsPlace, storeWriteOf, type Write, writesIn } from '../analysis/state-writes';
import { mayRunOnLeader } from '../analysis/step-downs';
import { runsInServer } from '../analysis/takeovers';
import {
  atomsSentIn,
  checkMessageOf,
  isPeriodic,
  periodicCheckEdits,
  scheduleCheckCode,
  serverTimeoutOf,
  timerMessageOf,
} from './check-timer';
import { onlyComputesOrLogs, startVerbPattern } from './promotion';

/** Whether `e` is computed from the election itself, and not from its stored result. */
const isComputedFrom = (file: FileFacts, e: Expr, election: Expr): boolean =>
  exprsRunBy(
    file,
    dependenciesInFileOf(file, e, (part) => part.kind === 'field' || isVariable(part, 'state')),
  ).includes(election);

/** Returns the code that runs for only one of the election's outcomes. */
function exprsDecidedBy(file: FileFacts, module: ModuleDef, election: Expr): ReadonlySet<Expr> {
  const decides = (e: Expr | undefined): boolean => e !== undefined && isComputedFrom(file, e, election);
  const branches = exprsIn(file, module).flatMap((e): readonly Expr[] => {
    if ((e === election && e.kind === 'case') || decides(conditionOf(e))) return children(e).slice(1);
    if (e.kind === 'cond') return e.clauses.some(({ patterns }) => patterns.some(decides)) ? e.clauses.map(({ body }) => body) : [];
    if (e.kind === 'with') return e.steps.some(decides) ? [e.body, ...e.otherwise] : [];
    const clauses = clausesCalledBy(file, e);
    return clauses.length > 1 && children(e).some(decides) ? clauses : [];
  });
  return new Set(exprsRunBy(file, branches));
}

/** Whether the write stores the election's boolean. */
const storesOutcome = (file: FileFacts, { place, value }: Write, election: Expr): boolean =>
  value === election ||
  ((place.kind !== 'whole' || isOneOf(value.kind, 'binary', 'unary')) && value.kind !== 'map' && isComputedFrom(file, value, election));

/** Returns the writes that keep the election's result, under any name: as a boolean, or as an atom that depends on it. */
export function storedRoleWritesOf(file: FileFacts, election: Expr): readonly Write[] {
  const module = moduleOf(file, election);
  if (!module) return [];
  const decided = exprsDecidedBy(file, module, election);
  const writes = writesIn(module, file).filter(
    (write) =>
      (write.place.kind === 'store' || runsInServer(file, write.at)) && (decided.has(write.value) || storesOutcome(file, write, election)),
  );
  const roles = writes.filter((write) => write.value.kind === 'atom' || storesOutcome(file, write, election));
  return writes.filter(({ place }) => roles.some((role) => role.place.id === place.id));
}

/** Whether both outcomes overwrite the stored role, so that holding the election again makes a leader step down. */
export function isWrittenAsRole(file: FileFacts, election: Expr, writes = storedRoleWritesOf(file, election)): boolean {
  return writes.some(
    (write) =>
      storesOutcome(file, write, election) ||
      writes.some(
        ({ place, value }) =>
          place.id === write.place.id && value !== write.value && value.kind !== 'variable' && write.value.kind === 'atom',
      ),
  );
}

/** Returns a conflict for each server in another file that stores the result on node events. The edit cannot add its timer there. */
export function storedElsewhereConflicts(file: FileFacts, election: Expr, project: ProjectFacts | undefined): readonly Conflict[] {
  const module = moduleOf(file, election);
  if (!module || !project) return [];
  const others = project.code.filesNaming(module.name).filter(({ path }) => path !== file.path);
  const elects = (def: FunctionDef): boolean => exprsRunBy(file, bodiesOf(def)).includes(election);
  const message = 'This stores the role on node events only. Repeat it twice a second, or a cut-off leader leads until its links time out.';
  return others
    .flatMap(({ path }) => project.code.gatherIn(path, storedCallsIn))
    .filter(({ name }) => module.functions.some((def) => fullNameOf(def) === name && elects(def)))
    .map(({ path, range }) => ({ message, path, range }));
}

const storedCallsIn = (file: FileFacts): readonly (Place & { readonly name: string })[] =>
  file.modules
    .filter((module) => atomsIn(module, file).has('nodedown'))
    .flatMap((module) =>
      exprsIn(file, module).flatMap((e) => {
        const call = e.kind === 'call' ? (e.replaces ?? e) : undefined;
        if (!call || call.local || onlyComputesOrLogs(call) || storedRoleWritesOf(file, e).length === 0) return [];
        return handlersRunning(file, module, [e]).some(({ body }) => isPeriodic(file, body))
          ? []
          : { name: calledName(call), path: file.path, range: { start: call.callee.start, end: call.callee.end } };
      }),
    );

/** Returns the callback clauses without a reply that run any of `exprs`. */
const handlersRunning = (file: FileFacts, module: ModuleDef, exprs: readonly Expr[]): readonly Clause[] =>
  module.functions
    .filter(({ name }) => isOneOf(name, 'handle_info', 'handle_cast', 'handle_continue'))
    .flatMap(({ clauses }) => clauses.map(({ clause }) => clause))
    .filter(({ body }) => exprsRunBy(file, [body]).some((e) => exprs.includes(e)));

export interface Recheck {
  readonly edits: readonly TextEdit[];
  /** The effects that the timer would repeat. */
  readonly conflicts: readonly Conflict[];
}

const noRecheck: Recheck = { edits: [], conflicts: [] };

export const electsOnlyOnce = 'No leader runs this election again, and a node that boots has no majority yet.';

/**
 * Adds a timer to a stored role, because a cut-off leader may get `:nodedown` later than its successor. Returns a reason if a leader would
 * keep its role.
 */
export function recheckOf(file: FileFacts, election: Expr, gate: TextEdit, stored: readonly Write[]): Recheck | NoEditReason {
  const module = moduleOf(file, election);
  if (!module) return noRecheck;
  const electing = handlersRunning(file, module, [election]);
  if (!stored[0]) {
    const effect = electing.some(({ body }) => isPeriodic(file, body)) ? undefined : lastingEffectOf(file, module, election);
    return effect
      ? noEdit('What the leader does here outlasts the check, and nothing ends it when the majority is lost.', effect)
      : noRecheck;
  }
  if (!isWrittenAsRole(file, election, stored))
    return noEdit('The election sets this role and never clears it, so a leader would keep it without a majority.', stored[0].at);
  if (!mayRunOnLeader(file, election)) return noEdit(electsOnlyOnce, election);
  const storing = handlersRunning(
    file,
    module,
    stored.map(({ at }) => at),
  );
  const handlers = storing.filter((handler) => electing.includes(handler) && mayRunOnLeader(file, handler.body));
  const periodic = handlers.filter(({ body }) => isPeriodic(file, body));
  // An earlier edit's timer repeats its own copy of the election.
  const rewrites = writesIn(module, file).filter(({ place }) => stored.some((write) => write.place.id === place.id));
  const added = handlersRunning(
    file,
    module,
    rewrites.map(({ at }) => at),
  ).filter(({ body }) => !electing.some((each) => each.body === body) && timerMessageOf(file, body) === 'check_leader');
  if ([...periodic, ...added].some((handler) => isFrequent(file, module, handler))) return noRecheck;
  const timeout = serverTimeoutOf(file, module);
  const outcomes = (timeout ? [] : handlers).map((handler) => repeatHandler(file, module, handler, election, gate, stored));
  const [best] = outcomes.filter((each): each is Recheck => !isReason(each)).toSorted((a, b) => a.conflicts.length - b.conflicts.length);
  if (best?.conflicts.length === 0) return best;
  if (periodic.length > 0) return noRecheck;
  if (timeout) return noEdit('A timer that checks the majority would keep resetting this timeout.', timeout);
  return best ?? outcomes[0] ?? noEdit('No handler of a message stores this role, so a timer has nothing to repeat.', stored[0].at);
}

/** Finds how a server keeps the role other than by a write: as work that it starts, a state of a machine, or a loop's argument. */
function lastingEffectOf(file: FileFacts, module: ModuleDef, election: Expr): Expr | undefined {
  if (!runsInServer(file, election)) return undefined;
  const decided = [...exprsDecidedBy(file, module, election)];
  const claim =
    handlersRunning(file, module, [election]).length > 0 ? decided.find((e) => leadershipClaimsIn(file).includes(e)) : undefined;
  if (claim || !atomsIn(module, file).has('nodedown')) return claim;
  return decided.find(startsSomething) ?? (module.behaviours.includes('GenServer') ? undefined : election);
}

const startsSomething = (e: Expr): boolean => e.kind === 'call' && startVerbPattern.test(e.name);

const timersOf = (file: FileFacts, module: ModuleDef, { body }: Clause): readonly Expr[] =>
  atomsSentIn(file, module).flatMap(({ call, message }) => (message === timerMessageOf(file, body) && call.name !== 'send' ? call : []));

/** Whether the handler's timer fires at least once a second. */
const isFrequent = (file: FileFacts, module: ModuleDef, handler: Clause): boolean =>
  timersOf(file, module, handler).every((timer) =>
    children(timer)
      .map((arg) => definitionOf(file, arg))
      .some((delay) => delay.kind === 'integer' && delay.value <= 1_000),
  );

const logs = (e: Expr): boolean => e.kind === 'call' && (e.module === 'Logger' || e.module === 'IO');

/** Adds a timer that runs the handler's statements, without its logging and its own timer. */
function repeatHandler(
  file: FileFacts,
  module: ModuleDef,
  handler: Clause,
  election: Expr,
  gate: TextEdit,
  stored: readonly Write[],
): Recheck | NoEditReason {
  const { body, patterns } = handler;
  const timers = timersOf(file, module, handler);
  const restartsTimer = (e: Expr): boolean => e.kind === 'call' && timers.includes(definitionOf(file, e));
  const statements = statementsOf(body).filter((e) => !logs(e) && !restartsTimer(e));
  const run = exprsRunBy(file, statements);
  const start = run.find(startsSomething);
  if (start && !run.some((e) => e.kind === 'call' && /^(?:stop|pause|disable|deactivate|terminate)/.test(e.name)))
    return noEdit('Nothing stops the work that starts here, so it would go on without a majority.', start);
  const state = patterns[1];
  const inputs = statements.flatMap((e) => bindingsUsedIn(file, e)).filter(({ at }) => !contains(body.range, at.range));
  if (state?.kind !== 'variable' || inputs.some(({ at }) => at !== state))
    return noEdit('This handler elects with what its patterns match, so a timer cannot repeat it.', patterns[0] ?? body);
  const message = checkMessageOf(file, module);
  const repeated = statements.map(({ range }) => codeOf(file, range, contains(range, gate.range) ? [gate] : []));
  const check = [scheduleCheckCode(message), ...repeated].join('\n');
  const edits = periodicCheckEdits(file, module, message, check, inputs.length > 0 ? state.name : '_state');
  if (!edits) return noEdit('The edit can add its timer only to a `GenServer` with an `init/1`.', body);
  const isRepeatable = (e: Expr): boolean => {
    if (e.kind === 'binary') return !['+', '-'].includes(e.operator);
    return e.kind !== 'call' || Boolean(calledFunction(file, e) || storeWriteOf(e)) || (onlyComputesOrLogs(e) && !logs(e));
  };
  const effects = exprsRunBy(file, statements, (e) => runsOnlyOnChange(file, e, election, stored)).filter((e) => !isRepeatable(e));
  const outermost = effects.filter((e) => !effects.some((other) => other !== e && contains(other.range, e.range)));
  return {
    edits,
    conflicts: outermost.map((e) => ({
      message: 'This now runs twice a second. Run it only when the leader has changed.',
      range: e.range,
    })),
  };
}

/** Whether `e` runs only if the new role differs from the stored one: under `new != old`, or `new and not old` and its reverse. */
function runsOnlyOnChange(file: FileFacts, e: Expr, election: Expr, stored: readonly Write[]): boolean {
  const isChange = (left: Expr, right: Expr): boolean =>
    bothOrders({ left, right }).some(([now, before]) =>
      stored.some(
        ({ place, written }) =>
          readsPlace(file, definitionOf(file, before), place) &&
          definitionOf(file, now) === definitionOf(file, written) &&
          isComputedFrom(file, now, election),
      ),
    );
  const tests = enclosingConjunctsOf(file, e);
  return tests.some((test) =>
    test.kind === 'unary'
      ? tests.some((other) => isChange(test.operand, other))
      : test.kind === 'binary' && test.operator.startsWith('!=') && isChange(test.left, test.right),
  );
}
