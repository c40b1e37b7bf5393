/** Finds elections in which the first process to register a `:global` name becomes the leader. */

import { defineCallSearch, findInExpr } from '../../../analysis/calls/call-graph';
import type { Code } from '../../../analysis/summaries/project-code';
import { conditionsOf } from '../../../analysis/values/control-dependence';
import { bodiesOf, dependenciesInFileOf, exprsRunBy, resultsOf } from '../../../analysis/values/data-flow';
import { hasWord, wordsOfExprs } from '../../../analysis/values/name-words';
import { isDiscarded, statementOf, statementsAfter } from '../../../analysis/values/result-branches';
import {
  callsTo,
  type FileFacts,
  findFunction,
  firstFound,
  functionClauseOf,
  type ModuleDef,
  moduleOf,
  onceFor,
} from '../../../elixir/facts';
import { type Call, descendants, type Expr, tupleItems } from '../../../elixir/ir';
import { hasAnyEffect, libraryFunctionOf } from '../../../libraries/functions';
import { registrationsIn } from '../../../project/usage/cluster-names';
import {
  claimedField,
  claimsRunBy,
  electedRolePattern,
  isLeaderRole,
  leadershipClaimsIn,
  mentionsLeaderRole,
  registersGlobalName,
} from './claims';
import type { Takeover } from './takeovers';

export interface NameRace {
  readonly module: ModuleDef;
  readonly registration: Call;
  /** Where the winner records that it leads. */
  readonly claim: Expr | undefined;
}

/**
 * Returns, per module, a `:global` registration that is retried from `handle_info/2`, if the module treats the name's holder as its leader.
 */
export function nameRacesIn(file: FileFacts): readonly NameRace[] {
  return file.modules.flatMap((module) => {
    const registrations = callsTo(file, [':global.register_name'], module);
    if (registrations.length === 0) return [];
    const onMessage = bodiesOf(findFunction(module, 'handle_info', 2));
    const repeated = new Set(exprsRunBy(file, onMessage));
    const registration = registrations.find((call) => repeated.has(call));
    const clause = registration && functionClauseOf(file, registration);
    if (!registration || !clause) return [];
    const claims = claimsRunBy(file, clause.clause);
    const claim = claims.find((e) => claimedField(file, e)) ?? claims[0];
    const name = wordsOfExprs(...registration.args.slice(0, 1).flatMap((arg) => dependenciesInFileOf(file, arg)));
    // A process that passes a conflict resolver and only calls itself "active" is a singleton that expects a duplicate during a partition.
    const isSingleton = registration.args.length === 3 && claims.every((e) => wordsOfExprs(e).has('active'));
    return (claim && !isSingleton) || name.has('leader') || name.has('master') ? { module, registration, claim } : [];
  });
}

const modulesWithNameRace = onceFor((file: FileFacts) => new Set<ModuleDef | undefined>(nameRacesIn(file).map(({ module }) => module)));

const globalRegistrationSearch = defineCallSearch(/register_name/, (_, { calls }) => registersGlobalName(calls));

/**
 * Whether the takeover registers a `:global` name, and its own functions call that an election: `leader_dead?`, `become_leader`. A bare
 * lookup and registration is how any singleton starts. False in a module that `nameRacesIn` already covers.
 */
export function electsByGlobalName(code: Code, file: FileFacts, { reason, site, claim }: Takeover): boolean {
  const namesRole = (e: Expr): boolean => e.kind === 'call' && hasWord((e.replaces ?? e).name, electedRolePattern);
  const isPredicate = (e: Expr): boolean => e.kind === 'call' && e.name.endsWith('?');
  return (
    [site, claim, ...[...descendants(reason)].filter(isPredicate)].some(namesRole) &&
    findInExpr(globalRegistrationSearch, code, file, site) !== undefined &&
    !modulesWithNameRace(file).has(moduleOf(file, site))
  );
}

const exprsRunByStatement = onceFor((statement: Expr, file: FileFacts) => exprsRunBy(file, [statement]));

/** Returns registrations whose result is discarded, each with the later code in which the loser also acts as the leader. */
export function uncheckedRegistrationsIn(file: FileFacts): readonly { readonly registration: Call; readonly claim: Expr }[] {
  const looksUp = (e: Expr) => e.kind === 'call' && hasAnyEffect(e, 'finds processes');
  return registrationsIn(file).flatMap(({ call }) => {
    const after = isDiscarded(file, call) && libraryFunctionOf(call)?.taken ? statementsAfter(file, statementOf(file, call)) : [];
    // A later lookup of the name counts as checking who won.
    if (after.some((statement) => exprsRunByStatement(statement, file).some(looksUp))) return [];
    const results = after.slice(-1).flatMap(resultsOf);
    const followsLookup = conditionsOf(file, call).some(([condition]) => dependenciesInFileOf(file, condition).some(looksUp));
    const claim =
      firstFound(after, (statement) => exprsRunByStatement(statement, file).find((e) => leadershipClaimsIn(file).includes(e))) ??
      results.find((result) => [result, ...tupleItems(result)].some((e) => isLeaderRole(file, e))) ??
      (followsLookup && call.args.some(mentionsLeaderRole) ? results[0] : undefined);
    return claim ? { registration: call, claim } : [];
  });
}
