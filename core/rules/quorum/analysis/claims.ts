/** Finds leadership claims: places where a node makes itself the leader. */

import { maxFunctionsVisited } from '../../../analysis/calls/call-graph';
import { someCallPath } from '../../../analysis/solver/call-paths';
import { type Callee, calleeOf, lookUpDefinitionData, perFunction } from '../../../analysis/summaries/descriptions';
import { patternIds } from '../../../analysis/summaries/field-writes';
import type { Code } from '../../../analysis/summaries/project-code';
import { utilityModules } from '../../../analysis/summaries/summary';
import { bodiesOf, calledFunction, exprsRunBy } from '../../../analysis/values/data-flow';
import { traceForward } from '../../../analysis/values/flow/forward';
import { storageWritesOf } from '../../../analysis/values/flow/places';
import { hasWord, splitIntoWords, wordsOfExprs } from '../../../analysis/values/name-words';
import { comesOnlyFrom } from '../../../analysis/values/origins';
import { atomsIn, type FileFacts, functionClauseOf, isProcess, type ModuleDef, moduleOf, onceFor, parentOf } from '../../../elixir/facts';
import { atomOrTagOf, type Call, calledName, type Expr, isVariable, tagOf } from '../../../elixir/ir';
import { hasAnyEffect, libraryFunctionOf, serviceClientModules } from '../../../libraries/functions';
import { type Field, fieldsSetBy, stateVariableNamesOf, storeWriteOf, type Write, writesIn } from './state-writes';

export const leaderRolePattern = /^(?:leader(?:ship)?|master|primary|coordinator)$/;
/** Leaves out `coordinator`, which is also a usual name for a singleton. */
export const electedRolePattern = /^(?:leader(?:ship)?|master|primary)$/;
const claimVerbPattern =
  /^(?:become|promote|assume|announce|register|take|takeover|claim|declare|seize)(?:_|$)|^(?:make|elect)_(?:self|me|myself)/;
/** Matches function names such as `take_over` or `failover`, which do not mention a role. */
const takeoverNamePattern = /^(?:do_)?(?:take_?over|fail_?over|promote(?:_self)?|elect_self)!?$/;
const leaderLoopPattern = /^(?:lead|start_leading|(?:leader|master|primary)_loop|\w+_as_(?:leader|master|primary))$/;

export const registersGlobalName = (callee: string): boolean => /^:global\.(?:re_)?register_name$/.test(callee);

/** Whether an identifier denotes the leader, such as `current_leader` or `master_node`. */
export function isLeaderName(name: string): boolean {
  return /leader|master|primary|coordinator/i.test(name) && leaderRolePattern.test(splitIntoWords(name.replace(/_node$/, '')).at(-1) ?? '');
}

export const mentionsLeaderRole = (e: Expr): boolean => [...wordsOfExprs(e)].some((word) => leaderRolePattern.test(word));

/** Whether the value is certainly the name of this node. */
export function isThisNode(file: FileFacts, e: Expr): boolean {
  return comesOnlyFrom(file, e, 'this-node');
}

/** Every place at which this node makes itself the leader: `become_leader()`, `%{state | leader: node()}`, `{:next_state, :leader, data}`. */
export const leadershipClaimsIn = onceFor((file: FileFacts): readonly Expr[] => {
  const patterns = patternIds(file);
  const claims = new Set(file.exprs.filter((e) => !patterns.has(e.id) && isLeadershipClaim(file, e)));
  // Also find claims whose role value is computed outside the write, or is stored in a state that is a tuple or a bare value.
  for (const module of file.modules.filter(isProcess)) {
    const isInitial = onceFor((value: Expr) => functionClauseOf(file, value)?.def.name === 'init');
    for (const write of writesIn(module, file)) {
      const { at, place, value } = write;
      if (place.kind === 'store' || claims.has(at) || claims.has(value) || isInitial(value)) continue;
      if (!claims.has(parentOf(file, at) ?? at) && writesLeaderRole(file, module, write) && isReturnedOrStored(file, at)) claims.add(value);
    }
  }
  return [...claims];
});

/** The claims in the code, and in the functions of the file that it calls. */
export function claimsRunBy(file: FileFacts, code: Expr): readonly Expr[] {
  const run = new Set(exprsRunBy(file, [code]));
  return leadershipClaimsIn(file).filter((claim) => run.has(claim));
}

/** False for a new map that is neither returned nor stored, such as a heartbeat that is only sent. True for any other expression. */
function isReturnedOrStored(file: FileFacts, e: Expr): boolean {
  if (e.kind !== 'map' || e.base) return true;
  const { open, isCut } = traceForward(file, { to: () => undefined }, [[e, []]]);
  return isCut || open.some(({ kind, by }) => kind === 'returned' || (by.kind === 'call' && storeWriteOf(by)));
}

/** Whether a call only looks like a claim by its name: its code is in the project and makes no node the leader. */
export function isClaimInNameOnly(file: FileFacts, claim: Expr, code: Code): boolean {
  if (claim.kind !== 'call' || claim.args.some((arg) => isLeaderRole(file, arg) || isThisNode(file, arg))) return false;
  const effectsOfCall = (callee: Callee) => lookUpDefinitionData(file, code, callee, leadershipEffectsByFunction);
  // Only arguments make one call's effects differ from another's, so calls without them share the cached ones.
  const own = claim.args.length > 0 && calledFunction(file, claim) ? leadershipEffectsOf(file, [claim]) : effectsOfCall(calleeOf(claim));
  const { answer } = someCallPath(own, {
    callers: (effects) => effects?.delegates.map(effectsOfCall) ?? [],
    // Treat a state change in a function that the callee delegates to as taking leadership: it may set a flag that enables leader-only
    // work.
    stopAt: (effects) => !effects || effects.takesLead || (effects !== own && effects.changesState) || undefined,
    limits: { functions: maxFunctionsVisited },
  });
  return answer === 'no';
}

const leadershipEffectsByFunction = (file: FileFacts) => perFunction(file, (def) => leadershipEffectsOf(file, bodiesOf(def)));

/**
 * Summarizes the effects of the code:
 * - `takesLead`: it records the role, registers a name, or starts work or heartbeats.
 * - `delegates`: the functions in other files that it calls, which may do the same.
 */
function leadershipEffectsOf(file: FileFacts, code: readonly Expr[]) {
  const run = exprsRunBy(file, code).filter((e) => !patternIds(file).has(e.id) && !(e.kind === 'call' && calledFunction(file, e)));
  const isDelegate = (e: Expr): e is Call => e.kind === 'call' && !callsKnownLibrary(e) && !serviceClientModules.includes(e.module ?? '');
  const stores = (e: Expr): boolean => e.kind === 'call' && storageWritesOf(file, e).length > 0;
  const takesLead = run.some((e) => {
    if (leadershipClaimsIn(file).includes(e)) return !isDelegate(e) || e.args.some((arg) => isThisNode(file, arg));
    if (e.kind !== 'call') return isLeaderRole(file, e) || atomOrTagOf(e) === 'heartbeat';
    return (/^start|register_name$/.test(e.name) && !isDelegate(e)) || (stores(e) && leadershipClaimsIn(file).length > 0);
  });
  const changesState = run.some((e) =>
    e.kind === 'call' ? stores(e) || storeWriteOf(e) || hasAnyEffect(e, 'changes rows') : e.kind === 'apply',
  );
  return { takesLead, changesState, delegates: run.filter(isDelegate).map(calleeOf) };
}

export function isLeadershipClaim(file: FileFacts, e: Expr): boolean {
  if (claimedField(file, e) || storedLeader(file, e)) return true;
  if (e.kind === 'call') return isClaimingCall(file, e);
  if (e.kind !== 'tuple') return false;
  const [tag, second] = [tagOf(e) ?? '', e.items[1]];
  if (!second) return false;
  if (tag === 'next_state' || tag === 'noreply') return isLeaderRole(file, second.kind === 'tuple' ? (second.items[0] ?? second) : second);
  // Match `{:leader, node()}` passed to a call, to be sent or stored.
  return (
    parentOf(file, e)?.kind === 'call' && /^(?:new_|set_|i_am_(?:the_)?)?[a-z]+$/.test(tag) && isLeaderName(tag) && isThisNode(file, second)
  );
}

export function claimedField(file: FileFacts, e: Expr): Field | undefined {
  return fieldsSetBy(file, e).find(({ key, value }) => assignsLeaderRole(file, key, value));
}

/** Whether the write makes this node the leader, judging by the value and by the name of its target. */
export function writesLeaderRole(file: FileFacts, module: ModuleDef, { place, value }: Write): boolean {
  if (place.kind === 'store') return isLeadershipClaim(file, place.call);
  if (place.kind === 'field') return assignsLeaderRole(file, place.key, value);
  return isLeaderRole(file, value) || stateVariableNamesOf(module, place).some((name) => assignsLeaderRole(file, name, value));
}

/**
 * Returns the `node()` in a write such as `Agent.update(__MODULE__, fn _ -> node() end)`, if the name of the store, function or module
 * shows that it holds the leader.
 */
function storedLeader(file: FileFacts, e: Expr): Expr | undefined {
  if (e.kind !== 'call') return undefined;
  const { key, value } = storeWriteOf(e) ?? {};
  const def = value && isThisNode(file, value) ? functionClauseOf(file, e)?.def : undefined;
  if (!key || !def) return undefined;
  const name = key.kind === 'atom' ? key.value : key.kind === 'variable' || key.kind === 'attribute' ? key.name : '';
  const isUnspecific = key.kind === 'alias' ? key.name === def.module.name : /^(?:current|key|name|node|agent|pid|server)$/.test(name);
  const isForLeader = isLeaderName(def.module.name) || hasWord(def.name, leaderRolePattern);
  return isLeaderName([...wordsOfExprs(key)].join('_')) || (isUnspecific && isForLeader) ? value : undefined;
}

function isClaimingCall(file: FileFacts, call: Call): boolean {
  const { name, args } = call;
  // In `register_with_master`, the master is another node.
  if (/\?$|^(?:register|announce)\w*_(?:with|to|at)_(?:leader|master|primary|coordinator)/.test(name)) return false;
  const [key, value] = args.slice(-2);
  // For example `:persistent_term.put({__MODULE__, :leader}, node())` or `Application.put_env(:shop, :role, :primary)`.
  if (/^(?:put|put_env|set)$/.test(name) && key && value) {
    const last = key.kind === 'tuple' ? key.items.at(-1) : key;
    return assignsLeaderRole(file, last?.kind === 'atom' ? last.value : [...wordsOfExprs(key)].join('_').replace(/_key$/, ''), value);
  }
  if (name === 'insert' && value?.kind === 'tuple' && value.items[1]) return assignsLeaderRole(file, tagOf(value) ?? '', value.items[1]);
  if (takeoverNamePattern.test(name) && isAboutRoles(file, call)) return true;
  const written = call.replaces ?? call;
  if (written.local && leaderLoopPattern.test(written.name) && functionClauseOf(file, call)?.def.name !== written.name) return true;
  // An inlined `become_leader` is a claim, whatever name it registers.
  if (registersGlobalName(calledName(call)) && claimVerbPattern.test(written.name) && hasWord(written.name, electedRolePattern))
    return true;
  const namesRole = args.some((arg) => isLeaderRole(file, arg));
  if (/^(?:set|put|change|switch|transition)_(?:role|to|mode|status)$/.test(name)) return namesRole;
  if (!namesRole && !hasWord(name, leaderRolePattern)) return false;
  return claimVerbPattern.test(name) || (/^(?:set|put|make)_/.test(name) && args.some((arg) => isThisNode(file, arg)));
}

function isAboutRoles(file: FileFacts, e: Expr): boolean {
  const clause = functionClauseOf(file, e);
  return clause !== undefined && (mentionsLeaderRole(clause.clause) || /Standby|Leader|Failover/.test(clause.def.module.name));
}

/** Whether setting `key` to `value` makes this node the leader: `leader: node()`, `is_leader: true`, `role: :leader`. */
export function assignsLeaderRole(file: FileFacts, key: string, value: Expr): boolean {
  if (value.kind !== 'atom') return isLeaderName(key.replace(/_(?:pid|id)$/, '')) && isOwnIdentity(file, value);
  if (value.value === 'true' && /^(?:is_)?active\??$/.test(key)) return isAboutRoles(file, value);
  if (value.value === 'true') return leaderRolePattern.test(key.replace(/^(?:is|am|i_am)_|\?$/g, '')) || /^leading\??$/.test(key);
  return /(?:^|_)(?:role|status|state|mode)$/.test(key) && isLeaderRole(file, value);
}

export const isOwnIdentity = (file: FileFacts, e: Expr): boolean =>
  comesOnlyFrom(file, e, 'this-node', 'self') ||
  (e.kind === 'field' && isVariable(e.subject, 'state') && /^(?:id|node|me|self|node_id|my_id)$/.test(e.name));

/** Whether `e` is a leader role such as `:leader`. `:active` counts if the module also mentions `:standby`. */
export function isLeaderRole(file: FileFacts, e: Expr): boolean {
  if (e.kind !== 'atom') return false;
  const module = e.value === 'active' ? moduleOf(file, e) : undefined;
  return module ? atomsIn(module, file).has('standby') : leaderRolePattern.test(e.value) || e.value === 'leading';
}

export const callsKnownLibrary = (call: Call): boolean =>
  utilityModules.has(call.module ?? '') ||
  /^(?:Application|System|Node|Process)$/.test(call.module ?? '') ||
  libraryFunctionOf(call) !== undefined;
