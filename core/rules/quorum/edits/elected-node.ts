/** Generates Elixir functions that elect one leader, on which a majority of the nodes agrees. */

import { mayComeFrom } from '../../../analysis/values/origins';
import { exprsIn, type FileFacts, type ModuleDef, parentOf } from '../../../elixir/facts';
import { calledName, type Expr, onlyClauseOf } from '../../../elixir/ir';
import { elixir } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import { isThisNode } from '../analysis/claims';
import { isOrderComparisonWithSelf } from '../analysis/takeovers';
import { serverTimeoutOf } from './check-timer';
import { askEachFunction, type ClusterSize, generateQuorumCheck } from './cluster-size';

/** Generated election code. The only variable that it reads is `state`. */
export interface Election {
  /** Code for the node that may take over, or `nil`. */
  readonly leader: string;
  /** The statement of the periodic check that asks the other nodes, and binds `leader`. */
  readonly round: string;
  /** The name of the function that publishes whether this node leads. A node has a vote only after calling it. */
  readonly publish: string;
  readonly definitions: string;
}

/**
 * 2.5 s is the worst case: a leader is partitioned at the start of a voting round that it still wins (1 s), pauses (0.5 s), and loses the
 * next round (1 s).
 */
const handoverComment = '# A cut-off leader steps down within 2.5 seconds, so its successor waits for three.';

/**
 * Generates the election code. Pass `hasTimeout` if the module has its own timeout for a silent leader. Otherwise the election waits until
 * distribution drops that node.
 */
export function generateElection(
  file: FileFacts,
  module: ModuleDef,
  near: Expr,
  size: ClusterSize,
  hasTimeout: boolean,
): Election | undefined {
  if (size.isLocal && !size.code.includes('state.')) return undefined;
  const quorum = generateQuorumCheck(file, near, size, { takesNodes: true, hasReplies: true });
  const fresh = (name: string): string => freshName(file, near, name);
  const [elected, publish, hold, count] = [fresh('elected_node'), fresh('publish_claim'), fresh('hold_election'), fresh('count_votes')];
  const [parameters, argument] = size.isLocal ? ['(cluster_size)', size.code] : ['', ''];
  const votes = `${count}${parameters || '()'}`;
  // Number the three ranks (leads, has led, never led) so that one `min` or `max` picks both the best rank and the preferred node name.
  const [pick, first, leads, never, afterwards] = prefersHigherNames(file, module)
    ? ['Enum.max', 'highest', '2', '0', 'min']
    : ['Enum.min', 'lowest', '0', '2', 'max'];
  const ask = fresh('ask_each');
  const key = '{__MODULE__, :ballot}';
  const hasQuorum = quorum.call('[node() | voters]', 'cluster_size');
  const decision = hasTimeout
    ? `{best, if(${hasQuorum}, do: winner)}`
    : elixir`
      # A silent node may be a paused leader, so wait until the distribution drops it.
      settled? = best == ${leads} or {:error, {:erpc, :timeout}} not in replies
      {best, if(${hasQuorum} and settled?, do: winner)}`;
  const voting = elixir`
    # ${leads}: this node leads; 1: it has led; ${never}: it has not.
    defp ${publish}(leading?) do
      {claim, vote} = :persistent_term.get(${key}, {${never}, nil})
      claim = if leading?, do: ${leads}, else: ${afterwards}(1, claim)
      :persistent_term.put(${key}, {claim, vote})
    end

    # Each node votes for the best claim that it can reach, then for the ${first} name.
    # A leader needs replies from a majority to stay; any other node needs their votes.
    defp ${count}${parameters} do
      peers = Node.list()
      replies = ${ask}(peers, :persistent_term, :get, [${key}], 1_000)
      ballots = for {{:ok, {claim, vote}}, peer} <- Enum.zip(replies, peers), do: {claim, peer, vote}
      {claim, vote} = :persistent_term.get(${key}, {${never}, nil})
      {best, winner, _vote} = ${pick}([{claim, node(), vote} | ballots])
      :persistent_term.put(${key}, {claim, winner})
      voters = for {_claim, peer, vote} <- ballots, best == ${leads} or vote == winner, do: peer
      ${decision}
    end

    ${askEachFunction(ask)}

    ${quorum.definition}`;
  // If the module uses a `GenServer` timeout, periodic messages would keep resetting it. Followers then get no periodic check, and sleep
  // during the takeover instead.
  if (serverTimeoutOf(file, module)) {
    const definitions = elixir`
      ${handoverComment}
      defp ${elected}${parameters} do
        {claim, winner} = ${votes}

        if winner == node() and claim != ${leads} and Node.alive?() do
          Process.sleep(3_000)
          elem(${votes}, 1)
        else
          winner
        end
      end

      ${voting}`;
    return { leader: `${elected}(${argument})`, round: `{_claim, leader} = ${count}(${argument})`, publish, definitions };
  }
  const definitions = elixir`
    defp ${elected}, do: Process.get(:${elected})

    ${handoverComment}
    defp ${hold}${parameters} do
      {claim, winner} = ${votes}
      now = System.monotonic_time(:millisecond)
      {previous, since} = Process.get(:winning_since, {nil, now})
      since = if winner == previous, do: since, else: now
      Process.put(:winning_since, {winner, since})
      elected = if claim == ${leads} or now - since >= 3_000 or not Node.alive?(), do: winner
      Process.put(:${elected}, elected)
      elected
    end

    ${voting}`;
  return { leader: `${elected}()`, round: `leader = ${hold}(${argument})`, publish, definitions };
}

/** Whether the module's existing election prefers the highest node name, as the bully algorithm does. */
function prefersHigherNames(file: FileFacts, module: ModuleDef): boolean {
  return exprsIn(file, module).some((e) => {
    if (e.kind === 'call')
      return /^(?:Enum\.max|List\.last|:lists\.max)$/.test(calledName(e)) && e.args.some((arg) => mayComeFrom(file, arg, 'nodes'));
    const test = onlyClauseOf(e)?.body;
    if (test?.kind !== 'binary' || !isOrderComparisonWithSelf(file, test)) return false;
    // The predicate normally selects the nodes that outrank this one, but in `Enum.all?` those that this one outranks.
    const findsHigher = test.operator.startsWith('>') === isThisNode(file, test.right);
    return findsHigher !== (calledName(parentOf(file, e) ?? e) === 'Enum.all?');
  });
}
