/** Adds a timeout to a remote call, and handles the failure that it brings where the code would mistake or lose it. */

import { isStatement } from '../../../analysis/answers';
import { numberOf } from '../../../analysis/evaluation/evaluate';
import { namesTag } from '../../../analysis/patterns';
import { type FileFacts, moduleOf, parentOf } from '../../../elixir/facts';
import { type Call, type Case, type Expr, isAtom } from '../../../elixir/ir';
import { libraryFunctionOf } from '../../../libraries/functions';
import { appendArgument, replace } from '../../../lint/fix';
import {
  addCaseClause,
  codeOf,
  endOfLastLine,
  failureAt,
  freshName,
  replaceCode,
  requireLogger,
  spliceArguments,
  suggest,
} from '../../../lint/rewrite';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import { usesOfValue } from '../../../project/usage/remote';
import { indentationAt, type TextEdit } from '../../../text/positions';

/** The name of the function that runs on the other node. */
function remoteFunctionOf(call: Call): string {
  const name = call.args.at(-2);
  return name?.kind === 'atom' ? name.value : '';
}

/** Whether the call asks if a process is alive: then a timeout must not count as "no". */
export const checksLiveness = (call: Call): boolean => /alive/.test(remoteFunctionOf(call));

/** A timeout that is longer than the one that the remote function is given. */
export function timeoutAbove(file: FileFacts, inner: Expr): string {
  const known = numberOf(file, inner);
  return known === undefined ? `${codeOf(file, inner.range)} + 5_000` : String(known + 5_000).replace(/\B(?=(?:\d{3})+$)/g, '_');
}

export function timeoutSuggestions(file: FileFacts, call: Call, timeout: string): readonly Suggestion[] {
  const title = 'Add a timeout (choose how long to wait)';
  const added = withTimeout(file, call, tabStop(timeout));
  const known = libraryFunctionOf(call);
  if (known?.failures === 'pair') {
    const logged = added ? logBadNodes(file, call, [added]) : [];
    if (logged.length > 0) return suggest('Add a timeout and log the nodes that do not reply (choose how long to wait)', ...logged);
  }
  if (!known?.badrpc) return suggest(title, added);
  const branching = usesOfValue(file, call).flatMap((use) => (use.kind === 'matched' && use.at.kind === 'case' ? use.at : []))[0];
  const index = branching && indexForTimeout(branching, checksLiveness(call));
  if (!branching || index === undefined) return checksLiveness(call) && !isReturned(file, call) ? [] : suggest(title, added);
  const failure = failureAt(file, branching, ':timeout', 'Remote call timed out');
  return suggest(
    'Add a timeout and handle it (choose how long to wait, and the result)',
    added,
    addCaseClause(file, branching, `{:badrpc, :timeout} -> ${failure}`, index),
  );
}

const isReturned = (file: FileFacts, call: Call): boolean => usesOfValue(file, call).every(({ kind }) => kind === 'returned');

function withTimeout(file: FileFacts, call: Call, timeout: string): TextEdit | undefined {
  const { module, args } = call;
  if (module !== 'GenServer' || args.length > 2)
    return appendArgument(file, call, timeout, '')?.edits[0] ?? spliceArguments(file, call, args.length, 0, [timeout]);
  // `multi_call/2` has no place for a timeout without the nodes.
  const all = ['[node() | Node.list()]', ...args.map((arg) => codeOf(file, arg.range)), timeout];
  return spliceArguments(file, call, 0, 2, all);
}

/** Where a clause for the timeout is needed: the others name only certain failures, or take a slow node for a dead process. */
function indexForTimeout({ clauses }: Case, isLiveness: boolean): number | undefined {
  const patterns = clauses.map(({ patterns: [pattern] }) => pattern);
  const reasons = patterns.flatMap((pattern) => (pattern?.kind === 'tuple' && namesTag(pattern, 'badrpc') ? pattern.items.slice(1) : []));
  if (reasons.some((reason) => isAtom(reason, 'timeout'))) return undefined;
  const first = patterns.findIndex((pattern) => pattern && namesTag(pattern, 'badrpc'));
  if (isLiveness) return Math.max(first, 0);
  return reasons.length > 0 && reasons.every(({ kind }) => kind !== 'variable') ? first + 1 : undefined;
}

/** Edits that log the second element of `{replies, bad_nodes}` where it is dropped, with `edits` of the call itself; else none. */
export function logBadNodes(file: FileFacts, call: Call, edits: readonly TextEdit[] = []): readonly TextEdit[] {
  const [parent, module] = [parentOf(file, call), moduleOf(file, call)];
  const name = freshName(file, call, 'bad_nodes');
  const log = `if ${name} != [], do: Logger.warning("No reply from #{inspect(${name})}")`;
  if (!module) return [];
  if (isStatement(file, call)) {
    const code = codeOf(file, call.range, edits);
    const bound = code.includes('\n') ? `\n  ${code.replace(/\n(?=.)/g, '\n  ')}` : ` ${code}`;
    return [...requireLogger(file, module), replaceCode(file, call.range, `{_replies, ${name}} =${bound}\n${log}`)];
  }
  const bad = parent?.kind === 'match' && parent.pattern.kind === 'tuple' ? parent.pattern.items[1] : undefined;
  if (!parent || bad?.kind !== 'variable' || !bad.name.startsWith('_') || !isStatement(file, parent)) return [];
  const end = endOfLastLine(file, parent.range);
  const line = replace({ start: end, end }, `\n${indentationAt(file.text, parent.range.start)}${log}`);
  return [...requireLogger(file, module), replace(bad.range, name), ...edits, line];
}
