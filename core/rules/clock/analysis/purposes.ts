/** What a value is for: whether something depends on it, or it is only shown to people. */

import { bindingAt, usesOf } from '../../../analysis/values/bindings';
import { calledFunction, resultsOf } from '../../../analysis/values/data-flow';
import { type FileFacts, onceFor, parentOf } from '../../../elixir/facts';
import { type Call, type Case, type Clause, type Cond, descendants, type Expr, type If, type Variable } from '../../../elixir/ir';

/**
 * `shown`: it ends in a log line, a text or a metric, wherever it goes. `waits`: a timer takes it, and comes early or late. `decides`: a comparison
 * or a branch depends on it.
 */
export type Purpose = 'shown' | 'waits' | 'decides';

/** What is done with the value of an expression; undefined where it cannot be followed to its end, or is kept. */
export const purposeOf = (file: FileFacts, e: Expr): Purpose | undefined => knownPurposes(e, file);

const knownPurposes = onceFor((e: Expr, file: FileFacts) => purpose(file, e, new Set()));

const comparisons: ReadonlySet<string> = new Set(['<', '>', '<=', '>=', '==', '!=', '===', '!==', 'in', 'not in']);
/** Whose result is made of both sides, or is one of them. */
const carrying: ReadonlySet<string> = new Set(['+', '-', '*', '/', '||', '&&']);

/** The value of the call is that of its argument, in another form. */
const passes =
  /^(?:Kernel\.(?:abs|ceil|div|floor|inspect|max|min|rem|round|to_string|trunc)|Float\.(?:ceil|floor|round|to_string)|Integer\.(?:floor_div|to_string)|System\.convert_time_unit|:erlang\.(?:convert_time_unit|float_to_binary)|String\.\w+|Enum\.join|Map\.(?:put|merge)|Keyword\.(?:put|merge))$/;
const shows = /^(?:Logger|IO|:logger|:io|:telemetry)\./;
const waits = /^(?:Process\.(?:send_after|sleep)|:timer\.\w+|:erlang\.(?:send_after|start_timer))$/;

function purpose(file: FileFacts, e: Expr, seen: Set<number>): Purpose | undefined {
  if (seen.has(e.id)) return 'shown';
  seen.add(e.id);
  const parent = parentOf(file, e);
  switch (parent?.kind) {
    case 'string':
    case 'charlist':
      return 'shown';
    case 'unary':
      return parent.operator === 'not' || parent.operator === '!' ? ofCondition(file, e, seen) : purpose(file, parent, seen);
    case 'list':
    case 'tuple':
    case 'map':
    case 'pair':
      return purpose(file, parent, seen);
    case 'binary':
      if (parent.operator === '<>') return 'shown';
      if (comparisons.has(parent.operator)) return ofCondition(file, parent, seen);
      if (parent.operator === 'and' || parent.operator === 'or') return ofCondition(file, e, seen);
      return carrying.has(parent.operator) ? purpose(file, parent, seen) : undefined;
    case 'call':
      return ofArgument(file, parent, e, seen);
    case 'match':
      return parent.value === e && parent.pattern.kind === 'variable' ? ofVariable(file, parent.pattern, seen) : undefined;
    case 'block':
      return parent.body.at(-1) === e ? purpose(file, parent, seen) : 'shown';
    case 'if':
      return parent.condition === e ? ofCondition(file, e, seen) : purpose(file, parent, seen);
    case 'case':
      return 'decides';
    case 'clause':
      return ofClause(file, parent, e, seen);
    case 'receive':
      return parent.after?.timeout === e ? 'waits' : purpose(file, parent, seen);
    default:
      return undefined;
  }
}

function ofClause(file: FileFacts, clause: Clause, e: Expr, seen: Set<number>): Purpose | undefined {
  const holder = parentOf(file, clause);
  if (clause.body !== e) return ofCondition(file, e, seen);
  return holder?.kind === 'case' || holder?.kind === 'cond' || holder?.kind === 'receive' ? purpose(file, holder, seen) : undefined;
}

function ofArgument(file: FileFacts, call: Call, e: Expr, seen: Set<number>): Purpose | undefined {
  const name = `${call.module}.${call.name}`;
  if (passes.test(name) || call.name.startsWith('format')) return purpose(file, call, seen);
  if (shows.test(name)) return 'shown';
  if (waits.test(name)) return 'waits';
  const index = call.args.indexOf(e);
  const called = index < 0 ? undefined : calledFunction(file, call);
  if (!called) return undefined;
  if (called.clauses.every(({ clause }) => resultsOf(clause.body).every(isTextLike))) return 'shown';
  const parameters = called.clauses.map(({ clause }) => clause.patterns[index]);
  return together(parameters.map((p) => (p?.kind === 'variable' ? ofVariable(file, p, seen) : undefined)));
}

/** What all uses of the variable that a pattern binds are for. */
function ofVariable(file: FileFacts, pattern: Variable, seen: Set<number>): Purpose | undefined {
  const binding = bindingAt(file, pattern);
  return binding && together(usesOf(file, binding).map((use) => purpose(file, use, seen)));
}

function together(purposes: readonly (Purpose | undefined)[]): Purpose | undefined {
  if (purposes.includes('decides')) return 'decides';
  if (purposes.includes('waits')) return 'waits';
  return purposes.includes(undefined) ? undefined : 'shown';
}

/** A comparison that chooses between texts, whether something is logged, or between numbers that are shown, shows. */
function ofCondition(file: FileFacts, comparison: Expr, seen: Set<number>): Purpose {
  let condition = comparison;
  let branch = parentOf(file, condition);
  while (branch?.kind === 'binary' || branch?.kind === 'unary') {
    condition = branch;
    branch = parentOf(file, condition);
  }
  if (branch?.kind === 'clause' && branch.body !== condition) branch = parentOf(file, branch);
  else if (branch?.kind !== 'if' || branch.condition !== condition) return 'decides';
  if (branch?.kind !== 'if' && branch?.kind !== 'cond' && branch?.kind !== 'case') return 'decides';
  const bodies = bodiesOf(branch);
  if (bodies.every((body) => onlyShows(body)) || resultsOf(branch).every(isTextLike)) return 'shown';
  return (bodies.every(isComputed) ? purpose(file, branch, seen) : undefined) ?? 'decides';
}

function bodiesOf(branch: If | Cond | Case): readonly Expr[] {
  if (branch.kind !== 'if') return branch.clauses.map((clause) => clause.body);
  return [branch.consequent, branch.alternative].filter((body): body is Expr => body !== undefined);
}

/** Nothing else is done there than to compute a value. */
function isComputed(body: Expr): boolean {
  return [...descendants(body)].every((e) => e.kind !== 'call' || passes.test(`${e.module}.${e.name}`));
}

function onlyShows(e: Expr): boolean {
  if (e.kind === 'block') return e.body.every(onlyShows);
  return (e.kind === 'atom' && (e.value === 'nil' || e.value === 'ok')) || (e.kind === 'call' && shows.test(`${e.module}.${e.name}`));
}

function isTextLike(e: Expr): boolean {
  return e.kind === 'string' || e.kind === 'charlist' || (e.kind === 'binary' && e.operator === '<>');
}
