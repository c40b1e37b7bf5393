/** The types of the facts from which a review's answers are derived. */
import type { Consistency, PartitionSummary, PartKind } from '../libraries/part';
import type { Severity } from '../lint/rule';
import type { ClusterEvidence } from '../project/evidence';
import type { Check, DeploymentRow } from '../project/formation/model';
import type { Environment } from '../project/project';
import type { FileLine } from './analysed-project';
import type { GuardKind } from './custom/guards';
import type { FoundDiscovery } from './discovery';
import type { Sides } from './sides';
import type { UnusedReason } from './unused';
import type { WrappingDependency } from './wrapped';

/** A file that was not fully analysed, so the review may miss some of its content. */
export interface UncheckedFile extends FileLine {
  readonly cause: string;
  /** The rule that did not finish. Absent if the cause affects all rules. */
  readonly rule?: string | undefined;
}

export interface ReviewFinding extends FileLine {
  readonly rule: string;
  readonly severity: Severity;
  readonly message: string;
  /** Where to follow the advice, if not at the finding. */
  readonly toEdit?: FileLine;
  /** The severity that the finding would have in a cluster. Set if it was lowered because no file proves one. */
  readonly inCluster?: Severity;
  /** The reason why the finding's code counts as unused, which excludes it from the risk rating. */
  readonly unused?: UnusedReason;
  /** Whether the duration in a clock finding is used only in logs or metrics. */
  readonly isOnlyLogged?: true;
  /** Whether a fault in the configuration affects only `rpc` and `remote`, and lets the nodes connect. */
  readonly isOnlyRemoteShell?: true;
}

export interface ReviewedPart {
  /** A statement of the evidence, set if the files do not prove that the kind's behaviour applies. */
  readonly premise?: string;
  readonly kind: string;
  readonly heading: string;
  /** The detected instances. Empty if the part is known only from findings. */
  readonly items: readonly {
    readonly name: string;
    readonly places: readonly FileLine[];
    readonly note?: string;
    readonly isCaveat?: true;
    /** For a copy that never heals: the command that shows the loss. */
    readonly drill?: string;
    /** The same drill as a file. Not in the JSON report. */
    readonly drillFile?: string;
    /** For a copy that is changed in another file than its first place: where. */
    readonly changedAt?: FileLine;
    readonly unused?: UnusedReason;
  }[];
  /** Set where all items are unused. The part then has no `consistency`. */
  readonly unused?: UnusedReason;
  /** Whether each node runs an independent instance, such as Horde without `members`. */
  readonly isPerNode?: true;
  /** Where the members are set to the nodes that are visible at boot, if nothing updates them. */
  readonly membersSetOnce?: FileLine;
  readonly partition: PartKind['partition'];
  readonly glance: PartitionSummary;
  readonly sides: Sides;
  readonly consistency?: Consistency;
  /** The prerequisites for the described behaviour, as sentences. */
  readonly needs: readonly string[];
  /** The names of alternatives with stronger guarantees. */
  readonly alternatives: readonly string[];
  readonly findings: readonly ReviewFinding[];
}

export interface ReviewedCluster {
  readonly evidence: ClusterEvidence;
  /** The `"cluster"` setting of `.netsplit.json`. */
  readonly declared?: boolean;
  readonly signs: readonly (FileLine & { readonly what: string })[];
  readonly package?: FileLine;
  readonly elixir?: FileLine & { readonly requirement: string };
  readonly otp?: FileLine & { readonly major: number };
  readonly libraries: readonly (Partial<FileLine> & { readonly name: string; readonly version?: string; readonly modelled: boolean })[];
  readonly discovery: readonly FoundDiscovery[];
  readonly topologies: readonly (FileLine & {
    readonly name: string;
    readonly condition?: string;
    readonly strategy?: string;
    readonly environment?: Environment;
  })[];
  /** The calls with which the project connects nodes itself, such as `Node.connect/1`. */
  readonly connects: readonly FileLine[];
  /** The VM and release settings that affect distribution. Cookie values are omitted. */
  readonly distribution: readonly (FileLine & { readonly name: string; readonly value?: string })[];
  /** `net_ticktime` in seconds, if it is set to the same number everywhere. */
  readonly tickSeconds?: number;
  readonly setsTick?: FileLine;
  /** The setting that disables the automatic full mesh, such as `-hidden`. */
  readonly notMeshed?: FileLine & { readonly name: string };
  /** The location of a `FLY_REGION` or `PRIMARY_REGION` string in the code, which suggests several regions. */
  readonly regions?: FileLine;
  /** The number of nodes of the largest deployment or list of members. `isOpen`: the files give only a lower bound. */
  readonly scale?: FileLine & {
    readonly least: number;
    readonly most: number;
    readonly isOpen: boolean;
    /** A qualifier such as `in Docker Compose`, set if this deployment may not represent all of production. */
    readonly where?: string;
  };
  readonly replicas: readonly (FileLine & { readonly count: number; readonly kind: string; readonly name?: string })[];
  readonly size?: FileLine & {
    readonly nodes: number;
    readonly majority: number;
    readonly tolerated: number;
    /** The number of nodes on each side of the most even split. */
    readonly split: readonly [number, number];
    /** Whether the larger side of `split` has a majority. */
    readonly decides: boolean;
    /** The number of connections in a full mesh. */
    readonly connections: number;
    /** Whether `nodes` exceeds `fullMeshLimit`. */
    readonly large: boolean;
  };
}

export interface ReviewFacts {
  readonly cluster: ReviewedCluster;
  /** The cluster formation settings, and the manual `checks` for them. Both are empty if the project is a library or not a cluster. */
  readonly deployments: readonly ReviewedDeployment[];
  readonly checks: readonly ReviewedCheck[];
  /** The distributed components, in the order of `reviewKinds`. */
  readonly parts: readonly ReviewedPart[];
  /** Quorum and fencing checks in the project's code, which may prevent split brain. */
  readonly guards: readonly (FileLine & { readonly kind: GuardKind })[];
  /** Findings about node discovery, connections and cookies. */
  readonly clusterFindings: readonly ReviewFinding[];
  /** Findings that belong to neither the cluster nor a part, such as those on clocks and lost updates. */
  readonly otherFindings: readonly ReviewFinding[];
  readonly perNode: PerNodeFacts;
  readonly scope: Scope;
  /** The files to read for bugs that no rule finds, the most promising first. */
  readonly readingList: readonly FileToRead[];
  /** The files that were not fully analysed. Absent if there are none. */
  readonly unchecked?: readonly UncheckedFile[];
}

/** What each node has for itself, in production. `formation` and `schedulers` are empty unless the project may run alone. */
export interface PerNodeFacts {
  readonly sqlite: readonly NamedPlace[];
  /** What the nodes lack to find each other. */
  readonly formation: readonly { readonly text: string; readonly at?: readonly FileLine[] }[];
  readonly written: readonly WrittenStore[];
  readonly timers: readonly NamedPlace[];
  /** The Quantum schedulers whose jobs would repeat in a cluster. */
  readonly schedulers: readonly (NamedPlace & { readonly jobAt: FileLine })[];
}

/** `name` is for display, with code in backticks. */
export interface NamedPlace {
  readonly name: string;
  readonly at: FileLine;
}

/** State that requests write on their own node. */
export interface WrittenStore {
  /** `children`: those of a supervisor, found with `which_children`. `term`: a persistent term. */
  readonly kind: 'server' | 'table' | 'children' | 'term' | 'upload';
  /** The name of the process, table or supervisor, the start of a term's key, or the module that stores the uploads. */
  readonly name: string;
  /** The modules of a supervisor's children, as far as the code shows them. */
  readonly children?: readonly string[];
  /** A server of another module that reads the table. If it is shared, it misses what requests on other nodes write. */
  readonly reader?: string | undefined;
  /** Absent if no code declares the store, as for a term or an upload. */
  readonly declared?: FileLine;
  readonly writes: readonly FileLine[];
  readonly reads: readonly FileLine[];
  /** A call that uses the store, and then a request that leads to that call. */
  readonly example: readonly FileLine[];
}

export interface FileToRead {
  /** Relative to the project's root. */
  readonly path: string;
  readonly reason: string;
}

export interface ReviewedDeployment {
  readonly title: string;
  readonly rows: readonly (Omit<DeploymentRow, 'place'> & { readonly at?: FileLine })[];
}

export type ReviewedCheck = FileLine & Pick<Check, 'id' | 'message' | 'confirm'>;

export type NamedDependency = FileLine & { readonly name: string };

export interface Scope {
  /** Dependencies that may coordinate nodes, but that no library file describes. */
  readonly uncovered: readonly NamedDependency[];
  /** Known cluster libraries that the project depends on, but for which no use was detected. */
  readonly unrecognised: readonly NamedDependency[];
  /** Dependencies that bring a distributed library with them. */
  readonly wrappers: readonly WrappingDependency[];
  /** Clients of services that may hold shared state. */
  readonly services: readonly NamedDependency[];
  readonly pathDependencies: readonly (NamedDependency & { readonly isRead: boolean })[];
  /** The searches that exceeded their step budget. */
  readonly stopped: readonly string[];
}
