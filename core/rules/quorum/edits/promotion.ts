/** The statements with which a node takes over, and the same as code for another callback. */

import { bindingOf } from '../../../analysis/values/bindings';
import { calledFunction, definitionOf, exprsRunBy } from '../../../analysis/values/data-flow';
import { type FileFacts, functionClauseOf, type ModuleDef } from '../../../elixir/facts';
import { type Call, descendants, type Expr, hasPart, statementsOf, tagOf } from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { codeOf } from '../../../lint/edits/code';
import { contains, type TextEdit } from '../../../text/positions';
import { claimsIn } from '../analysis/claims';
import { storeWriteOf } from '../analysis/state-writes';
import { bodyAround, causesOf, timersFor } from '../analysis/takeovers';
import { atomsSentIn, handlersOf } from './check-timer';
import { shapeOf } from './takeover-fallback';

/** The branch around the site, without the restart of the timer that leads to it: that also happens without a takeover. */
export function promotionAt(file: FileFacts, site: Expr): readonly Expr[] {
  const own = functionClauseOf(file, site);
  const handlers = [own, ...causesOf(file, site).map((cause) => functionClauseOf(file, cause))];
  const restarts = handlers.flatMap((handler) => {
    const [message] = handler?.def.name === 'handle_info' ? handler.clause.patterns : [];
    return handler && message ? timersFor(file, handler, message) : [];
  });
  const isRestart = (e: Expr): boolean =>
    ![site, ...claimsIn(file)].some((claim) => contains(e.range, claim.range)) &&
    exprsRunBy(file, [e]).some((run) => restarts.includes(run as Call));
  return statementsOf(bodyAround(file, site).body).filter((e) => !isRestart(e));
}

/** Whether the code, or a message that it sends to the server, may start something that a step-down would have to stop. */
export function startsWork(file: FileFacts, module: ModuleDef, run: ReadonlySet<Expr>): boolean {
  const handlers = atomsSentIn(file, module).flatMap(({ call, message }) => (run.has(call) ? handlersOf(module, message).slice(0, 1) : []));
  const later = exprsRunBy(
    file,
    handlers.map(({ clause }) => clause.body),
  );
  return (
    [...run].some((e) => e.kind === 'call' && !needsNoUndoing(file, e)) ||
    later.some((e) => e.kind === 'call' && /^(?:start|resume|enable)/.test(e.name) && !calledFunction(file, e))
  );
}

/** Whether the call leaves nothing behind that a step-down would have to stop: it computes, logs, sends a message or sets a timer. */
function needsNoUndoing(file: FileFacts, call: Call): boolean {
  if (calledFunction(file, call) || storeWriteOf(call)) return true;
  if (/^(?:spawn|start|apply$)/.test(call.name)) return false;
  return (
    /^(?:Kernel|Logger|IO|Enum|List|Map|MapSet|Keyword|String|Atom|System|DateTime|Node|Process|:erlang|:timer|:telemetry)$/.test(
      call.module ?? '',
    ) || /^(?:get_env|fetch_env!?)$|cast(?:_from)?!?$|^(?:announce|notify|publish|log)/.test(call.name)
  );
}

/** Whether the statements end in the state, or in what a callback returns. Otherwise they end in a value for a write elsewhere, or in an effect. */
export function endOf(file: FileFacts, statements: readonly Expr[], isWhole: boolean): 'noreply' | 'state' | undefined {
  const last = statements.at(-1);
  const shape = last && shapeOf(file, last);
  if (tagOf(shape) === 'noreply') return 'noreply';
  const isUpdate = shape?.kind === 'call' && /^(?:Map\.|Kernel\.(?:put_in|struct))/.test(`${shape.module}.${shape.name}`);
  return shape?.kind === 'map' || isUpdate || (isWhole && tagOf(shape) !== 'reply') ? 'state' : undefined;
}

/** The statements as they read where `state` is the only variable; undefined if they need another. A log line that does is left out. */
export function withStateOnly(file: FileFacts, statements: readonly Expr[]): readonly string[] | undefined {
  const copies = statements.flatMap((statement) => {
    const edits: TextEdit[] = [];
    for (const e of descendants(statement)) {
      const binding = bindingOf(file, e);
      if (!binding || statements.some(({ range }) => contains(range, binding.at.range))) continue;
      const code = fromState(file, e);
      if (!code) return statement.kind === 'call' && statement.module === 'Logger' ? [] : [undefined];
      edits.push(replace(e.range, code));
    }
    return codeOf(file, statement.range, edits);
  });
  return copies.every((copy) => copy !== undefined) ? copies : undefined;
}

/** The code of `e` after `edit`, with the definition of each variable in its place; undefined if one is neither that nor the state. */
export function inlined(file: FileFacts, e: Expr, edit?: TextEdit, hops = 3): string | undefined {
  const edits: TextEdit[] = [];
  for (const part of descendants(e)) {
    const binding = bindingOf(file, part);
    if (!binding || contains(e.range, binding.at.range)) continue;
    const value = definitionOf(file, part, 1);
    const code = value !== part && hops > 0 ? inlined(file, value, edit, hops - 1) : fromState(file, part);
    if (code === undefined) return undefined;
    edits.push(replace(part.range, part !== e && (value.kind === 'binary' || code.includes('\n')) ? `(${code})` : code));
  }
  if (!edit || !contains(e.range, edit.range)) return codeOf(file, e.range, edits);
  // The edit repeats the code that it wraps.
  const within = edits.filter(({ range }) => contains(edit.range, range));
  const wrapped = edit.newText.replace(codeOf(file, edit.range), () => codeOf(file, edit.range, within));
  return codeOf(file, e.range, [...edits.filter((other) => !within.includes(other)), replace(edit.range, wrapped)]);
}

/** Code for the value of a variable that is the state, a part of it, or computed without a variable. */
function fromState(file: FileFacts, variable: Expr, hops = 3): string | undefined {
  const { name, source } = bindingOf(file, variable) ?? {};
  if (name === 'state') return name;
  const value = definitionOf(file, variable, 1);
  if (value !== variable) return hasPart(value, 'variable') || value.kind === 'binary' ? undefined : codeOf(file, value.range);
  if (source?.from !== 'parameter' || hops === 0) return undefined;
  const { def } = source.clause;
  const passed = causesOf(file, variable).map((call) => (call.kind === 'call' ? call.args[source.index] : undefined));
  const whole = def.name.startsWith('handle_')
    ? source.index === def.arity - 1 && 'state'
    : passed[0]?.kind === 'variable' && fromState(file, passed[0], hops - 1);
  return source.path.reduce<string | undefined>(
    (code, part) =>
      code && (part.step === 'key' ? `${code}.${part.key}` : part.step === 'tuple' ? `elem(${code}, ${part.index})` : undefined),
    whole || undefined,
  );
}
