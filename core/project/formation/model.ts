/** How the nodes of a project meet, as far as its files tell. Types only: plain data that survives JSON and never holds a cookie. */

import type { Place } from '../../text/positions';
import type { rules } from './contradictions';

export interface Formation {
  /** One for each release in each production-like environment. Never empty: without deployment files the platform is unknown. */
  readonly deployments: readonly Deployment[];
  /** Deployments of files that are samples by their path, where no other file surely describes production. No rule reads them. */
  readonly samples?: readonly Deployment[];
  /** What the files prove wrong. `netsplit check` reports each as a finding of its `rule`. */
  readonly contradictions: readonly Contradiction[];
  /** What may keep the nodes apart, and the files cannot prove or rule out. */
  readonly checks: readonly Check[];
}

/** A place in a file. The path is relative to the Mix project, and starts with `../` above it. Lines count from 1. */
export interface Location extends Place {
  readonly line: number;
}

/** `origin` and `reason` are short phrases with code in backticks, such as "`RELEASE_NODE`" and "it comes from the Secret `shop`". */
export type Fact<Value> =
  | { readonly kind: 'known'; readonly value: Value; readonly origin: string; readonly place: Location }
  /** No file sets it. */
  | { readonly kind: 'default'; readonly value: Value; readonly origin: string }
  /** `place` is the file that may hold the answer, or that refers to what does. */
  | { readonly kind: 'unknown'; readonly reason: string; readonly place?: Location };

export type Platform = 'kubernetes' | 'compose' | 'fly' | 'ecs';

export interface Deployment {
  /** `prod`, or what tells this deployment from others: a Kustomize overlay, a Helm values file, a Fly app, a Compose service. */
  readonly environment: string;
  /** Absent where the project does not say. */
  readonly release?: string;
  readonly platform: Fact<Platform>;
  readonly nodeName: Fact<NodeName>;
  readonly distribution: Fact<'long' | 'short' | 'none'>;
  /** Empty if no discovery was found. */
  readonly discovery: readonly Discovery[];
  /** What the distribution listens on and dials: `-proto_dist`. */
  readonly addressFamily: Fact<'ipv4' | 'ipv6'>;
  readonly cookie: Fact<CookieSource>;
  /** `none` with `-start_epmd false`. */
  readonly epmdPort: Fact<number | 'none'>;
  readonly distributionPorts: Fact<Bounds | 'random'>;
  /** `net_ticktime` in seconds. */
  readonly tickTime: Fact<number>;
  /** `min` and `max` differ with an autoscaler. Fly gives only a lower bound: then `max` is absent. */
  readonly replicas: Fact<{ readonly min: number; readonly max?: number }>;
  /** The deployment files of the project that describe no deployment or sample of the model. */
  readonly leftOut?: readonly LeftOut[];
}

export interface LeftOut {
  readonly path: string;
  /** `name`: for development, tests or a sample. `unmatched`: no container was taken as this project's. `format`: it is not parsed. */
  readonly reason: 'name' | 'unmatched' | 'unreadable' | 'format';
}

export interface Bounds {
  readonly min: number;
  readonly max: number;
}

/** What is known only at run time is in angle brackets or stands as a variable: `shop@<pod IP>`, `shop-${BUILD}@<hostname>`. */
export interface NodeName {
  readonly text: string;
  /** The part before the `@`. It is literal if it has no `<` and no `$`. */
  readonly basename: string;
  readonly host: string;
  readonly hostKind: HostKind;
}

/** `address` is an IP address of either family, `hostname` has no dot, `fqdn` has one. */
export type HostKind = 'ipv4' | 'ipv6' | 'address' | 'loopback' | 'hostname' | 'fqdn' | 'unknown';

/** `build`: `mix release` generates one, so two builds differ. `literal`: it is written in a file. `variable`: from the environment. */
export type CookieSource = 'build' | 'literal' | 'secret' | 'variable';

/** How a strategy finds its peers. `runners` are nodes that this one starts. */
export type Mechanism = 'dns' | 'dns-srv' | 'kubernetes-api' | 'multicast' | 'hosts' | 'runners' | 'other';

export interface Discovery {
  /** The package, such as `libcluster` or `dns_cluster`. */
  readonly library: string;
  /** Its module. */
  readonly strategy: string;
  readonly mechanism: Mechanism;
  readonly place: Location;
  /** `unknown` where a variable that no file sets switches it on. */
  readonly enabled: Fact<boolean>;
  /** The DNS name, Service or label selector that it looks up; absent if the mechanism has none. */
  readonly query?: Fact<string>;
  /** The name that it connects to. Of a fixed list of hosts, the first. */
  readonly dials: Fact<NodeName>;
  /** The nodes of a fixed list. */
  readonly hosts?: readonly string[];
  /** It disconnects the nodes that an answer leaves out. */
  readonly prunes: boolean;
}

export type ContradictionId = keyof typeof rules;

export interface Contradiction {
  readonly id: ContradictionId;
  /** The id of the rule that reports it. */
  readonly rule: string;
  /** The defect, its consequence and the remedy, with code in backticks. */
  readonly message: string;
  /** Where the finding is. */
  readonly place: Location;
  /** The other side, each with a sentence. Empty where a setting contradicts a default. */
  readonly others: readonly (Location & { readonly message: string })[];
  /** Indexes into `Formation.deployments`. */
  readonly deployments: readonly number[];
}

export type CheckId =
  | 'cookie-per-build'
  | 'cookie-unknown'
  | 'names-unknown'
  | 'not-distributed'
  | 'variable-in-name'
  | 'image-ref-in-name'
  | 'address-family-unknown'
  | 'discovery-off'
  | 'partial-dns-answer'
  | 'service-not-found'
  | 'service-without-port'
  | 'rbac-missing'
  | 'channel-from-cookie'
  | 'multicast-unknown'
  | 'raft-members-not-discovered'
  | 'ports-blocked';

export interface Check {
  readonly id: CheckId;
  /** One or two sentences with code in backticks: what to check, and what happens if it is wrong. */
  readonly message: string;
  readonly place: Location;
  /** One shell command, and what it shows if all is well. */
  readonly confirm: { readonly command: string; readonly expect: string };
  /** Indexes into `Formation.deployments`. */
  readonly deployments: readonly number[];
}

/** One line of a deployment for display. */
export interface Row {
  readonly label: string;
  /** With code in backticks; `unknown` where it is. */
  readonly value: string;
  readonly kind: Fact<unknown>['kind'];
  /** Where the value comes from, or why it is unknown. */
  readonly note: string;
  readonly place?: Location;
}
