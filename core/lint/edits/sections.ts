/** Finds a critical section (the statements from a read to the write that depends on it), and wraps it in a closure. */

import { isInTask } from '../../analysis/processes/entry-points';
import { bindingsUsedIn, bindingsUsedOutside } from '../../analysis/values/bindings';
import { statementOf, statementsAfter } from '../../analysis/values/result-branches';
import { ancestorsOf, type FileFacts, functionClauseOf, textOf } from '../../elixir/facts';
import { containsKind, descendants, type Expr } from '../../elixir/ir';
import { contains, type Range, type TextEdit } from '../../text/positions';
import { assignmentCode, codeOf, replaceCode, spanOf, tupleCode } from './code';
import { freshName } from './names';

export interface CriticalStatements {
  readonly statements: readonly Expr[];
  readonly range: Range;
  /** The variables that the section binds and later code uses. */
  readonly exports: readonly string[];
}

/** A longer section probably includes unrelated work, which should not run under a lock. */
const maxLines = 40;

/**
 * Returns the statements from the first to the last of the calls. Undefined if only some of the calls run in a task, or the statements span
 * too many lines.
 */
export function criticalStatementsOf(file: FileFacts, calls: readonly Expr[], mostLines = maxLines): CriticalStatements | undefined {
  const [first] = calls;
  if (!first || new Set(calls.flatMap((e) => (e.kind === 'call' ? isInTask(file, e) : []))).size > 1) return undefined;
  const holds = (e: Expr) => (call: Expr) => contains(e.range, call.range);
  const common = [first, ...ancestorsOf(file, first)].find((e) => calls.every(holds(e)));
  if (!common) return undefined;
  const all = common.kind === 'block' ? common.body : [statementOf(file, common)];
  const indexes = all.flatMap((statement, at) => (calls.some(holds(statement)) ? at : []));
  const statements = all.slice(indexes[0], (indexes.at(-1) ?? 0) + 1);
  return textOf(file, spanOf(statements)).split('\n').length > mostLines ? undefined : sectionFromStatements(file, statements);
}

function sectionFromStatements(file: FileFacts, statements: readonly Expr[]): CriticalStatements {
  const range = spanOf(statements);
  return { statements, range, exports: bindingsUsedOutside(file, statements, range).map(({ name }) => name) };
}

export const exprsOf = ({ statements }: CriticalStatements): readonly Expr[] => statements.flatMap((e) => [...descendants(e)]);

/** Extends a section that exports variables over the next statement, if that ends the block and makes no calls, like `{:ok, balance}`. */
export function withResultStatement(file: FileFacts, section: CriticalStatements): CriticalStatements {
  const [result, ...more] = statementsAfter(file, section.statements.at(-1) as Expr);
  const isPlain = result && more.length === 0 && !containsKind(result, 'call', 'apply');
  return isPlain && section.exports.length > 0 ? sectionFromStatements(file, [...section.statements, result]) : section;
}

export const exportsTupleCode = ({ exports }: CriticalStatements): string => tupleCode(exports);

/** Whether all free variables of `e` are bound before the section, in the same function clause. */
export const isKnownBefore = (file: FileFacts, e: Expr, { range, statements }: CriticalStatements): boolean =>
  bindingsUsedIn(file, e).every(
    ({ at }) =>
      contains(e.range, at.range) ||
      (at.range.end <= range.start && functionClauseOf(file, at) === functionClauseOf(file, statements[0] as Expr)),
  );

/** Wraps the section in the code that `around` generates, and rebinds the variables that later code needs. */
export function wrapSection(file: FileFacts, given: CriticalStatements, around: (body: string) => string, lastStep?: string): TextEdit {
  const section = withResultStatement(file, given);
  const { statements, range } = section;
  const last = statements.at(-1) as Expr;
  if (section.exports.length > 0) {
    const body = [codeOf(file, range), lastStep ?? [], exportsTupleCode(section)].flat().join('\n');
    return replaceCode(file, range, assignmentCode(exportsTupleCode(section), around(body)));
  }
  if (!lastStep) return replaceCode(file, range, around(codeOf(file, range)));
  const isCast = last.kind === 'call' && last.name === 'cast';
  const isPlain = !containsKind(last, 'call');
  const result = freshName(file, last, 'result');
  const [before, after] = isCast
    ? ['', `\n${lastStep}\n:ok`]
    : isPlain
      ? [`${lastStep}\n`, '']
      : [`${result} = `, `\n${lastStep}\n${result}`];
  return replaceCode(file, range, around(codeOf(file, range, [replaceCode(file, last.range, before + codeOf(file, last.range) + after)])));
}
