/** Finds the guards of an election: at the takeover, or wherever the role is read or given up. */

import { callPathsTo } from '../../../analysis/solver/call-paths';
import { calledFunction, exprsRunBy } from '../../../analysis/values/data-flow';
import { isLogged } from '../../../analysis/values/logging';
import {
  callsTo,
  exprsIn,
  type FileFacts,
  type FunctionClause,
  firstFound,
  functionClauseOf,
  type ModuleDef,
  moduleOf,
  onceFor,
  textOf,
} from '../../../elixir/facts';
import type { Expr } from '../../../elixir/ir';
import type { RelatedPlace } from '../../../lint/rule';
import { claimsRunBy, isClaimInNameOnly, writesLeaderRole } from './claims';
import { type GuardScope, guardOfStep, guardOfValue, guardOfWork } from './guards';
import { readsPlace, writesIn } from './state-writes';
import { callersAndSendersOf, type Takeover, takeoverPathsIn } from './takeovers';

/**
 * Returns the reason to suppress a takeover's finding: all its claims are guarded, the role itself is guarded, or the calls only sound like
 * claims.
 */
export function guardOfTakeover(scope: GuardScope, { reason, site }: Takeover): RelatedPlace | undefined {
  const { file } = scope;
  const ways = takeoverPathsIn(file).filter((way) => way.reason === reason);
  const distinct = new Map(ways.map(({ claim }) => [textOf(file, claim.range), claim]));
  if ([...distinct.values()].every((claim) => isClaimInNameOnly(file, claim, scope.code)))
    return { message: 'Only a name suggests an election: the code behind this call sets no leader.', range: site.range };
  // Skip a call such as `become_leader()`, and check the claims in its body instead.
  const passed = new Set(ways.flatMap(({ path }) => path.slice(0, -1)));
  const inner = ways.filter(({ claim }) => !(claim.kind === 'call' && passed.has(claim) && calledFunction(file, claim)));
  const guardOf = (way: Takeover) => guardOfClaim(scope, way.claim, way.site);
  return inner.every(guardOf) ? firstFound(inner, guardOf) : guardOfRole(scope, moduleOf(file, site));
}

/** Returns a guard if every path through `site` to the claim has one, or if the function that the claim calls has one. */
export function guardOfClaim(scope: GuardScope, claim: Expr, site = claim): RelatedPlace | undefined {
  const causes = (e: Expr) => callersAndSendersOf(scope.file, e);
  const leadsFromSite = (e: Expr) => [...callPathsTo([e], { callers: causes })].some((way) => way.site === site);
  const callers = (e: Expr) => (e !== site && leadsFromSite(e) ? causes(e).filter(leadsFromSite) : causes(e));
  return guardOfStep(scope, claim, callers) ?? (claim.kind === 'call' ? guardOfWork(scope, claim) : undefined);
}

/** Returns a guard that limits a leader after its election: one that decides a step-down, or that is checked together with the role. */
export const guardOfRole = (scope: GuardScope, module: ModuleDef | undefined): RelatedPlace | undefined =>
  module && roleGuardsIn(scope)(module);

const roleGuardsIn = onceFor((scope: GuardScope) => onceFor((module: ModuleDef) => findGuardOfRole(scope, module)));

const leadsToClaim = onceFor(({ clause }: FunctionClause, file: FileFacts): boolean => claimsRunBy(file, clause).length > 0);

/** The code that decides that the leader is gone. It belongs to the election, even in a helper that makes no claim. */
const exprsOfReasonsIn = onceFor(
  (file: FileFacts) =>
    new Set(
      exprsRunBy(
        file,
        takeoverPathsIn(file).map(({ reason }) => reason),
      ),
    ),
);

function findGuardOfRole(scope: GuardScope, module: ModuleDef): RelatedPlace | undefined {
  const { file } = scope;
  const writes = writesIn(module, file);
  const roles = new Map(writes.filter((write) => writesLeaderRole(file, module, write)).map(({ place }) => [place.id, place]));
  const places = [...roles.values()];
  const isOutsideElection = (e: Expr) => {
    const clause = functionClauseOf(file, e);
    return clause !== undefined && !leadsToClaim(clause, file);
  };
  const stepDowns = [
    ...writes.flatMap(({ place, value }) => (value.kind === 'atom' && roles.has(place.id) ? value : [])),
    ...callsTo(file, [':global.unregister_name'], module),
  ];
  const reads = [
    ...exprsIn(file, module).filter((e) => places.some((place) => place.kind !== 'whole' && readsPlace(file, e, place))),
    ...callsTo(file, [':global.whereis_name'], module).filter((lookup) => !exprsOfReasonsIn(file).has(lookup)),
  ];
  return (
    firstFound(stepDowns.filter(isOutsideElection), (e) => guardOfStep(scope, e)) ??
    firstFound(reads.filter(isOutsideElection), (e) => (isLogged(file, e) ? undefined : guardOfValue(scope, e)))
  );
}
