/** The quorum of an option, and what losing voters does to it. */
import { majority, quorumTable, toleratedFailures } from '../../core/libraries/quorum';
import type { Assessment } from '../decide/assessment';
import type { Quorum } from './types';

export function quorumOf({ quorum }: Assessment): Quorum {
  if (typeof quorum === 'string') return { text: quorum };
  const { voters, of } = quorum;
  const [needed, tolerated] = [majority(voters), toleratedFailures(voters)];
  const note = quorumTable([voters])[0]?.note || `Tolerates ${tolerated} ${tolerated === 1 ? 'failure' : 'failures'}.`;
  return { text: `${needed} of ${voters} (${of}): \`div(${voters}, 2) + 1\`. ${note}`, voters, majority: needed, tolerated };
}

/** Describes two cases: the most voter failures that still leave a quorum (if any), and one failure more. */
export function voterFailures({ voters, majority: needed, tolerated }: Quorum): Assessment['failures'] {
  if (voters === undefined || tolerated === undefined) return [];
  const failing = (count: number): string => `${count} of ${voters} ${voters === 1 ? 'voter' : 'voters'} ${count === 1 ? 'fails' : 'fail'}`;
  return [
    ...(tolerated > 0 ? [{ when: failing(tolerated), result: `The other ${needed} are a quorum, and writes continue.` }] : []),
    {
      when: failing(tolerated + 1),
      result: 'No quorum: writes stop until a voter returns. That is correct, because the missing voters may only be cut off.',
    },
  ];
}
