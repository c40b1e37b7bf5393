/** Leadership that goes to whoever registers a `:global` name first. */

import { exprsRunBy, ingredientsOf } from '../../../analysis/values/data-flow';
import { wordsOf } from '../../../analysis/values/name-words';
import { callsTo, exprsIn, type FileFacts, findFunction, functionClauseOf, type ModuleDef } from '../../../elixir/facts';
import type { Call, Expr } from '../../../elixir/ir';
import { claimedField, claimsIn } from './claims';
import { hasGuardAmong } from './election';

export interface NameRace {
  readonly module: ModuleDef;
  readonly registration: Call;
  /** Where the winner records that it leads. */
  readonly claim: Expr | undefined;
}

/** Of each module without a guard, the registration that is repeated on a timer or when the holder goes down, if the module calls the holder its leader. */
export function nameRacesIn(file: FileFacts): readonly NameRace[] {
  return file.modules.flatMap((module) => {
    const registrations = callsTo(file, [':global.register_name'], module);
    if (registrations.length === 0) return [];
    const onMessage = (findFunction(module, 'handle_info', 2)?.clauses ?? []).map(({ clause }) => clause.body);
    const repeated = new Set(exprsRunBy(file, onMessage));
    const registration = registrations.find((call) => repeated.has(call));
    const clause = registration && functionClauseOf(file, registration);
    const others = exprsIn(file, module).filter((e) => !(e.kind === 'call' && e.module === ':global' && e.name.endsWith('_name')));
    if (!registration || !clause || hasGuardAmong(file, others)) return [];
    const run = new Set(exprsRunBy(file, [clause.clause]));
    const claims = claimsIn(file).filter((e) => run.has(e));
    const claim = claims.find((e) => claimedField(file, e)) ?? claims[0];
    const name = wordsOf(...registration.args.slice(0, 1).flatMap((arg) => ingredientsOf(file, arg)));
    return claim || name.has('leader') || name.has('master') ? { module, registration, claim } : [];
  });
}
