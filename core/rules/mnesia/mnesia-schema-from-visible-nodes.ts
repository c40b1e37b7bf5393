import { nodeListingCallBehind } from '../../analysis/nodes/visible-nodes';
import { tablesIn } from '../../analysis/stores/mnesia-tables';
import { type Code, codeAround } from '../../analysis/summaries/project-code';
import { exprsRunBy, precedes } from '../../analysis/values/data-flow';
import { callsIn, callsTo, type FileFacts, type FunctionClause, functionClauseOf, onceFor } from '../../elixir/facts';
import { type Call, type Expr, isAtom } from '../../elixir/ir';
import { offering } from '../../lint/edits/attempt';
import type { Rule } from '../../lint/rule';
import { startCallbackOf } from '../../project/usage/startup';
import { stopFirstSuggestions } from './edits/mnesia-setup';

export default {
  id: 'mnesia-schema-from-visible-nodes',
  summary: 'A Mnesia schema is created at boot from the visible nodes, or after Mnesia has started.',
  category: 'consistency',
  severity: 'info',
  onlyInCluster: true,
  hasSuggestions: true,
  whyNoEdit: 'The cure needs a fixed list of nodes, which only your deployment knows.',
  triggers: {
    calls: [
      ':mnesia.create_schema',
      ':mnesia.change_config',
      ':mnesia.create_table',
      'Memento.Schema.create',
      'Memento.add_nodes',
      'Memento.Table.create',
    ],
  },

  *check(file, context) {
    const made = new Set<Call>();
    const isVisibleAtBoot = (nodes: Expr, call: Call) => nodeListingCallBehind(file, nodes) && startCallbackOf(file, call, context);
    for (const create of callsTo(file, [':mnesia.create_schema/1', ':mnesia.create_schema/2', 'Memento.Schema.create/1'])) {
      const start = findMnesiaStartBefore(file, create);
      if (start) {
        const needsDisc = needsSchemaOnDisc(codeAround(file, context.project));
        yield {
          range: create.callee,
          ...(needsDisc && { severity: 'error' }),
          message: needsDisc
            ? 'Mnesia schema created after start: the call fails, and so does creating tables with `disc_copies`. Create the schema before `:mnesia.start/0`.'
            : 'Mnesia schema created after start: the call fails and has no effect. Remove it, or create the schema before `:mnesia.start/0`.',
          related: [{ message: 'Mnesia is started here.', range: start.range }],
          ...offering(() => stopFirstSuggestions(file, start, create)),
        };
        continue;
      }
      const [nodes] = create.args;
      if (!nodes || !isVisibleAtBoot(nodes, create)) continue;
      made.add(create);
      yield {
        range: nodes.range,
        message:
          'Mnesia schema created from the visible nodes: nodes that boot separately create schemas that never merge. Use a configured node list.',
      };
    }
    for (const join of callsTo(file, [':mnesia.change_config/2', 'Memento.add_nodes/1'])) {
      const [what, nodes = what] = join.args;
      if (join.module === ':mnesia' && !isAtom(what, 'extra_db_nodes')) continue;
      if (!nodes || !isVisibleAtBoot(nodes, join)) continue;
      yield {
        range: nodes.range,
        message:
          'Mnesia cluster joined through the visible nodes: a node that sees no peers at boot runs on its own. Use a configured node list.',
      };
    }
    for (const { created, copies } of tablesIn(file)) {
      if ([...made].some((create) => functionClauseOf(file, create) === functionClauseOf(file, created))) continue;
      const copy = copies.find(({ value }) => isVisibleAtBoot(value, created));
      if (copy)
        yield {
          range: copy.value.range,
          message:
            'Mnesia replicas taken from the visible nodes: a node that is not connected at boot gets no copy of this table. Use a configured node list.',
        };
    }
  },
} satisfies Rule;

/**
 * Whether the project needs `create_schema` to succeed. RAM tables need no schema on disk, and `change_table_copy_type(:schema, …)` writes
 * one while Mnesia runs.
 */
const needsSchemaOnDisc = (code: Code): boolean =>
  ['disc_copies', 'disc_only_copies'].some(code.names) && code.gather(['change_table_copy_type'], schemaConversionsIn).length === 0;

const schemaConversionsIn = (file: FileFacts) =>
  callsTo(file, [':mnesia.change_table_copy_type/3']).flatMap(({ args, range }) => (isAtom(args[0], 'schema') ? range : []));

const startFunctions = /^(?::mnesia\.start|Memento\.start|(?:Application|:application)\.(?:start|ensure_started|ensure_all_started))$/;

/** Returns a call that starts Mnesia before `create` in the same clause, unless the clause or a local callee stops Mnesia in between. */
function findMnesiaStartBefore(file: FileFacts, create: Call): Call | undefined {
  const clause = functionClauseOf(file, create);
  if (!clause) return undefined;
  const calls = startsAndStops(clause, file);
  const start = calls.starts.find((call) => precedes(file, call, create));
  return start && !calls.stops.some((stop) => precedes(file, start, stop) && precedes(file, stop, create)) ? start : undefined;
}

const startsAndStops = onceFor((clause: FunctionClause, file: FileFacts) => {
  const calls = callsIn(file, clause);
  return {
    starts: calls.filter((call) => startFunctions.test(`${call.module}.${call.name}`) && isMnesia(call)),
    stops: calls.filter((call) => exprsRunBy(file, [call]).some((e) => e.kind === 'call' && e.name === 'stop' && isMnesia(e))),
  };
});

function isMnesia({ module, args: [first] }: Call): boolean {
  return module === ':mnesia' || module === 'Memento' || isAtom(first, 'mnesia');
}
