import { iteratedCollectionOf } from '../../analysis/values/bindings';
import { definitionOf } from '../../analysis/values/data-flow';
import { nodeStatesOf, originsOf } from '../../analysis/values/origins';
import { callsTo, type FileFacts } from '../../elixir/facts';
import { type Call, calledName, containsAtom, type Expr, isAlias, isAtom, tupleItems } from '../../elixir/ir';
import { argumentOf, functionsWhere, functionsWithEffect } from '../../libraries/functions';
import { randomStrategy } from '../../libraries/quantum';
import { noEdit } from '../../lint/edits/attempt';
import { replace } from '../../lint/edits/basic';
import { suggestFix, suggestTemplate } from '../../lint/edits/code';
import type { RelatedPlace, Rule, Suggestion } from '../../lint/rule';
import { tabStop } from '../../lint/suggestion';
import { isInProduction } from '../../project/environment';
import type { ProjectFacts } from '../../project/project';

export default {
  id: 'hidden-node-given-work',
  summary: 'Work can be sent to a remote console or another node that is not a cluster member.',
  category: 'availability',
  severity: 'info',
  hasSuggestions: true,
  whyNoEdit: 'The edit cannot tell whether this code asks for hidden nodes on purpose.',
  triggers: { words: ['connected', 'hidden', 'Random'], pattern: /\bNode\b|\bnodes\b|:cluster\b/ },

  *check(file, { project }) {
    const found = new Map<Call, RelatedPlace>();
    const add = (nodes: Expr | undefined, by: Call, message: string): void => {
      const asked = nodes && findHiddenNodeListing(file, nodes);
      if (asked && !found.has(asked)) found.set(asked, { message, range: by.callee });
    };
    for (const call of callsTo(file, nodeSelectionFunctions))
      add(call.args[call.name === 'add_nodes' ? 1 : 0], call, 'One of the nodes is selected here.');
    for (const call of callsTo(file, remoteRunFunctions))
      add(collectionFor(file, argumentOf(call, 'node') ?? call.args[0]), call, 'Code is run on the node here.');
    for (const [asked, related] of found) {
      yield {
        range: asked.range,
        message:
          'Node list includes hidden nodes: work can be sent to a remote console, which cannot run it. Use `Node.list/0`, which lists only visible nodes.',
        related: [related],
        suggestions: () => suggestVisibleNodesOnly(asked),
      };
    }
    const job = file.exprs.find(isRandomClusterStrategy);
    if (job)
      yield {
        range: job.range,
        message:
          'Quantum can pick any visible node, including a connected `iex` session, where the job does not run. List the nodes in the run strategy.',
        suggestions: () => suggestExplicitNodes(file, job, project),
        whyNoEdit: () =>
          noEdit('The edit takes the nodes only from a configured list of `hosts`, since the job would never run with guessed names.'),
      };
  },
} satisfies Rule;

/** Functions that select nodes from a list. */
const nodeSelectionFunctions = [
  'Enum.random/1',
  'Enum.take_random/2',
  'Enum.at/2',
  'List.first/1',
  'Kernel.hd/1',
  ...functionsWithEffect('spreads work over nodes').map((name) => `${name}/2`),
];

/** Functions that run code on a node, passed directly or as `{name, node}`. */
const remoteRunFunctions = [
  ...functionsWhere(({ node }) => node !== undefined),
  'Task.Supervisor.async',
  'Task.Supervisor.async_nolink',
  'Task.Supervisor.start_child',
  'DynamicSupervisor.start_child',
];

/** Suggests listing only visible nodes. Not for `:hidden` alone, which asks for hidden nodes on purpose. */
function suggestVisibleNodesOnly({ args: [kinds], piped }: Call): readonly Suggestion[] {
  if (!kinds || piped || !containsAtom(kinds, 'connected', 'known', 'visible')) return [];
  return suggestFix('Exclude hidden nodes', replace(kinds.range, containsAtom(kinds, 'this', 'known') ? '[:this, :visible]' : ''));
}

/** Suggests an explicit node list, but only from the configured `hosts`: with guessed names the job would never run. */
function suggestExplicitNodes(file: FileFacts, strategy: Expr, project: ProjectFacts | undefined): readonly Suggestion[] {
  const nodes = file.path.endsWith('.exs') ? tupleItems(strategy)[1] : undefined;
  const hosts = project?.config.filter((entry) => entry.keys.at(-1) === 'hosts' && isInProduction(entry)).at(-1)?.evaluated;
  const names = hosts?.kind === 'list' && !hosts.open ? hosts.items.map((host) => host.kind === 'atom' && `:"${host.value}"`) : [];
  const isKnown = names.length > 0 && !names.includes(false);
  return suggestTemplate(
    'List the nodes that may run the job',
    nodes && isKnown ? replace(nodes.range, tabStop(`[${names.join(', ')}]`)) : undefined,
  );
}

/** For a target `node` or `{name, node}`, returns the list that `node` is an element of. */
function collectionFor(file: FileFacts, target: Expr | undefined): Expr | undefined {
  return iteratedCollectionOf(file, tupleItems(target && definitionOf(file, target), 2)[1] ?? target);
}

/** Returns the call that lists hidden nodes, if its unfiltered result flows into `nodes`. */
function findHiddenNodeListing(file: FileFacts, nodes: Expr): Call | undefined {
  for (const origin of originsOf(file, nodes))
    if (origin.kind === 'nodes' && !origin.part && !origin.counted && listsHiddenNodes(origin.at)) return origin.at;
  return undefined;
}

const listsHiddenNodes = (call: Call): boolean =>
  /^(?:Node\.list|:erlang\.nodes)$/.test(calledName(call)) &&
  nodeStatesOf(call).some((state) => /^(?:connected|hidden|known)$/.test(state));

function isRandomClusterStrategy(e: Expr): boolean {
  const [strategy, nodes] = tupleItems(e, 2);
  return isAlias(strategy, randomStrategy) && isAtom(nodes, 'cluster');
}
