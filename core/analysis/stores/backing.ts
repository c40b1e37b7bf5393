/** Classifies the storage behind a function, by following its calls down to libraries. */

import type { Call } from '../../elixir/ir';
import { clusterStorePattern, modulesWithEffect, splitName } from '../../libraries/functions';
import { isOfMnesia } from '../../libraries/mnesia';
import { type CallSite, calleesOf, defineCallSearch, libraryEntryOf, maxCallDepth, stepAt } from '../calls/call-graph';
import { hasExternalEffect } from '../calls/external-effects';
import { lastPart } from '../sources/project-sources';
import { type Code, onceInCode } from '../summaries/project-code';
import type { Step } from '../summaries/summary';
import { nonStoreModules, nounOfRead, serverModules } from './operations';

/**
 * The kinds of storage that a call touches. A pure function has none.
 * - `server`: another process, node or system.
 * - `cast`: like `server`, but the caller does not wait.
 * - `table`: shared memory of this node, such as ETS.
 * - `private`: a file or the process dictionary.
 * - `unknown`: code that cannot be followed.
 */
export type StorageKind = 'server' | 'cast' | 'table' | 'private' | 'unknown';

export type CallTarget = Pick<Step, 'calls' | 'arity' | 'within'>;

const serverBackedModules = new Set(['Agent', ':rpc', ':erpc', ...serverModules, ...modulesWithEffect('writes store')]);

const storageKindsMemo = onceInCode<string, ReadonlySet<StorageKind>>();

export function storageKindsOf(code: Code, call: CallTarget, hops = maxCallDepth): ReadonlySet<StorageKind> {
  // An unqualified name resolves differently in each module, so the module is part of the key.
  const within = call.calls.includes('.') ? '' : call.within;
  return storageKindsMemo(code, `${within} ${call.calls}/${call.arity} ${hops}`, () => {
    const own = libraryStorageKindsOf(code, call);
    if (own) return new Set(own);
    const callees = hops > 0 ? calleesOf(code, call) : [];
    if (callees.length === 0) return new Set(['unknown']);
    return new Set(callees.flatMap(({ steps }) => steps.flatMap((step) => [...storageKindsOf(code, step, hops - 1)])));
  });
}

function libraryStorageKindsOf(code: Code, call: CallTarget): readonly StorageKind[] | undefined {
  const { module, name } = splitName(call.calls);
  if (/^(?:File|:file|Process)$/.test(module)) return module !== 'Process' || name === 'put' ? ['private'] : [];
  if (call.calls === 'Kernel.apply') return ['unknown'];
  if (nonStoreModules.has(module) || module === 'GenServer.State') return [];
  if (/^(?::ets|:dets|:persistent_term|:counters|:atomics)$/.test(module)) return ['table'];
  if (serverBackedModules.has(module)) {
    return /^(?:cast|pipeline_command)$/.test(name) ? ['cast'] : ['server'];
  }
  const does = libraryEntryOf(code, call)?.does;
  return does && (/(?:store|cache|rows)$|^asks another system$/.test(does) ? ['server'] : ['unknown']);
}

const exclusionMemo = onceInCode<string, boolean>();

/** False if the code of the call only computes and reads, so that it is no lock, whatever its name. */
export const mayExcludeOthers = (code: Code, call: CallTarget, hops = maxCallDepth): boolean =>
  exclusionMemo(code, `${call.within} ${call.calls}/${call.arity} ${hops}`, () => {
    const reads = libraryEntryOf(code, call)?.does.startsWith('reads ') || /Repo\.(?:aggregate|exists\?)$/.test(call.calls);
    if (reads || storageKindsOf(code, call).size === 0) return false;
    const callees = hops > 0 ? calleesOf(code, call) : [];
    return callees.length === 0 || callees.some(({ steps }) => steps.some((step) => mayExcludeOthers(code, step, hops - 1)));
  });

const externalStorePattern = /Redi[sx]|:eredis|Memcache|Dynamo|[Ee]tcd|Consul|Mongo|Xandra|:erlfdb|Repo\b/;
const externalStoreSearch = defineCallSearch(externalStorePattern, (_, { calls }) => externalStorePattern.test(calls));

/** Whether the call gets to a store outside the BEAM, which nodes share whether or not they are connected. */
export const reachesExternalStore = (code: Code, call: CallSite | undefined): boolean =>
  call !== undefined && externalStoreSearch(code, call) !== undefined;

const clusterStoreSearch = defineCallSearch(
  clusterStorePattern,
  (code, { calls, args }) =>
    args[0]?.constant === ':global' ||
    (isOfMnesia(calls) ? mayReplicateMnesia(code) : !calls.startsWith(':global.') && clusterStorePattern.test(calls)),
);

/** Whether Mnesia tables may be replicated. By default a table exists only on the node that creates it. */
const mayReplicateMnesia = (code: Code): boolean =>
  !code.mentions('create_table') ||
  code.filesWith([/add_table_copy|extra_db_nodes|_copies(?::|,)\s*(?!\[(?:node|Node\.self)\(\)\])\S/]).length > 0;

/** Whether the call appears to access data that nodes share: a database, an external store or a cluster-wide store. */
export const isSharedByNodes = (code: Code, call: CallSite): boolean =>
  reachesExternalStore(code, call) ||
  libraryEntryOf(code, stepAt(call))?.does.endsWith(' rows') ||
  clusterStoreSearch(code, call) !== undefined;

/** Whether a call may read a store. Unknown code counts if it is the original call, is at the depth limit, or is named like a read. */
export function readsStore(code: Code, call: CallTarget, hops = 2 * maxCallDepth, seen = new Set<string>()): boolean {
  const key = `${call.within} ${call.calls}/${call.arity}`;
  if (seen.has(key)) return false;
  seen.add(key);
  const own = libraryStorageKindsOf(code, call);
  const callees = own || hops === 0 ? [] : calleesOf(code, call);
  if (callees.length > 0) return callees.some(({ steps }) => steps.some((step) => readsStore(code, step, hops - 1, seen)));
  if (own && !own.includes('unknown')) return own.length > 0;
  const name = lastPart(call.calls).replace(/!$/, '');
  return seen.size === 1 || hops === 0 || nounOfRead(name) !== undefined || /^h?(?:get|call|command|request|select)|^q$/.test(name);
}

/** Whether the call appears only to compute a value: it reaches no store, server or unknown code. */
export function isPureCall(code: Code, { module, name, args }: Call): boolean {
  if (module === 'Kernel') return !/^(?:send|spawn|apply)/.test(name);
  if (module === undefined || module === 'Process' || module === 'IO') return false;
  return module === 'Money' || storageKindsOf(code, { calls: `${module}.${name}`, arity: args.length }).size === 0;
}

/** Finds calls whose effects remain after a partition heals: on a database, another service or the host. */
export const lastingEffectSearch = defineCallSearch(
  /./,
  (_, step) => hasExternalEffect(step) || /^(?:File\.(?:write|rm|rename|cp)|System\.(?:cmd|shell))/.test(step.calls),
);
