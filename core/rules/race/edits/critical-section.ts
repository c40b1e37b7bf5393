/** The statements from a read to the write that depends on it, and suggestions that run them under a lock. */

import { findIn, searchFor } from '../../../analysis/calls/call-graph';
import { hasEffect } from '../../../analysis/calls/external-effects';
import { isInTask } from '../../../analysis/processes/entry-points';
import type { Code } from '../../../analysis/summaries/project-code';
import { bindingsUsedIn, bindingsUsedOutside } from '../../../analysis/values/bindings';
import { calledFunction, everyCallSeen, localCallsOf } from '../../../analysis/values/data-flow';
import { statementOf, statementsAfter } from '../../../analysis/values/result-branches';
import { ancestorsOf, type FileFacts, type FunctionDef, functionClauseOf } from '../../../elixir/facts';
import { type Call, callsBelow, descendants, type Expr, hasPart } from '../../../elixir/ir';
import { assigned, codeOf, elixir, replaceCode, spanOf, tupleCode } from '../../../lint/edits/code';
import { withoutLeftovers } from '../../../lint/edits/leftovers';
import { freshName } from '../../../lint/edits/names';
import type { Suggestion } from '../../../lint/rule';
import { contains, type Range, type TextEdit } from '../../../text/positions';

export interface Section {
  readonly statements: readonly Expr[];
  readonly range: Range;
  /** Variables that it binds and later code uses. */
  readonly exports: readonly string[];
}

/** From the first to the last of the calls. Undefined where they run in different processes. */
export function sectionOf(file: FileFacts, calls: readonly Expr[]): Section | undefined {
  const [first] = calls;
  if (!first || new Set(calls.flatMap((e) => (e.kind === 'call' ? isInTask(file, e) : []))).size > 1) return undefined;
  const holds = (e: Expr) => (call: Expr) => contains(e.range, call.range);
  const common = [first, ...ancestorsOf(file, first)].find((e) => calls.every(holds(e)));
  if (common?.kind !== 'block') return common && sectionWith(file, [statementOf(file, common)]);
  const indexes = common.body.flatMap((statement, at) => (calls.some(holds(statement)) ? at : []));
  return sectionWith(file, common.body.slice(indexes[0], (indexes.at(-1) ?? 0) + 1));
}

function sectionWith(file: FileFacts, statements: readonly Expr[]): Section {
  const range = spanOf(statements);
  return { statements, range, exports: bindingsUsedOutside(file, statements, range).map(({ name }) => name) };
}

export const exprsOf = ({ statements }: Section): readonly Expr[] => statements.flatMap((e) => [...descendants(e)]);

/** With the block's result, where that only returns the section's variables: `{:ok, balance}`. */
export function withResult(file: FileFacts, section: Section): Section {
  const [result, ...more] = statementsAfter(file, section.statements.at(-1) as Expr);
  const isPlain = result && more.length === 0 && !hasPart(result, 'call', 'apply');
  return isPlain && section.exports.length > 0 ? sectionWith(file, [...section.statements, result]) : section;
}

export const exportsOf = ({ exports }: Section): string => tupleCode(exports);

/** Whether the expression can be evaluated before the section starts. */
export const isKnownBefore = (file: FileFacts, e: Expr, { range, statements }: Section): boolean =>
  bindingsUsedIn(file, e).every(
    ({ at }) =>
      contains(e.range, at.range) ||
      (at.range.end <= range.start && functionClauseOf(file, at) === functionClauseOf(file, statements[0] as Expr)),
  );

/** Removes the private functions that only these calls use, and that the `edits` do not name again. */
export function withoutHelpers(file: FileFacts, calls: readonly Call[], edits: readonly TextEdit[]): readonly TextEdit[] {
  const [gone, unused] = [new Set(calls), new Set<FunctionDef>()];
  for (const call of gone) {
    const def = calledFunction(file, call);
    if (!def || !everyCallSeen(file, def) || !localCallsOf(file, def).every((site) => gone.has(site))) continue;
    if (edits.some(({ newText }) => new RegExp(String.raw`(?<![\w.])${def.name.replace('?', '\\?')}\(`).test(newText))) continue;
    unused.add(def);
    for (const inner of def.clauses.flatMap(({ clause }) => callsBelow(clause))) gone.add(inner);
  }
  const isOfOne = ({ range }: TextEdit): boolean =>
    [...unused].some(({ clauses }) => clauses.some(({ nameRange }) => contains(range, nameRange)));
  return unused.size > 0 ? withoutLeftovers(file, calls).filter(isOfOne) : [];
}

/** Puts the section into the function that `around` writes, and hands out the variables that later code needs. */
export function wrap(file: FileFacts, given: Section, around: (body: string) => string, lastStep?: string): TextEdit {
  const section = withResult(file, given);
  const { statements, range } = section;
  const last = statements.at(-1) as Expr;
  if (section.exports.length > 0) {
    const body = [codeOf(file, range), lastStep ?? [], exportsOf(section)].flat().join('\n');
    return replaceCode(file, range, assigned(exportsOf(section), around(body)));
  }
  if (!lastStep) return replaceCode(file, range, around(codeOf(file, range)));
  const isCast = last.kind === 'call' && last.name === 'cast';
  const isPlain = !hasPart(last, 'call');
  const result = freshName(file, last, 'result');
  const [before, after] = isCast
    ? ['', `\n${lastStep}\n:ok`]
    : isPlain
      ? [`${lastStep}\n`, '']
      : [`${result} = `, `\n${lastStep}\n${result}`];
  return replaceCode(file, range, around(codeOf(file, range, [replaceCode(file, last.range, before + codeOf(file, last.range) + after)])));
}

export interface Lock {
  /** Code for what is locked. */
  readonly resource: string;
  /** The store is memory of this node. */
  readonly isLocal: boolean;
  /** Nothing shows that the nodes which share the store are connected. */
  readonly mayBeApart?: boolean;
  /** A call that returns once an asynchronous write has been applied. */
  readonly barrier?: Call | undefined;
}

const effects = searchFor(/./, (_, step) => hasEffect(step) || /^(?:File\.(?:write|rm|rename|cp)|System\.(?:cmd|shell))/.test(step.calls));

/** Withheld where a partition would let both sides reach a database or service, and where the function would call itself with the lock held. */
export function lockSuggestion(
  code: Code,
  file: FileFacts,
  section: Section,
  { resource, isLocal, mayBeApart, barrier }: Lock,
): Suggestion | undefined {
  const own = section.statements[0] && functionClauseOf(file, section.statements[0])?.def;
  if (exprsOf(section).some((e) => e.kind === 'call' && own && calledFunction(file, e) === own)) return undefined;
  if (!isLocal && section.statements.some((statement) => findIn(effects, code, file, statement, 1))) return undefined;
  if (barrier && !isKnownBefore(file, barrier, section)) return undefined;
  const lastStep = barrier && `# Wait for the cast to be handled before the lock is released.\n_ = ${codeOf(file, barrier.range)}`;
  const inCluster = (body: string) => elixir`
    :global.trans({${resource}, self()}, fn ->
      ${body}
    end)`;
  const onNode = (body: string) => elixir`
    :global.trans(
      {${resource}, self()},
      fn ->
        ${body}
      end,
      [node()]
    )`;
  return {
    title: isLocal ? 'Read and write under a lock on this node' : 'Read and write under a :global.trans lock',
    caveat: `Every writer must take the lock.${isLocal ? '' : mayBeApart ? ' It needs connected nodes, and no cluster was found.' : ' It does not hold across a partition.'}`,
    edits: [wrap(file, section, isLocal ? onNode : inCluster, lastStep)],
  };
}
