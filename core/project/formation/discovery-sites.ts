/** Finds the places in the project's code that configure node discovery. */

import { registerDerive } from '../../analysis/sources/file-queries';
import { roleOf } from '../../analysis/sources/file-role';
import { dependenciesInFileOf } from '../../analysis/values/data-flow';
import { evaluate, optionsIn as writtenOptionsIn } from '../../analysis/values/evaluation/evaluate';
import { alternativesOf, entriesOf, envVariableReadBy, isNil, textOf, type Value } from '../../analysis/values/evaluation/value';
import { isOwnNodeCall } from '../../analysis/values/known-functions';
import { ancestorsOf, collect, type FileFacts, functionClauseOf, parentOf } from '../../elixir/facts';
import {
  calledName,
  containsLabel,
  type Expr,
  hasPart,
  isAlias,
  isAtom,
  isEmptyList,
  stringValue,
  conditionOf as subjectOf,
} from '../../elixir/ir';
import { dnsCluster, flame } from '../../libraries/discovery';
import { application } from '../../libraries/libcluster';
import type { Place, Range } from '../../text/positions';
import { isUnconditional } from '../config';
import { runsInProduction } from '../environment';
import type { ConfigEntry } from '../project';
import { startsIn } from '../sites';
import { hostsOf, isGatedByEnvVariable, isInLibclusterConfig, topologiesIn } from '../topologies';
import { conditionIncludingUses, type DiscoveryCondition, type Switch, switchesAround } from './conditions';

/** A value as a concatenation of literal text, environment variables and application settings. `{}` is an unknown piece. */
export type SymbolicValue = readonly (string | SymbolicReference)[];

export interface SymbolicReference {
  readonly variable?: string;
  readonly setting?: readonly [app: string, key: string];
  readonly fallback?: SymbolicValue;
}

export interface DiscoveryOption extends Place {
  readonly value: SymbolicValue;
  readonly isOwnBasename?: true;
  readonly isEmptyList?: true;
}

export interface DiscoverySite extends Place {
  readonly module: string;
  readonly options: Readonly<Record<string, DiscoveryOption>>;
  /** Whether `query` was a list of several, of which only the first is recorded. */
  readonly hasMoreQueries?: true;
  /** Whether the option list is only partly known. */
  readonly isOpen: boolean;
  /** Whether an environment variable decides if this discovery runs. */
  readonly isSwitched: boolean;
  /** The tests of the environment on which the site depends, if it depends on nothing else. */
  readonly switches?: readonly Switch[] | undefined;
  /** Whether the site is in a branch or function clause that production might not take. */
  readonly isConditional?: boolean;
  /** The condition of the branch that contains or uses the site. */
  readonly condition?: DiscoveryCondition;
  /** Whether project code replaces the library's name resolution or connect function. */
  readonly isCustom: boolean;
  readonly hosts?: { readonly nodes: readonly string[]; readonly range: Range };
  /** The environment variable from which `hosts` is computed. */
  readonly hostsVariable?: string;
  /** Whether node names in the code also go into `hosts`, for example as that variable's default. */
  readonly hasWrittenHosts?: boolean;
  readonly topology?: { readonly name: string; readonly isOfLibcluster: boolean; readonly disconnects: boolean; readonly config?: Range };
}

export const discoverySitePattern = /topolog|Cluster|[Ll]ibcluster|FlyBackend/;

export function symbolicValueOf(value: Value, depth = 0): SymbolicValue {
  if (depth > 8) return [{}];
  if (value.kind === 'text') return value.parts.flatMap((part) => (typeof part === 'string' ? [part] : symbolicValueOf(part, depth + 1)));
  if (isNil(value) || (value.kind === 'atom' && value.value === 'ignore')) return [];
  if (value.kind === 'list' && !value.open && value.items.length === 1 && value.items[0]) return symbolicValueOf(value.items[0], depth + 1);
  if (value.kind !== 'unknown' || !value.source) return [textOf(value) ?? {}];
  const { source, fallback } = value;
  const otherwise = fallback && { fallback: symbolicValueOf(fallback, depth + 1) };
  if (source.kind === 'variable') return [{ variable: source.name, ...otherwise }];
  return [source.kind === 'configuration' ? { setting: [source.app, source.key], ...otherwise } : 'prod'];
}

/** Whether `e` computes the part of this node's name before the `@`. */
function isOwnBasename(e: Expr | undefined): boolean {
  const argumentsOf = (call: Expr | undefined, ...names: string[]) =>
    call?.kind === 'call' && names.includes(calledName(call)) ? call.args : [];
  const [parts] = argumentsOf(e, 'Kernel.hd', 'List.first');
  const [name, separator] = argumentsOf(parts, 'String.split');
  const [node] = argumentsOf(name, 'Kernel.to_string', 'Atom.to_string');
  return stringValue(separator) === '@' && node !== undefined && isOwnNodeCall(node);
}

const traitsOf = (e: Expr): Pick<DiscoveryOption, 'isOwnBasename' | 'isEmptyList'> =>
  isOwnBasename(e) ? { isOwnBasename: true } : isEmptyList(e) ? { isEmptyList: true } : {};

function optionsIn(file: FileFacts, list: Expr | undefined): Pick<DiscoverySite, 'options' | 'isOpen'> {
  const value = list && evaluate(file, list);
  const entries = value && entriesOf(value);
  const options = (entries ?? []).map(({ name, value: given, expr }): [string, DiscoveryOption] => {
    return [
      name,
      { path: file.path, range: expr.range, value: symbolicValueOf(given), ...traitsOf(expr.kind === 'pair' ? expr.value : expr) },
    ];
  });
  return {
    options: Object.fromEntries(options.reverse()),
    isOpen: value !== undefined && (!entries || (value.kind === 'list' && value.open)),
  };
}

export const discoverySitesIn = (file: FileFacts): readonly DiscoverySite[] => [
  ...topologySites(file),
  ...dnsClusterSites(file),
  ...flameSites(file),
];
registerDerive(discoverySitesIn);

function isConditional(file: FileFacts, e: Expr): boolean {
  const isOnEnvironment = (condition: Expr): boolean => containsLabel(condition, /^(?:config_)?env$/);
  const isBranch = (each: Expr): boolean => {
    const subject = subjectOf(each);
    return subject ? !isOnEnvironment(subject) : each.kind === 'cond' || (each.kind === 'fn' && each.clauses.length > 1);
  };
  return [...ancestorsOf(file, e)].some(isBranch) || (functionClauseOf(file, e)?.def.clauses.length ?? 0) > 1;
}

function conditionFieldOf(file: FileFacts, e: Expr): Pick<DiscoverySite, 'condition'> {
  const condition = conditionIncludingUses(file, e);
  return condition ? { condition } : {};
}

/** Whether the module is the project's own version of `DNSCluster`, such as `MyApp.DNSCluster`. */
export const isOwnDnsCluster = (module: string): boolean => module.endsWith(`.${dnsCluster}`);

/** Returns the site with the options that later config files merge into its topology. */
export function withMergedOptions(site: DiscoverySite, config: readonly ConfigEntry[]): DiscoverySite {
  const name = site.topology?.isOfLibcluster ? site.topology.name : undefined;
  const own = config.filter(({ app, keys, environment = 'prod' }) => app === application && keys[1] === name && environment === 'prod');
  const later = own.slice(own.map(({ path }) => path).lastIndexOf(site.path) + 1);
  if (name === undefined || later.length === own.length || later.some(({ keys }) => keys[2] === 'strategy')) return site;
  const merged = later.flatMap((entry): [string, DiscoveryOption][] => {
    const [{ path, range, evaluated }, [, , part, key, deeper]] = [entry, entry.keys];
    return part === 'config' && key && !deeper
      ? [[key, { path, range, value: isUnconditional(entry) ? symbolicValueOf(evaluated) : [{}], ...traitsOf(entry.value) }]]
      : [];
  });
  return { ...site, options: { ...site.options, ...Object.fromEntries(merged) } };
}

function hostsVariableOf(file: FileFacts, hosts: Expr | undefined): Pick<DiscoverySite, 'hostsVariable' | 'hasWrittenHosts'> {
  const inputs = hosts ? dependenciesInFileOf(file, hosts) : [];
  const [read, other] = inputs.filter((e) => e.kind === 'call' && e.module === 'System');
  const hostsVariable = read && !other ? envVariableReadBy(evaluate(file, read)) : undefined;
  if (hostsVariable === undefined) return {};
  return { hostsVariable, hasWrittenHosts: inputs.some(({ range }) => /\w@\w/.test(file.text.slice(range.start, range.end))) };
}

const isStandardConnect = (e: Expr): boolean =>
  isAtom(e, 'connect_node') || (e.kind === 'tuple' && isAlias(e.items[0], 'Node') && isAtom(e.items[1], 'connect'));

function topologySites(file: FileFacts): readonly DiscoverySite[] {
  return topologiesIn(file).flatMap((topology) => {
    const { strategy, strategyName, environment = 'prod', config, connect, disconnect } = topology;
    if (!strategy || strategyName === undefined || environment !== 'prod') return [];
    const hosts = hostsOf(file, topology);
    const given = optionsIn(file, config?.value);
    return {
      path: file.path,
      range: strategy.value.range,
      module: strategyName,
      ...given,
      isSwitched: isGatedByEnvVariable(file, topology),
      switches: switchesAround(file, topology.options),
      ...conditionFieldOf(file, topology.options),
      ...(isConditional(file, topology.options) && { isConditional: true }),
      isCustom: given.options.resolver !== undefined || (connect !== undefined && !hasPart(connect, isStandardConnect)),
      ...(hosts ? { hosts } : hostsVariableOf(file, config && writtenOptionsIn(file, config.value).get('hosts'))),
      topology: {
        name: topology.name,
        isOfLibcluster: isInLibclusterConfig(file, topology),
        disconnects: !disconnect,
        ...(config && { config: config.value.range }),
      },
    };
  });
}

function dnsClusterSites(file: FileFacts): readonly DiscoverySite[] {
  if (roleOf(file.path) !== 'production' || !file.text.includes(dnsCluster)) return [];
  return startsIn(file).flatMap((start) => {
    if ((start.module !== dnsCluster && !isOwnDnsCluster(start.module)) || !runsInProduction(file, start.whole)) return [];
    const { options, isOpen } = optionsIn(file, start.options);
    const { query } = options;
    const given = entriesOf(evaluate(file, start.options))?.find(({ name }) => name === 'query')?.value;
    const first = given?.kind === 'list' && given.items.length > 1 ? given.items[0] : given;
    // A query may be `{basename, query}`, to find the nodes of another application.
    const [basename, name] = first?.kind === 'tuple' ? first.items : [undefined, first];
    const written = name ? symbolicValueOf(name) : [{}];
    const isUnknown = (part: string | SymbolicReference): boolean => typeof part !== 'string' && !part.variable && !part.setting;
    // Phoenix generates the `:dns_cluster_query` setting. Projects often read it through their own helpers, so match it by name.
    const isPhoenix = written.some(isUnknown) && containsLabel(start.options, /dns_cluster_query/i);
    const value: SymbolicValue = isPhoenix ? [{ setting: ['', 'dns_cluster_query'] }] : written;
    return {
      path: file.path,
      range: start.at,
      module: start.module,
      ...conditionFieldOf(file, start.whole),
      switches: switchesAround(file, start.whole),
      options: query ? { query: { ...query, value }, ...(basename && { basename: { ...query, value: symbolicValueOf(basename) } }) } : {},
      ...(first !== given && { hasMoreQueries: true }),
      isOpen,
      isSwitched:
        !isPhoenix && isGatedByEnvVariable(file, start) && !written.some((part) => typeof part !== 'string' && !part.fallback?.length),
      isCustom: options.resolver !== undefined || start.module !== dnsCluster,
    };
  });
}

/** Finds uses of FLAME's Fly backend: `config :flame, :backend, …` or a pool's `backend:` option. */
function flameSites(file: FileFacts): readonly DiscoverySite[] {
  if (!file.text.includes('FlyBackend') || !/^(?:production|setting)$/.test(roleOf(file.path))) return [];
  return collect(file.exprs, (e) => {
    if (e.kind !== 'alias' || e.name !== flame.flyBackend) return [];
    const parent = parentOf(file, e);
    const holder = parent?.kind === 'tuple' ? parentOf(file, parent) : parent;
    const key = holder?.kind === 'pair' ? holder.key : holder?.kind === 'call' && holder.args[2] === e ? holder.args[1] : undefined;
    if (!key || !alternativesOf(evaluate(file, key)).every((each) => textOf(each) === 'backend') || !runsInProduction(file, e)) return [];
    return {
      path: file.path,
      range: e.range,
      module: e.name,
      options: {},
      isOpen: false,
      isSwitched: isGatedByEnvVariable(file, { options: e }),
      ...conditionFieldOf(file, e),
      isCustom: false,
    };
  });
}
