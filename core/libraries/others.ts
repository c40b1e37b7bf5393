/** Packages without a library file of their own. If another file declares the same package, its entry wins. */
import type { Packages } from './library';

export const packages: Packages = {
  'process_hub raft_fleet rafted_value ekka mria mnesiac nebulex_distributed': { cluster: true },
  'xandra exandra mongodb_driver': { service: 'store' },
  'brod kafka_ex broadway_rabbitmq amqp gnat': { service: 'kafka' },
  broadway_kafka: { requirement: '~> 0.4', service: 'kafka' },
  fun_with_flags: { requirement: '~> 1.11' },
};

/** Matches module names that several packages, or the application itself, may define. Only the dependencies show which is meant. */
export const ambiguous = /^(?:HashRing|Cluster)(?:\.|$)/;

/** Matches packages that may elect, lock or replicate. The review lists them as not covered unless a library file describes them. */
export const coordinating =
  /(?:^|_|^lib)(?:locks?|leader|election|raft|paxos|crdts?|cluster|singleton|ring|zookeeper|distributed)(?:_|$)|^(?:squabble|amnesia|flame|commanded|riak_core\w*|fun_with_flags|erlzk|lasp|honeydew)$/;

/** Matches the `coordinating` packages that never connect nodes themselves. */
export const neverConnecting = /(?:^|_|^lib)(?:locks?|crdts?|ring|e?redis|redix)(?:_|$)|^(?:fun_with_flags|commanded|amnesia|erlzk)$/;

/** Library modules with an everyday name. If the project defines one itself, a call means that module. */
export const everydayModules: ReadonlySet<string> = new Set(['Group']);
