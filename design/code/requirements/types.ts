/** What a design requires of any deployment, and what the project's files show about each requirement. */
import type { FilePlace, ReleaseContainer, ReleaseNode } from '../../../core/libraries/release-setup';
import type { Platform } from '../../decide/questions';

export type RequirementId =
  | 'stable-name'
  | 'own-disk'
  | 'member-list'
  | 'nodes-connect'
  | 'shared-cookie'
  | 'old-meets-new'
  | 'one-at-a-time'
  | 'time-to-sync'
  | 'rollout-waits'
  | 'never-all-stopped'
  | 'members-keep-running';

/** A design's requirements, with what its code expects of the nodes. Serializable as JSON. */
export interface DeploymentNeeds {
  /** In the order in which to meet them. */
  readonly ids: readonly RequirementId[];
  readonly app: string;
  /** The namespace of the project's modules. */
  readonly module: string;
  /** The folder in which the release is built: empty, or `../../` in an umbrella. */
  readonly root: string;
  /** The one that the user chose or the files show. */
  readonly platform: Platform | undefined;
  /** The part of the node names before the `@`. */
  readonly basename: string;
  /** How many members a store has; 0 without one. */
  readonly members: number;
  /** The members, if the configuration names them and does not read `CLUSTER_NODES`. */
  readonly listed: readonly string[] | undefined;
  /** Whether the settings raise at boot without `CLUSTER_NODES`. */
  readonly requiresList: boolean;
  /** Whether the project's database is SQLite, a file that nodes cannot share. */
  readonly usesSqlite?: boolean;
  /** The variables of the stores' directories. */
  readonly disks: readonly string[];
  /** The environment variables that the configuration reads only after this change. */
  readonly newVariables: readonly string[];
  /** The generated function that tells whether a node has caught up, such as `Shop.Cart.ready?()`. */
  readonly health: { readonly call: string; readonly isNew: boolean } | undefined;
  /** The start script and the manifests that the wizard wrote, and nobody has edited. */
  readonly ownPaths: readonly string[];
  /** Whether the topology for production is the wizard's. */
  readonly ownsDiscovery: boolean;
  /** Whether this change writes one, also in place of `DNSCluster`. */
  readonly writesDiscovery?: boolean;
  /** Whether the files gave several nodes before this change. */
  readonly hasSeveralNodes?: boolean;
}

export interface Example {
  /** Absent for the environment of a node, wherever that is set. */
  readonly path?: string | undefined;
  readonly text: string;
  /** Set if it adds the workload that the other examples then edit. */
  readonly isNewWorkload?: true;
}

/** How to meet a requirement, whatever the files show. All texts are sentences with code in backticks. */
export interface Guide {
  /** One imperative line. */
  readonly action: string;
  /** What goes wrong otherwise. */
  readonly reason: string;
  /** What to know beyond the action. */
  readonly advice?: string | false | undefined;
  readonly examples?: readonly Example[];
  /** A command that tells, and what it shows if the requirement is met. */
  readonly check?: { readonly command: string; readonly expect: string } | undefined;
}

/** Why a requirement is not met. Its fields replace those of the guide. */
export interface Fault extends Partial<Guide> {
  readonly reason: string;
  readonly place: FilePlace | undefined;
  /** Absent if the files contradict the design. Otherwise they lack something that the release needs to boot, or that the change adds. */
  readonly need?: 'boot' | 'change' | undefined;
  /** The requirement whose remedy meets this one too. */
  readonly cause?: RequirementId | undefined;
}

export interface RequirementResult extends Omit<Fault, 'place'> {
  readonly id: RequirementId;
  readonly requirement: string;
  readonly status: 'met' | 'not-met' | 'unknown';
  readonly place?: FilePlace | undefined;
  readonly action: string;
  /** Begins with the action. */
  readonly advice?: string;
}

/** One node of one environment. */
export interface Subject {
  readonly needs: DeploymentNeeds;
  readonly node: ReleaseNode;
  /** The nodes of that environment, this one included. */
  readonly peers: readonly ReleaseNode[];
  readonly platform: ReleaseContainer['platform'] | 'hosts' | undefined;
  /** The words of the deployment files that are not read for any node, as far as they may name a variable of the generated code. */
  readonly mentioned: readonly string[];
}

export interface Requirement {
  /** A sentence that is true if the requirement is met. */
  readonly text: string;
  /** Set if a workload that only calls the members of a StatefulSet is exempt. */
  readonly isForMembers?: true;
  /** Set if only the workload's manifest decides, and no image or start script. */
  readonly isOfWorkload?: true;
  /** Whether it rests on the platform's version, which no file shows. */
  readonly dependsOnVersion?: (subject: Subject) => boolean;
  guide(subject: Subject): Guide;
  fault(subject: Subject): Fault | undefined;
}
