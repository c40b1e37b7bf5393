/** Reads which children a project's supervision tree starts, and chooses the place of new ones. */
import { definitionOf, dependenciesInFileOf } from '../../core/analysis/values/data-flow';
import { type FileFacts, firstFound, parentOf } from '../../core/elixir/facts';
import { calledModuleOf, children as childrenOf, descendants, type Expr, type List } from '../../core/elixir/ir';
import { appendChildren, type ChildList, partsOf } from '../../core/project/additions/child-list';
import { insertItems, isWrittenList } from '../../core/project/additions/items';
import { contains, type TextEdit } from '../../core/text/positions';
import { exprsOf, nameCodeOf, valuesOf } from './syntax';

/** Libraries that an application starts once, under whatever name and options. */
const singletonLibraries = ['Oban', 'Cluster.Supervisor'];

/** Identifies a child spec by its `name:` or config key, or else by its module. `singletonLibraries` are always identified by module. */
function identityOf(child: string): string {
  const module = /[A-Z][\w.]*/.exec(child)?.[0] ?? child;
  const library = singletonLibraries.find((one) => one === module || child.includes(`{${one},`));
  return library ?? /(?:\bname:|_env!?\(:\w+,) ([A-Z][\w.]*)/.exec(child)?.[1] ?? module;
}

/** The modules that code has as values or child specs. A call of another function does not start its module. */
const modulesIn = (exprs: Iterable<Expr>): readonly string[] =>
  [...exprs].flatMap((e) => (e.kind === 'alias' ? e.name : (e.kind === 'call' && e.name === 'child_spec' && calledModuleOf(e)) || []));

/** Whether the code mentions one of the children. */
export function hasChild(exprs: Iterable<Expr>, ...children: readonly string[]): boolean {
  const wanted = children.map(identityOf);
  return modulesIn(exprs).some((module) => wanted.includes(module));
}

export const hasServer = (exprs: Iterable<Expr>): boolean =>
  modulesIn(exprs).some((name) => /Endpoint$|^Bandit$|^Plug\.Cowboy$/.test(name));

/** The name of the `Phoenix.PubSub` that a supervisor starts. */
export function pubsubIn(file: FileFacts): string | undefined {
  return firstFound(file.exprs, (e) => {
    const spec = modulesIn([e])[0]?.startsWith('Phoenix.PubSub') && (e.kind === 'call' ? e : parentOf(file, e));
    const [name] = spec && spec.kind !== 'list' ? valuesOf(dependenciesInFileOf(file, spec), 'name') : [];
    return name && nameCodeOf(definitionOf(file, name));
  });
}

/** Adds children after those in `after` if the list has any, otherwise before the web server or at the end. */
export function insertChildren(children: ChildList, added: readonly string[], after: readonly string[]): TextEdit {
  const { file } = children;
  const isNeeded = (e: Expr) => hasChild(descendants(e), ...after);
  const isServer = (e: Expr) => hasServer(descendants(e));
  const lists = partsOf(children).filter((part) => isWrittenList(file, part));
  const list = lists.findLast(({ items }) => items.some(isNeeded)) ?? lists.find(isServer) ?? lists.at(-1);
  // A prerequisite child may be added by a function, or be in a tail. Then only the end of the whole list is certain to come after it.
  const listed = lists.flatMap(({ items }) => items).flatMap((item) => [...descendants(item)]);
  if (!list || after.some((child) => hasChild(exprsOf(file), child) && !hasChild(listed, child))) return appendChildren(children, added);
  const [needed, server] = [list.items.findLastIndex(isNeeded), list.items.findIndex(isServer)];
  return insertItems(file.text, list, added, needed >= 0 ? needed + 1 : server >= 0 ? server : list.items.length);
}

interface Order {
  /** The children to follow where possible. */
  readonly after: readonly string[];
  /** The repo and the PubSub, which every node starts. */
  readonly shared: readonly string[];
  /** The running children that the new ones cannot start without. */
  readonly required: readonly string[];
  /** The other supervisors of the application. */
  readonly supervisors: readonly FileFacts[];
}

/** Adds children before the web server. Returns undefined if there is none, or if the source shows no safe place. */
export function insertChildrenBeforeServer(children: ChildList, added: readonly string[], order: Order): TextEdit | undefined {
  const { after, shared, required, supervisors } = order;
  const { file, value } = children;
  const startedBy = (e: Expr) => {
    const own = dependenciesInFileOf(file, e);
    return [...own, ...supervisors.flatMap((one) => (hasChild(own, one.modules[0]?.name ?? '') ? exprsOf(one) : []))];
  };
  const has = (e: Expr, wanted: readonly string[]) => hasChild(startedBy(e), ...wanted);
  const isServer = (e: Expr) => hasServer(startedBy(e));
  const areIn = (some: readonly Expr[]) => required.every((child) => some.some((e) => has(e, [child])));
  const isList = (e: Expr): e is List => isWrittenList(file, e);
  const into = (list: List, earlier: readonly Expr[]) => {
    const leading = list.items.slice(0, Math.max(childrenOf(list).findIndex(isServer), 0));
    const index = leading.findLastIndex((item) => has(item, after)) + 1 || leading.length;
    return areIn([...earlier, ...leading]) ? insertItems(file.text, list, added, index) : undefined;
  };

  const parts = partsOf(children);
  const server = parts.find(isServer);
  if (!server) return undefined;
  const earlier = parts.slice(0, parts.indexOf(server));
  if (isList(server)) return into(server, earlier);
  const previous = earlier.findLast(isList);
  const isLast = previous && ![previous.tail ?? [], server].flat().some((e) => has(e, after));
  if (isLast && areIn(earlier.slice(0, earlier.indexOf(previous) + 1))) return insertItems(file.text, previous, added);
  // A list elsewhere may be for some nodes only, unless it is the only one with the repo and the PubSub.
  const lists = dependenciesInFileOf(file, value)
    .filter(isList)
    .filter((list) => has(list, shared));
  const [base, other] = lists.filter((list) => !lists.some((outer) => outer !== list && contains(outer.range, list.range)));
  return base && !other && !base.items.some(({ kind }) => kind === 'pair') && isServer(base) ? into(base, earlier) : undefined;
}

/** An application module for a project that has none. */
export function applicationModule(module: string): string {
  return `defmodule ${module}.Application do
  @moduledoc false

  use Application

  @impl true
  def start(_type, _args) do
    children = []

    Supervisor.start_link(children, strategy: :one_for_one, name: ${module}.Supervisor)
  end
end
`;
}
