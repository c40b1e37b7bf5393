/** Evaluates a function of a small store to terms over its arguments and its process's state, so that two functions can be compared. */

import { bindingOf, type Path } from '../../../analysis/values/bindings';
import { calledFunction, clausesOf, definitionOf, dependenciesInFileOf } from '../../../analysis/values/data-flow';
import { type FileFacts, type FunctionDef, findFunction, textOf } from '../../../elixir/facts';
import { atomOrTagOf, type Call, type Clause, calledName, type Expr, onlyClauseOf, tupleItems } from '../../../elixir/ir';
import { countSteps } from '../../../elixir/step-budget';

/**
 * A string is a literal (`:ok`, `1`), an argument (`$0`), a state (`state of Store`) or an unknown value (`?12`). An array is an operation
 * and its operands: a tuple (`{}`), `elem`, `+`, `fn` or a function of `Map`.
 */
export type Term = string | readonly Term[];

export const isSameTerm = (a: Term | undefined, b: Term | undefined): boolean => a !== undefined && JSON.stringify(a) === JSON.stringify(b);

/** Returns the operands if the term is this operation, or else an empty list. */
export const operandsOf = (term: Term | undefined, operation: string): readonly Term[] =>
  typeof term === 'object' && term[0] === operation ? term.slice(1) : [];

export const elementOf = (term: Term, index: number): Term => operandsOf(term, '{}')[index] ?? ['elem', term, `${index}`];

/** One way in which a function ends. */
export interface Outcome {
  readonly value: Term;
  /** The state that the process keeps. Undefined for a request that cannot change it. */
  readonly state?: Term | undefined;
  /** Two terms that are equal exactly when the branch is taken. */
  readonly ifEqual?: readonly Term[] | undefined;
}

export interface Behaviour {
  readonly outcomes: readonly Outcome[];
  /** Whether the outcomes are all that the function does: it makes one request to a process, and has no guard or other effect. */
  readonly isComplete: boolean;
}

/** The arguments of each clause that is being evaluated. */
type Scope = ReadonlyMap<Expr | undefined, readonly Term[]>;

const maxNestedClauses = 5;

export function behaviourOf(file: FileFacts, def: FunctionDef): Behaviour {
  let [isComplete, requests] = [true, 0];

  function unknown(e: Expr): Term {
    isComplete = false;
    return `?${e.id}`;
  }

  function termOf(e: Expr, scope: Scope): Term {
    const [only, other] = outcomesOf(e, scope);
    return only && !other ? only.value : unknown(e);
  }

  /** The values of matches and `case` subjects are kept, so that a request behind a variable counts once. */
  const values = new Map<Scope, Map<Expr, Term>>();
  function boundTermOf(e: Expr, scope: Scope): Term {
    const known = values.get(scope) ?? new Map<Expr, Term>();
    values.set(scope, known.set(e, known.get(e) ?? termOf(e, scope)));
    return known.get(e) as Term;
  }

  function variableTermOf(e: Expr, scope: Scope): Term {
    const { source, clause } = bindingOf(file, e) ?? {};
    const partOf = (whole: Term | undefined, path: Path) =>
      path.reduce((term: Term, step) => (step.step === 'tuple' ? elementOf(term, step.index) : unknown(e)), whole ?? unknown(e));
    if (source?.from === 'value') return partOf(boundTermOf(source.expr, scope), source.path);
    if (source?.from === 'parameter') return partOf(scope.get(source.clause.clause)?.[source.index], source.path);
    // The parameter of the function that `Map.update` takes.
    if (source?.from === 'element') return partOf(scope.get(clause)?.[0], source.path);
    return source?.from === 'argument' ? partOf(scope.get(source.fn.clauses[0])?.[source.index], source.path) : unknown(e);
  }

  function enter(clauses: readonly Clause[], args: readonly Term[], scope: Scope): readonly Outcome[] {
    if (clauses.length !== 1 || clauses[0]?.guard) isComplete = false;
    return clauses.flatMap((clause) =>
      scope.has(clause) || scope.size >= maxNestedClauses
        ? { value: unknown(clause) }
        : outcomesOf(clause.body, new Map(scope).set(clause, args)),
    );
  }

  function comparedIn(test: Expr | undefined, operator: RegExp, scope: Scope): readonly Term[] | undefined {
    return test?.kind === 'binary' && operator.test(test.operator) ? [termOf(test.left, scope), termOf(test.right, scope)] : undefined;
  }

  /** Returns what a clause such as `{_, ^version}`, or `{_, stored} when stored == version`, compares. */
  function comparedBy({ patterns: [pattern], guard }: Clause, subject: Term, scope: Scope): readonly Term[] | undefined {
    const items = pattern?.kind === 'tuple' ? pattern.items : pattern ? [pattern] : [];
    const [pin, other] = items.filter(({ kind }) => kind !== 'variable');
    if (!pin) return comparedIn(guard, /^===?$/, scope);
    if (other || guard || pin.kind !== 'unary' || pin.operator !== '^') return undefined;
    return [pin === pattern ? subject : elementOf(subject, items.indexOf(pin)), termOf(pin.operand, scope)];
  }

  function requestOutcomesOf(call: Call, target: Expr, request: Expr, scope: Scope): readonly Outcome[] {
    requests++;
    const state = `state of ${textOf(file, target.range)}`;
    if (call.module === 'Agent') {
      const clause = onlyClauseOf(request);
      return (clause ? enter([clause], [state], scope) : [{ value: unknown(call) }]).map(({ value, ifEqual }) => {
        if (call.name === 'get') return { value, ifEqual };
        return call.name === 'update'
          ? { value: ':ok', state: value }
          : { value: elementOf(value, 0), state: elementOf(value, 1), ifEqual };
      });
    }
    // A server of another module has other handlers.
    if (!dependenciesInFileOf(file, target).some((e) => e.kind === 'alias' && e.name === def.module.name)) isComplete = false;
    const handlers = clausesOf(findFunction(def.module, 'handle_call', 3)).filter(
      ({ patterns: [message] }) =>
        message && atomOrTagOf(message) === atomOrTagOf(request) && tupleItems(message).length === tupleItems(request).length,
    );
    return enter(handlers, [termOf(request, scope), '?from', state], scope).map(({ value, ifEqual }) =>
      elementOf(value, 0) === ':reply' ? { value: elementOf(value, 1), state: elementOf(value, 2), ifEqual } : { value: unknown(call) },
    );
  }

  function callOutcomesOf(call: Call, scope: Scope): readonly Outcome[] {
    const [name, [first, second]] = [calledName(call), call.args];
    if (first && second && /^(?:GenServer\.call|Agent\.(?:get|update|get_and_update))$/.test(name))
      return requestOutcomesOf(call, first, second, scope);
    const args = call.args.map((arg) => termOf(arg, scope));
    const callee = calledFunction(file, call);
    if (callee?.arity === args.length) return enter(clausesOf(callee), args, scope);
    if (name === 'Kernel.elem' && args[0] && second?.kind === 'integer') return [{ value: elementOf(args[0], second.value) }];
    if (name === 'Map.update' && call.args[3]?.kind === 'fn' && args[0] && args[1]) {
      const [changed] = enter(call.args[3].clauses, [['Map.fetch!', args[0], args[1]]], scope);
      return [{ value: [name, ...args.slice(0, 3), changed?.value ?? unknown(call)] }];
    }
    return [{ value: /^Map\.(?:get|fetch!|put)$/.test(name) ? [name, ...args] : unknown(call) }];
  }

  function outcomesOf(e: Expr, scope: Scope): readonly Outcome[] {
    countSteps();
    const branch = (body: Expr | undefined, ifEqual: readonly Term[] | undefined): readonly Outcome[] =>
      (body ? outcomesOf(body, scope) : [{ value: ':nil' }]).map((outcome) => ({ ...outcome, ifEqual }));
    switch (e.kind) {
      case 'block':
        return e.body.map((statement) => outcomesOf(statement, scope)).at(-1) ?? [{ value: ':nil' }];
      case 'if':
        return [
          ...branch(e.consequent, comparedIn(e.condition, /^===?$/, scope)),
          ...branch(e.alternative, comparedIn(e.condition, /^!==?$/, scope)),
        ];
      case 'case': {
        const subject = boundTermOf(e.subject, scope);
        return e.clauses.flatMap((clause, at) => branch(clause.body, at === 0 ? comparedBy(clause, subject, scope) : undefined));
      }
      case 'call':
        return callOutcomesOf(e, scope);
      case 'match':
        return [{ value: boundTermOf(e.value, scope) }];
      case 'variable':
        return [{ value: variableTermOf(e, scope) }];
      case 'tuple':
        return [{ value: ['{}', ...e.items.map((item) => termOf(item, scope))] }];
      case 'binary':
        return [{ value: e.operator === '+' ? ['+', termOf(e.left, scope), termOf(e.right, scope)] : unknown(e) }];
      case 'atom':
        return [{ value: `:${e.value}` }];
      case 'integer':
        return [{ value: `${e.value}` }];
      case 'fn':
        return [{ value: ['fn', `${e.id}`] }];
      default: {
        const constant = e.kind === 'attribute' ? definitionOf(file, e) : e;
        return constant === e ? [{ value: unknown(e) }] : outcomesOf(constant, scope);
      }
    }
  }

  const parameters = Array.from({ length: def.arity }, (_, at) => `$${at}`);
  const outcomes = enter(clausesOf(def), parameters, new Map());
  return { outcomes, isComplete: isComplete && requests === 1 };
}
