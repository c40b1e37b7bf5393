/** Edits for delta CRDT neighbours: set them all in one call, or make a one-way link mutual. */

import { bindingsUsedIn, usesOf, usesVariableBoundIn } from '../../../analysis/values/bindings';
import { statementOf } from '../../../analysis/values/result-branches';
import { type FileFacts, functionClauseOf, parentOf, textOf } from '../../../elixir/facts';
import { type Call, type Expr, tagOf } from '../../../elixir/ir';
import { namedNeighbourCaveat } from '../../../libraries/delta-crdt';
import { appendItem, insertAt, insertLinesAfter, replace } from '../../../lint/edits/basic';
import { assignmentCode, codeOf, renameCall, replaceCode, suggestFix } from '../../../lint/edits/code';
import { wholeLines } from '../../../lint/edits/lists';
import { freshName } from '../../../lint/edits/names';
import { insertBefore } from '../../../lint/edits/statements';
import type { Finding, Suggestion } from '../../../lint/rule';
import { contains, indentationAt, type TextEdit } from '../../../text/positions';
import { localReplicaId, type SetNeighboursCall } from '../analysis/neighbours';

/** Suggests setting all neighbours in one call. `only` is the single element of the list that `call` passes now. */
export function allNeighboursSuggestions(file: FileFacts, call: Call, only: Expr): readonly Suggestion[] {
  const edits = contains(call.range, only.range)
    ? (moveCallAfterLoop(file, call, only) ?? useAllConnectedNodes(file, call, only))
    : undefined;
  return suggestFix({ title: 'Pass all neighbours in one call', caveat: namedNeighbourCaveat }, ...(edits ?? []));
}

function setAllNeighboursEdit(file: FileFacts, call: Call, replaced: Expr, list: string): TextEdit {
  const name = freshName(file, call, 'neighbours');
  return replaceCode(
    file,
    replaced.range,
    `${assignmentCode(name, list)}\n${codeOf(file, call.range, [replace((call.args[1] as Expr).range, name)])}`,
  );
}

/** Rewrites a loop that ends with `call` to collect the neighbours, and moves the call after the loop. */
function moveCallAfterLoop(file: FileFacts, call: Call, only: Expr): readonly TextEdit[] | undefined {
  let loop = parentOf(file, call);
  if (loop?.kind === 'block' && loop.body.at(-1) === call) loop = parentOf(file, loop);
  const fn = loop?.kind === 'clause' ? parentOf(file, loop) : undefined;
  if (fn?.kind === 'fn' && fn.clauses.length === 1) loop = parentOf(file, fn);
  const isEach = loop?.kind === 'call' && loop.module === 'Enum' && /^(?:each|map)$/.test(loop.name);
  if (!loop || !(isEach || (loop.kind === 'for' && loop.options.length === 0)) || statementOf(file, loop) !== loop) return undefined;
  const { range } = loop;
  if (usesVariableBoundIn(file, call.args[0] as Expr, range)) return undefined;
  const toMap = loop.kind === 'call' ? [renameCall(loop, 'map')] : [];
  return [setAllNeighboursEdit(file, call, loop, codeOf(file, range, [replace(call.range, codeOf(file, only.range)), ...toMap]))];
}

/** In a `{:nodeup, node}` clause, builds the neighbour list from all of `Node.list()` instead of from that one node. */
function useAllConnectedNodes(file: FileFacts, call: Call, only: Expr): readonly TextEdit[] | undefined {
  const node = bindingsUsedIn(file, only).find(({ at }) => tagOf(parentOf(file, at)) === 'nodeup');
  if (!node || statementOf(file, call) !== call) return undefined;
  const isUnused = usesOf(file, node).every(({ range }) => contains(only.range, range));
  const list = `for ${node.name} <- Node.list(), do: ${codeOf(file, only.range)}`;
  return [...(isUnused ? [insertAt(node.at.range.start, '_')] : []), setAllNeighboursEdit(file, call, call, list)];
}

type CallsByReplica = ReadonlyMap<string | undefined, readonly SetNeighboursCall[]>;

/**
 * Adds this replica to the neighbours of each `missing` replica. The edit is a suggestion instead of a fix if that replica's list is empty
 * or set in another clause, or if a new call is needed and `call` is not a statement on its own lines.
 */
export function mutualNeighbourEdits(
  file: FileFacts,
  byReplica: CallsByReplica,
  { call, crdt }: SetNeighboursCall,
  missing: readonly Expr[],
): Pick<Finding, 'fix' | 'suggestions'> {
  const [self, edits, lines] = [codeOf(file, crdt.range), [] as TextEdit[], [] as string[]];
  let isFix = true;
  for (const other of missing) {
    const theirs = byReplica.get(localReplicaId(file, other))?.[0];
    const isNear = !theirs || functionClauseOf(file, theirs.call) === functionClauseOf(file, call);
    if (!isNear && crdt.kind === 'variable') return {};
    isFix &&= isNear && (!theirs || theirs.neighbours?.items[0] !== undefined);
    if (theirs?.neighbours) edits.push(appendItem(file, theirs.neighbours, self) ?? replace(theirs.neighbours.range, `[${self}]`));
    else lines.push(`${textOf(file, call.callee)}(${codeOf(file, other.range)}, [${self}])`);
  }
  const isAlone = parentOf(file, call)?.kind === 'block' && !call.piped && wholeLines(file.text, call.range) !== undefined;
  const margin = indentationAt(file.text, call.range.start);
  if (lines[0]) edits.push(isAlone ? insertLinesAfter(file, call.range.end, lines, margin) : insertBefore(file, call, lines.join('\n')));
  const fix = { title: 'Set the neighbours of both', edits };
  return isFix && (isAlone || !lines[0]) ? { fix } : { suggestions: () => suggestFix(fix, ...edits) };
}
