import { evaluating } from './commands';
import { nameExamples, withDiscovery } from './examples';
import { nodesConnect } from './nodes-connect';
import { oneAtATime } from './one-at-a-time';
import { sharedCookie } from './shared-cookie';
import type { Requirement } from './types';

const consequence = 'each deploy starts a second cluster, which has none of the state of the first';

export const oldMeetsNew: Requirement = {
  text: 'New nodes meet old ones during a deploy.',
  judge(subject) {
    const { name, identity, discovery, container } = subject.node;
    const dialsOwnName = discovery.length > 0 && discovery.every(({ dials }) => dials !== 'any' && dials !== 'unknown');
    if (identity.base === 'changing' && dialsOwnName)
      return {
        status: 'not-met',
        place: name,
        reason: `The node is named \`${identity.text}\`. The part before the \`@\` changes with each deploy, and discovery dials only one such name. So ${consequence}.`,
        advice: `Use a fixed name before the \`@\`. ${withDiscovery}`,
        examples: nameExamples(subject, identity.host === 'address' ? 'address' : 'stable'),
      };
    const [found, cookie] = [nodesConnect.judge(subject), sharedCookie.judge(subject)];
    const cause = [found, cookie].find(({ status }) => status === 'not-met');
    if (cause)
      return {
        status: 'not-met',
        place: cause.place,
        reason: `While the nodes ${cause === found ? 'do not find each other' : 'share no cookie'}, ${consequence}.`,
        advice: 'Meet that requirement first.',
      };
    // A Deployment starts a new pod beside the old one. Elsewhere, a second node must stay up.
    const { pod, replicas = 0, rollout } = container ?? {};
    const overlaps = replicas > 1 || (pod?.kind === 'Deployment' && !/^0/.test(rollout?.surge ?? ''));
    const isRolling = oneAtATime.judge(subject).status === 'met';
    if (found.status === 'met' && cookie.status === 'met' && identity.base === 'fixed' && overlaps && isRolling)
      return { status: 'met', place: name, reason: 'A deploy changes neither the cookie nor the name before the `@`.' };
    return {
      status: 'unknown',
      reason: `Netsplit cannot tell that from the files that it reads. If they do not meet, ${consequence}.`,
      check: evaluating(subject, 'Node.list()', 'On the first new node of a deploy, it must list an old one.'),
    };
  },
};
