/** Determines which ETS column a value was read from, and which row a call writes. Follows helpers that wrap a single read or write. */

import { parameterizedFind } from '../../../analysis/solver/flow';
import type { StoreAccesses } from '../../../analysis/stores/lost-updates';
import type { Code } from '../../../analysis/summaries/project-code';
import { bindingOf, boundTo, type Path, parameterIndexOf } from '../../../analysis/values/bindings';
import { calledFunction, clausesCalledBy, definitionOf, dependenciesOf, dependsOn, partOf } from '../../../analysis/values/data-flow';
import { constantOf } from '../../../analysis/values/evaluation/evaluate';
import { parameterPatternsAt } from '../../../analysis/values/flow/backward';
import { asOperand, fillTemplate, parameterSlots, slot, templateOf } from '../../../analysis/values/templates';
import { callsIn, type FileFacts, type FunctionClause, findFunction, findModule, moduleOf, onceFor, textOf } from '../../../elixir/facts';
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

/** An ETS column that a value was read from. `step` is the amount added or subtracted since, if any. */
export interface Column {
  /** The index in the row. */
  readonly at: number;
  /** Code for the default value used when the row is missing. */
  readonly missing?: string | undefined;
  readonly step?: CounterStep | undefined;
}

export interface CounterStep {
  readonly by: Expr;
  readonly subtracts: boolean;
}

export interface EtsReadContext {
  readonly code: Code | undefined;
  readonly file: FileFacts;
  readonly read: Call;
  /** Converts a default value to code. Uses its source text if omitted. */
  readonly codeFor?: (e: Expr) => string | undefined;
}

/** Returns the ETS column that the part of `e` at `path` was read from. */
export function columnOf(reading: EtsReadContext, e: Expr | undefined, path: Path = []): Column | undefined {
  const { file, read, codeFor = (each) => textOf(file, each.range) } = reading;
  if (e === read) return columnReturnedByRead(reading, path, codeFor);
  const withDefault = (found: Column | undefined, otherwise: Expr | undefined): Column | undefined =>
    found && { ...found, missing: otherwise && (found.step ? valueBeforeStep(file, otherwise, found.step) : codeFor(otherwise)) };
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
      const missing = notFoundClauseOf(e.clauses);
      const [found, other] = e.clauses.filter((clause) => clause !== missing);
      if (!found || other || found.guard || (e.subject !== read && boundTo(file, e.subject) !== read)) return undefined;
      const otherwise = missing && soleStatementOf(missing.body);
      return missing && !otherwise ? undefined : withDefault(columnOf(reading, found.body, path), otherwise && partOf(otherwise, path));
    }
    // A helper as in `rows |> unwrap()`, with one clause for a row and one for no row.
    case 'call': {
      const clauses = e.args.length === 1 ? clausesCalledBy(file, e) : [];
      const missing = notFoundClauseOf(clauses);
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

function columnReturnedByRead(
  { code, file, read }: EtsReadContext,
  path: Path,
  codeFor: (e: Expr) => string | undefined,
): Column | undefined {
  const [[, , position, otherwise], [first, second, more]] = [read.args, path];
  if (calledName(read) === ':ets.lookup')
    return first?.step === 'list' && second?.step === 'tuple' && !more ? { at: second.index } : undefined;
  if (calledName(read) === ':ets.lookup_element')
    return position?.kind === 'integer' && !first ? { at: position.value - 1, missing: otherwise && codeFor(otherwise) } : undefined;
  return helperAccessOf(code, file, read, path)?.column;
}

/** Returns the clause that handles only the "row not found" result of a lookup. */
export const notFoundClauseOf = (clauses: readonly Clause[]): Clause | undefined =>
  clauses.find(({ patterns: [pattern], guard }, at) => {
    const isRest = isUnderscored(pattern) && at > 0 && !clauses[at - 1]?.guard;
    return !guard && (isRest || isEmptyList(pattern) || /^(?:nil|error|not_found)$/.test(atomOrTagOf(pattern) ?? ''));
  });

/** Returns code for the number that becomes `initial` after the step: `0` for an initial value of 1 and a step of `+ 1`. */
export function valueBeforeStep(file: FileFacts, initial: Expr, { by, subtracts }: CounterStep): string {
  const [first, amount] = [textOf(file, initial.range), textOf(file, by.range)];
  if (initial.kind === 'integer' && by.kind === 'integer') return String(initial.value + (subtracts ? by.value : -by.value));
  if (first === (subtracts ? `-${amount}` : amount)) return '0';
  if (initial.kind === 'binary' && initial.operator === (subtracts ? '-' : '+') && textOf(file, initial.right.range) === amount)
    return textOf(file, initial.left.range);
  return `${first} ${subtracts ? '+' : '-'} ${asOperand(amount)}`;
}

const etsCallsIn = onceFor((own: FunctionClause, file: FileFacts) => callsIn(file, own).filter(({ module }) => module === ':ets'));

/** A helper call with its arguments as source text, and the path to the relevant part of its result. */
type HelperCallQuery = Pick<Call, 'module' | 'name'> & { readonly args: readonly string[]; readonly path: Path; readonly isLocal: boolean };

/** If the called function wraps a single ETS read or write, returns its table and key as code that is valid at the call site. */
function rowsAccessedByHelper(file: FileFacts, { module, name, args, path, isLocal }: HelperCallQuery) {
  const home = findModule(file, module);
  const [own, other] = (home && findFunction(home, name, args.length))?.clauses ?? [];
  const [call, second] = own && !other ? etsCallsIn(own, file) : [];
  const [store, given] = call?.args ?? [];
  if (!home || !own || !call || !store || !given || second) return [];
  const { patterns, body } = own.clause;
  const positionOf = (index = -1) => args.findIndex((_, at) => parameterPatternsAt(own.def, at, args.length)[0] === patterns[index]);
  const constant = (word: string) => (word === '__MODULE__' ? home.name : constantOf(file, home.attributes.get(word.slice(1))?.[0]));
  const codeFor = (e: Expr | undefined): string | undefined => {
    const template = e && templateOf(file, boundTo(file, e) ?? e, parameterSlots(file));
    const moved = isLocal ? template : template?.replace(/@\w+|__MODULE__/g, (word) => constant(word) ?? slot('unknown'));
    const callsOwnFunction = !isLocal && /(?<![\w.])[a-z_]\w*[?!]?\(/.test(moved ?? '');
    return moved && !callsOwnFunction ? fillTemplate(moved, (at) => args[positionOf(+at)] ?? codeFor(own.defaults.get(+at))) : undefined;
  };
  const table = codeFor(store.kind === 'call' && !store.args[0] ? definitionOf(file, store) : store);
  if (/^lookup(?:_element)?$/.test(call.name) && dependsOn(file, body, call)) {
    // A helper of the helper is not followed.
    const column = columnOf({ code: undefined, file, read: call, codeFor }, statementsOf(body).at(-1), path);
    return [{ table, key: codeFor(given), column: column?.step ? undefined : column, writes: undefined }];
  }
  const [[key, value], [first, result, more]] = [tupleItems(given, 2), statementsOf(body)];
  if (call.name !== 'insert' || !value || first !== call || more || (result && result.kind !== 'atom')) return [];
  const writes = { at: positionOf(parameterIndexOf(file, value)), result: codeFor(result) ?? 'true' };
  return [{ table, key: codeFor(key), column: undefined, writes }];
}

function helperAccessOf(code: Code | undefined, file: FileFacts, call: Call, path: Path = []) {
  const { module = '', name } = call;
  if (!calledFunction(file, call) && !code?.mayReach(calledName(call), /:ets\b/, 0)) return undefined;
  const args = call.args.map(({ range }) => textOf(file, range));
  const question = { module, name, args, path, isLocal: moduleOf(file, call)?.name === module };
  const rows = findModule(file, module)
    ? rowsAccessedByHelper(file, question)
    : code?.gatherAt(module, parameterizedFind('ETS row', question, rowsAccessedByHelper));
  return rows?.[0] as ReturnType<typeof rowsAccessedByHelper>[number] | undefined;
}

/** Returns the helper calls that read the same row as one of the writes in `direct`, and feed its value. */
export function helperReads(code: Code, file: FileFacts, direct: StoreAccesses): StoreAccesses {
  return direct.flatMap(({ store, key, value }) => {
    if (!store || !key || !value) return [];
    const isWritten = (e: Expr, text: string | undefined): boolean =>
      text !== undefined && [textOf(file, e.range), textOf(file, definitionOf(file, e).range), constantOf(file, e)].includes(text);
    return [...dependenciesOf(file, value)].flatMap((call) => {
      const row = call.kind === 'call' && helperAccessOf(code, file, call);
      return row && !row.writes && isWritten(store, row.table) && isWritten(key, row.key) ? { call, store, key } : [];
    });
  });
}

/** The row that an ETS call writes. */
export interface WrittenRow {
  /** The table and the key, as source text. */
  readonly table: string;
  readonly key: string;
  /** The written values, by their index in the row. */
  readonly columns: ReadonlyMap<number, Expr>;
  /** Whether the call inserts or replaces the whole row, rather than updating columns. */
  readonly inserts: boolean;
  /** Code for what the call returns. */
  readonly result: string;
}

export function rowWrittenBy(code: Code, file: FileFacts, call: Call): WrittenRow | undefined {
  const [store, second, third] = call.args;
  const codeFor = (e: Expr): string => textOf(file, e.range);
  if (call.module !== ':ets') {
    const { table, key, writes } = helperAccessOf(code, file, call) ?? {};
    const value = writes && call.args[writes.at];
    return table && key && value ? { table, key, columns: new Map([[1, value]]), inserts: true, result: writes.result } : undefined;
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
