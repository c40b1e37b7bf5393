import { conjunctsOf, testOutcomesAt } from '../../analysis/values/control-dependence';
import { areAllCallsKnown, calledFunction, definitionOf, localCallsOf } from '../../analysis/values/data-flow';
import { isStatementOrEachResult, isTruthTest } from '../../analysis/values/result-branches';
import {
  ancestorsOf,
  callsTo,
  type FileFacts,
  type FunctionDef,
  functionClauseOf,
  groupBy,
  onceFor,
  parentOf,
  textOf,
} from '../../elixir/facts';
import { type Call, type Capture, calledName, type Expr } from '../../elixir/ir';
import { insertAt, replace } from '../../lint/edits/basic';
import { suggestFix } from '../../lint/edits/code';
import type { Finding, Rule } from '../../lint/rule';

const connects = ['Node.connect/1', ':net_kernel.connect_node/1'];
const aliveChecks = ['Node.alive?', ':erlang.is_alive'];

export default {
  id: 'node-connect-result',
  summary: 'The result of connecting to a node is ignored, or `:ignored` is treated as success.',
  category: 'partition-tolerance',
  severity: 'info',
  hasSuggestions: true,
  whyNoEdit: 'Only you know what must happen when the connection fails: a retry, an error or a log line.',
  triggers: { calls: connects },

  *check(file) {
    for (const call of callsTo(file, connects)) {
      if (isTruthTest(file, call) && parentOf(file, call)?.kind !== 'match') yield truthinessFinding(file, call);
      else if (isStatementOrEachResult(file, call) && parentOf(file, call)?.kind !== 'match') yield ignoredResultFinding(call);
    }
    for (const capture of ['Node.connect', ':net_kernel.connect_node'].flatMap((name) => file.captures.get(name) ?? [])) {
      const parent = parentOf(file, capture);
      if (parent?.kind === 'call' && parent.name === 'each' && parent.module === 'Enum') yield ignoredResultFinding(capture);
    }
  },
} satisfies Rule;

function truthinessFinding(file: FileFacts, call: Call): Finding {
  const parent = parentOf(file, call);
  const edit =
    parent?.kind === 'unary' ? replace(parent.range, `${textOf(file, call.range)} != true`) : insertAt(call.range.end, ' == true');
  const check = aliveCheckFor(file, call);
  return {
    range: call.range,
    silencedBy: check && { message: 'This checks that distribution is started.', range: check.range },
    message:
      'Failed connection treated as success: connecting returns the truthy `:ignored` when distribution is not started. Compare the result with `true`.',
    suggestions: () => suggestFix('Compare with true', edit),
  };
}

/** Finds a `Node.alive?()` that rules out `:ignored`: at the call, or at every call of its private function. */
function aliveCheckFor(file: FileFacts, call: Call): Expr | undefined {
  const def = functionClauseOf(file, call)?.def;
  return aliveCheckAt(file, call) ?? (def && areAllCallsKnown(file, def) ? aliveCheckOfCallers(def, file) : undefined);
}

/** The calls of a wrapper are inlined, so `localCallsOf` does not find them. */
const connectsByWrapper = onceFor((file: FileFacts) =>
  groupBy(callsTo(file, connects), ({ replaces }) => replaces && calledFunction(file, replaces)),
);

const aliveCheckOfCallers = onceFor((def: FunctionDef, file: FileFacts): Expr | undefined => {
  const inlined = connectsByWrapper(file).get(def) ?? [];
  const checks = [...localCallsOf(file, def), ...inlined].map((site) => aliveCheckAt(file, site));
  return checks.every(Boolean) ? checks[0] : undefined;
});

function aliveCheckAt(file: FileFacts, call: Call): Expr | undefined {
  const conjunctions = [...ancestorsOf(file, call)].flatMap((e) => [conjunctsOf(e, true), conjunctsOf(e, false)]);
  const beside = conjunctions.filter((parts) => parts.some(([e, holds]) => holds && e === call)).flat();
  return [...testOutcomesAt(file, call), ...beside].find(
    ([e, holds]) => holds && aliveChecks.includes(calledName(definitionOf(file, e))),
  )?.[0];
}

function ignoredResultFinding(at: Call | Capture): Finding {
  return {
    range: at.range,
    message: 'Connection result ignored: a wrong cookie or node name goes unnoticed. Match `true`, or handle `false` and `:ignored`.',
  };
}
