/** Whether the nodes of a cluster have the same cookie. */
import { kindOf } from '../manifests';
import { holesIn, literalOf } from '../platforms/values';
import { marginAt, matchIn, remedy, valuePlace, wholeFile } from './edits';
import { hostKindOf, type Node } from './node';
import { type Doubt, type Edit, isOn, type Problem, placeOf, type Remedy, related, rpcOn, type Subject } from './problem';

const required = `\${RELEASE_COOKIE:?}`;

const cookiePlace = (subject: Subject, { start, cookie: { place, valueRange } }: Node) =>
  place && valueRange ? { path: place.path, range: valueRange } : valuePlace(subject, 'RELEASE_COOKIE', start.variable('RELEASE_COOKIE'));

/** In a command of a Compose file, `$$` leaves the variable to the container. */
function requiring(subject: Subject): Edit | undefined {
  const place = cookiePlace(subject, subject.node);
  const isEscaped = subject.node.container?.platform === 'compose' && kindOf(place?.path ?? '') === 'yaml';
  return place && { ...place, newText: isEscaped ? `$${required}` : required };
}

/** Compose takes the cookie of every service from its shell. Elsewhere this node gets that of the first one. */
function withOneCookie(subject: Subject, cookie: string): readonly Remedy[] {
  const { node, peers } = subject;
  const replaced = (each: Node, newText: string): Edit | undefined => {
    const place = cookiePlace(subject, each);
    return place && { ...place, newText };
  };
  if (node.container?.platform !== 'compose') return remedy('Use the cookie of the other nodes', [replaced(node, cookie)]);
  const services = peers.filter((each) => each.release === node.release && each.container?.place.path === node.container?.place.path);
  const written = new Map(services.flatMap((each) => (each.cookie.value === 'literal' ? [[JSON.stringify(each.cookie.place), each]] : [])));
  const edits = [...written.values()].map((each) => {
    const edit = replaced(each, required);
    // Braces end a plain scalar in a flow collection.
    const isInFlow = edit && /[[{][^\n]{0,500}[^"']$/.test(marginAt(subject, edit.path, edit.range.start));
    return isInFlow ? { ...edit, newText: '$RELEASE_COOKIE' } : edit;
  });
  return remedy({ title: 'Take both cookies from the environment', caveat: 'Set `RELEASE_COOKIE`.' }, edits);
}

export function* testCookies(subject: Subject): Iterable<Problem | Doubt> {
  const { node, peers, dialers } = subject;
  const { cookie, cookieText, distribution, name } = node;
  if (distribution.value === 'none') return;
  const literal = literalOf(cookieText);
  const { place } = cookie;
  const signs = /^[-+]+/.exec(literal ?? '')?.[0];
  if (place && signs !== undefined) {
    const written = matchIn(subject, place, literal ?? '') ?? matchIn(subject, wholeFile(subject, place.path), literal ?? '');
    const unsigned = written && { ...written, newText: literal?.slice(signs.length) ?? '' };
    yield {
      id: 'cookie-read-as-flag',
      message: `The cookie starts with \`${signs.charAt(0)}\`, so the VM reads it as a flag: the node does not boot, or uses another cookie. Start it with a letter or digit.`,
      place,
      others: [],
      remedies: remedy('Remove the sign from the cookie', [unsigned]),
    };
    return;
  }
  const active = dialers.find(isOn);
  if (place && active && holesIn(cookieText).some((hole) => hole.isRandom)) {
    yield {
      id: 'cookies-differ',
      message:
        'Cookie mismatch: each node generates a random cookie when it starts, so the nodes reject each other. Give all of them one from a secret.',
      place,
      others: related(active.site, 'The nodes connect to each other.'),
      remedies: remedy('Require the cookie from the environment', [requiring(subject)]),
    };
  }
  const [first] = peers;
  const other = first && first.release === node.release ? literalOf(first.cookieText) : undefined;
  const isCompose = node.container?.platform === 'compose';
  // Two workloads of Kubernetes may be two clusters; services of one Compose file with discovery are one.
  const isOneCluster = isCompose
    ? first?.container?.place.path === node.container?.place.path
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
      others: related(first?.cookie.place, 'The other cookie is set here.'),
      remedies: withOneCookie(subject, other),
    };
  }
  const isReachable = distribution.value === 'long' && node.dialers.length === 0 && hostKindOf(name.value?.host ?? []) !== 'loopback';
  const meant = dialers.find((each) => each.site.topology || isOn(each));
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
      command: rpcOn(node, ':erlang.phash2(Node.get_cookie())'),
      expect: 'It prints the same hash on every node, before and after a deploy.',
    },
  };
}
