/** Calls to other nodes: how long they wait, and what becomes of their answer. */

import { runnersOf } from '../../analysis/calls/call-graph';
import { bindingAt, usesOf } from '../../analysis/values/bindings';
import { definitionOf } from '../../analysis/values/data-flow';
import { allOrigins, originsOf } from '../../analysis/values/origins';
import { callsTo, type FileFacts, functionClauseOf, moduleOf, parentOf } from '../../elixir/facts';
import type { Call, Clause, Expr } from '../../elixir/ir';
import { argumentOf, functionsWhere, libraryFunctionOf } from '../../libraries/functions';
import type { ProjectContext } from '../project';

/** Functions that wait for ever unless they are told how long. */
export const endless = functionsWhere(({ endless }) => endless);

/** Calls that wait without limit for an answer of another node. */
export function endlessCalls(file: FileFacts): readonly Call[] {
  return callsTo(file, endless).filter((call) => {
    const known = libraryFunctionOf(call);
    if (optionsWithoutTimeout(file, call)) return true;
    if (!known?.endless?.includes(call.args.length)) return false;
    if (!known.optionalNodes) return true;
    // `multicall(module, function, arguments, timeout)` has four arguments too.
    const [, second, third, fourth] = call.args;
    return fourth ? fourth.kind === 'list' || third?.kind === 'atom' : isAtomLike(second);
  });
}

/** The map of options of a call, where it is written out and has no `timeout`. */
export function optionsWithoutTimeout(file: FileFacts, call: Call): Expr | undefined {
  const last = libraryFunctionOf(call)?.timeoutInOptions?.includes(call.args.length) ? call.args.at(-1) : undefined;
  const options = last && definitionOf(file, last);
  if (options?.kind !== 'map' || options.base) return undefined;
  return options.pairs.every(({ key }) => key.kind === 'atom' && key.value !== 'timeout') ? options : undefined;
}

function isAtomLike(e: Expr | undefined): boolean {
  return (
    e !== undefined && (e.kind === 'atom' || e.kind === 'alias' || e.kind === 'variable' || e.kind === 'attribute' || e.kind === 'field')
  );
}

/** Whether the node that is called is certainly this node itself: not only in one branch, or for some callers. */
export function isLocal(file: FileFacts, call: Call): boolean {
  const target = argumentOf(call, 'node') ?? call.args[0];
  return target !== undefined && allOrigins(originsOf(file, target), (o) => o.kind === 'this-node');
}

/** Something around the call gives up waiting: a task that is awaited with a timeout, `Task.async_stream`. */
export const isBounded = (file: FileFacts, call: Call): boolean =>
  runnersOf(file, call).some((name) => /^(?:Task(?:\.Supervisor)?\.(?:async|start_child)|:timer\.apply_after)/.test(name));

/** Code that a person runs and watches: helpers of IEx, Mix tasks, command lines. */
export function isInteractive(file: FileFacts, e: Expr): boolean {
  const segments = moduleOf(file, e)?.name.split('.') ?? [];
  return segments[0] === 'IEx' || segments[0] === 'Mix' || segments.some((s) => s === 'CLI' || s === 'IEx' || s === 'Console');
}

/** Whether the code is the user's own wrapper of remote calls. */
export function isWrapper(file: FileFacts, e: Expr, context: ProjectContext): boolean {
  const def = functionClauseOf(file, e)?.def;
  return def !== undefined && context.rpcWrappers.includes(`${def.module.name}.${def.name}`);
}

export type Use =
  /** Taken as it is: returned, bound and never looked at, dropped. */
  | { readonly kind: 'unused' | 'returned' }
  /** Matched against patterns: `case`, `with`, `=`. */
  | { readonly kind: 'matched'; readonly patterns: readonly Expr[]; readonly clauses?: readonly Clause[]; readonly at: Expr }
  /** Handed to an operator, a function, a loop. */
  | { readonly kind: 'operand'; readonly by: Expr; readonly at: Expr };

/** What is done with the value of `e`, followed through variables that hold it whole. */
export function usesOfValue(file: FileFacts, e: Expr): readonly Use[] {
  const uses: Use[] = [];
  const reached = new Set([e]);
  // What is added while this goes on is reached, too: each place once, however many ways lead to it.
  for (const next of reached) {
    const use = useOf(file, next);
    if (Array.isArray(use)) for (const place of use) reached.add(place);
    else uses.push(use);
  }
  return uses;
}

/** What is done with the value right there, or the places where it is next. */
function useOf(file: FileFacts, e: Expr): Use | Expr[] {
  const parent = parentOf(file, e);
  if (!parent) return { kind: 'returned' };
  switch (parent.kind) {
    case 'match': {
      if (parent.pattern.kind !== 'variable') return { kind: 'matched', patterns: [parent.pattern], at: parent };
      const binding = bindingAt(file, parent.pattern);
      const uses = binding ? usesOf(file, binding) : [];
      return uses.length > 0 ? [...uses] : { kind: 'unused' };
    }
    case 'arrow':
      return { kind: 'matched', patterns: [parent.pattern], at: parent };
    case 'case':
      return parent.subject === e
        ? { kind: 'matched', patterns: parent.clauses.flatMap((c) => c.patterns), clauses: parent.clauses, at: parent }
        : [parent];
    case 'clause': {
      const holder = parentOf(file, parent);
      return !holder || holder.kind === 'fn' ? { kind: 'returned' } : [holder];
    }
    case 'block':
      return parent.body.at(-1) === e ? [parent] : { kind: 'unused' };
    case 'if':
      return parent.condition === e ? { kind: 'operand', by: parent, at: e } : [parent];
    case 'cond':
    case 'with':
    case 'try':
      return [parent];
    case 'tuple':
    case 'list':
    case 'pair':
    case 'map':
    case 'string':
      return { kind: 'returned' };
    default:
      return { kind: 'operand', by: parent, at: e };
  }
}
