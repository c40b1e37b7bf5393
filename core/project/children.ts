/** The modules that supervisors start: what stands in their child lists, however those are put together in the file. */

import { branchEndsOf, definitionsOf } from '../analysis/values/data-flow';
import { type FileFacts, functionsIn, moduleOf, onceFor } from '../elixir/facts';
import { type Call, type Expr, keywordValue, type MapExpr, pairsOf, statementsOf, type Tuple, tupleItems } from '../elixir/ir';
import { singletons, takesOver } from '../libraries/functions';
import type { Range } from '../text/positions';

export interface Child {
  /** Full name. */
  readonly module: string;
  /** The whole specification: that of `{Highlander, Worker}` holds the one of `Worker`. */
  readonly range: Range;
}

/** The children of the file's supervisors, in the order of the text; not what is started on demand with `start_child`. */
export const childrenIn = onceFor((file: FileFacts): readonly Child[] => (/Supervisor|Application/.test(file.text) ? collect(file) : []));

/** An expression, and whether it is a list of children or one child. */
type Work = readonly [Expr, 'list' | 'child'];

/** The functions that are given a list of children. */
export const supervising: readonly string[] = ['Supervisor.start_link', 'Supervisor.init', 'Supervisor.Spec.supervise', '?.supervise'];

function collect(file: FileFacts): readonly Child[] {
  const children = new Map<string, Child>();
  const seen = { list: new Set<number>(), child: new Set<number>() };
  const work: Work[] = starts(file);
  const to: Collector = { file, work, add };
  for (let next = work.pop(); next; next = work.pop()) {
    const [e, as] = next;
    if (seen[as].has(e.id)) continue;
    seen[as].add(e.id);
    if (as === 'list') listed(to, e);
    else child(to, e);
  }
  return [...children.values()].sort((a, b) => a.range.start - b.range.start || b.range.end - a.range.end);

  function add(module: string, range: Range): void {
    children.set(`${module} ${range.start}`, { module, range });
  }
}

interface Collector {
  readonly file: FileFacts;
  readonly work: Work[];
  add(module: string, range: Range): void;
}

/** What supervisors are given, and what is called children. */
function starts(file: FileFacts): Work[] {
  const work: Work[] = [];
  const isName = (name: string): boolean => /^(?:\w+_)?(?:children|child_specs|workers)$/.test(name);
  for (const name of supervising) for (const call of file.calls.get(name) ?? []) if (call.args[0]) work.push([call.args[0], 'list']);
  for (const e of file.exprs) {
    if (e.kind === 'match' && e.pattern.kind === 'variable' && isName(e.pattern.name)) work.push([e.value, 'list']);
  }
  for (const { def, clause } of functionsIn(file).flatMap(({ clauses }) => clauses)) {
    if (isName(def.name)) work.push([clause.body, 'list']);
    // A module's own specification says how it is started, not that anyone does.
    else if (def.name === 'child_spec' && !names(clause.body, def.module.name)) work.push([clause.body, 'child']);
  }
  return work;
}

function names(spec: Expr, module: string): boolean {
  const last = statementsOf(spec).at(-1);
  const started = last?.kind === 'map' ? startedBy(last) : last?.kind === 'call' ? last.args[0] : undefined;
  return started?.kind !== 'alias' || started.name === module;
}

/** `Module` of `%{start: {Module, :start_link, []}}`. */
const startedBy = (spec: MapExpr): Expr | undefined => tupleItems(keywordValue(spec, 'start'))[0];

/** What an expression comes to, by its branches and names: the same in both readings. */
function passed({ file, work }: Collector, e: Expr, as: Work[1]): boolean {
  // Each value of an attribute counts: it may be set in branches, or collect.
  const written = e.kind === 'attribute' ? moduleOf(file, e)?.attributes.get(e.name) : undefined;
  const parts = written ?? branchEndsOf(e) ?? definitionsOf(file, e);
  for (const part of parts) work.push([part, as]);
  return parts.length > 0;
}

function listed(to: Collector, e: Expr): void {
  const isOwn = passed(to, e, 'list');
  const { work } = to;
  switch (e.kind) {
    case 'list':
      for (const item of e.items) work.push([item, 'child']);
      if (e.tail) work.push([e.tail, 'list']);
      return;
    case 'binary':
      work.push([e.right, 'list']);
      if (e.operator !== '&&' && e.operator !== 'and') work.push([e.left, 'list']);
      return;
    case 'for':
      work.push([e.body, 'child']);
      return;
    case 'call':
      if (!isOwn && !isListCall(e) && !(e.piped && e.local)) return;
      for (const arg of e.args) {
        if (arg.kind === 'fn') for (const clause of arg.clauses) work.push([clause.body, 'child']);
        else if (arg.kind !== 'alias' && arg.kind !== 'tuple' && arg.kind !== 'map') work.push([arg, 'list']);
      }
      return;
  }
}

/** Calls whose value is a list made of their arguments. */
function isListCall(e: Call): boolean {
  return e.module === 'Enum' || e.module === 'List' || (e.module === 'Kernel' && e.name === '++');
}

function child(to: Collector, e: Expr): void {
  passed(to, e, 'child');
  switch (e.kind) {
    case 'alias':
      to.add(e.name, e.range);
      return;
    case 'tuple':
      tuple(to, e);
      return;
    case 'map': {
      const started = startedBy(e);
      if (started?.kind === 'alias') to.add(started.name, e.range);
      return;
    }
    // A list among the children is one that is flattened.
    case 'list':
    case 'for':
      to.work.push([e, 'list']);
      return;
    case 'binary':
      to.work.push(e.operator === '++' ? [e, 'list'] : [e.right, 'child']);
      return;
    case 'call': {
      const [first] = e.args;
      if (isListCall(e)) to.work.push([e, 'list']);
      else if (e.module === 'Supervisor' && e.name === 'child_spec') {
        if (first) to.work.push([first, 'child']);
      } else if (e.name === 'child_spec' && e.module !== undefined) to.add(e.module, e.range);
      else if ((e.module === undefined || e.module === 'Supervisor.Spec') && (e.name === 'worker' || e.name === 'supervisor')) {
        if (first?.kind === 'alias') to.add(first.name, e.range);
      }
      return;
    }
  }
}

function tuple(to: Collector, e: Tuple): void {
  const [module, argument] = e.items;
  if (module?.kind !== 'alias') return;
  to.add(module.name, e.range);
  if (!argument) return;
  // Where an unknown module runs its `children` is not known either.
  const keys = singletons.includes(module.name) || takesOver(module.name) ? /^child(?:_spec|ren)?$/ : /^child(?:_spec)?$/;
  const inside = pairsOf(argument).filter((p) => p.key.kind === 'atom' && keys.test(p.key.value));
  for (const each of inside) to.work.push([each.value, 'child']);
  if (singletons.includes(module.name) && inside.length === 0) to.work.push([argument, 'child']);
}
