/** Remote calls between the regions of Fly.io. */
import type { LibraryFunctionTable } from './library';
import type { PartKind } from './part';

export const functions: LibraryFunctionTable = [['Fly.RPC', 'runs on other nodes', 'rpc rpc_region rpc_primary']];

/** Matches the response header with which the proxy is asked to repeat a request on another machine. */
export const replayHeader = /fly-replay/i;

const failsAcrossCutText = 'Fails if that node is on the other side';

/** Database writes forwarded to another node, by `Fly.Repo` outside the primary region or by an ordinary remote call. */
export const remoteWrites: PartKind = {
  id: 'remote-write',
  heading: 'Database writes sent to another node',
  purpose: 'database',
  partition: {
    majority: 'A write fails if the node that runs it is on the other side, even if the database is reachable.',
    minority: 'The same.',
    heal: 'Nothing is retried. A write whose call failed may have been committed.',
  },
  glance: [failsAcrossCutText, failsAcrossCutText, 'A failed write may have been committed'],
  needs: ['Writes that are safe to retry.'],
  cases: [
    {
      when: { given: 'local_repo' },
      note: 'With `Fly.Repo`, nodes outside the primary region read a replica, which can lag, and write by RPC to a node in that region.',
      isCaveat: true,
    },
  ],
  found: [{ use: 'Fly.Repo' }, { calls: ['Fly.Postgres.rpc_and_wait'] }],
};

export const parts: readonly PartKind[] = [remoteWrites];
