/** Lost updates through stores that no library describes: a write whose value is computed from a read of the same module and arguments. */

import { collect, type FileFacts, functionClauseOf, parentOf } from '../../elixir/facts';
import { type Call, descendants, type Expr, isVariable, onlyClauseOf, tagOf, tupleItems } from '../../elixir/ir';
import { libraryFunctionOf } from '../../libraries/functions';
import { isOneOf } from '../../text/one-of';
import type { Code } from '../summaries/project-code';
import { utilityModules } from '../summaries/summary';
import { definitionOf, dependenciesOf, dependsOn } from '../values/data-flow';
import { mayComeFrom } from '../values/origins';
import { directPatternsMatching, isStatement } from '../values/result-branches';
import { isArgumentOf } from './agent-updates';
import { readsStore, storageKindsOf } from './backing';
import { changesValue, isSumOf, type LostUpdate, sameOrAbsent, sumsOf } from './lost-updates';
import { nounOfRead, nounOfWrite, type StoreOperation, storeOperationsOf } from './operations';

export interface AccessorUpdate extends LostUpdate {
  readonly reading: StoreOperation;
  readonly writing: StoreOperation;
  /** The arguments of the write before the value. */
  readonly place: readonly Expr[];
  /** Another argument that comes from the read, as the expected value or version of a compare-and-set does. */
  readonly expected: Expr | undefined;
}

export const isAccessorUpdate = (update: LostUpdate): update is AccessorUpdate => 'writing' in update;

export function accessorLostUpdates(code: Code, file: FileFacts): readonly AccessorUpdate[] {
  return collect(
    collect([...file.calls.values()], (calls) => calls),
    (call) => {
      if (libraryFunctionOf(call)?.atomic || !functionClauseOf(file, call)) return [];
      const writes = storeOperationsOf(file, call).filter(({ name }) => nounOfWrite(name) !== undefined);
      if (writes.length === 0 || (call.args[0] && isRebound(file, call, call.args[0]))) return [];
      return writes.flatMap((writing) => lostUpdatesOfWrite(file, writing)).find((each) => isStoreProbablyShared(code, file, each)) ?? [];
    },
  );
}

function lostUpdatesOfWrite(file: FileFacts, writing: StoreOperation): readonly AccessorUpdate[] {
  // An ETS row contains its key, so treat its elements as separate arguments.
  const row = /^:d?ets$/.test(writing.module) ? writing.args[1] : undefined;
  const args = row?.kind === 'tuple' ? [...writing.args.slice(0, 1), ...row.items] : writing.args;
  return args.flatMap((given, at) => {
    const value = writtenValue(file, given);
    const place = args.slice(0, at);
    const reads = [...(value ? dependenciesOf(file, value) : [])].flatMap((e) => (e.kind === 'call' ? storeOperationsOf(file, e) : []));
    return reads.flatMap((reading) => {
      if (!value || !isSameStore(file, reading, writing) || !readsWrittenKey(file, reading, place, value)) return [];
      const expected = row ? undefined : args.find((other) => other !== given && dependsOn(file, other, reading.call));
      if (!changesValue(file, value, reading.call) || !isAccessorPair(reading, writing, isSumOf(file, value, reading.call))) return [];
      // In `Counter.set(pid, n)`, `pid` is the store, not a key.
      const isServer = place.length === 1 && isVariable(place[0], 'pid');
      const store = writing.target ?? (place.length > 1 || isServer ? place[0] : undefined);
      const key = isServer ? undefined : (place.at(-1) ?? keyOfRecord(reading));
      return {
        read: { call: reading.call, store, key },
        write: { call: writing.call, store, key, value },
        reading,
        writing,
        place,
        expected,
      };
    });
  });
}

const keyOfRecord = ({ via, args }: StoreOperation): Expr | undefined => (via === 'function' ? args[0] : undefined);

/** Returns the value that an argument writes. Undefined for a function that uses its parameter, which is an atomic update. */
function writtenValue(file: FileFacts, given: Expr): Expr | undefined {
  const clause = onlyClauseOf(given);
  if (!clause) return given.kind === 'fn' ? undefined : given;
  return [...descendants(clause.body)].some((e) => isArgumentOf(file, e, clause)) ? undefined : clause.body;
}

const isSameStore = (file: FileFacts, a: StoreOperation, b: StoreOperation): boolean =>
  a.via === b.via &&
  a.module === b.module &&
  (sameOrAbsent(file, a.target, b.target) || (a.via === 'raft' && isSameRaftCluster(file, a, b)));

/** Whether the command goes to the leader that the query returned, or to a server of the same name on any node. */
function isSameRaftCluster(file: FileFacts, query: StoreOperation, command: StoreOperation): boolean {
  if (command.target && dependsOn(file, command.target, query.call)) return true;
  const [read, written] = [query, command].map(({ target }) => tupleItems(target && definitionOf(file, target), 2)[0]);
  return read !== undefined && sameOrAbsent(file, read, written);
}

/**
 * Whether the read has the write's store and key. A default or options may follow the key, and a record saved whole contains its own key.
 */
function readsWrittenKey(file: FileFacts, { via, name, args, call }: StoreOperation, place: readonly Expr[], value: Expr): boolean {
  if (via === 'raft' && name === 'query') return true;
  if (!place.every((key, at) => sameOrAbsent(file, key, args[at]))) return false;
  const [extra, ...more] = args.slice(place.length);
  if (!extra) return true;
  if (more.length > 0) return false;
  if (place.length > 0)
    return !isOneOf(extra.kind, 'variable', 'field', 'string') || (extra.kind === 'variable' && /default|opt/.test(extra.name));
  const record = definitionOf(file, value);
  const isUpdate = record.kind === 'call' && utilityModules.has(record.module ?? '') && /^(?:put|update)/.test(record.name);
  const changed = record.kind === 'map' ? record.base : isUpdate && record.args[0];
  return !!changed && dependsOn(file, changed, call) && isSumOf(file, value, call);
}

/**
 * Whether the names form a getter and setter pair, such as `get_balance` or `balance` with `set_balance`. A bare verb pairs with any noun
 * only for a sum. `update` always needs a sum, since it may change only other fields.
 */
function isAccessorPair(reading: StoreOperation, writing: StoreOperation, isSum: boolean): boolean {
  const [read, written] = [nounOfRead(reading.name), nounOfWrite(writing.name)];
  if (nounOfWrite(reading.name) !== undefined || (writing.name.startsWith('update') && !isSum)) return false;
  if (/(?:^|_)(?:if|new|unless|cas|version)(?:_|$)/.test(written ?? '')) return false;
  const namesWritten = (e: Expr): boolean => (e.kind === 'atom' ? e.value : e.kind === 'field' && e.name) === written;
  if (reading.via === 'raft' && reading.call.args.slice(1).some((query) => [...descendants(query)].some(namesWritten))) return true;
  return (read ?? reading.name) === written || (isSum && (read === '' || written === ''));
}

/**
 * Whether the setter was inlined, its name pairs with the getter's only because the value is a sum, and every such sum is in inlined code
 * (whose ranges have `text`).
 */
export function isPairedOnlyByInlinedSum(file: FileFacts, { reading, writing, write }: AccessorUpdate): boolean {
  if (!writing.named || isAccessorPair(reading, writing, false)) return false;
  return [...sumsOf(file, write.value, reading.call)].every(({ range }) => range.text !== undefined);
}

/** Whether the store is probably shared with other processes, judging by the code behind the accessors, or else by names and usage. */
function isStoreProbablyShared(code: Code, file: FileFacts, { reading, writing, place, write }: AccessorUpdate): boolean {
  const { via, module, named: call = writing.call } = writing;
  if (via !== 'function') return true;
  const isSum = isSumOf(file, write.value, reading.call);
  // Application settings are usually merged at startup by one process, so only counters are reported.
  if (/^(?:Application|:application)$/.test(module)) return isSum;
  const steps = code.functionsNamed(`${call.module}.${call.name}`).flatMap((callee) => callee.steps);
  if (!isSum && steps.some(({ calls }) => /^(?:Application\.put|:application\.set)_env$/.test(calls))) return false;
  const read = reading.named ?? reading.call;
  const getter = { calls: `${reading.isWrapped ? read.module : module}.${read.name}`, arity: read.args.length };
  if (!readsStore(code, getter)) return false;
  const [first] = place;
  const isUnseen = [...storageKindsOf(code, getter)].every((kind) => kind === 'unknown');
  if (isUnseen && first && isFrameworkStruct(first) && !isCalledForEffect(file, write.call) && !storeNamePattern.test(module)) return false;
  if (/^:(?:counters|atomics|dets)$/.test(module)) return true;
  const backing = storageKindsOf(code, { calls: `${writing.isWrapped ? call.module : module}.${call.name}`, arity: call.args.length });
  const isHandedIn = write.store !== undefined && mayComeFrom(file, write.store, 'parameter', 'field');
  if (backing.has('server') || backing.has('cast')) return true;
  // A table that is passed in usually belongs to the calling process.
  if (backing.has('table')) return !isHandedIn;
  if (backing.has('private') || !backing.has('unknown') || (isHandedIn && !isSum)) return false;
  // An Erlang module that the library tables do not describe is assumed to hold per-process data or settings.
  if (module.startsWith(':') || (!first && !isSum && !storeNamePattern.test(module) && nounOfWrite(writing.name) !== '')) return false;
  if (!first || isOneOf(first.kind, 'atom', 'alias', 'attribute', 'string', 'tuple') || isCalledForEffect(file, write.call)) return true;
  if (isResultBoundOrPassed(file, write.call)) return false;
  return storeNamePattern.test(module) || /^(?:write|store|save|persist)/.test(call.name) || (place.length === 1 && module !== '');
}

/** The structs of Plug, Phoenix and Ecto, by their usual names. Their setters return a new version. */
const isFrameworkStruct = (e: Expr): boolean => e.kind === 'variable' && /^(?:conn|assigns|changeset)$/.test(e.name);

const storeNamePattern = /(?:Store|Storage|Cache|KV|Kv|DB|Redis|Server|Backend|Client)$|store|storage|cache|backend/;

/** Matches `cache = Cache.put(cache, key, value)`, which updates an immutable data structure rather than a shared store. */
function isRebound(file: FileFacts, call: Call, container: Expr): boolean {
  const parent = parentOf(file, call);
  if (parent?.kind === 'pair') return container.kind === 'field';
  if (parent?.kind !== 'match' && parent?.kind !== 'arrow') return false;
  const name = container.kind === 'variable' || container.kind === 'field' ? container.name : undefined;
  return [...descendants(parent.pattern)].some((e) => isVariable(e, name));
}

/** Whether the call's result is discarded, or matched against an atom or `{:ok, …}`. */
function isCalledForEffect(file: FileFacts, call: Call): boolean {
  return (
    isStatement(file, call) || directPatternsMatching(file, call).some((pattern) => pattern.kind === 'atom' || tagOf(pattern) === 'ok')
  );
}

const isResultBoundOrPassed = (file: FileFacts, call: Call): boolean =>
  isOneOf(parentOf(file, call)?.kind, 'match', 'call', 'tuple', 'pair', 'list');
