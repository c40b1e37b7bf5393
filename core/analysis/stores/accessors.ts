/** Inspects the code behind a getter and a setter: whether they use the same key, and whether another process can reach their store. */

import { callsAt, callsIn, type FileFacts, type FunctionClause, functionClauseOf, onceFor } from '../../elixir/facts';
import { type Call, calledName, type Expr, onlyClauseOf, tupleItems } from '../../elixir/ir';
import { argumentOf, libraryFunctionOf } from '../../libraries/functions';
import { isOneOf } from '../../text/one-of';
import {
  type CallSite,
  calleesOf,
  callSiteOf,
  callSitesInFunction,
  libraryEntryOf,
  maxCallDepth,
  placeOf,
  stepAt,
  summaryKeyOf,
} from '../calls/call-graph';
import { callPathsTo } from '../solver/call-paths';
import { defineFlow, parameterizedFind } from '../solver/flow';
import { lastPart } from '../sources/project-sources';
import { type Code, onceInCode } from '../summaries/project-code';
import { definitionOf } from '../values/data-flow';
import { constantOf } from '../values/evaluation/evaluate';
import { parameterAt } from '../values/flow/backward';
import type { Selectors } from '../values/flow/parts';
import { storageKindsOf } from './backing';
import type { LostUpdate } from './lost-updates';
import { nounOfRead, nounOfWrite } from './operations';

/**
 * Identifies a store or key: a string is the known prefix of its value, and an array holds the items of a tuple. A complete constant ends
 * in a newline, and the empty prefix matches any value.
 */
type StoreAddress = string | readonly StoreAddress[];

function addressOf(file: FileFacts, given: Expr | undefined): StoreAddress {
  const e = given && definitionOf(file, given);
  if (e?.kind === 'tuple') return e.items.map((item) => addressOf(file, item));
  if (e?.kind === 'string') return typeof e.parts[0] === 'string' ? `${e.parts[0]}${e.parts[1] ? '' : '\n'}` : '';
  return e && isOneOf(e.kind, 'atom', 'alias', 'integer') ? `${constantOf(file, e)}\n` : '';
}

function mayBeEqual(a: StoreAddress, b: StoreAddress = ''): boolean {
  if (typeof a === 'string') return typeof b === 'string' ? a.startsWith(b) || b.startsWith(a) : a === '';
  return typeof b === 'string' ? b === '' : a.length === b.length && a.every((item, at) => mayBeEqual(item, b[at]));
}

/** Returns the `[library, store, key]` that a call accesses, or the wildcard `''` for a server or unknown code. */
function addressAccessedBy(file: FileFacts, call: Call): StoreAddress {
  const [first, second] = call.args.map((arg) => definitionOf(file, arg));
  const address = (store?: Expr, key?: Expr): StoreAddress => [`${call.module}\n`, addressOf(file, store), addressOf(file, key)];
  if (/^:d?ets$/.test(call.module ?? '')) return address(first, call.name.startsWith('insert') ? tupleItems(second)[0] : second);
  if (libraryFunctionOf(call)?.commands) return address(undefined, second?.kind === 'list' ? second.items[1] : undefined);
  const body = call.module === 'Agent' ? onlyClauseOf(second)?.body : undefined;
  const isOnState = body?.kind === 'call' && body.module === 'Map' && body.args[0]?.kind === 'variable';
  if (body) return address(first, isOnState ? body.args[1] : undefined);
  const key = call.module === 'GenServer' ? undefined : argumentOf(call, 'key');
  return key ? address(argumentOf(call, 'store'), key) : '';
}

const addressesAtOffset = (file: FileFacts, start: number): readonly StoreAddress[] =>
  callsAt(file, start).map((call) => addressAccessedBy(file, call));

const addressesMemo = onceInCode<string, readonly StoreAddress[]>();

/** The addresses that a call reads or writes, itself or through functions of the project. */
function addressesBehind(code: Code, file: FileFacts, call: Call, nounOf: typeof nounOfRead): readonly StoreAddress[] {
  const start = callSiteOf(file, call);
  const callees = (site: CallSite) =>
    libraryEntryOf(code, stepAt(site)) ? [] : calleesOf(code, stepAt(site)).flatMap(callSitesInFunction);
  const called = start && !libraryEntryOf(code, stepAt(start)) ? calleesOf(code, stepAt(start)) : [];
  if (!start || called.every(({ steps }) => steps.length === 0)) return [addressAccessedBy(file, call)];
  const found = addressesMemo(code, `${nounOf === nounOfRead} ${called.map(summaryKeyOf).join()}`, () =>
    [...callPathsTo([start], { callers: callees, limits: { hops: maxCallDepth + 1 } })].flatMap(({ site, end }) => {
      const backing = end && storageKindsOf(code, stepAt(site));
      const isAccess =
        backing?.has('server') || backing?.has('cast') || nounOf(lastPart(stepAt(site).calls).replace('!', '')) !== undefined;
      if (!backing?.size || !isAccess) return [];
      const { path, range } = placeOf(site);
      return code.gatherIn(path, parameterizedFind('store address', range.start, addressesAtOffset)) as readonly StoreAddress[];
    }),
  );
  return found.length > 0 ? found : [''];
}

export function usesDifferentKeys(code: Code, file: FileFacts, { read, write }: LostUpdate): boolean {
  const written = addressesBehind(code, file, write.call, nounOfWrite);
  return !addressesBehind(code, file, read.call, nounOfRead).some((address) => written.some((other) => mayBeEqual(address, other)));
}

const returnedArgumentFlow = defineFlow<true>('returned argument', { crosses: ['result', 'caller'] });

/** Whether the getter can answer from its first argument and the setter returns that argument, as for a struct that the caller threads through. */
export function isThreadedValue(code: Code, file: FileFacts, { read, write }: LostUpdate): boolean {
  const returnsPart = (call: Call, part: Selectors): boolean =>
    [part, ['1/2:ok', ...part]].some(
      (path) =>
        returnedArgumentFlow.into(file, call, code, path, (_, e, inside) => e === call.args[0] && inside.length > 0).verdict === 'yes',
    );
  return returnsPart(write.call, ['.__struct__']) && [[], ['0/']].some((part) => returnsPart(read.call, part));
}

const mayShareStore = onceFor((clause: FunctionClause, file: FileFacts): boolean => {
  const names = callsIn(file, clause).map(calledName);
  const shares = /^(?:Task|Flow|:persistent_term|:ets)\b|\.(?:spawn|send|async|register|start_child|pmap)|[Pp]arallel/;
  // A single `start` may create the store itself. Next to another store, it may start a process that receives that store.
  const made = names.filter((name) => /\.start|^:(?:atomics|counters)\.new$/.test(name));
  return names.some((name) => shares.test(name)) || (made.length > 1 && made.some((name) => name.includes('.start')));
});

const unnamedStoreFlow = defineFlow('unnamed store', {
  stopAt(file, e) {
    const clause = functionClauseOf(file, e);
    return !clause || mayShareStore(clause, file) || parameterAt(file, e)?.owner.def.callback !== undefined;
  },
  from: (_, e) =>
    e.kind === 'call' &&
    /^(?::(?:atomics|counters)\.new\/2|Agent\.start(?:_link)?\/1|GenServer\.start(?:_link)?\/2)$/.test(`${calledName(e)}/${e.args.length}`),
  crosses: ['result', 'caller', 'argument'],
});

/** Whether every caller creates the store without a name, and no function on the path to the write may share it with another process. */
export function isPrivateStore(code: Code | undefined, file: FileFacts, { write }: LostUpdate): boolean {
  const store = write.store ?? write.key;
  const origins = store && unnamedStoreFlow.into(file, store, code);
  return origins?.verdict === 'yes' && origins.ends.size === 0;
}
