/** Finds transactions, and the side effects that a rollback cannot undo: mail, requests, broadcasts and cache invalidations. */
import { libraryEntryOf } from '../../../../analysis/calls/call-graph';
import { isRepoCall } from '../../../../analysis/stores/store-calls';
import { bodiesOf, clausesCalledBy } from '../../../../analysis/values/data-flow';
import { ancestorsOf, type FileFacts, type FunctionDef, onceFor } from '../../../../elixir/facts';
import { type Call, calledName, descendants, type Expr } from '../../../../elixir/ir';
import { serviceClientModules } from '../../../../libraries/functions';
import type { LibraryFunction } from '../../../../libraries/library';
import { contains } from '../../../../text/positions';
import { transactionOf } from '../../analysis/commits';
import { type Definition, definitionCalled, type EditScope } from './scope';

/** The innermost call that runs `e` in a transaction. */
export function transactionAround(file: FileFacts, e: Expr): { readonly call: Call; readonly body: Expr } | undefined {
  for (const call of ancestorsOf(file, e)) {
    if (call.kind !== 'call') continue;
    const [fun] = call.args;
    const body = callsTransactionHelper(file, call) && fun?.kind === 'fn' ? fun.clauses[0]?.body : transactionOf(file, call)[0]?.body;
    if (body && contains(body.range, e.range)) return { call, body };
  }
  return undefined;
}

/** The private functions that an edit adds where `Repo.transact/1` does not fit. */
export const transactionHelperNames = { opening: 'atomically', joining: 'within_transaction', keeping: 'holding_locks' } as const;

export const isTransactionHelper = (name: string): boolean => Object.values<string>(transactionHelperNames).includes(name);

/** A function of the project may have such a name too, so its body must open a transaction. */
export const callsTransactionHelper = (file: FileFacts, call: Call): boolean =>
  isTransactionHelper(call.name) && clausesCalledBy(file, call).some((clause) => [...descendants(clause)].some(isTransaction));

const maxCallDepth = 4;

/**
 * Whether `e` or a function that it calls has a side effect or slow work outside a transaction. `seen` are the calls that were observed
 * to have one during the race.
 */
export function hasEffect(scene: EditScope, file: FileFacts, e: Expr, seen: readonly Expr[], hops = maxCallDepth): boolean {
  return [...descendants(e)].some((call) => {
    if ((call.kind !== 'call' && call.kind !== 'capture') || transactionAround(file, call)) return false;
    if (
      seen.includes(call) ||
      isSlowCall(scene, call) ||
      hasExternalEffect(libraryEntryOf(scene.project.code, { calls: calledName(call) }))
    )
      return true;
    const callee = hops > 0 ? definitionCalled(scene, call) : undefined;
    return callee !== undefined && functionHasEffect(scene, callee, hops - 1);
  });
}

const hasEffectCache = onceFor((_: FunctionDef) => new Map<number, boolean>());

function functionHasEffect(scene: EditScope, { file, def }: Definition, hops: number): boolean {
  const answer = hasEffectCache(def).get(hops) ?? bodiesOf(def).some((body) => hasEffect(scene, file, body, [], hops));
  hasEffectCache(def).set(hops, answer);
  return answer;
}

export const hasExternalEffect = (library: LibraryFunction | undefined): boolean =>
  /^(?:sends mail|asks another system|tells all nodes|clears cache)$/.test(library?.does ?? '');

export const isTransaction = (e: Expr): boolean => e.kind === 'call' && isRepoCall(e) && e.name.startsWith('transact');

export const isRaiseThrowOrExit = (e: Expr): boolean =>
  e.kind === 'call' && e.module === 'Kernel' && /^(?:raise|reraise|throw|exit)$/.test(e.name);

const slowCallPattern =
  /^(?:Bcrypt|Argon2|Pbkdf2|Scrypt|Comeonin|:bcrypt)\.|\.(?:hash_pwd_salt|verify_pass|no_user_verify|pbkdf2\w*)$|^(?:Process|:timer)\.sleep$|^(?:System|:os)\.(?:cmd|shell)$/;

/** Whether `e` hashes a password, sleeps, runs a program or waits for another system. */
export const isSlowCall = ({ project }: EditScope, e: Expr): boolean =>
  (e.kind === 'call' || e.kind === 'capture') &&
  (slowCallPattern.test(calledName(e)) ||
    (serviceClientModules.includes(e.module ?? '') && /^(?:get|head)!?$/.test(e.name)) ||
    libraryEntryOf(project.code, { calls: calledName(e) })?.does === 'asks another system');
