/** Finds where a new leader stores its role, and generates code that tests, sets and clears it. */

import { patternIds } from '../../../analysis/summaries/field-writes';
import { parameterBehind } from '../../../analysis/values/bindings';
import { type FileFacts, findModule, firstFound, functionClauseOf, type ModuleDef, textOf } from '../../../elixir/facts';
import { calledName, containsKind, type Expr, isAtom, isVariable, tupleItems } from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { codeOf } from '../../../lint/edits/code';
import { isLeaderName, isOwnIdentity, isThisNode, writesLeaderRole } from '../analysis/claims';
import { stateVariableNamesOf, type Write, type WriteTarget, writesIn } from '../analysis/state-writes';

/**
 * A location that records whether this node leads. `read` is Elixir code that reads it, and `leading` and `following` are code for its
 * value in each role. All may use the variable `state`; `following` may also use `leader`.
 */
export interface RoleSlot {
  readonly write: Write;
  readonly read: string;
  readonly leading: string;
  readonly following: string;
}

/** Whether the slot holds the leader's node name, on followers too. */
export const holdsLeaderName = ({ following }: RoleSlot): boolean => /\bleader\b/.test(following);

export const holdsPid = ({ leading }: RoleSlot): boolean => leading === 'self()';

/** Whether `e` is the value that the slot holds on the leader. */
export function isLeadingValue(file: FileFacts, { write: { value } }: RoleSlot, e: Expr): boolean {
  return value.kind === 'atom'
    ? isAtom(e, value.value)
    : e.kind === 'call' && isOwnIdentity(file, e) && isThisNode(file, e) === isThisNode(file, value);
}

/** Returns the slots that the code writes, the best indicator of leadership first. Empty if a role slot cannot be read or reset. */
export function slotsWrittenBy(file: FileFacts, module: ModuleDef, run: ReadonlySet<Expr>): readonly RoleSlot[] {
  const slots = new Map<string, RoleSlot>();
  for (const write of writesIn(module, file)) {
    const { place, value } = write;
    if (!run.has(value) || slots.has(place.id)) continue;
    const isRole = writesLeaderRole(file, module, write);
    const [read, following] = [slotReadCode(file, module, write), followerValueCode(file, module, write, isRole)];
    if (isRole && (!read || !following)) return [];
    const leading = value.kind === 'variable' ? (isThisNode(file, value) ? 'node()' : 'self()') : textOf(file, value.range);
    if (read && following) slots.set(place.id, { write, read, leading, following });
  }
  const rank = (slot: RoleSlot): number =>
    (writesLeaderRole(file, module, slot.write) ? Number(holdsLeaderName(slot)) : 2) + (slot.write.place.kind === 'store' ? 0.5 : 0);
  return [...slots.values()].sort((a, b) => rank(a) - rank(b));
}

function isState(file: FileFacts, e: Expr | undefined): boolean {
  const source = parameterBehind(file, e);
  return isVariable(e, 'state') || (source?.clause.def.name.startsWith('handle_') === true && source.index === source.clause.def.arity - 1);
}

const followerRolePattern = /follow|standby|backup|replica|secondary|passive|slave/;

/** Returns code for the value that a follower holds at the write's target. */
function followerValueCode(file: FileFacts, module: ModuleDef, { place, value }: Write, isRole: boolean): string | undefined {
  if (isOwnIdentity(file, value)) {
    const isOwn = place.kind === 'field' && /^(?:me|self|id|node|name|my_\w+)$/.test(place.key);
    return isOwn ? undefined : isThisNode(file, value) ? 'leader' : 'nil';
  }
  if (value.kind !== 'atom' || /^(?:nil|false)$/.test(value.value)) return undefined;
  const others = valuesStoredAt(file, module, place).filter((e) => !isAtom(e, value.value));
  if (value.value === 'true') return isRole || others.length > 0 ? 'false' : undefined;
  const atoms = [...new Set(others.flatMap((e) => (e.kind === 'atom' ? textOf(file, e.range) : [])))];
  const named = atoms.find((atom) => followerRolePattern.test(atom));
  if (named || !isRole) return named ?? (atoms.length === 1 ? atoms[0] : undefined);
  const [tag, held, ...more] = tupleItems(others.find(({ kind }) => kind === 'tuple'));
  if (!tag) return atoms[0] ?? ':follower';
  // The state may be either `:leader` or `{:follower, leader}`.
  const isName = stateVariableNamesOf(module, { id: '1', kind: 'item', index: 1 }).some(isLeaderName);
  return tag.kind === 'atom' && held && more.length === 0 && isName ? `{:${tag.value}, leader}` : undefined;
}

function valuesStoredAt(file: FileFacts, module: ModuleDef, place: WriteTarget): readonly Expr[] {
  const initial = place.kind === 'field' ? firstFound(file.modules, ({ struct }) => struct?.get(place.key)) : undefined;
  return [...(initial ? [initial] : []), ...writesIn(module, file).flatMap((write) => (write.place.id === place.id ? write.value : []))];
}

function slotReadCode(file: FileFacts, module: ModuleDef, { place, at }: Write): string | undefined {
  const states = writesIn(module, file).filter((write) => write.place.kind === 'whole');
  if (place.kind === 'whole') return 'state';
  if (place.kind === 'item') {
    const isAlike = ({ value }: Write): boolean =>
      value.kind !== 'atom' && (value.kind !== 'tuple' || tupleItems(at).length === value.items.length);
    return states.every(isAlike) ? `elem(state, ${place.index})` : undefined;
  }
  if (place.kind === 'field') {
    const initial = states.filter((write) => functionClauseOf(file, write.at)?.def.name === 'init').map(({ value }) => value);
    const has = (e: Expr): boolean =>
      e.kind === 'map' && !e.base && !patternIds(file).has(e.id) && e.pairs.some(({ key }) => isAtom(key, place.key));
    // `%{state | key: value}` also proves that the key exists.
    const isUpdated = at.kind === 'map' && isState(file, at.base);
    const isInStruct = initial.some(
      (e) => e.kind === 'map' && e.struct?.kind === 'alias' && findModule(file, e.struct.name)?.struct?.has(place.key),
    );
    const isPlain = initial.every(({ kind }) => kind !== 'tuple' && kind !== 'list');
    return isPlain && (initial.some(has) || isInStruct || isUpdated) ? `state.${place.key}` : undefined;
  }
  const { call, key } = place;
  const [first] = call.args;
  if (!first || call.piped || containsKind(key, 'variable') || (call.module !== ':ets' && first !== key && containsKind(first, 'variable')))
    return undefined;
  const [store, name] = [codeOf(file, first.range), codeOf(file, key.range)];
  if (call.module === ':ets') {
    const isPair = tupleItems(call.args[1], 2).length > 0 && !containsKind(first, 'variable') && key.kind === 'atom';
    return isPair ? `:ets.lookup(${store}, ${name})[${name}]` : undefined;
  }
  return {
    ':persistent_term.put': `:persistent_term.get(${name}, nil)`,
    'Application.put_env': `Application.get_env(${store}, ${name})`,
    'Process.put': `Process.get(${name})`,
    'Agent.update': `Agent.get(${name}, & &1)`,
  }[calledName(call)];
}

/** Returns an Elixir condition that the slot holds the leader's value, negated if `leads` is false. */
export function roleTestCode({ read, leading }: RoleSlot, leads: boolean): string {
  if (leading === 'true') return leads ? read : `!${read}`;
  return `${read} ${leads ? '==' : '!='} ${leading}`;
}

/** Returns code that writes the slots and ends in `{:noreply, …}`. */
export function roleWriteCode(file: FileFacts, slots: readonly RoleSlot[], side: 'leading' | 'following'): string {
  const [statements, fields]: [string[], string[]] = [[], []];
  let state = 'state';
  const items: string[] = [];
  for (const { write, [side]: value } of slots) {
    const { place, written, at } = write;
    if (place.kind === 'store') statements.push(codeOf(file, place.call.range, [replace(written.range, value)]));
    else if (place.kind === 'field') fields.push(`${place.key}: ${value}`);
    else state = place.kind === 'item' ? `${state} |> put_elem(${place.index}, ${value})` : value;
    if (place.kind !== 'item') continue;
    items[place.index] = value;
    if (tupleItems(at).every((_, index) => items[index])) state = `{${items.join(', ')}}`;
  }
  state = state.replace(/^state \|> put_elem\((?!.*\|>)/, 'put_elem(state, ');
  return [...statements, `{:noreply, ${fields.length > 0 ? `%{state | ${fields.join(', ')}}` : state}}`].join('\n');
}
