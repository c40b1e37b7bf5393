/**
 * Finds each `Agent.get` whose result is changed and then written back by `Agent.update` or `Agent.cast`, over the whole state or one key.
 */

import { callsTo, collect, type FileFacts } from '../../elixir/facts';
import { type Call, type Clause, calledName, children, descendants, type Expr, isAtom, onlyClauseOf, type Variable } from '../../elixir/ir';
import { bindingOf, pathInPatternOf } from '../values/bindings';
import { dependenciesOf, precedes, sameValue } from '../values/data-flow';
import { allOrigins, originsOf } from '../values/origins';
import { type OperationSite, operationSitesOf } from './helper-calls';
import { changesValue, type LostUpdate, sameOrAbsent } from './lost-updates';

export function agentLostUpdates(file: FileFacts): readonly LostUpdate[] {
  const [gets, writes] = [['Agent.get'], ['Agent.update', 'Agent.cast']].map((names) =>
    callsTo(file, names).flatMap((call) => operationSitesOf(file, call)),
  );
  const reads = new Map<Expr, OperationSite>(gets?.map((site) => [site.call, site]));
  return collect(writes ?? [], ({ operation, call, given }) => {
    const [store, fun] = operation.args.map(given);
    const clause = onlyClauseOf(fun);
    if (!store || isStartedHere(file, store)) return [];
    for (const overwrite of clause ? blindWritesOf(file, clause) : overwritesByMfa(operation)) {
      const [key, value] = [overwrite.key && given(overwrite.key), given(overwrite.value)];
      const inputs = [...dependenciesOf(file, value)];
      const isRead = (read: OperationSite): boolean =>
        precedes(file, read.call, call) &&
        sameOrAbsent(file, read.operation.args.map(read.given)[0], store) &&
        changesValue(file, value, read.call) &&
        (!key || [...inputs, ...descendants(read.operation)].some((input) => readsKey(file, input, key, read)));
      const read = inputs.flatMap((e) => reads.get(e) ?? []).find(isRead);
      if (read) return { read: { call: read.call, store, key }, write: { call, store, key, value } };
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
  /** Undefined if the whole state is overwritten. */
  readonly key?: Expr;
  readonly value: Expr;
}

/** Matches `Agent.update(agent, Map, :put, [key, value])`. */
function overwritesByMfa({ args: [, , name, given] }: Call): readonly Overwrite[] {
  const [key, value] = isAtom(name, 'put') && given?.kind === 'list' ? given.items : [];
  return key && value ? [{ key, value }] : [];
}

/** Returns the blind writes of an update function: the whole state, or the keys, that it sets without reading the current state. */
function blindWritesOf(file: FileFacts, clause: Clause): readonly Overwrite[] {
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

/** Whether the expression reads this key from a map. */
function readsKey(file: FileFacts, e: Expr, key: Expr, { given }: OperationSite): boolean {
  const name = key.kind === 'atom' ? key.value : key.kind === 'field' ? key.name : undefined;
  const isKey = (other: Expr | undefined) => other && sameValue(file, given((other.kind === 'list' && other.items.at(-1)) || other), key);
  if (e.kind === 'field') return e.name === name;
  if (e.kind === 'list' || e.kind === 'access') return isKey(e.kind === 'list' ? e.items[0] : e.key) === true;
  const asked = /\.(?:get|fetch!?|get_in)$/.test(calledName(e)) ? children(e)[1] : undefined;
  return isKey(asked) ?? pathInPatternOf(file, e).some((step) => step.step === 'key' && step.key === name);
}

/** Whether the agent certainly originates from an `Agent.start` or `Agent.start_link` in this file. */
const isStartedHere = (file: FileFacts, agent: Expr): boolean =>
  allOrigins(originsOf(file, agent), (o) => o.kind === 'call' && /^Agent\.start(?:_link)?$/.test(`${o.at.module}.${o.at.name}`));
