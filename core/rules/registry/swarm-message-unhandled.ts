import { mayHaveHiddenClauses } from '../../analysis/processes/received-messages';
import { described, perModule } from '../../analysis/summaries/descriptions';
import { type Code, codeAround } from '../../analysis/summaries/project-code';
import { definitionOf } from '../../analysis/values/data-flow';
import { callsTo, type FileFacts } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import { placedIn, suggest } from '../../lint/edits/code';
import type { Rule } from '../../lint/rule';
import { startedOnDemand } from '../../project/on-demand';
import { type MissingClauses, missingClausesOf } from './analysis/swarm';
import { swarmClauses } from './edits/swarm';

const starting = ['Swarm.register_name', 'Swarm.whereis_or_register_name', ':swarm.register_name'];

export default {
  id: 'swarm-message-unhandled',
  summary: 'A process does not handle the messages that Swarm sends to move or stop it.',
  category: 'partition-tolerance',
  severity: 'warning',
  hasSuggestions: true,
  triggers: { calls: starting },

  *check(file, { project }) {
    for (const call of callsTo(file, starting)) {
      const server = call.args.length >= 4 ? startedBy(file, call, codeAround(file, project)) : undefined;
      if (!server?.message) continue;
      const edits = server.edits.map((edit) => placedIn(file, server.place.path, edit));
      yield {
        range: call.callee,
        message: server.message,
        related: [{ message: 'Swarm starts the process with this function.', ...server.place }],
        suggestions: () => suggest({ title: 'Add the missing clauses for Swarm', caveat: 'Choose what happens to the state.' }, ...edits),
      };
    }
  },
} satisfies Rule;

/** The `GenServer` that `module.function(…)` starts, itself or as the child of a supervisor. */
function startedBy(file: FileFacts, { args: [, given, name] }: Call, code: Code) {
  const module = given && definitionOf(file, given);
  if (module?.kind !== 'alias') return undefined;
  const server = described(file, code, module.name, serversIn);
  if (server || name?.kind !== 'atom') return server;
  // A function of a supervisor, which starts the child.
  const [child, other] = new Set(startedOnDemand(code).flatMap((each) => (each.by === `${module.name}.${name.value}` ? each.module : [])));
  return other ? undefined : described(file, code, child, serversIn);
}

const serversIn = (file: FileFacts) =>
  perModule(file, (module) => {
    if (!module.behaviours.includes('GenServer')) return undefined;
    const missing = missingClausesOf(module);
    const message = mayHaveHiddenClauses(module) ? undefined : messageFor(missing);
    return { message, edits: message ? swarmClauses(file, module, missing) : [], place: { path: file.path, range: module.nameRange } };
  });

/** What the first message does that the process does not take. */
function messageFor({ handoff, die, conflict }: MissingClauses): string | undefined {
  if (handoff) {
    return 'Unhandled Swarm handoff: when a node joins, `{:swarm, :begin_handoff}` crashes this process. Reply `:restart` or `{:resume, state}` in `handle_call`.';
  }
  if (die === 'ignores') {
    return 'Unhandled `{:swarm, :die}`: Swarm sends it to stop a duplicate process, so both copies keep running. Add a `handle_info` clause that stops.';
  }
  if (conflict) {
    return 'Unhandled Swarm conflict: after a netsplit, the cast `{:swarm, :resolve_conflict, state}` crashes the surviving process. Add a `handle_cast` clause.';
  }
  return undefined;
}
