/** Facts about the code around a send or a timer, which summaries omit. */

import { ancestorPairsOf, enclosing, type FileFacts, functionClauseOf, groupBy } from '../../elixir/facts';
import { atomOrTagOf, type Call, descendants, type Expr, isAtom } from '../../elixir/ir';
import { type CallSite, callersOf, placeOf, stepAt } from '../calls/call-graph';
import type { Code } from '../summaries/project-code';
import { bindingOf } from '../values/bindings';
import { branchesAround, calledFunction, definitionOf, inputsOf, reachedFrom } from '../values/data-flow';
import { workFrom } from './work';

const offsetsOf = (file: FileFacts, name: RegExp, holds: (call: Call) => boolean): readonly number[] =>
  file.exprs.flatMap((e) => (e.kind === 'call' && name.test(e.name) && holds(e) ? e.callee.start : []));

const isAmong = (code: Code, site: CallSite, find: (file: FileFacts) => readonly number[]): boolean =>
  code.gatherIn(site.function.path, find).includes(placeOf(site).range.start);

/** Whether the call's target, or the node in its `{name, node}`, is each element of a collection in turn. */
export const isSentInLoop = (code: Code, site: CallSite): boolean => isAmong(code, site, loopedSendsIn);

const loopedSendsIn = (file: FileFacts): readonly number[] =>
  offsetsOf(file, /^(?:send|cast|call|update)$/, ({ args: [first] }) => {
    const to = first && definitionOf(file, first);
    if (to?.kind === 'tuple' && isAtom(to.items[0], 'global')) return false;
    const source = bindingOf(file, to?.kind === 'tuple' ? to.items[1] : to)?.source;
    return (source?.from === 'element' || source?.from === 'argument') && source.path.length === 0;
  });

/** Whether the timer is set only after a failure. */
export const isRetryTimer = (code: Code, site: CallSite): boolean => isAmong(code, site, callsAfterFailureIn);

const callsAfterFailureIn = (file: FileFacts): readonly number[] =>
  offsetsOf(file, /./, (call) =>
    [...ancestorPairsOf(file, call)].some(([above, below]) => {
      if (below.kind !== 'clause') return false;
      if (above.kind === 'try') return !above.otherwise.includes(below);
      return above.kind === 'with' || atomOrTagOf(below.patterns[0]) === 'error';
    }),
  );

/** Whether the call runs only in some cases: in a branch, or in one of a helper's clauses. */
export const isInBranch = (code: Code, site: CallSite): boolean =>
  (site.function.isPrivate && site.function.heads.length > 1) || isAmong(code, site, callsInBranchesIn);

const callsInBranchesIn = (file: FileFacts): readonly number[] =>
  offsetsOf(file, /./, (call) => !branchesAround(file, call).next().done || enclosing(file, call, 'binary', 'with') !== undefined);

/** Whether the caller counts the replies, or fails when a node does not reply. */
export function areRepliesChecked(code: Code, site: CallSite): boolean {
  const waits = workFrom(code, { sites: [site] }).sites.filter((each) => stepAt(each).calls.endsWith('call'));
  const callers = stepAt(site).calls.endsWith('call') && !site.function.callback ? callersOf(code, site) : [];
  return waits.length > 0 && [site, ...waits, ...callers].some((each) => isAmong(code, each, checkedCallsIn));
}

function checkedCallsIn(file: FileFacts): readonly number[] {
  const localCalls = groupBy(
    file.exprs.filter((e) => e.kind === 'call'),
    (call) => calledFunction(file, call),
  );
  // A helper that checks a parameter checks what its callers pass.
  const sourcesOf = (e: Expr): readonly Expr[] => {
    const source = bindingOf(file, e)?.source;
    if (source?.from !== 'parameter') return inputsOf(file, e);
    const helper = functionClauseOf(file, e)?.def;
    return (helper && localCalls.get(helper)?.flatMap(({ args }) => args[source.index] ?? [])) ?? [];
  };
  return [...reachedFrom(file.exprs.flatMap(valuesCheckedBy), sourcesOf)].flatMap((e) => (e.kind === 'call' ? e.callee.start : []));
}

function valuesCheckedBy(e: Expr): readonly Expr[] {
  if (e.kind === 'binary') return /^[<>]=?$/.test(e.operator) ? [e] : [];
  if (e.kind === 'match' || e.kind === 'arrow') return e.pattern.kind === 'tuple' && e.pattern.items[1]?.kind === 'list' ? [e.value] : [];
  if (e.kind !== 'if' && e.kind !== 'case') return [];
  const fails = [...descendants(e)].some((part) => isAtom(part, 'error') || (part.kind === 'call' && part.name === 'raise'));
  return fails ? [e.kind === 'if' ? e.condition : e.subject] : [];
}
