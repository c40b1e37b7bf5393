/** What a topology snippet does to a project that has discovery already, and to its next deploy. */
import { labelOf, pairsOf } from '../../core/elixir/ir';
import { joinWithAnd } from '../../core/text/words';
import type { Setting } from './config-file';
import { readsTopologies, startsInProduction, topologySettingsIn, topologySettingsOf } from './deployment/existing';
import { topologyNameIn } from './deployment/topology';
import { type SnippetMatch, sampleOf } from './snippet-match';
import { isTopology, type Snippet } from './snippets';
import type { ProjectFacts } from './types';

const developmentPrefix = 'libcluster-dev';

const isForDevelopment = ({ prefix }: Snippet): boolean => prefix === developmentPrefix || prefix === 'libcluster-local-epmd';

export interface OfferedSnippet {
  readonly snippet: Snippet;
  /** Why it is offered before the other topologies. */
  readonly reason?: string;
}

/** Moves the topology for development before the others, if the project or one of its applications has discovery. */
export function withDevelopmentFirst(snippets: readonly Snippet[], root: ProjectFacts | undefined): readonly OfferedSnippet[] {
  const development = snippets.find(({ prefix }) => prefix === developmentPrefix);
  const hasDiscovery = root?.hasDiscovery || root?.applications?.some(({ project }) => project.hasDiscovery);
  if (!development || !hasDiscovery) return snippets.map((snippet) => ({ snippet }));
  const offered: OfferedSnippet[] = snippets.filter((one) => one !== development).map((snippet) => ({ snippet }));
  const reason = 'This project has discovery already. Most other topologies also change production.';
  offered.splice(snippets.findIndex(isTopology), 0, { snippet: development, reason });
  return offered;
}

/** The steps that concern the project's own discovery. */
export function discoveryNotes(snippet: Snippet, applications: readonly ProjectFacts[]): readonly string[] {
  if (isForDevelopment(snippet) && applications.some((one) => startsInProduction(one, 'Cluster.Supervisor') && !readsTopologies(one)))
    return ['This takes effect only if your `Cluster.Supervisor` gets `Application.get_env(:libcluster, :topologies, [])`.'];
  const owner = applications.find((one) => startsInProduction(one, 'DNSCluster'));
  if (!owner) return [];
  if (isForDevelopment(snippet)) return ['Production keeps `DNSCluster`.'];
  return [`The project already has discovery: \`:${owner.app}\` starts \`DNSCluster\`. If libcluster replaces it, remove that child.`];
}

/** Warns of what the next deploy needs after a topology was inserted. `text` is the snippet's document, and is in `project`. */
export function topologyWarnings({ snippet, names, line }: SnippetMatch, text: string, project: ProjectFacts): readonly string[] {
  if (!isTopology(snippet) || isForDevelopment(snippet)) return [];
  const name = topologyNameIn(text.split('\n').slice(line).join('\n'));
  const code = sampleOf(snippet).replace(
    /\bmy_app\b|\bCLUSTER_DNS\b/g,
    (sample) => (sample === 'my_app' ? name : names.get(sample)) ?? sample,
  );
  const countIn = (settings: readonly Setting[]) =>
    settings.flatMap(({ value, inProduction }) => (inProduction ? pairsOf(value) : [])).filter(({ key }) => labelOf(key) === name).length;
  if (countIn(topologySettingsOf(project)) <= countIn(topologySettingsIn('', code))) return bootWarnings(code);
  const [list] = /(?<=get_env\(")CLUSTER_(?:NODES|DNS)\b/.exec(code) ?? [];
  const needs = list && bootWarnings(code).length === 0 ? ` It finds nodes only if the next deploy sets \`${list}\`.` : '';
  const collision = `Two topologies are named \`${name}\`, so in production the later one replaces the other. Rename one to keep both.`;
  return [[...bootWarnings(code), collision + needs].join(' ')];
}

/** Names the variables without which these settings of ours stop a release. */
export function bootWarnings(settings: string): readonly string[] {
  const required = new Set(settings.match(/(?<=System\.fetch_env!\(")\w+|(?<=raise\(")CLUSTER_NODES\b/g));
  // With a list of nodes, `libcluster-topology` reads no DNS name.
  if (required.has('CLUSTER_NODES')) required.delete('CLUSTER_DNS');
  if (required.size === 0) return [];
  return [`The next deploy needs ${joinWithAnd([...required].map((name) => `\`${name}\``))}, or the release does not boot.`];
}
