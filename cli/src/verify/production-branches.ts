/** Resolves the branches on the Mix environment, as `check` reads them, to the code that production runs. */
import { directDefinitionsOf } from '../../../core/analysis/values/data-flow';
import { evaluate } from '../../../core/analysis/values/evaluation/evaluate';
import { type FileFacts, functionsIn, parentOf } from '../../../core/elixir/facts';
import type { Binary, Expr } from '../../../core/elixir/ir';
import {
  type BranchTest,
  evaluateBranchTest,
  isEnvironment,
  testOfCondition,
  testsOfFunction,
  testToReachChild,
} from '../../../core/project/branch-tests';
import { passesInEnvironment } from '../../../core/project/environment';
import { isOneOf } from '../../../core/text/one-of';

/** Maps each expression that the environment decides to what production runs in its place, which may be nothing. */
export function productionBranchesIn(file: FileFacts): ReadonlyMap<Expr, readonly Expr[]> {
  const replacements = new Map<Expr, readonly Expr[]>();
  for (const e of file.exprs) {
    const parts = replacementOf(file, e);
    if (parts) replacements.set(e, parts);
  }
  for (const [clause, test] of functionsIn(file).flatMap((def) => [...testsOfFunction(file, def)]))
    if (passesInProduction(test) === false) replacements.set(clause, []);
  return replacements;
}

/** Returns a test's outcome in production, if the environment decides it. A custom environment decides nothing, since it may be deployed. */
function passesInProduction(test: BranchTest): boolean | undefined {
  const isConstant = evaluateBranchTest(test, () => undefined) !== undefined;
  if (isConstant) return undefined;
  return evaluateBranchTest(test, (comparison) =>
    comparison.among.every((name) => isOneOf(name, 'dev', 'test', 'prod')) ? passesInEnvironment('prod', comparison) : undefined,
  );
}

const holdsInProduction = (file: FileFacts, condition: Expr): boolean | undefined => passesInProduction(testOfCondition(file, condition));

const readsEnvironment = (file: FileFacts, e: Expr): boolean =>
  isEnvironment(evaluate(file, e)) || holdsInProduction(file, e) !== undefined;

function replacementOf(file: FileFacts, e: Expr): readonly Expr[] | undefined {
  switch (e.kind) {
    case 'if': {
      const passes = holdsInProduction(file, e.condition);
      if (passes === undefined) return undefined;
      const taken = passes ? e.consequent : e.alternative;
      return taken ? [taken] : [];
    }
    case 'case':
    case 'cond': {
      const taken = e.clauses.find((clause) => passesInProduction(testToReachChild(file, e, clause)));
      return taken && [taken.body];
    }
    case 'clause': {
      const parent = parentOf(file, e);
      const all = [parent && testToReachChild(file, parent, e), e.guard && testOfCondition(file, e.guard)];
      return passesInProduction({ all }) === false ? [] : undefined;
    }
    case 'binary':
      return remainingOperands(file, e);
    // An attribute such as `@env Mix.env()` is inlined, so it counts only where production still reads it.
    case 'attribute-write':
      return readsEnvironment(file, e.value) ? [] : undefined;
    case 'attribute':
      return readsEnvironment(file, e) ? directDefinitionsOf(file, e) : undefined;
    default:
      return undefined;
  }
}

function remainingOperands(file: FileFacts, e: Binary): readonly Expr[] | undefined {
  if (!isOneOf(e.operator, 'and', '&&', 'or', '||')) return undefined;
  const parent = parentOf(file, e);
  const reachesRight = passesInProduction(testToReachChild(file, e, e.right));
  if (reachesRight) return [e.right];
  if (reachesRight === false) {
    const isUnused = parent?.kind === 'block' && (parent === file.script || parent.body.at(-1) !== e);
    return isUnused ? [] : [e.left];
  }
  const isBoolean = isOneOf(e.operator, 'and', 'or') || (parent?.kind === 'if' && parent.condition === e);
  const neutral = isOneOf(e.operator, 'and', '&&');
  return isBoolean && holdsInProduction(file, e.right) === neutral ? [e.left] : undefined;
}
