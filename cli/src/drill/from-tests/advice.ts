/** Advice for a store that exists on only one node, based on its kind and on how the run saw it used. */
import type { DesignKind } from '../../../../core/lint/rule';
import type { CrashFailure, StoreFailure, TwoNodeFailure } from '../../../../lab/two-nodes/result';

export function designKindFor({ store: { kind }, use }: StoreFailure): DesignKind {
  if (kind === 'files') return 'files';
  if (kind === 'broadcast') return 'messaging';
  if (use !== 'state') return use === 'cache' ? 'cache' : 'rate-limit';
  if (kind === 'registry' || kind === 'children') return 'entity';
  return kind === 'term' ? 'configuration' : 'data';
}

const adviceByDesignKind: Partial<Record<DesignKind, string>> = {
  files: 'Keep the files in object storage or in the database, or on a volume that every node mounts.',
  messaging: 'Broadcast to the whole cluster, with `Phoenix.PubSub.broadcast` or a `:pg` group.',
  cache: 'Broadcast each change, so that every node evicts its copy, and let entries expire in case a node misses one.',
  'rate-limit': 'Count in a store that all nodes share, such as the database or Redis.',
  entity: 'Register the process cluster-wide, with `:global`, Horde or syn, or keep its state in the database.',
  configuration: 'Keep the value in the database, and broadcast each change so that every node reloads it.',
};

/** Returns one sentence of advice. */
export function adviceFor(failure: TwoNodeFailure): string {
  if (!failure.store) return adviceForCrash(failure);
  const { kind } = failure.store;
  if (failure.rule === 'drill-state-lost-at-deploy')
    return kind === 'files'
      ? 'Keep the files in object storage or in the database, or on a volume that outlives a deploy.'
      : 'Write the state to the database, and load it from there at the start or on a miss.';
  if (kind === 'children') return 'List the children of every node, or find the processes in a cluster-wide registry or a `:pg` group.';
  return (
    adviceByDesignKind[designKindFor(failure)] ??
    (kind === 'process'
      ? 'Keep the state in the database, or run the process once in the cluster under a cluster-wide name.'
      : 'Keep the state in a shared store, such as the database or Redis; for pids, use a cluster-wide registry.')
  );
}

/** The VM's own message for a remote pid is misleading: it says "not a pid" or "invalid item". */
function adviceForCrash({ stack: [top = ''] }: CrashFailure): string {
  return /:erlang\.(?:process_info|is_process_alive)\//.test(top)
    ? '`Process.info` and `Process.alive?` raise for a pid of another node. Run the call on `node(pid)` with `:erpc.call`, or monitor the process.'
    : 'Make this code work when the process or the state that it needs is on another node.';
}
