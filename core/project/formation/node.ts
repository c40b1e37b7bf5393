/** Resolves the node name, cookie, network settings and discovery of one release on one platform, each with its source location. */

import { isTestOrScript } from '../../analysis/sources/file-role';
import { evaluate } from '../../analysis/values/evaluation/evaluate';
import { textOf } from '../../analysis/values/evaluation/value';
import { originsOf } from '../../analysis/values/origins';
import { callsTo, type FileFacts } from '../../elixir/facts';
import { type Finder, finders, otherStrategy, ownDnsCluster } from '../../libraries/discovery';
import { backtickedName } from '../../text/markdown';
import type { Place } from '../../text/positions';
import { effectiveSettingOf, isUnconditional } from '../config';
import { isInProduction } from '../environment';
import { commandFlagsVariable } from '../platforms/shell';
import {
  isEmpty,
  isLoopback,
  literalOf,
  opaquePart,
  orElse,
  type SymbolicText,
  splitAtSign,
  type UnknownPart,
  unknownPartsIn,
  type Variable,
  withDefaults,
} from '../platforms/values';
import type { ProjectFacts } from '../project';
import { conditionIncludingUses, type DiscoveryCondition, type Switch } from './conditions';
import { type DiscoverySite, isOwnDnsCluster, type SymbolicValue, symbolicValueOf } from './discovery-sites';
import type { CommandEnvironment, Flag, Launch } from './launch';
import type { CookieSource, HostKind, PortRange } from './model';

/** A value with its origin, or the reason why it is unknown. A value without a `place` is a default. Becomes a `Fact` in the model. */
export type Setting<Value> =
  | { readonly value: Value; readonly origin: string; readonly place?: Place | undefined }
  | { readonly value?: undefined; readonly reason: string; readonly place?: Place | undefined };

export interface SymbolicNodeName {
  readonly base: SymbolicText;
  readonly host: SymbolicText;
  /** Whether the configured name has no `@host`, so that the VM appends one. */
  readonly isHostImplied?: true;
}

/** A `-name` or `-sname` flag. */
type NameFlag = Flag & { readonly mode: 'long' | 'short' };

export interface Node extends Launch {
  readonly name: Setting<SymbolicNodeName>;
  /** Whether the name is considered final: the platform's variables are in the project's files, or they cannot override the name. */
  readonly isNameCertain: boolean;
  /** `isOffByDefault` marks a mode that is unknown because the platform may override a default of `none`. */
  readonly distribution: Setting<'long' | 'short' | 'none'> & { readonly isOffByDefault?: true; readonly setBy?: 'flag' | 'code' };
  readonly family: Setting<'ipv4' | 'ipv6'>;
  readonly cookie: Setting<CookieSource>;
  /** The cookie's value. It is a secret, and must not be exposed outside this folder. */
  readonly cookieText: SymbolicText;
  readonly epmdPort: Setting<number | 'none'>;
  readonly ports: Setting<PortRange | 'random'>;
  readonly tickTime: Setting<number>;
  readonly dialers: readonly DiscoveryDialer[];
}

/** A discovery site whose options are resolved with one node's environment variables. */
export interface DiscoveryDialer {
  readonly site: DiscoverySite;
  readonly finder: Finder;
  readonly enabled: Setting<boolean>;
  /** The display text of the condition under which the discovery runs, if it has one. */
  readonly condition: string | undefined;
  option(name: string | undefined): SymbolicText | undefined;
  readonly query: SymbolicText | undefined;
  /** The basename to connect to. Undefined if the strategy uses the local node's, or none is configured. */
  readonly basename: SymbolicText | undefined;
  /** The form of host that the strategy connects to, such as `<IP address>`. Undefined if the mechanism does not determine it. */
  readonly host: UnknownPart | undefined;
  /** The node names of a host list, from the code or from the variable that this deployment sets. */
  readonly hosts: readonly string[] | undefined;
}

export function nodeOf(project: ProjectFacts, launch: Launch, sites: readonly DiscoverySite[]): Node {
  const { start, container, image, isComplete } = launch;
  const nameFlag = nameFlagOf(project, launch);
  const distribution = distributionOf(project, launch, nameFlag);
  const name = nameOf(project, launch, distribution, nameFlag);
  const isPlatformShown = isComplete || (container?.platform === 'fly' && image !== undefined);
  const isOverridable =
    !name.place ||
    name.place.path === image?.path ||
    unknownPartsIn(start.lookUp('RELEASE_NODE')).some((hole) => hole.variable === 'RELEASE_NODE');
  const kernel = (key: string, otherwise: number | 'random') => kernelSetting(project, start, key, otherwise);
  const [min, max] = [kernel('inet_dist_listen_min', 'random'), kernel('inet_dist_listen_max', 'random')];
  const tickCall = findSetupCall(project, 'set_net_ticktime');
  const bounds = typeof min.value === 'number' && { min: min.value, max: typeof max.value === 'number' ? max.value : min.value };
  return {
    ...launch,
    name,
    isNameCertain: isPlatformShown || !isOverridable,
    distribution,
    family: addressFamilyOf(start),
    ...cookieOf(project, launch),
    epmdPort: epmdPortOf(start),
    ports: min.value === undefined ? min : { ...min, value: bounds || 'random' },
    tickTime: tickCall ? { reason: 'the code calls `set_net_ticktime`', place: tickCall } : (kernel('net_ticktime', 60) as Setting<number>),
    dialers: sites.map((site) => dialerOf(project, launch, site, name.value)),
  };
}

/** Returns an unknown setting that explains why the text could not be resolved. */
export function unknownSetting(text: SymbolicText, place: Place | undefined): Setting<never> {
  const holes = unknownPartsIn(text);
  const unread = holes.find((hole) => hole.unread)?.unread;
  const free = holes.find((hole) => hole.isFree)?.variable;
  const reason = holes.some((hole) => hole.options)
    ? 'it depends on a condition'
    : free
      ? `did not find a value for \`${free}\``
      : 'it is computed at run time';
  return unread ?? { reason, place };
}

/**
 * Returns an environment variable's value, or undefined if it is empty or unset. The value has unknown parts if an unanalysed source may
 * set it.
 */
function readVariable(command: CommandEnvironment, name: string): (Partial<Variable> & { readonly value: SymbolicText }) | undefined {
  const value = withDefaults(command.lookUp(name));
  const isUnset = value.every(
    (part) => part === '' || (typeof part !== 'string' && (part.isEmpty || (part.isFree && part.variable === name))),
  );
  return isUnset ? undefined : { ...command.variable(name), value };
}

function parseSetting<Value>(
  given: Partial<Variable> & { readonly value: SymbolicText },
  origin: string,
  parse: (text: string) => Value | undefined,
): Setting<Value> {
  const literal = literalOf(withDefaults(given.value));
  const value = literal === undefined ? undefined : parse(literal.trim());
  if (value !== undefined) return { value, origin, place: given.place };
  return literal === undefined
    ? unknownSetting(given.value, given.place)
    : { reason: `${origin} has a value that is not valid`, place: given.place };
}

const parseDigits = (text: string): number | undefined => (/^\d+$/.test(text) ? Number(text) : undefined);

const setCookieFunctions = ['Node.set_cookie/1', ':erlang.set_cookie'];
const distributionSetupFunctions = ['Node.start', ':net_kernel.start', ...setCookieFunctions, ':net_kernel.set_net_ticktime'];

const setupCallsIn = (file: FileFacts): readonly (Place & { readonly name: string })[] =>
  isTestOrScript(file.path)
    ? []
    : callsTo(file, distributionSetupFunctions).map(({ name, callee }) => ({ name, path: file.path, range: callee }));

const findSetupCall = ({ code }: ProjectFacts, name: string): Place | undefined =>
  code.gather([/Node\.start|net_kernel\.start|set_cookie|set_net_ticktime/], setupCallsIn).find((call) => call.name === name);

const mixReleaseDefaultText = 'the default of `mix release`';

/** Returns a reason why the defaults of `mix release` may not apply, or undefined if they do. */
function whyDefaultsMayNotApply({ dependencies }: ProjectFacts, { image, start, script }: Launch): Setting<never> | undefined {
  const command = image?.facts.commands.find(({ words }) => /\b(?:mix|iex|elixir)\b/.test(words.join(' ')));
  if (image && command && !image.facts.release)
    return { reason: 'the image does not start a release', place: { path: image.path, range: command.range } };
  if (dependencies.has('distillery') && !script)
    return { reason: 'Distillery builds the release', place: dependencies.get('distillery')?.place };
  const unread = start.unreadFlag('-name') ?? start.unreadFlag('-sname');
  return unread?.place.path.includes('vm.args') ? unread : undefined;
}

/**
 * Returns the user's name flag if it takes effect. The VM uses the first `-sname`, or else the first `-name`, and the release script passes
 * its own flag before those of `vm.args` and `ERL_FLAGS`.
 */
function nameFlagOf(project: ProjectFacts, launch: Launch): NameFlag | undefined {
  const { start, image, script, mixStart } = launch;
  const [short, long] = [start.flag('-sname'), start.flag('-name')];
  const flag = short ? { ...short, mode: 'short' as const } : long && { ...long, mode: 'long' as const };
  const isRelease = image?.facts.release || [script, start.argumentsFile].some((file) => file?.path.endsWith('.eex'));
  if (!flag || !isRelease || mixStart || flag.holder === commandFlagsVariable || whyDefaultsMayNotApply(project, launch)) return flag;
  const own = literalOf(readVariable(start, 'RELEASE_DISTRIBUTION')?.value ?? ['sname']);
  const isFirst = flag.holder === 'ERL_AFLAGS' || flag.holder === 'ELIXIR_ERL_OPTIONS';
  return own === 'none' || (short ? isFirst || own === 'name' : isFirst && own === 'name') ? flag : undefined;
}

function distributionOf(project: ProjectFacts, launch: Launch, flag: NameFlag | undefined): Node['distribution'] {
  if (flag) return { value: flag.mode, origin: flag.mode === 'long' ? '`-name`' : '`-sname`', place: flag.place, setBy: 'flag' };
  if (launch.mixStart) {
    const started = findSetupCall(project, 'start');
    if (started) return { reason: 'the code starts distribution itself', place: started, setBy: 'code' };
    const unread = launch.start.unreadFlag('-name') ?? launch.start.unreadFlag('-sname');
    return unread ?? { value: 'none', origin: 'Mix starts it without `--name`', place: launch.mixStart };
  }
  const given = readVariable(launch.start, 'RELEASE_DISTRIBUTION');
  if (!given) return whyDefaultsMayNotApply(project, launch) ?? { value: 'short', origin: mixReleaseDefaultText };
  const modes = new Map([
    ['name', 'long'],
    ['sname', 'short'],
    ['none', 'none'],
  ] as const);
  const setting = parseSetting(given, '`RELEASE_DISTRIBUTION`', (text) => modes.get(text as 'name'));
  const started = setting.value === 'none' && findSetupCall(project, 'start');
  if (started) return { reason: 'the code starts distribution itself', place: started, setBy: 'code' };
  const isDefault = unknownPartsIn(launch.start.lookUp('RELEASE_DISTRIBUTION')).some((hole) => hole.fallback);
  // If the script only defaults to `sname` or `none`, the platform probably overrides it, so the mode is unknown.
  if (!isDefault || setting.value === 'long') return setting;
  const open = { reason: 'the platform may set `RELEASE_DISTRIBUTION`', place: given.place };
  return setting.value === 'none' ? { ...open, isOffByDefault: true } : open;
}

function nameOf(project: ProjectFacts, launch: Launch, distribution: Node['distribution'], flag: Flag | undefined): Node['name'] {
  const { start, release } = launch;
  if (distribution.value === 'none') return { ...distribution, value: { base: ['nonode'], host: ['nohost'] } };
  if (distribution.value === undefined && distribution.setBy === 'code') return distribution;
  if (launch.mixStart && distribution.value === undefined) return distribution;
  const variable = readVariable(start, 'RELEASE_NODE') && { ...start.variable('RELEASE_NODE'), value: start.lookUp('RELEASE_NODE') };
  const given = flag ?? variable;
  const unknown = given ? undefined : whyDefaultsMayNotApply(project, launch);
  if (unknown) return unknown;
  const whole = given?.value ?? start.lookUp('RELEASE_NAME');
  const [first] = whole;
  const text = whole.length === 1 && typeof first === 'object' && first.fallback && !first.unread ? first.fallback : whole;
  const { base, host } = splitAtSign(text);
  // An unknown part of the name may contain the `@`.
  if (!host && given && unknownPartsIn(base).some((hole) => !hole.isEmpty && !hole.isName)) return unknownSetting(base, given.place);
  const [hostname = opaquePart] = start.lookUp('HOSTNAME');
  const implied: SymbolicText =
    distribution.value === 'short'
      ? [hostname]
      : [{ ...(typeof hostname === 'object' && hostname.changes && { changes: true }), label: '<FQDN>', host: 'fqdn', isName: true }];
  const value: SymbolicNodeName = { base, host: host ?? implied, ...(!host && { isHostImplied: true }) };
  if (!given) return release ? { value, origin: mixReleaseDefaultText } : { reason: 'did not find the name of a release' };
  return { value, origin: flag ? 'a flag of the VM' : '`RELEASE_NODE`', place: given.place };
}

export function hostKindOf(host: SymbolicText): HostKind {
  const literal = literalOf(host);
  if (literal !== undefined) {
    if (isLoopback(literal)) return 'loopback';
    if (literal === '' || literal.includes('$')) return 'unknown';
    return /^\d+\.\d+\.\d+\.\d+$/.test(literal) ? 'ipv4' : literal.includes(':') ? 'ipv6' : literal.includes('.') ? 'fqdn' : 'hostname';
  }
  const parts = host.filter((part) => (typeof part === 'string' ? part !== '' : !part.isEmpty));
  const [hole] = parts;
  if (parts.length === 1 && typeof hole === 'object') {
    const kinds = new Set(hole.options?.map(hostKindOf) ?? [hole.host ?? 'unknown']);
    return kinds.size === 1 ? ([...kinds][0] ?? 'unknown') : 'unknown';
  }
  if (parts.some((part) => typeof part === 'string' && /\.[a-z]/i.test(part))) return 'fqdn';
  if (typeof hole === 'object' && hole.isName && parts[1] === '.') return 'fqdn';
  return parts.every((part) => (typeof part === 'string' ? /^[\w-]+$/.test(part) : part.host === 'hostname')) ? 'hostname' : 'unknown';
}

export function addressFamilyOf(command: CommandEnvironment): Node['family'] {
  const flag = command.flag('-proto_dist');
  if (flag)
    return parseSetting(flag, '`-proto_dist`', (text) =>
      /^inet6_/.test(text) ? 'ipv6' : /^inet_(?:tcp|tls)$/.test(text) ? 'ipv4' : undefined,
    );
  return command.unreadFlag('-proto_dist') ?? { value: 'ipv4', origin: 'the default of Erlang' };
}

/** Returns the value that each `set_cookie` call sets. It is unknown if the call is conditional or targets another node. */
const setCookieValuesIn = (file: FileFacts): readonly { readonly written: SymbolicValue }[] =>
  (isTestOrScript(file.path) ? [] : callsTo(file, setCookieFunctions)).map((call) => {
    const [cookie, node] = [...call.args].reverse();
    const isOwn = !node || originsOf(file, node).some(({ kind }) => kind === 'this-node');
    return { written: cookie && isOwn && !conditionIncludingUses(file, call) ? symbolicValueOf(evaluate(file, cookie)) : [{}] };
  });

function cookieInCode(project: ProjectFacts, start: CommandEnvironment, place: Place): Node['cookie'] {
  const [value, ...others] = project.code.gather([/set_cookie/], setCookieValuesIn).map(({ written }) => {
    const text = resolveSymbolicValue(project, start, written);
    if ([...written, ...text].some((part) => typeof part !== 'string' && part.variable)) return 'variable';
    return literalOf(text) ? 'literal' : undefined;
  });
  return value && others.every((other) => other === value)
    ? { value, origin: '`set_cookie`, once the code has called it', place }
    : { reason: 'the code calls `set_cookie`', place };
}

function cookieOf(project: ProjectFacts, { start, release, container, script }: Launch): Pick<Node, 'cookie' | 'cookieText'> {
  const call = findSetupCall(project, 'set_cookie');
  if (call) return { cookie: cookieInCode(project, start, call), cookieText: [opaquePart] };
  const flag = start.flag('-setcookie');
  const given = (project.dependencies.has('distillery') ? flag : undefined) ?? readVariable(start, 'RELEASE_COOKIE') ?? flag;
  if (given) {
    const holes = unknownPartsIn(given.value).filter((hole) => !hole.isEmpty);
    const secret = holes.find((hole) => hole.isSecret)?.unread;
    const value = secret ? 'secret' : holes.length === 0 ? 'literal' : 'variable';
    const written = given === flag ? given.value : start.lookUp('RELEASE_COOKIE');
    // The secrets of an ignored template are read as asterisks, which say nothing about the real cookie.
    const cookieText = project.ignored.size > 0 && /\*\*/.test(literalOf(written) ?? '') ? [opaquePart] : written;
    const origin = secret?.reason ?? (given === flag ? '`-setcookie`' : '`RELEASE_COOKIE`');
    return {
      cookie: given.place ? { value, origin, place: given.place } : unknownSetting(given.value, undefined),
      cookieText,
    };
  }
  if (release?.cookie) {
    const { value, range } = release.cookie;
    const cookie = {
      value: value === undefined ? 'variable' : 'literal',
      origin: '`cookie:` of the release',
      place: { path: 'mix.exs', range },
    } as const;
    return { cookie, cookieText: [value ?? opaquePart] };
  }
  const distillery = script ? undefined : project.dependencies.get('distillery');
  const cookie: Node['cookie'] = distillery
    ? { reason: 'Distillery builds the release', place: distillery.place }
    : container?.platform === 'fly'
      ? { reason: 'it may be a secret of the app on Fly.io', place: container.place }
      : container?.isSure
        ? { value: 'build', origin: 'did not find `RELEASE_COOKIE`' }
        : { reason: 'did not find `RELEASE_COOKIE`, but the platform may set it' };
  return { cookie, cookieText: [opaquePart] };
}

function epmdPortOf(start: CommandEnvironment): Node['epmdPort'] {
  const flag = start.flag('-start_epmd');
  if (flag && literalOf(flag.value) === 'false') return { value: 'none', origin: '`-start_epmd false`', place: flag.place };
  const given = readVariable(start, 'ERL_EPMD_PORT');
  return given ? parseSetting(given, '`ERL_EPMD_PORT`', parseDigits) : { value: 4369, origin: 'the default of Erlang' };
}

function kernelSetting<Otherwise>(
  { config }: ProjectFacts,
  start: CommandEnvironment,
  key: string,
  otherwise: Otherwise,
): Setting<number | Otherwise> {
  const name = `-kernel ${key}`;
  const flag = start.flag(name) ?? (key.startsWith('inet_dist') ? start.flag('-erl_epmd_port') : undefined);
  if (flag) return parseSetting(flag, 'a flag of the VM', parseDigits);
  const entry = effectiveSettingOf(config, 'kernel', [key]);
  if (entry) {
    const place = { path: entry.path, range: entry.range };
    return entry.evaluated.kind === 'number' ? { value: entry.evaluated.value, origin: `\`${key}\``, place } : unknownSetting([], place);
  }
  return start.unreadFlag(name) ?? { value: otherwise, origin: 'the default of Erlang' };
}

/** Resolves a symbolic value, using the project's config and one node's environment variables. */
export function resolveSymbolicValue(project: ProjectFacts, start: CommandEnvironment, written: SymbolicValue, depth = 0): SymbolicText {
  return written.flatMap((part): SymbolicText => {
    if (typeof part === 'string') return [part];
    const { variable, setting, fallback } = part;
    const otherwise = resolveSymbolicValue(project, start, fallback ?? [], depth + 1);
    if (variable !== undefined)
      return orElse(
        start.lookUp(variable),
        otherwise.length > 0 ? otherwise : start.lookUp(variable).filter((each) => typeof each !== 'string' && each.isEmpty),
      );
    if (!setting || depth > 4) return [opaquePart];
    const [app, key] = setting;
    const entries = project.config.filter((each) => (app === '' || each.app === app) && each.keys.at(-1) === key && isInProduction(each));
    const entry = entries.at(-1);
    if (!entry) return key === 'dns_cluster_query' ? start.lookUp('DNS_CLUSTER_QUERY') : otherwise.length > 0 ? otherwise : [opaquePart];
    // A literal that is set under a condition, other than the one selecting the Mix environment, may not apply.
    const isConditional = !isUnconditional(entry);
    if (isConditional && textOf(entry.evaluated) !== undefined) return [opaquePart];
    const value = resolveSymbolicValue(project, start, symbolicValueOf(entry.evaluated), depth + 1);
    if (key === 'dns_cluster_query' && value.includes(opaquePart) && start.variable('DNS_CLUSTER_QUERY'))
      return start.lookUp('DNS_CLUSTER_QUERY');
    return otherwise.length > 0 ? orElse(value, otherwise) : value;
  });
}

function dialerOf(project: ProjectFacts, { start }: Launch, written: DiscoverySite, own: SymbolicNodeName | undefined): DiscoveryDialer {
  const isSet = ({ name, accepts }: Switch): boolean =>
    accepts ? accepts.some((value) => value === literalOf(start.lookUp(name))) : isEmpty(start.lookUp(name)) === false;
  const site = written.switches?.every(isSet) ? { ...written, isSwitched: false, isConditional: false } : written;
  const finder = finders.get(site.module) ?? (isOwnDnsCluster(site.module) ? ownDnsCluster : otherStrategy);
  const option = (name: string | undefined): SymbolicText | undefined => {
    const given = name !== undefined && Object.hasOwn(site.options, name) ? site.options[name] : undefined;
    if (own && given?.isOwnBasename) return own.base;
    return given && resolveSymbolicValue(project, start, given.value);
  };
  const query = option(finder.query);
  const condition = site.condition && conditionText(site.condition, start);
  const place = { path: site.path, range: site.range };
  return {
    site,
    finder,
    option,
    query,
    basename: option(finder.basename ?? 'basename'),
    host: targetHostOf(site, finder, option('mode')),
    hosts: site.hosts?.nodes ?? nodeNamesIn(start, site.hostsVariable),
    enabled: enabledOf(site, query, place, condition),
    condition,
  };
}

function nodeNamesIn(start: CommandEnvironment, variable: string | undefined): readonly string[] | undefined {
  const names = variable === undefined ? undefined : literalOf(withDefaults(start.lookUp(variable)))?.match(/[^\s,;]+/g);
  return names?.every((name) => /^[\w-]+@[\w.:-]+$/.test(name)) ? names : undefined;
}

/** Describes the condition, and what this deployment sets its environment variable to. */
function conditionText({ text, variable }: DiscoveryCondition, start: CommandEnvironment): string {
  if (!variable) return text;
  const { name, fallback, isCompared } = variable;
  const given = start.variable(name);
  const value = given && isCompared ? literalOf(given.value) : undefined;
  if (given) return `${text} (this deployment sets ${backtickedName(value ? `${name}=${value}` : name)})`;
  return `${text} (did not find a value for ${backtickedName(name)}${isCompared && fallback ? `, which defaults to ${backtickedName(fallback)}` : ''})`;
}

function enabledOf(
  site: DiscoverySite,
  query: SymbolicText | undefined,
  place: Place,
  condition: string | undefined,
): DiscoveryDialer['enabled'] {
  if (site.isSwitched) return { reason: condition ?? 'a variable of the environment switches it on', place };
  if (site.isConditional) return { reason: condition ?? 'a condition in the code selects it', place };
  const on = { value: true, origin: 'it is configured for production', place };
  if (site.topology || !site.options.query) return site.isOpen && !site.topology ? unknownSetting([], place) : on;
  const empty = isEmpty(query ?? []);
  if (empty === undefined) return unknownSetting(query ?? [], place);
  const variable = unknownPartsIn(query ?? [])[0]?.variable;
  return empty ? { value: false, origin: variable ? `did not find a value for \`${variable}\`` : 'it has no query', place } : on;
}

function targetHostOf(
  { isCustom, isOpen }: DiscoverySite,
  { mechanism, byAddress }: Finder,
  mode: SymbolicText | undefined,
): UnknownPart | undefined {
  const chosen = mechanism === 'kubernetes-api' && (mode || isOpen) ? literalOf(withDefaults(mode ?? [opaquePart])) : 'ip';
  if (isCustom || chosen === undefined) return undefined;
  if (mechanism === 'dns-srv' || chosen === 'hostname') return { label: '<pod>.<service>.<namespace>.svc.cluster.local', host: 'fqdn' };
  if (chosen === 'dns') return { label: '<pod IP with dashes>.<namespace>.pod.cluster.local', host: 'fqdn' };
  return byAddress ? { label: '<IP address>', host: 'address' } : undefined;
}
