/** Finds the children that a file gives to its supervisor, and adds to them. */
import { bindingOf } from '../../analysis/values/bindings';
import {
  argumentPassedBy,
  bodiesOf,
  definitionOf,
  dependenciesInFileOf,
  exprsRunBy,
  onlyCallOf,
  resultsOfFunction,
} from '../../analysis/values/data-flow';
import { callsTo, type FileFacts, functionClauseOf, functionsIn, parentOf, textOf } from '../../elixir/facts';
import { type Call, calledName, type Expr, isEmptyList, isVariable, type Match } from '../../elixir/ir';
import { distinctBy } from '../../text/collections';
import { indentationAt, type TextEdit } from '../../text/positions';
import { runsInProduction } from '../environment';
import { type Doubt, dropsOnlyBlanks, insertItems, isWrittenList, syntaxDoubtIn } from './items';

export interface ChildList {
  readonly file: FileFacts;
  readonly value: Expr;
  /** The statement that gives the value to a variable. */
  readonly assignment?: Match | undefined;
  readonly doubt?: Doubt | undefined;
}

const severalLists = 'The application has several lists of children. Check that every node starts this one.';

/** The code that `start/2` runs, or in the module of a supervisor, `init/1`. */
function startupOf(file: FileFacts): readonly Expr[] {
  const named = (name: string, arity: number) => functionsIn(file).filter((def) => def.name === name && def.arity === arity);
  const bodies = [...named('start', 2), ...named('init', 1)].flatMap(bodiesOf);
  return bodies.length > 0 ? exprsRunBy(file, bodies) : file.exprs;
}

/** The application's children: in its own file, or in that of the supervisor whose `start_link` it returns. */
export function childListOf([application, ...supervisors]: readonly FileFacts[]): ChildList | undefined {
  if (!application) return undefined;
  const own = childListIn(application);
  const start = functionsIn(application).find(({ name, arity }) => name === 'start' && arity === 2);
  // For each result of `start/2`, the modules whose `start_link` it comes from.
  const roots = resultsOfFunction(start).map((result) =>
    dependenciesInFileOf(application, result).flatMap((e) => {
      if (e.kind !== 'call' || e.name !== 'start_link' || !runsInProduction(application, e)) return [];
      return e.args[0]?.kind === 'alias' ? [e.module === 'Supervisor' ? [] : e.module, e.args[0].name].flat() : e.module;
    }),
  );
  const isOwn = (module: string | undefined) => module === 'Supervisor' || application.modules.some(({ name }) => name === module);
  const hasOtherRoot = roots.some((modules) => modules.length > 0 && !modules.some(isOwn));
  if (own) return hasOtherRoot ? { ...own, doubt: { message: severalLists, range: own.value.range } } : own;
  const started = roots.flat();
  const named = supervisors.filter(({ modules }) => modules.some(({ name }) => started.includes(name)));
  const [list, other] = (named.length > 0 ? named : supervisors).flatMap((file) => childListIn(file) ?? []);
  const message = 'Check that the application starts this supervisor on every node.';
  return list && (other || named.length === 0) ? { ...list, doubt: { message, range: list.value.range } } : list;
}

/** Undefined if the file shows no list, as where `start/2` leaves it to another module. */
function childListIn(file: FileFacts): ChildList | undefined {
  const startup = startupOf(file);
  // `Supervisor.start_link(Module, argument)` takes its children from that module's `init/1`.
  const all = callsTo(file, ['Supervisor.start_link', 'Supervisor.init']).filter(
    ({ args: [first] }) => first && definitionOf(file, first).kind !== 'alias',
  );
  const preferring = (calls: readonly Call[], test: (call: Call) => boolean) => (calls.some(test) ? calls.filter(test) : calls);
  // Beside another call, one without children is the branch that turns the application off.
  const calls = [
    (call: Call) => startup.includes(call),
    (call: Call) => runsInProduction(file, call),
    ({ args }: Call) => !isEmptyList(args[0]),
  ].reduce(preferring, all);
  const lists = calls.flatMap(({ args: [children] }) => (children ? listFor(file, children) : []));
  // A shorter list is likelier to be for a special mode, such as maintenance.
  const sizeOf = ({ value }: ChildList) => dependenciesInFileOf(file, value).length;
  const [list, other] = distinctBy(lists, ({ value }) => value).toSorted((a, b) => sizeOf(b) - sizeOf(a));
  const doubting = (found: ChildList, message: string | false) => ({
    ...found,
    doubt: message ? { message, range: (found.assignment ?? found.value).range } : syntaxDoubtIn(file),
  });
  const unproven = 'Check that the application starts a supervisor with these children.';
  if (list && other) return doubting(list, severalLists);
  if (list) return doubting(list, !calls.some((call) => startup.includes(call)) && unproven);
  const assignment = startup.findLast((e): e is Match => e.kind === 'match' && isVariable(e.pattern, 'children'));
  return assignment && doubting({ file, value: assignment.value, assignment }, unproven);
}

/** Follows a variable to its assignment, also from the parameter of a private function that has one call. */
function listFor(file: FileFacts, value: Expr, hops = 4): ChildList {
  if (value.kind !== 'variable') return { file, value };
  const { source } = bindingOf(file, value) ?? {};
  const statement = source?.from === 'value' ? parentOf(file, source.expr) : undefined;
  if (statement?.kind === 'match' && isVariable(statement.pattern, value.name) && parentOf(file, statement)?.kind === 'block')
    return { file, value: statement.value, assignment: statement };
  const { def, clause } = (source?.from === 'parameter' && functionClauseOf(file, value)) || {};
  const index = clause?.patterns.findIndex((pattern) => isVariable(pattern, value.name)) ?? -1;
  const passed = def && index >= 0 && hops > 0 ? argumentPassedBy(onlyCallOf(file, def), def, index) : undefined;
  return passed ? listFor(file, passed, hops - 1) : { file, value };
}

/** The operands of `++`. None if `Enum` goes on to transform or select the items, since they need not be child specs then. */
function operandsOf(e: Expr): readonly Expr[] {
  if (e.kind === 'binary' && e.operator === '++') return [e.left, e.right].flatMap((side) => orElse(operandsOf(side), side));
  const [first, ...rest] = e.kind === 'call' && /^(?:Enum\.|List\.flatten$)/.test(calledName(e)) ? e.args : [];
  if (e.kind !== 'call' || !first) return [e];
  if (e.name === 'concat' && rest.length > 0) return [...operandsOf(first), ...rest];
  return /^(?:uniq|flatten)$/.test(e.name) || dropsOnlyBlanks(e) ? operandsOf(first) : [];
}

const orElse = (parts: readonly Expr[], whole: Expr): readonly Expr[] => (parts.length > 0 ? parts : [whole]);

/** The parts that are joined to give the children, in order. Follows variables and functions until one of the parts is a written list. */
export function partsOf({ file, value }: Pick<ChildList, 'file' | 'value'>, hops = 4): readonly Expr[] {
  const parts = operandsOf(value);
  if (hops === 0 || parts.some((part) => isWrittenList(file, part))) return parts;
  return parts.flatMap((part) => {
    const defined = definitionOf(file, part);
    return defined === part ? part : orElse(partsOf({ file, value: defined }, hops - 1), part);
  });
}

/** Adds children that start before all others, and so stop after them. */
export function prependChildren(list: ChildList, children: readonly string[]): TextEdit {
  const { file, value, assignment } = list;
  const [first] = partsOf(list);
  if (isWrittenList(file, first)) return insertItems(file.text, first, children, 0);
  if (assignment) return reassigning(file, assignment, (name) => `[${children.join(', ')} | ${name}]`);
  return { range: value.range, newText: `Enum.concat([${children.join(', ')}], ${textOf(file, value.range)})` };
}

/** Adds children after all others, however those are computed. */
export function appendChildren({ file, value, assignment }: ChildList, children: readonly string[]): TextEdit {
  if (assignment) return reassigning(file, assignment, (name) => `${name} ++ [${children.join(', ')}]`);
  return { range: value.range, newText: `Enum.concat(${textOf(file, value.range)}, [${children.join(', ')}])` };
}

function reassigning(file: FileFacts, { range, pattern }: Match, valueFor: (name: string) => string): TextEdit {
  const end = range.end + (/^[ \t]*#[^\r\n]*/.exec(file.text.slice(range.end))?.[0].length ?? 0);
  const name = textOf(file, pattern.range);
  return { range: { start: end, end }, newText: `\n\n${indentationAt(file.text, range.start)}${name} = ${valueFor(name)}` };
}
