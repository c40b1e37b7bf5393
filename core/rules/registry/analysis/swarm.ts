/** The messages of Swarm that a process has no clause for. */

import { resultsOf } from '../../../analysis/values/data-flow';
import { clauseMatching } from '../../../analysis/values/pattern-matching';
import { findFunction, type ModuleDef } from '../../../elixir/facts';
import { tagOf, tupleItems } from '../../../elixir/ir';

export const swarmMessages = {
  handoff: ['swarm', 'begin_handoff'],
  resume: ['swarm', 'end_handoff', undefined],
  die: ['swarm', 'die'],
  conflict: ['swarm', 'resolve_conflict', undefined],
};

export interface MissingClauses {
  readonly handoff: boolean;
  /** `crashes`: `handle_info/2` has only other clauses. `ignores`: the process goes on. */
  readonly die: 'crashes' | 'ignores' | undefined;
  /** Only a process that hands its state over gets that message. */
  readonly conflict: boolean;
}

export function missingClausesOf(module: ModuleDef): MissingClauses {
  const onMessage = findFunction(module, 'handle_info', 2);
  const handoff = clauseMatching(findFunction(module, 'handle_call', 3), swarmMessages.handoff)?.clause;
  const die = clauseMatching(onMessage, swarmMessages.die)?.clause;
  const isResumed = handoff !== undefined && resultsOf(handoff.body).some((result) => tagOf(tupleItems(result)[1]) === 'resume');
  const goesOn = die ? resultsOf(die.body).every((result) => tagOf(result) === 'noreply') : !onMessage;
  return {
    handoff: !handoff,
    die: goesOn ? 'ignores' : die ? undefined : 'crashes',
    conflict: isResumed && !clauseMatching(findFunction(module, 'handle_cast', 2), swarmMessages.conflict),
  };
}
