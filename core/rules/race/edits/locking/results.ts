/** Classifies the values that code can return, to decide when a transaction around it commits or rolls back. */

import { defineCallSearch, findInExpr } from '../../../../analysis/calls/call-graph';
import { isRepoCall } from '../../../../analysis/stores/store-calls';
import { bindingOf } from '../../../../analysis/values/bindings';
import { bodiesOf, branchesOf, exprsRunBy } from '../../../../analysis/values/data-flow';
import { type FileFacts, parentOf } from '../../../../elixir/facts';
import { atomOrTagOf, type Call, calledModuleOf, descendants, type Expr, tagOf, tupleItems } from '../../../../elixir/ir';
import { hasAnyEffect } from '../../../../libraries/functions';
import { isOneOf } from '../../../../text/one-of';
import { rowWriteSearch } from '../../analysis/commits';
import { mayBeOnRepo, originOfCall } from '../repo-functions';
import { isUnconstrainedWrite } from './constraints';
import { isRaiseThrowOrExit, transactionAround } from './effects';
import { definitionCalled, definitionNamed, type EditScope } from './scope';

/**
 * `ok` is `{:ok, _}` and `error` is `{:error, _}`. `failure` is any other error, such as that of an `Ecto.Multi`. `:ok` is the bare atom.
 */
export type ResultKind = 'ok' | 'error' | 'failure' | ':ok' | 'other' | 'unknown';

export const isError = (kind: ResultKind): boolean => kind === 'error' || kind === 'failure';

const maxCallDepth = 6;

/** Returns the kinds of value that `e` can evaluate to, ignoring the branch `without`. */
export function resultKindsOf(
  scene: EditScope,
  file: FileFacts,
  e: Expr | undefined,
  without?: Expr,
  hops = maxCallDepth,
): readonly ResultKind[] {
  const of = (parts: readonly (Expr | undefined)[]) => [...new Set(parts.flatMap((x) => resultKindsOf(scene, file, x, without, hops)))];
  if (!e) return ['other'];
  if (e === without) return [];
  switch (e.kind) {
    case 'block':
      return of([e.body.at(-1)]);
    case 'match':
      return of([e.value]);
    case 'if':
      return of([e.consequent, e.alternative]);
    case 'binary':
      return /^(?:\|\||&&)$/.test(e.operator) ? of([e.left, e.right]) : ['other'];
    case 'case':
    case 'cond':
      return of(branchesOf(e));
    case 'with':
      return [
        ...of(branchesOf(e)),
        ...(e.otherwise.length > 0 ? [] : e.steps.flatMap((step) => kindsUnmatchedByStep(scene, file, step, hops))),
      ];
    case 'variable': {
      const source = bindingOf(file, e)?.source;
      if (source?.from !== 'value') return ['unknown'];
      return source.path.length === 0
        ? of([source.expr]).filter((kind) => !kindsMatchedByEarlierClauses(file, e).includes(kind))
        : ['other'];
    }
    case 'call':
      return e.module === 'Kernel' && e.name === 'tap' ? of([e.args[0]]) : resultKindsOfCall(scene, file, e, hops);
    default:
      return [kindOfLiteral(e)];
  }
}

/** For a variable bound by a `case` clause, returns `ok` for each earlier clause that matches every `{:ok, _}`. */
function kindsMatchedByEarlierClauses(file: FileFacts, variable: Expr): readonly ResultKind[] {
  const clause = bindingOf(file, variable)?.clause;
  const around = clause && parentOf(file, clause);
  const earlier = clause && around?.kind === 'case' ? around.clauses.slice(0, around.clauses.indexOf(clause)) : [];
  return earlier.flatMap(({ patterns: [pattern], guard }) =>
    !guard && tagOf(pattern) === 'ok' && tupleItems(pattern, 2)[1]?.kind === 'variable' ? 'ok' : [],
  );
}

function kindOfLiteral(e: Expr): ResultKind {
  const [tag, isPair] = [atomOrTagOf(e), tupleItems(e, 2).length > 0];
  if (tag === 'error') return isPair ? 'error' : 'failure';
  if (tag === 'ok') return isPair ? 'ok' : e.kind === 'atom' ? ':ok' : 'other';
  return isOneOf(e.kind, 'atom', 'tuple', 'list', 'map', 'string', 'integer', 'float') ? 'other' : 'unknown';
}

/** Returns the result kinds that fail to match a `with` step. Without an `else`, the `with` returns them. */
function kindsUnmatchedByStep(scene: EditScope, file: FileFacts, step: Expr, hops: number): readonly ResultKind[] {
  if (step.kind !== 'arrow') return [];
  const matched = step.guard ? undefined : kindOfLiteral(step.pattern);
  return resultKindsOf(scene, file, step.value, undefined, hops).filter((kind) => kind !== matched || (kind !== 'ok' && kind !== ':ok'));
}

function resultKindsOfCall(scene: EditScope, file: FileFacts, call: Call, hops: number): readonly ResultKind[] {
  const { module, name, args } = call;
  if (isRaiseThrowOrExit(call)) return [];
  if (name === 'insert' && hasAnyEffect(call, 'inserts job')) return ['ok', 'error'];
  if (module === 'Enum' && name === 'each') return [':ok'];
  const ofBody = (): readonly ResultKind[] => {
    const callee = hops > 0 ? definitionNamed(scene, calledModuleOf(call), name, args.length) : undefined;
    return callee ? bodiesOf(callee.def).flatMap((body) => resultKindsOf(scene, callee.file, body, undefined, hops - 1)) : ['unknown'];
  };
  // Other code under the name of Ecto's function may fail as that does, and may also return anything else.
  const likeEcto = (kinds: readonly ResultKind[], isEcto: boolean) => [...new Set([...kinds, ...(isEcto ? [] : ofBody())])];
  if (isRepoCall(call)) {
    if (name === 'rollback') return [];
    if (/^transact(?:ion)?$/.test(name))
      return likeEcto(['ok', args[0]?.kind === 'fn' ? 'error' : 'failure'], originOfCall(scene, file, call) !== 'other');
    if (/^(?:insert|update|delete|insert_or_update)$/.test(name)) return likeEcto(['ok', 'error'], mayBeOnRepo(scene, file, call));
    if (!definitionCalled(scene, call)) return ['other'];
  }
  return [...new Set(ofBody())];
}

/** Whether a branch writes and then returns an error, as one that counts failed attempts does. A rollback would undo that. */
export const writesAndFails = ({ project }: EditScope, file: FileFacts, code: readonly Expr[]): boolean =>
  exprsRunBy(file, code).some(
    (e) =>
      e.kind === 'block' &&
      atomOrTagOf(e.body.at(-1)) === 'error' &&
      e.body.slice(0, -1).some((statement) => findInExpr(rowWriteSearch, project.code, file, statement)),
  );

const fallibleWriteSearch = defineCallSearch(/[Rr]epo/, (_, { calls }) =>
  /(?:^repo|Repo)\.(?:insert|update|delete|insert_or_update|transact(?:ion)?)$/.test(calls),
);

/** Whether the code may return an error after which the transaction around it can only roll back. */
export const mayAbort = ({ project }: EditScope, file: FileFacts, code: readonly Expr[]): boolean =>
  code.some((e) => findInExpr(fallibleWriteSearch, project.code, file, e, maxCallDepth));

/**
 * Whether the code ignores the result of a write that may fail, such as an audit entry. In a transaction, that failure would roll back
 * everything else.
 */
export const ignoresFailure = (scene: EditScope, file: FileFacts, code: readonly Expr[], isExempt: (e: Expr) => boolean): boolean =>
  [...code.slice(0, -1), ...code.flatMap((e) => [...descendants(e)]).flatMap((e) => (e.kind === 'block' ? e.body.slice(0, -1) : []))]
    .map((e) => (e.kind === 'match' && e.pattern.kind === 'variable' && e.pattern.name.startsWith('_') ? e.value : e))
    .filter((e) => e.kind === 'call' && !isExempt(e) && !transactionAround(file, e) && !isUnconstrainedWrite(scene, file, e))
    .some((e) => resultKindsOf(scene, file, e).some(isError) && mayAbort(scene, file, [e]));
