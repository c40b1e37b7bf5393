import { roleOf } from '../../analysis/sources/file-role';
import { definitionOf } from '../../analysis/values/data-flow';
import { evaluate, optionsIn } from '../../analysis/values/evaluation/evaluate';
import { isOwnNodeCall } from '../../analysis/values/known-functions';
import { type FileFacts, parentOf } from '../../elixir/facts';
import { calledName, type Expr, isAlias, isAtom, keywordValue, valueOfPair } from '../../elixir/ir';
import { redisAdapter } from '../../libraries/phoenix-pubsub';
import type { Finding, Rule } from '../../lint/rule';
import { runsInProduction } from '../../project/environment';
import { runsMultipleInstances, runsSingleInstance } from '../../project/evidence';
import { symbolicValueOf } from '../../project/formation/discovery-sites';
import { nodesOf } from '../../project/formation/formation';
import { type Node, resolveSymbolicValue } from '../../project/formation/node';
import { hasSeveralReplicas, relatedLocation as relatedAt } from '../../project/formation/problem';
import { literalOf } from '../../project/platforms/values';
import { isDependencyOlderThan, type ProjectFacts } from '../../project/project';
import { startsIn } from '../../project/sites';

export default {
  id: 'pubsub-node-name-shared',
  summary: 'All replicas give the Redis adapter of `Phoenix.PubSub` the same node name.',
  category: 'correctness',
  severity: 'warning',
  whyNoEdit: 'The deployment decides what tells the instances apart, and the files do not show it.',
  triggers: { words: ['PubSub'], pattern: [/Redis/, /adapter/] },

  *check(file, { project }) {
    const ignoresNames = isDependencyOlderThan(project, redisAdapter.package, redisAdapter.filtersByNameSince);
    if (ignoresNames || !/^(?:production|setting)$/.test(roleOf(file.path))) return;
    const starts = new Map(startsIn(file).map((start) => [optionsIn(file, start.options).get('adapter'), start]));
    for (const pair of file.exprs) {
      const adapter = valueOfPair(pair, 'adapter');
      const list = adapter && isAlias(adapter, redisAdapter.module) ? parentOf(file, pair) : undefined;
      if (list?.kind !== 'list' || !runsInProduction(file, pair)) continue;
      const start = starts.get(adapter);
      const given = keywordValue(list, 'node_name') ?? optionsIn(file, start?.options).get('node_name');
      // `{Phoenix.PubSub, adapter: Phoenix.PubSub.Redis, …}`, as opposed to `[adapter: Phoenix.PubSub.Redis] ++ options`.
      const isWhole = start !== undefined && definitionOf(file, start.options) === list && !list.tail;
      const mayBeNamedElsewhere = !given && !isWhole && (project?.code.mentions('node_name') ?? true);
      if (mayBeNamedElsewhere) continue;
      const finding = sharedNameFinding(file, given, project);
      if (finding) yield { ...finding, range: (given ?? pair).range };
    }
  },
} satisfies Rule;

/** Whether `node_name` is absent, `nil`, or set to its default, the node's own name. */
function isDefaultNodeName(file: FileFacts, given: Expr | undefined): boolean {
  const value = given && definitionOf(file, given);
  if (value?.kind === 'call' && value.name === 'to_string') return isDefaultNodeName(file, value.args[0]);
  return !value || isAtom(value, 'nil') || (isOwnNodeCall(value) && !calledName(value).startsWith(':'));
}

/** `RELEASE_NODE=shop@127.0.0.1`, or `nonode@nohost` without distribution. Undefined if the name has a variable, or may be overridden. */
function fixedNameOf({ name, isNameCertain, distribution }: Node): string | undefined {
  return name.value && (isNameCertain || distribution.value === 'none')
    ? literalOf([...name.value.base, '@', ...name.value.host])
    : undefined;
}

/** Two containers of one deployment, such as the Compose services `web` and `worker`. */
const runSideBySide = (a: Node, b: Node): boolean =>
  a.container !== b.container && a.container?.platform === b.container?.platform && a.environment === b.environment;

function sharedNameFinding(
  file: FileFacts,
  given: Expr | undefined,
  project: ProjectFacts | undefined,
): Omit<Finding, 'range'> | undefined {
  // `node_name: System.get_env("NAME")` is written, and `node_name: "shop"` is also constant.
  const written = given && !isDefaultNodeName(file, given) ? symbolicValueOf(evaluate(file, given)) : undefined;
  const constant = written?.every((part) => typeof part === 'string') ? written.join('') : undefined;
  const nameOn = (node: Node): string | undefined => {
    const set = written && project ? literalOf(resolveSymbolicValue(project, node.start, written)) : '';
    return set === '' ? fixedNameOf(node) : set;
  };
  const nodes = (project ? nodesOf(project) : []).filter((node) => nameOn(node) !== undefined);
  const hasTwin = (node: Node): boolean => nodes.some((other) => runSideBySide(other, node) && nameOn(other) === nameOn(node));
  const shared = nodes.find((node) => hasSeveralReplicas(node) || hasTwin(node));
  const node = shared ?? nodes[0];
  const name = node ? nameOn(node) : constant;
  // `RELEASE_DISTRIBUTION=none`. The adapter then raises even on a single instance.
  const isUnnamed = name === 'nonode@nohost';
  // `replicas: 1`.
  const isAlone = !shared && project !== undefined && runsSingleInstance(project);
  if (name === undefined || (isAlone && !isUnnamed)) return undefined;
  const named = written ? undefined : node?.name.place;
  const replicas = shared?.container?.replicas?.place ?? shared?.container?.place;
  const related = [...relatedAt(named, 'The node gets its name here.'), ...relatedAt(replicas, 'Several instances run.')];
  const message =
    isUnnamed && !given
      ? 'Missing `node_name`: distribution is off, and the Redis adapter raises at boot on a node without a name. Give each instance its own.'
      : 'Duplicate PubSub node name: each instance takes the broadcasts of the others for its own and drops them. Give each its own `node_name`.';
  // `node_name: "shop"`, or a name that no container overrides, beside any `replicas: 3`.
  const isSameEverywhere = constant !== undefined || !node?.container;
  const isSeveral = shared !== undefined || (isSameEverywhere && project !== undefined && runsMultipleInstances(project));
  return { message, related, ...(!isSeveral && { severity: 'info' }) };
}
