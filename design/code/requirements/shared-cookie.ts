import { block, createCookieSecret, newCookie } from '../deployment/layout';
import { evaluating, namespaceFlagOf } from './commands';
import { ecsList, inManifest, variablesExample } from './examples';
import type { Guide, Requirement, Subject } from './types';

const action = 'Give every node the same `RELEASE_COOKIE`.';
const consequence = 'each build has its own cookie, and new nodes reject old ones during a deploy';

export const sharedCookie: Requirement = {
  text: 'All nodes share a cookie that outlives a build.',
  guide(subject) {
    const { node, platform } = subject;
    const expect = 'It must print the same number on every node, before and after a deploy.';
    // On Fly.io, doctor cites the app for a cookie that may be among its secrets.
    const isSet = node.cookie !== undefined && !(platform === 'fly' && node.cookie.path === node.container?.path && !node.cookieSource);
    const check = evaluating(subject, ':erlang.phash2(Node.get_cookie())', expect);
    if (isSet || node.startedBy !== 'release')
      return {
        action: 'Check that all nodes have one cookie, which no deploy changes.',
        reason: 'Nodes with different cookies reject each other.',
        check,
      };
    return { action, reason: `Otherwise ${consequence}.`, check, ...remedyFor(subject) };
  },
  fault(subject) {
    const { cookieSource, container, remarks } = subject.node;
    const fault = remarks.find(({ id, confirm }) => id.startsWith('cookie') && !confirm);
    if (fault) return { place: fault.place, reason: fault.text, action, ...remedyFor(subject) };
    if (cookieSource !== 'build' || !container) return undefined;
    return { place: container, reason: `No file sets \`RELEASE_COOKIE\`, so ${consequence}.`, action, ...remedyFor(subject) };
  },
};

function remedyFor(subject: Subject): Pick<Guide, 'advice' | 'examples'> {
  const { node, needs, platform } = subject;
  const name = node.container?.name ?? needs.app.replaceAll('_', '-');
  if (platform === 'fly') return { advice: `Set it once: \`fly secrets set RELEASE_COOKIE=${newCookie}\`.` };
  if (platform === 'kubernetes')
    return {
      advice: `Run \`${createCookieSecret(name, namespaceFlagOf(subject))}\` once, and pass that Secret to the pods.`,
      examples: [variablesExample(subject, { RELEASE_COOKIE: { from: block('secretKeyRef', `name: ${name}-cookie`, 'key: cookie') } })],
    };
  const advice = 'Keep it in your secret store. `openssl rand -hex 32` makes one.';
  if (platform === 'ecs')
    return { advice, examples: [inManifest(subject, ecsList(node, 'secrets', 'valueFrom', { RELEASE_COOKIE: 'SECRET_ARN' }))] };
  return { advice, examples: platform === 'compose' ? [variablesExample(subject, { RELEASE_COOKIE: `\${RELEASE_COOKIE:?}` })] : [] };
}
