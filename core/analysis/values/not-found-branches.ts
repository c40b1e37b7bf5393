/** What runs where a search for a named process found none. */

import { type FileFacts, parentOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { answersOf } from './result-branches';

/** A search, and how its answer says that there is nothing. */
interface Lookup {
  readonly call: Expr;
  readonly absent: 'undefined' | 'nil' | 'false' | 'empty';
}

/** The code of the branches that run when nothing was found, wherever the answer is tested: `case`, `with`, `if`, `||`. */
export function notFoundBranches(file: FileFacts, lookup: Lookup): readonly Expr[] {
  return answersOf(file, lookup.call).flatMap((answer) => branchesFor(file, answer, lookup));
}

function branchesFor(file: FileFacts, answer: Expr, { absent }: Lookup): readonly Expr[] {
  const parent = parentOf(file, answer);
  const isFalsy = absent === 'nil' || absent === 'false';
  switch (parent?.kind) {
    case 'case':
      return parent.subject === answer ? parent.clauses.filter((c) => c.patterns.some((p) => isAbsent(p, absent))).map((c) => c.body) : [];
    case 'arrow': {
      const holder = parentOf(file, parent);
      if (holder?.kind !== 'with' || parent.value !== answer || !isAbsent(parent.pattern, absent)) return [];
      return [...holder.steps.slice(holder.steps.indexOf(parent) + 1), holder.body];
    }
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

/** Of `answer == :undefined` as a condition. */
function branchesOfTest(file: FileFacts, test: Expr, operator: string): readonly Expr[] {
  const holder = parentOf(file, test);
  if (holder?.kind !== 'if' || holder.condition !== test) return [];
  return /^[=!]==?$/.test(operator) ? [(operator.startsWith('=') ? holder.consequent : holder.alternative) ?? []].flat() : [];
}

function isAbsent(pattern: Expr, absent: Lookup['absent']): boolean {
  // Old versions of a registry may answer `:undefined`.
  if (absent === 'empty' && pattern.kind === 'list') return pattern.items.length === 0 && !pattern.tail;
  return pattern.kind === 'atom' && pattern.value === (absent === 'empty' ? 'undefined' : absent);
}
