/** Classifies the storage behind a function, by following its calls down to libraries. */

import type { Call } from '../../elixir/ir';
import { clusterStores, modulesThat, splitName } from '../../libraries/functions';
import { isOfMnesia } from '../../libraries/mnesia';
import { type CallSite, calleesOf, depth, libraryOf, searchFor, stepAt } from '../calls/call-graph';
import { hasEffect } from '../calls/external-effects';
import { lastPart } from '../sources/project-sources';
import { type Code, onceInCode } from '../summaries/project-code';
import type { Step } from '../summaries/summary';
import { nounOfRead, privateModules, serverModules } from './operations';

/**
 * The kinds of storage that a call touches. A pure function has none.
 * - `server`: another process, node or system.
 * - `cast`: like `server`, but the caller does not wait.
 * - `table`: shared memory of this node, such as ETS.
 * - `private`: a file or the process dictionary.
 * - `unknown`: code that cannot be followed.
 */
export type Backing = 'server' | 'cast' | 'table' | 'private' | 'unknown';

export type Asked = Pick<Step, 'calls' | 'arity' | 'within'>;

const keeping = new Set(['Agent', ':rpc', ':erpc', ...serverModules, ...modulesThat('writes store')]);

const known = onceInCode<string, ReadonlySet<Backing>>();

export function backingOf(code: Code, call: Asked, hops = depth): ReadonlySet<Backing> {
  // An unqualified name resolves differently in each module, so the module is part of the key.
  const within = call.calls.includes('.') ? '' : call.within;
  return known(code, `${within} ${call.calls}/${call.arity} ${hops}`, () => {
    const own = backingOfLibrary(code, call);
    if (own) return new Set(own);
    const callees = hops > 0 ? calleesOf(code, call) : [];
    if (callees.length === 0) return new Set(['unknown']);
    return new Set(callees.flatMap(({ steps }) => steps.flatMap((step) => [...backingOf(code, step, hops - 1)])));
  });
}

function backingOfLibrary(code: Code, call: Asked): readonly Backing[] | undefined {
  const { module, name } = splitName(call.calls);
  if (/^(?:File|:file|Process)$/.test(module)) return module !== 'Process' || name === 'put' ? ['private'] : [];
  if (call.calls === 'Kernel.apply') return ['unknown'];
  if (privateModules.has(module) || module === 'GenServer.State') return [];
  if (/^(?::ets|:dets|:persistent_term|:counters|:atomics)$/.test(module)) return ['table'];
  if (keeping.has(module)) {
    return /^(?:cast|pipeline_command)$/.test(name) ? ['cast'] : ['server'];
  }
  const does = libraryOf(code, call)?.does;
  return does && (/(?:store|cache|rows)$|^asks another system$/.test(does) ? ['server'] : ['unknown']);
}

const externalStores = /Redi[sx]|:eredis|Memcache|Dynamo|[Ee]tcd|Consul|Mongo|Xandra|:erlfdb|Repo\b/;
const external = searchFor(externalStores, (_, { calls }) => externalStores.test(calls));

/** Whether the call gets to a store outside the BEAM, which nodes share whether or not they are connected. */
export const isExternal = (code: Code, call: CallSite | undefined): boolean => call !== undefined && external(code, call) !== undefined;

const inCluster = searchFor(
  clusterStores,
  (code, { calls, args }) =>
    args[0]?.constant === ':global' ||
    (isOfMnesia(calls) ? isReplicated(code) : !calls.startsWith(':global.') && clusterStores.test(calls)),
);

/** Whether Mnesia tables may be replicated. By default a table exists only on the node that creates it. */
const isReplicated = (code: Code): boolean =>
  !code.mentions('create_table') ||
  code.filesWith([/add_table_copy|extra_db_nodes|_copies(?::|,)\s*(?!\[(?:node|Node\.self)\(\)\])\S/]).length > 0;

/** Whether this call accesses data that all nodes share. */
export const isSharedByNodes = (code: Code, call: CallSite): boolean =>
  isExternal(code, call) || libraryOf(code, stepAt(call))?.does.endsWith(' rows') || inCluster(code, call) !== undefined;

/** Whether a call may read a store. Unknown code counts if it is the original call, is at the depth limit, or is named like a read. */
export function readsStore(code: Code, call: Asked, hops = 2 * depth, seen = new Set<string>()): boolean {
  const key = `${call.within} ${call.calls}/${call.arity}`;
  if (seen.has(key)) return false;
  seen.add(key);
  const own = backingOfLibrary(code, call);
  const callees = own || hops === 0 ? [] : calleesOf(code, call);
  if (callees.length > 0) return callees.some(({ steps }) => steps.some((step) => readsStore(code, step, hops - 1, seen)));
  if (own && !own.includes('unknown')) return own.length > 0;
  const name = lastPart(call.calls).replace(/!$/, '');
  return seen.size === 1 || hops === 0 || nounOfRead(name) !== undefined || /^h?(?:get|call|command|request|select)|^q$/.test(name);
}

/** Whether the call only computes a value, so that it can be repeated or run by another process. */
export function isPureCall(code: Code, { module, name, args }: Call): boolean {
  if (module === 'Kernel') return !/^(?:send|spawn|apply)/.test(name);
  if (module === undefined || module === 'Process' || module === 'IO') return false;
  return module === 'Money' || backingOf(code, { calls: `${module}.${name}`, arity: args.length }).size === 0;
}

/** Finds calls whose effects remain after a partition heals: on a database, another service or the host. */
export const lastingEffects = searchFor(
  /./,
  (_, step) => hasEffect(step) || /^(?:File\.(?:write|rm|rename|cp)|System\.(?:cmd|shell))/.test(step.calls),
);
