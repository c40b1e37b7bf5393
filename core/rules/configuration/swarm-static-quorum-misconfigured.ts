import { evaluate } from '../../analysis/values/evaluation/evaluate';
import { textOf } from '../../analysis/values/evaluation/value';
import type { FileFacts } from '../../elixir/facts';
import { isAlias } from '../../elixir/ir';
import { replace } from '../../lint/edits/basic';
import { suggestFix, suggestTemplate } from '../../lint/edits/code';
import { addConfigAfter, addSettingAfter, withoutOwnPath } from '../../lint/edits/lists';
import type { Context, Finding, Rule, SuggestedEdit, Suggestion } from '../../lint/rule';
import { tabStop } from '../../lint/suggestion';
import { configIn, effectiveSettingOf } from '../../project/config';
import { isInProduction } from '../../project/environment';
import type { ConfigEntry, ProjectFacts } from '../../project/project';
import type { Place } from '../../text/positions';

/** Swarm's default for `static_quorum_size`. */
const defaultQuorumSize = 2;

export default {
  id: 'swarm-static-quorum-misconfigured',
  summary: 'The quorum of Swarm’s `StaticQuorumRing` is not a majority of the cluster.',
  category: 'consistency',
  severity: 'error',
  hasSuggestions: true,
  whyNoEdit: 'The edit adds the size only beside a setting that is written out in a `config` call.',
  triggers: { words: ['StaticQuorumRing', 'static_quorum_size'] },

  *check(file, context) {
    const nodes = context.project && declaredNodeCountOf(context.project);
    for (const entry of configIn(file)) {
      if (entry.app !== 'swarm' || entry.keys.length !== 1 || !isInProduction(entry)) continue;
      if (entry.keys[0] === 'distribution_strategy') yield* checkMissingQuorumSize(context, entry, nodes);
      else if (entry.keys[0] === 'static_quorum_size' && usesQuorumRing(file, context)) yield* checkQuorumSize(file, entry, nodes);
    }
  },
} satisfies Rule;

type DeclaredNodeCount = Place & { readonly count: number };

/** Returns the declared cluster size, or else the highest replica count if the project has only one workload. */
function declaredNodeCountOf({ clusterSize, replicas }: ProjectFacts): DeclaredNodeCount | undefined {
  if (clusterSize) return { ...clusterSize, count: clusterSize.size };
  const names = new Set(replicas.map(({ name }) => name));
  const [most] = [...replicas].sort((a, b) => b.count - a.count);
  return names.size === 1 ? most : undefined;
}

const isQuorumRing = ({ value }: ConfigEntry): boolean => isAlias(value, 'Swarm.Distribution.StaticQuorumRing');

function usesQuorumRing(file: FileFacts, { project }: Context): boolean {
  const strategy = effectiveSettingOf(project?.config ?? configIn(file), 'swarm', ['distribution_strategy']);
  return strategy !== undefined && isQuorumRing(strategy);
}

function* checkMissingQuorumSize({ project }: Context, entry: ConfigEntry, nodes: DeclaredNodeCount | undefined): Iterable<Finding> {
  if (!isQuorumRing(entry) || !project || project.code.names('static_quorum_size') || (nodes && nodes.count < 2 * defaultQuorumSize))
    return;
  const pair = `static_quorum_size: ${majorityCode(nodes)}`;
  const edit = addSettingAfter(project, entry, pair) ?? addConfigAfter(project, entry, `config :swarm, ${pair}`);
  yield {
    range: entry.value.range,
    suggestions: () => majoritySuggestions(nodes, ...withoutOwnPath(entry.path, [edit])),
    message: `Missing \`static_quorum_size\`: the default is 2, so with four or more nodes both sides of a partition can run every process. Set it to ${nodes ? majority(nodes.count) : 'a majority of the nodes'}.`,
    ...(nodes && { related: [{ message: `The cluster has ${nodes.count} nodes.`, path: nodes.path, range: nodes.range }] }),
  };
}

const majority = (count: number): number => Math.floor(count / 2) + 1;

const majorityCode = (nodes: DeclaredNodeCount | undefined): string =>
  nodes ? `${majority(nodes.count)}` : `div(${tabStop('String.to_integer(System.fetch_env!("CLUSTER_SIZE"))')}, 2) + 1`;

const majoritySuggestions = (
  nodes: DeclaredNodeCount | undefined,
  ...edits: readonly (SuggestedEdit | undefined)[]
): readonly Suggestion[] =>
  nodes
    ? suggestFix(`Require ${majority(nodes.count)} of ${nodes.count} nodes`, ...edits)
    : suggestTemplate({ title: 'Require a majority', caveat: 'Fill in the number of nodes, or set `CLUSTER_SIZE`.' }, ...edits);

function* checkQuorumSize(file: FileFacts, entry: ConfigEntry, nodes: DeclaredNodeCount | undefined): Iterable<Finding> {
  const value = evaluate(file, entry.value);
  const size = value.kind === 'number' ? value.value : Number.parseInt(textOf(value) ?? '', 10);
  const isKnown = value.kind === 'number' || (value.kind === 'text' && textOf(value) !== undefined);
  const range = entry.value.range;
  if (!isKnown) return;
  const suggestions = () => majoritySuggestions(nodes, replace(range, majorityCode(nodes)));
  if (!Number.isInteger(size) || size < 1) {
    yield {
      range,
      message: 'Invalid `static_quorum_size`: Swarm fails to start. Use a positive integer that is a majority of the nodes.',
      suggestions,
    };
    return;
  }
  if (!nodes || (nodes.count <= 2 * size - 1 && nodes.count >= size)) return;
  const related = [{ message: `The cluster has ${nodes.count} nodes.`, path: nodes.path, range: nodes.range }];
  yield {
    range,
    message:
      nodes.count < size
        ? `Unreachable quorum: the cluster never has ${size} nodes, so Swarm starts no processes. Set \`static_quorum_size\` to ${majority(nodes.count)}.`
        : `Quorum is not a majority: ${nodes.count} nodes can split into two groups of ${size} that both run every process. Set \`static_quorum_size\` to ${majority(nodes.count)}.`,
    related,
    suggestions,
  };
}
