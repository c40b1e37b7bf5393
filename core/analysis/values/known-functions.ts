/** Groups and recognises standard functions for value tracing: clocks, conversions, filters, sizes, settings and timers. */
import { type Call, calledName, type Expr, tupleItems } from '../../elixir/ir';
import { functionsWithEffect, libraryFunctionOf } from '../../libraries/functions';
import { idFunctions } from '../../libraries/uuid';

export type Clock = 'wall' | 'monotonic';

/** Every function that reads a clock, for triggers. */
export const clockReads = {
  wall: functionsWithEffect('reads wall clock'),
  monotonic: functionsWithEffect('reads monotonic clock'),
} as const;

/** Whether the call reads a clock, and which. */
export function clockOf(call: Call): Clock | undefined {
  const does = libraryFunctionOf(call)?.does;
  return does === 'reads wall clock' ? 'wall' : does === 'reads monotonic clock' ? 'monotonic' : undefined;
}

/** Functions that return their first argument in another unit, order or form. */
export const conversionFunctions: ReadonlySet<string> = new Set([
  ...functionsWithEffect('converts time'),
  'Kernel.round',
  'Kernel.trunc',
  'Kernel.floor',
  'Kernel.ceil',
  'Kernel.abs',
  'Float.ceil',
  'Float.floor',
  'Float.round',
  'Kernel.div',
  'Integer.floor_div',
  'Enum.sort',
  'Enum.sort_by',
  'Enum.uniq',
  'Enum.shuffle',
  'Enum.reverse',
  'Enum.to_list',
  'MapSet.new',
  'MapSet.to_list',
  ':lists.sort',
  ':lists.usort',
  'List.flatten',
  'Kernel.then',
  'Integer.to_string',
  'Kernel.to_string',
]);
/** Functions that return a subset of their first argument's elements. */
export const filterFunctions: ReadonlySet<string> = new Set([
  'Enum.filter',
  'Enum.reject',
  'List.delete',
  'Enum.take',
  'Enum.drop',
  'MapSet.delete',
  'Enum.slice',
]);
/** Functions that return the size of their first argument. */
export const sizeFunctions: ReadonlySet<string> = new Set([
  'Kernel.length',
  'Enum.count',
  'MapSet.size',
  'Kernel.map_size',
  ':erlang.length',
  'Kernel.tuple_size',
]);

/** Functions that read application configuration or an environment variable. */
export const settingReaders: ReadonlySet<string> = new Set([
  'Application.get_env',
  'Application.fetch_env',
  'Application.fetch_env!',
  'Application.compile_env',
  'Application.compile_env!',
  'System.get_env',
  'System.fetch_env',
  'System.fetch_env!',
]);

export const isOwnNodeCall = (e: Expr): boolean =>
  e.kind === 'call' && e.args.length === 0 && /^(?:Kernel\.node|Node\.self|:erlang\.node)$/.test(`${e.module}.${e.name}`);

/** Functions that send a message after a delay. */
export const timerFunctions = ['Process.send_after', ':erlang.send_after', ':timer.send_after'];

/** The functions that a call or a tuple names by module and atom: `:ra.start` of `:rpc.call(node, :ra, :start, [])` and of `{:ra, :start, []}`. */
export const functionsNamedBy = (e: Expr): readonly string[] =>
  (e.kind === 'call' ? e.args : tupleItems(e)).flatMap((module, at, parts) => {
    const [name, prefix] = [parts[at + 1], module.kind === 'alias' ? module.name : module.kind === 'atom' && `:${module.value}`];
    return prefix && name?.kind === 'atom' ? `${prefix}.${name.value}` : [];
  });

/** Whether `e` makes a UUID, a reference or a unique integer. */
export const makesUniqueValue = (e: Expr): boolean =>
  e.kind === 'call' && (idFunctions.test(calledName(e)) || /^(?:unique_integer|make_ref|uuid\d?|strong_rand_bytes)$/.test(e.name));
