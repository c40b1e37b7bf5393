/** Models the places through which values flow other than calls: process state, Agents, ETS tables, messages, replies and child options. */

import {
  addToGroup,
  ancestorsOf,
  callsTo,
  type FileFacts,
  findModule,
  groupBy,
  type ModuleDef,
  moduleOf,
  onceFor,
  textOf,
} from '../../../elixir/facts';
import { atomOrTagOf, type Call, calledName, type Expr, isAtom, tagOf } from '../../../elixir/ir';
import { isOneOf } from '../../../text/one-of';
import { definitionOf } from '../data-flow';
import { returnedBy } from './containers';
import { type Selectors, type ValuePart, withPath } from './parts';

export interface StoragePlace {
  readonly kind: 'state' | 'agent' | 'table' | 'term' | 'init' | 'message' | 'reply';
  /** The owning module; empty for a named table or a persistent term. */
  readonly module: string;
  /** The table name, key or request tag. For a message, the handler and the tag: `handle_cast put`. */
  readonly name: string;
}

/** A write that stores the part of `value` at path `from` into `place`, at path `way`. */
export interface StorageWrite {
  readonly place: StoragePlace;
  readonly way: Selectors;
  readonly value: Expr;
  readonly from: Selectors;
}

export const placeKeyOf = ({ kind, module, name }: StoragePlace): string => `${kind} ${module} ${name}`;

/** The position of the new state in what a callback returns. */
const newStateSelectors = ['1/:ok', '1/:noreply', '2/:reply', '1/:keep_state', '2/:next_state'];

const storingFunctions = [
  ...[':ets.insert', ':ets.insert_new', 'Process.put', ':persistent_term.put', 'Kernel.send', 'Process.send_after'],
  ...['start', 'start_link', 'update', 'cast', 'get_and_update'].map((name) => `Agent.${name}`),
  ...['start', 'start_link', 'cast', 'call'].map((name) => `GenServer.${name}`),
  'Supervisor.start_link/3',
];

const writesByPlace = onceFor((file: FileFacts): ReadonlyMap<string, readonly StorageWrite[]> => {
  const writes = [
    ...callsTo(file, storingFunctions).flatMap((call) => storageWritesOf(file, call)),
    ...file.modules.flatMap(callbackWritesIn),
  ];
  return groupBy(writes, ({ place }) => placeKeyOf(place));
});

export const writesTo = (file: FileFacts, place: StoragePlace): readonly StorageWrite[] => writesByPlace(file).get(placeKeyOf(place)) ?? [];

/** The states and replies that the callbacks of a module return. */
function callbackWritesIn({ name: module, functions }: ModuleDef): readonly StorageWrite[] {
  return functions
    .flatMap((def) => (def.callback === undefined ? [] : def.clauses))
    .flatMap(({ def, clause: { body: value, patterns } }) => [
      ...newStateSelectors.map((at): StorageWrite => ({ place: { kind: 'state', module, name: '' }, way: [], value, from: [at] })),
      ...(def.name === 'handle_call' ? ['1/:reply', '2/4:stop'] : []).map(
        (at): StorageWrite => ({ place: { kind: 'reply', module, name: messageTagOf(patterns[0]) }, way: [], value, from: [at] }),
      ),
    ]);
}

/** Returns the tag of a message or message pattern, or an empty string if it has none. */
export function messageTagOf(e: Expr | undefined): string {
  return e?.kind === 'match' ? messageTagOf(e.pattern) || messageTagOf(e.value) : (atomOrTagOf(e) ?? '');
}

const ownModule = (file: FileFacts, e: Expr): string => moduleOf(file, e)?.name ?? '';

/** Identifies an ETS table by name. All tables of a module whose names are not constants count as one. */
export function tableOf(file: FileFacts, e: Expr): StoragePlace {
  const made = definitionOf(file, e);
  const name = made.kind === 'atom' ? made.value : made.kind === 'alias' ? made.name : '';
  return { kind: 'table', module: name ? '' : ownModule(file, e), name };
}

function keyedTermPlaceOf(file: FileFacts, { module }: Call, key: Expr): StoragePlace {
  const name = definitionOf(file, key);
  return { kind: 'term', module: module === 'Process' ? ownModule(file, key) : '', name: tagOf(name) ?? textOf(file, name.range) };
}

/** The module of the server that a call addresses: the one that it names, or else the caller's own, as in a client function. */
function serverOf(file: FileFacts, server: Expr): string {
  const made = definitionOf(file, server);
  const named = made.kind === 'tuple' ? made.items[tagOf(made) === 'global' ? 1 : 0] : made;
  const own = moduleOf(file, server);
  const isServer = own?.functions.some(({ callback }) => callback !== undefined);
  return named?.kind === 'alias' && (findModule(file, named.name) || !isServer || !named.name.startsWith(`${own?.name}.`))
    ? named.name
    : (own?.name ?? '');
}

/** Returns the writes of a call that stores a value or sends it to a process. Empty for any other call. */
export function storageWritesOf(file: FileFacts, call: Call): readonly StorageWrite[] {
  const [first, second] = call.args;
  if (!first) return [];
  const all = (place: StoragePlace, written: readonly (Expr | undefined)[], way: Selectors = [], from: Selectors = []) =>
    withPath(written, from).map(([value]) => ({ place, way, value, from }));
  const agent = (): StoragePlace => ({ kind: 'agent', module: ownModule(file, call), name: '' });
  const message = (module: string, handler: string) =>
    all({ kind: 'message', module, name: `${handler} ${messageTagOf(second && definitionOf(file, second))}` }, [second]);
  switch (calledName(call)) {
    case ':ets.insert':
    case ':ets.insert_new':
      return all(tableOf(file, first), [second], second && isOneOf(definitionOf(file, second).kind, 'list', 'for') ? [] : ['item']);
    case 'Process.put':
    case ':persistent_term.put':
      return all(keyedTermPlaceOf(file, call, first), [second]);
    case 'Agent.start':
    case 'Agent.start_link':
      return all(agent(), returnedBy(file, first));
    case 'Agent.update':
    case 'Agent.cast':
      return all(agent(), returnedBy(file, second));
    case 'Agent.get_and_update':
      return all(agent(), returnedBy(file, second), [], ['1/2']);
    case 'GenServer.start':
    case 'GenServer.start_link':
    case 'Supervisor.start_link':
      return first.kind === 'list' ? [] : all({ kind: 'init', module: serverOf(file, first), name: '' }, [second]);
    case 'GenServer.cast':
    case 'GenServer.call':
      return message(serverOf(file, first), `handle_${call.name}`);
    case 'Kernel.send':
    case 'Process.send_after':
      if (first.kind === 'alias') return message(first.name, 'handle_info');
      return calledName(definitionOf(file, first)) === 'Kernel.self' ? message(ownModule(file, call), 'handle_info') : [];
    default:
      return [];
  }
}

export interface StorageRead {
  readonly place: StoragePlace;
  readonly path: Selectors;
  readonly fallback?: readonly ValuePart[];
}

/** Returns the place that a call's result is read from or, with `argument`, the place that it passes to its callback. */
export function storageReadOf(file: FileFacts, call: Call, path: Selectors, argument?: number): StorageRead | undefined {
  const [first, second, third] = call.args;
  const name = calledName(call);
  if (!first) return undefined;
  if (argument !== undefined) {
    if (call.module === 'Agent') return { place: { kind: 'agent', module: ownModule(file, call), name: '' }, path };
    return /^:ets\.fold[lr]$/.test(name) && third && argument === 0 ? { place: tableOf(file, third), path: ['item', ...path] } : undefined;
  }
  if (/^:ets\.(?:lookup|tab2list|match_object|take)$/.test(name)) return { place: tableOf(file, first), path };
  if (name === ':ets.lookup_element' && third?.kind === 'integer') {
    return { place: tableOf(file, first), path: ['item', `${third.value - 1}/`, ...path], fallback: withPath([call.args[3]], path) };
  }
  if (name === 'GenServer.call' && second) {
    return { place: { kind: 'reply', module: serverOf(file, first), name: messageTagOf(definitionOf(file, second)) }, path };
  }
  if (!/^(?:Process|:persistent_term)\.get$/.test(name)) return undefined;
  return { place: keyedTermPlaceOf(file, call, first), path, fallback: withPath([second], path) };
}

/**
 * The arguments that child specifications pass, by `Module.function/arity`. `{Module, argument}` passes one to `child_spec/1` and
 * `start_link/1`; `{Module, :start_link, arguments}` lists them.
 */
export const childArgumentsIn = onceFor((file: FileFacts): ReadonlyMap<string, readonly (readonly Expr[])[]> => {
  const passed = new Map<string, (readonly Expr[])[]>();
  for (const e of file.exprs) {
    const [first, second, third, other] = e.kind === 'tuple' ? e.items : [];
    const module = first?.kind === 'attribute' ? definitionOf(file, first) : first;
    if (module?.kind !== 'alias' || !second || other || isInProcessName(file, e)) continue;
    if (!third) for (const name of ['child_spec', 'start_link']) addToGroup(passed, `${module.name}.${name}/1`, [second]);
    else if (isAtom(second, 'start_link') && third.kind === 'list')
      addToGroup(passed, `${module.name}.start_link/${third.items.length}`, third.items);
  }
  return passed;
});

/** A key such as `{Game, id}` has the shape of a child specification. */
const isInProcessName = (file: FileFacts, e: Expr): boolean =>
  [...ancestorsOf(file, e)].some((at) => (at.kind === 'call' ? at.module === 'Registry' : isOneOf(tagOf(at) ?? '', 'via', 'global')));
