import { enclosingRunnersOf } from '../../analysis/calls/call-graph';
import { callBehind } from '../../analysis/values/bindings';
import { isLogged } from '../../analysis/values/logging';
import { statementsAfter } from '../../analysis/values/result-branches';
import { ancestorsOf, callsTo, type FileFacts } from '../../elixir/facts';
import { type Call, callsBelow } from '../../elixir/ir';
import { genServerLikeModules } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import { stopIfRunningSuggestions } from './edits/exit';

const stopFunctions = [...genServerLikeModules, 'Agent', 'Supervisor', 'DynamicSupervisor'].map((module) => `${module}.stop`);

export default {
  id: 'stop-of-found-process',
  summary: 'A process is stopped after a lookup, and the caller crashes if it has already exited.',
  category: 'availability',
  severity: 'info',
  hasSuggestions: true,
  whyNoEdit: 'The edit covers only a plain call of `stop` in a function of a module.',
  triggers: { calls: stopFunctions },

  *check(file) {
    for (const call of callsTo(file, stopFunctions)) {
      if (!targetComesFromLookup(file, call) || enclosingRunnersOf(file, call).includes('catch') || !hasWorkAfter(file, call)) continue;
      yield {
        range: call.callee,
        message:
          'Race between lookup and stop: if the process has already exited, this exits with `:noproc` and the code after it never runs. Catch `:exit`.',
        suggestions: () => stopIfRunningSuggestions(file, call),
      };
    }
  },
} satisfies Rule;

function targetComesFromLookup(file: FileFacts, { args: [target] }: Call): boolean {
  const call = callBehind(file, target);
  return [call, call?.replaces].some((each) => /^(?:whereis|lookup)(?:_|$)/.test(each?.name ?? ''));
}

/** Whether any call other than logging follows in the function. */
const hasWorkAfter = (file: FileFacts, call: Call): boolean =>
  [call, ...ancestorsOf(file, call)].flatMap((e) => statementsAfter(file, e).flatMap(callsBelow)).some((next) => !isLogged(file, next));
