/** Edits that switch a difference of two wall-clock readings to monotonic time. */

import { bindingOf, boundTo, usesOf, usesOfPattern } from '../../../analysis/values/bindings';
import { definitionOf } from '../../../analysis/values/data-flow';
import { clockOf } from '../../../analysis/values/known-functions';
import { isStatement } from '../../../analysis/values/result-branches';
import { enclosing, type FileFacts, onceFor, parentOf } from '../../../elixir/facts';
import { type Call, calledName, type Expr } from '../../../elixir/ir';
import type { Attempt } from '../../../lint/edits/attempt';
import { freshName } from '../../../lint/edits/names';
import type { Fix, Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { indentationAt } from '../../../text/positions';
import { differencesIn, isWallElapsed, readingOf, type TimeOperation } from '../analysis/clocks';
import { traceOf, wallReadingIn } from '../analysis/time-flow';
import { findCrossNodeUse } from '../analysis/travels';
import { switchWritersAndReaders } from './monotonic';
import { integerUnitOf, MonotonicRewrite } from './monotonic-rewrite';

/** Switches a measurement to monotonic time, if all its readings are taken in the same function and used for nothing else. */
export function useMonotonicTime(file: FileFacts, start: TimeOperation): Fix | undefined {
  const [differences, readings] = [new Set([start]), new Set<Call>()];
  for (const { expr, left, right } of differences) {
    for (const side of [left, right]) {
      const reading = boundTo(file, side) ?? side;
      if (reading.kind !== 'call' || !clockOf(reading)) return undefined;
      if ((expr.kind === 'binary') !== (integerUnitOf(file, reading) !== undefined)) return undefined;
      if (readings.has(reading)) continue;
      readings.add(reading);
      const binding = bindingOf(file, side);
      if (binding && !isStatement(file, parentOf(file, binding.at) as Expr)) return undefined;
      for (const reader of binding ? usesOf(file, binding) : []) {
        const difference = differenceByOperand(file).get(reader);
        if (!difference) return undefined;
        differences.add(difference);
      }
    }
  }
  if (![...differences].every((each) => readsOneClock(file, each))) return undefined;
  const rewrite = new MonotonicRewrite(file, [...differences], []);
  for (const reading of readings) rewrite.set(reading, rewrite.clock(reading));
  return rewrite.isComplete ? { title: 'Measure with System.monotonic_time', edits: rewrite.edits() } : undefined;
}

/**
 * Whether both readings are known to be of the same clock. The VM's clock minus the operating system's is their drift, and a closure that
 * captures a reading may run on another node.
 */
function readsOneClock(file: FileFacts, { left, right }: TimeOperation): boolean {
  const readings = [left, right].flatMap((side) => readingOf(file, side) ?? []);
  const isOfVm = (reading: Call): boolean => /^(?:System\.system_time|:erlang\.\w+)$/.test(calledName(reading));
  const isCaptured = (value: Expr): boolean => {
    const parent = parentOf(file, value);
    const uses = parent?.kind === 'match' ? usesOfPattern(file, parent.pattern) : [];
    return uses.some((use) => enclosing(file, use, 'fn') !== enclosing(file, value, 'fn') || isCaptured(use));
  };
  return new Set(readings.map(isOfVm)).size < 2 && !readings.some(isCaptured);
}

/** Maps both operands of each wall-clock difference to that difference. */
const differenceByOperand = onceFor((file: FileFacts) => {
  const elapsed = differencesIn(file).filter((difference) => isWallElapsed(file, difference));
  return new Map(elapsed.flatMap((d) => [[d.left, d] as const, [d.right, d] as const]).reverse());
});

export function elapsedSuggestions(file: FileFacts, difference: TimeOperation, project: ProjectFacts | undefined): Attempt {
  if (!readsOneClock(file, difference))
    return { message: 'The readings may be of two clocks, or of two nodes, so their difference may be no duration.' };
  const isLocal = !findCrossNodeUse(file, difference.expr, traceOf(file, difference.right), project);
  const suggestion = (isLocal ? switchWritersAndReaders(file, difference, project) : undefined) ?? addMonotonicReading(file, difference);
  return suggestion ? [suggestion] : [];
}

/** Keeps a reading that is also used as a date, and adds a monotonic one on the next line. */
function addMonotonicReading(file: FileFacts, operation: TimeOperation): Suggestion | undefined {
  const rewrite = new MonotonicRewrite(file, [operation], []);
  for (const side of [operation.left, operation.right]) {
    const binding = bindingOf(file, side);
    const reading = binding ? definitionOf(file, side, 1) : side;
    if (reading.kind !== 'call' || !wallReadingIn(file, reading)) return undefined;
    const statement = binding && parentOf(file, binding.at);
    if (!binding || usesOf(file, binding).length === 1) rewrite.set(reading, rewrite.clock(reading));
    else if (statement?.kind === 'match' && parentOf(file, statement)?.kind === 'block') {
      const name = freshName(file, side, `${binding.name}_monotonic`);
      const added = `\n${indentationAt(file.text, statement.range.start)}${name} = ${rewrite.clock(reading)}`;
      rewrite.set(statement, file.text.slice(statement.range.start, statement.range.end) + added);
      rewrite.set(side, name);
    } else return undefined;
  }
  return rewrite.isComplete ? { title: 'Measure with monotonic time, and keep the date', class: 'fix', edits: rewrite.edits() } : undefined;
}
