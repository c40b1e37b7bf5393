/** What a `start_link` answers when another process has the name already. */

import { usesVariableBoundIn } from '../../analysis/values/bindings';
import { clausesCalledBy, definitionOf, resultsOf } from '../../analysis/values/data-flow';
import { mayMatch } from '../../analysis/values/pattern-matching';
import { ancestorsOf, type FileFacts, type FunctionClause, firstFound, parentOf } from '../../elixir/facts';
import { type Call, type Clause, type Expr, isAtom, tagOf, tupleItems } from '../../elixir/ir';

/** `error`: `{:error, {:already_started, pid}}` as it comes; `foreign`: `{:ok, pid}` with the pid of the other process. */
export interface TakenAnswer {
  readonly kind: 'error' | 'foreign';
  /** What is answered. */
  readonly at: Expr;
}

/** What the clause answers when `start` fails because the name is taken; undefined where it is neither of these, or not known. */
export function answerWhenTaken(file: FileFacts, clause: FunctionClause, start: Call): TakenAnswer | undefined {
  const results = resultsOf(clause.clause.body);
  if (results.includes(start)) return { kind: 'error', at: start };
  const parent = parentOf(file, start);
  // `{:ok, pid} = start` raises, and `with {:ok, pid} <- start` hands the error on.
  if (parent?.kind === 'match' && parent.pattern.kind === 'tuple')
    return tagOf(parent.pattern) === 'ok' ? { kind: 'error', at: start } : undefined;
  if (parent?.kind === 'arrow') {
    const by = parentOf(file, parent);
    if (by?.kind !== 'with' || tagOf(parent.pattern) !== 'ok') return undefined;
    return by.otherwise.length === 0 ? { kind: 'error', at: start } : answerOf(file, by.otherwise);
  }
  const clauses = firstFound(results, (result) => branchesOn(file, result, start));
  return clauses && answerOf(file, clauses);
}

/** The clauses that take the answer of `start`, of a `case` around the result or of a function that it is handed to. */
function branchesOn(file: FileFacts, result: Expr, start: Call): readonly Clause[] | undefined {
  if (result.kind === 'call' && result.args[0] && definitionOf(file, result.args[0]) === start) return clausesCalledBy(file, result);
  return firstFound(ancestorsOf(file, result), (at) =>
    at.kind === 'case' && definitionOf(file, at.subject) === start ? at.clauses : undefined,
  );
}

function answerOf(file: FileFacts, clauses: readonly Clause[]): TakenAnswer | undefined {
  const taking = clauses.find((clause) => mayMatch(clause.patterns[0], ['error', ['already_started', undefined]]));
  if (!taking || taking.guard) return undefined;
  const answers = resultsOf(taking.body).map((at): TakenAnswer | undefined => {
    const [tag, value] = tupleItems(at, 2);
    if (isAtom(tag, 'ok') && value?.kind === 'variable' && isBoundIn(file, value, taking)) return { kind: 'foreign', at };
    if (isAtom(tag, 'error')) return { kind: 'error', at };
    return at.kind === 'variable' && isBoundIn(file, at, taking) ? { kind: 'error', at } : undefined;
  });
  return answers.every((answer) => answer?.kind === answers[0]?.kind) ? answers[0] : undefined;
}

const isBoundIn = (file: FileFacts, e: Expr, { patterns }: Clause): boolean =>
  patterns.some(({ range }) => usesVariableBoundIn(file, e, range));
