/** Which distributed parts a project has, and where. What is only run by hand or in tests is none. */

import { isLocalLock } from '../analysis/protection';
import { isBeside } from '../analysis/role';
import { definitionOf } from '../analysis/values';
import { callsTo, type FileFacts, moduleOf, textOf } from '../elixir/facts';
import { type Call, type Expr, keywordValue } from '../elixir/ir';
import { doesAny, isLocalCache, modulesThat, splitName, usedCaches } from '../libraries/functions';
import type { ProjectFacts } from '../project/project';
import { isOnOneNode } from '../project/single';
import { type ClusterName, clusterNameOf, nameOfStart, registrationsIn } from '../project/usage/cluster-names';
import { startedTypes } from '../project/usage/crdt';
import { type HordePart, hordesIn, usesQuorum } from '../project/usage/horde';
import { areSeveralNodes, isOn, tablesIn } from '../project/usage/mnesia';
import { machinesIn, raStarts } from '../project/usage/ra';
import { remotenessOf } from '../project/usage/remote-targets';
import type { Place } from '../text/positions';
import { contains, type Range } from '../text/positions';
import { partKinds } from './kinds';
import { code } from './prose';

/** One distributed part: a name, a table, a machine, a scheduler. */
export interface Item {
  readonly kind: string;
  /** Short, as a developer would call it, with code between back ticks; several places of one name are one item. */
  readonly name: string;
  readonly places: readonly Place[];
  /** What else the code says of it, as a sentence. */
  readonly note?: string;
}

interface Found {
  readonly kind: string;
  readonly name: string;
  readonly range: Range;
  readonly note?: string | undefined;
}

/** The parts of a project by kind and name, in the order of its files. */
export function itemsOf(project: ProjectFacts): readonly Item[] {
  const items = new Map<string, { kind: string; name: string; places: Place[]; note?: string }>();
  const spreads = spreadsMnesia(project);
  for (const file of project.code.factsWith([''])) {
    if (isBeside(file.path) || /(?:^|\/)(?:mix\.exs|config\/)/.test(file.path)) continue;
    const found = finders.flatMap((find) => [...find(file, project)]);
    for (const { kind: told, name, range, note } of found.sort((a, b) => a.range.start - b.range.start)) {
      const kind = told === 'mnesia-local' && spreads ? 'mnesia' : told;
      const key = `${kind} ${name}`;
      const known = items.get(key);
      const place = { path: file.path, range };
      if (!known) items.set(key, { kind, name, places: [place], ...(note !== undefined && { note }) });
      else if (!known.places.some((other) => other.path === place.path && other.range.start === range.start)) known.places.push(place);
    }
  }
  return [...items.values()];
}

type Finder = (file: FileFacts, project: ProjectFacts) => Iterable<Found>;

const finders: readonly Finder[] = [
  declared,
  clusterNames,
  synScopes,
  globalLocks,
  hordes,
  processGroups,
  pubsubs,
  stateMachines,
  mnesiaTables,
  mnesiaCopies,
  deltaCrdts,
  jobs,
  schedulers,
  caches,
  etsTables,
  remoteCalls,
];

/** Code as a name: short, and the same only where it means the same. */
function shown(file: FileFacts, e: Expr): string {
  const value = e.kind === 'attribute' ? definitionOf(file, e) : e;
  if (value.kind === 'alias') return code(value.name);
  const text = textOf(file, value.range).replace(/\s+/g, ' ');
  const short = code(text.length > 60 ? `${text.slice(0, 57)}…` : text);
  return /@|__MODULE__|^[a-z_]\w*[?!]?$/.test(text) ? `${short} in ${moduleName(file, e)}` : short;
}

function moduleName(file: FileFacts, e: Expr): string {
  return code(moduleOf(file, e)?.name || file.path);
}

function moduleAt(file: FileFacts, range: Range): string {
  return code(file.modules.filter((module) => contains(module.range, range)).at(-1)?.name || file.path);
}

/** The parts that the files of the libraries say how to find. */
function* declared(file: FileFacts, project: ProjectFacts): Iterable<Found> {
  for (const { id: kind, children = [], calls = [], uses = [], adapter } of partKinds) {
    for (const { module, range, options } of childrenOf(file, project, children))
      yield { kind, name: options ? shown(file, optionOf(file, options, 'name') ?? options) : code(module), range };
    for (const call of callsTo(file, calls)) yield { kind, name: moduleName(file, call), range: call.callee };
    yield* users(file, kind, (used, given) => uses.includes(used) && (adapter === undefined || given === adapter));
  }
}

/** The modules that use such a one, or have its behaviour. */
function* users(file: FileFacts, kind: string, is: (used: string, adapter?: string) => boolean): Iterable<Found> {
  for (const { name, nameRange, uses, behaviours } of file.modules) {
    const isUser = uses.some(({ module, options }) => {
      const adapter = keywordValue(options, 'adapter');
      return is(module, adapter?.kind === 'alias' ? adapter.name : undefined);
    });
    if (isUser || behaviours.some((behaviour) => is(behaviour))) yield { kind, name: code(name), range: nameRange };
  }
}

const kindOfNames = (registry: string): string | undefined => partKinds.find(({ registries }) => registries?.includes(registry))?.id;

/** Names of the whole cluster that processes are started with or registered under. */
function* clusterNames(file: FileFacts): Iterable<Found> {
  for (const e of file.exprs) {
    const given = nameGivenBy(file, e);
    const kind = given && kindOfNames(given.registry);
    if (given && kind) yield { kind, name: shown(file, given.term), range: given.at.range };
  }
  for (const { call, registry, name, resolver } of registrationsIn(file)) {
    const kind = kindOfNames(registry);
    const note = resolver && `Conflicts are resolved by ${shown(file, resolver)}.`;
    if (kind) yield { kind, name: shown(file, name), range: call.callee, note };
  }
}

/** `name: …` of a start or a child, `Keyword.put(options, :name, …)`, the first argument of `:gen_server.start_link/4`. */
function nameGivenBy(file: FileFacts, e: Expr): ClusterName | undefined {
  if (e.kind === 'pair') return e.key.kind === 'atom' && e.key.value === 'name' ? clusterNameOf(file, e.value) : undefined;
  if (e.kind !== 'call') return undefined;
  const [, key, value] = e.args;
  if (e.module === 'Keyword' && /^put(?:_new)?$/.test(e.name) && key?.kind === 'atom' && key.value === 'name')
    return value && clusterNameOf(file, value);
  return nameOfStart(file, e);
}

function* synScopes(file: FileFacts): Iterable<Found> {
  for (const call of callsTo(file, [':syn.add_node_to_scopes'])) {
    const [scopes] = call.args;
    if (scopes) yield { kind: 'syn', name: `scopes ${shown(file, scopes)}`, range: call.callee };
  }
  for (const call of callsTo(file, [':syn.join/3', ':syn.join/4'])) {
    const [scope] = call.args;
    if (scope) yield { kind: 'syn', name: `groups in scope ${shown(file, scope)}`, range: call.callee };
  }
}

function* globalLocks(file: FileFacts): Iterable<Found> {
  for (const call of callsTo(file, [':global.trans', ':global.set_lock'])) {
    const [id] = call.args;
    if (id && !isLocalLock(file, call)) yield { kind: 'global-lock', name: shown(file, id), range: call.callee };
  }
}

function* hordes(file: FileFacts, project: ProjectFacts): Iterable<Found> {
  for (const parts of hordesIn(file, project)) {
    const own = parts.find((part) => part.file === file);
    if (!own) continue;
    const isSupervisor = own.start.module === 'Horde.DynamicSupervisor';
    const kind = !isSupervisor ? 'horde-registry' : usesQuorum(parts) ? 'horde-quorum' : 'horde-supervisor';
    yield { kind, name: hordeName(own), range: own.start.at };
  }
}

function hordeName({ file, start }: HordePart): string {
  const options = definitionOf(file, start.options);
  const name = keywordValue(options, 'name');
  return name ? shown(file, name) : moduleName(file, options);
}

function* processGroups(file: FileFacts): Iterable<Found> {
  const calls = [':pg.start_link', ':pg.start', ':pg.join', ':pg.get_members', ':pg.monitor_scope', ':pg2.join', ':pg2.create'];
  for (const call of callsTo(file, calls)) {
    const scope = /^(?:join\/2|get_members\/1)$/.test(`${call.name}/${call.args.length}`) ? undefined : call.args[0];
    const name = call.module === ':pg2' ? '`:pg2`' : scope ? `scope ${shown(file, scope)}` : 'default scope';
    yield { kind: 'pg', name, range: call.callee };
  }
}

/** A child of a supervisor as `{Module, options}`, or the module alone. */
function* childrenOf(
  file: FileFacts,
  project: ProjectFacts,
  modules: readonly string[],
): Iterable<{ readonly module: string; readonly range: Range; readonly options?: Expr }> {
  for (const module of modules) {
    for (const { path, range } of project.children.get(module) ?? []) {
      if (path !== file.path) continue;
      const child = file.exprs.find((e) => e.range.start === range.start && e.range.end === range.end && e.kind === 'tuple');
      const options = child?.kind === 'tuple' ? child.items[1] : undefined;
      yield { module, range, ...(options && { options }) };
    }
  }
}

function optionOf(file: FileFacts, options: Expr | undefined, name: string): Expr | undefined {
  return options && keywordValue(definitionOf(file, options), name);
}

function* pubsubs(file: FileFacts, project: ProjectFacts): Iterable<Found> {
  for (const { range, options } of childrenOf(file, project, ['Phoenix.PubSub'])) {
    const name = optionOf(file, options, 'name');
    const adapter = optionOf(file, options, 'adapter');
    const isOwn = adapter !== undefined && !(adapter.kind === 'alias' && adapter.name === 'Phoenix.PubSub.PG2');
    yield {
      kind: isOwn ? 'pubsub-adapter' : 'pubsub',
      name: name ? shown(file, name) : '`Phoenix.PubSub`',
      range,
      note: adapter && isOwn ? `Uses the adapter ${shown(file, adapter)}.` : undefined,
    };
  }
}

function* stateMachines(file: FileFacts, project: ProjectFacts): Iterable<Found> {
  for (const module of machinesIn(file, { project, rpcWrappers: [] }))
    yield { kind: 'ra', name: code(module.name), range: module.nameRange };
  for (const { call } of raStarts(file)) yield { kind: 'ra', name: `cluster started in ${moduleName(file, call)}`, range: call.callee };
}

function* mnesiaTables(file: FileFacts): Iterable<Found> {
  for (const table of tablesIn(file)) {
    const kind = isOn(file, table, 'majority')
      ? 'mnesia-majority'
      : table.copies.some(({ value }) => areSeveralNodes(file, value))
        ? 'mnesia'
        : 'mnesia-local';
    yield { kind, name: shown(file, table.name), range: table.created.callee };
  }
}

/** Tables whose names and options are made elsewhere: at least it is known that they get copies here. */
function* mnesiaCopies(file: FileFacts, project: ProjectFacts): Iterable<Found> {
  for (const call of callsTo(file, [':mnesia.add_table_copy', ':mnesia.change_config'])) {
    const [option] = call.args;
    const joins = option?.kind === 'atom' && option.value === 'extra_db_nodes';
    if (call.name === 'add_table_copy' || joins)
      yield {
        kind: copiedKind(project),
        name: `${joins ? 'nodes joined' : 'copies added'} in ${moduleName(file, call)}`,
        range: call.callee,
      };
  }
}

/** The copies are of the tables that are known. */
function copiedKind(project: ProjectFacts): string {
  const majorities = project.code
    .factsWith([/:mnesia|Memento/])
    .flatMap((file) => tablesIn(file).map((table) => isOn(file, table, 'majority')));
  return majorities.length > 0 && majorities.every(Boolean) ? 'mnesia-majority' : 'mnesia';
}

/** Copies of tables are made on other nodes when the system runs. */
function spreadsMnesia(project: ProjectFacts): boolean {
  return project.signs.some(({ what }) => what === ':mnesia.add_table_copy' || what === ':mnesia.change_config');
}

function* deltaCrdts(file: FileFacts): Iterable<Found> {
  for (const type of startedTypes(file)) yield { kind: 'delta-crdt', name: `replica in ${moduleName(file, type)}`, range: type.range };
}

function* jobs(file: FileFacts, project: ProjectFacts): Iterable<Found> {
  const peers = project.config.find(({ keys, value }) => keys.at(-1) === 'peer' && isGlobalPeer(value));
  const note = peers && 'With `Oban.Peers.Global`, each side of a partition elects its own leader.';
  for (const { range, options } of childrenOf(file, project, ['Oban']))
    yield { kind: 'oban', name: options ? `started with ${shown(file, options)}` : '`Oban`', range, note };
}

function isGlobalPeer(value: Expr): boolean {
  const module = value.kind === 'tuple' ? value.items[0] : value;
  return module?.kind === 'alias' && module.name === 'Oban.Peers.Global';
}

function* schedulers(file: FileFacts, project: ProjectFacts): Iterable<Found> {
  for (const module of file.modules) {
    if (!module.uses.some(({ module: used }) => /^Quantum(?:\.Scheduler)?$/.test(used))) continue;
    const places = project.children.get(module.name) ?? [];
    const isSingle = places.some((place) => isOnOneNode(project, place));
    const note = isSingle ? 'Runs under a singleton: on one node per side of a partition.' : undefined;
    yield { kind: 'quantum', name: code(module.name), range: module.nameRange, note };
  }
}

function* caches(file: FileFacts, project: ProjectFacts): Iterable<Found> {
  for (const { module, range, options } of childrenOf(file, project, modulesThat('starts cache'))) {
    // A router of Cachex may spread its keys over nodes.
    if (optionOf(file, options, 'router') || optionOf(file, options, 'nodes')) continue;
    const name = options?.kind === 'alias' || options?.kind === 'atom' ? options : optionOf(file, options, 'name');
    yield { kind: 'local-cache', name: name ? shown(file, name) : `${code(module)} in ${moduleAt(file, range)}`, range };
  }
  yield* users(file, 'local-cache', (used, adapter) => usedCaches.includes(used) && isLocalCache(used, adapter));
}

/** Named tables: those that other processes of the node use as well. */
function* etsTables(file: FileFacts): Iterable<Found> {
  for (const call of callsTo(file, [':ets.new'])) {
    const [name, options] = call.args;
    const list = options && definitionOf(file, options);
    const isNamed = list?.kind === 'list' && list.items.some((item) => item.kind === 'atom' && item.value === 'named_table');
    if (name && isNamed) yield { kind: 'ets', name: shown(file, name), range: call.callee };
  }
}

const addressed =
  /^(?:GenServer\.(?:call|cast)|:gen_server\.(?:call|cast)|:gen_statem\.(?:call|cast)|Kernel\.send|Process\.send|Agent\.\w+|Task\.Supervisor\.\w+)$/;

/** These stand under the heading of their library. */
const declaredCalls = new Set(partKinds.flatMap(({ calls = [] }) => calls));

function* remoteCalls(file: FileFacts): Iterable<Found> {
  for (const [name, calls] of file.calls) {
    if (declaredCalls.has(name)) continue;
    if (doesAny(splitName(name), 'runs on other nodes')) for (const call of calls) yield remoteCall(file, call);
    else if (addressed.test(name)) {
      for (const call of calls) {
        const [target] = call.args;
        if (target && !clusterNameOf(file, target) && remotenessOf(file, target) === 'node') yield remoteCall(file, call);
      }
    }
  }
}

function remoteCall(file: FileFacts, call: Call): Found {
  return { kind: 'remote-call', name: moduleName(file, call), range: call.callee };
}
