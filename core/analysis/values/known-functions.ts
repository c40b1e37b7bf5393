/** What well-known functions answer, as far as `origins.ts` follows a value through them. */
import { type Call, type Expr, tupleItems } from '../../elixir/ir';
import { functionsThat, libraryFunctionOf } from '../../libraries/functions';

export type Clock = 'wall' | 'monotonic';

/** Every function that reads a clock, for triggers. */
export const clockReads = { wall: functionsThat('reads wall clock'), monotonic: functionsThat('reads monotonic clock') } as const;

/** Whether the call reads a clock, and which. */
export function clockOf(call: Call): Clock | undefined {
  const does = libraryFunctionOf(call)?.does;
  return does === 'reads wall clock' ? 'wall' : does === 'reads monotonic clock' ? 'monotonic' : undefined;
}

/** The value is that of the first argument, in another unit, order or form. */
export const transparent: ReadonlySet<string> = new Set([
  ...functionsThat('converts time'),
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
/** A part of the elements of the first argument. */
export const filtering: ReadonlySet<string> = new Set([
  'Enum.filter',
  'Enum.reject',
  'List.delete',
  'Enum.take',
  'Enum.drop',
  'MapSet.delete',
  'Enum.slice',
]);
/** How many elements the first argument has. */
export const counting: ReadonlySet<string> = new Set([
  'Kernel.length',
  'Enum.count',
  'MapSet.size',
  'Kernel.map_size',
  ':erlang.length',
  'Kernel.tuple_size',
]);

/** Configuration or an environment variable. */
export const settings: ReadonlySet<string> = new Set([
  'Application.get_env',
  'Application.fetch_env',
  'Application.fetch_env!',
  'Application.compile_env',
  'Application.compile_env!',
  'System.get_env',
  'System.fetch_env',
  'System.fetch_env!',
]);

export const namesThisNode = (e: Expr): boolean =>
  e.kind === 'call' && e.args.length === 0 && /^(?:Kernel\.node|Node\.self|:erlang\.node)$/.test(`${e.module}.${e.name}`);

/** Functions that send a message after a delay. */
export const timers = ['Process.send_after', ':erlang.send_after', ':timer.send_after'];

/** The functions that a call or a tuple names by module and atom: `:ra.start` of `:rpc.call(node, :ra, :start, [])` and of `{:ra, :start, []}`. */
export const functionsNamedBy = (e: Expr): readonly string[] =>
  (e.kind === 'call' ? e.args : tupleItems(e)).flatMap((module, at, parts) => {
    const [name, prefix] = [parts[at + 1], module.kind === 'alias' ? module.name : module.kind === 'atom' && `:${module.value}`];
    return prefix && name?.kind === 'atom' ? `${prefix}.${name.value}` : [];
  });
