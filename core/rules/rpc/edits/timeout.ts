/** Adds a timeout as the last argument of a remote call, where a call that times out then fails visibly. */

import { codeAround } from '../../../analysis/summaries/project-code';
import { exprsRunBy } from '../../../analysis/values/data-flow';
import { numberOf } from '../../../analysis/values/evaluation/evaluate';
import { isLogging } from '../../../analysis/values/logging';
import { resultOccurrencesOf, usesOfValue } from '../../../analysis/values/result-branches';
import { enclosing, type FileFacts, parentOf } from '../../../elixir/facts';
import { type Call, type Expr, hasPart, isAtom, labelOf } from '../../../elixir/ir';
import { libraryFunctionOf } from '../../../libraries/functions';
import { type Attempt, noEdit } from '../../../lint/edits/attempt';
import { appendArgument } from '../../../lint/edits/basic';
import { spliceArguments, suggestTemplate } from '../../../lint/edits/code';
import { defaultTimeout, placeholderValue } from '../../../lint/edits/settings';
import type { ProjectFacts } from '../../../project/project';
import { hasOptionsWithoutTimeout } from '../../../project/usage/remote';
import type { Place } from '../../../text/positions';
import { contains } from '../../../text/positions';
import { isRaiseVisible, isResultVisible } from './visible-failure';

export function timeoutSuggestions(file: FileFacts, call: Call, project: ProjectFacts | undefined): Attempt {
  if (hasOptionsWithoutTimeout(file, call) || (call.name === 'multi_call' && call.args.length === 2))
    return noEdit('This form of the call takes no timeout as one more argument.');
  if (hasDynamicRemoteFunction(call)) return noEdit('The caller chooses the remote function, so no single timeout fits.', call.args.at(-2));
  if (mayWaitLonger(file, call))
    return noEdit('The remote work seems to have a timeout of its own, which another one could cut short.', call.args.at(-1));
  const { failures, badrpc } = libraryFunctionOf(call) ?? {};
  const misreading = badrpc ? useThatMayMisreadTimeout(file, call) : undefined;
  if (misreading)
    return noEdit('This could take `{:badrpc, :timeout}` for data, or for a dead process, so handle that failure first.', misreading);
  const reached: Place[] = [];
  const scope = { code: codeAround(file, project), file, reach: (place: Place) => void reached.push(place) };
  const failure = failures ?? (badrpc ? ['badrpc', 'timeout'] : undefined);
  if (!(failure ? isResultVisible(scope, call, failure) : isRaiseVisible(scope, call, ['erpc', 'timeout'])))
    return noEdit('A timeout could be dropped here, or taken for a success, so handle that failure first.', reached.at(-1));
  // A large number under any key may still be a duration, so the template then guesses no timeout.
  const { code, request } = hasPartInWork(call, (e) => isLongNumber(file, e))
    ? placeholderValue(file, project, 'rpc_timeout', 'a timeout in milliseconds that is longer than the remote work')
    : defaultTimeout;
  const outcome = failures ? '' : badrpc ? ' The call can return `{:badrpc, :timeout}`.' : ' The call raises when it times out.';
  const added = appendArgument(file, call, code, '')?.edits[0] ?? spliceArguments(file, call, call.args.length, 0, [code]);
  return suggestTemplate({ title: 'Add a timeout', caveat: request + outcome }, added);
}

/** Finds where `{:badrpc, :timeout}` could count as a dead process, or reach a function as data, even if it is also reported. */
function useThatMayMisreadTimeout(file: FileFacts, call: Call): Expr | undefined {
  const uses = usesOfValue(file, call);
  const name = call.args.at(-2);
  if (name?.kind === 'atom' && name.value.includes('alive')) return uses.some(({ kind }) => kind !== 'returned') ? call : undefined;
  const takesData = (by: Expr): boolean =>
    by.kind === 'call' && by.module !== 'Kernel' && !isLogging(by) && !exprsRunBy(file, [by]).some((e) => isAtom(e, 'badrpc'));
  if (uses.some(({ kind }) => kind === 'matched')) return undefined;
  const users = [...holdersOf(file, call)].flatMap((e) => usesOfValue(file, e)).flatMap((use) => (use.kind === 'operand' ? use.by : []));
  return users.find(takesData);
}

/** The call, and each tuple, list or map that holds its result at any depth. */
function holdersOf(file: FileFacts, call: Call): ReadonlySet<Expr> {
  const holders = new Set<Expr>([call]);
  for (const holder of holders)
    for (const parent of resultOccurrencesOf(file, holder).map((e) => parentOf(file, e)))
      if (parent && ['tuple', 'list', 'map', 'pair'].includes(parent.kind)) holders.add(parent);
  return holders;
}

/** Whether the caller chooses the remote function, so that no single timeout fits. */
function hasDynamicRemoteFunction({ name: called, args }: Call): boolean {
  const [, name, last] = args.slice(-3);
  return called !== 'multi_call' && args.length > 2 && name?.kind !== 'atom' && last?.kind !== 'fn';
}

const isLongNumber = (file: FileFacts, e: Expr): boolean => (numberOf(file, e) ?? 0) >= 5_000;

/** Whether the remote work seems to have a timeout of its own, which the default may cut short. */
function mayWaitLonger(file: FileFacts, call: Call): boolean {
  const isLong = (e: Expr): boolean => {
    if (numberOf(file, e) === undefined) return isAtom(e, 'infinity') || ('name' in e && /timeout/.test(labelOf(e)));
    const field = enclosing(file, e, 'pair', 'fn');
    const isOtherField = field?.kind === 'pair' && contains(call.range, field.range) && !/timeout/.test(labelOf(field.key));
    return isLongNumber(file, e) && !isOtherField;
  };
  return hasPartInWork(call, isLong);
}

const hasPartInWork = ({ args }: Call, test: (e: Expr) => boolean): boolean => args.slice(-1).some((work) => hasPart(work, test));
