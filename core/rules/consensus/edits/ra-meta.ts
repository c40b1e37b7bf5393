/** Replaces nondeterministic calls in a `:ra` machine with a replicated value: a field of `meta`, or a new part of the command. */

import { sitesLeadingTo } from '../../../analysis/solver/call-paths';
import { bindingCreatedBy } from '../../../analysis/values/bindings';
import { areAllCallsKnown, callingClausesOf, localCallsOf } from '../../../analysis/values/data-flow';
import { clockOf } from '../../../analysis/values/known-functions';
import { hasSpec } from '../../../elixir/declarations';
import {
  callsTo,
  enclosing,
  exprsIn,
  type FileFacts,
  type FunctionClause,
  functionClauseOf,
  type ModuleDef,
  onceFor,
  textOf,
} from '../../../elixir/facts';
import { atomOrTagOf, type Call, calledName, containsKind, type Expr, isAtom } from '../../../elixir/ir';
import { insertAt, replace } from '../../../lint/edits/basic';
import { suggestFix, suggestTemplate, withEditPath } from '../../../lint/edits/code';
import { freshName, variableOfPattern } from '../../../lint/edits/names';
import type { Fix, SuggestedEdit, Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import type { ProjectFacts } from '../../../project/project';
import type { TextEdit } from '../../../text/positions';
import { literalCommands } from '../analysis/ra';

const isApplyClause = ({ def }: FunctionClause): boolean => def.name === 'apply' && def.arity === 3;

/**
 * Suggests replacing the calls with `meta.system_time` or `meta.index`. Replaces all of them or none, because a machine that mixes two
 * clocks is worse than before.
 */
export function metaSuggestions(file: FileFacts, machine: ModuleDef, calls: readonly Call[]): readonly Suggestion[] {
  const isClock = calls.every(clockOf);
  // `meta.system_time` is constant during a command, so it cannot replace two clock reads that measure a duration.
  const measures = calls.some((call) => isMonotonic(call) && !isAloneInClause(file, call, calls));
  const passed = !measures && !wouldBreakRemainingCode(file, calls) && passMeta(file, machine, calls);
  if (!passed) return [];
  const edits = calls.map((call) => {
    const meta = passed.nameAt(call);
    const code = isClock
      ? timeReplacement(file, call, `${meta}.system_time`)
      : isOncePerCommand(file, call, calls) && indexReplacement(call, `${meta}.index`);
    return code ? replace(call.range, code) : undefined;
  });
  const title = isClock ? "Use the leader's time, meta.system_time" : "Use the command's index as the unique value";
  return suggestFix(title, ...passed.edits, ...edits);
}

/** Whether the replacement would break other code that still reads the monotonic clock or calls `is_reference`. */
function wouldBreakRemainingCode(file: FileFacts, calls: readonly Call[]): boolean {
  const replaced = new Set<Expr>(calls);
  if (calls.some(isMonotonic) && monotonicReadsIn(file).some((read) => !replaced.has(read))) return true;
  return calls.some(({ name }) => name === 'make_ref') && testsForReference(file);
}

const isMonotonic = (e: Expr): boolean => e.kind === 'call' && clockOf(e) === 'monotonic';

const monotonicReadsIn = onceFor((file: FileFacts): readonly Expr[] => file.exprs.filter(isMonotonic));

const testsForReference = onceFor((file: FileFacts): boolean => file.exprs.some((e) => e.kind === 'call' && e.name === 'is_reference'));

function isOncePerCommand(file: FileFacts, call: Call, calls: readonly Call[]): boolean {
  const clause = functionClauseOf(file, call);
  return !!clause && isApplyClause(clause) && !enclosing(file, call, 'for', 'fn') && isAloneInClause(file, call, calls);
}

const isAloneInClause = (file: FileFacts, call: Call, calls: readonly Call[]): boolean =>
  calls.every((other) => other === call || functionClauseOf(file, other) !== functionClauseOf(file, call));

const indexReplacement = ({ name }: Call, index: string): string | undefined =>
  /^(?:make_ref|unique_integer)$/.test(name) ? index : undefined;

/** Returns code that converts `time` (milliseconds) to the type and unit that the call returns. */
function timeReplacement(file: FileFacts, call: Call, time: string): string | undefined {
  const [unit, more] = call.args.map((arg) => textOf(file, arg.range));
  if (/^(?:system|os|monotonic)_time$/.test(call.name)) {
    if (unit === ':millisecond') return time;
    return unit === ':second' ? `div(${time}, 1000)` : `System.convert_time_unit(${time}, :millisecond, ${unit ?? ':native'})`;
  }
  if (more || (unit && !/^:(?:milli|micro)?second$/.test(unit))) return undefined;
  // Keep the precision: Ecto rejects a `:utc_datetime_usec` value without microsecond precision.
  const precise =
    unit === ':second' ? `div(${time}, 1000)` : unit === ':millisecond' ? `${time}, :millisecond` : `${time} * 1000, :microsecond`;
  const conversions: Readonly<Record<string, string>> = {
    'NaiveDateTime.utc_now': 'to_naive',
    'Date.utc_today': 'to_date',
    'Time.utc_now': 'to_time',
  };
  const [now, name] = [`DateTime.from_unix!(${precise})`, calledName(call)];
  return name === 'DateTime.utc_now' ? now : conversions[name] && `DateTime.${conversions[name]}(${now})`;
}

/** Returns edits that bring `meta` into scope at each call, by passing it down from `apply/3` through private functions. */
function passMeta(
  file: FileFacts,
  machine: ModuleDef,
  calls: readonly Call[],
): { edits: readonly TextEdit[]; nameAt(e: Expr): string } | undefined {
  const needing = sitesLeadingTo(
    calls.flatMap((call) => functionClauseOf(file, call) ?? []),
    { callers: (clause) => callingClausesOf(file, clause.def), stopAt: (clause) => isApplyClause(clause) || undefined },
  );
  const metaOf = (clause: FunctionClause) => variableOfPattern(file, clause.clause.patterns[0] as Expr, 'meta');
  const nameIn = (clause: FunctionClause): string =>
    isApplyClause(clause) ? metaOf(clause).name : freshName(file, clause.clause.body, 'meta');
  const nameAt = (e: Expr): string => nameIn(functionClauseOf(file, e) as FunctionClause);
  if (needing.some((clause) => isApplyClause(clause) && clause.def.module !== machine)) return undefined;
  if (needing.some((clause) => isApplyClause(clause) && bindsTwice(file, clause, nameIn(clause)))) return undefined;
  // A `meta` that the module makes up for a call of its own lacks the fields that `:ra` sets.
  if (callsTo(file, [`${machine.name}.apply/3`]).some(({ args }) => args[0]?.kind !== 'variable')) return undefined;
  const edits = needing.filter(isApplyClause).flatMap((clause) => metaOf(clause).edits);
  for (const def of new Set(needing.filter((clause) => !isApplyClause(clause)).map(({ def }) => def))) {
    const isTaken = machine.functions.some(({ name, arity }) => name === def.name && arity === def.arity + 1);
    if (!areAllCallsKnown(file, def) || def.minArity < def.arity || hasSpec(file, def) || isTaken) return undefined;
    for (const clause of def.clauses) {
      const name = needing.includes(clause) ? nameIn(clause) : '_meta';
      edits.push(appendArgumentEdit(file, clause.nameRange.end, clause.clause.patterns.at(-1), name));
    }
    for (const site of localCallsOf(file, def)) {
      const last = site.piped && site.args.length === 1 ? undefined : site.args.at(-1);
      if (site.applied || (last?.kind === 'list' && last.bare)) return undefined;
      edits.push(appendArgumentEdit(file, site.callee.end, last, nameAt(site)));
    }
  }
  return { edits, nameAt };
}

const bindsTwice = (file: FileFacts, clause: FunctionClause, name: string): boolean =>
  exprsIn(file, clause).filter((e) => bindingCreatedBy(file, e)?.name === name).length > 1;

/** Appends a parameter or argument after `last`, or after the function name if there is none yet. */
function appendArgumentEdit(file: FileFacts, nameEnd: number, last: Expr | undefined, code: string): TextEdit {
  if (last) return insertAt(last.range.end, `, ${code}`);
  return file.text[nameEnd] === '(' ? insertAt(nameEnd + 1, code) : insertAt(nameEnd, `(${code})`);
}

/** Returns the literal commands that the file sends, directly or through a local helper. */
function commandsIn(file: FileFacts) {
  const commands = new Set(callsTo(file, [':ra.process_command', ':ra.pipeline_command']).flatMap((call) => literalCommands(file, call)));
  return [...commands].map((e) => ({ path: file.path, shape: tagAndSizeOf(e), ...appendElementTemplate(e) }));
}

const tagAndSizeOf = (e: Expr): string => `${atomOrTagOf(e)}/${e.kind === 'tuple' ? e.items.length : 0}`;

/** Describes how to append an element to a command or its pattern: replace `range` with `before + element + after`. */
function appendElementTemplate(e: Expr) {
  const end = (e.kind === 'tuple' ? (e.items.at(-1) ?? e) : e).range.end;
  return e.kind === 'atom'
    ? { range: e.range, before: `{:${e.value}, `, after: '}' }
    : { range: { start: end, end }, before: ', ', after: '' };
}

/** Suggests making the call once in the sender and passing its result in the command, so that all replicas see the same value. */
export function commandSuggestions(file: FileFacts, project: ProjectFacts | undefined, calls: readonly Call[]): readonly Suggestion[] {
  const others = project?.code.gather([/:ra\.(?:process|pipeline)_command/], commandsIn).filter(({ path }) => path !== file.path) ?? [];
  const edits: SuggestedEdit[] = [];
  for (const call of calls) {
    const clause = functionClauseOf(file, call);
    const command = clause?.clause.patterns[1];
    // Clocks and local stores describe the replica itself, so reading them in the sender would change the meaning.
    if (clockOf(call) || /^(?::ets|Process|:erlang\.get|:persistent_term)\b/.test(calledName(call))) return [];
    if (!clause || !command || !atomOrTagOf(command) || !isOncePerCommand(file, call, calls)) return [];
    const isShared = clause.def.clauses.some(
      (other) => other !== clause && tagAndSizeOf(other.clause.patterns[1] ?? command) === tagAndSizeOf(command),
    );
    const isOpen = call.args.some((arg) => containsKind(arg, 'variable', 'attribute', 'call'));
    if (isShared || isOpen) return [];
    const name = freshName(file, call, variableNameForResult(call));
    const own = appendElementTemplate(command);
    edits.push(replace(call.range, tabStop(name)), replace(own.range, own.before + tabStop(name) + own.after));
    const qualified = call.module === 'Kernel' ? '' : `${call.module}.`;
    const code = `${qualified}${call.name}(${call.args.map((arg) => textOf(file, arg.range)).join(', ')})`;
    for (const { path, range, before, after } of [...commandsIn(file), ...others].filter(({ shape }) => shape === tagAndSizeOf(command)))
      edits.push(withEditPath(file, path, replace(range, before + code + after)));
  }
  const caveat = 'Check all senders. An existing log needs a new machine version.';
  return suggestTemplate({ title: 'Pass the value in the command', caveat }, ...edits);
}

function variableNameForResult({ module = '', name }: Call): string {
  if (name === 'self' || name === 'node') return name === 'self' ? 'pid' : 'origin';
  return /uuid|make_ref|unique|generate/i.test(module + name) ? 'id' : /rand/.test(module + name) ? 'random' : 'input';
}

/** Returns a fix if every call reads the system time in milliseconds directly in `apply/3`, which is what `meta.system_time` holds. */
export function metaTimeFix(file: FileFacts, machine: ModuleDef, calls: readonly Call[]): Fix | undefined {
  const isSame = (call: Call): boolean =>
    /\.(?:system|os)_time$/.test(calledName(call)) &&
    isAtom(call.args[0], 'millisecond') &&
    functionClauseOf(file, call)?.def.name === 'apply';
  const suggestion = calls.every(isSame) ? metaSuggestions(file, machine, calls)[0] : undefined;
  return suggestion && { title: 'Use system_time from the metadata', edits: suggestion.edits };
}
