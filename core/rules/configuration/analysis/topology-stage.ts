/** Detects topologies that are selected only outside production, including by a project-specific check such as `stage == :test`. */

import { callPathsTo, sameFileUses } from '../../../analysis/solver/call-paths';
import { stepsMatchedBefore } from '../../../analysis/values/control-dependence';
import { clausesOf } from '../../../analysis/values/data-flow';
import { evaluate } from '../../../analysis/values/evaluation/evaluate';
import { listOf, textOf } from '../../../analysis/values/evaluation/value';
import { ancestorPairsOf, type FileFacts, functionClauseOf } from '../../../elixir/facts';
import { type Clause, type Expr, isAtom, pairsOf } from '../../../elixir/ir';
import { environmentBit, environmentsAt, singleEnvironmentOf } from '../../../project/environment';
import { type TopologyExpr, topologiesIn } from '../../../project/topologies';

/** Whether the topology is used only in tests, or is not used in production and the file defines another topology. */
export function isDevOrTestTopology(file: FileFacts, topology: TopologyExpr): boolean {
  const stages = topology.environment === 'test' ? environmentBit('test') : stagesUsingValue(file, topology.options);
  return stages === environmentBit('test') || ((stages & environmentBit('prod')) === 0 && topologiesIn(file).length > 1);
}

const allStages = environmentBit('dev') | environmentBit('test') | environmentBit('prod');

/** Returns a bit mask of the environments in which the value is used, judging by the conditions and keys that select it. */
function stagesUsingValue(file: FileFacts, e: Expr): number {
  const { callers } = sameFileUses(file);
  const ways = callPathsTo([{ use: e, stages: stagesAllowedByEnclosingCode(file, e) }], {
    callers({ use, stages }) {
      const uses = callers(use);
      return uses.length > maxUses ? [] : uses.map((next) => ({ use: next, stages: stages & stagesAllowedByEnclosingCode(file, next) }));
    },
    limits: { hops: 3 },
  });
  return [...ways].reduce((sum, { site, end }) => (end ? sum | site.stages : sum), 0);
}

function stagesAllowedByEnclosingCode(file: FileFacts, e: Expr): number {
  const environment = singleEnvironmentOf(environmentsAt(file, e));
  let stages = environment ? environmentBit(environment) : allStages;
  for (const [parent, child] of ancestorPairsOf(file, e)) stages &= stagesSelectedBy(file, parent, child);
  for (const { pattern, value } of stepsMatchedBefore(file, e))
    stages &=
      isAtom(pattern, 'true') || isAtom(pattern, 'false')
        ? stagesWhere(file, value, isAtom(pattern, 'true'))
        : stageOf(file, pattern) || allStages;
  const own = functionClauseOf(file, e);

  return own ? stages & stagesOfClause(file, own.clause, clausesOf(own.def)) : stages;
}

const maxUses = 8;

const stageOf = (file: FileFacts, e: Expr | undefined): number =>
  e && e.kind !== 'variable' ? environmentBit(textOf(evaluate(file, e)) ?? '') : 0;

function stagesSelectedBy(file: FileFacts, parent: Expr, child: Expr): number {
  if (child.kind === 'pair') {
    // A key selects an environment only if a sibling key names another one. A lone topology named `test` is started everywhere.
    const own = stageOf(file, child.key);
    return own && pairsOf(parent).some(({ key }) => stageOf(file, key) & ~own) ? own : allStages;
  }
  if (parent.kind === 'if' && child !== parent.condition) return stagesWhere(file, parent.condition, child === parent.consequent);
  return (parent.kind === 'case' || parent.kind === 'cond') && child.kind === 'clause'
    ? stagesOfClause(file, child, parent.clauses)
    : allStages;
}

function stagesWhere(file: FileFacts, condition: Expr, isTrue: boolean): number {
  const { stages, holds } = parseStageTest(file, condition);
  return stages === 0 ? allStages : holds === isTrue ? stages : allStages & ~stages;
}

/** Returns a bit mask of the environments that the clause matches. A catch-all gets those that no other clause names. */
function stagesOfClause(file: FileFacts, clause: Clause, clauses: readonly Clause[]): number {
  const named = ({ patterns, guard }: Clause): number =>
    [...patterns, ...(guard ? [guard] : [])].reduce((sum, part) => {
      const { stages, holds } = parseStageTest(file, part);
      return sum | stageOf(file, part) | (holds ? stages : 0);
    }, 0);
  return named(clause) || allStages & ~clauses.slice(0, maxUses).reduce((sum, other) => sum | named(other), 0);
}

/**
 * Parses `stage == :test`, `stage != :prod` or `stage in [:dev, :test]`. Returns the environments named, and whether the test is true in
 * them.
 */
function parseStageTest(file: FileFacts, e: Expr): { readonly stages: number; readonly holds: boolean } {
  if (e.kind !== 'binary' || !/^(?:[=!]==?|in|not in)$/.test(e.operator)) return { stages: 0, holds: true };
  const values = e.operator.endsWith('in') ? listOf(evaluate(file, e.right)).items.map(({ expr }) => expr) : [e.left, e.right];
  return { stages: values.reduce((sum, value) => sum | stageOf(file, value), 0), holds: !/^(?:!|not)/.test(e.operator) };
}
