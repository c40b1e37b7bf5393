/** The four consistency levels, for comparison with the one that an option gives. */

import type { UseCase } from '../decide/assessment';
import { type ConsistencyLevel, consistencyLevels, type Guarantee } from '../decide/types';
import { capLabel } from './guarantee';
import { requiredConsistencyOf } from './requirements';
import type { ConsistencyModel } from './types';

const models: Readonly<Record<ConsistencyLevel, Omit<ConsistencyModel, 'level' | 'given'>>> = {
  linearizable: {
    meaning: 'Strong: a read sees every write that finished before it began.',
    implementation: 'Raft with reads that a quorum confirms, or one database primary.',
    cost: 'A round trip for each operation; a side that is cut off is unavailable.',
    useWhen: 'A rule must never break: stock, money, locks.',
  },
  sequential: {
    meaning: 'All nodes see the writes in one order, but a read may lag behind.',
    implementation: 'Raft for writes, with reads from the local replica.',
    cost: 'Writes wait for a quorum; reads can be stale.',
    useWhen: 'Reads dominate and may be a moment old: settings, metadata.',
  },
  causal: {
    meaning: 'If A caused B, every node sees A before B. Unrelated writes have no order.',
    implementation: 'Vector clocks that hold a change back until its causes have arrived; Yjs.',
    cost: 'Metadata for each writer, and a merge rule for concurrent writes.',
    useWhen: 'A reply must not appear before its question: collaborative editing, comments.',
  },
  eventual: {
    meaning: 'Replicas converge once the writes stop.',
    implementation: 'CRDTs (G-Counter, PN-Counter, OR-Set), last-write-wins, read repair.',
    cost: 'Stale reads, and no limit can be enforced across nodes.',
    useWhen: 'Availability comes first: carts, likes, presence.',
  },
};

export function consistencyModels({ consistency }: Guarantee): readonly ConsistencyModel[] {
  return consistencyLevels.map((level) => ({ level, ...models[level], given: level === consistency }));
}

/** Returns a sentence that compares the required consistency with the option's guarantee. */
export function consistencyFitText(use: UseCase, guarantee: Guarantee): string {
  const [need] = requiredConsistencyOf(use);
  const fallsShort = guarantee.consistency !== 'linearizable' && guarantee.consistency !== 'sequential';
  const cap = capLabel({ ...guarantee, consistency: 'none' }).replace(/^N/, 'n');
  if (need === 'None') return `This option is ${cap}.`;
  if (need !== 'Strong') return `${need} consistency is enough, and this option is ${cap}.`;
  return `Strong consistency is required, and this option ${fallsShort ? 'does not provide' : 'provides'} it (${cap}).`;
}
