import { callSitesOf, everyCallSeen, reachedFrom } from '../../analysis/values/data-flow';
import { namesThisNode } from '../../analysis/values/known-functions';
import { type FileFacts, type FunctionDef, functionClauseOf, textOf } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import { doesAny, libraryFunctionOf } from '../../libraries/functions';
import { renameCall } from '../../lint/edits/code';
import type { Rule, Suggestion } from '../../lint/rule';
import type { TextEdit } from '../../text/positions';
import { diffCallbacks } from './analysis/tracker';

export default {
  id: 'tracker-diff-cluster-broadcast',
  summary: 'A callback that runs on every node broadcasts cluster-wide, so each event arrives once per node.',
  category: 'correctness',
  severity: 'info',
  fixable: 'unsafe',
  hasSuggestions: true,
  triggers: { words: ['handle_diff', 'handle_metas'] },

  *check(file) {
    for (const { def, calls: all } of diffCallbacks(file)) {
      const calls = all.filter((call) => call.kind === 'call');
      if (calls.some(namesThisNode)) continue;
      const broadcasts = calls.filter((call) => doesAny(call, 'tells all nodes'));
      const isInCallback = (call: Call): boolean => functionClauseOf(file, call)?.def === def;
      for (const call of broadcasts.slice(0, 1)) {
        const isOwn = isInCallback(call);
        // Others may call another function, and mean every node.
        const edits = broadcasts.filter(isInCallback).flatMap((each) => makeLocal(file, each) ?? []);
        const fix = edits.length === broadcasts.length && { title: 'Broadcast to this node only', edits };
        yield {
          range: call.callee,
          message: `Duplicate broadcasts: \`${def.name}/${def.arity}\` runs on every node, so subscribers receive each event once per node. Use \`local_broadcast\`.`,
          ...(!isOwn && { related: [{ message: 'Called for each change on every node.', range: def.nameRange }] }),
          ...(fix ? { fix } : { suggestions: () => localSuggestions(file, def, broadcasts) }),
        };
      }
    }
  },
} satisfies Rule;

/** Also in private functions, as long as only the callback leads there. */
function localSuggestions(file: FileFacts, callback: FunctionDef, broadcasts: readonly Call[]): readonly Suggestion[] {
  const defsOf = (calls: readonly Call[]) => calls.flatMap((call) => functionClauseOf(file, call)?.def ?? []);
  const callers = reachedFrom(defsOf(broadcasts), (def) => (def === callback ? [] : defsOf(callSitesOf(file, def))));
  const edits = broadcasts.flatMap((call) => makeLocal(file, call) ?? []);
  const isOwn = [...callers].every((def) => def === callback || everyCallSeen(file, def));
  return isOwn && edits.length === broadcasts.length ? [{ title: 'Broadcast to this node only', edits }] : [];
}

/** The local functions cannot fail, and have no name with `!`. */
function makeLocal(file: FileFacts, call: Call): TextEdit | undefined {
  const local = libraryFunctionOf(call)?.locally;
  return local && textOf(file, call.callee).endsWith(call.name) ? renameCall(call, local) : undefined;
}
