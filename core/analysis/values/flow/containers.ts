/** How the functions of `Map`, `Enum`, `Ecto.Multi` and their like move values into and out of collections. */

import { type FileFacts, findFunction, findModule } from '../../../elixir/facts';
import { type Call, calledName, type Expr, pairsOf } from '../../../elixir/ir';
import { isMulti } from '../../../libraries/ecto';
import { hasAnyEffect } from '../../../libraries/functions';
import { calledFunction, definitionOf, resultsOf, resultsOfFunction } from '../data-flow';
import {
  accessPathOf,
  isWildcard,
  mapValuesPath,
  partWithin,
  pathForKey,
  type Selectors,
  stripPathPrefix,
  type ValuePart,
  withPath,
} from './parts';

/** Returns the result expressions of a callback argument, or the argument itself if it cannot be resolved. */
export function returnedBy(file: FileFacts, given: Expr | undefined): readonly Expr[] {
  const fun = given?.kind === 'variable' ? definitionOf(file, given) : given;
  const built = fun?.kind === 'call' ? resultsOfFunction(calledFunction(file, fun)) : [];
  const isBuilder = built.length > 0 && built.every(({ kind }) => kind === 'fn' || kind === 'capture');
  return (isBuilder ? built : fun ? [fun] : []).flatMap((each) => resultsOfCallback(file, each));
}

function resultsOfCallback(file: FileFacts, fun: Expr): readonly Expr[] {
  if (fun.kind === 'fn') return fun.clauses.flatMap(({ body }) => resultsOf(body));
  const module = fun.kind === 'capture' ? findModule(file, fun.module) : undefined;
  const def = module && fun.kind === 'capture' ? findFunction(module, fun.name, fun.arity) : undefined;
  return def ? resultsOfFunction(def) : [fun];
}

/** Matches functions whose result has all or some of the items of their first argument. */
export const itemKeepingFunctions =
  /^(?:(?:Enum|Stream|Map|MapSet|List|Keyword)\.(?:filter|reject|delete|drop|take|take_while|drop_while|take_random|slice|sort|sort_by|shuffle|reverse|uniq|uniq_by|dedup|to_list|keydelete|from_struct|flatten|wrap|validate!)|Kernel\.(?:tl|tap|dbg)|:lists\.(?:u?sort|reverse)|Task\.await(?:_many)?)$/;
export const itemPickingFunctions = /^(?:Enum\.(?:find|at|fetch!|min|max|min_by|max_by|random)|List\.(?:first|last|keyfind)|Kernel\.hd)$/;
const itemDroppingFunctions =
  /^(?:Enum\.(?:each|any\?|all\?|count|empty\?)|Map\.has_key\?|Kernel\.(?:map_size|length|is_nil|is_integer|is_map|is_map_key|is_list))$/;

const setsField = (call: Call): boolean =>
  /^(?:Map|Keyword)\.(?:put|put_new|replace!?)$/.test(calledName(call)) || hasAnyEffect(call, 'sets field');

/** Where the part `path` of a call's result comes from; undefined for a function that is not known. */
export function resultParts(file: FileFacts, call: Call, path: Selectors): readonly ValuePart[] | undefined {
  const name = calledName(call).replace(/^Keyword\.(?=get|fetch|pop|update|merge|new|keys|values)/, 'Map.');
  const [first, , third] = call.args;
  if (!first) return call.name === 'new' && (/^Map(?:Set)?\./.test(name) || isMulti(call)) ? [] : undefined;
  if (itemKeepingFunctions.test(name)) return [[first, path]];
  if (itemPickingFunctions.test(name)) return [[first, ['item', ...path]]];
  if (itemDroppingFunctions.test(name)) return [];
  if (isMulti(call)) return multiResultParts(file, call, path);
  if (hasAnyEffect(call, 'transaction')) return transactionParts(file, call, first, path);
  if (setsField(call) && call.module !== undefined && third) return fieldWriteParts(call, first, path);
  return (
    mapParts(file, name, call, first, path) ?? enumerableParts(file, name, call, first, path) ?? kernelParts(file, name, call, first, path)
  );
}

/** Traces `path` into the call's last argument, a callback whose return value ends up at `place` in the result. */
const callbackParts = (file: FileFacts, call: Call, place: Selectors, path: Selectors): readonly ValuePart[] =>
  returnedBy(file, call.args.at(-1)).flatMap((e) => partWithin(place, e, path));

/** Traces `path` into the map entry that the call looks up, and returns at `place` in its result. */
function lookupParts({ args }: Call, place: Selectors, path: Selectors): readonly ValuePart[] {
  const rest = stripPathPrefix(place, path);
  return rest ? withPath([args[0]], [...pathForKey(args[1]), ...rest]) : [];
}

function transactionParts(file: FileFacts, call: Call, first: Expr, path: Selectors): readonly ValuePart[] {
  const result = call.name === 'transaction' || definitionOf(file, first).kind !== 'fn' ? ['1/2:ok'] : [];
  return returnedBy(file, first).flatMap((e) => partWithin(result, e, path));
}

function fieldWriteParts(call: Call, container: Expr, path: Selectors): readonly ValuePart[] {
  const [, key, value] = call.args;
  const place = pathForKey(key);
  const isOverwritten = place !== mapValuesPath && place[0] === path[0] && call.name !== 'put_new';
  const written = partWithin(place, value, path);
  return isOverwritten ? written : [[container, path], ...written];
}

/** Models the functions that read or update maps, keyword lists and structs. */
function mapParts(file: FileFacts, name: string, call: Call, first: Expr, path: Selectors): readonly ValuePart[] | undefined {
  const [, second, third] = call.args;
  switch (name) {
    case 'Map.update':
    case 'Map.update!':
      return [
        [first, path],
        ...callbackParts(file, call, pathForKey(second), path),
        ...partWithin(pathForKey(second), call.args[3] && third, path),
      ];
    case 'Map.get':
    case 'Map.fetch!':
      return [...lookupParts(call, [], path), ...withPath([third], path)];
    case 'Map.get_lazy':
      return [...lookupParts(call, [], path), ...callbackParts(file, call, [], path)];
    case 'Map.fetch':
      return lookupParts(call, ['1/2:ok'], path);
    case 'Map.pop':
    case 'Map.pop!':
      return [...lookupParts(call, ['0/2'], path), ...partWithin(['0/2'], third, path), ...partWithin(['1/2'], first, path)];
    case 'Map.keys':
    case 'Map.values':
      if (path.length === 0) return withPath([first], []);
      return withPath([first], ['item', call.name === 'keys' ? '0/2' : '1/2', ...(stripPathPrefix(['item'], path) ?? path)]);
    case 'Kernel.struct':
    case 'Kernel.struct!':
    case 'Map.merge':
      if (third) return undefined;
      return withPath(pairsOf(second).some(({ key }) => pathForKey(key)[0] === path[0] && path[0] !== 'item') ? [second] : call.args, path);
    default:
      return undefined;
  }
}

/** Models the functions that build or fold an enumerable, or return the result of a callback. */
function enumerableParts(file: FileFacts, name: string, call: Call, first: Expr, path: Selectors): readonly ValuePart[] | undefined {
  const [, second, third] = call.args;
  switch (name) {
    case 'Enum.split_with':
    case 'Map.split_with':
      return [[first, isWildcard(path) ? path : path.slice(1)]];
    case 'Map.new':
    case 'MapSet.new':
    case 'Enum.map':
    case 'Stream.map':
      return second ? callbackParts(file, call, ['item'], path) : [[first, path]];
    case 'Task.async_stream':
    case 'Task.Supervisor.async_stream':
    case 'Task.Supervisor.async_stream_nolink': {
      const fun = call.args.find(({ kind }) => kind === 'fn' || kind === 'capture');
      return fun && returnedBy(file, fun).flatMap((e) => partWithin(['item', '1/2:ok'], e, path));
    }
    case 'MapSet.put':
    case 'List.insert_at':
      return [[first, path], ...partWithin(['item'], call.args.at(-1), path)];
    case 'Enum.into':
      return [...withPath([second], path), ...(third ? callbackParts(file, call, ['item'], path) : [[first, path] as const])];
    case 'Enum.flat_map':
    case 'Kernel.then':
    case 'Agent.get':
    case 'Task.async':
      return callbackParts(file, call, [], path);
    case 'Enum.reduce':
    case 'List.foldl':
      return third && [...withPath([second], path), ...callbackParts(file, call, [], path)];
    case ':ets.foldl':
    case ':ets.foldr':
      return withPath([second, ...returnedBy(file, first)], path);
    case 'Enum.concat':
      return second ? withPath(call.args, path) : [[first, ['item', ...path]]];
    default:
      return undefined;
  }
}

function kernelParts(file: FileFacts, name: string, call: Call, first: Expr, path: Selectors): readonly ValuePart[] | undefined {
  const second = call.args[1];
  switch (name) {
    case 'Kernel.put_in':
    case 'Kernel.update_in': {
      const [root, way] = accessPathOf(call) ?? [];
      return (
        root &&
        way && [[root, path], ...(call.name === 'put_in' ? partWithin(way, call.args.at(-1), path) : callbackParts(file, call, way, path))]
      );
    }
    case 'Kernel.get_in': {
      const [root, way] = accessPathOf(call) ?? [];
      return root && way && [[root, [...way, ...path]]];
    }
    case 'Kernel.max':
    case 'Kernel.min':
      return withPath(call.args, path);
    case 'Kernel.elem': {
      const index = second && definitionOf(file, second);
      return index?.kind === 'integer' ? [[first, [`${index.value}/`, ...path]]] : undefined;
    }
    default:
      return undefined;
  }
}

/** Models an `Ecto.Multi` as its map of changes: each step's result under the step's name. */
function multiResultParts(file: FileFacts, call: Call, path: Selectors): readonly ValuePart[] | undefined {
  const [multi, name, value] = call.args;
  if (/^(?:merge|append|prepend)$/.test(call.name)) return withPath([multi, ...returnedBy(file, name)], path);
  if (path[0] === 'step') {
    if (call.name === 'put') return withPath([value], path.slice(1));
    const results = call.name === 'run' ? resultsOfStep(file, call) : undefined;
    return results && withPath(results, ['1/2:ok', ...path.slice(1)]);
  }
  const place = pathForKey(name && definitionOf(file, name));
  const rest = stripPathPrefix(place, path);
  return [
    ...(rest && place !== mapValuesPath && !isWildcard(path) ? [] : withPath([multi], path)),
    ...withPath([rest && call], ['step', ...(rest ?? [])]),
  ];
}

/** Returns the results of the function that `Ecto.Multi.run` is given, as a closure or as a module, a name and arguments. */
export function resultsOfStep(file: FileFacts, { args: [, , fun, name, args] }: Call): readonly Expr[] | undefined {
  if (!name) return fun && returnedBy(file, fun);
  const module = fun?.kind === 'alias' ? findModule(file, fun.name) : undefined;
  const def = module && name.kind === 'atom' && args?.kind === 'list' ? findFunction(module, name.value, args.items.length + 2) : undefined;
  return def && resultsOfFunction(def);
}

/** Returns the values that a higher-order call passes as argument `index` of its callback. Undefined for an unknown function. */
export function callbackArgumentParts(call: Call, index: number, path: Selectors): readonly ValuePart[] | undefined {
  const [first, second] = call.args;
  if (!first) return undefined;
  if (isMulti(call)) return index === (call.name === 'run' ? 1 : 0) ? [[first, path]] : undefined;
  if (/^Kernel\.(?:then|tap)$/.test(calledName(call))) return [[first, path]];
  if (calledName(call) === 'Kernel.update_in') {
    const [root, way] = accessPathOf(call) ?? [];
    return root && way && [[root, [...way, ...path]]];
  }
  if (/^(?:Map|Keyword)\.update/.test(calledName(call))) return [[first, [...pathForKey(second), ...path]]];
  if (/^(?:fold[lr]|reduce)$/.test(call.name) && index === 1) return withPath([second], path);
  return index === 0 && /^(?:Enum|Stream|Map|Task)$/.test(call.module ?? '') ? [[first, ['item', ...path]]] : undefined;
}
