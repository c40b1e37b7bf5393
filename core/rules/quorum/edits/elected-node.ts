/** The function that names the one node that may lead, the same on all nodes of a majority. */

import { bodiesOf, definitionOf, exprsRunBy } from '../../../analysis/values/data-flow';
import { settings } from '../../../analysis/values/known-functions';
import { wordsOf } from '../../../analysis/values/name-words';
import { mayComeFrom } from '../../../analysis/values/origins';
import { exprsIn, type FileFacts, findFunction, type ModuleDef, parentOf } from '../../../elixir/facts';
import { calledName, type Expr, hasPart, onlyClauseOf } from '../../../elixir/ir';
import { codeOf, elixir } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import { isThisNode } from '../analysis/claims';
import { isOrderedWithSelf } from '../analysis/takeovers';
import { type ClusterSize, quorumCheck, visibleNodes } from './cluster-size';

export interface Election {
  /** Code for the elected node, or `nil`. It reads no variable but `state`. */
  readonly leader: string;
  /** Where `leader` asks each node: the same among all nodes that the distribution still lists. */
  readonly amongVisible?: string | undefined;
  readonly definitions: readonly string[];
  readonly requests: readonly (string | undefined)[];
}

export const probe = elixir`
  # Node.list/0 keeps an unreachable node until net_ticktime has passed, so ask each node.
  replies = :erpc.multicall(${visibleNodes}, :erlang, :node, [], 1_000)`;
export const answering = 'for {:ok, node} <- replies, do: node';

/** `existing` is the module's own quorum check. */
export function electionIn(
  file: FileFacts,
  module: ModuleDef,
  near: Expr,
  size: ClusterSize | undefined,
  probes: boolean,
  existing?: Expr,
): Election | undefined {
  const isReused =
    existing?.kind === 'call' && existing.args.length === 0 && !probes && /^(?:has_|have_|in_)?(?:quorum|majority)\?$/.test(existing.name);
  const needed = isReused ? undefined : size;
  if (!isReused && (!size || (size.isLocal && !size.code.includes('state.')))) return undefined;
  const quorum = needed && quorumCheck(file, near, needed, 'list');
  const hasQuorum = quorum?.call('nodes', 'cluster_size') ?? codeOf(file, (existing ?? near).range);
  const [name, reachable] = [freshName(file, near, 'elected_node'), freshName(file, near, 'reachable_nodes')];
  const list = (nodes: string, total: string | undefined): string => [probes && nodes, needed?.isLocal && total].filter(Boolean).join(', ');
  const parameters = list('nodes', 'cluster_size');
  const [pick, winner] = prefersHigherNames(file, module) ? ['Enum.max', 'highest'] : ['Enum.min', 'lowest'];
  const preferred = configuredLeader(file, module);
  const choice = elixir`
    cond do
      not ${hasQuorum} -> nil
      preferred in nodes -> preferred
      true -> ${pick}(nodes)
    end`;
  const body = [
    !probes && `nodes = ${visibleNodes}`,
    preferred ? `preferred = ${preferred}\n\n${choice}` : `if ${hasQuorum}, do: ${pick}(nodes)`,
  ];
  const elected = elixir`
    # Only one side of a partition has a majority, and all of its nodes pick the same leader.
    defp ${parameters ? `${name}(${parameters})` : name} do
      ${body.filter(Boolean).join('\n')}
    end`;
  const asking = elixir`
    defp ${reachable} do
      ${probe}
      ${answering}
    end`;
  return {
    leader: `${name}(${list(`${reachable}()`, needed?.code)})`,
    amongVisible: probes ? `${name}(${list(visibleNodes, needed?.code)})` : undefined,
    definitions: [elected, ...(probes ? [asking] : []), ...(quorum ? [quorum.definition] : [])],
    requests: [
      needed?.request,
      `The ${winner} node of the majority leads${preferred ? ', or the configured leader whenever it is there' : ', also when it returns'}.`,
    ],
  };
}

/** The module's own order: the highest name wins a bully election. */
function prefersHigherNames(file: FileFacts, module: ModuleDef): boolean {
  return exprsIn(file, module).some((e) => {
    if (e.kind === 'call')
      return /^(?:Enum\.max|List\.last|:lists\.max)$/.test(calledName(e)) && e.args.some((arg) => mayComeFrom(file, arg, 'nodes'));
    const test = onlyClauseOf(e)?.body;
    if (test?.kind !== 'binary' || !isOrderedWithSelf(file, test)) return false;
    // The test finds the nodes that beat this one; in `Enum.all?`, those that it beats.
    const findsHigher = test.operator.startsWith('>') === isThisNode(file, test.right);
    return findsHigher !== (calledName(parentOf(file, e) ?? e) === 'Enum.all?');
  });
}

/** The setting or attribute that names the leader at boot. */
function configuredLeader(file: FileFacts, module: ModuleDef): string | undefined {
  const init = bodiesOf(findFunction(module, 'init', 1));
  const found = exprsRunBy(file, init).find((e) => {
    const isSetting =
      e.kind === 'call' && settings.has(calledName(e)) && /^(?:get_env|fetch_env!)$/.test(e.name) && !hasPart(e, 'variable');
    if (!isSetting && (e.kind !== 'attribute' || definitionOf(file, e).kind === 'integer')) return false;
    const words = [...wordsOf(...(e.kind === 'call' ? e.args.slice(1, 2) : [e]))].join('_');
    return /^(?:(?:first|initial|default|preferred|boot)_)?(?:leader|primary|master|coordinator)(?:_node)?$/.test(words);
  });
  return found && codeOf(file, found.range);
}
