/** Chooses the public functions with which a drill starts a keyed server, and finds it again by its key. */

import { type CallSite, callersOf, callSitesInFunction, leadsToEffect, placeOf, stepAt, summaryAround } from '../analysis/calls/call-graph';
import { atomBuilders, keyOriginsOf, keyPathOf, type PlacedName, registryCallsOf, targetsOf } from '../analysis/servers/process-names';
import { sendsTo, startsOf } from '../analysis/servers/server-calls';
import type { Server } from '../analysis/servers/servers';
import { projectCallersByFunction, sitesLeadingTo } from '../analysis/solver/call-paths';
import { defineFlow } from '../analysis/solver/flow';
import { roleOf } from '../analysis/sources/file-role';
import type { Code } from '../analysis/summaries/project-code';
import { bindingOf, parameterIndexOf } from '../analysis/values/bindings';
import { argumentPassedBy, definitionOf, dependenciesOf, partOf, resultsOf } from '../analysis/values/data-flow';
import { withPath } from '../analysis/values/flow/parts';
import { callsAt, callsIn, type FileFacts, type FunctionClause, functionClauseOf, groupBy, textOf } from '../elixir/facts';
import { type Call, calledName, children, type Expr, keywordValue, tagOf, tupleItems } from '../elixir/ir';
import { hasAnyEffect } from '../libraries/functions';
import { isOneOf } from '../text/one-of';
import { type DraftedCall, draftCall, isCallable, type KeyParameter } from './drafted-call';
import { keywordReadFrom, keywordReadsIn } from './keyword-reads';
import { hasTodo } from './placeholders';

/** A function clause through which the key passes. */
interface KeyHolder {
  readonly file: FileFacts;
  readonly owner: FunctionClause;
  /** The parameters that the key is made of. */
  readonly parameters: readonly KeyParameter[];
  /** Set if the function makes the key: the expression that reads it from the function's result, `created`. */
  readonly keyOfResult?: string;
}

/** An expression that is the key or a part of it, or else has that under `fields`, such as `.id`. */
interface KeyPart {
  readonly e: Expr;
  readonly fields: string;
}

export interface Starter extends DraftedCall, Pick<KeyHolder, 'keyOfResult'> {
  /** Whether it inserts a row, so that a unique index may refuse a second start on any node. */
  readonly insertsRows: boolean;
}

const startsProcess = (file: FileFacts, owner: FunctionClause): boolean =>
  !isOneOf(owner.def.name, 'start_link', 'child_spec') &&
  callsIn(file, owner).some((call) => hasAnyEffect(call, 'starts child') || isOneOf(call.name, 'start', 'start_link'));

const isComposed = (e: Expr): boolean =>
  isOneOf(e.kind, 'tuple', 'string', 'unknown') || (e.kind === 'binary' && e.operator === '<>') || atomBuilders.test(calledName(e));

/** Traces a key back to the variables that hold it in the function that starts the server. `fields` lead from there to the key. */
const keyVariables = defineFlow<{ readonly id: number; readonly fields: string }>('variables that hold keys', {
  from(file, e, path) {
    if (!bindingOf(file, e) || !path.every((selector) => selector.startsWith('.'))) return undefined;
    const [owner, value] = [functionClauseOf(file, e), definitionOf(file, e)];
    const isOptions = value.kind === 'list' || (path.length > 0 && (value.kind === 'binary' || calledName(value).startsWith('Keyword.')));
    const hasParts = isOptions || (isComposed(value) && !holderReturning(file, e, ''));
    return owner && startsProcess(file, owner) && !hasParts && { id: e.id, fields: path.join('') };
  },
  through: (_, e, path) => (path.length === 0 && isComposed(e) ? withPath(children(e), []) : undefined),
  crosses: ['result', 'caller', 'argument'],
});

/** Returns the function nearest to the start that a drill can call, preferably without a placeholder. */
export function starterOf(code: Code, server: Server, name: PlacedName): Starter | undefined {
  const isEverNew = keyOriginsOf(code, server, name).some(({ found }) => found === 'new');
  const variables = keyVariables.at(code, server.path, server.name.id, keyPathOf(server, name)).flatMap(({ found, at }) => {
    const file = code.factsAt(at.path);
    const e = file?.byId[found.id];
    return file && e ? [{ file, e, fields: found.fields }] : [];
  });
  const nearest = [...groupBy(variables, ({ file, e }) => functionClauseOf(file, e)).values()].flatMap((group) => {
    const [{ file, e, fields }] = group;
    const parts = group.map((each) => each.e);
    const made = parts.every((part) => bindingOf(file, part) === bindingOf(file, e)) && holderReturning(file, e, fields);
    if (made) return made;
    // A new key that depends on a parameter, such as a name with a random suffix, is not that parameter.
    return isEverNew && parts.some((part) => bindingOf(file, part)?.source.from !== 'parameter') ? [] : (holderOf(file, group) ?? []);
  });
  const reads = code.gatherIn(server.path, keywordReadsIn);
  const starters = withCallers(code, nearest).flatMap((holder): readonly Starter[] => {
    const { file, owner, parameters, keyOfResult } = holder;
    if (!isCallable(file, owner)) return [];
    const call = draftCall(code, file, owner, parameters, reads);
    const insertsRows = leadsToEffect(code, { calls: `${owner.def.module.name}.${owner.def.name}` }, new Set(['inserts rows']));
    return [{ ...call, insertsRows, ...(keyOfResult && { keyOfResult }) }];
  });
  return starters.find(({ text }) => !hasTodo(text)) ?? starters[0];
}

/** Returns a call with the variable `key` that reads the server or looks it up, and neither starts, changes nor stops it. */
export function finderOf(code: Code, server: Server, name: PlacedName): string | undefined {
  const sends = sendsTo(code, server, name);
  const lookups = name.kind === 'registry' && name.family !== undefined ? registryCallsOf(code, name.family) : [];
  const modules = new Set([server.module, ...sends.map(({ call }) => call.function.module)]);
  const nearby = [...modules].flatMap(code.functionsOf).flatMap(callSitesInFunction);
  const reads = [
    ...lookups.filter((site) => stepAt(site).calls === 'Registry.lookup'),
    ...nearby.filter((site) => /^(?:GenServer|Process)\.whereis$/.test(stepAt(site).calls)),
    ...sends.flatMap(({ call, changesState }) => (changesState || stepAt(call).calls.endsWith('.cast') ? [] : call)),
  ];
  const nearest = reads.flatMap((site) => {
    const [file, call] = callAt(code, site) ?? [];
    const isLookup = lookups.includes(site);
    const key = call?.args[isLookup ? 1 : 0];
    if (!file || !key) return [];
    const isByKey = parameterIndexOf(file, key) === undefined && targetsOf(code, file.path, key.id).some(({ kind }) => kind === name.kind);
    return isLookup || isByKey ? (holderOf(file, [{ e: key, fields: '' }]) ?? []) : [];
  });
  const changes = [...startsOf(code, server.module), ...sends.flatMap(({ site, changesState }) => (changesState ? site : []))];
  const changing = new Set(sitesLeadingTo(changes, projectCallersByFunction(code)).map((site) => site.function));
  const finders = withCallers(code, nearest).flatMap(({ file, owner, parameters: [key, ...more] }) => {
    const summary = summaryAround(file, owner.clause.body);
    if (!key || more.length > 0 || !summary || !isCallable(file, owner) || changing.has(summary)) return [];
    if (summary.steps.some(({ calls }) => /\.(?:terminate_child|stop|exit|cast|send)$/.test(calls))) return [];
    const { text } = draftCall(code, file, owner, [key]);
    return hasTodo(text) ? [] : text;
  });
  return finders.find((text) => text.includes('?(')) ?? finders[0];
}

function holderOf(file: FileFacts, parts: readonly KeyPart[]): KeyHolder | undefined {
  const owner = parts[0] && functionClauseOf(file, parts[0].e);
  const found = parts.flatMap(({ e, fields }) =>
    [...dependenciesOf(file, e)].flatMap((use): readonly KeyParameter[] => {
      const source = bindingOf(file, use)?.source;
      if (source?.from !== 'parameter' || source.clause !== owner) return [];
      const read = keywordReadFrom(file, use);
      return [{ index: source.index, path: source.path, fields: `${read ? `.${read.name}` : ''}${fields}` }];
    }),
  );
  const parameters = [...new Map(found.map((each) => [JSON.stringify(each), each])).values()];
  return owner && parameters.length > 0 ? { file, owner, parameters } : undefined;
}

/** The values that a clause gives its caller. A server gives them in `{:reply, value, state}`. */
const answersOf = ({ def, clause }: FunctionClause): readonly Expr[] =>
  resultsOf(clause.body).flatMap((result) => (def.callback && tagOf(result) === 'reply' ? tupleItems(result).slice(1, 2) : result));

/** Returns the clause of a local variable, if it returns that variable alone or in a tuple. */
function holderReturning(file: FileFacts, variable: Expr, fields: string): KeyHolder | undefined {
  const [owner, binding] = [functionClauseOf(file, variable), bindingOf(file, variable)];
  if (!owner || binding?.source.from === 'parameter') return undefined;
  const isKey = (e: Expr) => bindingOf(file, e) === binding;
  const answer = answersOf(owner).find((e) => isKey(e) || tupleItems(e).some(isKey));
  if (!answer) return undefined;
  const pattern = tupleItems(answer).map((item) => (isKey(item) ? 'value' : item.kind === 'atom' ? textOf(file, item.range) : '_'));
  const keyOfResult = isKey(answer) ? `created${fields}` : `with {${pattern.join(', ')}} <- created, do: value${fields}`;
  return { file, owner, parameters: [], keyOfResult };
}

function callAt(code: Code, site: CallSite): readonly [FileFacts, Call] | undefined {
  const { path, range } = placeOf(site);
  const file = roleOf(path) === 'production' ? code.factsAt(path) : undefined;
  const [call] = file ? callsAt(file, range.start) : [];
  return file && call && [file, call];
}

/** A client function, a context and a facade may lie between the start and a function that needs no other argument. */
const maxHops = 3;

/** Returns the holders, followed by the callers that pass the key in or return it, nearest first. */
function withCallers(code: Code, holders: readonly KeyHolder[], hops = maxHops): readonly KeyHolder[] {
  if (hops === 0 || holders.length === 0) return holders;
  const callers = holders.flatMap((holder) => holdersCalling(code, holder));
  return [...holders, ...withCallers(code, callers, hops - 1)];
}

function holdersCalling(code: Code, { file, owner, parameters, keyOfResult }: KeyHolder): readonly KeyHolder[] {
  const { def } = owner;
  const summary = summaryAround(file, owner.clause.body);
  const inside = summary && callSitesInFunction(summary).find((site) => stepAt(site).clause === def.clauses.indexOf(owner));
  return (inside ? callersOf(code, inside) : []).flatMap((site) => {
    const [caller, call] = callAt(code, site) ?? [];
    const above = caller && call && functionClauseOf(caller, call);
    if (!above || above.def === def) return [];
    if (keyOfResult) return answersOf(above).includes(call) ? [{ file: caller, owner: above, parameters: [], keyOfResult }] : [];
    const parts = parameters.flatMap(({ index, path, fields }): readonly KeyPart[] => {
      const argument = def.callback ? call.args[index + 1] : argumentPassedBy(call, def, index);
      const part = argument && partOf(argument, path);
      const entry = keywordValue(part, fields.slice(1));
      const passed = entry ? { e: entry, fields: '' } : part && { e: part, fields };
      return passed && bindingOf(caller, passed.e) ? [passed] : [];
    });
    const [first] = parts;
    if (!first || parts.length < parameters.length) return [];
    const isPassedOn = parts.every(({ e }) => bindingOf(caller, e)?.source.from === 'parameter');
    return (isPassedOn ? holderOf(caller, parts) : holderReturning(caller, first.e, first.fields)) ?? [];
  });
}
