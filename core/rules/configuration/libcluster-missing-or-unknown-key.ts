import { evaluate } from '../../analysis/values/evaluation/evaluate';
import { type Entry, entriesOf, isNil, keyOf, lookUp, type Value } from '../../analysis/values/evaluation/value';
import { type FileFacts, textOf } from '../../elixir/facts';
import { keywordPair } from '../../elixir/ir';
import { retiredTopologyKey, type Strategy, strategyNamed, topologyKeys } from '../../libraries/libcluster';
import { exactVersionOf, findingsForVersion, unknownNameBasisOf } from '../../lint/coverage';
import { noEdit, offering } from '../../lint/edits/attempt';
import { replace } from '../../lint/edits/basic';
import { suggestFix } from '../../lint/edits/code';
import type { Context, Finding, Rule } from '../../lint/rule';
import { isDependencyOlderThan, isUnreleased } from '../../project/project';
import { areTopologiesNeverStarted, isTopologyUnused, type TopologyExpr, topologiesIn } from '../../project/topologies';
import { nearest } from '../../text/nearest';
import { isDevOrTestTopology } from './analysis/topology-stage';
import {
  renameKey,
  suggestAddKeys,
  suggestAtomValue,
  suggestMoveIntoConfig,
  suggestMoveOutOfConfig,
  suggestRemoveKey,
  suggestStringValue,
} from './edits/topology';

export default {
  id: 'libcluster-missing-or-unknown-key',
  summary: 'A libcluster strategy is missing a key that it needs, or is given one that it ignores.',
  category: 'correctness',
  severity: 'error',
  fixable: 'unsafe',
  hasSuggestions: true,
  whyNoEdit: 'The edit changes only options that are written out as a keyword list.',
  triggers: { words: ['Strategy'] },

  *check(file, context) {
    for (const topology of topologiesIn(file)) {
      const strategy = strategyNamed(topology.strategyName ?? '', (name) => exactVersionOf(context.project, name));
      if (!strategy || !topology.strategy || isUnreleased(context.project, strategy.package ?? 'libcluster')) continue;
      for (const finding of findingsForVersion(
        context.project,
        strategy.package ?? 'libcluster',
        findingsOf(file, topology, strategy, context),
      ))
        yield finding.suggestions && areTopologiesNeverStarted(file, context.project)
          ? {
              ...finding,
              ...offering(() => noEdit('Nothing starts this topology, so start `Cluster.Supervisor` or remove the topology first.')),
            }
          : finding;
    }
  },
} satisfies Rule;

function* findingsOf(file: FileFacts, topology: TopologyExpr, strategy: Strategy, context: Context): Iterable<Finding> {
  const config = topology.config && evaluate(file, topology.config.value);
  const entries = config && entriesOf(config);
  const pairless = config && checkKeywordList(file, topology, config);
  if (pairless) yield pairless;
  const misplaced = checkTopLevelKeys(file, topology, strategy, context);
  yield* misplaced.map(({ finding }) => finding);
  if (config && !entries) return;
  const unread = (entries ?? []).flatMap((entry) => checkIgnoredKey(file, topology, strategy, entries ?? [], entry) ?? []);
  yield* unread.map(({ finding }) => finding);
  yield* (entries ?? []).flatMap((entry) => checkOptionValue(file, topology, strategy, entry, context) ?? []);
  const isWhole = config ? config.kind === 'list' && !config.open : !topology.open;
  if (!isWhole) return;
  const meant = new Set([...misplaced, ...unread].map((key) => key.meant));
  yield* checkMissingKeys(file, topology, strategy, context, (key) => lookUp(config, key) !== undefined || meant.has(key));
  yield* checkMissingServiceName(file, topology, config, context);
}

/** Reports `[:hosts, [...]]` written instead of `[hosts: [...]]`. The list has no keys, and no strategy warns about that. */
function checkKeywordList(file: FileFacts, topology: TopologyExpr, config: Value): Finding | undefined {
  const items = config.kind === 'list' && !config.open ? config.items : [];
  const [key, value, ...others] = items;
  if (key?.kind !== 'atom' || !items.every((item) => item.kind !== 'tuple')) return undefined;
  const range = value && { start: key.expr.range.start, end: value.expr.range.start };
  const isPlain = range && others.length === 0 && /^:\w+,\s*$/.test(textOf(file, range));
  const name = `\`${shortStrategyName(topology)}\``;
  return {
    range: config.expr.range,
    message: `Not a keyword list: ${name} finds no options in it, so the nodes never connect. Write \`[${key.value}: …]\`.`,
    ...(isPlain && { fix: { title: 'Make it a key', edits: [replace(range, `${key.value}: `)] } }),
  };
}

interface KeyFinding {
  readonly finding: Finding;
  /** The intended key, which must not also be reported as missing. */
  readonly meant?: string | undefined;
}

/** Reports top-level topology keys that are unknown or belong under `config:`. */
function checkTopLevelKeys(file: FileFacts, topology: TopologyExpr, strategy: Strategy, { project }: Context): readonly KeyFinding[] {
  return topology.pairs.flatMap((pair): KeyFinding[] => {
    const { key } = pair;
    if (key.kind !== 'atom' || topologyKeys.includes(key.value)) return [];
    const { value: name } = key;
    if (name === retiredTopologyKey.name && isDependencyOlderThan(project, 'libcluster', retiredTopologyKey.removedIn)) return [];
    const own = strategyReadsKey(strategy, name) ? name : strategy.renamed[name];
    const meant = own === undefined ? nearest(name, topologyKeys) : undefined;
    const advice =
      own !== undefined
        ? ` \`${shortStrategyName(topology)}\` reads \`${own}\` under \`config:\`. Move it there.`
        : adviceFor(meant, 'Remove it.');
    const suggestions = () =>
      own !== undefined
        ? suggestMoveIntoConfig(file, topology, pair, own)
        : meant === undefined || keywordPair(topology.options, meant)
          ? suggestRemoveKey(file, pair)
          : suggestFix(`Rename it to ${meant}`, replace(key.range, textOf(file, key.range).replace(name, meant)));
    const finding = {
      range: key.range,
      message: `Unknown or misplaced topology key: libcluster ignores \`${name}\` here.${advice}`,
      suggestions,
      basis: unknownNameBasisOf(name, topologyKeys, own !== undefined),
      severity: severityOf(strategy, own),
    };
    return [{ finding, meant: own }];
  });
}

/** Reports a key under `config:` that the strategy ignores. */
function checkIgnoredKey(
  file: FileFacts,
  topology: TopologyExpr,
  strategy: Strategy,
  all: readonly Entry[],
  entry: Entry,
): KeyFinding | undefined {
  const { name, key } = entry;
  if (strategyReadsKey(strategy, name)) return undefined;
  const { discarded } = strategy;
  if (name === discarded?.key && !all.some((other) => discarded.instead.includes(other.name))) {
    const message = `Unsupported key: \`${shortStrategyName(topology)}\` ignores \`${name}\`, so it finds no nodes. ${discarded.advice}`;
    return {
      finding: {
        range: key.expr.range,
        severity: 'warning',
        message,
        whyNoEdit: () => noEdit("The strategy needs another option in its place, and only you know that option's value."),
      },
    };
  }
  const renamed = strategy.renamed[name];
  const meant = renamed ?? nearest(name, [...strategy.required, ...strategy.optional]);
  const isThere = all.some((other) => other.name === meant);
  const fix = meant === undefined || isThere ? undefined : renameKey(file, entry, meant);
  const finding: Finding = {
    range: key.expr.range,
    message: `Unknown \`config:\` key: \`${shortStrategyName(topology)}\` ignores \`${name}\`.${isThere ? ' Remove it.' : renamed !== undefined ? ` Rename it to \`${renamed}\`.` : adviceFor(meant, topologyKeys.includes(name) ? 'Move it out of `config:`, next to `strategy:`.' : 'Remove it.')}`,
    severity: severityOf(strategy, isThere ? undefined : meant),
    basis: unknownNameBasisOf(name, [...strategy.required, ...strategy.optional], renamed !== undefined || topologyKeys.includes(name)),
    ...(fix && { fix }),
    ...((meant === undefined || isThere) && {
      suggestions: () =>
        topologyKeys.includes(name) ? suggestMoveOutOfConfig(file, topology, entry.expr, name) : suggestRemoveKey(file, entry.expr),
    }),
  };
  return { finding, meant };
}

const strategyReadsKey = (strategy: Strategy, name: string): boolean =>
  strategy.required.includes(name) || strategy.optional.includes(name);

const adviceFor = (meant: string | undefined, otherwise: string): string =>
  ` ${meant === undefined ? otherwise : `Did you mean \`${meant}\`?`}`;

/** An ignored key is harmless, and a misspelled optional key has a default. Only a misspelled required key breaks clustering. */
function severityOf(strategy: Strategy, meant: string | undefined): 'error' | 'warning' | 'info' {
  if (meant === undefined || !strategy.required.includes(meant)) return 'info';
  return strategy.without === 'crash' ? 'error' : 'warning';
}

/** Reports an option value that the strategy cannot handle. */
function checkOptionValue(
  file: FileFacts,
  topology: TopologyExpr,
  strategy: Strategy,
  entry: Entry,
  { project }: Context,
): Finding | undefined {
  const { name, value } = entry;
  const allowed = strategy.values?.[name];
  if (allowed) {
    const given = keyOf(value) ?? (value.kind === 'text' || value.kind === 'number' ? '' : undefined);
    if (given === undefined || allowed.includes(given)) return undefined;
    const choice = allowed.map((atom) => `\`:${atom}\``).join(', ');
    // Infer the intended atom from a near miss such as `"dns"` or `:hostnames`.
    const meant =
      nearest(value.kind === 'text' ? value.parts.join('') : given, allowed) ??
      allowed.find((atom) => value.kind === 'text' && value.parts[0] === atom);
    const suggestions = () => (meant ? [meant] : allowed).flatMap((atom) => suggestAtomValue(file, topology, entry, atom, project));
    return {
      basis: unknownNameBasisOf(given, allowed, value.kind !== 'atom'),
      range: value.expr.range,
      message: `Invalid \`${name}\`: libcluster's \`${shortStrategyName(topology)}\` crashes on this value. Use one of ${choice}.`,
      suggestions,
    };
  }
  const needsText = (name === 'secret' && !isNil(value)) || name === 'query' || name === 'node_basename';
  if (!needsText || (value.kind !== 'atom' && value.kind !== 'module' && value.kind !== 'number')) return undefined;
  const outcome = name === 'secret' ? 'crashes on a `secret`' : `finds no nodes with a \`${name}\``;
  const suggestions = () => suggestStringValue(file, entry, project);
  return {
    range: value.expr.range,
    message: `Wrong option type: libcluster's \`${shortStrategyName(topology)}\` ${outcome} that is not a string. Pass a string.`,
    suggestions,
  };
}

/** Reports required keys that are missing here and not added by another config file. */
function checkMissingKeys(
  file: FileFacts,
  topology: TopologyExpr,
  strategy: Strategy,
  context: Context,
  has: (key: string) => boolean,
): readonly Finding[] {
  const missing = strategy.required.filter((key) => !has(key));
  const { strategy: pair } = topology;
  if (!pair || missing.length === 0 || missing.some((key) => mayBeSetElsewhere(file, topology, context, key))) return [];
  const name = shortStrategyName(topology);
  const keys = missing.map((key) => `\`${key}\``).join(' and ');
  const isIdle = strategy.without === 'nothing' || (name === 'DNSPoll' && missing.length === strategy.required.length);
  if (isIdle && (hasTopologiesElsewhere(file, context) || isDevOrTestTopology(file, topology))) return [];
  const outcome = isIdle
    ? `Missing libcluster option: without ${keys}, \`${name}\` never connects any nodes.`
    : `Missing libcluster option: \`${name}\` crashes at boot without ${keys}.`;
  const severity = isTopologyUnused(file, topology, context.project) ? 'info' : 'warning';
  const suggestions = () => suggestAddKeys(file, topology, missing, context.project);
  return [{ range: pair.value.range, message: `${outcome} Add ${keys} under \`config:\`.`, ...(isIdle && { severity }), suggestions }];
}

/** Reports `mode: :hostname` without `kubernetes_service_name`, which that mode uses to build node names. */
function checkMissingServiceName(
  file: FileFacts,
  topology: TopologyExpr,
  config: Value | undefined,
  { project }: Context,
): readonly Finding[] {
  const mode = lookUp(config, 'mode');
  if (shortStrategyName(topology) !== 'Kubernetes' || mode?.kind !== 'atom' || mode.value !== 'hostname') return [];
  if (lookUp(config, 'kubernetes_service_name')) return [];
  const message =
    'Missing libcluster option: without `kubernetes_service_name`, node names have an empty part and no node is found. Add it under `config:`.';
  return [{ range: mode.expr.range, message, suggestions: () => suggestAddKeys(file, topology, ['kubernetes_service_name'], project) }];
}

/**
 * Whether another config entry may supply the key: it sets the key, sets this topology's strategy, or sets an enclosing value that is not a
 * list literal.
 */
function mayBeSetElsewhere(file: FileFacts, topology: TopologyExpr, context: Context, key: string): boolean {
  const inside = ['topologies', topology.name, 'config', key];
  return (context.project?.config ?? []).some((entry) => {
    if (entry.app !== 'libcluster' || !entry.keys.every((k, i) => k === inside[i] || (i === 2 && k === 'strategy'))) return false;
    if (topology.environment === 'prod' && (entry.environment ?? 'prod') !== 'prod') return false;
    if (entry.keys.length === inside.length) return true;
    if (entry.keys[2] === 'strategy') return entry.path !== file.path || entry.range.start !== topology.strategy?.range.start;
    return (entry.keys.length > 1 || entry.path !== file.path) && entry.value.kind !== 'list';
  });
}

/** Whether another config file also defines topologies, in which case this file's may be unused. */
function hasTopologiesElsewhere(file: FileFacts, context: Context): boolean {
  return (context.project?.config ?? []).some(
    ({ app, keys, path, value }) =>
      app === 'libcluster' && keys[0] === 'topologies' && path !== file.path && (value.kind !== 'list' || value.items.length > 0),
  );
}

/** `Kubernetes.DNS` for `Cluster.Strategy.Kubernetes.DNS`. */
const shortStrategyName = (topology: TopologyExpr): string => (topology.strategyName ?? '').replace('Cluster.Strategy.', '');
