/** Treats maps in the state of a GenServer or Agent as node-local stores, like ETS tables. */
import { enclosing, type FileFacts, parentOf } from '../../elixir/facts';
import { calledName, type Expr } from '../../elixir/ir';
import type { Range } from '../../text/positions';
import { type Binding, bindingOf, parameterBehind } from './bindings';
import { argumentPassedBy, definitionOf, onlyCallOf } from './data-flow';

/** An access to a map in process state. `name` is the equivalent `Map` function. */
export interface StateAccess {
  readonly name: string;
  /** The server, and the fields that lead to the map: `Shop.Codes`, `Shop.Codes login pending`. */
  readonly state: string;
  /** The arguments after the map. */
  readonly args: readonly Expr[];
  readonly range: Range;
}

const mapFunctionByAccessMacro: Readonly<Record<string, string>> = {
  'Kernel.get_in': 'get',
  'Kernel.put_in': 'put',
  'Kernel.pop_in': 'pop',
};

/** Recognises `Map.put(state.codes, id, code)`, `state.codes[id]`, `put_in(state.codes[id], code)` and `get_in(state, [:codes, id])`. */
export function stateAccessOf(file: FileFacts, e: Expr): StateAccess | undefined {
  const access = (name: string, state: string | undefined, args: readonly Expr[], range: Range) =>
    state === undefined ? undefined : { name, state, args, range };
  if (e.kind === 'access' && e.key.kind !== 'atom') {
    const holder = parentOf(file, e);
    const isPath = holder?.kind === 'call' && holder.args[0] === e && /^(?:put|pop|update)_in$/.test(holder.name);
    return isPath ? undefined : access('get', stateIdOf(file, e.subject), [e.key], { start: e.subject.range.end, end: e.range.end });
  }
  if (e.kind !== 'call') return undefined;
  const [map, keys, ...rest] = e.args;
  if (e.module === 'Map') return access(e.name, stateIdOf(file, map), e.args.slice(1), e.callee);
  const name = e.module === 'Kernel' ? mapFunctionByAccessMacro[calledName(e)] : undefined;
  if (name === undefined) return undefined;
  const path = keys?.kind === 'list' && e.args.length === (name === 'put' ? 3 : 2) ? keys.items : undefined;
  const key = path ? path.at(-1) : map?.kind === 'access' ? map.key : undefined;
  if (!key || key.kind === 'atom') return undefined;
  if (path) return access(name, appendKeys(stateIdOf(file, map), path.slice(0, -1)), [key, ...rest], e.callee);
  return map?.kind === 'access' ? access(name, stateIdOf(file, map.subject), [key, ...e.args.slice(1)], e.callee) : undefined;
}

/** Appends atom keys to a state id. Undefined for a computed key, which selects an entry rather than a nested store. */
const appendKeys = (state: string | undefined, keys: readonly (Expr | undefined)[]): string | undefined =>
  keys.reduce((above, key) => (above !== undefined && key?.kind === 'atom' ? `${above} ${key.value}` : undefined), state);

function stateIdOf(file: FileFacts, e: Expr | undefined, hops = 6): string | undefined {
  if (!e || hops === 0) return undefined;
  const of = (part: Expr | undefined) => stateIdOf(file, part, hops - 1);
  const at = (state: string | undefined, fields: readonly string[]) => state && [state, ...fields].join(' ');
  if (e.kind === 'field') return at(of(e.subject), [e.name]);
  if (e.kind === 'access') return appendKeys(of(e.subject), [e.key]);
  if (e.kind === 'call') return /^Map\.(?:get|fetch!)$/.test(calledName(e)) ? appendKeys(of(e.args[0]), [e.args[1]]) : undefined;
  const binding = bindingOf(file, e);
  if (!binding || !('path' in binding.source)) return undefined;
  const fields = binding.source.path.map((part) => (part.step === 'key' ? part.key : '_'));
  return at(stateBoundBy(file, binding, of), fields);
}

function stateBoundBy(file: FileFacts, { source, at }: Binding, of: (e: Expr | undefined) => string | undefined): string | undefined {
  if (source.from === 'value') return of(source.expr);
  if (source.from === 'parameter') {
    const { def } = source.clause;
    if (def.callback) return def.callback.startsWith('GenServer.handle_') && source.index === def.arity - 1 ? def.module.name : undefined;
    return of(argumentPassedBy(onlyCallOf(file, def), def, source.index));
  }
  const fn = source.from === 'argument' || source.from === 'element' ? enclosing(file, at, 'fn', 'for') : undefined;
  const call = fn?.kind === 'fn' ? parentOf(file, fn) : undefined;
  if (call?.kind !== 'call') return undefined;
  const [first, second] = call.args;
  if (calledName(call) === 'Map.update!' || calledName(call) === 'Map.update') return appendKeys(of(first), [second]);
  if (calledName(call) === 'Kernel.update_in') return appendKeys(of(first), second?.kind === 'list' ? second.items : []);
  const agent = call.module === 'Agent' && first ? defaultProcessNameOf(file, first) : undefined;
  return agent?.kind === 'alias' ? agent.name : undefined;
}

/** Resolves a process name that callers or tests can override to its default: that of a parameter or an option. */
export function defaultProcessNameOf(file: FileFacts, given: Expr, hops = 4): Expr {
  const name = definitionOf(file, given);
  const parameter = parameterBehind(file, name);
  const written = parameter?.clause.def.defaults.get(parameter.index);
  const otherwise = optionDefault(name) ?? written;
  return otherwise && hops > 0 ? defaultProcessNameOf(file, otherwise, hops - 1) : name;
}

/** Returns `default` in `Keyword.get(options, :name, default)` or `options[:name] || default`. */
export function optionDefault(e: Expr): Expr | undefined {
  if (e.kind === 'binary') return e.operator === '||' ? e.right : undefined;
  return e.kind === 'call' && /^(?:Keyword\.(?:get|pop)|Map\.get|Application\.get_env)$/.test(calledName(e)) ? e.args[2] : undefined;
}
