/** Describes a request to one of the project's GenServers or Agents, and how the process handles it, as code templates. */

import { calleeOf, lookUpDefinitionData, perFunction, perModule } from '../../../analysis/summaries/descriptions';
import type { Code } from '../../../analysis/summaries/project-code';
import { utilityModules } from '../../../analysis/summaries/summary';
import { bindingCreatedBy, bindingOf, boundTo, parameterIndexOf, usesOfPattern } from '../../../analysis/values/bindings';
import { dependenciesInFileOf, resultsOf } from '../../../analysis/values/data-flow';
import { nameInPattern } from '../../../analysis/values/pattern-matching';
import { argumentsByParameter, defaultTextsOf, type SlotNamer, slot, slotsIn, templateOf } from '../../../analysis/values/templates';
import {
  type FileFacts,
  type FunctionClause,
  type FunctionDef,
  findFunction,
  functionClauseOf,
  groupBy,
  type ModuleDef,
  onceFor,
} from '../../../elixir/facts';
import {
  atomOrTagOf,
  type Call,
  type Clause,
  calledName,
  callsBelow,
  descendants,
  type Expr,
  isAtom,
  onlyClauseOf,
  statementsOf,
  stringValue,
  tupleItems,
} from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { endOfLastLine, tupleCode } from '../../../lint/edits/code';
import { requireLogger } from '../../../lint/edits/definitions';
import { contains, indentationAt, type Range } from '../../../text/positions';

/**
 * Templates for a request's handler. The slots are argument indexes, `state` (optionally with a key path), `from`, and `=name` for each
 * local variable.
 */
export interface HandlerTemplate {
  readonly before: readonly string[];
  readonly reply: string;
  /** The new state. Absent if there is no new state to assign. */
  readonly state?: string | undefined;
  /** The handler's variable names for the state and for the arguments. */
  readonly stateName?: string | undefined;
  readonly names?: readonly (string | undefined)[];
}

export interface InsertionPoint {
  readonly path: string;
  readonly at: number;
  readonly indentation: string;
}

const insertionPointAfter = (file: FileFacts, range: Range): InsertionPoint => ({
  path: file.path,
  at: endOfLastLine(file, range),
  indentation: indentationAt(file.text, range.start),
});

/** A call that reads or writes a process's state, described so that it can be inlined into a callback. */
export interface StateAccess {
  readonly call: Call;
  readonly kind: 'GenServer' | 'Agent';
  /** `front` is the module that sends the request, and `home` is the module whose code handles it. */
  readonly front: string;
  readonly home: string;
  /** The values for the slots of `target`, `timeout`, `args` and `result`. */
  readonly given: readonly (Expr | string | undefined)[];
  /** Templates for the arguments of `handling`. Defaults to the values in `given`. */
  readonly args?: readonly string[] | undefined;
  /** The template for the call's return value, in terms of the slot `reply`. */
  readonly result: string;
  readonly handling: HandlerTemplate;
}

export interface Request extends StateAccess {
  readonly target: string;
  readonly timeout: string | undefined;
  /** Insertion points after the client function, and after the `handle_call` clauses for the request. */
  readonly afterClient: InsertionPoint | undefined;
  readonly afterHandler?: InsertionPoint | undefined;
  readonly parameters: readonly (string | undefined)[];
}

const isRequest = (call: Call): boolean => /^(?:GenServer\.(?:call|cast)|Agent\.(?:get|update|cast))$/.test(calledName(call));

/** Describes the request that the call makes, directly or through a client function that does nothing else. */
export function requestOf(code: Code, file: FileFacts, call: Call): Request | undefined {
  const isWorthReading = !isRequest(call) && (call.local || code.mayReach(`${call.module}.${call.name}`, /GenServer|Agent/, 0));
  const client = isWorthReading ? lookUpDefinitionData(file, code, calleeOf(call), clientFunctionsIn) : undefined;
  const sent = isRequest(call) ? describeSentRequest(file, call, () => undefined) : client?.sent;
  const front = client ? call.module : functionClauseOf(file, call)?.def.module.name;
  if (!sent || front === undefined) return undefined;
  const { defaults, result = slot('reply'), after: afterClient, names: parameters = [] } = client ?? {};
  const given = defaults ? argumentsByParameter(call, defaults).map((arg, at) => arg ?? defaults[at]) : messageOf(file, call).slice(1);
  const shared = { target: sent.target, timeout: sent.timeout, call, front, given, result, afterClient, parameters };
  if (sent.handling) return { ...shared, kind: 'Agent', home: front, handling: sent.handling };
  const handlerIn = (home: string) => serverOf(code, file, home)?.handlers.find(({ message }) => message === sent.message);
  const home = sent.named.find(handlerIn) ?? front;
  const { handling, after: afterHandler } = handlerIn(home) ?? {};
  return handling && { ...shared, kind: 'GenServer', home, args: client?.sent?.args, handling, afterHandler };
}

function messageOf(file: FileFacts, { module, args: [, given] }: Call): readonly Expr[] {
  const message = module === 'GenServer' ? (boundTo(file, given) ?? given) : undefined;
  return message?.kind === 'atom' ? [message] : tupleItems(message);
}

function describeSentRequest(file: FileFacts, call: Call, outer: SlotNamer) {
  const [[target, fun, name, list], [tag, ...items]] = [call.args, messageOf(file, call)];
  const handling = call.module === 'Agent' ? agentHandlerTemplate(file, call, outer) : undefined;
  if (!target || !fun || !(handling || tag?.kind === 'atom')) return undefined;
  const timeout = list ? call.args[4] : name;
  return {
    target: templateOf(file, target, outer),
    timeout: timeout && templateOf(file, timeout, outer),
    named: dependenciesInFileOf(file, target).flatMap((e) => (e.kind === 'alias' ? e.name : [])),
    message: `handle_${call.name} ${atomOrTagOf(tag)} ${items.length}`,
    args: items.map((item) => templateOf(file, item, outer)),
    handling,
  };
}

/** Whether the clause has no guard, or one that only checks types and may be dropped when inlining. */
const hasOnlyTypeGuards = ({ guard }: Clause): boolean =>
  !guard ||
  [...descendants(guard)].every(
    (e) => e.kind === 'variable' || (e.kind === 'call' ? e.name.startsWith('is_') : e.kind === 'binary' && e.operator === 'and'),
  );

function describeClient(file: FileFacts, { clauses: [own, other] }: FunctionDef) {
  if (!own || other || !hasOnlyTypeGuards(own.clause)) return undefined;
  const [first, last, more] = statementsOf(own.clause.body);
  const [call, second] = first ? callsBelow(first).filter(isRequest) : [];
  if (!first || !call || second || more || (last && (last.kind !== 'atom' || first !== call))) return undefined;
  if (callsBelow(first).some((each) => !contains(call.range, each.range) && !utilityModules.has(each.module ?? ''))) return undefined;
  const slots: SlotNamer = (variable) =>
    parameterIndexOf(file, variable) ?? (bindingOf(file, variable)?.source.from === 'parameter' ? 'unknown' : undefined);
  return {
    sent: describeSentRequest(file, call, slots),
    result: templateOf(file, last ?? first, slots, last ? [] : [replace(call.range, slot('reply'))]),
    defaults: defaultTextsOf(file, own),
    names: own.clause.patterns.map((pattern) => (pattern.kind === 'variable' ? pattern.name : undefined)),
    after: insertionPointAfter(file, own.clause.range),
  };
}

const clientFunctionsIn = (file: FileFacts) => perFunction(file, (def) => describeClient(file, def));

/** Maps the variables of a clause to template slots. The clause's last parameter is the state. */
function slotsOf(file: FileFacts, clause: Clause, outer: SlotNamer): SlotNamer {
  const state = new Set(clause.patterns.slice(-1).flatMap((pattern) => [...descendants(pattern)]));
  return (variable) => {
    const binding = bindingOf(file, variable) ?? bindingCreatedBy(file, variable);
    if (!binding || !state.has(binding.at)) {
      const isOwn = binding && contains(clause.body.range, binding.at.range) && !/^[_&]/.test(binding.name);
      return isOwn ? `=${binding.name}` : outer(variable);
    }
    const path = 'path' in binding.source ? binding.source.path : [];
    const isNamed = path.every((step) => step.step === 'key' && !stringKeysIn(file).has(step.key));
    return isNamed ? ['state', ...path.map((step) => (step.step === 'key' ? step.key : ''))].join('.') : 'unknown';
  };
}

function agentHandlerTemplate(file: FileFacts, { name, args: [, fun, called, list] }: Call, outer: SlotNamer): HandlerTemplate | undefined {
  const clause = onlyClauseOf(fun);
  const done = (before: readonly string[], value: string): HandlerTemplate => ({
    before,
    stateName: nameInPattern(clause?.patterns[0]),
    ...(name === 'get' ? { reply: value } : { reply: ':ok', state: value }),
  });
  if (fun?.kind === 'alias' && called?.kind === 'atom' && list?.kind === 'list')
    return done([], `${fun.name}.${called.value}(${[slot('state'), ...list.items.map((e) => templateOf(file, e, outer))].join(', ')})`);
  if (!clause) return undefined;
  const statements = statementsOf(clause.body).map((e) => templateOf(file, e, slotsOf(file, clause, outer)));
  return done(statements.slice(0, -1), statements.at(-1) ?? 'nil');
}

export const serverOf = (code: Code, file: FileFacts, module: string) => lookUpDefinitionData(file, code, module, serversIn);

const serversIn = (file: FileFacts) => perModule(file, (module) => describeServer(file, module));

function describeServer(file: FileFacts, module: ModuleDef) {
  const clauses = [findFunction(module, 'handle_call', 3), findFunction(module, 'handle_cast', 2)].flatMap((def) => def?.clauses ?? []);
  const messageOfClause = ({ def, clause }: FunctionClause): string =>
    `${def.name} ${atomOrTagOf(clause.patterns[0])} ${tupleItems(clause.patterns[0]).slice(1).length}`;
  const handlers = [...groupBy(clauses, messageOfClause)].map(([message, own]) => {
    const last = own.at(-1) as FunctionClause;
    const handling = (own.length === 1 ? inlinedHandlerTemplate(file, last) : undefined) ?? delegatingHandlerTemplate(own);
    return { message, handling, after: last.def.name === 'handle_call' ? insertionPointAfter(file, last.clause.range) : undefined };
  });
  return { handlers, logging: requireLogger(file, module) };
}

/** Returns the reply and new state of each of the clause's results. Undefined if any result has another form, such as a deferred reply. */
function outcomesOf({ def, clause }: FunctionClause): readonly { at: Expr; reply: Expr | undefined; state: Expr }[] | undefined {
  const outcomes = resultsOf(clause.body).flatMap((at) => {
    const items = tupleItems(at, def.arity);
    return isAtom(items[0], def.arity === 3 ? 'reply' : 'noreply') ? { at, reply: items.slice(1, -1)[0], state: items.at(-1) as Expr } : [];
  });
  return outcomes.length === resultsOf(clause.body).length ? outcomes : undefined;
}

/** Converts the clause's body to templates that can be inlined into another clause. */
function inlinedHandlerTemplate(file: FileFacts, own: FunctionClause): HandlerTemplate | undefined {
  const { clause, def } = own;
  const [outcomes, items, statements] = [outcomesOf(own), tupleItems(clause.patterns[0]).slice(1), statementsOf(clause.body)];
  const last = statements.at(-1);
  if (!outcomes || !last || !hasOnlyTypeGuards(clause) || items.some(({ kind }) => kind !== 'variable')) return undefined;
  const slots = slotsOf(file, clause, (variable) => {
    const binding = bindingOf(file, variable);
    if (binding?.source.from !== 'parameter') return undefined;
    return items.includes(binding.at) ? items.indexOf(binding.at) : 'unknown';
  });
  // Inline a `value = …` that is used only in the `{:reply, value, state}` right after it.
  const step = statements.at(-2);
  const [use, other] = step?.kind === 'match' ? usesOfPattern(file, step.pattern) : [];
  const isFolded = use !== undefined && !other && tupleItems(last).includes(use);
  const template = (e: Expr): string => templateOf(file, isFolded && e === use && step?.kind === 'match' ? step.value : e, slots);
  const shared = {
    before: statements.slice(0, isFolded ? -2 : -1).map(template),
    stateName: nameInPattern(clause.patterns.at(-1)),
    names: items.map(nameInPattern),
  };
  const isKept = outcomes.every(({ state }) => parameterIndexOf(file, state) === def.arity - 1);
  const replies = outcomes.map(({ at, reply }) => replace(at.range, reply ? template(reply) : ':ok'));
  const [only] = outcomes;
  if (!isKept && only?.at !== last) return undefined;
  const handling = { ...shared, reply: templateOf(file, last, slots, replies), state: isKept || !only ? undefined : template(only.state) };
  return [...handling.before, handling.reply, handling.state ?? ''].flatMap(slotsIn).includes('unknown') ? undefined : handling;
}

/**
 * Returns templates that call the callback directly, for a handler that cannot be inlined because of several clauses, guards or patterns.
 */
function delegatingHandlerTemplate(clauses: readonly FunctionClause[]): HandlerTemplate | undefined {
  const { def, clause } = clauses[0] as FunctionClause;
  if (clauses.some((each) => !outcomesOf(each))) return undefined;
  const items = tupleItems(clause.patterns[0]).slice(1);
  const [message, state] = [tupleCode([`:${atomOrTagOf(clause.patterns[0])}`, ...items.map((_, at) => slot(at))]), slot('state')];
  const [reply, stateName] = [slot('=reply'), nameInPattern(clause.patterns.at(-1))];
  if (def.name === 'handle_cast') return { before: [`{:noreply, ${state}} = handle_cast(${message}, ${state})`], reply: ':ok', stateName };
  return { before: [`{:reply, ${reply}, ${state}} = handle_call(${message}, ${slot('from')}, ${state})`], reply, stateName };
}

const stringKeysIn = onceFor((file: FileFacts) => new Set(file.exprs.map((e) => e.kind === 'pair' && stringValue(e.key))));
