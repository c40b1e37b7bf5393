/** Turns an anonymous function that is sent to another node into module, function and arguments. */

import { bindingsUsedIn, isOnlyUse } from '../../../analysis/values/bindings';
import { calledFunction, definitionOf } from '../../../analysis/values/data-flow';
import { statementOf, statementsAfter } from '../../../analysis/values/result-branches';
import { declarationsIn, isRequired } from '../../../elixir/declarations';
import { type FileFacts, type FunctionDef, findFunction, functionClauseOf, moduleOf, parentOf, textOf } from '../../../elixir/facts';
import { atomOrTagOf, type Call, type Capture, children, descendants, type Expr, type Fn, soleStatementOf } from '../../../elixir/ir';
import { type Attempt, noEdit } from '../../../lint/edits/attempt';
import { replace } from '../../../lint/edits/basic';
import {
  argumentCodeOf,
  codeOf,
  elixir,
  endOfLastLine,
  losesComment,
  spliceArguments,
  suggestFix,
  writtenModuleOf,
} from '../../../lint/edits/code';
import { addFunction } from '../../../lint/edits/definitions';
import { freshName } from '../../../lint/edits/names';
import { removeStatement } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import { isOneOf } from '../../../text/one-of';
import { contains, indentationAt, type TextEdit } from '../../../text/positions';

/** A public function equivalent to an anonymous one. It takes `args` first, then the anonymous function's parameters. */
interface NamedFunction {
  readonly title: string;
  readonly module: string;
  readonly name: string;
  readonly args: readonly string[];
  readonly edits: readonly (TextEdit | undefined)[];
}

/**
 * Suggests replacing `sent` with module, function and arguments. `sent` is an argument of `call`, or the first argument of a remote
 * `apply`.
 */
export function mfaSuggestions(file: FileFacts, call: Call, sent: Expr): Attempt {
  const named = toNamedFunction(file, sent);
  if (!named) return [];
  if (named.title !== sendByNameTitle)
    return noEdit('This needs a new public function, which the nodes that still run the previous release would lack.');
  const list = parentOf(file, sent);
  const isApplied = list?.kind === 'list';
  const given = isApplied ? list.items[1] : undefined;
  if (isApplied && (given?.kind !== 'list' || given.tail)) return [];
  const args = [...named.args, ...(given?.kind === 'list' ? given.items.map((item) => codeOf(file, item.range)) : [])];
  const mfa = [named.module, `:${named.name}`, `[${args.join(', ')}]`];
  const [index, count] = isApplied ? [call.args.indexOf(list) - 2, 3] : [call.args.indexOf(sent), 1];
  return suggestFix(named.title, spliceArguments(file, call, index, count, mfa, sent.range), ...named.edits);
}

/** Suggests a `{module, function, arguments}` query, which gets the state as its last argument. `:ra` 3 accepts no other form. */
export function mfaTupleSuggestions(file: FileFacts, call: Call, query: Expr): readonly Suggestion[] {
  const named = toNamedFunction(file, query);
  const tuple = named && `{${named.module}, :${named.name}, [${named.args.join(', ')}]}`;
  return tuple ? suggestFix(named.title, spliceArguments(file, call, 1, 1, [tuple], query.range), ...named.edits) : [];
}

function toNamedFunction(file: FileFacts, sent: Expr): NamedFunction | undefined {
  const fn = definitionOf(file, sent);
  const named =
    fn.kind === 'capture'
      ? fromCapture(file, fn)
      : fn.kind === 'fn'
        ? (fromForwardingClosure(file, fn) ?? extractClosure(file, fn))
        : undefined;
  if (!named || fn === sent) return named;
  // Replace a variable only if the previous statement binds it and this is its only use.
  const match = parentOf(file, fn);
  if (match?.kind !== 'match' || !isOnlyUse(file, sent)) return undefined;
  const [next] = statementsAfter(file, match);
  return next === statementOf(file, sent) ? { ...named, edits: [...named.edits, removeStatement(file, match)] } : undefined;
}

const sendByNameTitle = 'Send module, function and arguments';

function fromCapture(file: FileFacts, fn: Capture): NamedFunction | undefined {
  const written = fn.qualifier && textOf(file, fn.qualifier);
  if (written) return { title: sendByNameTitle, module: written, name: fn.name, args: [], edits: [] };
  const module = moduleOf(file, fn);
  return fromLocalFunction(file, module && findFunction(module, fn.name, fn.arity), []);
}

/** Refers to a function of this module by name, with edits that make it public if needed. */
function fromLocalFunction(file: FileFacts, def: FunctionDef | undefined, args: readonly string[]): NamedFunction | undefined {
  if (def?.kind !== 'def' && def?.kind !== 'defp') return undefined;
  const named = { title: sendByNameTitle, module: '__MODULE__', name: def.name, args };
  if (def.kind === 'def') return { ...named, edits: [] };
  if (def.minArity < def.arity) return undefined;
  const edits = def.clauses.map(({ clause: { range } }, index) => {
    const keyword = { start: range.start, end: range.start + 'defp'.length };
    if (textOf(file, keyword) !== 'defp') return undefined;
    return replace(keyword, index === 0 ? `@doc false\n${indentationAt(file.text, range.start)}def` : 'def');
  });
  return { ...named, title: 'Make the function public and send it by name', edits };
}

/** Converts a closure that only makes one call, `fn -> Store.put(key, value) end`, or a ping, `fn -> :ok end`. */
function fromForwardingClosure(file: FileFacts, { clauses, range }: Fn): NamedFunction | undefined {
  const [clause, other] = clauses;
  if (!clause || other || clause.patterns.length > 0 || losesComment(file, range)) return undefined;
  const body = soleStatementOf(clause.body);
  if (body?.kind === 'atom')
    return { title: sendByNameTitle, module: 'Function', name: 'identity', args: [codeOf(file, body.range)], edits: [] };
  if (body?.kind !== 'call' || body.applied || body.blocks || !body.args.every(isData)) return undefined;
  const args = body.args.map((arg) => argumentCodeOf(file, arg));
  if (body.local) return fromLocalFunction(file, calledFunction(file, body), args);
  const module = writtenModuleOf(file, body);
  // A macro cannot be called by name.
  const mayBeMacro = /^(?:Kernel|Logger)$/.test(module) || isRequired(file, body.module);
  return mayBeMacro || (body.receiver && !isData(body.receiver))
    ? undefined
    : { title: sendByNameTitle, module, name: body.name, args, edits: [] };
}

/** Whether `e` consists only of literals, variables and field accesses, so that either node can evaluate it. */
const isData = (e: Expr): boolean =>
  isOneOf(
    e.kind,
    'atom',
    'alias',
    'integer',
    'float',
    'string',
    'charlist',
    'variable',
    'attribute',
    'tuple',
    'list',
    'pair',
    'map',
    'field',
    'access',
  ) && children(e).every(isData);

/** Extracts the closure's body into a new public function that takes the captured variables as parameters. */
function extractClosure(file: FileFacts, fn: Fn): NamedFunction | undefined {
  const [[clause, other], own] = [fn.clauses, functionClauseOf(file, fn)];
  if (!clause || other || clause.guard || !own || declarationsIn(file, own.clause.range, 'import', 'alias', 'require').length > 0)
    return undefined;
  const variables = [...descendants(fn)].filter((e) => e.kind === 'variable');
  const args = [...new Set(bindingsUsedIn(file, fn).flatMap(({ at, name }) => (contains(fn.range, at.range) ? [] : name)))];
  const placeholder = (name: string) => freshName(file, fn, clause.patterns.length === 1 ? 'state' : `arg${name.slice(1)}`);
  const params = clause.patterns.map((p) => (fn.capture && p.kind === 'variable' ? placeholder(p.name) : codeOf(file, p.range)));
  const renamed = variables
    .filter((e) => fn.capture && textOf(file, e.range) === e.name && e.name.startsWith('&'))
    .map((e) => replace(e.range, placeholder(e.name)));
  const arrow = file.text.indexOf('->', clause.patterns.at(-1)?.range.end ?? fn.range.start) + 2;
  const start = fn.capture ? clause.body.range.start : arrow + file.text.slice(arrow).search(/\S/);
  const body = codeOf(file, { start, end: Math.min(endOfLastLine(file, clause.body.range), fn.range.end) }, [
    ...new Map(renamed.map((edit) => [edit.range.start, edit])).values(),
  ]);
  const topic = own.def.callback ? (atomOrTagOf(own.clause.patterns[0])?.match(/^[a-z]\w*$/)?.[0] ?? 'run') : own.def.name;
  const name = freshName(file, fn, topic.replace(/[?!]?$/, '_query'));
  const all = [...args, ...params];
  const added = elixir`
    @doc false
    def ${name}${all.length > 0 ? `(${all.join(', ')})` : ''} do
      ${body}
    end`;
  return {
    title: 'Move it into a public function and send that by name',
    module: '__MODULE__',
    name,
    args,
    edits: [addFunction(file, fn, added)],
  };
}
