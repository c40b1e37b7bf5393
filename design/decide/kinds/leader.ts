import { fullMeshLimit } from '../../../core/libraries/erlang';
import type { Option } from '../option';
import { kindFrom } from '../option-page';
import { ra } from '../options/ra';
import type { Answers } from '../questions';
import { etcdLease, redisAsArbiter, redisLease, storeLease, withCommandWarning } from '../variants';
import page from './leader.md';

/** A leader role has no data to lose in a deploy: another node takes over. */
const statelessRole = { keeps: 'shared' } as const;

/** Marks a lock as overkill for harmless duplicates, but only if the nodes could fill the role without it. */
const overkillIfHarmless = ({ network, alone, nodes = 3 }: Answers, does: string): Partial<Option> =>
  alone || (network === 'private' && nodes <= fullMeshLimit) ? { harmless: `It ${does} to prevent duplicates that do no harm.` } : {};

const canElect = ({ runs = [], nodes }: Answers): boolean => nodes !== 1 && runs.some((one) => one !== 'embedded' && one !== 'kafka');

export const leader = kindFrom(page, {
  detail: 'A role that exactly one node should have. For many keys, use a lock.',
  keywords: ['singleton', 'election', 'leader', 'primary', 'failover', 'global', 'Highlander', 'split-brain', 'Raft', 'Paxos', 'consensus'],
  requires: ['Strong', 'At most one node acts in the role at a time.'],
  subject: 'the role',
  normal: { runs: ['postgres'], twice: 'damage', nodes: 3, alone: false },
  implied: ({ alone }) => (alone ? { twice: 'harmless' } : {}),
  obvious: ['global', 'horde'],
  background: true,
  fits: {
    'every-node': [10, 'Each node can do the work itself, so no election is needed.', statelessRole],
    'postgres-lock': [
      10,
      'The database grants one lock, without a quorum of your nodes.',
      (answers) => overkillIfHarmless(answers, 'holds a connection'),
    ],
    etcd: [
      9,
      'It is made for leases with a fencing token.',
      (answers) => ({ ...etcdLease, ...withCommandWarning(etcdLease), ...overkillIfHarmless(answers, 'renews a lease') }),
    ],
    ra: [8, 'A quorum grants the role, with a fencing token that stops a former holder.', withCommandWarning(ra)],
    oban: [6, 'If Oban is there, `Oban.Peer.leader?/0` says which node leads, as of its last election.'],
    'key-value': [
      8,
      'A key with an owner and an expiry, written only if it is free or has expired.',
      (answers) => ({ ...storeLease, ...withCommandWarning(storeLease), ...overkillIfHarmless(answers, 'takes a lease') }),
    ],
    global: [
      7,
      'Part of OTP, but one holder on each side of a partition.',
      { ...statelessRole, most: { nodes: [fullMeshLimit, 'each registration locks every node'] } },
    ],
    'one-instance': [
      7,
      'Nothing to elect and nothing to connect; there is no standby while it restarts.',
      (answers) => ({
        ...statelessRole,
        ...(canElect(answers) && { against: [2, 'No other node takes over, although what you run can elect one.'] }),
      }),
    ],
    redis: [
      7,
      'One key with an expiry names the holder, but a failover can grant the role twice.',
      (answers) => ({
        ...redisLease,
        ...withCommandWarning(redisLease),
        steps: [
          'Start {the generated|your} module on every node, with the leader’s process as its child.',
          'Let that child stop within five seconds, or it is killed when the lease is lost.',
          'Make its work safe to interrupt: a failed renewal stops it.',
        ],
        ...redisAsArbiter(answers),
      }),
    ],
    horde: [4, 'One on each side of a partition, with more to set up than `:global`.', statelessRole],
  },
});
