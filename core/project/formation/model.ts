/**
 * The model of how a project's nodes form a cluster, inferred from its files. It is JSON-serialisable and never contains a cookie's value.
 */

import type { Place } from '../../text/positions';
import type { ruleIdByProblem } from './contradictions';

export interface Formation {
  /**
   * One per container and release in each production-like environment. Never empty: a project without deployment files gets entries with an
   * unknown platform.
   */
  readonly deployments: readonly Deployment[];
  /** Deployments from example files, listed only if no other file definitely describes production. Rules ignore them. */
  readonly samples?: readonly Deployment[];
  /** Set for an application in which nothing was found that connects nodes. */
  readonly isAlone?: true;
  /** Misconfigurations that the files prove. `netsplit check` reports each as a finding of its `rule`. */
  readonly contradictions: readonly Contradiction[];
  /** Possible obstacles to clustering that the files neither prove nor rule out, for the user to verify. */
  readonly checks: readonly Check[];
}

/** A place in a file. The path is relative to the Mix project, and starts with `../` above it. Lines count from 1. */
export interface Location extends Place {
  readonly line: number;
}

/** `origin` and `reason` are short phrases with code in backticks, such as "`RELEASE_NODE`" and "it comes from the Secret `shop`". */
export type Fact<Value> =
  | { readonly kind: 'known'; readonly value: Value; readonly origin: string; readonly place: Location }
  /** No file sets the value. */
  | { readonly kind: 'default'; readonly value: Value; readonly origin: string }
  /** `place` points to the file that may set the value, or to a reference to its source. */
  | { readonly kind: 'unknown'; readonly reason: string; readonly place?: Location };

export type Platform = 'kubernetes' | 'compose' | 'fly' | 'ecs';

export interface Deployment {
  /** `prod`, or a name that distinguishes this deployment: a Kustomize overlay, a Helm values file, a Fly app or a Compose service. */
  readonly environment: string;
  /** The release name, if known. */
  readonly release?: string;
  readonly platform: Fact<Platform>;
  readonly nodeName: Fact<NodeName>;
  readonly distribution: Fact<'long' | 'short' | 'none'>;
  /** Empty if no discovery was found. */
  readonly discovery: readonly Discovery[];
  /** The IP version that distribution uses, as set by `-proto_dist`. */
  readonly addressFamily: Fact<'ipv4' | 'ipv6'>;
  readonly cookie: Fact<CookieSource>;
  /** `none` with `-start_epmd false`. */
  readonly epmdPort: Fact<number | 'none'>;
  readonly distributionPorts: Fact<PortRange | 'random'>;
  /** `net_ticktime` in seconds. */
  readonly tickTime: Fact<number>;
  /** `min` and `max` differ with an autoscaler. Fly gives only a lower bound: then `max` is absent. */
  readonly replicas: Fact<{ readonly min: number; readonly max?: number }>;
  /** The project's deployment files that contributed to no deployment or sample. */
  readonly leftOut?: readonly SkippedDeploymentFile[];
}

export interface SkippedDeploymentFile {
  readonly path: string;
  /**
   * `name`: the path suggests development, tests or an example. `unmatched`: none of its containers was recognised as this project.
   * `unreadable`: parsing failed. `format`: the format is not supported.
   */
  readonly reason: 'name' | 'unmatched' | 'unreadable' | 'format';
}

export interface PortRange {
  readonly min: number;
  readonly max: number;
}

/**
 * A node name for display. Parts known only at run time appear in angle brackets or as variables: `shop@<pod IP>`,
 * `shop-${BUILD}@<hostname>`.
 */
export interface NodeName {
  readonly text: string;
  /** The part before the `@`. It is literal if it has no `<` and no `$`. */
  readonly basename: string;
  readonly host: string;
  readonly hostKind: HostKind;
}

/** `address` is an IP address of either family, `hostname` has no dot, `fqdn` has one. */
export type HostKind = 'ipv4' | 'ipv6' | 'address' | 'loopback' | 'hostname' | 'fqdn' | 'unknown';

/**
 * Where the cookie comes from. `build`: `mix release` generates it, so two builds differ. `literal`: a file contains it. `secret`: a
 * platform secret. `variable`: the environment, or a computed value.
 */
export type CookieSource = 'build' | 'literal' | 'secret' | 'variable';

/** How a strategy finds its peers. `runners` means that the node starts them itself, as FLAME does. */
export type Mechanism = 'dns' | 'dns-srv' | 'kubernetes-api' | 'multicast' | 'hosts' | 'runners' | 'other';

export interface Discovery {
  /** The package, such as `libcluster` or `dns_cluster`. */
  readonly library: string;
  /** The strategy's module name. */
  readonly strategy: string;
  readonly mechanism: Mechanism;
  readonly place: Location;
  /** `unknown` if discovery depends on a condition or on a variable that no file sets. */
  readonly enabled: Fact<boolean>;
  /** The DNS name, Service or label selector that the strategy looks up. Absent if the mechanism has none. */
  readonly query?: Fact<string>;
  /** The node name that the strategy connects to. For a static host list, its first entry. */
  readonly dials: Fact<NodeName>;
  /** Whether each node announces its own name. `dials` is then unknown, but cannot be wrong. */
  readonly isAnnounced?: true;
  /** The node names of a static host list. */
  readonly hosts?: readonly string[];
  /** The environment variable that supplies the hosts or the query, if it has no default and no file sets it. */
  readonly unsetVariable?: string;
  /** Whether the strategy disconnects nodes that a lookup no longer returns. */
  readonly prunes: boolean;
  /** Whether the topology sets `disconnect:`, which is usually a no-op. libcluster then still logs `disconnected from`. */
  readonly replacesDisconnect?: true;
}

export type ContradictionId = keyof typeof ruleIdByProblem;

export interface Contradiction {
  readonly id: ContradictionId;
  /** The id of the rule that reports this contradiction. */
  readonly rule: string;
  /** The defect, its consequence and advice, with code in backticks. */
  readonly message: string;
  readonly place: Location;
  /** The file in which to follow the advice, where that is known. It may not exist yet. */
  readonly fileToEdit?: string;
  /** The locations that conflict with `place`, each with an explanation. Empty if the conflict is with a default. */
  readonly others: readonly (Location & { readonly message: string })[];
  /** Indexes into `Formation.deployments`. */
  readonly deployments: readonly number[];
}

export type CheckId =
  | 'cookie-per-build'
  | 'cookie-unknown'
  | 'names-unknown'
  | 'not-distributed'
  | 'script-with-crlf'
  | 'variable-in-name'
  | 'image-ref-in-name'
  | 'address-family-unknown'
  | 'discovery-off'
  | 'partial-dns-answer'
  | 'service-not-found'
  | 'service-without-port'
  | 'rbac-missing'
  | 'channel-from-cookie'
  | 'socket-options-unknown'
  | 'multicast-unknown'
  | 'raft-members-not-discovered'
  | 'ports-blocked';

export interface Check {
  readonly id: CheckId;
  /** One or two sentences with code in backticks: what to check, and what happens if it is wrong. */
  readonly message: string;
  readonly place: Location;
  /** The module of the discovery that the check is about, if `place` is elsewhere. */
  readonly strategy?: string;
  /** A shell command with which the user can do the check, and its expected output. */
  readonly confirm: { readonly command: string; readonly expect: string };
  /** Indexes into `Formation.deployments`. */
  readonly deployments: readonly number[];
}

/** One line of a deployment for display. */
export interface DeploymentRow {
  readonly label: string;
  /** The display text, with code in backticks, or the word `unknown`. */
  readonly value: string;
  readonly kind: Fact<unknown>['kind'];
  /** Where the value comes from, or why it is unknown. */
  readonly note: string;
  readonly place?: Location;
}
