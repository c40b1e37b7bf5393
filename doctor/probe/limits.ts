/** Nodes that are near a limit of the VM or of the OS. */

import { certain, likely, type ProbeClue } from './clue';
import type { NodeResponse } from './report';

const nearLimitRatio = 0.9;

/** The usage that counts as having reached a limit. It is below 1 because the count dips whenever a connection closes. */
const atLimitRatio = 0.99;

/** Lists the limits to check. Without `fd_count`, the number of ports serves as a lower bound for the open descriptors. */
const limitsOf = ({ limits }: NodeResponse) =>
  [
    limits?.has('fd_count')
      ? (['descriptors-exhausted', 'fd_count', 'max_fds', 'open files and sockets', 'file descriptors'] as const)
      : (['descriptors-exhausted', 'port_count', 'max_fds', 'ports, such as sockets,', 'file descriptors'] as const),
    ['port-limit-reached', 'port_count', 'port_limit', 'ports', 'ports'],
    ['process-limit-reached', 'process_count', 'process_limit', 'processes', 'processes'],
    ['atom-table-full', 'atom_count', 'atom_limit', 'atoms', 'atoms'],
  ] as const;

function nodeLimitClues(answer: NodeResponse): readonly ProbeClue[] {
  const { node, limits, isAtProcessLimit } = answer;
  if (isAtProcessLimit) return [certain('process-limit-reached', `${node} refused to spawn a process for the probe (system_limit).`, node)];
  return limitsOf(answer).flatMap(([cause, countKey, limitKey, counted, limited]) => {
    const [count, limit] = [limits?.get(countKey), limits?.get(limitKey)];
    if (!count || !limit || count < nearLimitRatio * limit) return [];
    const sign = count < atLimitRatio * limit ? likely : certain;
    return [sign(cause, `${node} has ${count} ${counted} and a limit of ${limit} ${limited}.`, node)];
  });
}

export const limitClues = ({ answers }: { readonly answers: readonly NodeResponse[] }): readonly ProbeClue[] =>
  answers.flatMap(nodeLimitClues);

/**
 * Whether the node has run out of descriptors, ports or processes. Its failures to reach epmd or a peer are then not evidence against
 * either.
 */
export const cannotOpenSockets = (answer: NodeResponse): boolean =>
  nodeLimitClues(answer).some(({ cause, likelihood }) => likelihood === 'certain' && cause !== 'atom-table-full');
