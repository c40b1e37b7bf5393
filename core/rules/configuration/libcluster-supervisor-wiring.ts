import { roleOf } from '../../analysis/sources/file-role';
import { branchesAround, onlyCallOf, sameValue } from '../../analysis/values/data-flow';
import { evaluate } from '../../analysis/values/evaluation/evaluate';
import { keyOf, type Value } from '../../analysis/values/evaluation/value';
import { exprsAt, type FileFacts, functionClauseOf, moduleOf, parentOf, textOf } from '../../elixir/facts';
import { type Expr, keywordValue } from '../../elixir/ir';
import { packageOf } from '../../libraries/functions';
import { connectionFunctions, functionKeys, packageOfStrategy } from '../../libraries/libcluster';
import { findingsForVersion, unknownNameBasisOf } from '../../lint/coverage';
import { noEdit, offering } from '../../lint/edits/attempt';
import { replace } from '../../lint/edits/basic';
import { suggestFix } from '../../lint/edits/code';
import { removeItem } from '../../lint/edits/lists';
import type { Finding, Fix, Rule } from '../../lint/rule';
import { childrenIn } from '../../project/children';
import { isInProduction } from '../../project/environment';
import { lacksPackage } from '../../project/missing-packages';
import type { ConfigEntry, ProjectFacts } from '../../project/project';
import { isInLibclusterConfig, isTopologyFileUnused, startsNoTopology, type TopologyExpr, topologiesIn } from '../../project/topologies';
import { isOneOf } from '../../text/one-of';
import { checkSupervisorArguments } from './edits/libcluster-supervisor-argument';
import { suggestClusterSupervisor, suggestPackage, suggestUniqueChildId, suggestUniqueTopologyName } from './edits/topology';

export default {
  id: 'libcluster-supervisor-wiring',
  summary: 'The libcluster supervisor cannot start, is never started, or is configured with a function that does not exist.',
  category: 'correctness',
  severity: 'error',
  fixable: 'unsafe',
  hasSuggestions: true,
  whyNoEdit: "The edit needs a list of children in the application's `start/2`, and dependencies that are written out in `mix.exs`.",
  triggers: { words: ['topologies', 'Strategy', 'Cluster'] },

  *check(file, context) {
    yield* checkSupervisorArguments(file, context.project);
    for (const topology of topologiesIn(file)) yield* checkUndefinedCallbacks(file, topology, context.project);
    if (context.project) yield* checkMissingPackages(file, context.project);
    yield* checkDuplicateNames(file);
    yield* checkDuplicateChildIds(file);
    const place = context.project && unstartedTopologiesSetting(context.project);
    if (context.project && place?.path === file.path) {
      const { project } = context;
      // No code refers to `Cluster.Supervisor`. A child that is commented out was probably turned off on purpose.
      const [turnedOff] = project.code.gather(['Cluster.Supervisor'], commentedSupervisorsIn);
      yield {
        range: place.keyRange,
        message:
          '`Cluster.Supervisor` is never started: these topologies are unused and the nodes never connect. Add it to a supervision tree.',
        severity: turnedOff ? 'info' : 'warning',
        ...offering(() =>
          turnedOff
            ? noEdit('The supervisor is commented out here, so it may be turned off on purpose.', turnedOff)
            : suggestClusterSupervisor(project),
        ),
      };
    }
  },
} satisfies Rule;

const commentedSupervisorsIn = ({ comments, path }: FileFacts) =>
  comments.flatMap(({ text, range }) => (text.includes('Cluster.Supervisor') ? { path, range } : []));

// --- duplicates

/** Reports duplicate topology names in one list. libcluster uses the name as the child id. */
function* checkDuplicateNames(file: FileFacts): Iterable<Finding> {
  const names = new Map<string, TopologyExpr>();
  for (const topology of topologiesIn(file)) {
    const entry = parentOf(file, topology.options);
    const list = entry?.kind === 'pair' && topology.nameRange ? parentOf(file, entry) : undefined;
    if (!entry || list?.kind !== 'list' || !topology.nameRange) continue;
    const { nameRange } = topology;
    const first = names.get(`${list.id} ${topology.name}`);
    if (!first) names.set(`${list.id} ${topology.name}`, topology);
    else
      yield {
        range: nameRange,
        message: `Duplicate topology name \`${topology.name}\`: \`Cluster.Supervisor\` fails to start, and so does the node. Rename or remove one of them.`,
        related: [{ message: 'The other topology with this name.', range: first.nameRange ?? first.range }],
        suggestions: () =>
          sameValue(file, first.options, topology.options)
            ? suggestFix('Remove this copy of the topology', removeItem(file, entry.range))
            : suggestUniqueTopologyName(file, topology, nameRange),
      };
  }
}

/** Reports two `Cluster.Supervisor` children with the same child id. */
function* checkDuplicateChildIds(file: FileFacts): Iterable<Finding> {
  const ids = new Map<string, Expr>();
  for (const { module, range } of childrenIn(file)) {
    const child = module === 'Cluster.Supervisor' ? exprsAt(file, range).find((e) => e.kind === 'tuple' || e.kind === 'map') : undefined;
    if (!child) continue;
    const by = parentOf(file, child);
    const given = keywordValue(by?.kind === 'call' && by.name === 'child_spec' ? by.args[1] : child, 'id');
    const id = given ? textOf(file, given.range) : 'Cluster.Supervisor';
    const first = ids.get(id);
    if (!first) ids.set(id, child);
    else if (!mayBeMutuallyExclusive(file, first, child))
      yield {
        range: (given ?? child).range,
        message: `Duplicate child id \`${id}\`: the supervisor fails to start when both children are present. Give each its own \`id:\`.`,
        related: [{ message: 'The other child with this id.', range: first.range }],
        suggestions: () => suggestUniqueChildId(file, child, given, ids.size + 1),
      };
  }
}

/**
 * Whether the two children may never be started together: they are in different branches or clauses, or nothing shows that both of their
 * functions are called.
 */
function mayBeMutuallyExclusive(file: FileFacts, a: Expr, b: Expr): boolean {
  const [one, other] = [functionClauseOf(file, a), functionClauseOf(file, b)];
  if (one !== other && one?.def === other?.def) return true;
  const [first, second] = [useSiteOf(file, a), useSiteOf(file, b)];
  if (functionClauseOf(file, first) !== functionClauseOf(file, second) || moduleOf(file, first) !== moduleOf(file, second)) return true;
  const around = new Map([...branchesAround(file, first)].map(({ branch, within }) => [branch.id, within]));
  return [...branchesAround(file, second)].some(({ branch, within }) => around.has(branch.id) && around.get(branch.id) !== within);
}

/** Returns the only call of the private function that contains `child`, or else `child` itself. */
function useSiteOf(file: FileFacts, child: Expr): Expr {
  const def = functionClauseOf(file, child)?.def;
  return (def && onlyCallOf(file, def)) ?? child;
}

// --- the `connect`, `disconnect` and `list_nodes` callbacks

function* checkUndefinedCallbacks(file: FileFacts, topology: TopologyExpr, project: ProjectFacts | undefined): Iterable<Finding> {
  for (const { key, appended, usual } of functionKeys) {
    const given = topology[key]?.value;
    const value = given && evaluate(file, given);
    if (!given || value?.kind !== 'tuple' || value.items.length !== 3) continue;
    const [module, name, args] = value.items as [Value, Value, Value];
    if (name.kind !== 'atom' || args.kind !== 'list' || args.open) continue;
    const owner = module.kind === 'atom' ? `:${module.value}` : (keyOf(module) ?? '');
    const arities = connectionFunctions[owner]?.[name.value];
    const arity = args.items.length + appended;
    // For `:erlang`, `connectionFunctions` lists only the node-related functions.
    const isKnown = owner in connectionFunctions && (owner !== ':erlang' || /node|connect/.test(name.value));
    if (!isKnown || arities?.includes(arity)) continue;
    const fix: Fix = { title: `Use ${usual}`, edits: [replace(value.expr.range, usual)] };
    // `Epmd` and `LocalEpmd` never disconnect nodes.
    const isNeverCalled = key === 'disconnect' && /^Cluster\.Strategy\.(?:Local)?Epmd$/.test(topology.strategyName ?? '');
    const moment = isNeverCalled ? 'with any strategy that disconnects nodes' : crashTimeByCallback[key];
    const finding: Finding = {
      basis: unknownNameBasisOf(
        name.value,
        Object.keys(connectionFunctions[owner] ?? {}),
        /^(?:dis)?connect(?:_node)?$|^nodes$/.test(name.value),
      ),
      range: given.range,
      ...(isNeverCalled && { severity: 'info' as const }),
      message: `Undefined function \`${owner}.${name.value}/${arity}\`: libcluster crashes ${moment}. Use \`${usual}\`.`,
      ...(!owner.includes('partisan') && { fix }),
      whyNoEdit: () => noEdit('Partisan connects nodes in its own way, so only you know which function is meant.'),
    };
    yield* owner.includes('partisan') ? findingsForVersion(project, 'partisan', [finding]) : [finding];
  }
}

const crashTimeByCallback = {
  connect: 'when it finds a node',
  disconnect: 'when it disconnects a node',
  listNodes: 'when it lists nodes',
} as const;

// --- the whole project

function* checkMissingPackages(file: FileFacts, project: ProjectFacts): Iterable<Finding> {
  for (const topology of topologiesIn(file)) {
    const { strategy, strategyName = '', nameRange } = topology;
    const name = packageOfStrategy(strategyName);
    if (!strategy || name === undefined || project.umbrella || !lacksPackage(project, name)) continue;
    if (project.package || project.code.defines(strategyName)) continue;
    if (!isOneOf(roleOf(file.path), 'production', 'setting') || isTopologyFileUnused(file.path, false, project)) continue;
    const others = [...project.dependencies.keys()].filter((other) => other !== 'libcluster');
    // A package of strategies depends on libcluster, and may be a fork of the missing one.
    if (
      others.some((other) => packageOf(other)?.discovery === 'by topologies' && (name === 'libcluster' || !packageOf(other)?.requirement))
    )
      continue;
    const isLeftOver = !project.code.names('Cluster.Supervisor') && others.some((other) => packageOf(other)?.discovery === 'by itself');
    yield {
      range: nameRange ?? strategy.value.range,
      about: name,
      severity: isLeftOver ? 'info' : 'warning',
      message: `Missing dependency \`${name}\`: this topology cannot run, so it connects no nodes. Add the package to mix.exs, or remove the topology.`,
      ...offering(() =>
        isLeftOver
          ? noEdit('Another package connects the nodes, so this topology may be left over and meant to go.')
          : suggestPackage(project, name, isInLibclusterConfig(file, topology)),
      ),
    };
  }
}

/** Returns the production `topologies` setting if the project never starts `Cluster.Supervisor`. */
function unstartedTopologiesSetting(project: ProjectFacts): ConfigEntry | undefined {
  const dependency = project.dependencies.get('libcluster');
  if (!dependency?.place || (dependency.only && !dependency.only.includes('prod'))) return undefined;
  if (!startsNoTopology(project)) return undefined;
  const settings = project.config.filter(({ app, keys }) => app === 'libcluster' && keys.length === 1 && keys[0] === 'topologies');
  return settings.filter(isInProduction).find(({ value }) => value.kind === 'list' && value.items.length > 0);
}
