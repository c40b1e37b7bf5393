import { cacheChangedBy, cacheTriggers } from '../../analysis/stores/local-caches';
import { summaryOf } from '../../analysis/summaries/summary-reads';
import type { Rule } from '../../lint/rule';
import { multicastSuggestions } from './edits/cache';

export default {
  id: 'cache-cleared-on-one-node',
  summary: 'A row is written and evicted from the local cache, but other nodes keep their stale copy.',
  category: 'consistency',
  designKind: 'cache',
  isAboutLocalStore: true,
  severity: 'warning',
  onlyInCluster: true,
  readsSummaries: true,
  hasSuggestions: true,
  whyNoEdit:
    'The edit repeats a plain statement on the other nodes, so its table must be public and named, and its arguments may have no calls.',
  triggers: { ...cacheTriggers, when: (_, { code }) => code.mentions('Repo') },

  *check(file, { project }) {
    if (!project) return;
    for (const fn of summaryOf(file).functions) {
      for (const at of fn.steps.keys()) {
        const cache = cacheChangedBy(project.code, { function: fn, at });
        const range = fn.places.steps[at];
        if (cache === undefined || !range) continue;
        yield {
          range,
          store: cache,
          ...(!project.replicas.some(({ count }) => count > 1) && { severity: 'info' as const }),
          message:
            'Stale cache on other nodes: only the local cache changes, so they keep the old value. Broadcast the change, and add an expiry for nodes that miss it.',
          suggestions: () => multicastSuggestions(file, range),
          unless: [
            { unless: 'the entry expires', cache, change: { function: fn, at } },
            { unless: 'the cache holds no rows', cache },
            { unless: 'other nodes renew the cache', cache },
            { unless: 'no row is written with it', cache, change: { function: fn, at } },
            { unless: 'its owner changes it', cache, change: { function: fn, at } },
          ],
        };
      }
    }
  },
} satisfies Rule;
