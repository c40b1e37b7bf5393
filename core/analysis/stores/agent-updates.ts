/** `Agent.get`, then an `Agent.update` that overwrites the state, or one key of it, with what was computed in between. */

import { callsTo, type FileFacts, functionClauseOf } from '../../elixir/facts';
import { type Call, type Clause, type Expr, isAtom, onlyClauseOf, type Variable } from '../../elixir/ir';
import { bindingOf, parameterOf, pathOf } from '../values/bindings';
import { clausesCalledBy, dependenciesOf, localCallsOf, sameValue } from '../values/data-flow';
import { allOrigins, originsOf } from '../values/origins';
import { changesValue, type LostUpdate, sameOrAbsent } from './lost-updates';

export function agentUpdates(file: FileFacts): readonly LostUpdate[] {
  const writes = callsTo(file, ['Agent.update', 'Agent.cast']);
  return [...directUpdates(file, writes), ...writes.flatMap((write) => updatesThroughClients(file, write))];
}

/** The same through the module's own functions, whatever their names: `save(room, [user | members(room)])`. */
function updatesThroughClients(file: FileFacts, inner: Call): readonly LostUpdate[] {
  const [store, fun] = inner.args;
  const [writer, clause] = [functionClauseOf(file, inner), onlyClauseOf(fun)];
  const [overwrite, other] = clause && writer?.clause.body === inner ? overwrittenBy(file, clause) : [];
  if (!store || !writer || !overwrite || other || parameterOf(file, store) !== undefined) return [];
  if (parameterOf(file, overwrite.value) === undefined) return [];
  const argumentFor = (call: Call, e: Expr): Expr => call.args[parameterOf(file, e) ?? -1] ?? e;
  return localCallsOf(file, writer.def).flatMap((call) => {
    const [key, value] = [overwrite.key && argumentFor(call, overwrite.key), argumentFor(call, overwrite.value)];
    const read = [...dependenciesOf(file, value)].find((e): e is Call => {
      const [reader, second] = clausesCalledBy(file, e);
      const get = reader?.body;
      if (e.kind !== 'call' || second || get?.kind !== 'call' || `${get.module}.${get.name}` !== 'Agent.get') return false;
      const isSameKey = key ? e.args.length === 1 && sameOrAbsent(file, e.args[0], key) : e.args.length === 0;
      return isSameKey && sameOrAbsent(file, get.args[0], store) && changesValue(file, value, e);
    });
    return read ? { read: { call: read, store, key }, write: { call, store, key, value } } : [];
  });
}

function directUpdates(file: FileFacts, writes: readonly Call[]): readonly LostUpdate[] {
  return writes.flatMap((call) => {
    const [store, fun] = call.args;
    const clause = onlyClauseOf(fun);
    if (!store || isStartedHere(file, store)) return [];
    for (const { key, value } of clause ? overwrittenBy(file, clause) : putByName(call)) {
      const inputs = [...dependenciesOf(file, value)];
      const read = inputs.find(
        (e): e is Call =>
          e.kind === 'call' &&
          `${e.module}.${e.name}` === 'Agent.get' &&
          sameOrAbsent(file, e.args[0], store) &&
          changesValue(file, value, e) &&
          (!key || inputs.some((input) => selects(file, input, key))),
      );
      if (read) return { read: { call: read, store, key }, write: { call, store, key, value } };
    }
    return [];
  });
}

/** Whether the variable is the argument of the anonymous function with this clause, or a part of it. */
export function isArgumentOf(file: FileFacts, e: Expr, clause: Clause): e is Variable {
  const source = bindingOf(file, e)?.source;
  return source?.from === 'argument' && source.fn.clauses[0] === clause;
}

interface Overwrite {
  /** Absent for the whole state. */
  readonly key?: Expr;
  readonly value: Expr;
}

/** `Agent.update(agent, Map, :put, [key, value])`. */
function putByName({ args: [, , name, given] }: Call): readonly Overwrite[] {
  const [key, value] = isAtom(name, 'put') && given?.kind === 'list' ? given.items : [];
  return key && value ? [{ key, value }] : [];
}

/** What the function sets without looking at the current state: all of it, or keys. */
function overwrittenBy(file: FileFacts, clause: Clause): readonly Overwrite[] {
  const isBlind = (value: Expr): boolean => ![...dependenciesOf(file, value)].some((e) => isArgumentOf(file, e, clause));
  const { body } = clause;
  const [, key, value] = body.kind === 'call' && /^(?:put|replace!?|put_in)$/.test(body.name) ? body.args : [];
  if (isBlind(body)) return [{ value: body }];
  if (body.kind === 'map') return body.pairs.filter((pair) => isBlind(pair.value));
  // `put_in(state[key], value)` has its key in the path.
  const path = body.kind === 'call' && key && !value ? body.args[0] : undefined;
  if (key && (path?.kind === 'access' || path?.kind === 'field'))
    return isBlind(key) ? [{ key: path.kind === 'access' ? path.key : path, value: key }] : [];
  if (!key || !value || !isBlind(value)) return [];
  return [{ key: (body.kind === 'call' && body.name === 'put_in' && key.kind === 'list' && key.items.at(-1)) || key, value }];
}

/** Whether the expression takes this key out of a map. */
function selects(file: FileFacts, e: Expr, key: Expr): boolean {
  const name = key.kind === 'atom' ? key.value : key.kind === 'field' ? key.name : undefined;
  if (e.kind === 'field') return e.name === name;
  if (e.kind === 'list') return sameOrAbsent(file, e.items[0], key);
  if (e.kind === 'access') return sameValue(file, e.key, key);
  if (e.kind === 'call') return /^(?:get|fetch!?|get_in)$/.test(e.name) && e.args[1] !== undefined && isKeyIn(file, e.args[1], key);
  return pathOf(file, e).some((step) => step.step === 'key' && step.key === name);
}

const isKeyIn = (file: FileFacts, path: Expr, key: Expr): boolean =>
  sameValue(file, (path.kind === 'list' && path.items.at(-1)) || path, key);

/** An agent that the function itself has started. */
const isStartedHere = (file: FileFacts, agent: Expr): boolean =>
  allOrigins(originsOf(file, agent), (o) => o.kind === 'call' && /^Agent\.start(?:_link)?$/.test(`${o.at.module}.${o.at.name}`));
