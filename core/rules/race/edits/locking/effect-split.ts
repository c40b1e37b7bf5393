/**
 * Splits the statements that move into a transaction from their trailing side effects (mail, broadcasts), which must run after the commit.
 */
import { usesVariableBoundIn } from '../../../../analysis/values/bindings';
import { clausesOf, resultsOf } from '../../../../analysis/values/data-flow';
import { patternHasTag, wholeValueVariables } from '../../../../analysis/values/pattern-matching';
import { type FileFacts, parentOf, textOf } from '../../../../elixir/facts';
import { type Call, type Expr, soleStatementOf } from '../../../../elixir/ir';
import { replace } from '../../../../lint/edits/basic';
import { assignmentCode, codeOf, spanOf } from '../../../../lint/edits/code';
import { deferEffects, isCallDisjointFrom } from '../../../../lint/edits/deferred';
import { contains, type TextEdit } from '../../../../text/positions';
import { isError, type ResultKind, resultKindsOf } from './results';
import { definitionCalled, type EditScope } from './scope';

interface MovedStatements {
  readonly scene: EditScope;
  readonly file: FileFacts;
  readonly statements: readonly Expr[];
  /** The expressions that must stay in the transaction. `write` is the last of them. */
  readonly operations: readonly Expr[];
  readonly write: Expr;
  acts(e: Expr): boolean;
}

export interface EffectSplit {
  /** The last statement, or the part of it with which the transaction ends. */
  readonly value: Expr;
  /** Edits that remove the side effects from the statements. */
  readonly edits: readonly TextEdit[];
  /** The kinds of value that the transaction's function can return. */
  readonly results: readonly ResultKind[];
  /** Returns the code that consumes the transaction's `result` and runs the side effects. `name` is an unused variable name. */
  around(result: string, name: string): string;
}

export function splitOffEffects(moved: MovedStatements): EffectSplit {
  const { scene, file, statements } = moved;
  const last = statements.at(-1) as Expr;
  const whole = last.kind === 'match' ? last.value : last;
  const value = partBeforeEffects(moved, whole, whole === last);
  const results = resultKindsOf(scene, file, value);
  const bound = (code: string) => (last.kind === 'match' ? assignmentCode(codeOf(file, last.pattern.range), code) : code);
  if (value.range.start !== whole.range.start) {
    const around = (result: string, name: string) =>
      `${result === name ? '' : `${assignmentCode(name, result)}\n\n`}${codeOf(file, whole.range, [replace(value.range, name)])}`;
    return { value, edits: [], results, around };
  }
  const piped = (from: Expr, to: Expr) => codeOf(file, { start: from.range.end, end: to.range.end }).replace(/^\s*\|>/, '\n|>');
  if (value !== whole) return { value, edits: [], results, around: (result) => bound(result + piped(value, whole)) };

  const stage = errorPassingStage(moved, value);
  const [input] = stage?.args ?? [];
  if (stage && input) {
    const edits = [replace({ start: input.range.end, end: stage.range.end }, '')];
    return {
      value,
      edits,
      results: [...resultKindsOf(scene, file, input), ...resultKindsOf(scene, file, value, stage)],
      around: (result) => bound(result + piped(input, stage)),
    };
  }
  return (value === last ? splitWithMarkers(moved, results) : undefined) ?? { value, edits: [], results, around: bound };
}

const usesMovedVariable = ({ file, statements }: MovedStatements, parts: readonly Expr[], end: number): boolean =>
  parts.some((part) => usesVariableBoundIn(file, part, { start: spanOf(statements).start, end }));

/**
 * Returns the part of `e` before its side effects: `… |> Repo.update()` in `… |> Repo.update() |> broadcast()`, or the subject of a `case`
 * whose clauses have the effects.
 */
function partBeforeEffects(moved: MovedStatements, e: Expr, isStatement: boolean): Expr {
  const isCase = e.kind === 'case' && (isStatement || e.subject.range.start === e.range.start);
  const [input, ...others] = e.kind === 'call' && e.piped ? e.args : isCase ? [e.subject, ...e.clauses] : [];
  if (!input || !contains(input.range, moved.write.range) || !moved.acts(e) || usesMovedVariable(moved, others, input.range.end)) return e;
  return input.range.start === e.range.start ? partBeforeEffects(moved, input, false) : input;
}

/**
 * Returns the last pipe stage of the only successful branch, if it has a side effect and passes errors through unchanged. Such a stage can
 * be moved after the transaction.
 */
function errorPassingStage(moved: MovedStatements, value: Expr): Call | undefined {
  const { scene, file, write, acts } = moved;
  const stage = resultsOf(value).find(({ range }) => contains(range, write.range));
  const [input, ...others] = stage?.kind === 'call' && stage.piped ? stage.args : [];
  if (stage?.kind !== 'call' || !input || !contains(input.range, write.range) || acts(input) || !acts(stage)) return undefined;
  const callee = definitionCalled(scene, stage);
  if (
    !callee ||
    usesMovedVariable(moved, others, stage.range.start) ||
    !resultKindsOf(scene, file, value, stage).every((kind) => kind === 'error')
  )
    return undefined;
  const rest = clausesOf(callee.def).filter(({ patterns: [pattern] }) => !pattern || !patternHasTag(pattern, 'ok'));
  const passes = rest.every(({ patterns: [pattern], body }) => {
    const returned = textOf(callee.file, (soleStatementOf(body) ?? body).range);
    return [pattern ?? body, ...wholeValueVariables(pattern)].some(({ range }) => textOf(callee.file, range) === returned);
  });
  return rest.length > 0 && passes ? stage : undefined;
}

/** Makes the transaction return a marker for the branch that it took. The rest of that branch then runs after the commit. */
function splitWithMarkers(moved: MovedStatements, results: readonly ResultKind[]): EffectSplit | undefined {
  const { scene, file, statements, operations, write, acts } = moved;
  const last = statements.at(-1) as Expr;
  const acting = resultsOf(last).filter((result) => acts(blockEndedBy(file, result)));
  const isOkFree = acting.length === 1 && resultKindsOf(scene, file, last, acting[0]).every(isError);
  const deferral = deferEffects(file, statements, operations, write, (e) => isCallDisjointFrom(e, operations) && acts(e), isOkFree);
  // A failed write has aborted the transaction, so a marker for it would not be committed.
  const mayFail = (tail: readonly Expr[]) =>
    (tail[0]?.range.start ?? 0) > write.range.start && resultKindsOf(scene, file, tail.at(-1)).some(isError);
  if (!deferral?.tails[0] || deferral.tails.some((tail) => mayFail(tail.statements))) return undefined;
  const { tails, edits, after } = deferral;
  const isPair = tails.every(({ marker }) => /^\{:ok, \w+\}$/.test(marker));
  const marked: readonly ResultKind[] = isOkFree ? ['ok', ...resultKindsOf(scene, file, last, acting[0])] : results;
  return { value: last, edits, results: isPair ? marked : ['unknown'], around: after };
}

function blockEndedBy(file: FileFacts, result: Expr): Expr {
  const around = parentOf(file, result);
  return around?.kind === 'block' ? around : result;
}
