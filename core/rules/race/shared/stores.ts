/** How tables, caches, agents and storage modules are read and written. */

import { constantOf, evaluate } from '../../../analysis/evaluation/evaluate';
import { listOf } from '../../../analysis/evaluation/value';
import type { Api } from '../../../analysis/stores';
import { definitionOf, resultsOf } from '../../../analysis/values';
import { ancestorsOf, callsTo, type FileFacts, groupBy, onceFor } from '../../../elixir/facts';
import { atomOrTagOf, type Call, type Expr, stringValue } from '../../../elixir/ir';
import { argumentOf, functionsWhere, libraryFunctionOf } from '../../../libraries/functions';

export function etsApi(file: FileFacts): Api {
  return callsTo(file, [':ets.lookup/2', ':ets.lookup_element', ':ets.insert/2', ':ets.update_element/3']).flatMap((call): Api => {
    const [store, second, third] = call.args;
    if (call.name !== 'insert') return [{ call, store, key: second, value: call.name === 'update_element' ? third : undefined }];
    const row = second && definitionOf(file, second);
    const [key, ...values] = row?.kind === 'tuple' ? row.items : [];
    return values.map((value) => ({ call, store, key, value }));
  });
}

/** Where the table is created in this file. */
export const tableOf = (file: FileFacts, table: Expr): Call | undefined => tablesCreated(file).get(nameOf(file, table))?.[0];

const nameOf = (file: FileFacts, e: Expr): string | Expr => constantOf(file, e) ?? definitionOf(file, e);

const tablesCreated = onceFor((file: FileFacts) =>
  groupBy(callsTo(file, [':ets.new/2']), ({ args: [name] }) => name && nameOf(file, name)),
);

/** Whether `:ets.new` is given the option: `public`, or `heir` of `{:heir, pid, data}`. */
export const hasTableOption = (file: FileFacts, { args: [, options] }: Call, name: string): boolean =>
  options !== undefined && listOf(evaluate(file, options)).items.some(({ expr }) => resultsOf(expr).map(atomOrTagOf).includes(name));

/** Whether any process may write to the table: a public one, or one with a name that somebody else creates. Undefined where neither is known. */
export function isWritableByMany(file: FileFacts, table: Expr): boolean | undefined {
  const known = tableOf(file, table);
  if (known) return hasTableOption(file, known, 'public');
  return /^(?:atom|alias|attribute)$/.test(definitionOf(file, table).kind) || undefined;
}

/** Functions of libraries that overwrite the value of a key. */
export const overwriting = functionsWhere(({ atomic }) => atomic);

const keyed = functionsWhere(({ does, key, atomic }) => atomic || (does.startsWith('reads') && key !== undefined));

/** The stores of libraries and of OTP that hold values under keys, beside ETS and Mnesia. */
export const libraryStores = (file: FileFacts): readonly Api[] =>
  [...groupBy(callsTo(file, keyed), ({ module }) => module).values()].map((calls) => calls.flatMap(accessBy));

function accessBy(call: Call): Api {
  const [store, value] = [argumentOf(call, 'store'), argumentOf(call, 'value')];
  const commands = libraryFunctionOf(call)?.commands;
  if (!commands) return [{ call, store, key: argumentOf(call, 'key'), value }];
  const words = value?.kind === 'list' ? value.items : [];
  const verb = stringValue(words[0])?.toUpperCase() ?? '';
  const written = words[commands.writes[verb] ?? -1];
  return written || commands.reads.includes(verb) ? [{ call, store, key: words[1], value: written }] : [];
}

/** `Agent.get` → `Agent.update(agent, fn _ -> value end)`: the function ignores what the agent holds by then. */
export function agentApi(file: FileFacts): Api {
  return callsTo(file, ['Agent.get/2', 'Agent.get/3', 'Agent.update', 'Agent.cast']).flatMap((call): Api => {
    const [store, fun] = call.args;
    if (call.name === 'get') return [{ call, store }];
    const clause = fun?.kind === 'fn' && fun.clauses.length === 1 ? fun.clauses[0] : undefined;
    const held = clause?.patterns[0];
    return held?.kind === 'variable' && held.name.startsWith('_') ? [{ call, store, value: clause?.body }] : [];
  });
}

const storeNames = /(?:Store|Storage|Cache)\.(?:get|put)$/;

/** Modules of a project's own (or of an unknown library) that are read by key and written by key. */
export function ownStores(file: FileFacts): ReadonlyMap<string, Api> {
  const calls = [...file.calls].flatMap(([name, each]) => (storeNames.test(name) ? each : []));
  const accesses = calls.flatMap((call): Api => {
    if (call.local || libraryFunctionOf(call)?.key !== undefined || (call.name === 'put' && isPureUpdate(file, call))) return [];
    const at = (store: Expr | undefined, [key, value]: readonly Expr[]) => ({ call, store, key, ...(call.name === 'put' && { value }) });
    const more = call.args.length - (call.name === 'put' ? 2 : 1);
    // One more argument is the store in front, or a default or options behind.
    if (more === 1) return [at(call.args[0], call.args.slice(1)), at(undefined, call.args)];
    return more === 0 ? [at(undefined, call.args)] : [];
  });
  return groupBy(accesses, ({ call }) => call.module ?? '');
}

/** `cache = Cache.put(cache, key, value)`: a data structure, whose new version is the result. */
function isPureUpdate(file: FileFacts, call: Call): boolean {
  const first = call.args[0];
  if (call.args.length < 3 || first?.kind !== 'variable') return call.piped && first?.kind === 'call' && first.module === call.module;
  const parent = [...ancestorsOf(file, call)][0];
  if (parent?.kind === 'match') return parent.pattern.kind === 'variable' || parent.pattern.kind === 'map';
  return parent?.kind === 'call' || parent?.kind === 'tuple' || parent?.kind === 'pair';
}
