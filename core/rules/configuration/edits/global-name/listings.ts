/** Makes the listings that a request reaches cover all nodes. Others, such as for metrics or a shutdown, go on listing their own node. */

import { type CallSite, callSiteOf, placeOf } from '../../../../analysis/calls/call-graph';
import { isInRequest, requestSearchLimits } from '../../../../analysis/servers/server-calls';
import { callPathsTo, projectCallers } from '../../../../analysis/solver/call-paths';
import { roleOf } from '../../../../analysis/sources/file-role';
import type { Code } from '../../../../analysis/summaries/project-code';
import { definitionOf } from '../../../../analysis/values/data-flow';
import { constantOf } from '../../../../analysis/values/evaluation/evaluate';
import { callsTo, type FileFacts, parentOf } from '../../../../elixir/facts';
import { type Call, type Expr, isAtom, isEmptyList, labelOf, tupleItems } from '../../../../elixir/ir';
import { freshName } from '../../../../lint/edits/names';
import type { ProjectFacts } from '../../../../project/project';
import { type At, Obstacle } from './obstacle';
import type { RegistryUses } from './registry-uses';
import { type CodeAt, type Rewrite, rewrite } from './rewrite';
import { moduleOfSpec, type Start } from './starts';
import { mayBeCalledByTemplate } from './templates';

export interface Listings {
  readonly rewrites: readonly Rewrite[];
  /** The listings that cover one node, outside tests. */
  readonly local: readonly CallSite[];
  /** The listings that now cover all nodes, outside tests. */
  readonly widened: readonly CallSite[];
}

/** `supervised` has the calls that name one of the supervisors of `starts`. */
export function listingsOf(project: ProjectFacts, uses: RegistryUses, starts: readonly Start[], supervised: readonly At<Call>[]): Listings {
  const local: CallSite[] = [];
  const widened: CallSite[] = [];
  const rewrites = [...uses.listings, ...supervised.filter(({ e }) => /^(?:which|count)_children$/.test(e.name))].flatMap((listing) => {
    const site = roleOf(listing.file.path) === 'production' ? callSiteOf(listing.file, listing.e) : undefined;
    const isLocal = site !== undefined && listing.e.name !== 'keys' && !isForRequests(project, site);
    if (site && listing.e.name !== 'keys') (isLocal ? local : widened).push(site);
    if (listing.e.module === 'Registry') return ofRegistry(listing, isLocal);
    return site && !isLocal ? ofSupervisor(project.code, listing, uses.registry, starts) : [];
  });
  return { rewrites, local, widened };
}

function isForRequests(project: ProjectFacts, listing: CallSite): boolean {
  const { code } = project;
  const isShown = (site: CallSite): boolean => isInRequest(code, site) || mayBeCalledByTemplate(project, site.function);
  const stopAt = (site: CallSite) => (roleOf(site.function.path) === 'production' ? isShown(site) || undefined : false);
  const ends = [...callPathsTo([listing], { ...projectCallers(code), stopAt, limits: requestSearchLimits })];
  const isForRequest = ends.some(({ end }) => end === 'found');
  const other = ends.find(({ site, end }) => end === 'limit' || (isForRequest && end === 'uncalled' && isRunByNode(code, site)));
  if (other) throw new Obstacle(placeOf(other.site), 'This may need a listing of its own node, and requests need that of all nodes.');
  return isForRequest;
}

const isRunByNode = (code: Code, { function: fn }: CallSite): boolean =>
  fn.callback !== undefined || code.isNamedAsValue(fn.module, fn.name);

/** Builds a comprehension over the registry's names. `result` gets the variables of the key and the pid, if it uses them. */
function comprehension(
  at: At,
  registry: string,
  isLocal: boolean,
  needs: ReadonlySet<string>,
  result: (key: string, pid: string) => string,
) {
  const [key, pid] = [freshName(at.file, at.e, 'key'), freshName(at.file, at.e, 'pid')];
  const hasPid = isLocal || needs.has('pid');
  const steps = [
    `{${registry}, ${hasPid || needs.has('key') ? key : '_key'}} <- :global.registered_names()`,
    ...(hasPid ? [`${pid} = :global.whereis_name({${registry}, ${key}})`, `is_pid(${pid})`] : []),
    ...(isLocal ? [`node(${pid}) == node()`] : []),
  ];
  return hasPid ? `for(\n  ${[...steps, `do: ${result(key, pid)}`].join(',\n  ')}\n)` : `for(${steps[0]}, do: ${result(key, pid)})`;
}

function ofRegistry(listing: At<Call>, isLocal: boolean): Rewrite {
  const { file, e } = listing;
  const [registry, argument] = e.args as readonly [Expr, Expr];
  const over = (codeAt: CodeAt, needs: readonly string[], result: (key: string, pid: string) => string): string =>
    comprehension(listing, codeAt(registry), isLocal, new Set(needs), result);
  if (e.name === 'count') return rewrite(listing, (codeAt) => `length(${over(codeAt, ['key'], (key) => key)})`);
  if (e.name === 'keys') {
    const key = freshName(file, e, 'key');
    const named = (codeAt: CodeAt): string => `{${codeAt(registry)}, ${key}}`;
    const steps = (codeAt: CodeAt) => [
      `${named(codeAt)} <- :global.registered_names()`,
      `:global.whereis_name(${named(codeAt)}) == ${codeAt(argument)}`,
    ];
    return rewrite(listing, (codeAt) => `for(\n  ${steps(codeAt).join(',\n  ')},\n  do: ${key}\n)`);
  }
  const selected = selectedBy(argument);
  if (!selected) throw new Obstacle(listing, 'The edit can only replace a `Registry.select` of all keys and pids.');
  return rewrite(listing, (codeAt) =>
    over(codeAt, selected.parts, (key, pid) => {
      const parts = selected.parts.map((part) => ({ key, pid, value: 'nil' })[part]).join(', ');
      return selected.isTuple ? `{${parts}}` : parts;
    }),
  );
}

/** Reads a match specification without conditions, such as `[{{:"$1", :"$2", :_}, [], [{{:"$1", :"$2"}}]}]`. */
function selectedBy(spec: Expr) {
  const onlyItemOf = (e: Expr | undefined) => (e?.kind === 'list' && e.items.length === 1 && !e.tail ? e.items[0] : undefined);
  const [head, conditions, body] = tupleItems(onlyItemOf(spec), 3);
  const variables = tupleItems(head, 3).map((e) => (e.kind === 'atom' && /^(?:_|\$\d+)$/.test(e.value) ? e.value : undefined));
  const result = onlyItemOf(body);
  const [inner] = tupleItems(result, 1);
  const parts = (inner ? tupleItems(inner) : [result]).map((e) =>
    (['key', 'pid', 'value'] as const).find((_, at) => variables[at] !== '_' && isAtom(e, variables[at] ?? '_')),
  );
  const isPlain = variables.length === 3 && !variables.includes(undefined) && isEmptyList(conditions);
  return isPlain && parts.length > 0 && parts.every((part) => part !== undefined) ? { parts, isTuple: inner !== undefined } : undefined;
}

/** The names list the same processes as the supervisors of all nodes do, and no node has to answer. */
function ofSupervisor(code: Code, listing: At<Call>, registry: string, starts: readonly Start[]): Rewrite {
  const { file, e } = listing;
  const supervisor = constantOf(file, e.args[0]);
  const module = starts[0]?.module;
  const isOther = (each: FileFacts, { args: [name, spec] }: Call): boolean =>
    constantOf(each, name) === supervisor && (!spec || moduleOfSpec(each, definitionOf(each, spec)) !== module);
  const hasOthers = code
    .filesWith(['start_child'])
    .flatMap(({ path }) => code.factsAt(path) ?? [])
    .some((each) => callsTo(each, ['DynamicSupervisor.start_child']).some((call) => isOther(each, call)));
  if (hasOthers || starts.some((start) => start.supervisor !== supervisor || start.module !== module))
    throw new Obstacle(listing, "A request lists this supervisor's children, which are not the same as the registry's processes.");
  const over = (needs: string, result: (key: string, pid: string) => string) =>
    comprehension(listing, registry, false, new Set([needs]), result);
  if (e.name === 'which_children') return rewrite(listing, () => over('pid', (_, pid) => `{:undefined, ${pid}, :worker, [${module}]}`));
  const read = parentOf(file, e);
  const field = read?.kind === 'field' ? read.name : read?.kind === 'access' ? labelOf(read.key) : '';
  if (!read || !/^(?:active|workers|specs)$/.test(field))
    throw new Obstacle(listing, 'A request counts the children of one node here, in a form that the edit cannot extend to all nodes.');
  return rewrite({ file, e: read }, () => `length(${over('key', (key) => key)})`);
}
