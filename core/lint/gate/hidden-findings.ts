/**
 * Detects findings that disappear only because an edit moves a call into another process, where the rule cannot follow the call's result.
 */
import { enclosingRunnersOf } from '../../analysis/calls/call-graph';
import { isMatchedOrOperand, isResultUsed } from '../../analysis/values/result-branches';
import { type FileFacts, textOf } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import { functionsWithEffect } from '../../libraries/functions';
import { applyEdits, contains } from '../../text/positions';
import type { LintFinding } from '../linter';
import type { Change, EditFault } from './change';

/** `findingsIn` lints a version of the file, omitting the rules whose findings the edit is meant to resolve. */
export function hiddenFindings(change: Change, findingsIn: (text: string) => readonly LintFinding[]): readonly EditFault[] {
  const { before, after } = change;
  return movedCalls(change).flatMap(([old, moved]) => {
    // New arguments, such as a timeout, may resolve a finding. Try them at the call's old location, to separate their effect from the
    // move's.
    const newText = old.args.length === moved.args.length ? textOf(before, old.range) : textOf(after, moved.range);
    const place = { start: old.range.start, end: old.range.start + newText.length };
    const unmoved = findingsIn(applyEdits(before.text, [{ range: old.range, newText }]));
    const remaining = findingsIn(after.text);
    return unmoved
      .filter(({ range, related = [] }) => contains(place, range) || related.some((at) => !at.path && contains(place, at.range)))
      .filter((finding) => countOfRule(remaining, finding) < countOfRule(unmoved, finding))
      .map(({ rule }) => ({ reason: `hides a finding of \`${rule.id}\` without curing it` }));
  });
}

const countOfRule = (findings: readonly LintFinding[], { rule }: LintFinding): number => findings.filter((one) => one.rule === rule).length;

/**
 * Returns `[before, after]` for each call whose result was used, and which the edit moves into another process without checking it there.
 */
function movedCalls({ before, after }: Change): readonly (readonly [Call, Call])[] {
  return [...before.calls].flatMap(([name, calls]) => {
    const now = after.calls.get(name);
    if (now?.length !== calls.length) return [];
    return calls.flatMap((old, index) => {
      const moved = now[index] as Call;
      const isMoved = spawnsAround(after, moved) > spawnsAround(before, old);
      return isMoved && isResultUsed(before, old) && !isHandled(after, moved) ? [[old, moved] as const] : [];
    });
  });
}

const spawnFunctions: ReadonlySet<string> = new Set(functionsWithEffect('another process'));

const spawnsAround = (file: FileFacts, call: Call): number =>
  enclosingRunnersOf(file, call).filter((runner) => spawnFunctions.has(runner)).length;

const isHandled = (file: FileFacts, call: Call): boolean =>
  isMatchedOrOperand(file, call) || enclosingRunnersOf(file, call).includes('catch');
