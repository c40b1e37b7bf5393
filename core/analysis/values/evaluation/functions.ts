/** The evaluator's models of arithmetic, and of the library functions that are common in configuration. */
import { type Call, calledName, children, type Expr } from '../../../elixir/ir';
import { directoryOf, normalisePath } from '../../../text/paths';
import {
  concat,
  flattened,
  fromTemplate,
  interpolatedPartsOf,
  keyOf,
  list,
  listOf,
  lookUp,
  merge,
  put,
  templateOf,
  text,
  textOf,
  unknown,
  type Value,
  withoutKeys,
} from './value';

/** Evaluates the argument at an index. A missing argument is unknown. */
type ArgumentEvaluator = (index: number) => Value;

/** The value of a call, or undefined for functions that are not known. */
export function callValue(e: Call, at: (e: Expr) => Value): Value | undefined {
  if (!unqualifiedModelNames.has(e.name)) return undefined;
  const name = e.module === undefined || e.module === 'Kernel' || e.module === 'Config' ? e.name : calledName(e);
  const function_ = functionModels.get(name);
  if (!function_) return undefined;
  const argument = (index: number): Value => {
    const given = e.args[index];
    return given ? at(given) : unknown(e);
  };
  return function_(e, argument, at);
}

type FunctionModel = (e: Call, argument: ArgumentEvaluator, at: (e: Expr) => Value) => Value;

const functionModels = new Map<string, FunctionModel>();

/** The unqualified names in `functionModels`, to reject most calls without building their full name. */
const unqualifiedModelNames = new Set<string>();

const withoutModule = (name: string): string => name.slice(name.lastIndexOf('.') + 1);

function defineModel(names: string, function_: FunctionModel): void {
  for (const name of names.split(' ')) {
    functionModels.set(name, function_);
    unqualifiedModelNames.add(withoutModule(name));
  }
}

// --- environment and configuration

defineModel('config_env Mix.env', (e) => unknown(e, { kind: 'environment' }));

defineModel('System.get_env System.fetch_env! System.fetch_env', (e, argument) => {
  const name = textOf(argument(0));
  return name === undefined ? unknown(e) : unknown(e, { kind: 'variable', name }, e.args[1] && argument(1));
});

defineModel(
  'Application.get_env Application.compile_env Application.compile_env! Application.fetch_env! Application.fetch_env',
  (e, argument) => {
    const [app, key] = [textOf(argument(0)), textOf(argument(1))];
    return app === undefined || key === undefined ? unknown(e) : unknown(e, { kind: 'configuration', app, key }, e.args[2] && argument(2));
  },
);

// --- keyword lists and maps

defineModel('Keyword.merge Map.merge', (e, argument) => merge(e, argument(0), argument(1)));

defineModel('Keyword.put Map.put', (e, argument) => put(e, argument(0), argument(1), argument(2)));

defineModel('Keyword.put_new Map.put_new', (e, argument) => {
  const key = keyOf(argument(1));
  return key !== undefined && lookUp(argument(0), key) ? argument(0) : put(e, argument(0), argument(1), argument(2));
});

defineModel('Keyword.delete Map.delete', (e, argument) => {
  const key = keyOf(argument(1));
  return key === undefined ? openList(e, argument(0)) : withoutKeys(e, argument(0), new Set([key]));
});

defineModel('Keyword.get Keyword.fetch! Map.get Map.fetch!', (e, argument) => {
  const key = keyOf(argument(1));
  return (key === undefined ? undefined : lookUp(argument(0), key)) ?? unknown(e);
});

// --- lists

defineModel('Keyword.new Map.new Enum.to_list Map.to_list Enum.uniq Enum.reverse Enum.sort List.wrap', (e, argument) => {
  if (e.args.length !== 1) return list(e, [], true);
  const given = argument(0);
  if (e.name === 'uniq' && listOf(given).items.some(({ kind }) => kind === 'unknown')) return list(e, listOf(given).items, true);
  return given.kind === 'unknown' ? given : listOf(given);
});

defineModel('Enum.filter Enum.reject Enum.take Enum.drop Enum.uniq_by Map.take Map.drop', (e, argument) => openList(e, argument(0)));
defineModel('Keyword.take Keyword.drop Keyword.filter Keyword.reject', (e, argument) => openList(e, argument(0)));

defineModel('List.flatten', (e, argument) => flattened(e, argument(0)));

defineModel('Enum.concat', (e, argument) =>
  e.args.length > 1 ? concat(e, [argument(0), argument(1)]) : concat(e, listOf(argument(0)).items),
);

defineModel('Enum.map', (e, argument, at) => {
  const source = listOf(argument(0));
  const fun = e.args[1];
  if (fun?.kind === 'capture' && fun.module === 'String' && fun.name === 'to_atom') {
    const atoms = source.items.map((item) => toAtom(item.expr, item));
    return list(e, atoms, source.open);
  }
  const body = fun?.kind === 'fn' && fun.clauses.length === 1 ? fun.clauses[0]?.body : undefined;
  const item = body ? at(body) : unknown(e);
  return list(
    e,
    source.items.map(() => item),
    source.open,
  );
});

/** Marks a list as open: it may have other items, or fewer. */
const openList = (e: Expr, value: Value): Value => ({ ...listOf(value), open: true, expr: e });

// --- strings

defineModel('String.to_atom String.to_existing_atom', (e, argument) => toAtom(e, argument(0)));

defineModel('to_string to_charlist String.to_charlist Atom.to_string Atom.to_charlist List.to_string', (e, argument) => {
  const given = argument(0);
  return given.kind === 'unknown' ? unknownWithSourceOf(e, given) : text(e, interpolatedPartsOf(given));
});

defineModel('String.to_integer String.trim String.downcase String.upcase', (e, argument) => unknownWithSourceOf(e, argument(0)));

defineModel('inspect', (e, argument) => {
  const given = argument(0);
  return given.kind === 'module' ? text(e, [given.name]) : unknown(e);
});

function toAtom(e: Expr, given: Value): Value {
  const known = textOf(given);
  return known === undefined ? unknownWithSourceOf(e, given) : { kind: 'atom', value: known, expr: e };
}

/** Returns an unknown value that keeps the source of `given`, such as its environment variable, across a conversion. */
function unknownWithSourceOf(e: Expr, given: Value): Value {
  return given.kind === 'unknown' && given.source ? unknown(e, given.source) : unknown(e);
}

// --- durations

const timerUnitsMs: Readonly<Record<string, number>> = { seconds: 1_000, minutes: 60_000, hours: 3_600_000 };

defineModel(':timer.seconds :timer.minutes :timer.hours', (e, argument) => {
  const given = argument(0);
  const unit = timerUnitsMs[e.name];
  return given.kind === 'number' && unit !== undefined ? { kind: 'number', value: given.value * unit, expr: e } : unknown(e);
});

const timeoutUnitsMs: Readonly<Record<string, number>> = { ...timerUnitsMs, days: 86_400_000, weeks: 604_800_000 };

defineModel('to_timeout', (e, argument) => {
  const [only, ...others] = listOf(argument(0)).items;
  const [key, given] = only?.kind === 'tuple' ? only.items : [];
  const unit = key && timeoutUnitsMs[`${textOf(key)}s`];
  return others.length === 0 && given?.kind === 'number' && unit !== undefined
    ? { kind: 'number', value: given.value * unit, expr: e }
    : unknown(e);
});

// --- paths: a leading `/` means the project's root

defineModel('Path.expand', (e, argument) =>
  pathFrom(e, [argument(0), ...(e.args.length > 1 ? [argument(1)] : [])], (path, from = '') =>
    normalisePath(path.startsWith('/') ? path : `/${from}/${path}`),
  ),
);

defineModel('Path.join', (e, argument) => {
  const first = argument(0);
  return pathFrom(e, e.args.length === 1 ? listOf(first).items : [first, argument(1)], (...parts) => normalisePath(parts.join('/')));
});

defineModel('Path.dirname', (e, argument) => pathFrom(e, [argument(0)], directoryOf));

defineModel('Path.wildcard', (e, argument) => list(e, [pathFrom(e, [argument(0)], (path) => path)], true));

function pathFrom(e: Expr, values: readonly Value[], make: (...parts: [string, ...string[]]) => string): Value {
  const [first, ...others] = values.map(templateOf);
  const known = others.filter((part) => part !== undefined);
  return first === undefined || known.length < others.length ? unknown(e) : fromTemplate(e, make(first, ...known));
}

// --- arithmetic

const arithmetic: Readonly<Record<string, (a: number, b: number) => number>> = {
  '+': (a, b) => a + b,
  '-': (a, b) => a - b,
  '*': (a, b) => a * b,
  '/': (a, b) => a / b,
  '>>>': (a, b) => a >> b,
  'Kernel.div': (a, b) => Math.trunc(a / b),
  ':erlang.div': (a, b) => Math.trunc(a / b),
  'Kernel.rem': (a, b) => a % b,
  'Integer.floor_div': (a, b) => Math.floor(a / b),
  'Integer.ceil_div': (a, b) => Math.ceil(a / b),
  'Bitwise.bsr': (a, b) => a >> b,
  'Kernel.trunc': (a) => Math.trunc(a),
  'Kernel.floor': (a) => Math.floor(a),
  'Kernel.ceil': (a) => Math.ceil(a),
  'Kernel.round': (a) => Math.round(a),
  'Float.floor': (a) => Math.floor(a),
  'Float.ceil': (a) => Math.ceil(a),
  'Float.round': (a) => Math.round(a),
};

const arithmeticNames = new Set(Object.keys(arithmetic).map(withoutModule));

/** The arithmetic that an operator or a call does. */
export function arithmeticOperationOf(e: Expr) {
  if (e.kind !== 'binary' && (e.kind !== 'call' || !arithmeticNames.has(e.name))) return undefined;
  // `Kernel.+(a, b)` is `a + b`.
  const name = e.kind === 'binary' ? e.operator : /^\w/.test(e.name) ? calledName(e) : e.name;
  const compute = arithmetic[name];
  return compute && children(e).length === compute.length ? { name, operands: children(e), compute } : undefined;
}
