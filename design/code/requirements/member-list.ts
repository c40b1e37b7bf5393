import { evaluating } from './commands';
import { hasUnreadNetwork, hostnameLineOf, newServicesOf, stableNamesOf, variablesExample } from './examples';
import { listsOtherNodes } from './listed-nodes';
import type { Requirement, Subject } from './types';
import { isInNoFile, isIntroduced, isMissing, isSupplied } from './variables';

const variable = 'CLUSTER_NODES';

const withoutList = ({ needs }: Subject): string =>
  `${needs.requiresList ? 'The release does not boot' : 'The members cannot form a group'} without \`${variable}\`.`;

/** The names have the Machines' ids. An app that runs already would have no cluster between a new discovery and its list. */
function orderOnFly({ node: { container }, needs }: Subject): string {
  const mounting = container?.volumes.length ? '' : 'Adding `[mounts]` replaces the Machines, so their ids change. ';
  const scale = `scale to at least ${needs.members} Machines`;
  if (!container)
    return `${mounting}Do this last: deploy the rest of this list, ${scale}, and then set it with the ids from \`fly machine list\`.`;
  return `${mounting}First, with the code that runs today, ${mounting && 'deploy only the mount, '}${scale}, and then take the ids from \`fly machine list\`. Rename the nodes, and replace any discovery, only in the deploy that sets the list.`;
}

export const memberList: Requirement = {
  text: 'Every node has the same list of the members’ names.',
  isForMembers: true,
  guide(subject) {
    const { needs, platform } = subject;
    const expect = 'Each member’s name must be in the list, and all lists must be the same.';
    if (needs.listed)
      return {
        action: 'List the names that the members have.',
        reason: 'A member’s data does not follow it to a new name.',
        check: evaluating(subject, 'node()', expect),
      };
    const isUnread = hasUnreadNetwork(subject);
    const hostname = subject.node.identity.host !== 'fixed' && hostnameLineOf(subject);
    return {
      action: `${isSupplied(subject, variable) ? `Check that \`${variable}\` has` : `Set \`${variable}\` to`} the names of the ${needs.members} members, on every node.`,
      reason: withoutList(subject),
      advice: isUnread
        ? 'Use the names that `node()` returns on them, which must outlast a deploy.'
        : platform === 'fly'
          ? orderOnFly(subject)
          : newServicesOf(subject),
      check: isSupplied(subject, variable) ? evaluating(subject, `{node(), System.get_env("${variable}")}`, expect) : undefined,
      examples: isUnread ? [] : [variablesExample(subject, { [variable]: stableNamesOf(subject) }, hostname)],
    };
  },
  fault(subject) {
    const { node, needs, peers } = subject;
    const { container: place, identity } = node;
    const list = needs.listed ?? node.listed;
    if (!needs.listed && (needs.requiresList ? isInNoFile : isMissing)(subject, variable))
      return {
        place,
        reason: withoutList(subject),
        need: needs.requiresList ? 'boot' : isIntroduced(subject, variable) ? 'change' : undefined,
      };
    const source = needs.listed ? 'The configuration' : `\`${variable}\``;
    if (listsOtherNodes(list, subject))
      return {
        place,
        reason: `${source} lists \`${list.join(', ')}\`, but the node is named \`${identity.text}\`, so some members never run.`,
      };
    const lists = new Set(peers.flatMap(({ listed }) => (listed.length > 0 ? [...listed].sort().join() : [])));
    const reason = `The nodes have different lists in \`${variable}\`, so they can form two groups.`;
    return !needs.listed && lists.size > 1 ? { place, reason } : undefined;
  },
};
