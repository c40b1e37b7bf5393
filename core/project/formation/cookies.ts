import { literalOf, unknownPartsIn } from '../platforms/values';
import { hostKindOf, type Node } from './node';
import { type CheckContext, isDiscoveryEnabled, type ManualCheck, type Problem, placeOf, relatedLocation, rpcCommandFor } from './problem';

export function* checkCookies(subject: CheckContext): Iterable<Problem | ManualCheck> {
  const { node, peers, dialers } = subject;
  const { cookie, cookieText, distribution, name } = node;
  if (distribution.value === 'none') return;
  const literal = literalOf(cookieText);
  const { place } = cookie;
  const signs = /^[-+]+/.exec(literal ?? '')?.[0];
  if (place && signs !== undefined) {
    yield {
      id: 'cookie-read-as-flag',
      message: `The cookie starts with \`${signs.charAt(0)}\`, so the VM reads it as a flag: the node does not boot, or uses another cookie. Start it with a letter or digit.`,
      place,
      others: [],
    };
    return;
  }
  const active = dialers.find(isDiscoveryEnabled);
  if (place && active && unknownPartsIn(cookieText).some((hole) => hole.isRandom)) {
    yield {
      id: 'cookies-differ',
      message:
        'Cookie mismatch: each node generates a random cookie when it starts, so the nodes reject each other. Give all of them one from a secret.',
      place,
      others: relatedLocation(active.site, 'Discovery dials the other nodes here.'),
    };
  }
  const first = belongsToCluster(node, peers) ? peers.find((peer) => belongsToCluster(peer, peers)) : undefined;
  const other = first && first.release === node.release ? literalOf(first.cookieText) : undefined;
  const isCompose = node.container?.platform === 'compose';
  // Assume that the Compose services that start together form one cluster. For other platforms, require the same manifest and discovery query.
  const isOneCluster = isCompose
    ? String(first?.container?.composeFiles) === String(node.container?.composeFiles)
    : active?.query !== undefined &&
      first?.dialers.some(
        (each) =>
          each.query &&
          literalOf(each.query) === literalOf(active.query ?? []) &&
          first.container?.pod?.workload.place.path === node.container?.pod?.workload.place.path,
      );
  if (place && active && isOneCluster && literal !== undefined && other !== undefined && literal !== other) {
    yield {
      id: 'cookies-differ',
      message:
        'Cookie mismatch: two nodes of one cluster have different cookies, so they reject each other. Give both the same one from a secret.',
      place,
      others: relatedLocation(first?.cookie.place, 'The other cookie is set here.'),
    };
  }
  const isReachable = distribution.value === 'long' && node.dialers.length === 0 && hostKindOf(name.value?.host ?? []) !== 'loopback';
  const meant = dialers.find((each) => each.site.topology || isDiscoveryEnabled(each));
  const where = node.container?.place ?? meant?.site ?? distribution.place;
  if (!where || !(isReachable || meant) || (cookie.value !== undefined && cookie.value !== 'build')) return;
  // Only `mix release` generates a cookie for each build.
  if (subject.project.dependencies.has('distillery') && !node.script) return;
  const consequence = 'each build generates its own cookie, and during a rollout new nodes reject old ones';
  yield {
    id: cookie.value === 'build' ? 'cookie-per-build' : 'cookie-unknown',
    message:
      cookie.value === undefined
        ? `Could not work out the cookie: ${cookie.reason}. If nothing sets it, ${consequence}.`
        : `Did not find \`RELEASE_COOKIE\`. Without it ${consequence}. Set it from a secret.`,
    place: placeOf(cookie.place ?? where),
    confirm: {
      command: rpcCommandFor(node, ':erlang.phash2(Node.get_cookie())'),
      expect: 'It prints the same hash on every node, before and after a deploy.',
    },
  };
}

/** An opt-in service, such as a test runner, may have its own cookie to stay out. It belongs to the cluster only if a topology names it. */
function belongsToCluster({ container, name: { value: name } }: Node, peers: readonly Node[]): boolean {
  if (!container?.isOptIn) return true;
  const own = [name && literalOf([...name.base, '@', ...name.host]), ...container.names];
  const named = peers.flatMap(({ dialers, start }) =>
    dialers.flatMap(({ site: { hosts, hostsVariable }, query }) => [
      ...(hosts?.nodes ?? []),
      ...[query, hostsVariable ? start.lookUp(hostsVariable) : undefined].flatMap(
        (text) => (text && literalOf(text)?.split(/[\s,;]+/)) ?? [],
      ),
    ]),
  );
  return named.some((each) => own.includes(each) || own.includes(each.slice(each.indexOf('@') + 1)));
}
