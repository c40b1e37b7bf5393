/** Explains whether Raft, CRDTs, Paxos and Multi-Raft with leader leases suit a situation. */
import type { UseCase } from '../decide/assessment';
import { isGoodFit } from '../decide/decide';
import { amountOf } from '../decide/questions';
import type { ConsideredOption } from '../decide/types';
import { singleRaftGroupLimits } from '../decide/variants';
import { requiredConsistencyOf } from './requirements';
import type { AlgorithmVerdict } from './types';

/** Returns a verdict on each algorithm, or an empty list if neither Raft nor a CRDT is among the options. */
export function algorithmsFor(use: UseCase, options: readonly ConsideredOption[]): readonly AlgorithmVerdict[] {
  const [raft, crdt, groups] = [['ra', 'raft-groups'], ['yjs', 'delta-crdt'], ['raft-groups']].map((ids) =>
    ids.map((id) => options.find(({ option }) => option === id)).find((one) => one !== undefined),
  );
  if (!raft && !crdt) return [];
  const isStrong = requiredConsistencyOf(use)[0] === 'Strong';
  return [
    {
      name: 'Raft',
      summary: 'CP. An elected leader replicates one log, and a change commits when a majority has stored it.',
      ...verdictOn(raft, 'Not a candidate: every change would wait for a quorum, for a guarantee that these answers do not ask for.'),
    },
    {
      name: 'CRDT',
      summary: 'AP. Every replica accepts writes, and a deterministic merge makes them converge.',
      ...verdictOn(
        crdt,
        isStrong
          ? 'Not a candidate: both sides of a partition would accept a change, and no merge can take one back.'
          : 'Not a candidate: a CRDT merges data, and cannot assign work, order a queue or hand out something once.',
      ),
    },
    {
      name: 'Paxos',
      summary: 'CP. The classic consensus protocol; a replicated log needs Multi-Paxos, with leader election and membership changes added.',
      fits: false,
      verdict: isStrong
        ? 'It gives the guarantee of Raft with the same quorum, and the BEAM has no Paxos library as well maintained as `:ra`.'
        : 'Like Raft, it stops the minority side of a partition, for a guarantee that these answers do not ask for.',
    },
    {
      name: 'Multi-Raft with leader leases',
      summary:
        'CP. One Raft group per key range, as in CockroachDB and TiKV. A leader that holds a lease serves reads without a quorum round, which is safe only while clock drift is bounded.',
      ...leaseVerdict(use, isStrong),
      ...(groups && { option: groups.option }),
    },
  ];
}

type Verdict = Pick<AlgorithmVerdict, 'fits' | 'verdict' | 'option'>;

function verdictOn(considered: ConsideredOption | undefined, otherwise: string): Verdict {
  if (!considered) return { fits: false, verdict: otherwise };
  const { option, name, score, why, ruledOut } = considered;
  return { option, fits: isGoodFit(considered), verdict: `${name}: ${ruledOut ? 'ruled out' : `${score} of 10`}. ${why}` };
}

function leaseVerdict({ answers }: UseCase, isStrong: boolean): Verdict {
  if (!isStrong) return { fits: false, verdict: 'It scales strong consistency, which these answers do not ask for.' };
  const [excess] = (['writesPerSecond', 'gigabytes'] as const).filter((id) => (answers[id] ?? 0) > singleRaftGroupLimits[id]);
  const gain = excess
    ? `at ${amountOf(excess, answers[excess] ?? 0)}, splitting the keys takes the load off a single leader`
    : answers.regions && 'each range can have its leader in the region that uses it, and the lease makes reads there local';
  if (!gain) {
    const limits = `${amountOf('writesPerSecond', singleRaftGroupLimits.writesPerSecond)} or ${amountOf('gigabytes', singleRaftGroupLimits.gigabytes)}`;
    return {
      fits: false,
      verdict: `In one region, one Raft group or one primary is simpler. Reconsider above about ${limits}.`,
    };
  }
  const source = answers.runs?.includes('embedded')
    ? 'each linearizable read still costs a quorum round'
    : 'for leases, run such a database';
  return { fits: true, verdict: `Worth a look: ${gain}. \`:ra\` runs many groups but has no leader leases; ${source}.` };
}
