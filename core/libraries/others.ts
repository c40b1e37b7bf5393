/** Packages that have no file. A file that names one of them takes its place. */
import type { Packages } from './library';

export const packages: Packages = {
  'process_hub raft_fleet rafted_value ekka mria mnesiac nebulex_distributed': { cluster: true },
  'xandra exandra mongodb_driver': { service: 'store' },
  'brod kafka_ex broadway_rabbitmq amqp gnat': { service: 'kafka' },
  broadway_kafka: { requirement: '~> 0.4', service: 'kafka' },
  fun_with_flags: { requirement: '~> 1.11' },
};

/** Names that several packages use, or that an application may well have itself: only the dependencies tell which one is meant. */
export const ambiguous = /^(?:HashRing|Cluster)(?:\.|$)/;

/** Names of packages that may elect, lock or replicate. Unless a file describes one, the review says that it does not cover it. */
export const coordinating =
  /(?:^|_|^lib)(?:locks?|leader|election|raft|paxos|crdts?|cluster|singleton|ring|zookeeper|distributed)(?:_|$)|^(?:squabble|amnesia|flame|commanded|riak_core\w*|fun_with_flags|erlzk|lasp|honeydew)$/;

/** Of those, the ones that work on the nodes that are already connected. */
export const neverConnecting = /(?:^|_|^lib)(?:locks?|crdts?|ring|e?redis|redix)(?:_|$)|^(?:fun_with_flags|commanded|amnesia|erlzk)$/;
