import { block, createCookieSecret, newCookie } from '../deployment/layout';
import { evaluating, namespaceFlagOf } from './commands';
import { ecsList, inManifest, variablesExample } from './examples';
import type { Requirement, Subject, Verdict } from './types';

export const sharedCookie: Requirement = {
  text: 'All nodes share a cookie that outlives a build.',
  judge(subject) {
    const { node, platform } = subject;
    const { cookie: place, cookieSource, container, startedBy } = node;
    const fault = node.remarks.find(({ id, confirm }) => id.startsWith('cookie') && !confirm);
    if (fault) return { status: 'not-met', place: fault.place, reason: fault.text, ...remedyFor(subject) };
    if (cookieSource === 'secret') return { status: 'met', place, reason: 'It comes from a secret.' };
    if (cookieSource === 'literal')
      return { status: 'met', place, reason: 'It is in a file, so whoever reads that can run code on the nodes.' };
    const consequence = 'each build has its own cookie, and new nodes reject old ones during a deploy';
    if (cookieSource === 'build' && container)
      return { status: 'not-met', place: container, reason: `No file sets \`RELEASE_COOKIE\`, so ${consequence}.`, ...remedyFor(subject) };
    const check = evaluating(
      subject,
      ':erlang.phash2(Node.get_cookie())',
      'It must print the same number on every node, before and after a deploy.',
    );
    // On Fly.io, doctor cites the app for a cookie that may be among its secrets.
    const isSet = place !== undefined && !(platform === 'fly' && place.path === container?.path);
    if (isSet || startedBy !== 'release')
      return { status: 'unknown', place, reason: 'Netsplit cannot tell from the files that it reads which cookie each node gets.', check };
    return {
      status: 'unknown',
      reason: `Netsplit found no \`RELEASE_COOKIE\` in the files that it reads. Without it, ${consequence}.`,
      check: platform === 'fly' ? { command: 'fly secrets list', expect: 'It must list `RELEASE_COOKIE`.' } : check,
      ...remedyFor(subject),
    };
  },
};

function remedyFor(subject: Subject): Pick<Verdict, 'advice' | 'examples'> {
  const { node, needs, platform } = subject;
  const name = node.container?.name ?? needs.app.replaceAll('_', '-');
  if (platform === 'fly') return { advice: `Set it once: \`fly secrets set RELEASE_COOKIE=${newCookie}\`.` };
  if (platform === 'kubernetes')
    return {
      advice: `Run \`${createCookieSecret(name, namespaceFlagOf(subject))}\` once, and pass that Secret to the pods.`,
      examples: [variablesExample(subject, { RELEASE_COOKIE: { from: block('secretKeyRef', `name: ${name}-cookie`, 'key: cookie') } })],
    };
  const advice = 'Give every node the same `RELEASE_COOKIE` from your secret store. `openssl rand -hex 32` makes one.';
  if (platform === 'ecs')
    return { advice, examples: [inManifest(subject, ecsList(node, 'secrets', 'valueFrom', { RELEASE_COOKIE: 'SECRET_ARN' }))] };
  return { advice, examples: platform === 'compose' ? [variablesExample(subject, { RELEASE_COOKIE: `\${RELEASE_COOKIE:?}` })] : [] };
}
