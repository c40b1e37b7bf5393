/** The functions that name the one node that may lead, the same on all nodes of a majority. */

import { mayComeFrom } from '../../../analysis/values/origins';
import { exprsIn, type FileFacts, type ModuleDef, parentOf } from '../../../elixir/facts';
import { calledName, type Expr, onlyClauseOf } from '../../../elixir/ir';
import { codeOf, elixir } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import { isThisNode } from '../analysis/claims';
import { isOrderedWithSelf } from '../analysis/takeovers';
import { type ClusterSize, quorumCheck, visibleNodes } from './cluster-size';

export interface Election {
  /** Code for the elected node, or `nil`. It reads no variable but `state`. */
  readonly leader: string;
  /** The function with which a node tells the others whether it leads. Only a node that has called it has a vote. */
  readonly publish: string;
  readonly definitions: string;
  /** Undefined where the module's own quorum check is used. */
  readonly size: ClusterSize | undefined;
}

export interface ElectionOptions {
  readonly size: ClusterSize | undefined;
  /** The module has its own timeout for a silent leader. Otherwise the distribution has to drop that node before another one is elected. */
  readonly hasTimeout: boolean;
  /** The module's own quorum check. */
  readonly existing?: Expr | undefined;
}

export function electionIn(file: FileFacts, module: ModuleDef, near: Expr, options: ElectionOptions): Election | undefined {
  const { existing, hasTimeout } = options;
  const isReused =
    existing?.kind === 'call' &&
    existing.args.length === 0 &&
    !hasTimeout &&
    /^(?:has_|have_|in_)?(?:quorum|majority)\?$/.test(existing.name);
  const size = isReused ? undefined : options.size;
  if (!isReused && (!size || (size.isLocal && !size.code.includes('state.')))) return undefined;
  const quorum = size && quorumCheck(file, near, size, 'list');
  const hasQuorum = quorum?.call('claims', 'cluster_size') ?? codeOf(file, (existing ?? near).range);
  const [name, publish] = [freshName(file, near, 'elected_node'), freshName(file, near, 'publish_claim')];
  // The order of the claims follows that of the names.
  const [pick, winner, leads, never, afterwards] = prefersHigherNames(file, module)
    ? ['Enum.max', 'highest', '2', '0', 'min']
    : ['Enum.min', 'lowest', '0', '2', 'max'];
  const key = '{__MODULE__, :claim}';
  const decision = hasTimeout
    ? `if ${hasQuorum}, do: node`
    : elixir`
      # A silent node may still lead, until the distribution drops it.
      settled? = claim == ${leads} or {:error, {:erpc, :timeout}} not in replies
      if ${hasQuorum} and settled?, do: node`;
  const definitions = elixir`
    # ${leads}: this node leads; 1: it has led; ${never}: it has not.
    defp ${publish}(leading?) do
      claim = if leading?, do: ${leads}, else: ${afterwards}(1, :persistent_term.get(${key}, ${never}))
      :persistent_term.put(${key}, claim)
    end

    # Only one side of a partition has a majority. There the best claim wins, then the ${winner} name.
    defp ${size?.isLocal ? `${name}(cluster_size)` : name} do
      nodes = ${visibleNodes}
      replies = :erpc.multicall(nodes, :persistent_term, :get, [${key}], 1_000)
      claims = for {{:ok, claim}, node} <- Enum.zip(replies, nodes), do: {claim, node}
      {${hasTimeout ? '_claim' : 'claim'}, node} = ${pick}(claims, fn -> {${never}, nil} end)
      ${decision}
    end`;
  return {
    leader: `${name}(${size?.isLocal ? size.code : ''})`,
    publish,
    definitions: quorum ? `${definitions}\n\n${quorum.definition}` : definitions,
    size,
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
