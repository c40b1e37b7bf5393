import { evaluating } from './commands';
import { stableNamesOf, variablesExample } from './examples';
import { listsOwnNodes } from './listed-nodes';
import type { Requirement } from './types';

export const memberList: Requirement = {
  text: 'Every node has the same list of the members’ names.',
  isForMembers: true,
  judge(subject) {
    const { node, needs, peers, platform } = subject;
    const { container, identity } = node;
    const list = needs.listed ?? node.listed;
    const source = needs.listed ? 'The configuration' : '`CLUSTER_NODES`';
    const ids = platform === 'fly' ? ' `fly machine list` shows the ids once the Machines exist, so deploy again after you set it.' : '';
    const remedy = needs.listed
      ? { advice: 'List the names that the members have. A member’s data does not follow it to a new name.' }
      : {
          advice: `Set \`CLUSTER_NODES\` to the stable names of the ${needs.members} members, on every node.${ids}`,
          examples: [variablesExample(subject, { CLUSTER_NODES: stableNamesOf(subject) })],
        };
    const fails = (reason: string) => ({ status: 'not-met', place: container, reason, ...remedy }) as const;
    const isUnset = !needs.listed && !node.variables.some(([name]) => name === 'CLUSTER_NODES');
    const consequence = needs.requiresList ? 'the release raises at boot' : 'the members cannot form a group';
    if (isUnset && node.isComplete) return fails(`No file sets \`CLUSTER_NODES\`, so ${consequence}.`);
    const isOwn = listsOwnNodes(list, subject);
    if (isOwn === false)
      return fails(`${source} lists \`${list.join(', ')}\`, but the node is named \`${identity.text}\`, so some members never run.`);
    const sorted = (names: readonly string[]) => [...names].sort().join();
    const differs = !needs.listed && peers.some((peer) => peer.listed.length > 0 && sorted(peer.listed) !== sorted(list));
    if (list.length > 0 && differs) return fails('The nodes have different lists in `CLUSTER_NODES`, so they can form two groups.');
    if (isOwn && new Set(list).size >= needs.members)
      return { status: 'met', place: container, reason: `${source} names ${list.length} of its nodes.` };
    return {
      status: 'unknown',
      reason: isUnset
        ? `Netsplit found no \`CLUSTER_NODES\` in the files that it reads. Without it, ${consequence}.`
        : `Netsplit cannot tell from the files that it reads whether the list has the names of ${needs.members} nodes.`,
      check: evaluating(
        subject,
        needs.listed ? 'node()' : '{node(), System.get_env("CLUSTER_NODES")}',
        'Each member’s name must be in the list, and all lists must be the same.',
      ),
      ...remedy,
    };
  },
};
