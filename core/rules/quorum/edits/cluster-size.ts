/** Generates code for suggestions: the configured cluster size, and a function that compares the reachable nodes with it. */

import { shrinkingSourceOf } from '../../../analysis/nodes/visible-nodes';
import { bindingCreatedBy } from '../../../analysis/values/bindings';
import { dependenciesInFileOf, exprsRunBy } from '../../../analysis/values/data-flow';
import { settingReaders } from '../../../analysis/values/known-functions';
import {
  ancestorsOf,
  callsTo,
  exprsIn,
  type FileFacts,
  findFunction,
  firstFound,
  fullNameOf,
  functionClauseOf,
  moduleOf,
} from '../../../elixir/facts';
import { calledName, callsBelow, containsKind, descendants, type Expr, isAtom, stringValue } from '../../../elixir/ir';
import { libraryFunctionOf } from '../../../libraries/functions';
import { codeOf, elixir, suggestTemplate } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import { allowsStaticClusterSize, appAtomOf } from '../../../lint/edits/settings';
import type { NoEditReason, Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import { configIn } from '../../../project/config';
import { isInProduction } from '../../../project/environment';
import type { ProjectFacts } from '../../../project/project';
import type { Label } from '../../../text/labels';
import { isOneOf } from '../../../text/one-of';
import { overlaps, type TextEdit } from '../../../text/positions';
import { isThisNode } from '../analysis/claims';
import { electsAmongSubset, subsetSelectionIn } from '../analysis/electorate';

export interface ClusterSize {
  readonly code: string;
  /** Whether `code` reads a local variable, so that a helper must receive it as an argument. */
  readonly isLocal: boolean;
  /** An instruction for the user: set the environment variable, or confirm a guess. */
  readonly request?: string;
  /** Whether `code` raises without an environment variable such as `CLUSTER_SIZE`. A non-distributed node must then not run it. */
  readonly needsVariable?: boolean;
}

/** Builds a label whose caveat joins the non-empty `requests`. */
export function labelWithCaveats(title: string, ...requests: readonly (string | false | undefined)[]): Label {
  const caveat = requests.filter(Boolean).join(' ');
  return caveat ? { title, caveat } : { title };
}

/** Builds a template suggestion with the size's `request` in its caveat. Returns none if two edits overlap. */
export function suggestWithClusterSize(
  size: ClusterSize | undefined,
  { title, caveat }: Label,
  ...edits: readonly (TextEdit | undefined)[]
): readonly Suggestion[] {
  const collide = edits.some((edit, at) => edits.slice(at + 1).some((other) => edit && other && overlaps(edit.range, other.range)));
  return collide ? [] : suggestTemplate(labelWithCaveats(title, size?.request, caveat), ...edits);
}

/** A value that may be the size of the cluster, or the list of its nodes. */
interface SizeCandidate {
  readonly name: string;
  readonly code: string;
  readonly needsVariable?: boolean;
}

/**
 * Treats any name but `cluster_size` as a guess for the user to confirm: `:members` may list a team, and `replica_count` may count copies
 * of a key.
 */
function sizeFrom({ name, code, needsVariable = false }: SizeCandidate, isLocal: boolean): ClusterSize {
  const isGuess = name !== 'cluster_size';
  const requests = [
    isGuess && `Check that \`${name}\` covers all nodes.`,
    code.includes(sizeFromEnvCode) && `Where \`:${name}\` is not configured, set \`CLUSTER_SIZE\` to the number of nodes.`,
  ];
  return { code: isGuess ? tabStop(code) : code, isLocal, needsVariable, request: requests.filter(Boolean).join(' ') };
}

/** Reads the environment variable directly, which works in every Mix environment and without `config/runtime.exs`. The lab sets it. */
const sizeFromEnvCode = 'String.to_integer(System.fetch_env!("CLUSTER_SIZE"))';

const sizeNamePattern =
  /^(?:(?:cluster|configured)_size|(?:total|expected)_nodes|(?:expected_)?(?:node|member|replica|voter)_count|num_(?:nodes|replicas))$/;
const nodeListNamePattern = /^(?:(?:cluster|all|expected|configured)_)?(?:nodes|members|voters)$/;

/**
 * Returns a cluster size that the function, module or project already has. Falls back to `CLUSTER_SIZE` if the cluster can have a fixed
 * size, and never guesses a number.
 */
export function clusterSizeAt(file: FileFacts, near: Expr, project: ProjectFacts | undefined): ClusterSize | undefined {
  const local = sizeInScope(file, near);
  if (local) return sizeFrom(local, true);
  const paths = new Set(project?.config.flatMap(({ path, environment }) => (environment === 'test' ? [] : path)));
  const ofOneNode = [...paths].flatMap((path) => project?.code.gatherIn(path, singleNodeSettingNamesIn) ?? []);
  const known = firstFound([sizesInModule(file, near), sizesInConfig(file, project)], (candidates) =>
    sizeAmong(candidates.filter(({ name }) => !ofOneNode.includes(name))),
  );
  if (known) return sizeFrom(known, false);
  if (!allowsStaticClusterSize(project)) return undefined;
  const request = 'Fill in the number of nodes, or set `CLUSTER_SIZE` on every node: without it, a distributed node raises.';
  return { code: tabStop(sizeFromEnvCode), isLocal: false, needsVariable: true, request };
}

function isOneNode(file: FileFacts, e: Expr | undefined): boolean {
  if (e?.kind === 'list') return !e.tail && e.items.every((item) => isThisNode(file, item));
  return e?.kind === 'integer' ? e.value <= 1 : isOneOf(stringValue(e), '', '0', '1');
}

/** Matches a default such as `get_env(:shop, :nodes, [])` or `opts[:size] || 1`, with which each node would be its own majority. */
const defaultsToOneNode = (file: FileFacts, e: Expr): boolean =>
  exprsRunBy(file, dependenciesInFileOf(file, e)).some((part) =>
    part.kind === 'call'
      ? /^(?:get|get_env|compile_env)$/.test(part.name) && isOneNode(file, part.args.at(-1))
      : part.kind === 'binary' && part.operator === '||' && isOneNode(file, part.right),
  );

const singleNodeSettingNamesIn = (file: FileFacts): readonly string[] =>
  configIn(file).flatMap(({ keys, value }) =>
    keys.length === 1 && (isOneNode(file, value) || defaultsToOneNode(file, value)) ? keys : [],
  );

/** Returns the cluster size for an election's quorum, or why no majority can be required. */
export function electorateSizeAt(file: FileFacts, near: Expr, project: ProjectFacts | undefined): ClusterSize | NoEditReason {
  const module = moduleOf(file, near);
  const largest = project?.clusterSize?.size ?? Math.max(...(project?.replicas ?? []).map(({ count }) => count));
  if (largest === 2) return { message: 'A majority of two nodes needs both, so the survivor of a crash could never lead.' };
  if (module && electsAmongSubset(file, module, project)) {
    const range = subsetSelectionIn(file, module)?.range;
    return { message: 'Only some nodes may be candidates, and the edit cannot count a majority of those.', ...(range && { range }) };
  }
  return clusterSizeAt(file, near, project) ?? noFixedSize;
}

export const noFixedSize: NoEditReason = {
  message: 'A library or an autoscaled cluster has no fixed number of nodes, of which to require a majority.',
};

const isStableClusterValue = (file: FileFacts, e: Expr): boolean =>
  !shrinkingSourceOf(file, e) &&
  !defaultsToOneNode(file, e) &&
  !dependenciesInFileOf(file, e).some((part) => part.kind === 'call' && libraryFunctionOf(part)?.visible);

/** Finds the cluster size among the function's parameters, or in a field of a callback's state. */
function sizeInScope(file: FileFacts, near: Expr): SizeCandidate | undefined {
  const clause = functionClauseOf(file, near);
  if (!clause || [...ancestorsOf(file, near)].includes(clause.clause.guard as Expr)) return undefined;
  const parameters = clause.clause.patterns.flatMap((pattern) => [...descendants(pattern)]);
  const names = parameters.flatMap((e) => (e.kind === 'variable' && bindingCreatedBy(file, e) ? e.name : []));
  const inModule = exprsIn(file, clause.def.module);
  // Reject a name that may hold the number of visible nodes rather than the configured size.
  const isTainted = (name: string): boolean =>
    callsTo(file, [fullNameOf(clause.def)]).some(({ args }) => !args.every((arg) => isStableClusterValue(file, arg))) ||
    inModule.some((e) => e.kind === 'pair' && isAtom(e.key, name) && !isStableClusterValue(file, e.value));
  const parameter = names.find((name) => sizeNamePattern.test(name) && !isTainted(name));
  if (parameter) return { name: parameter, code: parameter };
  const state = clause.def.callback ? names.find((name) => name === 'state' || name === 'data') : undefined;
  const keys = inModule.flatMap((e) => (e.kind === 'map' ? e.pairs : [])).flatMap(({ key }) => (key.kind === 'atom' ? key.value : []));
  const field =
    state && [...keys, ...(clause.def.module.struct?.keys() ?? [])].find((name) => sizeNamePattern.test(name) && !isTainted(name));
  return field ? { name: field, code: `${state}.${field}` } : undefined;
}

function sizesInModule(file: FileFacts, near: Expr): readonly SizeCandidate[] {
  const module = moduleOf(file, near);
  if (!module) return [];
  const attributes = [...module.attributes].filter(
    ([, [value]]) => value && value.range.end < near.range.start && isStableClusterValue(file, value),
  );
  const functions = module.functions.filter(
    (def) =>
      def.arity === 0 &&
      def !== functionClauseOf(file, near)?.def &&
      def.clauses.every(({ clause }) => isStableClusterValue(file, clause.body)),
  );
  const reads = callsTo(file, [...settingReaders], module).flatMap((call) => {
    const key = call.args[1];
    const isClosed = !containsKind(call, 'variable');
    return key?.kind === 'atom' && isClosed && /^(?:get_env|fetch_env!)$/.test(call.name) && isStableClusterValue(file, call)
      ? { name: key.value, code: codeOf(file, call.range) }
      : [];
  });
  return [
    ...attributes.map(([name]) => ({ name, code: `@${name}` })),
    ...functions
      .filter(({ name }) => sizeNamePattern.test(name) || /^(?:configured|expected)_/.test(name))
      .map(({ name, clauses }) => {
        const called = clauses.flatMap(({ clause }) => callsBelow(clause).map(calledName));
        return { name, code: `${name}()`, needsVariable: called.includes('System.fetch_env!') && !called.includes('Node.alive?') };
      }),
    ...reads,
  ];
}

function sizesInConfig(file: FileFacts, project: ProjectFacts | undefined): readonly SizeCandidate[] {
  if (!project || project.package) return [];
  const app = appAtomOf(file, project);
  const entries = project.config.filter((e) => `:${e.app}` === app && e.keys.length === 1 && isInProduction(e));
  return entries.flatMap(({ keys: [name = ''], environment, conditions }) => {
    if (environment === undefined && conditions === 0) return { name, code: `Application.fetch_env!(${app}, :${name})` };
    return sizeNamePattern.test(name)
      ? { name, code: `Application.get_env(${app}, :${name}) || ${sizeFromEnvCode}`, needsVariable: true }
      : [];
  });
}

function sizeAmong(values: readonly SizeCandidate[]): SizeCandidate | undefined {
  const size = values.find(({ name }) => sizeNamePattern.test(name));
  const list = values.find(({ name }) => nodeListNamePattern.test(name));
  // Peers may be listed with or without this node.
  const peers = values.find(({ name }) => /^(?:cluster_)?peers$/.test(name));
  return (
    size ??
    (list && { ...list, code: `length(${list.code})` }) ??
    (peers && { ...peers, code: `length(Enum.uniq([node() | ${peers.code}]))` })
  );
}

/** A generated Elixir function that tests whether a majority of the configured nodes is reachable. */
export interface QuorumCheck {
  /**
   * Returns code that calls the function. `nodes` defaults to `reachable`. Pass `size` if the cluster size is in a differently named
   * variable.
   */
  call(nodes?: string, size?: string): string;
  /** Elixir code that lists the nodes that currently reply. */
  readonly reachable: string;
  readonly definition: string;
  /** Whether an earlier edit already added the function to the module. */
  readonly isDefined: boolean;
}

/**
 * - `takesNodes`: the generated function counts the nodes passed to it.
 * - `hasReplies`: the caller probes the nodes itself, so the `reachable` helper is not generated.
 * - `mayExist`: reuse a `quorum?/0` that an earlier edit added.
 * - `globalName`: code for a `:global` name. A node then counts only if it knows the same holder as this node.
 */
type QuorumOptions = Readonly<Partial<Record<'takesNodes' | 'hasReplies' | 'mayExist', boolean> & { globalName: string | undefined }>>;

export const probeDelayCaveat = 'While a node is silent, each check waits half a second.';

export function generateQuorumCheck(file: FileFacts, near: Expr, { code, isLocal }: ClusterSize, options: QuorumOptions = {}): QuorumCheck {
  const { takesNodes, hasReplies, mayExist, globalName } = options;
  const module = moduleOf(file, near);
  const existing = mayExist && !takesNodes && module ? findFunction(module, 'quorum?', 0)?.clauses[0]?.clause : undefined;
  const isDefined =
    !isLocal &&
    existing !== undefined &&
    ['length', 'reachable_nodes', 'div'].every((called) => callsBelow(existing).some((e) => e.name === called));
  const name = isDefined || freshName(file, near, 'quorum?') === 'quorum?' ? 'quorum?' : freshName(file, near, 'majority?');
  const list = (nodes: string, size: string): string => [...(takesNodes ? [nodes] : []), ...(isLocal ? [size] : [])].join(', ');
  const head = takesNodes || isLocal ? `${name}(${list('nodes', 'cluster_size')})` : name;
  // Read the setting lazily in a function, so that `mix test` on a single node does not need it.
  const reader = !isLocal && /(?:Application|System)\./.test(code) ? freshName(file, near, 'cluster_size') : undefined;
  const total = reader ? `${reader}()` : isLocal ? 'cluster_size' : code;
  const probeName = freshName(file, near, globalName ? 'agreeing_nodes' : 'reachable_nodes');
  const reachable = `${probeName}()`;
  const ask = freshName(file, near, 'ask_each');
  const probe = globalName ? agreeingNodesFunction(probeName, ask, globalName) : reachableNodesFunction(probeName, ask);
  const count = takesNodes ? 'Enum.count(nodes)' : `length(${reachable})`;
  const check = privateFunction(head, `not Node.alive?() or ${count} >= div(${total}, 2) + 1`);
  return {
    isDefined,
    reachable,
    call: (nodes = reachable, size = code) => `${name}(${list(nodes, size)})`,
    definition: [check, ...(hasReplies ? [] : [probe, askEachFunction(ask)]), reader && privateFunction(reader, code)]
      .filter(Boolean)
      .join('\n\n'),
  };
}

/** A function with the arguments and results of `:erpc.multicall/5` that always returns on time. */
export const askEachFunction = (name: string): string =>
  elixir`
    # A send on a full link blocks, whatever the call's timeout. So each node gets a task.
    defp ${name}(nodes, module, function, arguments, timeout) do
      ask = &:erpc.multicall([&1], module, function, arguments, timeout)
      options = [timeout: timeout, on_timeout: :kill_task, max_concurrency: length(nodes) + 1]

      Enum.map(Task.async_stream(nodes, ask, options), fn
        {:ok, [reply]} -> reply
        {:exit, _reason} -> {:error, {:erpc, :timeout}}
      end)
    end`;

const reachableNodesFunction = (name: string, ask: string): string =>
  elixir`
    # Node.list/0 keeps a silent node until net_ticktime has passed, so ask each node.
    defp ${name} do
      replies = ${ask}([node() | Node.list()], :erlang, :node, [], 500)
      for {:ok, node} <- replies, do: node
    end`;

const agreeingNodesFunction = (name: string, ask: string, globalName: string): string =>
  elixir`
    # After a heal, both holders reach every node until :global has merged its names.
    defp ${name} do
      name = ${globalName}
      holder = :global.whereis_name(name)
      nodes = [node() | Node.list()]
      replies = ${ask}(nodes, :global, :whereis_name, [name], 500)
      for {node, {:ok, ^holder}} <- Enum.zip(nodes, replies), do: node
    end`;

export const privateFunction = (head: string, body: string): string =>
  elixir`
    defp ${head} do
      ${body}
    end`;
