import { exitTrapOf } from '../../analysis/processes/entry-points';
import { mayHaveHiddenClauses } from '../../analysis/processes/received-messages';
import { resultsOf } from '../../analysis/values/data-flow';
import { clauseMatching } from '../../analysis/values/pattern-matching';
import { exprsIn, type FileFacts, type FunctionClause, findFunction, type ModuleDef } from '../../elixir/facts';
import { type Expr, tagOf, tupleItems } from '../../elixir/ir';
import type { RelatedPlace, Rule } from '../../lint/rule';
import { ownRegistration } from '../../project/usage/cluster-names';

export default {
  id: 'horde-name-conflict-swallowed',
  summary: "A process that traps exits ignores Horde's `:name_conflict` exit signal.",
  category: 'partition-tolerance',
  designKind: 'entity',
  severity: 'warning',
  whyNoEdit: "Stopping the loser may not be enough: its supervisor may restart it, and its `terminate/2` may undo the winner's work.",
  triggers: { words: ['trap_exit'], when: ({ text }, { code }) => text.includes('Horde') || code.mentions('Horde') },

  *check(file, { project }) {
    for (const module of file.modules) {
      const flag = exitTrapOf(file, module);
      const registration = flag && ownRegistration(file, module, project);
      if (!flag || registration?.registry !== 'Horde.Registry' || mayHaveHiddenClauses(module)) continue;
      const handler = findFunction(module, 'handle_info', 2);
      const taker = clauseMatching(handler, conflictMessageShape);
      // Without `handle_info` the message is only logged. With only other clauses the process crashes, which ends the conflict.
      if (handler && (!taker || mayHandleConflict(taker))) continue;
      yield {
        range: flag.range,
        ...(!subscribesOrConnects(file, module) && { severity: 'info' as const }),
        message:
          'Unhandled Horde name conflict: this process traps exits, so the duplicate keeps running. Stop on `{:EXIT, _, {:name_conflict, …}}` in `handle_info`.',
        related: relatedPlacesFor(registration.at, taker),
      };
    }
  },
} satisfies Rule;

/**
 * Whether the module calls a `subscribe` or `connect` function. Such a process keeps working after it loses its name; others are assumed to
 * go idle.
 */
const subscribesOrConnects = (file: FileFacts, module: ModuleDef): boolean =>
  exprsIn(file, module).some((e) => e.kind === 'call' && /^(?:subscribe|connect)$/.test(e.name));

function relatedPlacesFor(registration: Expr, taker: FunctionClause | undefined): readonly RelatedPlace[] {
  const swallowing = taker?.clause.patterns[0];
  return [
    { message: 'It registers with Horde here.', range: registration.range },
    ...(swallowing ? [{ message: 'This clause matches the message and does not stop.', range: swallowing.range }] : []),
  ];
}

/** The shape of `{:EXIT, from, {:name_conflict, key, registry, winner}}`. */
const conflictMessageShape = ['EXIT', undefined, ['name_conflict', undefined, undefined, undefined]];

/**
 * Whether the clause seems to handle the conflict: it has a guard, matches the reason's tag, or may return something other than `:noreply`.
 */
function mayHandleConflict({ clause }: FunctionClause): boolean {
  const [message] = clause.patterns;
  const reason = tupleItems(message)[2];
  if (clause.guard || (reason?.kind === 'tuple' && reason.items[0]?.kind === 'atom')) return true;
  return !resultsOf(clause.body).every((result) => tagOf(result) === 'noreply');
}
