/** Calls that are named like a read or a write of a store, made directly, as a message to a server, or on another node. */

import { type FileFacts, textOf } from '../../elixir/facts';
import { atomOrTagOf, type Call, type Expr } from '../../elixir/ir';
import { genServerLikeModules, libraryFunctionOf, libraryModuleOf } from '../../libraries/functions';
import { libraries } from '../../libraries/index';
import { utilityModules } from '../summaries/summary';
import { clausesCalledBy, definitionOf } from '../values/data-flow';
import { operationSiteOf } from './helper-calls';

export interface StoreOperation {
  readonly call: Call;
  /** `function`: `Store.put(k, v)`; `message`: `GenServer.call(s, {:put, k, v})`; `rpc`: `:rpc.call(n, Store, :put, [k, v])`; `raft`: a command of `:ra`. */
  readonly via: 'function' | 'message' | 'rpc' | 'raft';
  /** The module as it is resolved, or else as it is written (`@store`); empty for a message and for an unknown import. */
  readonly module: string;
  /** The server or node that receives the request. */
  readonly target?: Expr | undefined;
  /** The function, or the tag of the message, without `!`. */
  readonly name: string;
  readonly args: readonly Expr[];
  /** Set if `call` targets a function of this file whose whole body is the operation. */
  readonly isWrapped?: true;
  /** The original wrapper call that the name comes from, if `call` is that wrapper's inlined code. */
  readonly named?: Call;
}

const readVerbs = 'get|fetch|read|load|lookup|find|retrieve|current|value|peek|query';
export const writeVerbs = 'put|set|write|store|save|insert|upsert|persist|update|replace';

const getterNamePattern = new RegExp(`^(?:${readVerbs})(?:_(\\w+))?$`);
const setterNamePattern = new RegExp(`^(?:${writeVerbs})(?:_(\\w+))?$`);

/** Returns the noun of a getter's name: `balance` for `get_balance`, empty for `get`, undefined if it is not a getter. */
export const nounOfRead = (name: string): string | undefined => nounOf(getterNamePattern, name);
export const nounOfWrite = (name: string): string | undefined => nounOf(setterNamePattern, name);

function nounOf(verbs: RegExp, name: string): string | undefined {
  const match = verbs.exec(name);
  return match ? (match[1] ?? '') : undefined;
}

/** Modules that are not shared stores: they work on immutable values or on one process's own resources. */
export const nonStoreModules: ReadonlySet<string> = new Set([
  ...utilityModules,
  ...'Process File Module Macro Code System'.split(' '),
  ...':erlang :maps :lists :array :queue :dict :orddict :proplists :gb_trees :gb_sets :sets :binary :file :io :digraph'.split(' '),
]);

/** Stores that have rules of their own. */
const modulesWithOwnRule = new Set(['Agent', ...libraries.flatMap(({ storesWithOwnRule = [] }) => storesWithOwnRule)]);

export const serverModules = [...genServerLikeModules, ':gen_statem'];

/**
 * Returns the ways to interpret a call as a store operation: the wrapper call that it replaced, itself, and the body of a local forwarding
 * function.
 */
export function storeOperationsOf(file: FileFacts, call: Call): readonly StoreOperation[] {
  const [clause, other] = clausesCalledBy(file, call);
  const body = other ? undefined : clause?.body;
  const inner = body?.kind === 'binary' && body.operator === '||' ? body.left : body;
  const wrapped = inner?.kind === 'call' ? directStoreOperationOf(file, inner) : undefined;
  const replaced = call.replaces && directStoreOperationOf(file, call.replaces);
  const own = [replaced ? { ...replaced, call, named: replaced.call } : [], directStoreOperationOf(file, call) ?? []].flat();
  if (!wrapped) return own;
  const { given } = operationSiteOf(file, wrapped.call, call);
  return [
    own,
    { ...wrapped, call, target: wrapped.target && given(wrapped.target), args: wrapped.args.map(given), isWrapped: true as const },
  ].flat();
}

function directStoreOperationOf(file: FileFacts, call: Call): StoreOperation | undefined {
  const [target, second, third, fourth] = call.args;
  const { does, raft } = libraryFunctionOf(call) ?? {};
  if (serverModules.includes(call.module ?? '') && /^(?:call|cast)$/.test(call.name)) {
    return second && messageOperationOf(file, call, 'message', second);
  }
  if (raft) {
    if (call.name.endsWith('_query')) return { call, via: 'raft', module: '', target, name: 'query', args: [] };
    return call.name.endsWith('_command') && second ? messageOperationOf(file, call, 'raft', second) : undefined;
  }
  if (does === 'runs on other nodes') {
    const args = fourth && definitionOf(file, fourth);
    if (!second || third?.kind !== 'atom' || args?.kind !== 'list' || args.tail) return undefined;
    const named = definitionOf(file, second);
    const module = named.kind === 'alias' ? named.name : textOf(file, named.range);
    if (module === 'GenServer' && args.items[1]) return messageOperationOf(file, call, 'rpc', args.items[1]);
    return { call, via: 'rpc', module, target, name: withoutBang(third.value), args: args.items };
  }
  const module = call.module ?? (call.receiver ? textOf(file, call.receiver.range) : '');
  if (nonStoreModules.has(module) || modulesWithOwnRule.has(libraryModuleOf(module))) return undefined;
  return { call, via: 'function', module, name: withoutBang(call.name), args: call.args };
}

const withoutBang = (name: string): string => name.replace(/!$/, '');

function messageOperationOf(file: FileFacts, call: Call, via: StoreOperation['via'], given: Expr): StoreOperation | undefined {
  const message = definitionOf(file, given);
  const name = atomOrTagOf(message);
  const args = message.kind === 'tuple' ? message.items.slice(1) : [];
  return name === undefined ? undefined : { call, via, module: '', target: call.args[0], name, args };
}
