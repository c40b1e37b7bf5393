/** The places in which a module stores values on its own node: process state, fields, an Agent, ETS tables, messages to itself. */

import { fieldWritesIn, patternIds } from '../../../analysis/summaries/field-writes';
import { definitionOf, resultsOf } from '../../../analysis/values/data-flow';
import { addToGroup, ancestorsOf, exprsIn, type FileFacts, type ModuleDef, moduleOf, onceFor, textOf } from '../../../elixir/facts';
import { type Atom, type Call, descendants, type Expr, isAtom, tagOf, tupleItems } from '../../../elixir/ir';
import { accessPathOf, everything, isWildcard, lastFieldIn, type Part, returnedBy, type Selector, underKey, within } from './containers';

/** Returns where a part of the place's content comes from, as far as one write is concerned. */
type Write = (path: readonly Selector[]) => readonly Part[];

/** A value that a call writes, and the way to it from the top of the place. */
interface Stored {
  readonly place: string;
  readonly way: readonly Selector[];
  readonly value: Expr | undefined;
}

/** The position of the new state in what a callback returns, by its tag. */
const statePositions: Readonly<Record<string, number>> = { ok: 1, noreply: 1, reply: 2, keep_state: 1, next_state: 2 };

/** The writes of each place: `state`, `.field`, `agent`, `ets NAME`, `message handle_cast TAG`, … */
export const placesIn = onceFor((module: ModuleDef, file: FileFacts): ReadonlyMap<string, readonly Write[]> => {
  const places = new Map<string, Write[]>();
  const add = (place: string, write: Write): void => addToGroup(places, place, write);
  const patterns = patternIds(file);
  const names = new Set<string>();
  for (const e of exprsIn(file, module)) {
    if (e.kind === 'atom') names.add(e.value);
    if (e.kind !== 'call' || patterns.has(e.id)) continue;
    for (const { place, way, value } of storedBy(file, e)) add(place, (path) => within(way, value, path));
  }
  for (const name of names) {
    for (const value of fieldWritesIn(file, module, name)) add(`.${name}`, (path) => [[value, path]]);
    const initial = module.struct?.get(name);
    if (initial) add(`.${name}`, (path) => [[initial, path]]);
  }
  for (const { clause } of module.functions.flatMap((def) => (def.callback === undefined ? [] : def.clauses))) {
    add('state', (path) => statesReturnedBy(file, clause.body, path));
  }
  return places;
});

function statesReturnedBy(file: FileFacts, body: Expr, path: readonly Selector[]): readonly Part[] {
  return resultsOf(body).flatMap((result): readonly Part[] => {
    const value = definitionOf(file, result);
    if (value.kind !== 'tuple') return value.kind === 'atom' ? [] : ['1/2', '2/3'].map((position) => [value, [position, ...path]]);
    return within([], value.items[statePositions[tagOf(value) ?? ''] ?? -1], path);
  });
}

/** A table by its name; all tables that are reached through a variable or a field count as one. */
function tableOf(file: FileFacts, e: Expr | undefined): string {
  const name = e && definitionOf(file, e);
  return `ets ${name?.kind === 'atom' ? name.value : name?.kind === 'alias' ? name.name : ''}`;
}

const keyOf = (file: FileFacts, { module, args: [key] }: Call): string => {
  const name = key && definitionOf(file, key);
  return `${module} ${tagOf(name) ?? (name ? textOf(file, name.range) : '')}`;
};

/** What a call stores on this node; nothing if it is no such call. */
export function storedBy(file: FileFacts, call: Call): readonly Stored[] {
  const [first, second, third] = call.args;
  const all = (place: string, way: readonly Selector[], written: readonly (Expr | undefined)[]) =>
    written.map((value) => ({ place, way, value }));
  const message = (handler: string) => all(`message ${handler} ${tagOf(second)}`, [], [second]);
  switch (`${call.module}.${call.name}`) {
    case ':ets.insert':
    case ':ets.insert_new':
      return all(tableOf(file, first), second && /^(?:list|for)$/.test(definitionOf(file, second).kind) ? [] : ['item'], [second]);
    case 'Process.put':
    case ':persistent_term.put':
      return all(keyOf(file, call), [], [second]);
    case 'Agent.start':
    case 'Agent.start_link':
      return all('agent', [], returnedBy(file, first));
    case 'Agent.update':
    case 'Agent.cast':
      return all('agent', [], returnedBy(file, second));
    case 'Agent.get_and_update':
      return returnedBy(file, second).flatMap((e) => all('agent', [], [e.kind === 'tuple' ? e.items[1] : e]));
    case 'GenServer.start':
    case 'GenServer.start_link':
      return all('init', [], [second]);
    case 'GenServer.cast':
    case 'GenServer.call':
      return message(`handle_${call.name}`);
    case 'Kernel.send':
    case 'Process.send_after':
      return first?.kind === 'call' && first.name === 'self' ? message('handle_info') : [];
    case 'Map.update':
    case 'Map.update!':
      return inField(underKey(second), [...returnedBy(file, call.args.at(-1)), call.args.length === 4 ? third : undefined]);
    case 'Kernel.put_in':
      return inField(accessPathOf(call)?.[1] ?? [], call.args.slice(-1));
    case 'Kernel.update_in':
      return inField(accessPathOf(call)?.[1] ?? [], returnedBy(file, call.args.at(-1)));
    default:
      return [];
  }
}

function inField(way: readonly Selector[], written: readonly (Expr | undefined)[]): readonly Stored[] {
  const field = lastFieldIn(way);
  return field < 0 ? [] : written.map((value) => ({ place: way[field] ?? '', way: way.slice(field + 1), value }));
}

export interface Read {
  readonly place: string;
  readonly path: readonly Selector[];
  readonly fallback?: Expr | undefined;
}

/** The place that a call returns a part of; with `argument`, the place that it passes to its function. */
export function placeRead(file: FileFacts, call: Call, path: readonly Selector[], argument?: number): Read | undefined {
  const [first, second, third] = call.args;
  const name = `${call.module}.${call.name}`;
  if (argument !== undefined) {
    if (call.module === 'Agent') return { place: 'agent', path };
    return name === ':ets.foldl' && argument === 0 ? { place: tableOf(file, third), path: ['item', ...path] } : undefined;
  }
  if (/^:ets\.(?:lookup|tab2list|match_object|take)$/.test(name)) return { place: tableOf(file, first), path };
  if (name === ':ets.lookup_element' && third?.kind === 'integer') {
    return { place: tableOf(file, first), path: ['item', `${third.value - 1}/`, ...path], fallback: call.args[3] };
  }
  return /^(?:Process|:persistent_term)\.get$/.test(name) ? { place: keyOf(file, call), path, fallback: second } : undefined;
}

/** All that the module inserts into the table of an `:ets` call. */
export function rowsOf(file: FileFacts, module: ModuleDef, call: Call, path: readonly Selector[]): readonly Part[] {
  return (placesIn(module, file).get(tableOf(file, call.args[0])) ?? []).flatMap((write) => write(path));
}

/** All that `:ets.select` returns: the columns that the bodies of its match specification name, or else whole rows. */
export function selectedBy(file: FileFacts, call: Call): readonly Part[] {
  const module = moduleOf(file, call);
  const [, spec] = call.args;
  if (!module || !spec || !/^select(?:_reverse)?$/.test(call.name)) return [];
  const rows = () => rowsOf(file, module, call, [everything]);
  const clauses = definitionOf(file, spec);
  if (clauses.kind !== 'list') return rows();
  return clauses.items.flatMap((clause) => {
    const [head, , body] = tupleItems(clause);
    if (head?.kind !== 'tuple' || !body) return rows();
    return [...descendants(body)].flatMap((e) => {
      if (e.kind !== 'atom' || !e.value.startsWith('$')) return [];
      const index = head.items.findIndex((item) => isAtom(item, e.value));
      return index < 0 ? rows() : rowsOf(file, module, call, ['item', `${index}/${head.items.length}`, everything]);
    });
  });
}

/** The column that `:"$1"` stands for in a match specification. */
export function matchSpecColumn(file: FileFacts, atom: Atom, path: readonly Selector[]): readonly Part[] | undefined {
  if (!/^\$\d+$/.test(atom.value) || isWildcard(path)) return undefined;
  const spec = [...ancestorsOf(file, atom)].find((e) => e.kind === 'tuple' && e.items.length === 3 && e.items[0]?.kind === 'tuple');
  const head = tupleItems(spec)[0];
  const module = moduleOf(file, atom);
  if (!spec || head?.kind !== 'tuple' || !module) return undefined;
  const call = selectsIn(module, file).find(({ args }) => args[1] && [...descendants(definitionOf(file, args[1]))].includes(spec));
  const index = head.items.findIndex((item) => isAtom(item, atom.value));
  return call && index >= 0 ? rowsOf(file, module, call, ['item', `${index}/${head.items.length}`, ...path]) : undefined;
}

const selectsIn = onceFor((module: ModuleDef, file: FileFacts) =>
  exprsIn(file, module).filter((e): e is Call => e.kind === 'call' && e.module === ':ets' && e.name.startsWith('select')),
);
