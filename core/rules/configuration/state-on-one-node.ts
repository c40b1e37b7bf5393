import { type CallSite, placeOf } from '../../analysis/calls/call-graph';
import { type LocalState, localStateOf } from '../../analysis/servers/local-state';
import { type PlacedName, registryStartOf } from '../../analysis/servers/process-names';
import { serverModules, serversIn } from '../../analysis/servers/servers';
import { type Code, codeAround } from '../../analysis/summaries/project-code';
import { groupBy, textOf } from '../../elixir/facts';
import { firstUpTo } from '../../incremental/caps';
import { moduleSearchWords } from '../../libraries/functions';
import { offering } from '../../lint/edits/attempt';
import type { Finding, RelatedPlace, Rule } from '../../lint/rule';
import { clusterEvidenceOf, runsMultipleInstances } from '../../project/evidence';
import type { ProjectFacts } from '../../project/project';
import { registerOnce } from './edits/cluster-registry/register-once';

/** Each name is compared with all calls that its server may receive. */
const maxNames = 30;

export default {
  id: 'state-on-one-node',
  summary: 'A game, room or session lives in a process that only its own node can find.',
  category: 'consistency',
  designKind: 'entity',
  isAboutLocalStore: true,
  severity: 'warning',
  onlyInCluster: true,
  hasSuggestions: true,
  whyNoEdit: 'The edit needs a Mix project, to which it adds a module.',
  readsSummaries: true,
  triggers: { words: moduleSearchWords(serverModules), pattern: /[.:]start(?:_link)?\b|Registry\.register/ },

  *check(file, { project }) {
    const code = codeAround(file, project);
    const starts = groupBy(code.gatherIn(file.path, serversIn), ({ module, range }) => `${module} ${textOf(file, range)}`);
    for (const server of firstUpTo(
      [...starts.values()].flatMap((same) => same.slice(0, 1)),
      maxNames,
      'process names of a file',
    )) {
      const state = localStateOf(code, server);
      if (!state || state.name.isShared) continue;
      const { name, symptom, exemption } = state;
      yield {
        range: server.range,
        message: `Node-local state: ${messages[symptom](`\`${server.module}\``)}`,
        related: [placeOfName(code, name), ...evidenceOf(state)],
        about: server.module,
        store: `process ${server.module}`,
        sharedFault: name.family ?? server.module,
        silencedBy: exemption && { path: exemption.path, range: exemption.range, message: exemptions[exemption.why] },
        ...(project && { ...weightIn(project), ...offering(() => registerOnce(project, file.path, name)) }),
      };
    }
  },
} satisfies Rule;

const messages: Readonly<Record<LocalState['symptom'], (module: string) => string>> = {
  'second copy': (module) =>
    `another node starts a second copy of ${module} for the same key, so users see different state. Register it cluster-wide.`,
  'not found': (module) =>
    `a request on another node gets "not found" for a running ${module}. Register it cluster-wide, or route to its node.`,
  either: (module) =>
    `a request on another node gets "not found" for a running ${module}, or starts a second copy. Register it cluster-wide.`,
};

const exemptions: Readonly<Record<NonNullable<LocalState['exemption']>['why'], string>> = {
  'own key': 'The key belongs to one node or process, so no request on another node asks for it.',
  connection: 'The process keeps a connection and broadcasts nothing, so one on each node is likely intended.',
  helper: 'Only the code that started the process uses it, by its pid.',
  subscribes: 'The process subscribes here, so the copy on each node may follow the same messages.',
  registered: 'The process also registers a cluster-wide name here.',
  routed: 'This code takes the node of the process into account.',
};

/** Replicas have a copy each whether or not they connect. A package does not show how it is deployed. */
function weightIn(project: ProjectFacts): Pick<Finding, 'onlyInCluster' | 'severity'> {
  if (runsMultipleInstances(project)) return { onlyInCluster: false };
  return clusterEvidenceOf(project) === 'package' ? { severity: 'info' } : {};
}

/** The place that all processes of a family share: the registry's start, or else the code that builds the name. */
function placeOfName(code: Code, { kind, family, at }: PlacedName): RelatedPlace {
  if (kind === 'computed') return { ...at, message: 'An atom names a process on its own node only.' };
  const start = family === undefined ? undefined : registryStartOf(code, family);
  const registry = family === undefined ? 'registry' : `\`${family}\``;
  return { ...(start ? placeOf(start.site) : at), message: `Each node has its own ${registry}, which lists only that node's processes.` };
}

const requestNameOf = ({ function: { module, name, arity } }: CallSite): string => (name ? `\`${module}.${name}/${arity}\`` : 'A route');

function* evidenceOf({ writer, starter, broadcast }: LocalState): Iterable<RelatedPlace> {
  const [request] = writer;
  // A handler may only dispatch to a helper, so show the last call in its module.
  const change = writer.filter((site) => site.function.module === request.function.module).at(-1) ?? request;
  yield { ...placeOf(change), message: `${requestNameOf(request)} changes the state here, on whichever node serves it.` };
  if (starter)
    yield { ...placeOf(starter.at(-1) as CallSite), message: `${requestNameOf(starter[0])} starts the process here, on its own node.` };
  if (broadcast) yield { ...placeOf(broadcast), message: 'This broadcast reaches every connected node, but the state stays on one.' };
}
