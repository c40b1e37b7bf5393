/** Recognizes reads and writes of ETS tables, caches, Redis and other key-value stores. */

import { stepsIn } from '../../../analysis/calls/call-graph';
import { isSumOf, type LostUpdate, type StoreAccesses } from '../../../analysis/stores/lost-updates';
import { redisCommandOf } from '../../../analysis/stores/store-calls';
import { type Code, onceInCode } from '../../../analysis/summaries/project-code';
import { definitionOf, resultsOf } from '../../../analysis/values/data-flow';
import { constantOf, evaluate } from '../../../analysis/values/evaluation/evaluate';
import { listOf } from '../../../analysis/values/evaluation/value';
import { callsTo, type FileFacts, groupBy, onceFor } from '../../../elixir/facts';
import { atomOrTagOf, type Call, type Expr, tupleItems } from '../../../elixir/ir';
import { argumentOf, functionsWhere, libraryFunctionOf, libraryFunctions } from '../../../libraries/functions';
import { isOneOf } from '../../../text/one-of';

export function etsAccessesIn(file: FileFacts): StoreAccesses {
  return callsTo(file, [':ets.lookup/2', ':ets.lookup_element', ':ets.insert/2', ':ets.update_element/3']).flatMap(
    (call): StoreAccesses => {
      const [store, second, third] = call.args;
      if (call.name !== 'insert') return [{ call, store, key: second, value: call.name === 'update_element' ? third : undefined }];
      const row = second && definitionOf(file, second);
      const [key, ...values] = tupleItems(row);
      return values.map((value) => ({ call, store, key, value }));
    },
  );
}

/** Returns the `:ets.new` call that creates the table, if it is in this file. */
export const tableCreationOf = (file: FileFacts, table: Expr): Call | undefined =>
  tablesCreated(file).get(tableIdentityOf(file, table))?.[0];

const tableIdentityOf = (file: FileFacts, e: Expr): string | Expr => constantOf(file, e) ?? definitionOf(file, e);

const tablesCreated = onceFor((file: FileFacts) =>
  groupBy(callsTo(file, [':ets.new/2']), ({ args: [name] }) => name && tableIdentityOf(file, name)),
);

/** Whether the `:ets.new` call has the option, as an atom (`:public`) or as a tuple tag (`{:heir, pid, data}`). */
export const hasTableOption = (file: FileFacts, { args: [, options] }: Call, name: string): boolean =>
  options !== undefined && listOf(evaluate(file, options)).items.some(({ expr }) => resultsOf(expr).map(atomOrTagOf).includes(name));

/** False if the file creates the table as a bag, or with its key in another column. */
export function isKeyedSet(file: FileFacts, table: Expr | undefined): boolean {
  const known = table && tableCreationOf(file, table);
  return !known || !['bag', 'duplicate_bag', 'keypos'].some((option) => hasTableOption(file, known, option));
}

/**
 * Whether any process may write to the table: it is `:public`, or is assumed to be because it is a named table created in another file.
 * Undefined if the table cannot be identified.
 */
export function isWritableByMany(file: FileFacts, table: Expr): boolean | undefined {
  const known = tableCreationOf(file, table);
  if (known) return hasTableOption(file, known, 'public');
  return isOneOf(definitionOf(file, table).kind, 'atom', 'alias', 'attribute') || undefined;
}

/** Functions of libraries that overwrite the value of a key. */
export const overwritingFunctions = functionsWhere(({ atomic }) => atomic);

const keyedStoreFunctions = functionsWhere(({ does, key, atomic }) => atomic || (does.startsWith('reads') && key !== undefined));

/** Returns the file's accesses to library and OTP key-value stores other than ETS and Mnesia, grouped by library. */
export const libraryStoreAccessesIn = (file: FileFacts): readonly StoreAccesses[] => [
  ...[...groupBy(callsTo(file, keyedStoreFunctions), ({ module }) => module).values()].map((calls) => calls.flatMap(libraryAccessOf)),
  [...file.calls].flatMap(([name, calls]) => (/command!?$/.test(name) ? calls.flatMap((call) => redisAccess(file, call)) : [])),
];

function libraryAccessOf(call: Call): StoreAccesses {
  if (libraryFunctionOf(call)?.commands) return [];
  return [{ call, store: argumentOf(call, 'store'), key: argumentOf(call, 'key'), value: argumentOf(call, 'value') }];
}

const redisCommandTable = [...libraryFunctions.values()].find((known) => known.commands)?.commands;

/** Parses a Redis command as a store access. For hash commands, the hash is the store and its field is the key. */
function redisAccess(file: FileFacts, call: Call): StoreAccesses {
  const { verb = '', words = [] } = redisCommandOf(file, call) ?? {};
  const value = words[redisCommandTable?.writes[verb] ?? -1];
  if (!value && !redisCommandTable?.reads.includes(verb)) return [];
  return [verb.startsWith('H') ? { call, store: words[1], key: words[2], value } : { call, key: words[1], value }];
}

const namedTablesCache = onceInCode<string, readonly string[]>();

/** Returns the constant names of the ETS tables that a module creates. */
export const namedTablesOf = (code: Code, module: string): readonly string[] =>
  namedTablesCache(code, module, () =>
    stepsIn(code, module).flatMap(({ calls, args }) => (calls === ':ets.new' && args[0]?.constant) || []),
  );

/** Names the store's own atomic operation for this update, for use in the finding's message. */
export function atomicAdviceOf(file: FileFacts, { read, write }: LostUpdate): string | undefined {
  if (write.call.module === 'Agent') return '`Agent.get_and_update/3`';
  if (!/command!?$/.test(write.call.name) || !redisCommandOf(file, write.call)) return libraryFunctionOf(write.call)?.atomic;
  return isSumOf(file, write.value, read.call) ? '`INCRBY`, or a Lua script' : 'a Lua script, or `WATCH` with `MULTI`';
}
