/** Maps a rule id to the simulation model that demonstrates its bug. Only some rules have one. */

export const modelIdByRule: Readonly<Record<string, string>> = {
  'clock-wall-conflict-winner': 'wall-clock-timestamps',
  'clock-wall-lease': 'lease-by-wall-clock',
  'crdt-one-way-neighbours': 'one-way-neighbours',
  'crdt-read-modify-write': 'get-and-put-counter',
  'election-by-node-order': 'leader-by-visibility',
  'election-without-quorum': 'leader-by-visibility',
  'global-default-resolver-kills': 'global-default-resolver',
  'horde-name-conflict-swallowed': 'horde-conflict-swallowed',
  'horde-quorum-not-enforced': 'horde-quorum-does-not-stop',
  'horde-quorum-with-auto-members': 'horde-quorum-of-visible-members',
  'mnesia-no-partition-strategy': 'mnesia-without-majority',
  'quorum-even-or-two-node': 'even-split',
  'quorum-from-visible-nodes': 'quorum-of-visible-nodes',
  'quorum-half-is-not-majority': 'half-is-a-quorum',
  'ra-stale-read': 'raft-local-reads',
  'ra-timeout-as-failure': 'retry-after-timeout',
  'swarm-static-quorum-misconfigured': 'half-is-a-quorum',
};

/** The id of the scenario for a rule. */
export function modelIdOfRule(rule: string): string | undefined {
  return Object.hasOwn(modelIdByRule, rule) ? modelIdByRule[rule] : undefined;
}
