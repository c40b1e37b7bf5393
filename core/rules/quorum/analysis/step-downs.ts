/** Finds quorum checks that guard becoming the leader but are never repeated while the node leads. */

import { quorumComparisonsIn } from '../../../analysis/nodes/quorum';
import { shrinkingSourceOf } from '../../../analysis/nodes/visible-nodes';
import { someCallPath } from '../../../analysis/solver/call-paths';
import { usesOfPattern } from '../../../analysis/values/bindings';
import { calledFunction, capturesOf, exprsRunBy, localCallsOf } from '../../../analysis/values/data-flow';
import { isLogged } from '../../../analysis/values/logging';
import { hasWord } from '../../../analysis/values/name-words';
import { exprsIn, type FileFacts, functionClauseOf, type ModuleDef, moduleOf, onceFor, parentOf } from '../../../elixir/facts';
import { children, conditionOf, descendants, type Expr, isAtom, tagOf, tupleItems } from '../../../elixir/ir';
import { hasAnyEffect } from '../../../libraries/functions';
import { isOneOf } from '../../../text/one-of';
import { contains } from '../../../text/positions';
import { isLeaderName, isOwnIdentity, leaderRolePattern, leadershipClaimsIn, mentionsLeaderRole, writesLeaderRole } from './claims';
import { checksQuorum } from './guard-operations';
import { fieldsSetBy, type Write, writesIn } from './state-writes';
import { bodyAround, callersAndSendersOf, lossMessageOf, takeoverReasonOf } from './takeovers';

/** A quorum check and the leadership claim that it guards. */
export interface QuorumGuardedClaim {
  readonly check: Expr;
  readonly claim: Expr;
}

const quorumWordPattern = /^(?:quorum|quorate|majority)$/;

/** Returns the module's quorum-guarded claims. Empty if a quorum check has any other use, since that may be a step-down. */
export function guardedClaimsWithoutStepDown(file: FileFacts, module: ModuleDef): readonly QuorumGuardedClaim[] {
  const exprs = exprsIn(file, module);
  const checks = exprs.filter((e) => isQuorumCheck(file, e) && !isLogged(file, e));
  const seen = new Set<Expr>();
  const gates: QuorumGuardedClaim[] = [];
  for (const check of checks) {
    const uses = claimsGuardedBy(file, module, check, check, seen);
    if (!uses.every((gate) => gate !== undefined)) return [];
    gates.push(...uses);
  }
  return gates.sort((a, b) => a.check.range.start - b.check.range.start);
}

/** Whether `e` compares a node count with a threshold, or calls a predicate such as `has_quorum?`. */
function isQuorumCheck(file: FileFacts, e: Expr): boolean {
  if (e.kind === 'call') return e.name.endsWith('?') && hasWord(e.name, quorumWordPattern);
  if (e.kind !== 'binary' || !checksQuorum(file, e)) return false;
  const count = quorumComparisonsIn(file).find(({ expr }) => expr === e)?.count;
  return !count || shrinkingSourceOf(file, count) !== undefined || listsNodes(functionClauseOf(file, e)?.clause ?? e, file);
}

const listsNodes = onceFor((code: Expr, file: FileFacts): boolean =>
  exprsRunBy(file, [code]).some((e) => e.kind === 'call' && e.module === 'Node'),
);

/** Finds code in which a lost node, a timer or a local process makes the leader stop or clear its role. */
export function findStepDown(file: FileFacts, module: ModuleDef, gates: readonly QuorumGuardedClaim[]): Expr | undefined {
  // Ignore handlers of peer messages, which never reach a partitioned leader.
  const isFromPeer = (message: Expr | undefined): boolean =>
    message?.kind === 'tuple' &&
    (mentionsLeaderRole(message.items[0] ?? message) ||
      /^(?:DOWN|EXIT|nodeup)$/.test(tagOf(message) ?? '') ||
      exprsIn(file, module).some((e) => tagOf(e) === tagOf(message) && tupleItems(e).some((item) => isOwnIdentity(file, item))));
  const handlers = module.functions
    .filter(({ kind, name }) => kind === 'def' && !/^(?:init|terminate|handle_continue)$/.test(name))
    .flatMap(({ clauses }) => clauses.filter(({ clause }) => !isFromPeer(clause.patterns[0])));
  const run = new Set(
    exprsRunBy(
      file,
      handlers.map(({ clause }) => clause.body),
    ),
  );
  const writes = writesIn(module, file);
  const roles = new Set(writes.filter((write) => writesLeaderRole(file, module, write)).map(({ place }) => place.id));
  const isBesideGate = (e: Expr): boolean => gates.some(({ check }) => functionClauseOf(file, check) === functionClauseOf(file, e));
  const clears = (write: Write): boolean => {
    const { place, value } = write;
    if (
      !roles.has(place.id) ||
      !run.has(value) ||
      value.kind !== 'atom' ||
      (place.kind === 'store' ? leaderRolePattern.test(value.value) : writesLeaderRole(file, module, write))
    )
      return false;
    // Writing `nil` or `:candidate` need not be a step-down: followers do that too when they lose their leader.
    return mayRunOnLeader(file, value) || (!/^(?:nil|candidate)$/.test(value.value) && !isBesideGate(value));
  };
  return writes.find(clears)?.value ?? [...run].find((e) => stopsProcess(e) && mayRunOnLeader(file, e));
}

export const stopsProcess = (e: Expr): boolean =>
  tagOf(e) === 'stop' || (e.kind === 'call' && /^(?:exit|stop|halt|restart|terminate_child)$/.test(e.name));

/** Follows `e`, which depends on `check`, to the claims that it guards. An undefined item is a use that may be a step-down. */
function claimsGuardedBy(
  file: FileFacts,
  module: ModuleDef,
  e: Expr,
  check: Expr,
  seen: Set<Expr>,
): readonly (QuorumGuardedClaim | undefined)[] {
  if (seen.has(e) || isLogged(file, e)) return [];
  seen.add(e);
  const from = (next: Expr, at = check) => claimsGuardedBy(file, module, next, at, seen);
  const parent = parentOf(file, e);
  if (!parent) {
    const def = functionClauseOf(file, e)?.def;
    const calls = def && !def.name.startsWith('handle_') && capturesOf(file, def).length === 0 ? localCallsOf(file, def) : [];
    return calls.length > 0 ? calls.flatMap((call) => from(call, call)) : [undefined];
  }
  if (parent.kind === 'match')
    return parent.pattern.kind === 'variable' ? usesOfPattern(file, parent.pattern).flatMap((use) => from(use)) : [undefined];
  if (parent.kind === 'block') return parent.body.at(-1) === e ? from(parent) : [undefined];
  if (parent.kind === 'pair') {
    const isRole = parent.key.kind === 'atom' && (isLeaderName(parent.key.value) || parent.key.value === 'role');
    return [isRole && !mayRunOnLeader(file, parent) ? { check, claim: parent } : undefined];
  }
  const branch = branchDecidedBy(file, parent, e);
  const run = branch && new Set(exprsRunBy(file, branch));
  const claim = run && leadershipClaimsIn(file).find((each) => run.has(each));
  if (claim) return [endsLeadership(file, module, run, claim) && mayRunOnLeader(file, e) ? undefined : { check, claim }];
  // A branch with side effects does more than compute the decision, so it may be a step-down.
  if (
    run &&
    [...run].some((part) => part.kind === 'map' || part.kind === 'tuple' || (part.kind === 'call' && !hasNoDirectEffect(file, part)))
  )
    return [undefined];
  return isOneOf(parent.kind, 'binary', 'unary', 'if', 'case', 'cond', 'clause') ? from(parent) : [undefined];
}

const hasNoDirectEffect = (file: FileFacts, e: Extract<Expr, { kind: 'call' }>): boolean =>
  calledFunction(file, e) !== undefined ||
  /^(?:Enum|List|Node|Logger)$/.test(e.module ?? '') ||
  hasAnyEffect(e, 'reads rows') ||
  (e.module === 'Kernel' && !/^(?:send|exit|raise)$/.test(e.name));

/** Returns the branches that `e` selects among, if it is a condition, a `case` subject or a clause guard. */
function branchDecidedBy(file: FileFacts, parent: Expr, e: Expr): readonly Expr[] | undefined {
  if (parent.kind === 'if' || parent.kind === 'case') return children(parent)[0] === e ? children(parent).slice(1) : undefined;
  if (parent.kind === 'arrow') return children(parentOf(file, parent) ?? parent).filter(({ id }) => id > parent.id);
  if (parent.kind !== 'clause' || parent.body === e) return undefined;
  const holder = parentOf(file, parent);
  const clauses = holder ? children(holder) : (functionClauseOf(file, parent)?.def.clauses.map(({ clause }) => clause) ?? []);
  return clauses.flatMap((clause) => (clause.kind === 'clause' && clause.id >= parent.id ? clause.body : []));
}

/** Whether a current leader can reach the branch again and lose its role there. */
export function stepsDownIn(file: FileFacts, branch: Expr, claim: Expr): boolean {
  const module = moduleOf(file, branch);
  const run = new Set(
    exprsRunBy(
      file,
      children(branch).filter((part) => part !== conditionOf(branch)),
    ),
  );
  return module !== undefined && mayRunOnLeader(file, branch) && endsLeadership(file, module, run, claim);
}

/** Whether the code in `run`, apart from the claim's branch, stops the process, writes another role, or calls something that may. */
function endsLeadership(file: FileFacts, module: ModuleDef, run: ReadonlySet<Expr>, claim: Expr): boolean {
  const promotion = new Set(exprsRunBy(file, [bodyAround(file, claim).body]));
  const writes = writesIn(module, file);
  const places = new Set(writes.filter(({ value }) => promotion.has(value)).map(({ place }) => place.id));
  const isOther = (e: Expr): boolean => run.has(e) && !promotion.has(e) && !leadershipClaimsIn(file).includes(e);
  const isUnknown = (e: Expr): boolean => e.kind === 'call' && !hasNoDirectEffect(file, e) && !/^(?:Process|System)$/.test(e.module ?? '');
  return (
    writes.some(
      ({ at, place, value }) =>
        places.has(place.id) &&
        (place.kind === 'whole'
          ? isOther(value) && !isOneOf(value.kind, 'variable', 'map') && fieldsSetBy(file, value).length === 0
          : isOther(at) || (isOther(value) && value.kind === 'atom')),
    ) || [...run].some((e) => isOther(e) && (stopsProcess(e) || isUnknown(e)))
  );
}

/** Whether a current leader may run `e`. False if it runs only in `init/1`, on followers, or after the leader is lost. */
export function mayRunOnLeader(file: FileFacts, e: Expr): boolean {
  const callers = (site: Expr) => callersAndSendersOf(file, site);
  return someCallPath(e, { callers, stopAt: (site) => mayLeaderEnter(file, site), limits: { hops: 4 } }).answer !== 'no';
}

/** Whether a current leader may enter the function and reach `e`. Undefined if that depends on the callers. */
function mayLeaderEnter(file: FileFacts, e: Expr): boolean | undefined {
  const own = functionClauseOf(file, e);
  if (!own || own.def.name === 'init') return false;
  const { patterns, guard } = own.clause;
  const found = takeoverReasonOf(file, e);
  // If `e` is part of the leader-loss condition itself, it runs whatever the outcome.
  const reason = found && contains(found.range, e.range) ? lossMessageOf(file, own) : found;
  const state = patterns.slice(1).flatMap((pattern) => [...descendants(pattern)]);
  const isForAll = reason === patterns[0] && !guard && state.every(({ kind }) => kind === 'variable') && tagOf(reason) !== 'DOWN';
  const isForLeader = state.some(
    (part) => isAtom(part, 'true') || (part.kind === 'atom' && leaderRolePattern.test(part.value) && !isKey(file, part)),
  );
  if (reason && !isForAll && !isForLeader) return false;
  return (own.def.kind === 'def' && own.def.name !== 'handle_continue') || callersAndSendersOf(file, e).length === 0 || undefined;
}

export function isKey(file: FileFacts, e: Expr): boolean {
  const parent = parentOf(file, e);
  return parent?.kind === 'pair' && parent.key === e;
}
