/** What type tests such as `is_binary(x)` show about a value at the place where it is used. */

import { ancestorPairsOf, type FileFacts } from '../../elixir/facts';
import { type Clause, calledName, descendants, type Expr } from '../../elixir/ir';
import { bindingOf } from './bindings';
import { conditionsAt, conjunctsOf, testOutcomesAt } from './control-dependence';
import { sameValue } from './data-flow';

const textTestPattern = /\.is_(?:binary|bitstring|list)$|^String\.valid\?$/;
const typeTestPattern = /\.is_(?:atom|binary|bitstring|list)$|^String\.valid\?$/;

/**
 * Whether a test of its type may keep a string from reaching `e`, as in the `else` of `if is_binary(name)` or `if name`. False in a branch that only
 * strings reach, and if only other values are tested.
 */
export function mayExcludeStrings(file: FileFacts, e: Expr): boolean {
  const pairs = [...ancestorPairsOf(file, e)];
  const isSame = (use: Expr, name: Expr): boolean => bindingOf(file, use)?.at === name || sameValue(file, use, name);
  const cases = pairs.flatMap(([above, below]) => {
    if ((above.kind !== 'case' && above.kind !== 'fn') || below.kind !== 'clause') return [];
    const subjects = above.kind === 'case' ? [above.subject] : [];
    const at = subjects.some((subject) => isSame(e, subject)) ? 0 : below.patterns.findIndex((pattern) => isSame(e, pattern));
    const names = [...subjects, ...above.clauses.flatMap(({ patterns }) => patterns[at] ?? [])];
    return at < 0 ? [] : { names, own: below, earlier: above.clauses.slice(0, above.clauses.indexOf(below)) };
  });
  // The subject of a `case`, or an argument of a `fn`, and the variables that the clauses bind to it are one value.
  const names = [e, ...cases.flatMap((each) => each.names)];
  const isTest = (test: Expr, pattern: RegExp): boolean =>
    test.kind === 'call' && pattern.test(calledName(test)) && names.some((name) => test.args.some((arg) => isSame(arg, name)));
  const guards = pairs.flatMap(([above]) => (above.kind === 'clause' || above.kind === 'arrow' ? (above.guard ?? []) : []));
  const certain = [...testOutcomesAt(file, e), ...cases.flatMap(({ own }) => (own.guard ? conjunctsOf(own.guard, true) : []))];
  if (certain.some(([test, holds]) => holds && isTest(test, textTestPattern))) return false;
  const earlierGuards = cases.flatMap(({ earlier }) => earlier.flatMap(({ guard }) => guard ?? []));
  const tests = [
    ...guards,
    ...earlierGuards,
    ...pairs.flatMap(([above, below]) => conditionsAt(above, below)),
    ...certain.map(([test]) => test),
  ];
  return (
    certain.some(([test, holds]) => (holds ? isTest(test, /\.is_nil$/) : isSame(e, test))) ||
    cases.some(({ earlier }) => earlier.some(matchesStrings)) ||
    tests.some((test) => [...descendants(test)].some((part) => isTest(part, typeTestPattern)))
  );
}

/** Matches a clause such as `"" <> name ->` or `<<name::binary>> ->`. */
const matchesStrings = ({ patterns }: Clause): boolean =>
  patterns.some((pattern) =>
    [...descendants(pattern)].some((part) => part.kind === 'bitstring' || (part.kind === 'binary' && part.operator === '<>')),
  );
