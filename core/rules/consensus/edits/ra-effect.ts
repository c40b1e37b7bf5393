/** Turns a side effect in `apply/3` into an effect that the machine returns. */

import { calledFunction, clausesOf, exprsRunBy, resultsOf } from '../../../analysis/values/data-flow';
import { mayMatch } from '../../../analysis/values/pattern-matching';
import { statementOf, statementsAfter } from '../../../analysis/values/result-branches';
import {
  callsIn,
  type FileFacts,
  type FunctionClause,
  type FunctionDef,
  findFunction,
  type ModuleDef,
  parentOf,
} from '../../../elixir/facts';
import { type Call, calledName, type Expr, tupleItems } from '../../../elixir/ir';
import { type Attempt, noEdit } from '../../../lint/edits/attempt';
import { insertAt, replace } from '../../../lint/edits/basic';
import {
  argumentCodeOf,
  assignmentCode,
  codeOf,
  removeWithSpaceAfter,
  renameCall,
  replaceCode,
  suggestFix,
  writtenModuleOf,
} from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import type { TextEdit } from '../../../text/positions';

/** A call in `apply/3` whose result is unused: either the side effect itself, or a call to a helper that performs it. */
interface SideEffectSite {
  readonly call: Call;
  readonly effect: string;
  /** The statement that contains the call: the call itself, or an enclosing `if` or loop. */
  readonly statement: Expr;
}

/** Suggests returning the calls as effects from every `apply/3` clause that runs them. Offered only if all can be converted. */
export function effectSuggestions(file: FileFacts, machine: ModuleDef, calls: readonly Call[]): Attempt {
  const edits: TextEdit[] = [];
  const helpers = new Set<FunctionDef>();
  for (const clause of findFunction(machine, 'apply', 3)?.clauses ?? []) {
    const sites: SideEffectSite[] = [];
    for (const call of callsIn(file, clause)) {
      const helper = calledFunction(file, call);

      const run = calls.includes(call) ? [call] : exprsRunBy(file, clausesOf(helper)).filter((e): e is Call => calls.includes(e as Call));
      if (run.length === 0) continue;
      const effect = run.every((each) => effectOf(file, clause, each)) && effectOf(file, clause, call);
      const statement = discardingStatement(file, call);
      if (!effect) return noEdit('An effect runs later and on the leader only, so it is not known to do what this call does.', call);
      if (!statement)
        return noEdit("An effect has no result, so the edit needs this call as a statement of its own before the clause's result.", call);
      sites.push({ call, effect, statement });
      if (helper?.kind === 'defp') helpers.add(helper);
    }
    const returned = sites.length > 0 ? returnEffects(file, clause, sites) : [];
    if (!returned)
      return noEdit('This clause does not end in a tuple that is written out, to which the effect could be added.', {
        range: clause.nameRange,
      });
    edits.push(...returned);
  }
  // `:mod_call` needs an exported function.
  for (const { clause } of [...helpers].flatMap(({ clauses }) => clauses))
    edits.push(replace({ start: clause.range.start, end: clause.range.start + 'defp'.length }, 'def'));
  return suggestFix('Return it as an effect, which only the leader runs', ...edits);
}

/**
 * Matches calls that cannot become effects: they must run on each replica, return a needed value, or would make the leader wait for itself.
 */
const unconvertibleCallPattern =
  /^(?::ets\.|Process\.put|:persistent_term\.|:timer\.(?:sleep|tc)|:telemetry\.span|:ra\.process_command|Node\.monitor|:erlang\.monitor)/;

function effectOf(file: FileFacts, { def }: FunctionClause, call: Call): string | undefined {
  const [name, args] = [calledName(call), call.args.map((arg) => argumentCodeOf(file, arg))];
  if (unconvertibleCallPattern.test(name) || call.applied || call.blocks || (args.includes('self()') && /send|timer/.test(name)))
    return undefined;
  if (/^(?:Kernel|:erlang|Process)\.send$/.test(name)) return `{:send_msg, ${args[0]}, ${args[1]}}`;
  if (name === 'Process.monitor') {
    const takesDown = def.clauses.some(({ clause }) => mayMatch(clause.patterns[1], ['down', undefined, undefined]));
    return takesDown ? `{:monitor, :process, ${args[0]}}` : undefined;
  }
  const module = call.module === def.module.name ? '__MODULE__' : call.local ? call.module : writtenModuleOf(file, call);
  return module && `{:mod_call, ${module}, :${call.name}, [${args.join(', ')}]}`;
}

function discardingStatement(file: FileFacts, call: Call): Expr | undefined {
  if (statementOf(file, call) !== call) return undefined;
  if (statementsAfter(file, call).length > 0) return call;
  const parent = parentOf(file, call);
  const body = parent?.kind === 'block' ? parent : call;
  const holder = parentOf(file, body);
  const each = holder?.kind === 'clause' ? parentOf(file, parentOf(file, holder) ?? holder) : undefined;
  const isEach = each?.kind === 'call' && each.module === 'Enum' && each.name === 'each' && callbackClauseCount(each) === 1;
  const isIf = holder?.kind === 'if' && !(holder.consequent && holder.alternative);
  const statement = isEach ? each : isIf || (holder?.kind === 'for' && holder.options.length === 0) ? holder : undefined;
  return statement && statementOf(file, statement) === statement && statementsAfter(file, statement).length > 0 ? statement : undefined;
}

const callbackClauseCount = ({ args: [, fn] }: Call): number => (fn?.kind === 'fn' ? fn.clauses.length : 0);

function returnEffects(file: FileFacts, { clause }: FunctionClause, sites: readonly SideEffectSite[]): readonly TextEdit[] | undefined {
  const edits: TextEdit[] = [];
  const pending = new Map<Expr, { readonly code: string; readonly isList: boolean }[]>();
  for (const [index, { call, effect, statement }] of sites.entries()) {
    const after = statementsAfter(file, statement);
    const results = resultsOf(after.at(-1) as Expr);
    if (!results.every((result) => result.kind === 'tuple' && result.items.length > 1 && resultsOf(clause.body).includes(result)))
      return undefined;
    const isList = statement !== call;
    // Inline the effect if only other effects lie between it and the result, since then no variable can be rebound in between.
    const isInlined =
      !isList && results[0] === after.at(-1) && after.slice(0, -1).every((next) => sites.some((site) => site.call === next));
    const code = isInlined ? effect : freshName(file, call, (isList ? 'effects' : 'effect') + (index > 0 ? index + 1 : ''));
    if (isInlined) edits.push(removeWithSpaceAfter(file, statement.range));
    else edits.push(replaceCode(file, statement.range, bindEffect(file, code, call, effect, statement)));
    const item = { code: statement.kind === 'if' ? `List.wrap(${code})` : code, isList };
    for (const result of results) pending.set(result, [...(pending.get(result) ?? []), item]);
  }
  for (const [result, items] of pending) {
    const [, reply, given] = tupleItems(result);
    const code = given ? codeOf(file, given.range) : '';
    const whole = given ? [{ code: given.kind === 'tuple' ? code : `List.wrap(${code})`, isList: given.kind !== 'tuple' }] : [];
    const rest = given?.kind === 'list' && !given.tail ? given.items.map((e) => ({ code: codeOf(file, e.range), isList: false })) : whole;
    const list = [...items, ...rest].map((item) => (item.isList ? item.code : `[${item.code}]`)).reduce(concatListCode);
    edits.push(given ? replaceCode(file, given.range, list) : insertAt((reply as Expr).range.end, `, ${list}`));
  }
  return edits;
}

const concatListCode = (left: string, right: string): string =>
  left.endsWith(']') && right.startsWith('[') ? `${left.slice(0, -1)}, ${right.slice(1)}` : `${left} ++ ${right}`;

function bindEffect(file: FileFacts, name: string, call: Call, effect: string, statement: Expr): string {
  const toMap = statement.kind === 'call' && statement !== call ? [renameCall(statement, 'map')] : [];
  const code = statement === call ? effect : codeOf(file, statement.range, [replace(call.range, effect), ...toMap]);
  return assignmentCode(name, code);
}
