/** ETS: which column of a row a value is, and which row a call writes, also through a function that only reads or only writes it. */

import type { Api } from '../../../analysis/stores/lost-updates';
import { calleeOf, described, perFunction } from '../../../analysis/summaries/descriptions';
import type { Code } from '../../../analysis/summaries/project-code';
import { bindingOf, boundTo, type Path, parameterOf } from '../../../analysis/values/bindings';
import { calledFunction, clausesCalledBy, definitionOf, dependenciesOf, dependsOn, partOf } from '../../../analysis/values/data-flow';
import { constantOf } from '../../../analysis/values/evaluation/evaluate';
import { argumentsFor, asOperand, defaultsOf, filled, parameterSlots, templateOf } from '../../../analysis/values/templates';
import { callsIn, type FileFacts, type FunctionDef, moduleOf, textOf } from '../../../elixir/facts';
import {
  atomOrTagOf,
  type Call,
  type Clause,
  calledName,
  type Expr,
  isEmptyList,
  isUnderscored,
  soleStatementOf,
  statementsOf,
  tupleItems,
} from '../../../elixir/ir';

/** The value of a column as it was read, or that plus or minus an amount. */
export interface Column {
  /** The index in the row. */
  readonly at: number;
  /** Code for what counts as stored while the row is missing. */
  readonly missing?: string | undefined;
  readonly step?: Step | undefined;
}

export interface Step {
  readonly by: Expr;
  readonly subtracts: boolean;
}

export interface Reading {
  readonly code: Code | undefined;
  readonly file: FileFacts;
  readonly read: Call;
  /** How a default is written down. */
  readonly codeFor?: (e: Expr) => string;
}

/** Of the part `path` of `e`. */
export function columnOf(reading: Reading, e: Expr | undefined, path: Path = []): Column | undefined {
  const { file, read, codeFor = (each) => textOf(file, each.range) } = reading;
  if (e === read) return columnRead(reading, path, codeFor);
  const withDefault = (found: Column | undefined, otherwise: Expr | undefined): Column | undefined =>
    found && { ...found, missing: otherwise && (found.step ? beforeStep(file, otherwise, found.step) : codeFor(otherwise)) };
  switch (e?.kind) {
    case 'variable': {
      const source = bindingOf(file, e)?.source;
      return source?.from === 'value' ? columnOf(reading, source.expr, [...source.path, ...path]) : undefined;
    }
    case 'block':
      return columnOf(reading, soleStatementOf(e), path);
    case 'tuple':
      return path.length > 0 ? columnOf(reading, partOf(e, path)) : undefined;
    case 'case': {
      const missing = missingClauseOf(e.clauses);
      const [found, other] = e.clauses.filter((clause) => clause !== missing);
      if (!found || other || found.guard || (e.subject !== read && boundTo(file, e.subject) !== read)) return undefined;
      const otherwise = missing && soleStatementOf(missing.body);
      return missing && !otherwise ? undefined : withDefault(columnOf(reading, found.body, path), otherwise && partOf(otherwise, path));
    }
    // `rows |> unwrap()`, with a clause for a row and one for none.
    case 'call': {
      const clauses = e.args.length === 1 ? clausesCalledBy(file, e) : [];
      const missing = missingClauseOf(clauses);
      const [found, other] = clauses.filter((clause) => clause !== missing);
      const source = found && !other && !found.guard ? bindingOf(file, soleStatementOf(found.body))?.source : undefined;
      const otherwise = missing && soleStatementOf(missing.body);
      if (source?.from !== 'parameter' || (missing && !otherwise) || path.length > 0) return undefined;
      return withDefault(columnOf(reading, e.args[0], source.path), otherwise);
    }
    case 'try': {
      const [rescue, other] = [...e.rescue, ...e.catch];
      return other || e.after ? undefined : withDefault(columnOf(reading, e.body, path), rescue && soleStatementOf(rescue.body));
    }
    case 'binary': {
      const [left, right] = [columnOf(reading, e.left), e.operator === '+' ? columnOf(reading, e.right) : undefined];
      if (e.operator === '||') return left?.missing === 'nil' ? withDefault(left, e.right) : undefined;
      const [old, by] = left ? [left, e.right] : [right, e.left];
      const isSum = old && !old.step && /^[-+]$/.test(e.operator) && !dependsOn(file, by, read);
      return isSum ? { ...old, step: { by, subtracts: e.operator === '-' } } : undefined;
    }
    default:
      return undefined;
  }
}

function columnRead({ code, file, read }: Reading, path: Path, codeFor: (e: Expr) => string): Column | undefined {
  const [[, , position, otherwise], [first, second, more]] = [read.args, path];
  if (calledName(read) === ':ets.lookup')
    return first?.step === 'list' && second?.step === 'tuple' && !more ? { at: second.index } : undefined;
  if (calledName(read) === ':ets.lookup_element')
    return position?.kind === 'integer' && !first ? { at: position.value - 1, missing: otherwise && codeFor(otherwise) } : undefined;
  const helper = helperOf(code, file, read);
  const found = helper?.columns.find((each) => each.path === JSON.stringify(path));
  return found && { at: found.at, missing: found.missing && helper?.here(found.missing) };
}

/** The clause of a `case` on a lookup that is there for a missing row, and for nothing else. */
export const missingClauseOf = (clauses: readonly Clause[]): Clause | undefined =>
  clauses.find(({ patterns: [pattern], guard }, at) => {
    const isRest = isUnderscored(pattern) && at > 0 && !clauses[at - 1]?.guard;
    return !guard && (isRest || isEmptyList(pattern) || /^(?:nil|error|not_found)$/.test(atomOrTagOf(pattern) ?? ''));
  });

/** Code for the number that the step makes `initial` of. */
export function beforeStep(file: FileFacts, initial: Expr, { by, subtracts }: Step): string {
  const [first, amount] = [textOf(file, initial.range), textOf(file, by.range)];
  if (initial.kind === 'integer' && by.kind === 'integer') return String(initial.value + (subtracts ? by.value : -by.value));
  if (first === (subtracts ? `-${amount}` : amount)) return '0';
  if (initial.kind === 'binary' && initial.operator === (subtracts ? '-' : '+') && textOf(file, initial.right.range) === amount)
    return textOf(file, initial.left.range);
  return `${first} ${subtracts ? '+' : '-'} ${asOperand(amount)}`;
}

/** Where a value may stand in what a function returns: alone, in a tuple, or in a list of rows. */
const paths: readonly Path[] = [
  [],
  ...[2, 3, 4].flatMap((size) =>
    Array.from({ length: size }, (_, index): Path[] => [
      [{ step: 'tuple', index, size }],
      [
        { step: 'list', index: 0 },
        { step: 'tuple', index, size },
      ],
    ]).flat(),
  ),
];

/** Templates over its parameters. `constants` has the values of the attributes in them, for callers in other modules. */
function describeHelper(file: FileFacts, { clauses: [own, other] }: FunctionDef) {
  const calls = own && !other ? callsIn(file, own) : [];
  const [call, second] = calls.filter(({ module }) => module === ':ets');
  const [table, given] = call?.args ?? [];
  if (!own || !call || !table || !given || second) return undefined;
  const codeFor = (e: Expr): string => templateOf(file, boundTo(file, e) ?? e, parameterSlots(file));
  const attributes = [...own.def.module.attributes].map(([name, [value]]) => [`@${name}`, constantOf(file, value)] as const);
  const shared = {
    table: codeFor(table.kind === 'call' && !table.args[0] ? definitionOf(file, table) : table),
    defaults: defaultsOf(file, own),
    constants: new Map([...attributes, ['__MODULE__', own.def.module.name]]),
  };
  if (call.name === 'insert') {
    const [key, value] = tupleItems(given, 2);
    const [first, result, more] = statementsOf(own.clause.body);
    const at = value && parameterOf(file, value);
    if (!key || at === undefined || first !== call || more || (result && result.kind !== 'atom')) return undefined;
    return { ...shared, key: codeFor(key), columns: [], writes: { at, result: result ? codeFor(result) : 'true' } };
  }
  if (!/^lookup(?:_element)?$/.test(call.name) || !dependenciesOf(file, own.clause.body).has(call)) return undefined;
  const last = statementsOf(own.clause.body).at(-1);
  const columns = paths.flatMap((path) => {
    // A helper of the helper is not followed.
    const found = columnOf({ code: undefined, file, read: call, codeFor }, last, path);
    return found && !found.step ? { path: JSON.stringify(path), at: found.at, missing: found.missing } : [];
  });
  return { ...shared, key: codeFor(given), columns, writes: undefined };
}

const helpersIn = (file: FileFacts) => perFunction(file, (def) => describeHelper(file, def));

function helperOf(code: Code | undefined, file: FileFacts, call: Call) {
  const isWorthReading = calledFunction(file, call) || code?.mayReach(`${call.module}.${call.name}`, /:ets\b/, 0);
  const helper = isWorthReading ? described(file, code, calleeOf(call), helpersIn) : undefined;
  if (!helper) return undefined;
  const args = argumentsFor(call, helper.defaults);
  const isOwn = moduleOf(file, call)?.name === call.module;
  const resolved = (template: string): string => template.replace(/@\w+|__MODULE__/g, (name) => helper.constants.get(name) ?? '\0');
  const texts = args.map((arg, at) => (arg ? textOf(file, arg.range) : isOwn ? helper.defaults[at] : resolved(helper.defaults[at] ?? '')));
  /** The code of a template at the place of the call. */
  const here = (template: string): string | undefined => {
    const moved = isOwn ? template : resolved(template);
    const namesFunction = !isOwn && /(?<![\w.])[a-z_]\w*[?!]?\(/.test(moved);
    return moved.includes('\0') || namesFunction ? undefined : filled(moved, (at) => texts[+at]);
  };
  return { ...helper, args, here };
}

/** The table and the key of a call, as code. */
function placeOf(code: Code, file: FileFacts, call: Call): readonly (string | undefined)[] | undefined {
  const helper = helperOf(code, file, call);
  return helper && !helper.writes ? [helper.here(helper.table), helper.here(helper.key)] : undefined;
}

/** The calls of helpers that read the row which one of the writes stores. */
export function helperReads(code: Code, file: FileFacts, direct: Api): Api {
  return direct.flatMap(({ store, key, value }) => {
    if (!store || !key || !value) return [];
    const isWritten = (e: Expr, text: string | undefined): boolean =>
      text !== undefined && [textOf(file, e.range), textOf(file, definitionOf(file, e).range), constantOf(file, e)].includes(text);
    return [...dependenciesOf(file, value)].flatMap((call) => {
      const [table, readKey] = (call.kind === 'call' && call.module !== ':ets' && placeOf(code, file, call)) || [];
      return call.kind === 'call' && isWritten(store, table) && isWritten(key, readKey) ? { call, store, key } : [];
    });
  });
}

/** What a call writes. */
export interface Row {
  /** As code. */
  readonly table: string;
  readonly key: string;
  /** By their index in the row. */
  readonly columns: ReadonlyMap<number, Expr>;
  /** It replaces the whole row, or adds it. */
  readonly inserts: boolean;
  /** Code for what the call returns. */
  readonly result: string;
}

export function rowWrittenBy(code: Code, file: FileFacts, call: Call): Row | undefined {
  const [store, second, third] = call.args;
  const codeFor = (e: Expr): string => textOf(file, e.range);
  if (call.module !== ':ets') {
    const helper = helperOf(code, file, call);
    const [table, key] = helper ? [helper.here(helper.table), helper.here(helper.key)] : [];
    const value = helper?.writes && helper.args[helper.writes.at];
    return table && key && value ? { table, key, columns: new Map([[1, value]]), inserts: true, result: helper.writes.result } : undefined;
  }
  if (!store || !second) return undefined;
  if (call.name === 'insert') {
    const [key, ...values] = tupleItems(boundTo(file, second) ?? second);
    const columns = new Map(values.map((value, at) => [at + 1, value]));
    return key && { table: codeFor(store), key: codeFor(key), columns, inserts: true, result: 'true' };
  }
  const changes = (third?.kind === 'list' ? third.items : [third]).map((change) => tupleItems(change, 2));
  const columns = new Map(changes.flatMap(([at, value]) => (at?.kind === 'integer' && value ? [[at.value - 1, value] as const] : [])));
  const isKnown = call.name === 'update_element' && columns.size === changes.length;
  return isKnown ? { table: codeFor(store), key: codeFor(second), columns, inserts: false, result: 'true' } : undefined;
}
