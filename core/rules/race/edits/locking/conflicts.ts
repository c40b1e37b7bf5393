/** Names the lines that would do harm under a new lock, or in a new transaction. No run clears them: they need a person. */

import { defineCallSearch, findInExpr, libraryEntryOf } from '../../../../analysis/calls/call-graph';
import { isInTask } from '../../../../analysis/processes/entry-points';
import { runOf } from '../../../../analysis/requests/call-effects';
import { isPureCall } from '../../../../analysis/stores/backing';
import { bodiesOf, calledFunction, precedes } from '../../../../analysis/values/data-flow';
import { type FileFacts, type FunctionDef, functionClauseOf } from '../../../../elixir/facts';
import { type Call, calledName, callsBelow, descendants } from '../../../../elixir/ir';
import { conflictAt, shortNameOf } from '../../../../lint/edits/places';
import type { Conflict } from '../../../../lint/rule';
import { contains } from '../../../../text/positions';
import { rowWriteSearch, sendsHttpResponse } from '../../analysis/commits';
import { mayBeOnRepo } from '../repo-functions';
import { hasEffect, hasExternalEffect, isTransaction, transactionAround } from './effects';
import { type ExprSite, risksOf, slowSiteIn } from './hazards';
import { definitionCalled, type EditScope } from './scope';
import type { TransactionEdits } from './transaction';

/** A dynamic call such as `handler.run(…)` may do anything. Absinthe and message brokers call their broadcast `publish`. */
const possibleEffectPattern = /^(?:[a-z_]\w*|\?)\.|^Kernel\.apply$|\.publish!?$/;

/** Searches for effects outside the database. */
const externalEffectSearch = defineCallSearch(/./, (code, step) => {
  const library = libraryEntryOf(code, step);
  return library ? hasExternalEffect(library) : possibleEffectPattern.test(step.calls) && !step.calls.startsWith('repo.');
});

/** The call depth searched for effects. Deeper than in rules, because a missed request would run while the row is locked. */
const effectSearchDepth = 8;

const actsOutsideDatabase = (scene: EditScope, file: FileFacts, call: Call): boolean =>
  !transactionAround(file, call) &&
  (sendsHttpResponse(call) ||
    /broadcast|notify|Cache\./.test(calledName(call)) ||
    hasEffect(scene, file, call, []) ||
    findInExpr(externalEffectSearch, scene.project.code, file, call, effectSearchDepth) !== undefined);

/** Whether a call may act outside the database. Without a run to show what it does, unknown code after the last update counts. */
export const mustFollowCommit = (scene: EditScope, file: FileFacts, update: Call, call: Call): boolean =>
  actsOutsideDatabase(scene, file, call) ||
  (call !== update && !transactionAround(file, call) && precedes(file, update, call) && callsImpureForeignCode(scene, file, call));

/**
 * Whether the call reaches impure code in another module, other than Ecto, directly or through local functions. Such code may have any
 * effect.
 */
function callsImpureForeignCode(scene: EditScope, file: FileFacts, call: Call, seen = new Set<FunctionDef>()): boolean {
  if (!call.local) return !mayBeOnRepo(scene, file, call) && !isPureCall(scene.project.code, call) && !call.module?.startsWith('Ecto.');
  const def = calledFunction(file, call);
  if (!def || seen.has(def)) return false;
  seen.add(def);
  return def.clauses.some(({ clause }) =>
    [...descendants(clause)].some((e) => e.kind === 'call' && callsImpureForeignCode(scene, file, e, seen)),
  );
}

/** Whether the call runs anything that is not known to only compute, log or use the database. */
export const hasUnseenEffect = (scene: EditScope, file: FileFacts, call: Call): boolean =>
  calledName(call) !== 'IO.inspect' &&
  runOf(scene.project.code, [[call, file]], () => false).effects.some(({ kind }) => kind === 'unknown' || kind === 'broadcasts');

const innermostOf = (calls: readonly Call[]): readonly Call[] =>
  calls.filter((call) => !calls.some((other) => other !== call && contains(call.range, other.range)));

/** A function that both writes a row and broadcasts cannot leave the transaction as a whole, so this finds the broadcast in it. */
function effectsBehind(scene: EditScope, file: FileFacts, call: Call, hops = 3): readonly ExprSite[] {
  const callee = hops > 0 && findInExpr(rowWriteSearch, scene.project.code, file, call) ? definitionCalled(scene, call) : undefined;
  const acting = bodiesOf(callee?.def)
    .flatMap(callsBelow)
    .filter((each) => callee && actsOutsideDatabase(scene, callee.file, each));
  return callee && acting.length > 0
    ? innermostOf(acting).flatMap((each) => effectsBehind(scene, callee.file, each, hops - 1))
    : [{ file, e: call }];
}

const review = ({ file, e }: ExprSite, consequence: string, remainsAs?: string): Conflict => ({
  ...conflictAt(file, e, `\`${shortNameOf(file, e)}\` ${consequence}`),
  needsReview: true,
  ...(remainsAs && { remainsAs }),
});

const risksOfNewTransaction = (scene: EditScope, file: FileFacts, { held, value }: TransactionEdits) => {
  const clause = value && functionClauseOf(file, value)?.clause;
  return clause && risksOf(scene, [{ file, clause, held, moved: held.filter((e) => !transactionAround(file, e)) }]);
};

/** Finds a transaction after whose rollback the code goes on. Inside a new one, nothing can: not even a savepoint contains a rollback. */
export function handledRollbackIn(scene: EditScope, file: FileFacts, built: TransactionEdits): ExprSite | undefined {
  const opensTransaction = ({ file: home, e }: ExprSite): boolean =>
    e.kind === 'call' && runOf(scene.project.code, [[e, home]], () => false).exprs.some(([part]) => isTransaction(part));
  return risksOfNewTransaction(scene, file, built)?.aborting.find((site) => site.e !== built.value && opensTransaction(site));
}

/** `update` is the last write under the lock. */
export function transactionConflictsOf(scene: EditScope, file: FileFacts, update: Call, built: TransactionEdits): readonly Conflict[] {
  const { held, value, movesEffect } = built;
  const calls = held.filter((e): e is Call => e.kind === 'call' && !isInTask(file, e));
  const isSlow = (call: Call): boolean => slowSiteIn(scene, file, [call]) !== undefined;
  const slow = [
    ...calls.filter(isSlow).map((e) => ({ file, e })),
    slowSiteIn(
      scene,
      file,
      held.filter(({ kind }) => kind !== 'call'),
    ),
  ].find(Boolean);
  const acts = (call: Call): boolean =>
    actsOutsideDatabase(scene, file, call) || (mustFollowCommit(scene, file, update, call) && hasUnseenEffect(scene, file, call));
  const early = innermostOf(movesEffect ? calls.filter((call) => !isTransaction(call) && acts(call)) : []).filter(
    (call) => call !== slow?.e,
  );
  const risks = risksOfNewTransaction(scene, file, built);
  const waiting = early.length > 0 || slow ? undefined : risks?.slow.find(({ e }) => !contains(e.range, update.range));
  return [
    ...(slow
      ? [
          review(
            slow,
            'can be slow, and would run while the row is locked. Move the slow work before the lock, or after the commit.',
            'effect-in-transaction',
          ),
        ]
      : []),
    ...early
      .flatMap((call) => effectsBehind(scene, file, call))
      .map((site) =>
        review(
          site,
          'would run before the commit. If it acts outside the database, move it after the transaction.',
          /broadcast|notify|[cC]ache/.test(calledName(site.e)) ? 'told-before-commit' : 'effect-in-transaction',
        ),
      ),
    ...(waiting
      ? [review(waiting, 'would run in the transaction. Move it out if it can take long, or if another process then reads the row.')]
      : []),
    ...(risks?.aborting ?? [])
      .filter(({ e }) => e !== value)
      .slice(0, maxAbortingWrites)
      .map(abortConflictAt),
  ];
}

const maxAbortingWrites = 3;

const abortConflictAt = ({ file, e }: ExprSite): Conflict =>
  e.kind === 'try'
    ? {
        ...conflictAt(file, e, 'This goes on after a database error, which would abort the new transaction. Rescue outside of it.'),
        needsReview: true,
      }
    : review({ file, e }, 'would abort the new transaction if the database refuses it. Return its error, or pass `mode: :savepoint`.');
