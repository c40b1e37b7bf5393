import { hasClauseForMessage, mayHaveHiddenClauses } from '../../analysis/processes/received-messages';
import { codeAround } from '../../analysis/summaries/project-code';
import { testedValuesIn, testOutcomesAt } from '../../analysis/values/control-dependence';
import { clausesOf, dependsOn, exprsRunBy, localCallsOf } from '../../analysis/values/data-flow';
import { constantOf } from '../../analysis/values/evaluation/evaluate';
import { mayComeFrom } from '../../analysis/values/origins';
import { branchesMatchingResultOf } from '../../analysis/values/result-branches';
import { callsTo, enclosing, exprsIn, type FileFacts, functionClauseOf, type ModuleDef, moduleOf } from '../../elixir/facts';
import { atomOrTagOf, type Call, type Clause, type Expr, isAtom, labelOf } from '../../elixir/ir';
import type { RelatedPlace, Rule } from '../../lint/rule';
import { lookupFunctions, ownRegistration, registrationsIn } from '../../project/usage/cluster-names';
import { getOrCreate } from '../../text/collections';
import { onlyChoosesWinner } from './analysis/resolvers';

/** Maps each `:global` resolver that notifies instead of killing to the size of the tuple that it sends. */
const messageSizeByResolver: Readonly<Record<string, 2 | 3>> = { random_notify_name: 2, notify_all_name: 3 };

export default {
  id: 'global-conflict-message-unhandled',
  summary: 'The loser of a `:global` name conflict keeps running: it does not handle the message of its resolver, or gets none.',
  category: 'partition-tolerance',
  severity: 'warning',
  whyNoEdit: "Stopping the loser may not be enough: its supervisor may restart it, and its `terminate/2` may undo the winner's work.",
  triggers: { calls: [':global.register_name', ':global.re_register_name'] },

  *check(file, { project }) {
    for (const { call, resolver } of registrationsIn(file)) {
      const module = moduleOf(file, call);
      if (!resolver || !module || ownRegistration(file, module)?.at !== call || mayHaveHiddenClauses(module)) continue;
      if (onlyChoosesWinner(file, codeAround(file, project), resolver)) {
        yield {
          range: resolver.range,
          silencedBy: ownershipCheckOf(file, module, call),
          message:
            '`:global` resolver never stops the losing process: after a partition it only loses the name, so both keep running. Stop or notify the loser in the resolver.',
        };
      }
      const size = conflictMessageSizeOf(resolver);
      if (!size || hasClauseForMessage(file, module, 'global_name_conflict', size)) continue;
      const sent = size === 2 ? '`{:global_name_conflict, name}`' : '`{:global_name_conflict, name, other_pid}`';
      yield {
        range: resolver.range,
        message: `Unhandled name conflict: after a partition the loser only receives ${sent} and keeps running. Add a clause that stops it.`,
      };
    }
  },
} satisfies Rule;

/** Returns a lookup by which the holder can notice the loss, because it also compares a value with its own pid or node. */
function ownershipCheckOf(file: FileFacts, module: ModuleDef, registration: Call): RelatedPlace | undefined {
  const test = enclosing(file, registration, 'if');
  const onSuccess = branchesMatchingResultOf(file, registration).flatMap(({ pattern, body }) => (isAtom(pattern, 'yes') && body) || []);
  if (test?.consequent && dependsOn(file, test.condition, registration)) onSuccess.push(test.consequent);
  const won = new Set(exprsRunBy(file, onSuccess).flatMap((e) => (e.kind === 'atom' ? e.value : [])));
  const known = new Map<string, boolean>();
  const isRunByHolder = (e: Expr): boolean => won.size === 0 || mayRunInState(file, e, won, known);
  const name = constantOf(file, registration.args[0]);
  const isOfName = ({ args }: Call): boolean => !name || (constantOf(file, args.at(-1)) ?? name) === name;
  const comparedIn = (e: Expr): readonly Expr[] => {
    if (e.kind === 'binary') return /^[=!]==?$/.test(e.operator) ? [e.left, e.right] : [];
    return e.kind === 'unary' && e.operator === '^' ? [e.operand] : [];
  };
  const lookup = callsTo(file, lookupFunctions, module).find((call) => isOfName(call) && isRunByHolder(call));
  const isChecked =
    lookup &&
    exprsIn(file, module)
      .flatMap(comparedIn)
      .some((e) => mayComeFrom(file, e, 'self', 'this-node') && isRunByHolder(e));
  return isChecked ? { message: 'The process checks whether it still has the name.', range: lookup.callee } : undefined;
}

/**
 * Whether `e` may run in the state whose keys and values are `atoms`, judging by tests of a field and by the heads of callbacks.
 * `known` keeps the answers for helper functions.
 */
function mayRunInState(file: FileFacts, e: Expr, atoms: ReadonlySet<string>, known: Map<string, boolean>, hops = 2): boolean {
  const isOfState = (part: Expr): boolean => atoms.has(labelOf(part));
  const isRuledOut = testOutcomesAt(file, e).some(([test, holds]) => {
    const [field, value] = test.kind === 'binary' && test.operator === '==' ? [test.left, test.right] : [test];
    return field.kind === 'field' && isOfState(field) && holds !== (!value || isOfState(value));
  });
  const own = functionClauseOf(file, e);
  if (isRuledOut || !own) return !isRuledOut;
  if (!own.def.callback) {
    const key = `${own.def.name}/${own.def.arity} ${hops}`;
    const callers = hops > 0 && !known.has(key) ? localCallsOf(file, own.def) : [];
    return getOrCreate(known, key, () => callers.length === 0 || callers.some((call) => mayRunInState(file, call, atoms, known, hops - 1)));
  }
  const takesState = ({ patterns }: Clause): boolean => {
    const tested = patterns.slice(-1).flatMap(testedValuesIn);
    const isTaken = tested.length === 0 ? patterns === own.clause.patterns : tested.some(isOfState);
    return isTaken && atomOrTagOf(patterns[0]) === atomOrTagOf(own.clause.patterns[0]);
  };
  return clausesOf(own.def).find(takesState) === own.clause;
}

function conflictMessageSizeOf(resolver: Expr): 2 | 3 | undefined {
  return resolver.kind === 'capture' && resolver.module === ':global' ? messageSizeByResolver[resolver.name] : undefined;
}
