/** Describes how to generate a conditional write that is retried on a conflict. */

import type { LostUpdate } from '../../../analysis/stores/lost-updates';
import type { AccessorUpdate } from '../../../analysis/stores/named-updates';
import type { Code } from '../../../analysis/summaries/project-code';
import { inputsOf, precedes, resultsOf } from '../../../analysis/values/data-flow';
import { nameInPattern } from '../../../analysis/values/pattern-matching';
import { directPatternsMatching, statementOf, statementsAfter } from '../../../analysis/values/result-branches';
import { ancestorsOf, enclosing, type FileFacts, type FunctionClause, functionClauseOf, moduleOf, parentOf } from '../../../elixir/facts';
import { atomOrTagOf, type Call, type Expr, onlyClauseOf, tagOf, tupleItems } from '../../../elixir/ir';
import { libraryFunctionOf } from '../../../libraries/functions';
import { insertAt, replace } from '../../../lint/edits/basic';
import { assignmentCode, codeOf, doBlock, indented, renameCall, replaceCode } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import { effectsIn, isBoundTwice, retryCallCode } from '../../../lint/edits/retries';
import type { EditClass, Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import { type Label, labelOf } from '../../../text/labels';
import { isOneOf } from '../../../text/one-of';
import { contains, type TextEdit } from '../../../text/positions';
import { versionedPairOf } from '../analysis/versioned-pair';

export interface CompareAndSet extends Label {
  readonly class: EditClass;
  /** Returns the code or comment to place before the conditional write. */
  before?(expected: string): string;
  /** Returns the code of the conditional write. `edits` are to be applied inside the original write call. */
  attempt(expected: string, edits: readonly TextEdit[]): string | undefined;
  /** The pattern that matches the write's result on a conflict. */
  readonly conflict: string;
  /** Returns a statement that replaces the read, and binds `value`. Without it the read stays. */
  read?(value: string): string;
}

/** Suggests a compare-and-set using the store's function named `defined` or, if there is none, a function that the user must add. */
export function namedCompareAndSet(
  code: Code,
  file: FileFacts,
  update: AccessorUpdate,
  defined: string | undefined,
): Suggestion | undefined {
  const { reading, writing, write, place } = update;
  // `save(%{record | …})` has its key inside the value.
  const keyCount = place.length === 0 && write.value.kind === 'map' && write.value.base ? 1 : place.length;
  // Give up if the read takes a default: for a missing key, it would never equal the stored value.
  if (reading.args.length > keyCount || writing.args[place.length] !== write.value) return undefined;
  const [isRaft, conflict] = [writing.via === 'raft', defined ? tabStop('{:error, :conflict}') : '{:error, :conflict}'];
  const name = defined ?? writing.name.replace(/^[a-z]+/, 'compare_and_set');
  return compareAndSetSuggestion(code, file, update, {
    class: 'template',
    title: 'Write with a compare-and-set, and retry',
    caveat: defined
      ? `Check what \`${defined}\` returns for a conflict.`
      : `The ${isRaft ? 'state machine' : 'store'} must supply \`${name}\`.`,
    before: (expected) => `# Must return {:error, :conflict} if the stored value is no longer \`${expected}\`.`,
    attempt: (expected, edits) => conditionalWriteCode(file, update, tabStop(name), expected, edits),
    conflict: isRaft ? `{:ok, ${conflict}, _leader}` : conflict,
  });
}

/** Suggests the store's versioned read and write. It is a template unless the store's code proves how they are used. */
export function versionedCompareAndSet(code: Code, file: FileFacts, update: AccessorUpdate): Suggestion | undefined {
  const { reading, writing, write, place } = update;
  const isPlain = [reading, writing].every(({ via, call }) => via === 'function' && !call.piped && !call.applied);
  if (!isPlain || reading.args.length !== place.length || writing.args.at(-1) !== write.value) return undefined;
  const pair = versionedPairOf(code, file, update);
  // An imported `get` does not show that the pair is imported too.
  if (!pair || [reading, writing].some(({ call }) => call.local && call.module !== moduleOf(file, call)?.name)) return undefined;
  const version = freshName(file, write.call, 'version');
  const toCheck = (text: string): string => (pair.isProven ? text : tabStop(text));
  const { start, end } = write.value.range;
  const argument = pair.isVersionFirst ? insertAt(start, `${version}, `) : insertAt(end, `, ${version}`);
  return compareAndSetSuggestion(code, file, update, {
    class: pair.isProven ? 'fix' : 'template',
    title: 'Write only if the version is unchanged, and retry',
    ...(!pair.isProven && {
      caveat: `Check what \`${pair.read}\` returns, also for a missing key, and the arguments and results of \`${pair.write}\`. It must compare and write in one step.`,
    }),
    read(value) {
      const items = pair.items.map((item) => (item === 'value' ? value : item === 'version' ? version : item));
      return assignmentCode(toCheck(`{${items.join(', ')}}`), codeOf(file, reading.call.range, [renameCall(reading.call, pair.read)]));
    },
    attempt: (_, edits) => codeOf(file, write.call.range, [renameCall(write.call, pair.write), ...edits, argument]),
    conflict: toCheck(pair.conflict),
  });
}

export function compareAndSetSuggestion(code: Code, file: FileFacts, update: LostUpdate, how: CompareAndSet): Suggestion | undefined {
  const { read, write } = update;
  const clause = functionClauseOf(file, write.call);
  const parent = parentOf(file, write.call);
  const piped = pipedWriteOf(file, update);
  const chain = parent?.kind === 'arrow' && atomOrTagOf(parent.pattern) === 'ok' ? parentOf(file, parent) : undefined;
  const statement = chain ?? piped?.pipe ?? (parent?.kind === 'match' ? parent : write.call);
  const rest = statementsAfter(file, statement);
  if (!clause || statementOf(file, statement) !== statement || !isInTailPosition(file, clause, rest.at(-1) ?? statement)) return undefined;
  // A retry would repeat any side effects before the write.
  const others = effectsIn(clause, code, file).filter((call) => call !== read.call && call !== write.call && call !== piped?.pipe);
  if (others.some((call) => precedes(file, call, write.call) || isWriteOnOtherBranch(call, write.call, rest))) return undefined;
  const retry = retryCallCode(file, clause);
  const bound = boundValueOf(file, read.call, write.call);
  const expected = bound ?? freshName(file, read.call, 'current');
  const reads = statementOf(file, read.call);
  const around = [...ancestorsOf(file, read.call)].filter((e) => contains(reads.range, e.range));
  // Do not hoist a destructured read: its result may be `{:ok, value}` rather than the stored value.
  const isHoistable = around.every(
    (e) => isOneOf(e.kind, 'call', 'binary') || (e.kind === 'match' && e.value !== read.call) || e.kind === 'block',
  );
  if (!retry || (bound ? isBoundTwice(file, clause, bound) : !isHoistable)) return undefined;
  const assignment = parentOf(file, read.call);
  if (bound && how.read && (assignment !== reads || reads.kind !== 'match')) return undefined;
  const reread = bound && how.read ? [replaceCode(file, reads.range, how.read(bound))] : [];
  if (chain) {
    const edit = bound && rest.length === 0 && retryInElse(file, chain, write.call, how, bound, retry);
    return edit ? { ...labelOf(how), class: how.class, edits: [...reread, edit] } : undefined;
  }

  const hoisted = bound ? [] : [replace(read.call.range, expected)];
  const updated = freshName(file, statement, 'updated');
  const attempt = how.attempt(expected, piped ? [replace(write.value.range, updated)] : reads === statement ? hoisted : []);
  if (!attempt) return undefined;
  const last = rest.at(-1) ?? statement;
  const result = freshName(file, statement, 'result');
  const pattern = statement.kind === 'match' ? codeOf(file, statement.pattern.range) : undefined;
  const after = codeOf(file, { start: statement.range.end, end: last.range.end }).trimStart();
  const success =
    rest.length > 0 ? `${pattern ?? '_'} ->\n  ${indented(after, '  ')}` : `${pattern ? `${pattern} = ` : ''}${result} -> ${result}`;
  const computed = piped ? `${assignmentCode(updated, codeOf(file, piped.value.range, reads === statement ? hoisted : []))}\n\n` : '';
  const clauses = `${how.conflict} ->${rest.length > 0 ? `\n  ${retry}\n` : ` ${retry}`}\n${success}`;
  const written = `${computed}${linesBefore(how, expected)}${doBlock(`case ${attempt}`, clauses)}`;
  const binding = bound ? '' : `${how.read?.(expected) ?? assignmentCode(expected, codeOf(file, read.call.range))}\n`;
  const holders = statementsAfter(file, reads).flatMap(({ range }) => (contains(range, statement.range) ? range.end : []));
  const inner = replaceCode(file, { start: statement.range.start, end: last.range.end }, written);
  const whole = { start: reads.range.start, end: Math.max(last.range.end, reads.range.end, ...holders) };
  const rewritten = () => (reads === statement ? written : codeOf(file, whole, [inner, ...hoisted]));
  const edits = [...reread, bound ? inner : replaceCode(file, whole, binding + rewritten())];
  return { ...labelOf(how), class: how.class, edits };
}

const linesBefore = (how: CompareAndSet, expected: string): string => (how.before ? `${how.before(expected)}\n` : '');

/** Rewrites a write in the last step of a `with`, adding the retry as the first `else` clause. */
function retryInElse(file: FileFacts, chain: Expr, write: Call, how: CompareAndSet, expected: string, retry: string): TextEdit | undefined {
  const attempt = how.attempt(expected, []);
  // Give up if a conflict is an `:ok` tuple, which `{:ok, _} <-` would treat as success.
  if (!attempt || chain.kind !== 'with' || chain.steps.at(-1) !== parentOf(file, write) || how.conflict.startsWith('{:ok'))
    return undefined;
  const [first] = chain.otherwise;
  const conflict = `${how.conflict} -> ${retry}`;
  const added = first ? [replaceCode(file, first.range, `${conflict}\n${codeOf(file, first.range)}`)] : [];
  const code = codeOf(file, chain.range, [replaceCode(file, write.range, attempt), ...added]);
  if (!code.endsWith('\nend')) return undefined;
  const whole = first ? code : `${code.slice(0, -'end'.length)}else\n  ${conflict}\n  other -> other\nend`;
  return replaceCode(file, chain.range, `${linesBefore(how, expected)}${whole}`);
}

/** Matches a write of the form `value |> then(&Store.put(key, &1))`. */
function pipedWriteOf(file: FileFacts, { write }: LostUpdate): { readonly pipe: Call; readonly value: Expr } | undefined {
  const call = enclosing(file, write.call, 'call');
  const [value, fun] = call?.module === 'Kernel' && call.name === 'then' ? call.args : [];
  const clause = fun && onlyClauseOf(fun);
  return call && value && clause?.body === write.call && write.value.kind === 'variable' && inputsOf(file, write.value).includes(value)
    ? { pipe: call, value }
    : undefined;
}

/** Whether `call` is the same kind of write on another branch, which the edit would leave unconditional. */
const isWriteOnOtherBranch = (call: Call, write: Call, rest: readonly Expr[]): boolean =>
  call.module === write.module && call.name === write.name && !rest.some((e) => contains(e.range, call.range));

function isInTailPosition(file: FileFacts, { clause }: FunctionClause, e: Expr): boolean {
  const isResult = resultsOf(clause.body).some((result) => contains(e.range, result.range));
  return isResult && !enclosing(file, e, 'try');
}

/** The variable that holds the stored value: `value = read` or `{:ok, value} = read`. */
function boundValueOf(file: FileFacts, read: Call, write: Call): string | undefined {
  const isInScope = (holder: Expr | undefined) => holder?.kind !== 'clause' || contains(holder.range, write.range);
  const patterns = directPatternsMatching(file, read).filter((pattern) => isInScope(parentOf(file, pattern)));
  const held = patterns.find((pattern) => tagOf(pattern) === 'ok') ?? patterns.at(-1);
  if (held?.kind === 'tuple' && held.items.length !== (libraryFunctionOf(read)?.raft ? 3 : 2)) return undefined;
  return nameInPattern(tagOf(held) === 'ok' ? tupleItems(held)[1] : held);
}

/** Returns the write's code, renamed to `name` and with `expected` inserted before the new value. */
function conditionalWriteCode(
  file: FileFacts,
  { writing, write }: AccessorUpdate,
  name: string,
  expected: string,
  edits: readonly TextEdit[],
): string | undefined {
  const { call, via } = writing;
  const [, message, fun] = call.args;
  const named = via === 'function' ? undefined : via === 'rpc' ? fun : tupleItems(message)[0];
  const isInline = contains({ start: call.callee.end, end: call.range.end }, write.value.range);
  if (!isInline || call.applied || (via !== 'function' && (!named || !/^(?:call|cast|process_command)$/.test(call.name)))) return undefined;
  const renamed = named
    ? [replace(named.range, `:${name}`), renameCall(call, call.name.replace('cast', 'call'))]
    : [renameCall(call, name)];
  return codeOf(file, call.range, [...renamed, insertAt(write.value.range.start, `${expected}, `), ...edits]);
}
