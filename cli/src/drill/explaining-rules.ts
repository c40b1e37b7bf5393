/** Maps each kind of drill failure to the lint rules whose findings can explain it. */

const splitBrainRules = [
  'election-without-quorum',
  'election-by-node-order',
  'leader-never-steps-down',
  'quorum-from-visible-nodes',
  'quorum-half-is-not-majority',
  'horde-quorum-with-auto-members',
  'horde-quorum-not-enforced',
  'swarm-static-quorum-misconfigured',
];
const ignoredConflictRules = ['horde-name-conflict-swallowed', 'global-conflict-message-unhandled', 'swarm-message-unhandled'];
const discardedCopyRules = ['global-default-resolver-kills', 'syn-wall-clock-conflict', 'clock-wall-conflict-winner'];
const unsyncedReplicaRules = ['crdt-one-way-neighbours', 'crdt-neighbours-overwrite', 'crdt-sync-size-limited', 'horde-members-missing'];
const missedNodeRules = [
  'nodeup-without-node-list',
  'node-list-before-discovery',
  'monitor-nodes-message-shape',
  'nodedown-handled-as-nodeup',
];
const crashRules = [
  'node-event-unhandled',
  'remote-call-exit-uncaught',
  'remote-call-exit-unhandled',
  'rpc-badrpc-unhandled',
  'erpc-badrpc-clause',
  'rescue-misses-exit',
  'remote-process-alive',
  'hidden-node-given-work',
];

/** Their findings can explain a crash on their own line, whether it ends a process, a boot or the application. */
export const crashingLineRules: readonly string[] = [
  ...crashRules,
  'multicall-failures-ignored',
  'node-connect-result',
  'register-result-ignored',
  'registry-check-then-act',
  'stop-of-found-process',
  'call-to-closing-process',
  'global-lock-result-ignored',
  'ra-result-shape',
];

/** They take the place of the rules for `drill-boot-fails` if the boot never ends. */
export const bootHangRules: readonly string[] = ['rpc-infinite-timeout', 'mnesia-schema-from-visible-nodes'];

/** For each rule of a drill, the rules of `check` whose findings can cause such a failure, the likeliest first. */
export const possibleCauseRules: Readonly<Record<string, readonly string[]>> = {
  'drill-application-exits': [...crashRules, 'global-name-already-started'],
  'drill-assertion-fails': ['state-on-one-node'],
  'drill-boot-fails': ['global-name-already-started', 'mnesia-schema-from-visible-nodes'],
  'drill-calls-fail': [...crashRules.slice(1), 'global-singleton-no-takeover'],
  'drill-crash-on-two-nodes': [],
  'drill-dead-node-listed': ['nodedown-handled-as-nodeup', 'monitor-nodes-message-shape'],
  'drill-deadlock': ['rpc-infinite-timeout', 'global-lock-never-released', 'tracker-diff-blocking'],
  'drill-invariant-broken': [...splitBrainRules, 'clock-wall-lease', 'bootstrap-by-sleep', 'global-lock-as-cluster-mutex'],
  'drill-mnesia-split': ['mnesia-no-partition-strategy', 'mnesia-split-not-healed', 'mnesia-schema-from-visible-nodes'],
  'drill-not-linearizable': ['ra-stale-read'],
  'drill-process-crashes': crashRules,
  'drill-process-duplicated': [...ignoredConflictRules, 'register-result-ignored', 'horde-members-missing', 'syn-wall-clock-conflict'],
  'drill-process-lost': ['global-singleton-no-takeover', ...ignoredConflictRules, 'quorum-forgets-self', 'quorum-over-strict'],
  'drill-state-differs': [
    ...unsyncedReplicaRules,
    ...missedNodeRules,
    'replica-never-repaired',
    'cache-cleared-on-one-node',
    'hash-ring-forgets-self',
    'ra-machine-nondeterministic',
    'bootstrap-by-sleep',
  ],
  'drill-state-lost': [...discardedCopyRules, 'rows-wiped-at-start', 'ra-config-durability', 'hash-ring-by-modulo'],
  'drill-state-lost-at-deploy': [],
  'drill-state-on-one-node': ['cache-cleared-on-one-node', 'session-on-one-node', 'upload-on-one-node', ...unsyncedReplicaRules],
  'drill-state-reset': discardedCopyRules,
  'drill-stop-hangs': ['rpc-infinite-timeout'],
  'drill-versions-clash': ['remote-anonymous-function'],
  'drill-views-differ': [
    ...missedNodeRules,
    'horde-members-missing',
    'libcluster-never-reconnects',
    'libcluster-strategy-gives-up',
    'overlapping-partitions-disabled',
    'bootstrap-by-sleep',
  ],
  'drill-write-duplicated': ['ra-timeout-as-failure'],
  'drill-write-lost': [
    ...discardedCopyRules,
    ...unsyncedReplicaRules,
    'replica-never-repaired',
    'crdt-read-modify-write',
    'mnesia-dirty-read-modify-write',
    'mnesia-no-partition-strategy',
    'kv-get-then-put',
    'ra-config-durability',
    ...splitBrainRules,
  ],
};
