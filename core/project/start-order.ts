/** Computes the order in which a supervisor starts its children, following `++`, conditions and helpers in the same file. */

import { registerDerive } from '../analysis/sources/file-queries';
import type { Code } from '../analysis/summaries/project-code';
import { parameterBehind } from '../analysis/values/bindings';
import { argumentPassedBy, branchEndsOf, clausesCalledBy, definitionOf, directDefinitionsOf } from '../analysis/values/data-flow';
import { constantOf, optionsIn } from '../analysis/values/evaluation/evaluate';
import { collect, type FileFacts, fullNameOf, functionsIn, moduleOf, onceFor } from '../elixir/facts';
import { type Call, calledName, descendants, type Expr, keywordValue, stringValue, tupleItems } from '../elixir/ir';
import { countSteps } from '../elixir/step-budget';
import { splitName } from '../libraries/functions';
import { childListFunctions } from './children';
import { environmentBit, environmentsAt } from './environment';

/** Maps each child spec to those that may start after it. Specs in mutually exclusive branches are not ordered. */
export interface StartOrder {
  readonly later: ReadonlyMap<Expr, ReadonlySet<Expr>>;
  /** The specs that only some branches include. */
  readonly optional: ReadonlySet<Expr>;
}

export interface ChildList extends StartOrder {
  /** The child list expression passed to the supervisor. */
  readonly root: Expr;
}

export const childListsIn = onceFor((file: FileFacts): readonly ChildList[] =>
  collect(childListFunctions, (name) => file.calls.get(name) ?? []).flatMap(({ args: [root] }) =>
    root ? { root, ...childOrderOf(file, root) } : [],
  ),
);

/** A stack frame for evaluating a helper call, used to resolve its parameters to the call's arguments. */
interface Frame {
  readonly call?: Call;
  readonly outer?: Frame;
  readonly depth: number;
  readonly known: Map<Expr, StartOrder>;
}

const emptyOrder: StartOrder = { later: new Map(), optional: new Set() };

/** Returns the start order of a child list expression in production. */
export function childOrderOf(file: FileFacts, e: Expr, frame: Frame = { depth: 0, known: new Map() }): StartOrder {
  const known = frame.known.get(e);
  if (known) return known;
  countSteps();
  frame.known.set(e, emptyOrder);
  const order = environmentsAt(file, e) & environmentBit('prod') ? computeChildOrder(file, e, frame) : emptyOrder;
  frame.known.set(e, order);
  return order;
}

function computeChildOrder(file: FileFacts, e: Expr, frame: Frame): StartOrder {
  const of = (part: Expr): StartOrder => childOrderOf(file, part, frame);
  const ends = branchEndsOf(e);
  if (ends) return mergeBranchOrders([...ends.map(of), ...(e.kind === 'if' && !e.alternative ? [emptyOrder] : [])]);
  switch (e.kind) {
    case 'list':
      return concatOrders([...e.items, ...(e.tail ? [e.tail] : [])].map(of));
    case 'binary':
      if (e.operator === '++') return concatOrders([of(e.left), of(e.right)]);
      return e.operator === '--' ? of(e.left) : mergeBranchOrders([/^(?:&&|and)$/.test(e.operator) ? emptyOrder : of(e.left), of(e.right)]);
    case 'for':
      return mergeBranchOrders([of(e.body), emptyOrder]);
    case 'variable':
    case 'attribute': {
      const parameter = parameterBehind(file, e);
      const given = parameter && argumentPassedBy(frame.call, parameter.clause.def, parameter.index);
      return given && frame.outer ? childOrderOf(file, given, frame.outer) : mergeBranchOrders(directDefinitionsOf(file, e).map(of));
    }
    case 'call':
      return orderOfCall(file, e, frame);
    case 'alias':
    case 'tuple':
    case 'map':
      return singleChildOrder(e);
    default:
      return emptyOrder;
  }
}

function orderOfCall(file: FileFacts, call: Call, frame: Frame): StartOrder {
  const args = (): StartOrder[] => call.args.map((arg) => childOrderOf(file, arg, frame));
  const clauses = clausesCalledBy(file, call);
  if (clauses.length > 0) {
    if (frame.depth > 5) return emptyOrder;
    const inner: Frame = { call, outer: frame, depth: frame.depth + 1, known: new Map() };
    const isForTrial = (pattern: Expr): boolean =>
      /^(?:test|dev)$/.test((pattern.kind === 'atom' ? pattern.value : stringValue(pattern)) ?? '');
    return mergeBranchOrders(
      clauses.filter(({ patterns }) => !patterns.some(isForTrial)).map(({ body }) => childOrderOf(file, body, inner)),
    );
  }
  const name = calledName(call);
  if (/^(?:Enum\.concat|Kernel\.\+\+)$/.test(name)) return concatOrders(args());
  if (/^(?:Enum\.(?:filter|reject|uniq)|List\.(?:flatten|wrap|delete))$/.test(name)) return args()[0] ?? emptyOrder;
  return call.module === 'Enum' || call.module === 'List' ? emptyOrder : singleChildOrder(call);
}

const singleChildOrder = (e: Expr): StartOrder => ({ ...emptyOrder, later: new Map([[e, new Set()]]) });

function mergeOrders(orders: readonly StartOrder[], areInTurn: boolean): StartOrder {
  const later = new Map<Expr, Set<Expr>>();
  for (const order of orders) {
    countSteps(1 + ((later.size + order.later.size) * order.later.size) / 50);
    for (const before of areInTurn ? later.values() : []) for (const e of order.later.keys()) before.add(e);
    for (const [e, after] of order.later) later.set(e, new Set([...(later.get(e) ?? []), ...after]));
  }
  const isLeftOut = (e: Expr): boolean => !areInTurn && orders.some((order) => !order.later.has(e));
  return { later, optional: new Set([...orders.flatMap(({ optional }) => [...optional]), ...[...later.keys()].filter(isLeftOut)]) };
}

const concatOrders = (orders: readonly StartOrder[]): StartOrder => mergeOrders(orders, true);
const mergeBranchOrders = (orders: readonly StartOrder[]): StartOrder =>
  orders.length === 1 ? (orders[0] ?? emptyOrder) : mergeOrders(orders, false);

/** A child specification as plain data. */
export interface Spec {
  /** The module that is started, or `Module.function` of another file that returns children. */
  readonly module: string;
  /** The child's registered name, in the format of `Term.constant`. */
  readonly name: string | undefined;
  /** The module in the `plug:` option. */
  readonly plug: string | undefined;
  /** The modules and functions that the spec refers to. */
  readonly mentions: readonly string[];
}

export function specOf(file: FileFacts, e: Expr): Spec {
  const [module, argument] = specModuleAndArgument(file, e);
  const first = argument?.kind === 'list' ? argument.items[0] : argument;
  const options = optionsIn(file, first?.kind === 'list' ? first : argument);
  const mentions = [...descendants(e)].flatMap((each) =>
    each.kind === 'alias' ? each.name : each.kind === 'call' || each.kind === 'capture' ? calledName(each) : [],
  );
  const plug = options.get('plug');
  const name = constantOf(file, options.get('name') ?? (first?.kind === 'atom' ? first : undefined));
  return { module, name, plug: constantOf(file, tupleItems(plug)[0] ?? plug), mentions };
}

function specModuleAndArgument(file: FileFacts, e: Expr): readonly [module: string, argument?: Expr | undefined] {
  if (e.kind === 'alias') return [e.name];
  if (e.kind === 'call') {
    const [first, second] = e.args;
    if (e.name === 'child_spec' && e.module !== 'Supervisor') return [e.module ?? '', first];
    if (!first || !/^(?:child_spec|worker|supervisor)$/.test(e.name)) return [calledName(e)];
    const inner = definitionOf(file, first);
    return inner === e ? [''] : e.name === 'child_spec' ? specModuleAndArgument(file, inner) : [constantOf(file, inner) ?? '', second];
  }
  const [module, ...rest] = tupleItems(e.kind === 'map' ? keywordValue(e, 'start') : e);
  return [constantOf(file, module) ?? '', rest.at(-1)];
}

/** Returns the spec and those of its descendants in the project's supervision tree, up to `depth` levels. */
export function withDescendants(code: Code, spec: Spec, depth = 3): readonly Spec[] {
  const isFunction = /\.[a-z]/.test(spec.module);
  const below =
    depth > 0
      ? code.gatherAt(isFunction ? splitName(spec.module).module : spec.module, isFunction ? returnedSpecsIn : supervisedSpecsIn)
      : [];
  return [spec, ...below.flatMap(({ by, child }) => (by === spec.module ? withDescendants(code, child, depth - 1) : []))];
}

const specsInOrder = (file: FileFacts, by: string | undefined, { later }: StartOrder) =>
  [...later.keys()].map((e) => ({ by, child: specOf(file, e) }));

const supervisedSpecsIn = (file: FileFacts) =>
  childListsIn(file).flatMap((list) => specsInOrder(file, moduleOf(file, list.root)?.name, list));
registerDerive(supervisedSpecsIn);

const returnedSpecsIn = (file: FileFacts) =>
  functionsIn(file).flatMap((def) =>
    def.clauses.flatMap(({ clause }) => specsInOrder(file, fullNameOf(def), childOrderOf(file, clause.body))),
  );
