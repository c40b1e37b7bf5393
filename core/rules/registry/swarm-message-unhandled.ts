import { mayHaveHiddenClauses } from '../../analysis/processes/received-messages';
import { lookUpDefinitionData, perModule } from '../../analysis/summaries/descriptions';
import { type Code, codeAround } from '../../analysis/summaries/project-code';
import { definitionOf, resultsOf } from '../../analysis/values/data-flow';
import { clauseMatching } from '../../analysis/values/pattern-matching';
import { callsTo, type FileFacts, findFunction, type ModuleDef } from '../../elixir/facts';
import { type Call, tagOf, tupleItems } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { startedOnDemand } from '../../project/on-demand';

const swarmRegisterFunctions = ['Swarm.register_name', 'Swarm.whereis_or_register_name', ':swarm.register_name'];

export default {
  id: 'swarm-message-unhandled',
  summary: 'A process does not handle the messages that Swarm sends to move or stop it.',
  category: 'partition-tolerance',
  severity: 'warning',
  whyNoEdit: 'Only you know how to merge two states, and whether this one can move to another node.',
  triggers: { calls: swarmRegisterFunctions },

  *check(file, { project }) {
    for (const call of callsTo(file, swarmRegisterFunctions)) {
      const code = codeAround(file, project);
      const server = call.args.length >= 4 ? serverStartedBy(file, call, code) : undefined;
      if (!server?.message) continue;
      yield {
        range: call.callee,
        message: server.message,
        related: [{ message: 'Swarm starts the process with this function.', ...server.place }],
      };
    }
  },
} satisfies Rule;

/**
 * Describes the `GenServer` that Swarm starts: the module passed to the registration, or else the only child that the passed function
 * starts.
 */
function serverStartedBy(file: FileFacts, { args: [, given, name] }: Call, code: Code) {
  const module = given && definitionOf(file, given);
  if (module?.kind !== 'alias') return undefined;
  const by = name?.kind === 'atom' ? `${module.name}.${name.value}` : undefined;
  const childOfSupervisor = () => {
    const [child, other] = new Set(startedOnDemand(code).flatMap((each) => (each.by === by ? each.module : [])));
    return other ? undefined : lookUpDefinitionData(file, code, child, swarmHandlingByModule);
  };
  return lookUpDefinitionData(file, code, module.name, swarmHandlingByModule) ?? (by ? childOfSupervisor() : undefined);
}

const swarmHandlingByModule = (file: FileFacts) =>
  perModule(file, (module) => {
    if (!module.behaviours.includes('GenServer')) return undefined;
    const message = mayHaveHiddenClauses(module) ? undefined : messageFor(module);
    return {
      message,
      place: { path: file.path, range: module.nameRange },
    };
  });

/** Returns the finding's text for the first Swarm message that the module does not handle. */
function messageFor(module: ModuleDef): string | undefined {
  const handoff = clauseMatching(findFunction(module, 'handle_call', 3), ['swarm', 'begin_handoff'])?.clause;
  if (!handoff) {
    return 'Unhandled Swarm handoff: when a node joins, `{:swarm, :begin_handoff}` crashes this process. Reply `{:resume, state}` or `:restart` in `handle_call`.';
  }
  const onMessage = findFunction(module, 'handle_info', 2);
  const die = clauseMatching(onMessage, ['swarm', 'die'])?.clause;
  // A process that has only other clauses crashes, which stops it too.
  if (die ? resultsOf(die.body).every((result) => tagOf(result) === 'noreply') : !onMessage) {
    return 'Unhandled `{:swarm, :die}`: Swarm sends it to stop a duplicate process, so both copies keep running. Add a `handle_info` clause that stops.';
  }
  // Swarm sends `:resolve_conflict` only to a process that hands off its state.
  const isResumed = resultsOf(handoff.body).some((result) => tagOf(tupleItems(result)[1]) === 'resume');
  if (isResumed && !clauseMatching(findFunction(module, 'handle_cast', 2), ['swarm', 'resolve_conflict', undefined])) {
    return 'Unhandled Swarm conflict: after a netsplit, the cast `{:swarm, :resolve_conflict, state}` crashes the surviving process. Add a `handle_cast` clause.';
  }
  return undefined;
}
