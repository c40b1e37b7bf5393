/** Finds where a server stores the result of an election, and adds a timer that holds the election again. */

import { bindingsUsedIn } from '../../../analysis/values/bindings';
import { enclosingConjunctsOf } from '../../../analysis/values/control-dependence';
import { calledFunction, clausesCalledBy, definitionOf, dependenciesInFileOf, exprsRunBy } from '../../../analysis/values/data-flow';
import { atomsIn, exprsIn, type FileFacts, fullNameOf, type ModuleDef, moduleOf } from '../../../elixir/facts';
import { bothOrders, type Clause, calledName, children, conditionOf, type Expr, isVariable, statementsOf } from '../../../elixir/ir';
import { codeOf } from '../../../lint/edits/code';
import type { ProjectFacts } from '../../../project/project';
import { isOneOf } from '../../../text/one-of';
import { contains, type TextEdit } from '../../../text/positions';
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

/** Whether a server in another file stores the result on node events. The edit cannot add its timer there. */
export function isStoredElsewhere(file: FileFacts, election: Expr, project: ProjectFacts | undefined): boolean {
  const module = moduleOf(file, election);
  if (!module || !project) return false;
  const others = project.code.filesNaming(module.name).filter(({ path }) => path !== file.path);
  const stored = others.flatMap(({ path }) => project.code.gatherIn(path, storedCallsIn));
  return module.functions.some(
    (def) => stored.includes(fullNameOf(def)) && def.clauses.some(({ clause }) => exprsRunBy(file, [clause]).includes(election)),
  );
}

const storedCallsIn = (file: FileFacts): readonly string[] =>
  file.modules
    .filter((module) => atomsIn(module, file).has('nodedown'))
    .flatMap((module) =>
      exprsIn(file, module).flatMap((e) => {
        const call = e.kind === 'call' ? (e.replaces ?? e) : undefined;
        if (!call || call.local || onlyComputesOrLogs(call) || storedRoleWritesOf(file, e).length === 0) return [];
        return handlersRunning(file, module, [e]).some(({ body }) => isPeriodic(file, body)) ? [] : calledName(call);
      }),
    );

/** Returns the callback clauses without a reply that run any of `exprs`. */
const handlersRunning = (file: FileFacts, module: ModuleDef, exprs: readonly Expr[]): readonly Clause[] =>
  module.functions
    .filter(({ name }) => isOneOf(name, 'handle_info', 'handle_cast', 'handle_continue'))
    .flatMap(({ clauses }) => clauses.map(({ clause }) => clause))
    .filter(({ body }) => exprsRunBy(file, [body]).some((e) => exprs.includes(e)));

/**
 * Adds a timer to a stored role, because a cut-off leader may get `:nodedown` later than its successor. Empty if none is needed, and
 * undefined if a leader would keep its role.
 */
export function recheckEdits(file: FileFacts, election: Expr, gate: TextEdit, stored: readonly Write[]): readonly TextEdit[] | undefined {
  const module = moduleOf(file, election);
  if (!module) return [];
  const electing = handlersRunning(file, module, [election]);
  if (stored.length === 0)
    return electing.some(({ body }) => isPeriodic(file, body)) || !hasLastingEffect(file, module, election) ? [] : undefined;
  if (!isWrittenAsRole(file, election, stored) || !mayRunOnLeader(file, election)) return undefined;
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
  if ([...periodic, ...added].some((handler) => isFrequent(file, module, handler))) return [];
  for (const handler of serverTimeoutOf(file, module) ? [] : handlers) {
    const [statements, state] = [repeatableStatementsOf(file, module, handler, election, stored), handler.patterns[1]];
    if (!statements || state?.kind !== 'variable') continue;
    const message = checkMessageOf(file, module);
    const repeated = statements.map(({ range }) => codeOf(file, range, contains(range, gate.range) ? [gate] : []));
    const readsState = statements.some((e) => bindingsUsedIn(file, e).some(({ at }) => at === state));
    return periodicCheckEdits(
      file,
      module,
      message,
      [scheduleCheckCode(message), ...repeated].join('\n'),
      readsState ? state.name : '_state',
    );
  }
  return periodic.length > 0 ? [] : undefined;
}

/** Whether a server keeps the role in another way than by a write: as work that it starts, a state of a machine, or a loop's argument. */
function hasLastingEffect(file: FileFacts, module: ModuleDef, election: Expr): boolean {
  if (!runsInServer(file, election)) return false;
  const decided = [...exprsDecidedBy(file, module, election)];
  const claims = handlersRunning(file, module, [election]).length > 0 && decided.some((e) => leadershipClaimsIn(file).includes(e));
  const starts = decided.some((e) => e.kind === 'call' && startVerbPattern.test(e.name));
  return claims || (atomsIn(module, file).has('nodedown') && (starts || !module.behaviours.includes('GenServer')));
}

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

/** Returns the handler's statements without its logging and its timer. Undefined if they use the message or would repeat an effect. */
function repeatableStatementsOf(
  file: FileFacts,
  module: ModuleDef,
  handler: Clause,
  election: Expr,
  stored: readonly Write[],
): readonly Expr[] | undefined {
  const { body, patterns } = handler;
  const timers = timersOf(file, module, handler);
  const restartsTimer = (e: Expr): boolean => e.kind === 'call' && timers.includes(definitionOf(file, e));
  const statements = statementsOf(body).filter((e) => !logs(e) && !restartsTimer(e));
  const inputs = statements.flatMap((e) => bindingsUsedIn(file, e)).filter(({ at }) => !contains(body.range, at.range));
  const isRepeatable = (e: Expr): boolean => {
    if (e.kind === 'binary') return !['+', '-'].includes(e.operator);
    return e.kind !== 'call' || Boolean(calledFunction(file, e) || storeWriteOf(e)) || (onlyComputesOrLogs(e) && !logs(e));
  };
  const always = exprsRunBy(file, statements, (e) => runsOnlyOnChange(file, e, election, stored));
  const called = exprsRunBy(file, statements).flatMap((e) => (e.kind === 'call' ? e.name : []));
  // Clearing the role would leave the work running.
  if (
    called.some((name) => startVerbPattern.test(name)) &&
    !called.some((name) => /^(?:stop|pause|disable|deactivate|terminate)/.test(name))
  )
    return undefined;
  return inputs.every(({ at }) => at === patterns[1]) && always.every(isRepeatable) ? statements : undefined;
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
