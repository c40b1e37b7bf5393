import { cacheChangedBy, cacheTriggers } from '../../analysis/stores/local-caches';
import { summaryOf } from '../../analysis/summaries/summary-reads';
import { isWholeOf, statementOf } from '../../analysis/values/result-branches';
import { type FileFacts, onceFor } from '../../elixir/facts';
import { hasPart } from '../../elixir/ir';
import { argumentCodeOf, suggest, writtenModuleOf } from '../../lint/edits/code';
import { insertBefore } from '../../lint/edits/statements';
import type { Rule, Suggestion } from '../../lint/rule';
import type { Range } from '../../text/positions';
import { hasTableOption, tableOf } from './analysis/stores';

export default {
  id: 'cache-cleared-on-one-node',
  summary: 'A row is written and evicted from the local cache, but other nodes keep their stale copy.',
  category: 'consistency',
  severity: 'warning',
  onlyInCluster: true,
  hasSuggestions: true,
  triggers: { ...cacheTriggers, when: (_, { code }) => code.mentions('Repo') },

  *check(file, { project }) {
    if (!project) return;
    for (const by of summaryOf(file).functions) {
      for (const at of by.steps.keys()) {
        const cache = cacheChangedBy(project.code, { by, at });
        const range = by.places.steps[at];
        if (cache === undefined || !range) continue;
        yield {
          range,
          ...(!project.replicas.some(({ count }) => count > 1) && { severity: 'info' as const }),
          message:
            'Stale cache on other nodes: this changes only the local cache, so they keep serving the old value. Broadcast the change and apply it on every node.',
          about: cache,
          suggestions: () => onOtherNodes(file, range),
          unless: [
            { unless: 'the cache expires', cache },
            { unless: 'the cache holds no rows', cache },
            { unless: 'other nodes renew the cache', cache },
            { unless: 'no row is written with it', cache, change: { by, at } },
          ],
        };
      }
    }
  },
} satisfies Rule;

const callsByStart = onceFor((file: FileFacts) => new Map([...file.calls.values()].flat().map((call) => [call.callee.start, call])));

function onOtherNodes(file: FileFacts, callee: Range): readonly Suggestion[] {
  const call = callsByStart(file).get(callee.start);
  if (!call || call.local || call.module === 'Map') return [];
  const table = call.module === ':ets' && call.args[0] && tableOf(file, call.args[0]);
  if (call.module === ':ets' && !(table && hasTableOption(file, table, 'public') && hasTableOption(file, table, 'named_table'))) return [];
  const statement = statementOf(file, call);
  // The arguments are evaluated twice.
  const isRepeatable = call.args.every((arg) => !hasPart(arg, 'call', 'fn'));
  if (!isRepeatable || /fetch|store/.test(call.name) || !isWholeOf(statement, call)) return [];
  const args = call.args.map((arg) => argumentCodeOf(file, arg)).join(', ');
  const remote = `:erpc.multicast(Node.list(), ${writtenModuleOf(file, call)}, :${call.name}, [${args}])`;
  return suggest('Make the same change on the other nodes (one that is disconnected misses it)', insertBefore(file, call, remote));
}
