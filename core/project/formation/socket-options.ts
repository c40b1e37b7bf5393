/** Checks that discovery through PostgreSQL, which opens its own connections, reaches the database as the Repo does. */
import { alternativesOf, listOf, textOf } from '../../analysis/values/evaluation/value';
import { calledName, containsAtom, type Expr, isAtom, labelOf } from '../../elixir/ir';
import { postgresChannel, postgresSocket } from '../../libraries/libcluster';
import { effectiveSettingOf } from '../config';
import { displayText, literalOf, opaquePart } from '../platforms/values';
import { type ConfigEntry, isDependencyOlderThan, isUnreleased, type ProjectFacts } from '../project';
import { type DiscoverySite, symbolicValueOf } from './discovery-sites';
import { type DiscoveryDialer, resolveSymbolicValue } from './node';
import { type CheckContext, type ManualCheck, type Problem, placeOf, relatedLocation, rpcCommandFor } from './problem';

const { option: key, passedSince, phoenixSwitch } = postgresSocket;

export function* checkSocketOptions(subject: CheckContext): Iterable<Problem | ManualCheck> {
  const { project, node, dialers } = subject;
  for (const dialer of dialers.filter(({ site }) => /postgres/i.test(site.module) && node.distribution.value !== 'none')) {
    const { site } = dialer;
    const repos = project.config.filter((entry) => selectsIpv6(project, entry));
    const isIgnored = site.module === postgresChannel.strategy && ignoresOption(project);
    if (repos.length === 0 || site.options.socket || site.options.socket_dir || !(isIgnored || lacksOption(project, site))) continue;
    const advice = isIgnored ? `Upgrade to libcluster_postgres ${passedSince}, and pass them.` : 'Pass the same options.';
    const proven = repos.find((repo) => hasSameHost(subject, dialer, repo) && isSwitchedOn(subject, repo));
    if (proven) {
      yield {
        id: 'socket-options-missing',
        message: `Postgres discovery lacks the Repo's \`${key}\`, so it finds no nodes if the database needs IPv6. ${advice}`,
        place: placeOf(site),
        others: relatedLocation(proven, 'The Repo selects IPv6 here.'),
      };
    } else if (repos.some((repo) => hasSameHost(subject, dialer, repo) !== false)) {
      yield {
        id: 'socket-options-unknown',
        message: `The Repo may select IPv6 in its \`${key}\`, which Postgres discovery lacks. If its database needs IPv6, it finds no nodes. ${advice}`,
        place: placeOf(site),
        confirm: { command: rpcCommandFor(node, 'Node.list()'), expect: 'It lists the other nodes.' },
      };
    }
  }
}

/** Whether the entry is a Repo's socket options in production, and can contain `:inet6`. */
function selectsIpv6(project: ProjectFacts, entry: ConfigEntry): boolean {
  const { app, keys, evaluated, value } = entry;
  if (keys.length !== 2 || keys[1] !== key || !keys[0]?.includes('Repo') || effectiveSettingOf(project.config, app, keys) !== entry)
    return false;
  const items = listOf(evaluated).items.flatMap(alternativesOf);
  return items.some((item) => textOf(item) === 'inet6') || containsAtom(value, 'inet6');
}

/** Phoenix generates a switch for IPv6 in every project, so that one counts only if the deployment sets it. */
function isSwitchedOn({ project, node }: CheckContext, { path, evaluated }: ConfigEntry): boolean {
  if ((evaluated.kind === 'list' && !evaluated.open) || !fileHasLabel(project, path, phoenixSwitch)) return true;
  return /^(?:true|1)$/.test(literalOf(node.start.lookUp(phoenixSwitch)) ?? '');
}

const ignoresOption = (project: ProjectFacts): boolean =>
  project.dependencies.get(postgresChannel.package)?.locked !== undefined &&
  isDependencyOlderThan(project, postgresChannel.package, passedSince) === true &&
  !isUnreleased(project, postgresChannel.package);

function lacksOption(project: ProjectFacts, { module, options, isOpen, path }: DiscoverySite): boolean {
  const given = options[key];
  if (given) return given.isEmptyList === true;
  // The code that starts the topology, or a strategy of the project, may add the option.
  const handlers = ['topologies', `defmodule ${module} do`].flatMap((word) => project.code.filesWith([word]));
  const mayAdd = (file: string): boolean => {
    const uses = project.code.factsAt(file)?.exprs.filter((e) => isAtom(e, key) || readsRepoConfig(e)) ?? [];
    return uses.length > project.config.filter((entry) => entry.path === file && entry.keys.at(-1) === key).length;
  };
  if (handlers.some((file) => file.path !== path && !file.path.endsWith('.exs') && mayAdd(file.path))) return false;
  // A URL cannot hold socket options.
  if (isOpen) return fileHasLabel(project, path, 'parse_url') && !mayAdd(path);
  return (options.hostname ?? options.url) !== undefined;
}

/** Returns undefined if the hosts cannot be compared. A computed host is taken to come from the Repo's URL. */
function hasSameHost(
  { project, node }: CheckContext,
  dialer: DiscoveryDialer,
  { app, keys: [repo = ''] }: ConfigEntry,
): boolean | undefined {
  const ofRepo = (name: string) => effectiveSettingOf(project.config, app, [repo, name]);
  const name = dialer.site.options.hostname ? 'hostname' : 'url';
  const [entry, own = [opaquePart]] = [ofRepo(name), dialer.option(name)];
  if (own.includes(opaquePart) && ofRepo('url')) return true;
  if (!entry) return undefined;
  const written = symbolicValueOf(entry.evaluated);
  if (JSON.stringify(written) === JSON.stringify(dialer.site.options[name]?.value)) return true;
  const other = resolveSymbolicValue(project, node.start, written);
  return literalOf(own) && literalOf(other) ? displayText(own) === displayText(other) : undefined;
}

const fileHasLabel = ({ code }: ProjectFacts, path: string, label: string): boolean =>
  code.factsAt(path)?.exprs.some((e) => labelOf(e) === label) ?? false;

const readsRepoConfig = (e: Expr): boolean =>
  calledName(e).endsWith('Repo.config') ||
  (e.kind === 'call' && /_env!?$/.test(e.name) && e.args.some((arg) => arg.kind === 'alias' && arg.name.endsWith('Repo')));
