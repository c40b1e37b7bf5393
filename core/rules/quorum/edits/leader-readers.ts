/** Finds the code that must cope with a leader's name being `nil`, as it is without a majority. */

import { defineForwardFlow } from '../../../analysis/solver/flow-onward';
import { type ForwardFlow, type TracedUse, traceForward, type ValueHolder } from '../../../analysis/values/flow/forward';
import { type ValuePart, withPath } from '../../../analysis/values/flow/parts';
import { isLogged } from '../../../analysis/values/logging';
import { exprsIn, type FileFacts, fullNameOf, functionClauseOf, moduleOf } from '../../../elixir/facts';
import { type Expr, isAtom, tupleItems } from '../../../elixir/ir';
import type { Conflict } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { isThisNode } from '../analysis/claims';
import type { Write } from '../analysis/state-writes';

const messages = {
  needed: 'Without a majority, the leader is `nil`. Handle that here.',
  tested: 'The leader is now also `nil` without a majority. Check that this node does not take over then.',
  returned: 'Without a majority, this returns `nil` as the leader. Handle that in the callers.',
  unfollowed: 'Without a majority, this leader is `nil`. Check all of its readers: there are too many to follow.',
};

/** Returns a conflict for each use of the picked node, also after it is `stored`, other than comparing and logging it. */
export function leaderReaderConflicts(
  file: FileFacts,
  pick: Expr,
  stored: readonly Write[],
  project: ProjectFacts | undefined,
): readonly Conflict[] {
  const { sinks, open, isCut } = traceForward(file, leaderReaders, [[pick, []], ...stored.flatMap((write) => readsOf(file, write))]);
  const outside = open.flatMap((use): readonly Conflict[] => {
    const def = use.kind === 'returned' ? functionClauseOf(file, use.by)?.def : undefined;
    if (!def || !project) return [conflictAt(file, use, def ? messages.returned : messages.needed)];
    const calls = project.code.callsTo(fullNameOf(def)).filter(({ path }) => path !== file.path);
    const traces = use.path.length === 0 ? calls.map((call) => traceInCallers(project.code, call)) : [];
    const isFollowed = traces.length > 0 && traces.every(({ isOpen }) => !isOpen);
    return isFollowed ? traces.flatMap((trace) => trace.sinks) : [conflictAt(file, use, messages.returned)];
  });
  return [...sinks.map(({ found }) => found), ...outside, ...(isCut ? [{ message: messages.unfollowed, range: pick.range }] : [])];
}

/** Where a server gets the stored name back: in the state of each callback, or as a field of that name. */
function readsOf(file: FileFacts, { place, at }: Write): readonly ValuePart[] {
  const module = moduleOf(file, at);
  if (!module || place.kind === 'store') return [];
  const states = module.functions
    .filter(({ name }) => /^(?:handle_|terminate$)/.test(name))
    .flatMap(({ clauses }) => clauses.flatMap(({ clause }) => clause.patterns.slice(-1)));
  if (place.kind !== 'field') return withPath(states, place.kind === 'item' ? [`${place.index}/${tupleItems(at).length}`] : []);
  const fields = exprsIn(file, module).filter((e) => e.kind === 'field' && e.name === place.key);
  return [...withPath(states, [`.${place.key}`]), ...withPath(fields, [])];
}

/** The conflict is at the name itself, rather than at a tuple or a map that carries it. */
function conflictAt(file: FileFacts, use: TracedUse, message: string): Conflict {
  let holder: ValueHolder | undefined = use;
  while (holder && holder.path.length > 0) holder = holder.previous;
  const own = functionClauseOf(file, use.by);
  const name = holder && functionClauseOf(file, holder.e) === own ? holder.e : use.by;
  const at = use.kind !== 'returned' ? use.by : name.kind === 'clause' ? name.body : name;
  return { message, path: file.path, range: { start: at.range.start, end: at.range.end } };
}

const leaderReaders: ForwardFlow<Conflict> = {
  to(file, use) {
    const { kind, by, path } = use;
    if (isLogged(file, by)) return [];
    if (kind === 'returned') {
      if (functionClauseOf(file, by)?.def.callback === undefined) return undefined;
      // A callback hands its state to the next one, and only its reply to others.
      return /^1\/[34](?::reply)?$/.test(path[0] ?? '') && functionClauseOf(file, by)?.def.name === 'handle_call'
        ? conflictAt(file, use, messages.returned)
        : [];
    }
    const operands = by.kind === 'binary' && /^[!=]==?$/.test(by.operator) ? [by.left, by.right] : undefined;
    const testsForNil = (operands ?? [by]).some((e) => isAtom(e, 'nil')) || (by.kind === 'call' && by.name === 'is_nil');
    if (testsForNil || kind === 'test' || (by.kind === 'binary' && by.operator === '||')) return conflictAt(file, use, messages.tested);
    const isCompared = operands !== undefined || (kind === 'pattern' && by.kind === 'unary' && isThisNode(file, by.operand));
    return isCompared ? [] : conflictAt(file, use, messages.needed);
  },
};

const traceInCallers = defineForwardFlow('readers of a leader', leaderReaders);
