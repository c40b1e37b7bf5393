/** Finds the branches that run when the lookup of a named process finds nothing. */

import { type FileFacts, parentOf } from '../../elixir/facts';
import { type Expr, isAtom } from '../../elixir/ir';
import { resultOccurrencesOf } from './result-branches';

/** A lookup call, and the value that it returns when nothing is found. */
interface Lookup {
  readonly call: Expr;
  readonly absent: 'undefined' | 'nil' | 'false' | 'empty';
}

/** Returns the branches of a `case`, `with`, `if` or `||` that test for the not-found value. A catch-all clause does not count. */
export function notFoundBranches(file: FileFacts, lookup: Lookup): readonly Expr[] {
  return resultOccurrencesOf(file, lookup.call).flatMap((answer) => branchesFor(file, answer, lookup));
}

function branchesFor(file: FileFacts, answer: Expr, { absent }: Lookup): readonly Expr[] {
  const parent = parentOf(file, answer);
  const isFalsy = absent === 'nil' || absent === 'false';
  switch (parent?.kind) {
    case 'case':
      return parent.subject === answer ? parent.clauses.filter((c) => c.patterns.some((p) => isAbsent(p, absent))).map((c) => c.body) : [];
    case 'arrow':
      return parent.value === answer && isAbsent(parent.pattern, absent) ? codeAfter(file, parent) : [];
    case 'if':
      return parent.condition === answer && isFalsy ? [parent.alternative ?? []].flat() : [];
    case 'binary': {
      if (parent.operator === '||' && parent.left === answer && isFalsy) return [parent.right];
      const other = parent.left === answer ? parent.right : parent.left;
      return isAbsent(other, absent) ? branchesOfTest(file, parent, parent.operator) : [];
    }
    case 'unary':
      return isFalsy && /^(?:not|!)$/.test(parent.operator) ? branchesOfTest(file, parent, '==') : [];
    case 'call':
      return (absent === 'empty' ? parent.name === 'empty?' : parent.name === 'is_nil' && absent === 'nil')
        ? branchesOfTest(file, parent, '==')
        : [];
    default:
      return [];
  }
}

/** Returns the not-found branch of an `if` or `with` whose condition is a test such as `result == :undefined`. */
function branchesOfTest(file: FileFacts, test: Expr, operator: string): readonly Expr[] {
  const holder = parentOf(file, test);
  if (holder?.kind === 'arrow' && /^[=!]==?$/.test(operator))
    return isAtom(holder.pattern, String(operator.startsWith('='))) ? codeAfter(file, holder) : [];
  if (holder?.kind !== 'if' || holder.condition !== test) return [];
  return /^[=!]==?$/.test(operator) ? [(operator.startsWith('=') ? holder.consequent : holder.alternative) ?? []].flat() : [];
}

/** Returns the code that runs if this step of a `with` matches. */
function codeAfter(file: FileFacts, step: Expr): readonly Expr[] {
  const holder = parentOf(file, step);
  return holder?.kind === 'with' ? [...holder.steps.slice(holder.steps.indexOf(step) + 1), holder.body] : [];
}

function isAbsent(pattern: Expr, absent: Lookup['absent']): boolean {
  // `empty` also accepts `:undefined`, which old versions of a registry may return.
  if (absent === 'empty' && pattern.kind === 'list') return pattern.items.length === 0 && !pattern.tail;
  return pattern.kind === 'atom' && pattern.value === (absent === 'empty' ? 'undefined' : absent);
}
