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
  /** The deployment files that no result takes into account. */
  readonly unusedPaths: readonly string[];
  /** The variables of the stores' directories. */
  readonly disks: readonly string[];
  /** Those of the code's notes that concern only production. */
  readonly deploymentSteps: readonly string[];
}

export interface Example {
  /** Absent for the environment of a node, wherever that is set. */
  readonly path?: string | undefined;
  readonly text: string;
}

/** All texts are sentences with code in backticks. */
export interface Verdict {
  readonly status: 'met' | 'not-met' | 'unknown';
  readonly place?: FilePlace | undefined;
  /** The evidence, the fault with its consequence, or what the files leave open. */
  readonly reason: string;
  /** Only for `unknown`: the command that tells, and what it shows if the requirement is met. */
  readonly check?: { readonly command: string; readonly expect: string };
  /** What to do. For `unknown`, it applies only if the check fails. */
  readonly advice?: string;
  readonly examples?: readonly Example[];
}

export interface RequirementResult extends Verdict {
  readonly id: RequirementId;
  readonly requirement: string;
}

/** One node of one environment. */
export interface Subject {
  readonly needs: DeploymentNeeds;
  readonly node: ReleaseNode;
  /** The nodes of that environment, this one included. */
  readonly peers: readonly ReleaseNode[];
  readonly platform: ReleaseContainer['platform'] | 'hosts' | undefined;
}

export interface Requirement {
  /** A sentence that is true if the requirement is met. */
  readonly text: string;
  /** Set if a workload that only calls the members of a StatefulSet is exempt. */
  readonly isForMembers?: true;
  judge(subject: Subject): Verdict;
}
