/** Suggestions that move a recorded time to the monotonic clock. Changing only the reader would leave a deadline that never passes. */

import { lastPart } from '../../../analysis/sources/project-sources';
import type { Words } from '../../../analysis/sources/text-searches';
import { fieldWritesIn, patternIds } from '../../../analysis/summaries/field-writes';
import { bindingOf, isOnlyUse } from '../../../analysis/values/bindings';
import { calledFunction, definitionOf, localCallsOf } from '../../../analysis/values/data-flow';
import { each, everything } from '../../../analysis/values/flow/parts';
import { tableOf } from '../../../analysis/values/flow/places';
import { statementOf } from '../../../analysis/values/result-branches';
import {
  callsIn,
  callsTo,
  collect,
  exprsIn,
  type FileFacts,
  findFunction,
  functionClauseOf,
  isProcess,
  type ModuleDef,
  moduleOf,
  onceFor,
  parentOf,
  textOf,
} from '../../../elixir/facts';
import { type Call, type Expr, hasPart, isAtom } from '../../../elixir/ir';
import { insertAt } from '../../../lint/edits/basic';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import type { ProjectFacts } from '../../../project/project';
import { indentationAt, type TextEdit } from '../../../text/positions';
import { connectedTo, exposedReadings, type Operation, type TimeCheck } from '../analysis/time-checks';
import { convertsShiftedDate, isRecorded, shiftedTime, type Trace, traceAll, traceOf, wallReadingIn } from '../analysis/time-flow';
import { heldReadings, travelOf } from '../analysis/travels';
import { integerUnitOf, MonotonicRewrite } from './monotonic-rewrite';
import { retyped, typedBeside } from './typespecs';

/** Before every monotonic time, and known at compile time. */
const longAgo = '-Integer.pow(2, 63)';

/** Both ends where the module owns them, else a monotonic field beside the date. Not for a time that is shared. */
export function monotonicSuggestions(file: FileFacts, check: TimeCheck, project: ProjectFacts | undefined): readonly Suggestion[] {
  if (travelOf(file, check.expr, check.trace, project)) return [];
  const suggestion = switchBothEnds(file, check, project) ?? readMonotonicField(file, check);
  return suggestion ? [suggestion] : [];
}

/** Changes every reading that meets this operation, directly or through another one. */
export function switchBothEnds(file: FileFacts, start: Operation, project: ProjectFacts | undefined): Suggestion | undefined {
  const module = moduleOf(file, start.expr);
  const group = connectedTo(file, [start]);
  if (!module || !group) return undefined;
  const { operations, traces } = group;
  if (!traces.every(isRecorded) || traces.some((trace) => isUsedElsewhere(file, module, trace, project))) return undefined;
  const readings = new Set(traces.flatMap((trace) => [...trace.readings]));
  const [first] = readings;
  const exposed = exposedReadings(module, file);
  // Callers may hold an integer and pass it back, but a date must stay one.
  const shifts = new Set(traces.flatMap((trace) => [...trace.shifts]));
  const isUnix = [...shifts].some((e) => e.kind === 'call' && convertsShiftedDate(e));
  const isHeldDate = (reading: Call) => !isUnix && integerUnitOf(file, reading) === undefined && heldReadings(module, file).has(reading);
  if (!first || [...readings].some((reading) => exposed.has(reading) || isHeldDate(reading))) return undefined;
  const rewrite = new MonotonicRewrite(file, operations, shifts);
  const helpers: string[] = [];
  for (const reading of readings) {
    const helper = calledFunction(file, reading);
    const isOnlyForThis = helper?.kind === 'defp' && localCallsOf(file, helper).every((call) => readings.has(call));
    if (isOnlyForThis) helpers.push(helper.name);
    rewrite.set((isOnlyForThis && wallReadingIn(file, reading)) || reading, rewrite.clock(reading));
  }
  const comments = new Map<number, TextEdit>();
  for (const zero of traces.flatMap(({ defaults }) => [...defaults])) {
    const unit = integerUnitOf(file, first);
    if (textOf(file, zero.range) !== '0' || unit === undefined || matchesZero(file, module)) return undefined;
    rewrite.set(zero, functionClauseOf(file, zero) ? `-System.time_offset(${unit})` : longAgo);
    const comment = commentAbove(file, zero, 'Monotonic time is usually negative, so 0 cannot stand for "long ago".');
    comments.set(comment.range.start, comment);
  }
  const title = 'Record and check this time with the monotonic clock';
  const types = retyped(file, module, operations, traces, helpers);
  // The tests are not among the sources of a project.
  const [table] = traces.flatMap((trace) => namedTablesHolding(file, module, trace));
  const caveat = table && 'Tests that put times into the ETS table must use the monotonic clock too.';
  return rewrite.isComplete && types
    ? { title, ...(caveat && { caveat }), edits: [...comments.values(), ...types, ...rewrite.edits()] }
    : undefined;
}

const matchesZero = (file: FileFacts, module: ModuleDef): boolean =>
  exprsIn(file, module).some((e) => e.kind === 'integer' && e.value === 0 && patternIds(file).has(e.id));

/** Whether other files pass such a time in, or name a field or a table that holds it; or a template may show it. */
function isUsedElsewhere(file: FileFacts, module: ModuleDef, trace: Trace, project: ProjectFacts | undefined): boolean {
  const fields = [...trace.fields.keys()];
  const isInTemplate = (field: string) =>
    !findFunction(module, 'render', 1) || new RegExp(String.raw`[@.]${field}\b`).test(templatesIn(file));
  if (callsIn(file, module).some(({ name }) => name === 'assign') && fields.some(isInTemplate)) return true;

  const name = lastPart(module.name);
  const words = [...[...trace.publicFunctions].map((def) => def.name), ...(isProcess(module) ? [] : fields)];
  const tables = namedTablesHolding(file, module, trace);
  const searches = [
    ...words.map((word): Words => [name, word]),
    ...tables.map((table): Words => [':ets.', /^[A-Z]/.test(table) ? lastPart(table) : `:${table}`]),
  ];
  return searches.some((search) => project?.code.filesWith(search).some(({ path }) => path !== file.path));
}

function namedTablesHolding(file: FileFacts, module: ModuleDef, trace: Trace): readonly string[] {
  const inserts = trace.isStored ? callsTo(file, [':ets.insert', ':ets.insert_new'], module) : [];
  const holdsIt = ({ args }: Call) => [...traceAll(file, each(args, [everything])).readings].some((reading) => trace.readings.has(reading));
  return inserts.filter(holdsIt).flatMap(({ args: [table] }) => (table && tableOf(file, table).name) || []);
}

const templatesIn = onceFor((file: FileFacts): string => collect(file.exprs, (e) => (e.kind === 'sigil' ? e.text : [])).join());

/** The time that an operand moves by durations, through variables, and the shifts on the way. */
function baseOf(file: FileFacts, e: Expr, shifts: Expr[]): Expr {
  const value = isOnlyUse(file, e) ? definitionOf(file, e, 1) : e;
  const time = shiftedTime(file, value);
  if (!time) return value;
  shifts.push(value);
  return baseOf(file, time, shifts);
}

/**
 * Reads `expiry_monotonic` in place of `expiry`, and sets it where the module sets that. Where only others set it, the code raises until they set the
 * new field too.
 */
function readMonotonicField(file: FileFacts, check: TimeCheck): Suggestion | undefined {
  const module = moduleOf(file, check.expr);
  const shifts: Expr[] = [];
  const time = baseOf(file, check.time, shifts);
  const isEnd = shifts.length === 0 && /expir|until|deadline|end|_to\b/.test(textOf(file, time.range) + fieldNameOf(file, time));
  const now = baseOf(file, check.now, shifts);
  const { readings, shifts: moved } = traceOf(file, now);
  const [reading] = readings;
  const isInGuard = statementOf(file, check.expr).kind === 'clause';
  // A parameter that is only used here changes where it is read: in its default, or in the callers.
  const isParameter = isOnlyUse(file, now);
  if (!module || !reading || moved.size > 0 || (now.kind === 'variable' && isInGuard && !isParameter)) return undefined;
  if (isParameter && [...readings].some((each) => exposedReadings(module, file).has(each) || !isOnlyCheckedBy(file, each, check)))
    return undefined;
  const name = fieldNameOf(file, time);
  const isOfOtherRecord = (call: Call): boolean => traceOf(file, check.time).readings.has(call) && !check.trace.readings.has(call);
  const writes = name === undefined ? [] : fieldWritesIn(file, module, name);
  const besides = writes
    .map((write) => ({ write, ...recordedAs(file, write) }))
    .filter(({ base }) => base?.kind !== 'call' || !isOfOtherRecord(base));
  const setsAll =
    isRecorded(check.trace) && besides.length > 0 && besides.every(({ write, base }) => base && parentOf(file, write)?.kind === 'pair');
  // A writer of the module that is left out would make the check raise.
  if (!setsAll && (writes.length > 0 || check.trace.readings.size > 0)) return undefined;

  const rewrite = new MonotonicRewrite(file, [check], shifts);
  const helper = now.kind === 'call' ? calledFunction(file, now) : undefined;
  const isOnlyForThis = helper?.kind === 'defp' && localCallsOf(file, helper).length === 1;
  const replaced = isParameter ? [...readings] : [(isOnlyForThis && wallReadingIn(file, definitionOf(file, now))) || now];
  // A unit in a variable means nothing in another function.
  if (hasPart(reading, 'variable') && replaced.some((e) => functionClauseOf(file, e) !== functionClauseOf(file, reading))) return undefined;
  for (const e of replaced) rewrite.set(e, rewrite.clock(reading));
  const field = `${name}_monotonic`;
  const edits: TextEdit[] = [];
  if (!renameRead(file, rewrite, time, setsAll ? field : tabStop(field), edits) || !rewrite.isComplete) return undefined;
  if (name !== undefined && module.struct?.has(name)) {
    const declared = declarationOf(file, module, name);
    if (!declared) return undefined;
    const entry = declared.kind === 'pair' ? `${field}: ${setsAll && declared.value.kind === 'integer' ? longAgo : 'nil'}` : `:${field}`;
    edits.push(insertAt(declared.range.end, `, ${entry}`));
    // A number is less than `nil`: only arithmetic raises while the field is not set.
    if (!check.isDifference && !rewrite.compareByDifference(check)) return undefined;
  }
  if (setsAll) {
    if (name !== undefined && !module.struct?.has(name)) edits.push(...typedBeside(file, module, name, field));
    for (const { write, base, shift } of besides) {
      const value = base?.kind === 'call' ? rewrite.shifted(rewrite.clock(reading), shift) : 'nil';
      edits.push(insertAt(write.range.end, `, ${field}: ${value}`));
    }
    return rewrite.isComplete
      ? { title: 'Record monotonic time next to the date, and check that', edits: [...rewrite.edits(), ...edits] }
      : undefined;
  }
  const value = `${rewrite.clock(reading)}${isEnd ? ' + ttl' : ''}`;
  const [title, caveat, comment] =
    name === undefined
      ? ['Accept a monotonic time', 'Update the callers.', `Callers on this node pass {:monotonic, ${value}}.`]
      : ['Compare monotonic time', `Set \`${field}\` where \`${name}\` is set.`, `Set ${field} on this node: ${value}`];
  return { title, caveat, edits: [commentAbove(file, check.expr, comment), ...rewrite.edits(), ...edits] };
}

const isOnlyCheckedBy = (file: FileFacts, reading: Call, { expr }: TimeCheck): boolean =>
  connectedTo(file, [], [reading])?.operations.every((operation) => operation.expr === expr) ?? false;

/** A comment above the line on which the statement around `e` begins. */
export function commentAbove(file: FileFacts, e: Expr, comment: string): TextEdit {
  const { start } = statementOf(file, e).range;
  const indentation = indentationAt(file.text, start);
  return insertAt(file.text.lastIndexOf('\n', start - 1) + 1, `${indentation}# ${comment}\n`);
}

/** A write as a reading or `nil`, and the one shift of it. */
function recordedAs(file: FileFacts, write: Expr): { readonly base?: Expr; readonly shift?: Expr } {
  const value = write.kind === 'variable' ? definitionOf(file, write, 1) : write;
  const time = shiftedTime(file, value);
  const base = definitionOf(file, time ?? value);
  if (!wallReadingIn(file, base) && !isAtom(base, 'nil')) return {};
  return { base, ...(time && { shift: value }) };
}

/** The atom that names the field which `e` reads: in `lease[:expiry]`, `Map.get(lease, :expiry)` or the pattern that binds it. */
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

/** Makes `time` read the new field in a way that raises where it is missing. */
function renameRead(file: FileFacts, rewrite: MonotonicRewrite, time: Expr, field: string, edits: TextEdit[]): boolean {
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
  const { clauses, callback, name: functionName } = source.clause.def;
  return clauses.length === 1 && callback === undefined && !file.text.includes(`@spec ${functionName}(`);
}

/** The entry of `defstruct` for a field. */
function declarationOf(file: FileFacts, module: ModuleDef, name: string): Expr | undefined {
  const start = file.text.indexOf('defstruct', module.range.start);
  const entry = exprsIn(file, module).find((e) => isAtom(e, name) && e.range.start > start && !functionClauseOf(file, e));
  const pair = entry && parentOf(file, entry);
  return pair?.kind === 'pair' ? pair : entry;
}
