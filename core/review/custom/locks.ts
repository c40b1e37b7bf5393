/** Finds the project's external locks and leases for the review. */

import type { Code } from '../../analysis/summaries/project-code';
import type { FileFacts } from '../../elixir/facts';
import { serviceLease } from '../../libraries/etcd';
import type { PartKind } from '../../libraries/part';
import { rowLease, sessionLock, transactionLock } from '../../libraries/postgres';
import { redisClaim, redisLock } from '../../libraries/redis';
import type { Place } from '../../text/positions';
import { type CustomComponent, enclosingNameOf } from './component';
import { type ExternalLock, externalLockOf } from './lock-kinds';
import { hasRedisClient } from './redis-use';

const partKindByLock = { sessionLock, transactionLock, rowLease, redisLock, redisClaim, serviceLease };

export const lockKinds: readonly PartKind[] = Object.values(partKindByLock);

export function locksOf(code: Code): readonly CustomComponent[] {
  const hasRedis = hasRedisClient(code);
  return code
    .gather(
      [
        /(?<![bc])lock|(?<!p|re)lease|leader|(?<!s)elect|nx\b|acquire|campaign|mutex|claim|FOR (?:NO KEY )?UPDATE|Session\.create|redis\.p?call/i,
      ],
      locksIn,
    )
    .filter(({ kind }) => hasRedis || !kind.startsWith('redis'))
    .map(({ kind, ...rest }) => ({ ...rest, kind: partKindByLock[kind], note: evidenceNotes[kind] }));
}

/** The note for each kind of lock, describing the evidence that was found. */
const evidenceNotes: Readonly<Record<ExternalLock, string>> = {
  sessionLock: 'SQL text that names a session lock.',
  transactionLock: 'SQL text that names a transaction lock or a row lock.',
  rowLease: 'A write to a table, with names that suggest a lease or lock.',
  redisLock: 'A use of Redis, with names or a script that suggest a lock.',
  redisClaim: 'Sets a key if it is absent.',
  serviceLease: 'Names the lock or lease API of such a service.',
};

function locksIn(file: FileFacts): readonly (Place & { readonly kind: ExternalLock; readonly name: string })[] {
  return file.exprs.flatMap((e) => {
    const kind = externalLockOf(file, e);
    return kind ? { kind, name: enclosingNameOf(file, e), path: file.path, range: e.kind === 'call' ? e.callee : e.range } : [];
  });
}
