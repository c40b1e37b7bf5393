import { codeAround } from '../../analysis/summaries/project-code';
import { testedValuesIn } from '../../analysis/values/control-dependence';
import { calledFunction } from '../../analysis/values/data-flow';
import { type ForwardFlow, patternVariableUses, traceForward } from '../../analysis/values/flow/forward';
import { storageWritesOf } from '../../analysis/values/flow/places';
import { isLogged } from '../../analysis/values/logging';
import { isDiscarded } from '../../analysis/values/result-branches';
import { enclosing, type FileFacts, functionClauseOf, parentOf } from '../../elixir/facts';
import { type Call, calledName } from '../../elixir/ir';
import { noEdit, offering } from '../../lint/edits/attempt';
import type { Rule } from '../../lint/rule';
import { conditionValuesIn, nondeterminismBehindCalls, nondeterminismOf, nondeterminismReason } from './analysis/nondeterminism';
import { groupCallsInApply, isReplicaStorageCall, isWrittenByMachine, machinesIn } from './analysis/ra';
import { commandSuggestions, metaSuggestions, metaTimeFix } from './edits/ra-meta';

export default {
  id: 'ra-machine-nondeterministic',
  summary: 'The `apply/3` of a `:ra` machine uses a value that differs between replicas.',
  category: 'consistency',
  severity: 'error',
  fixable: 'unsafe',
  hasSuggestions: true,
  reportsAtOrigin: true,
  whyNoEdit: 'The value cannot come from `meta` or the command without a change to its meaning, or to other code.',
  triggers: { words: ['apply'], pattern: /\bdef apply\b/ },

  *check(file, context) {
    for (const machine of machinesIn(file, context)) {
      const code = codeAround(file, context.project);
      const behind = nondeterminismBehindCalls(code, file, machine);
      const reasonOf = (call: Call) => nondeterminismReason(call) ?? behind.get(call)?.found.why;
      const byReason = new Map(groupCallsInApply(file, machine, reasonOf));
      const causeOf = (call: Call) => reasonOf(call) && (neverReachesState(file, call) ? harmlessReason : reasonOf(call));
      const readsStorage = (call: Call) =>
        isReplicaStorageCall(file, machine, call) || isWrittenByMachine(code, file, machine, behind.get(call)?.found.name);
      for (const [why, calls] of groupCallsInApply(file, machine, causeOf)) {
        const tested = conditionValuesIn(machine, file);
        // If the machine has per-replica storage, a local read made through a wrapper is assumed to use that storage too.
        const hasStorage = calls.some(readsStorage);
        const foreign = calls.filter((each) => !readsStorage(each) && !(hasStorage && (each.replaces || behind.has(each))));
        const worst = foreign.length > 0 ? foreign : calls;
        const call = worst.find((each) => tested.has(each)) ?? worst[0] ?? calls[0];
        const source = behind.get(call);
        const { name, isOnlyStored } = source?.found ?? nondeterminismOf(file, call) ?? {};
        // An existing suppression comment or baseline entry may point at a harmless call of the same kind.
        const alike = (byReason.get(why) ?? calls).filter((each) => !behind.has(each));
        const other = alike.find((each) => tested.has(each)) ?? alike[0] ?? call;
        // An edit must replace all calls of a cause, and cannot reach those in other files.
        const foreignCall = calls.find((each) => behind.has(each));
        const fix = !foreignCall && metaTimeFix(file, machine, calls);
        yield {
          range: call.range,
          ...(other !== call && { alsoAt: other.range.origin ?? other.range }),
          silencedBy: why === harmlessReason ? { message: `The value ${harmlessReason}.`, range: call.range } : undefined,
          message: `Nondeterministic Raft machine: \`${name}\` ${why}, so replicas diverge. Use a value from \`meta\` or the command.`,
          ...(isOnlyStored && !tested.has(call) && { severity: 'warning' }),
          ...(foreign.length === 0 && { severity: 'info' }),
          related: [
            ...(source ? [{ message: `The call leads to \`${name}\` here.`, ...source.at }] : []),
            ...calls.filter((other) => other !== call).map(({ range }) => ({ message: 'Another nondeterministic call.', range })),
          ],
          ...(fix
            ? { fix }
            : offering(() =>
                foreignCall
                  ? noEdit(
                      'The value is read here, in another file, which code outside the machine may use too.',
                      behind.get(foreignCall)?.at,
                    )
                  : [...metaSuggestions(file, machine, calls), ...commandSuggestions(file, context.project, calls)],
              )),
        };
      }
    }
  },
} satisfies Rule;

const harmlessReason = 'never reaches the state of the machine';

/**
 * Whether the call's result flows only into effects, logs and telemetry, or selects a module to call. A configured module is assumed to be
 * the same on every replica, like the code itself.
 */
function neverReachesState(file: FileFacts, call: Call): boolean {
  const { sinks, open, isCut } = traceForward(file, nonStateFlow, [[call, []]]);
  return sinks.length > 0 && open.length === 0 && !isCut;
}

/**
 * Follows everything that is computed from a value or selected by it. A use that may change the state ends up in the trace's `open` list.
 */
const nonStateFlow: ForwardFlow<true> = {
  stopAt: (file, by) => by.kind === 'call' && !calledFunction(file, by),
  to(file, { kind, by, e, path }) {
    if (kind === 'returned') return functionClauseOf(file, by)?.def.name === 'apply' ? path[0]?.startsWith('2/3') || undefined : [];
    if (isLogged(file, by) || calledName(by) === ':telemetry.execute' || (by.kind === 'call' && by.receiver === e)) return true;
    if (kind === 'pattern' && parentOf(file, by)?.kind === 'match' && testedValuesIn(by).length === 0) return patternVariableUses(file, by);
    const next = kind === 'operand' || by.kind === 'if' ? by : enclosing(file, by, 'case', 'cond', 'with', 'for', 'fn');
    if (!next || isDiscarded(file, next) || (next.kind === 'unary' && next.operator === '^')) return undefined;
    return next.kind === 'call' && storageWritesOf(file, next).length > 0 ? undefined : [[next, []]];
  },
};
