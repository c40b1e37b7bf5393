/** Traces the name of a server, or the target of a request, to the expression that builds it, and its key to where it is made. */

import { callsTo, type FileFacts, moduleOf, textOf } from '../../elixir/facts';
import { calledName, children, type Expr, isAtom, isVariable, tagOf, tupleItems } from '../../elixir/ir';
import { hasAnyEffect, knownBehaviours } from '../../libraries/functions';
import { idFunctions } from '../../libraries/uuid';
import type { Place } from '../../text/positions';
import { type CallSite, callSitesInFunction, isOwnNamesake, placeOf, stepAt } from '../calls/call-graph';
import { hasClusterRegistryName, namesakeOf } from '../nodes/cluster-registry';
import { defineFlow, type ProjectFlow } from '../solver/flow';
import { roleOf } from '../sources/file-role';
import { type Code, nameSegmentsOf, onceForName } from '../summaries/project-code';
import { behaviourFromParameter } from '../summaries/summary';
import { definitionOf } from '../values/data-flow';
import { constantOf } from '../values/evaluation/evaluate';
import { type Flow, parameterAt } from '../values/flow/backward';
import { everything, type Selectors, withPath } from '../values/flow/parts';
import { type Server, serversIn, type TracedValue } from './servers';

export interface ProcessName {
  /**
   * - `registry`: a key in a `Registry`.
   * - `computed`: an atom that is built at run time.
   * - `atom`: a constant.
   * - `other`: `{:global, …}`, or a name in any other registry, which may cover the cluster.
   */
  readonly kind: 'registry' | 'computed' | 'atom' | 'other';
  /** What the names of one family share: the registry, the atom, or the text that builds it without its variable parts. */
  readonly family: string | undefined;
  /** Whether the name has a part that is not a constant. */
  readonly isKeyed: boolean;
  /** Whether a cluster registry makes the key unique among the connected nodes. */
  readonly isShared?: boolean;
}

/** `at` is the expression that builds the name. */
export type PlacedName = ProcessName & { readonly at: Place };

export const atomBuilders =
  /^(?:(?:String|List)\.to_(?:existing_)?atom|Module\.(?:safe_)?concat|:erlang\.(?:binary|list)_to_(?:existing_)?atom)$/;

function isConstant(file: FileFacts, given: Expr, hops = 4): boolean {
  const e = definitionOf(file, given);
  if (constantOf(file, e) !== undefined) return true;
  const isBuilt = ['tuple', 'list', 'string', 'unknown'].includes(e.kind) || atomBuilders.test(calledName(e));
  return isBuilt && hops > 0 && children(e).every((part) => isConstant(file, part, hops - 1));
}

function nameBuiltBy(file: FileFacts, e: Expr, path: Selectors): ProcessName | undefined {
  if (e.kind === 'call' && e.name === 'lookup' && namesakeOf(calledName(e)) === 'Registry.lookup' && e.args.length === 2)
    return { kind: 'registry', family: constantOf(file, e.args[0]), isKeyed: true, isShared: e.module !== 'Registry' };
  if (e.kind === 'call' && hasAnyEffect(e, 'finds processes')) return { kind: 'other', family: e.module, isKeyed: true };
  if (path.length > 0 || isAtom(e, 'nil')) return undefined;
  if (e.kind === 'atom' || e.kind === 'alias') return { kind: 'atom', family: constantOf(file, e), isKeyed: false };
  if ((e.kind === 'unknown' && textOf(file, e.range).startsWith(':"')) || atomBuilders.test(calledName(e)))
    return { kind: 'computed', family: textOf(file, e.range).replace(/#\{.*?\}/g, '*'), isKeyed: !isConstant(file, e) };
  const [, module, key] = tupleItems(e);
  if (!module || (tagOf(e) !== 'via' && tagOf(e) !== 'global')) return undefined;
  const isShared = hasClusterRegistryName(constantOf(file, module));
  if (!key || (constantOf(file, module) !== 'Registry' && !isShared))
    return { kind: 'other', family: undefined, isKeyed: !isConstant(file, e) };
  const [registry] = tupleItems(definitionOf(file, key));
  return { kind: 'registry', family: registry && constantOf(file, registry), isKeyed: !isConstant(file, key), isShared };
}

export const nameFlow: Flow<ProcessName> = {
  from: nameBuiltBy,
  through(_, e, path) {
    if (e.kind === 'call' && /^(?:GenServer|Process)\.whereis$/.test(calledName(e))) return withPath(e.args, path);
    return path.length === 0 && tagOf(e) === 'local' ? withPath([tupleItems(e)[1]], []) : undefined;
  },
};

const givenNames = defineFlow('names of servers', {
  ...nameFlow,
  // `via(:lobby)` has no key, although `via/1` takes one.
  stopAt: (file, e, path) => path.length === 0 && e.kind === 'call' && e.args.length > 0 && e.args.every((arg) => isConstant(file, arg)),
  crosses: ['result', 'caller', 'argument'],
});

const builtNames = defineFlow('names of servers, through calls with constants', { ...nameFlow, crosses: ['result', 'caller', 'argument'] });

const targetNames = defineFlow('targets of requests', { ...nameFlow, crosses: ['result', 'caller'] });

/** Returns the names that the server may get, from its own code or from the code that starts it. */
export const namesOf = (code: Code, server: Server): readonly PlacedName[] => traceNames(givenNames, code, server);

/** Like `namesOf`, but if that finds none, also a name that a call builds from constants. Such a name may wrongly count as keyed. */
export function anyNamesOf(code: Code, server: Server): readonly PlacedName[] {
  const names = namesOf(code, server);
  return names.length > 0 ? names : traceNames(builtNames, code, server);
}

function traceNames(flow: ProjectFlow<ProcessName>, code: Code, server: Server): readonly PlacedName[] {
  const { path, name, registry } = server;
  const trace = ({ id, path: part }: TracedValue) => flow.at(code, path, id, part).map(({ found, at }) => ({ ...found, at }));
  const registryOf = (value: TracedValue) => trace(value).find(({ kind }) => kind === 'atom')?.family;
  if (registry) {
    const family = registryOf(registry);
    const isUnique = family !== undefined && registryStartOf(code, family)?.keys !== ':duplicate';
    const isKeyed = trace(name).every(({ kind }) => kind !== 'atom');
    return isUnique ? [{ kind: 'registry', family, isKeyed, isShared: registry.isShared, at: { path, range: server.range } }] : [];
  }
  return trace(name).map((each) =>
    each.kind === 'registry' ? { ...each, family: each.family ?? registryOf({ ...name, path: [...name.path, '2/3:via', '0/'] }) } : each,
  );
}

export interface NamedServer {
  readonly server: Server;
  readonly name: PlacedName;
}

/** Returns each name that a server of the project may get. */
export const namedServersOf = (code: Code): readonly NamedServer[] =>
  code
    .gather([/[.:]start(?:_link)?\b|Registry\.register/], serversIn)
    .filter(({ path }) => roleOf(path) === 'production')
    .flatMap((server) => namesOf(code, server).map((name) => ({ server, name })));

/** Returns the names that the expression `id` of a file may be or look up, without following a parameter to other files. */
export const targetsOf = (code: Code, path: string, id: number): readonly ProcessName[] =>
  targetNames.at(code, path, id).flatMap(({ found }) => (found.kind === 'other' && isOwnNamesake(code, found.family ?? '') ? [] : found));

/**
 * - `own`: the node, the process or the page that starts the server, or a new reference. Nobody else asks for such a key.
 * - `new`: generated for this start.
 * - `given`: a callback or a request handler receives it, or it is read from the database.
 */
export type KeyOrigin = 'own' | 'new' | 'given';

const keyOrigins = defineFlow<KeyOrigin>('keys of servers', {
  from(file, e, path) {
    if (path[0] === everything && isOwnIdentity(file, e)) return 'own';
    if (e.kind === 'call' && hasAnyEffect(e, 'draws at random', 'reads wall clock', 'inserts rows')) return 'new';
    if (makesKey(calledName(e))) return 'new';
    if (e.kind === 'call' && hasAnyEffect(e, 'reads rows')) return 'given';
    const { def, clause } = parameterAt(file, e)?.owner ?? {};
    return (def?.callback ? def.name !== 'init' : behaviourFromParameter(clause?.patterns[0])) ? 'given' : undefined;
  },
  through(_, e, path) {
    if (e.kind === 'call' && calledName(e) === 'String.split') return withPath([e.args[0]], [everything]);
    return e.kind === 'unknown' ? withPath(children(e), path) : undefined;
  },
  crosses: ['result', 'caller', 'argument'],
});

const makesKey = (calls: string): boolean =>
  /^(?:System\.unique_integer|Enum\.(?:take_random|shuffle))$/.test(calls) ||
  (idFunctions.test(calls) && /\.(?:generate|uuid[147])!?$/.test(calls));

function isOwnIdentity(file: FileFacts, e: Expr): boolean {
  if (e.kind !== 'field') return /^(?:(?:Kernel|:erlang)\.(?:node|self|make_ref)|Node\.self)$/.test(calledName(e));
  const isPage = moduleOf(file, e)?.behaviours.some((name) => knownBehaviours.get(name)?.per === 'LiveView') === true;
  return isPage && e.name === 'id' && isVariable(e.subject, 'socket');
}

/** Returns where the parts of the server's key come from, as far as the code shows it. */
export function keyOriginsOf(code: Code, server: Server, name: ProcessName): readonly { found: KeyOrigin; at: Place }[] {
  return keyOrigins.at(code, server.path, server.name.id, [...keyPathOf(server, name), everything]);
}

/** The constant start of a key, which tells apart the kinds of processes in one registry: `:room` in `{:room, id}`, or `room:`. */
const keyLabels = defineFlow<string>('labels of keys', {
  from(file, e, path) {
    const first = e.kind === 'binary' && e.operator === '<>' ? e.left : (tupleItems(e)[0] ?? e);
    const [text] = first.kind === 'string' ? first.parts : [constantOf(file, first)];
    return path.length === 0 && typeof text === 'string' && text;
  },
  crosses: ['result', 'caller', 'argument'],
});

const lookedUpKeysIn = (file: FileFacts): readonly { readonly start: number; readonly id: number }[] =>
  callsTo(file, ['Registry.lookup/2']).map(({ callee, args }) => ({ start: callee.start, id: (args[1] as Expr).id }));

/** Whether the call looks up only keys with a label that the server's key never has. */
export function looksUpOtherKey(code: Code, lookup: CallSite, server: Server, name: ProcessName): boolean {
  const { path, range } = placeOf(lookup);
  const key = code.gatherIn(path, lookedUpKeysIn).find(({ start }) => start === range.start);
  const asked = key ? keyLabels.at(code, path, key.id) : [];
  const isAsked = ({ found: own }: { found: string }) => asked.some(({ found }) => found.startsWith(own) || own.startsWith(found));
  return asked.length > 0 && !keyLabels.at(code, server.path, server.name.id, keyPathOf(server, name)).some(isAsked);
}

/** Returns where the key is within the expression `server.name`. */
export const keyPathOf = (server: Server, { kind }: ProcessName): Selectors => [
  ...server.name.path,
  ...(kind === 'registry' && !server.registry ? ['2/3:via', '1/'] : []),
];

const registryCallsMemo = onceForName<readonly CallSite[]>();

/** Returns the calls of `Registry` or a cluster registry that name the registry, including its child specification. */
export const registryCallsOf = (code: Code, registry: string): readonly CallSite[] =>
  registryCallsMemo(code, registry, () =>
    code
      .filesWith([...nameSegmentsOf(registry), /\b(?:\w*Cluster)?Registry[.,]/])
      .flatMap(({ functions }) => functions.flatMap(callSitesInFunction))
      .filter((site) => {
        const { calls, args } = stepAt(site);
        return namesakeOf(calls).startsWith('Registry.') && (args[0]?.options?.name ?? args[0]?.constant) === registry;
      }),
  );

/** Returns the place that starts a registry, and its `keys` option. */
export function registryStartOf(code: Code, registry: string): { readonly site: CallSite; readonly keys: string | undefined } | undefined {
  const site = registryCallsOf(code, registry).find((each) => stepAt(each).args[0]?.options);
  return site && { site, keys: stepAt(site).args[0]?.options?.keys };
}
