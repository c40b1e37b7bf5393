import { type CallSite, callSiteOf, placeOf, stepAt, stepsIn } from '../../analysis/calls/call-graph';
import { findOnSomeCallPath } from '../../analysis/solver/call-paths';
import { isRepoCall } from '../../analysis/stores/store-calls';
import { type Code, codeAround } from '../../analysis/summaries/project-code';
import { dependenciesInFileOf } from '../../analysis/values/data-flow';
import type { FileFacts } from '../../elixir/facts';
import { type Call, labelOf } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';

export default {
  id: 'advisory-lock-through-pool',
  summary: 'A session-level advisory lock is taken and released on arbitrary connections of the pool.',
  category: 'consistency',
  designKind: 'lock',
  severity: 'warning',
  whyNoEdit: 'A checkout holds its connection during all the work, and only you know the `:timeout` that the work needs.',
  triggers: { words: ['pg_advisory_unlock', 'pg_advisory_unlock_all', 'pg_advisory_unlock_shared'] },

  *check(file, { project }) {
    const code = codeAround(file, project);
    const unlocks = pooledQueries(file, /\bpg_advisory_unlock/);
    for (const lock of pooledQueries(file, /\bpg_(?:try_)?advisory_lock/)) {
      const [site, unlock] = [callSiteOf(file, lock), unlocks.find(({ id }) => id >= lock.id) ?? unlocks[0]];
      if (!site || !unlock || unlock === lock) continue;
      const pinned = findOnSomeCallPath(code, site, (each) => keepsConnection(code, each) || undefined);
      // A Repo that is passed in or started here may have a pool of one connection.
      const isOwnPool = stepsIn(code, site.function.module).some(({ calls }) => /\.(?:put_dynamic_repo|with_repo)$/.test(calls));
      yield {
        range: lock.callee,
        cause: site.function.module,
        silencedBy: pinned && { message: 'This runs on one checked-out connection.', ...placeOf(pinned) },
        ...((isOwnPool || lock.receiver || project?.package) && { severity: 'info' as const }),
        message:
          'Advisory lock through the pool: the unlock can run on another connection, so the lock stays held. Wrap both in `Repo.checkout/2`.',
        related: [{ message: 'The lock is released here.', range: unlock.callee }],
      };
    }
  },
} satisfies Rule;

/** Returns the calls that run matching SQL through a Repo's pool, rather than on a dedicated connection. */
const pooledQueries = (file: FileFacts, sql: RegExp): readonly Call[] =>
  file.exprs.filter((e): e is Call => {
    if (e.kind !== 'call' || !/^(?:query|one|all)!?$/.test(e.name)) return false;
    const query = e.module === 'Ecto.Adapters.SQL' ? e.args[1] : isRepoCall(e) && e.args[0];
    const parts = query ? dependenciesInFileOf(file, query) : [];
    return parts.some((part) => (part.kind === 'string' || part.kind === 'sigil') && sql.test(labelOf(part)));
  });

/** Whether the call may run inside a checkout or transaction, including one opened by a project function. */
function keepsConnection(code: Code, site: CallSite): boolean {
  const opens = /\.(?:checkout|transact)|Multi\.run/;
  return stepAt(site).under.some((name) => opens.test(name) || code.mayReach(name, opens, 1));
}
