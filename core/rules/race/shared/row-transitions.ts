/** Ecto: updates that move a row on from the state in which it was read, and do not ask whether it is still in it. */

import { bindingOf } from '../../../analysis/bindings';
import { branchesAround, dependenciesOf, precedes, resultsOf, sameValue } from '../../../analysis/values';
import { ancestorsOf, type FileFacts, functionClauseOf, onceFor, parentOf } from '../../../elixir/facts';
import { type Block, type Call, type Clause, descendants, type Expr, type If } from '../../../elixir/ir';
import type { ProjectFacts } from '../../../project/project';
import { isRepo } from './commits';
import { calleeOf } from './repo-conditional-inserts';
import { type Placed, resolve, type Scope, textOf, updatesBy } from './row-updates';

export interface Transition {
  readonly row: Expr;
  /** The call in this file that updates the row, itself or through functions of the project. */
  readonly update: Call;
  readonly field: string;
  /** What lets only rows in the old state pass: after the update it would not. */
  readonly test: Expr;
  /** The code that only runs where the test lets the row pass. */
  readonly guarded: Expr;
  /** The query that asks for the old state. */
  readonly read?: Call;
}

export function transitionsIn(file: FileFacts, project: ProjectFacts | undefined): readonly Transition[] {
  return file.exprs.flatMap((update): readonly Transition[] => {
    if (update.kind !== 'call' || !functionClauseOf(file, update)) return [];
    const scope = { file };
    for (const { row, fields } of updatesBy({ scope, e: update }, project)) {
      for (const [field, value] of row.scope === scope ? fields : []) {
        const test = new Guard(file, project, row.e, field, value).around(update);
        if (test) return [{ row: row.e, update, field, ...test }];
      }
    }
    return [];
  });
}

type Test = Pick<Transition, 'test' | 'guarded' | 'read'>;

/** Looks for what a row passes only as long as a field of it is not yet what an update makes it. */
class Guard {
  /** What the field is set to; undefined where it is computed, and so is not `nil`. */
  private readonly set: string | undefined;

  constructor(
    private readonly file: FileFacts,
    private readonly project: ProjectFacts | undefined,
    private readonly row: Expr,
    private readonly field: string,
    value: Placed,
  ) {
    this.set = textOf(resolve(value).e);
  }

  around(update: Call): Test | undefined {
    for (const { branch, within } of branchesAround(this.file, update)) {
      const test = this.ofBranch(branch, within, update);
      if (test) return { test, guarded: branch.kind === 'with' ? branch : within };
    }
    for (const block of ancestorsOf(this.file, update)) {
      const test = block.kind === 'block' ? exitsOf(block).find((e) => precedes(this.file, e, update) && this.isLeft(e)) : undefined;
      if (test) return { test, guarded: block };
    }
    return this.ofRow(update);
  }

  /** `if order.paid_at, do: Repo.rollback(:paid)` */
  private isLeft({ condition, consequent, alternative }: If): boolean {
    const scope = { file: this.file };
    return (
      (consequent !== undefined && leaves(consequent) && this.fails(scope, condition, false)) ||
      (alternative !== undefined && leaves(alternative) && this.fails(scope, condition, true))
    );
  }

  private ofBranch(branch: Expr, within: Expr | Clause, update: Call): Expr | undefined {
    const scope = { file: this.file };
    switch (branch.kind) {
      case 'if':
        return this.fails(scope, branch.condition, within === branch.consequent) ? branch.condition : undefined;
      case 'cond': {
        const at = (branch.clauses as readonly Expr[]).indexOf(within);
        return branch.clauses
          .slice(0, at + 1)
          .flatMap(({ patterns }) => patterns)
          .find((condition, i) => this.fails(scope, condition, i === at));
      }
      case 'case': {
        const at = (branch.clauses as readonly Expr[]).indexOf(within);
        const own = branch.clauses[at]?.patterns[0];
        if (own && this.refuses(scope, own, branch.subject)) return own;
        const before = branch.clauses.slice(0, Math.max(at, 0)).flatMap(({ patterns, guard }) => (guard ? [] : patterns));
        return this.isField(scope, branch.subject)
          ? before.find((pattern) => textOf(pattern) === this.set && this.set !== undefined)
          : undefined;
      }
      case 'with':
        return branch.steps.find(
          (step) => step.kind === 'arrow' && step.range.end <= update.range.start && this.refuses(scope, step.pattern, step.value),
        );
      default:
        return undefined;
    }
  }

  /** Where the row comes from: `%Order{paid_at: nil} = order`, `where: is_nil(o.paid_at)`. */
  private ofRow(update: Call): Test | undefined {
    const binding = this.row.kind === 'variable' ? bindingOf(this.file, this.row) : undefined;
    const clause = functionClauseOf(this.file, update)?.clause;
    if (!binding || !clause) return undefined;
    const guarded = binding.clause?.body ?? clause.body;
    const holder = parentOf(this.file, binding.at);
    if (holder?.kind === 'match' && [holder.pattern, holder.value].some((pattern) => this.hasOther(pattern)))
      return { test: holder, guarded };
    if (clause.guard && this.fails({ file: this.file }, clause.guard, true)) return { test: clause.guard, guarded };
    if (binding.source.from !== 'value' && binding.source.from !== 'element') return undefined;
    const read = [...dependenciesOf(this.file, binding.source.expr)].find(
      (e): e is Call => e.kind === 'call' && isRepo(e) && /^(?:one|all|get_by)!?$/.test(e.name),
    );
    const test = read && [...dependenciesOf(this.file, read)].find((e) => this.fails(undefined, e, true));
    return test && { test, guarded, read };
  }

  /** Whether the row would not match any more: `:pending <- order.status`, `%{status: :pending} <- order`, `:ok <- check(order)`. */
  private refuses(scope: Scope, pattern: Expr, value: Expr): boolean {
    if (pattern.kind === 'tuple' && value.kind === 'tuple')
      return pattern.items.some((item, i) => value.items[i] !== undefined && this.refuses(scope, item, value.items[i]));
    if (this.isRow(scope, value)) return this.hasOther(pattern);
    if (this.isField(scope, value)) return this.isOther(pattern);
    const answer = textOf(pattern);
    if (answer === 'true' || answer === 'false') return this.fails(scope, value, answer === 'true');
    return answer === 'ok' && value.kind === 'call' && this.isRefusedBy(scope, value, (result) => textOf(result) === 'ok');
  }

  /** Whether a function of the project answers so only as long as the row is in the old state. */
  private isRefusedBy(scope: Scope, call: Call, isYes: (result: Expr) => boolean): boolean {
    const callee = isRepo(call) ? undefined : calleeOf({ file: scope.file, call }, this.project);
    const at = call.args.findIndex((arg) => this.isRow(scope, arg));
    if (!callee || at < 0) return false;
    const inner = { file: callee.file, given: { by: scope, args: call.args } };
    const yes = callee.def.clauses.filter(({ clause }) => resultsOf(clause.body).some(isYes));
    return (
      yes.length > 0 &&
      yes.every(({ clause }) => {
        const { body, patterns, guard } = clause;
        if ((patterns[at] && this.hasOther(patterns[at])) || (guard && this.fails(inner, guard, true))) return true;
        return (
          body.kind === 'if' && this.fails(inner, body.condition, body.consequent !== undefined && resultsOf(body.consequent).some(isYes))
        );
      })
    );
  }

  /** Whether a condition that was true, or false, is not so any more after the update. In a query (no scope) each row has the field. */
  private fails(scope: Scope | undefined, e: Expr, wasTrue: boolean, hops = 3): boolean {
    if (this.isField(scope, e)) return scope !== undefined && (this.set === 'nil' || this.set === 'false') === wasTrue;
    if (e.kind === 'unary') return /^(?:not|!)$/.test(e.operator) && this.fails(scope, e.operand, !wasTrue, hops);
    if (e.kind === 'binary') {
      const { operator, left, right } = e;
      if (/^(?:and|&&|or|\|\|)$/.test(operator)) {
        const parts = [left, right];
        const isAny = /^(?:and|&&)$/.test(operator) === wasTrue;
        return isAny
          ? parts.some((part) => this.fails(scope, part, wasTrue, hops))
          : parts.every((part) => this.fails(scope, part, wasTrue, hops));
      }
      const other = this.isField(scope, left) ? right : this.isField(scope, right) ? left : undefined;
      if (!other) return false;
      if (operator === 'in')
        return (
          other.kind === 'list' &&
          (wasTrue ? other.items.every((item) => this.isOther(item)) : other.items.some((item) => this.isSame(item)))
        );
      if (/^===?$/.test(operator)) return wasTrue ? this.isOther(other) : this.isSame(other);
      return /^!==?$/.test(operator) && (wasTrue ? this.isSame(other) : this.isOther(other));
    }
    if (e.kind !== 'call') return false;
    if (e.name === 'is_nil') return e.args[0] !== undefined && this.isField(scope, e.args[0]) && (this.set !== 'nil') === wasTrue;
    if (!scope || hops === 0 || !e.args.some((arg) => this.isRow(scope, arg))) return false;
    const callee = calleeOf({ file: scope.file, call: e }, this.project);
    const [only, ...others] = callee?.def.clauses ?? [];
    if (callee && only && others.length === 0)
      return this.fails({ file: callee.file, given: { by: scope, args: e.args } }, only.clause.body, wasTrue, hops - 1);
    return wasTrue && this.isRefusedBy(scope, e, (result) => textOf(result) !== 'false');
  }

  private isRow(scope: Scope, e: Expr): boolean {
    const at = resolve({ scope, e });
    return at.scope.file === this.file && (at.e === this.row || sameValue(this.file, at.e, this.row));
  }

  private isField(scope: Scope | undefined, e: Expr): boolean {
    return e.kind === 'field' && e.name === this.field && (scope ? this.isRow(scope, e.subject) : e.subject.kind === 'variable');
  }

  /** Whether a pattern of the row asks for another value of the field. */
  private hasOther(pattern: Expr): boolean {
    return [...descendants(pattern)].some(
      (e) => e.kind === 'map' && e.pairs.some(({ key, value }) => textOf(key) === this.field && this.isOther(value)),
    );
  }

  /** Whether a constant is certainly not what the field is set to. */
  private isOther(e: Expr): boolean {
    const text = textOf(e);
    return text !== undefined && text !== this.set && (this.set !== undefined || text === 'nil' || text === 'false');
  }

  private isSame(e: Expr): boolean {
    return this.set !== undefined && textOf(e) === this.set;
  }
}

/** Whether code ends the function or the transaction. */
const leaves = (code: Expr): boolean => resultsOf(code).every((e) => e.kind === 'call' && /^(?:raise|throw|rollback|exit)$/.test(e.name));

/** The conditions in a block on which it is left. */
const exitsOf = onceFor((block: Block) =>
  block.body.filter((e): e is If => e.kind === 'if' && [e.consequent, e.alternative].some((code) => code !== undefined && leaves(code))),
);
