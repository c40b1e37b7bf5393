/** Suggestions that move a recorded time to the monotonic clock. Changing only the reader would leave a deadline that never passes. */

import { fieldWritesIn, patternIds } from '../../../analysis/summaries/field-writes';
import { bindingOf, boundTo, isOnlyUse } from '../../../analysis/values/bindings';
import { areAllCallsKnown, calledFunction, definitionOf, localCallsOf, onlyCallOf } from '../../../analysis/values/data-flow';
import { statementOf } from '../../../analysis/values/result-branches';
import { hasSpec, typespecsOf } from '../../../elixir/declarations';
import { enclosing, exprsIn, type FileFacts, functionClauseOf, type ModuleDef, moduleOf, parentOf, textOf } from '../../../elixir/facts';
import { type Call, containsKind, containsLabel, type Expr } from '../../../elixir/ir';
import { withConflicts } from '../../../lint/conflicts';
import { type Attempt, noEdit } from '../../../lint/edits/attempt';
import { insertAt } from '../../../lint/edits/basic';
import type { Conflict, NoEditReason, Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import type { ProjectFacts } from '../../../project/project';
import { indentationAt, type TextEdit } from '../../../text/positions';
import type { TimeOperation } from '../analysis/clocks';
import { packedReadings } from '../analysis/escapes';
import { doubtsAbout, exitOf, structFieldsOf } from '../analysis/exits';
import { dateUseOf, exposedReadings, hasUntracedUse, hasUntracedUseInModule, storesHoldingTime } from '../analysis/other-uses';
import { connectedOperations, type TimeCheck } from '../analysis/time-checks';
import {
  convertsShiftedDate,
  hasReadingIn,
  isOwnWallReading,
  shiftedTime,
  type TimeTrace,
  traceOf,
  wallReadingIn,
} from '../analysis/time-flow';
import { findCrossNodeUse, publicResultReadings } from '../analysis/travels';
import { integerUnitOf, MonotonicRewrite } from './monotonic-rewrite';
import { typespecEdits } from './typespecs';

/** A compile-time constant that is smaller than any monotonic time. */
const longAgo = '-Integer.pow(2, 63)';

/** Suggests switching the writers and readers of a time that the module owns, or says what shares it. */
export function monotonicSuggestions(file: FileFacts, check: TimeCheck, project: ProjectFacts | undefined): Attempt {
  const suggestion = findCrossNodeUse(file, check.expr, check.trace, project) ? undefined : switchWritersAndReaders(file, check, project);
  return suggestion ? [suggestion] : (whyNotMonotonic(file, check, project) ?? []);
}

export function whyNotMonotonic(file: FileFacts, check: TimeCheck, project: ProjectFacts | undefined): NoEditReason | undefined {
  const reason = exitOf(file, check, project) ?? whyDateIsNeeded(file, check);
  const [doubt] = reason ? [] : doubtsAbout(file, check, project);
  return doubt ? noEdit(`${doubt.fact}, and the edit cannot tell whether it must stay a date.`, doubt) : reason;
}

function whyDateIsNeeded(file: FileFacts, { expr, trace }: TimeCheck): NoEditReason | undefined {
  const module = moduleOf(file, expr);
  const use = module && dateUseOf(file, module, trace);
  return use && noEdit('This shows the time or uses it as a date, which monotonic time is not.', use);
}

/**
 * Suggests switching a lease's writers and readers, or else adding a monotonic field beside the date. Each place where the time may leave
 * the VM is a conflict. `isLocal` says that the rule has found none.
 */
export function leaseSuggestions(file: FileFacts, check: TimeCheck, project: ProjectFacts | undefined, isLocal: boolean): Attempt {
  const exit = exitOf(file, check, project);
  if (exit) return exit;
  const ready = isLocal ? (switchWritersAndReaders(file, check, project) ?? suggestMonotonicField(file, check, project)) : undefined;
  if (ready) return [ready];
  const doubts = doubtsAbout(file, check, project);
  const conflictsFor = (advice: string): readonly Conflict[] =>
    doubts.map(({ fact, usesTime, keepsType: _, ...place }) => ({ ...place, message: `${fact}. ${usesTime ? advice : mustStayLocal}` }));
  const maySwitch = doubts.length > 0 && !doubts.some(({ keepsType }) => keepsType);
  const switched = maySwitch ? switchWritersAndReaders(file, check, project, 'conflicts') : undefined;
  if (switched)
    return withConflicts(conflictsFor('It is now monotonic: use the same clock there, and do not send, store or show it.'), [switched]);
  const foreign = [...check.trace.fields.keys()].flatMap((name) => foreignStructsWith(file, check, name))[0];
  if (foreign) return noEdit('The time is a field of another module’s struct, to which the edit cannot add a monotonic one.', foreign);
  const added = doubts.length > 0 ? suggestMonotonicField(file, check, project, 'conflicts') : undefined;
  if (!added) return whyDateIsNeeded(file, check) ?? [];
  return withConflicts(conflictsFor('The date stays, but only the new field is checked: set both, and keep the lease on this node.'), [
    added,
  ]);
}

function foreignStructsWith(file: FileFacts, { expr }: TimeCheck, field: string): readonly Expr[] {
  const module = moduleOf(file, expr);
  const structs = module ? fieldWritesIn(file, module, field).flatMap((write) => enclosing(file, write, 'map')?.struct ?? []) : [];
  return structs.filter((struct) => struct.kind === 'alias' && struct.name !== module?.name);
}

const mustStayLocal = 'Check that it is never sent to another node, stored or serialised: monotonic time is valid only in this VM.';

/** What an edit does about uses of the time outside its module: refuse, or leave them to conflicts. */
type OutsideUses = 'refuse' | 'conflicts';

const hasUnknownUse = (
  file: FileFacts,
  module: ModuleDef,
  traces: readonly TimeTrace[],
  project: ProjectFacts | undefined,
  outside: OutsideUses,
) => (outside === 'refuse' ? hasUntracedUse(file, module, traces, project) : hasUntracedUseInModule(file, module, traces));

/** Switches every reading used by this operation, or by operations that share readings with it, to monotonic time. */
export function switchWritersAndReaders(
  file: FileFacts,
  start: TimeOperation,
  project: ProjectFacts | undefined,
  outside: OutsideUses = 'refuse',
): Suggestion | undefined {
  const module = moduleOf(file, start.expr);
  const group = connectedOperations(file, [start]);
  if (!module || !group) return undefined;
  const { operations, traces } = group;
  if (!traces.every(isOwnWallReading) || hasUnknownUse(file, module, traces, project, outside)) return undefined;
  const readings = new Set(traces.flatMap((trace) => [...trace.readings]));
  const [first] = readings;
  const isExposed = (trace: TimeTrace): boolean =>
    outside === 'refuse' ? hasReadingIn(trace, exposedReadings(module, file)) : dateUseOf(file, module, trace) !== undefined;
  const shifts = new Set(traces.flatMap((trace) => [...trace.shifts]));
  const isUnix = [...shifts].some((e) => e.kind === 'call' && convertsShiftedDate(e));
  // A time returned to callers can be switched if it is an integer, but a date struct must keep its type.
  const isHeldDate = (reading: Call) =>
    !isUnix && integerUnitOf(file, reading) === undefined && publicResultReadings(module, file).has(reading);
  if (!first || traces.some(isExposed) || [...readings].some((reading) => packedReadings(file).has(reading) || isHeldDate(reading)))
    return undefined;
  const rewrite = new MonotonicRewrite(file, operations, shifts);
  const helpers: string[] = [];
  for (const reading of readings) {
    const helper = calledFunction(file, reading);
    const isOnlyForThis = helper && areAllCallsKnown(file, helper) && localCallsOf(file, helper).every((call) => readings.has(call));
    if (isOnlyForThis) helpers.push(helper.name);
    rewrite.set((isOnlyForThis && wallReadingIn(file, reading)) || reading, rewrite.clock(reading));
  }
  const comments = new Map<number, TextEdit>();
  for (const zero of traces.flatMap(({ defaults }) => [...defaults])) {
    const unit = integerUnitOf(file, first, zero);
    if (zero.kind !== 'integer' || zero.value !== 0 || unit === undefined || hasZeroPattern(file, module)) return undefined;
    rewrite.set(zero, functionClauseOf(file, zero) ? `-System.time_offset(${unit})` : longAgo);
    const comment = commentAbove(file, zero, 'Monotonic time is usually negative, so 0 cannot stand for "long ago".');
    comments.set(comment.range.start, comment);
  }
  const title = 'Record and check this time with the monotonic clock';
  const types = typespecEdits(file, module, operations, traces, helpers);
  // The project's tests are not analysed, so warn that they may write to the table too.
  const table = traces.flatMap((trace) => storesHoldingTime(file, module, trace)).find(({ kind, name }) => kind === 'table' && name);
  const caveat = table && 'Tests that put times into the ETS table must use the monotonic clock too.';
  return rewrite.isComplete && types
    ? { title, class: 'fix', ...(caveat && { caveat }), edits: [...comments.values(), ...types, ...rewrite.edits()] }
    : undefined;
}

const hasZeroPattern = (file: FileFacts, module: ModuleDef): boolean =>
  exprsIn(file, module).some((e) => e.kind === 'integer' && e.value === 0 && patternIds(file).has(e.id));

/**
 * Strips added and subtracted durations from `e`, following variables, and returns the underlying time. Appends the stripped expressions to
 * `shifts`.
 */
function unshiftedTimeOf(file: FileFacts, e: Expr, shifts: Expr[]): Expr {
  const value = isOnlyUse(file, e) ? definitionOf(file, e, 1) : e;
  const time = shiftedTime(file, value);
  if (!time) return value;
  shifts.push(value);
  return unshiftedTimeOf(file, time, shifts);
}

/**
 * Suggests checking a new field such as `expiry_monotonic` instead of `expiry`, and setting it where the module builds the lease. The
 * edited check fails on a lease that lacks the field. A time passed as a bare parameter becomes `{:monotonic, time}` instead.
 */
function suggestMonotonicField(
  file: FileFacts,
  check: TimeCheck,
  project: ProjectFacts | undefined,
  outside: OutsideUses = 'refuse',
): Suggestion | undefined {
  const module = moduleOf(file, check.expr);
  const shifts: Expr[] = [];
  const time = unshiftedTimeOf(file, check.time, shifts);
  const endWords = /expir|until|deadline|end|_to\b/;
  const isEnd = shifts.length === 0 && (containsLabel(time, endWords) || endWords.test(fieldNameOf(file, time) ?? ''));
  const now = unshiftedTimeOf(file, check.now, shifts);
  const { readings, shifts: moved } = traceOf(file, now);
  const [reading] = readings;
  const isInGuard = statementOf(file, check.expr).kind === 'clause';
  // If `now` is a variable used only here, change the clock calls that supply it: the default argument, or those in the callers.
  const isParameter = isOnlyUse(file, now);
  if (!module || !reading || moved.size > 0 || (now.kind === 'variable' && isInGuard && !isParameter)) return undefined;
  if (isParameter && [...readings].some((each) => exposedReadings(module, file).has(each) || !isOnlyCheckedBy(file, each, check)))
    return undefined;
  const name = fieldNameOf(file, time);
  const writes = name === undefined ? [] : fieldWritesIn(file, module, name);
  const struct = module.struct?.has(name ?? '') ? structFieldsOf(file, module) : undefined;
  const lastField = struct?.kind === 'list' ? struct.items.at(-1) : undefined;
  if (module.struct?.has(name ?? '') && (outside === 'refuse' || !lastField)) return undefined;
  if (outside === 'conflicts' && writes.length === 0) return undefined;
  const others = connectedOperations(file, [check])?.operations.filter(({ expr }) => expr !== check.expr);
  if (writes.length + check.trace.readings.size > 0) {
    const knowsChecks = others !== undefined && (others.length === 0 || outside === 'conflicts');
    const isTyped = typespecsOf(file, module).some(({ code }) => code.includes('%{'));
    const buildsAll = writes.length > 0 && writes.every((write) => isReadingInMap(file, write));
    if (!buildsAll || !knowsChecks || isTyped || hasUnknownUse(file, module, [check.trace], project, outside)) return undefined;
  }

  const rewrite = new MonotonicRewrite(file, [check], shifts);
  const helper = now.kind === 'call' ? calledFunction(file, now) : undefined;
  const isOnlyForThis = helper && onlyCallOf(file, helper);
  const replaced = isParameter ? [...readings] : [(isOnlyForThis && wallReadingIn(file, definitionOf(file, now))) || now];
  // A variable holding the unit would be out of scope in another function.
  if (
    containsKind(reading, 'variable') &&
    [...replaced, ...writes].some((e) => functionClauseOf(file, e) !== functionClauseOf(file, reading))
  )
    return undefined;
  for (const e of replaced) rewrite.set(e, rewrite.clock(reading));
  const field = `${name}_monotonic`;
  const edits: TextEdit[] = [];
  if (!rewriteTimeRead(file, rewrite, time, tabStop(field), edits) || !rewrite.isComplete) return undefined;
  for (const write of writes) {
    const value = boundTo(file, write) ?? write;
    const deadline = rewrite.shifted(rewrite.clock(reading), shiftedTime(file, value) && value);
    edits.push(insertAt(write.range.end, `, ${tabStop(field)}: ${deadline}`));
  }
  // Any number is less than `nil`, so with that default a lease would never expire.
  if (lastField) edits.push(insertAt(lastField.range.end, `, ${tabStop(field)}: ${longAgo}`));
  if (writes.length > 0) {
    const unset = lastField ? ' One without it counts as expired.' : '';
    const label = {
      title: 'Compare monotonic time',
      caveat: `Set \`${field}\` in leases that are built elsewhere, such as in tests.${unset}`,
    };
    const conflicts = (others ?? []).map(({ expr }) => ({
      message: `This still uses the wall clock. If it decides who holds the lease, use \`${field}\` here too.`,
      range: expr.range,
      remainsAs: 'clock-wall-lease',
    }));
    return rewrite.isComplete
      ? withConflicts(conflicts, [{ ...label, class: 'template', edits: [...rewrite.edits(), ...edits] }])[0]
      : undefined;
  }
  const value = `${rewrite.clock(reading)}${isEnd ? ' + ttl' : ''}`;
  const [title, caveat, comment] =
    name === undefined
      ? ['Accept a monotonic time', 'Update the callers.', `Callers on this node pass {:monotonic, ${value}}.`]
      : ['Compare monotonic time', `Set \`${field}\` where \`${name}\` is set.`, `Set ${field} on this node: ${value}`];
  return { title, caveat, class: 'template', edits: [commentAbove(file, check.expr, comment), ...rewrite.edits(), ...edits] };
}

const isOnlyCheckedBy = (file: FileFacts, reading: Call, { expr }: TimeCheck): boolean =>
  connectedOperations(file, [], [reading])?.operations.every((operation) => operation.expr === expr) ?? false;

/** Returns an edit that inserts a comment above the statement containing `e`. */
export function commentAbove(file: FileFacts, e: Expr, comment: string): TextEdit {
  const { start } = statementOf(file, e).range;
  const indentation = indentationAt(file.text, start);
  return insertAt(file.text.lastIndexOf('\n', start - 1) + 1, `${indentation}# ${comment}\n`);
}

/** Whether `write` is the value of a key-value pair, and is a wall-clock reading with at most one duration added or subtracted. */
function isReadingInMap(file: FileFacts, write: Expr): boolean {
  const value = boundTo(file, write) ?? write;
  return parentOf(file, write)?.kind === 'pair' && wallReadingIn(file, definitionOf(file, shiftedTime(file, value) ?? value)) !== undefined;
}

/**
 * Returns the key of the field that `e` reads: `:expiry` in `lease[:expiry]`, in `Map.get(lease, :expiry)` or in the pattern that binds
 * `e`.
 */
function keyOf(file: FileFacts, e: Expr): Expr | undefined {
  if (e.kind === 'access') return e.key;
  if (e.kind === 'call') return e.module === 'Map' && /^(?:get|fetch!)$/.test(e.name) ? e.args[1] : undefined;
  const bound = bindingOf(file, e)?.at;
  const pair = bound && parentOf(file, bound);
  return pair?.kind === 'pair' ? pair.key : undefined;
}

function fieldNameOf(file: FileFacts, e: Expr): string | undefined {
  const key = keyOf(file, e);
  return e.kind === 'field' ? e.name : key?.kind === 'atom' ? key.value : undefined;
}

/**
 * Rewrites `time` to read the new field without a default, or tags a parameter as `{:monotonic, time}`. Returns false if that is not safe.
 */
function rewriteTimeRead(file: FileFacts, rewrite: MonotonicRewrite, time: Expr, field: string, edits: TextEdit[]): boolean {
  const name = fieldNameOf(file, time);
  const holder = time.kind === 'call' ? time.args[0] : 'subject' in time ? time.subject : undefined;
  if (holder && name !== undefined) {
    rewrite.set(time, `${textOf(file, holder.range)}.${field}`);
    return holder.kind === 'variable' || holder.kind === 'field';
  }
  const binding = isOnlyUse(file, time) ? bindingOf(file, time) : undefined;
  if (!binding) return false;
  const pair = parentOf(file, binding.at);
  if (pair?.kind === 'pair' && name !== undefined) {
    const map = parentOf(file, pair);
    rewrite.set(pair, `${field}: ${binding.name}`);
    return map?.kind === 'map' && (!map.struct || (map.struct.kind === 'alias' && map.struct.name === moduleOf(file, time)?.name));
  }
  const { source } = binding;
  if (source.from !== 'parameter' || source.path.some(({ step }) => step !== 'tuple') || localCallsOf(file, source.clause.def).length > 0)
    return false;
  edits.push(insertAt(binding.at.range.start, '{:monotonic, '), insertAt(binding.at.range.end, '}'));
  const { clauses, callback } = source.clause.def;
  return clauses.length === 1 && callback === undefined && !hasSpec(file, source.clause.def);
}
