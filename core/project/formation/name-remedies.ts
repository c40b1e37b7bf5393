/** The changes that give a node a valid name, the one that discovery connects to, or one that stays. */
import type { Place } from '../../text/positions';
import { kindOf } from '../manifests';
import { kindOfResource } from '../platforms/kubernetes';
import { holesIn, literalOf, show, splitAtSign, type Text } from '../platforms/values';
import { type Edits, insertion, marginAt, matchIn, remedy, textIn, valuePlace } from './edits';
import { type Change, changing, flagFor, hostFor, ownHostname } from './launch-edits';
import { type Dialer, hostKindOf, type Name } from './node';
import { hasSeveral, type Remedy, type Subject, wordOf } from './problem';

/** The mode, and whatever the name lacks to be the one that discovery connects to. */
export function longNamesFor({ project, node }: Subject, dialer: Dialer | undefined): Change {
  const written = node.start.variable('RELEASE_NODE')?.value;
  const isOverridden = node.distribution.value === 'none' || (written && node.nameFlag?.mode === 'short');
  const name = isOverridden ? undefined : node.name.value;
  const host = name ? (name.isHostImplied ? undefined : name.host) : written && splitAtSign(written).host;
  const kind = host && hostKindOf(host);
  const wanted = dialer?.host?.host;
  const isKept =
    kind !== undefined &&
    kind !== 'hostname' &&
    !(wanted && (kind === 'loopback' || (kind !== 'unknown' && (kind === 'fqdn') !== (wanted === 'fqdn'))));
  const [listed] = dialer?.site.hosts?.nodes ?? [];
  const sought = dialer?.basename ? show(dialer.basename) : listed?.split('@')[0];
  const shared = node.script && project.releases.length > 1 ? '<%= @release.name %>' : undefined;
  const base = host ? undefined : sought && /^[\w${}-]+$/.test(sought) ? sought : shared;
  const isListedByName = listed !== undefined && hostKindOf([listed.slice(listed.indexOf('@') + 1)]) === 'fqdn';
  return {
    ...(node.distribution.value !== 'long' && { mode: 'name' }),
    ...(base !== undefined && { base }),
    ...(!isKept && { host: isListedByName ? { shell: '$(hostname -f)' } : hostFor(node, dialer) }),
    ...((!isKept || kind === 'ipv6') && flagFor(node)),
  };
}

export const withLongNames = (subject: Subject, dialer: Dialer | undefined): readonly Remedy[] =>
  changing(subject, 'Use long node names', longNamesFor(subject, dialer));

/** Gives the node the host that discovery connects to, or else its address. */
export function withHost(subject: Subject, dialer = subject.dialers.find(({ host }) => host)): readonly Remedy[] {
  const { node } = subject;
  const isShort = node.distribution.value === 'short';
  if (isShort && !dialer) return changing(subject, 'Name the node after its hostname', { host: ownHostname });
  const title = `Name the node after its ${dialer?.host?.host === 'fqdn' ? 'full domain name' : 'IP address'}`;
  return changing(subject, title, { host: hostFor(node, dialer), ...(isShort && { mode: 'name' }), ...flagFor(node) });
}

/** A Compose service that has a name of its own gets the mode beside it: the files of the release serve other deployments too. */
export function withShortNames(subject: Subject): readonly Remedy[] {
  const { container, script, nameFlag } = subject.node;
  const [title, key] = ['Use short names', 'RELEASE_DISTRIBUTION'];
  const named = container?.platform === 'compose' ? container.variables.get('RELEASE_NODE')?.place : undefined;
  const isForced = script?.facts.settings.some((each) => each.name === key && !each.value.includes(key));
  if (!named || nameFlag || isForced) {
    // A default in the script is the name of whoever starts the release without one.
    const hasOtherDefault =
      named && script?.facts.settings.some((each) => each.name === 'RELEASE_NODE' && each.value.split('@')[1]?.includes('.'));
    return hasOtherDefault ? [] : changing(subject, title, { mode: 'sname' });
  }
  const own = valuePlace(subject, key, container?.variables.get(key));
  if (own) return remedy(title, [{ ...own, newText: 'sname' }]);
  const margin = marginAt(subject, named.path, named.range.start);
  const entry = /^ +$/.test(margin) ? `${key}: sname` : /^ *(?:- +)?$/.test(margin) ? `${key}=sname` : undefined;
  return entry
    ? remedy(title, [insertion(named.path, named.range.start, `${entry}\n${margin}`)])
    : changing(subject, title, { mode: 'sname' });
}

export const withBase = (subject: Subject, base: string, caveat?: string): readonly Remedy[] =>
  changing(
    subject,
    { title: base.length > 30 ? 'Rename the node' : `Name the node ${base.replace(/\$\{(\w+)\}/g, '$$$1')}`, caveat },
    { base },
  );

/** A script that computes the basename keeps doing so: a version in it keeps the nodes of two versions apart. */
export function withValidBase(subject: Subject, name: Name, forbidden: RegExp): readonly Remedy[] {
  const { place, valueRange } = subject.node.name;
  const written = place && valueRange && { path: place.path, range: valueRange };
  const base = written && matchIn(subject, written, /^(?:<%.{0,99}?%>|[^@"'<])+(?=@)/);
  const text = base ? textIn(subject, base) : '';
  const isComputed =
    /\$|<%/.test(text) && text.lastIndexOf('{') <= text.lastIndexOf('}') && /^(?:shell|script)$/.test(kindOf(base?.path ?? '') ?? '');
  // Discovery connects to one basename, which an address in it or a changed one would not be.
  const isFixed = subject.dialers.some(({ basename }) => basename) || holesIn(name.base).some(({ host }) => host);
  if (base && isComputed && !isFixed) {
    const newText = `$(printf %s "${text}" | tr -c 'A-Za-z0-9_-' _)`;
    return remedy('Replace the characters that are not allowed', [{ ...base, newText }]);
  }
  const literal = isComputed ? undefined : literalOf(name.base);
  return withBase(subject, literal?.split(forbidden).join('_') ?? usualBase(subject));
}

/** The basename that discovery looks for, or else the name of the release. */
export const usualBase = ({ node, dialers }: Subject): string =>
  wordOf(dialers.find(({ basename }) => basename)?.basename, node.release?.name ?? 'app');

/** Adds the domain of the node's own host to the hosts of a list that have none. */
export function withDomain(subject: Subject, name: Name, list: Place): Edits {
  const domain = /\.[a-z][\w.-]{0,200}$/i.exec(show(name.host))?.[0];
  const written = textIn(subject, list);
  const newText = written.replace(/:"(\w[\w-]{0,99}@[\w-]{1,99})"|:(\w{1,99}@\w{1,99})\b/g, `:"$1$2${domain}"`);
  return domain === undefined || newText === written ? [] : [{ ...list, newText }];
}

/** None where the host changes and the nodes of a cluster need it: that takes a StatefulSet, and discovery by DNS names. */
export function withStableName(subject: Subject, name: Name): readonly Remedy[] {
  const { node, configured, peers } = subject;
  const changes = (part: Text): boolean => holesIn(part).some((hole) => hole.changes);
  const caveat = 'Migrate the existing schema.';
  if (!changes(name.host)) return withBase(subject, usualBase(subject), caveat);
  const base = changes(name.base) && { base: usualBase(subject) };
  const isLong = node.distribution.value === 'long';
  const { container } = node;
  const isAlone = configured.length === 0 && !hasSeveral(node) && peers.length === 1;
  const isService = container?.platform === 'compose' && !isLong && !hasSeveral(node);
  const stable = isAlone ? (isLong ? '127.0.0.1' : 'localhost') : isService ? container.names[0] : undefined;
  if (stable !== undefined) return changing(subject, { title: 'Give the node a fixed host', caveat }, { ...base, host: { shell: stable } });
  const workload = container?.pod?.workload;
  if (!workload || kindOfResource(workload) !== 'StatefulSet' || configured.some(({ host }) => host?.host === 'address')) return [];
  return changing(
    subject,
    { title: 'Name the node after its pod', caveat },
    { ...base, host: isLong ? { shell: '$(hostname -f)' } : ownHostname },
  );
}
