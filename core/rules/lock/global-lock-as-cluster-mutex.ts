import { type CallSite, callSiteOf, callSitesIn, placeOf, stepAt } from '../../analysis/calls/call-graph';
import { lastingEffectSearch } from '../../analysis/stores/backing';
import { codeAround } from '../../analysis/summaries/project-code';
import { definitionOf, precedes } from '../../analysis/values/data-flow';
import { mayComeFrom } from '../../analysis/values/origins';
import { callsTo, type FileFacts, functionClauseOf } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { sharesRequester } from './analysis/requesters';

export default {
  id: 'global-lock-as-cluster-mutex',
  summary: 'A `:global` lock guards a side effect outside the cluster.',
  category: 'partition-tolerance',
  designKind: 'lock',
  severity: 'info',
  whyNoEdit: 'No change to the lock helps: the external system must reject the second writer, and how depends on its schema or API.',
  triggers: { calls: [':global.trans', ':global.set_lock'] },

  *check(file, { project }) {
    const code = codeAround(file, project);
    for (const call of callsTo(file, [':global.trans', ':global.set_lock'])) {
      if (sharesRequester(file, call, project?.code) || !locksOnVisibleNodes(file, call)) continue;
      const at = findUnderLock(file, call, (site) => lastingEffectSearch(code, site, 1));
      const effect = at && lastingEffectSearch(code, at, 1);
      if (!effect) continue;
      yield {
        range: call.callee,
        message: `\`:global\` lock is not partition-safe: both sides can acquire it and call \`${stepAt(effect).calls}\`. Use a database lock, a unique key or a fencing token.`,
        related: [{ message: 'This runs on both sides of a partition.', range: placeOf(at).range }],
      };
    }
  },
} satisfies Rule;

/** Whether the lock is taken on the currently connected nodes, by default or explicitly. */
function locksOnVisibleNodes(file: FileFacts, call: Call): boolean {
  const nodes = call.args[call.name === 'trans' ? 2 : 1];
  return !nodes || mayComeFrom(file, nodes, 'nodes');
}

/**
 * Finds a call site that satisfies `is` and runs under the lock: in the function passed to `trans`, or after `set_lock` in the same clause.
 */
function findUnderLock(file: FileFacts, call: Call, is: (site: CallSite) => unknown): CallSite | undefined {
  if (call.name === 'trans') return call.args[1] && callSitesIn(file, definitionOf(file, call.args[1])).find(is);
  const end = functionClauseOf(file, call)?.ids.end ?? 0;
  for (let id = call.id + 1; id < end; id++) {
    const e = file.byId[id];
    const site = e?.kind === 'call' && precedes(file, call, e) && callSiteOf(file, e);
    if (site && is(site)) return site;
  }
  return undefined;
}
