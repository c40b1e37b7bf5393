/** The configured size of the cluster as code for a suggestion, and the function that compares the visible nodes with it. */

import { shrinkingSourceOf } from '../../../analysis/nodes/visible-nodes';
import { bindingAt } from '../../../analysis/values/bindings';
import { ingredientsOf } from '../../../analysis/values/data-flow';
import { settings } from '../../../analysis/values/known-functions';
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
import { descendants, type Expr, hasPart, isAtom } from '../../../elixir/ir';
import { libraryFunctionOf } from '../../../libraries/functions';
import { insertAt } from '../../../lint/edits/basic';
import { codeOf, elixir, suggest } from '../../../lint/edits/code';
import { editIn } from '../../../lint/edits/lists';
import { freshName } from '../../../lint/edits/names';
import { addRuntimeSetting, appAtomOf, mayFixClusterSize } from '../../../lint/edits/settings';
import type { SuggestedEdit, Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import { isInProduction } from '../../../project/environment';
import type { ProjectFacts } from '../../../project/project';
import type { Label } from '../../../text/labels';
import { overlaps, type TextEdit } from '../../../text/positions';
import { electsAmongSome } from '../analysis/electorate';

export interface ClusterSize {
  readonly code: string;
  /** It reads a variable, so a helper has to get it as an argument. */
  readonly isLocal: boolean;
  /** What the user has to do: add the setting, or confirm a guess. */
  readonly request?: string;
  /** Development and test lack the setting, and get the fallback. */
  readonly hasFallback?: boolean;
  /** What adds the setting. */
  readonly setting?: SuggestedEdit;
}

/** A title, with the sentences that apply as its caveat. */
export function titleWith(title: string, ...requests: readonly (string | false | undefined)[]): Label {
  const caveat = requests.filter(Boolean).join(' ');
  return caveat ? { title, caveat } : { title };
}

/** A suggestion that reads the size, with the setting that this needs. None where two of the edits overlap. */
export function suggestWith(
  size: ClusterSize | undefined,
  { title, caveat }: Label,
  ...edits: readonly (TextEdit | undefined)[]
): readonly Suggestion[] {
  const collide = edits.some((edit, at) => edits.slice(at + 1).some((other) => edit && other && overlaps(edit.range, other.range)));
  return collide ? [] : suggest(titleWith(title, size?.request, caveat), ...edits, ...(size?.setting ? [size.setting] : []));
}

/** A value that may be the size of the cluster, or the list of its nodes. */
interface Candidate {
  readonly name: string;
  readonly code: string;
  readonly hasFallback?: boolean;
}

/** Any name but `cluster_size` may mean something else: `:members` of a team, `replica_count` of one key. */
function sizeFrom({ name, code, hasFallback = false }: Candidate, isLocal: boolean): ClusterSize {
  return name === 'cluster_size'
    ? { code, isLocal, hasFallback }
    : { code: tabStop(code), isLocal, hasFallback, request: `Check that \`${name}\` covers all nodes.` };
}

const sizeName = /^(?:cluster_size|(?:total|expected)_nodes|(?:expected_)?(?:node|member|replica|voter)_count|num_(?:nodes|replicas))$/;
const listName = /^(?:(?:cluster|all|expected|configured)_)?(?:nodes|members|voters)$/;

/**
 * The size that the function, the module or the project already has; otherwise a new setting for production, where one can be asked for. Never a
 * guessed number. `fallback` is the size where the setting is absent.
 */
export function clusterSizeAt(file: FileFacts, near: Expr, project: ProjectFacts | undefined, fallback = '1'): ClusterSize | undefined {
  const local = sizeInScope(file, near);
  if (local) return sizeFrom(local, true);
  const app = appAtomOf(file, project);
  const known = sizeInModule(file, near) ?? (project?.package ? undefined : sizeInConfig(app, project, fallback));
  if (known) return sizeFrom(known, false);
  if (!mayFixClusterSize(project)) return undefined;
  if (!project || !app.startsWith(':'))
    return { code: `Application.fetch_env!(${app}, :cluster_size)`, isLocal: false, request: 'Set `:cluster_size` in the configuration.' };
  const code = `Application.get_env(${app}, :cluster_size, ${fallback})`;
  const configured = sizeSetting(project, app);
  // The whole expression is the stop, so that a number can be typed over it.
  const asked = { code: tabStop(code), request: 'Set `:cluster_size` in the configuration of production.' };
  return { isLocal: false, hasFallback: true, ...(configured ? { code, ...configured } : asked) };
}

/** At boot an unknown size is required. A project without such a file is configured where it is built, which must not fail. */
function sizeSetting(project: ProjectFacts, app: string): Pick<ClusterSize, 'setting' | 'request'> | undefined {
  const [variable, size] = ['"CLUSTER_SIZE"', project.clusterSize?.size];
  const settingOf = (read: string): string => `config ${app}, cluster_size: String.to_integer(${read})`;
  const atBoot = addRuntimeSetting(project, settingOf(size ? `System.get_env(${variable}, "${size}")` : `System.fetch_env!(${variable})`));
  const optional = elixir`
    if cluster_size = System.get_env(${variable}) do
      ${settingOf('cluster_size')}
    end`;
  const atEnd = (text: string) => insertAt(text.trimEnd().length, `\n\n${optional}`);
  const setting = atBoot ?? firstFound(['config/prod.exs', 'config/config.exs'], (path) => editIn(project, path, atEnd));
  return setting && { setting, request: `Set \`CLUSTER_SIZE\` to the number of nodes where production ${atBoot ? 'starts' : 'is built'}.` };
}

/** The size for the quorum of an election. None where not all nodes are candidates, or where there are two: one of them could never take over. */
export function electorateSizeAt(file: FileFacts, near: Expr, project: ProjectFacts | undefined): ClusterSize | undefined {
  const module = moduleOf(file, near);
  const largest = project?.clusterSize?.size ?? Math.max(...(project?.replicas ?? []).map(({ count }) => count));
  return largest === 2 || (module && electsAmongSome(file, module, project)) ? undefined : clusterSizeAt(file, near, project);
}

const isFixed = (file: FileFacts, e: Expr): boolean =>
  !shrinkingSourceOf(file, e) && !ingredientsOf(file, e).some((part) => part.kind === 'call' && libraryFunctionOf(part)?.visible);

/** A parameter, or a field of one that the function reads anyway. */
function sizeInScope(file: FileFacts, near: Expr): Candidate | undefined {
  const clause = functionClauseOf(file, near);
  if (!clause || [...ancestorsOf(file, near)].includes(clause.clause.guard as Expr)) return undefined;
  const parameters = clause.clause.patterns.flatMap((pattern) => [...descendants(pattern)]);
  const names = parameters.flatMap((e) => (e.kind === 'variable' && bindingAt(file, e) ? e.name : []));
  const inModule = exprsIn(file, clause.def.module);
  // A module that counts visible nodes under such a name may pass that count.
  const isTainted = (name: string): boolean =>
    callsTo(file, [fullNameOf(clause.def)]).some(({ args }) => !args.every((arg) => isFixed(file, arg))) ||
    inModule.some((e) => e.kind === 'pair' && isAtom(e.key, name) && !isFixed(file, e.value));
  const parameter = names.find((name) => sizeName.test(name) && !isTainted(name));
  if (parameter) return { name: parameter, code: parameter };
  const state = clause.def.callback ? names.find((name) => name === 'state' || name === 'data') : undefined;
  const keys = inModule.flatMap((e) => (e.kind === 'map' ? e.pairs : [])).flatMap(({ key }) => (key.kind === 'atom' ? key.value : []));
  const field = state && [...keys, ...(clause.def.module.struct?.keys() ?? [])].find((name) => sizeName.test(name) && !isTainted(name));
  return field ? { name: field, code: `${state}.${field}` } : undefined;
}

function sizeInModule(file: FileFacts, near: Expr): Candidate | undefined {
  const module = moduleOf(file, near);
  if (!module) return undefined;
  const attributes = [...module.attributes].filter(([, [value]]) => value && value.range.end < near.range.start && isFixed(file, value));
  const functions = module.functions.filter(
    (def) => def.arity === 0 && def !== functionClauseOf(file, near)?.def && def.clauses.every(({ clause }) => isFixed(file, clause.body)),
  );
  const reads = callsTo(file, [...settings], module).flatMap((call) => {
    const key = call.args[1];
    const isClosed = !hasPart(call, 'variable');
    return key?.kind === 'atom' && isClosed && /^(?:get_env|fetch_env!)$/.test(call.name) && isFixed(file, call)
      ? { name: key.value, code: codeOf(file, call.range) }
      : [];
  });
  return sizeAmong([
    ...attributes.map(([name]) => ({ name, code: `@${name}` })),
    ...functions
      .filter(({ name }) => sizeName.test(name) || /^(?:configured|expected)_/.test(name))
      .map(({ name }) => ({ name, code: `${name}()` })),
    ...reads,
  ]);
}

function sizeInConfig(app: string, project: ProjectFacts | undefined, fallback: string): Candidate | undefined {
  const entries = project?.config.filter((e) => `:${e.app}` === app && e.keys.length === 1 && isInProduction(e)) ?? [];
  return sizeAmong(
    entries.map(({ keys: [name = ''], environment, conditions }) => {
      if (environment === undefined && conditions === 0) return { name, code: `Application.fetch_env!(${app}, :${name})` };
      const hasFallback = sizeName.test(name);
      return { name, code: `Application.get_env(${app}, :${name}, ${hasFallback ? fallback : '[]'})`, hasFallback };
    }),
  );
}

function sizeAmong(values: readonly Candidate[]): Candidate | undefined {
  const size = values.find(({ name }) => sizeName.test(name));
  const list = values.find(({ name }) => listName.test(name));
  // Peers may be listed with or without this node.
  const peers = values.find(({ name }) => /^(?:cluster_)?peers$/.test(name));
  return (
    size ??
    (list && { ...list, code: `length(${list.code})` }) ??
    (peers && { ...peers, code: `length(Enum.uniq([node() | ${peers.code}]))` })
  );
}

export const visibleNodes = '[node() | Node.list()]';

/** A function that says whether a majority of the configured nodes is there. */
export interface QuorumCheck {
  /** `size` replaces the cluster size where that is a variable with another name. */
  call(nodes?: string, size?: string): string;
  readonly definition: string;
  /** The module has this function from an earlier edit. */
  readonly isDefined: boolean;
}

/** How the check counts the nodes that are there. All but `visible` take `nodes` as an argument. */
const counts = {
  // For `length([node() | Node.list()])` the compiler warns that `node()` has no effect.
  visible: 'length(Node.list()) + 1',
  list: 'length(nodes)',
  collection: 'Enum.count(nodes)',
  visibleAmong: 'Enum.count(Node.list(), &(&1 in nodes)) + 1',
};

export function quorumCheck(
  file: FileFacts,
  near: Expr,
  { code, isLocal, hasFallback }: ClusterSize,
  count: keyof typeof counts = 'visible',
  mayExist = false,
): QuorumCheck {
  const takesNodes = count !== 'visible';
  const module = mayExist && !takesNodes ? moduleOf(file, near) : undefined;
  const existing = module && findFunction(module, 'quorum?', 0)?.clauses[0]?.clause;
  const isDefined = !isLocal && existing !== undefined && codeOf(file, existing.range).includes(`${counts.visible} >= div(`);
  const name = isDefined ? 'quorum?' : freshName(file, near, 'quorum?');
  const list = (nodes: string, size: string): string => [...(takesNodes ? [nodes] : []), ...(isLocal ? [size] : [])].join(', ');
  const head = takesNodes || isLocal ? `${name}(${list('nodes', 'cluster_size')})` : name;
  const isShort = isLocal || !code.includes('Application.');
  // A size that holds in every environment must not keep a single node in development from leading.
  const alone = isLocal || hasFallback ? '' : 'not Node.alive?() or ';
  const test = `${alone}${counts[count]} >= div(${isShort && !isLocal ? code : 'cluster_size'}, 2) + 1`;
  return {
    isDefined,
    call: (nodes = visibleNodes, size = code) => `${name}(${list(nodes, size)})`,
    definition: elixir`
      defp ${head} do
        ${isShort ? test : `cluster_size = ${code}\n${test}`}
      end`,
  };
}
