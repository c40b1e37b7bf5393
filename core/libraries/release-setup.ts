/** What doctor has read about a project's releases, as plain data for the wizard. Paths are relative to the wizard's folder. */

export interface ReleaseSetup {
  readonly nodes: readonly ReleaseNode[];
  /** The paths of all deployment files. */
  readonly paths: readonly string[];
  /** The release templates that git ignores, whether or not they exist. They get no edit. */
  readonly ignoredPaths?: readonly string[];
  /** The manifests that doctor leaves out because it cannot parse them. */
  readonly unparsedPaths?: readonly string[];
  /** The deployment files that doctor does not read, or cannot tie to a release. */
  readonly unusedPaths?: readonly string[];
  /** The Dockerfiles among them. */
  readonly imagePaths?: readonly string[];
  /** The variables for discovery and directories that a deployment file names, other than a container's manifest or a start script. */
  readonly mentioned?: readonly string[];
  /** Whether any file has a Kubernetes workload, whatever it runs. */
  readonly hasWorkloads: boolean;
  /** The names of all Kubernetes Services. */
  readonly services?: readonly string[];
  /** The Compose files that run the project, also beside another platform. */
  readonly composePaths?: readonly string[];
  /** From `.tool-versions` and the images that build the release. */
  readonly elixirPins?: readonly ElixirPin[];
  /** The releases in mix.exs, each with the applications of the umbrella that it is known to lack. */
  readonly releases?: readonly { readonly name: string; readonly foreignApps: readonly string[] }[];
  /** The largest number of nodes that the review states. A minimum is no such number. */
  readonly nodeCount?: NodeCount | undefined;
}

export interface NodeCount {
  readonly count: number;
  readonly path: string;
  readonly source: 'replicas' | 'list';
}

/** What a Dockerfile copies into its build. The place is the end of the `COPY` that brings the project's mix.exs. */
export interface ImageContents extends FilePlace {
  /** The project's folder in the build context. Empty if it is the context. */
  readonly prefix: string;
  /** The wizard's folder in the project, such as `apps/shop`. Empty outside an umbrella. */
  readonly folder: string;
  /** Globs, relative to the build context. */
  readonly sources: readonly string[];
  /** The options of that `COPY`, and the folder that it copies to. */
  readonly flags: readonly string[];
  readonly destination: string;
  /** The paths below `config` that any instruction names. */
  readonly mentioned: readonly string[];
}

export interface ElixirPin {
  readonly path: string;
  readonly version: string;
  /** Set if the version is that of Erlang/OTP. */
  readonly isOtp?: true;
}

export interface FilePlace {
  readonly path: string;
  readonly line: number;
}

/** A contradiction or a manual check of doctor's. Only a check has `confirm`. */
export interface FormationRemark {
  readonly id: string;
  readonly text: string;
  readonly place: FilePlace;
  readonly confirm?: { readonly command: string; readonly expect: string };
}

export type HostForm = 'address' | 'long' | 'short' | 'unknown';

/** One release in one environment. Here and below, a value is undefined if it is missing, computed, or comes from a template. */
export interface ReleaseNode {
  readonly release?: string | undefined;
  /** The applications of the umbrella that this release lacks, if mix.exs tells. */
  readonly foreignApps?: readonly string[] | undefined;
  /** The path of `env.sh.eex`, whether or not it exists. */
  readonly script: string;
  /** The file that keeps that script from running: it starts Mix, or builds the release without `rel`. */
  readonly scriptIgnoredBy?: string | undefined;
  readonly image?: ImageContents | undefined;
  /** Only `mix release` reads `env.sh.eex` and the `RELEASE_` variables. */
  readonly startedBy: 'release' | 'mix' | 'distillery';
  /** Whether the files show all of the node's environment, so that a variable which they lack is unset. */
  readonly isComplete: boolean;
  /** The path of `bin/RELEASE` in the container, if its command shows it. */
  readonly executable?: string | undefined;
  /** The name that a file gives to the node. */
  readonly name?: NodeName | undefined;
  readonly identity: NodeIdentity;
  readonly distribution?: { readonly path: string; readonly mode: string | undefined } | undefined;
  /** The file that selects IPv6. */
  readonly ipv6?: string | undefined;
  /** The place that sets the cookie, or names a source that may. */
  readonly cookie?: FilePlace | undefined;
  /** `secret` and `literal` only if all nodes of the environment have that one. `build` is the cookie that `mix release` generates. */
  readonly cookieSource?: 'secret' | 'literal' | 'build' | undefined;
  readonly variables: readonly (readonly [name: string, path: string])[];
  /** The absolute paths in variables that end in `_DIR`. No other value is exposed, since it may be a secret. */
  readonly directories: Readonly<Record<string, string>>;
  /** The nodes in `CLUSTER_NODES`, as doctor shows them. */
  readonly listed: readonly string[];
  readonly remarks: readonly FormationRemark[];
  readonly discovery: readonly Discovery[];
  /** Only a container that the files show to run the release. */
  readonly container?: ReleaseContainer | undefined;
  /** The one Compose service that runs the release, if nothing else deploys it. It may be for a laptop, so no file is written for it. */
  readonly loneService?: ReleaseContainer | undefined;
  /** The flag that fixes the distribution port for `bin/RELEASE rpc` too. */
  readonly sharedPort?: FilePlace | undefined;
  /** An assignment that puts the image's id before the `@` of the name, on whichever branch of a script. */
  readonly imageInName?: FilePlace | undefined;
}

/** The name that the node has when it runs, also by default. */
export interface NodeIdentity {
  /** As doctor shows it, such as `shop@<pod IP>`. */
  readonly text: string | undefined;
  /** Whether the part before the `@` stays the same from one deploy to the next. */
  readonly base: 'fixed' | 'changing' | 'unknown';
  /** `pod` is the DNS name of a StatefulSet's pod, and `machine` that of a Machine on Fly.io. */
  readonly host: 'fixed' | 'pod' | 'machine' | 'address' | 'changing' | 'unknown';
}

export interface NodeName extends FilePlace {
  /** Whether that file is a shell script which starts the release, such as an entry point. */
  readonly isInWrapper: boolean;
  readonly basename: string | undefined;
  readonly host: HostForm;
}

export interface Discovery {
  readonly library: 'dns_cluster' | 'libcluster' | 'other';
  /** `address` is `app@<IP address>`, and `pod` a StatefulSet's DNS name. `any` lets nodes announce their names. */
  readonly dials: 'address' | 'pod' | 'list' | 'any' | 'unknown';
  /** The module of its strategy, or `DNSCluster`. */
  readonly strategy?: string;
  /** Whether the names that it dials change with the nodes' addresses. */
  readonly isByAddress?: boolean;
  readonly path?: string;
  readonly line?: number;
  readonly basename?: string | undefined;
  /** The Kubernetes Service that it looks up. */
  readonly service?: string | undefined;
  /** The environment variable that holds its DNS name. */
  readonly variable?: string | undefined;
  /** Whether a source that cannot be read, such as a Secret, may set that variable. */
  readonly mayBeSet?: boolean;
  /** The nodes that it dials, if the files list them. */
  readonly hosts?: readonly string[] | undefined;
  /** The variables that it needs and that no file sets, with the option that each is for. */
  readonly unset?: readonly (readonly [variable: string, option: 'query' | 'basename' | 'namespace' | 'hosts'])[];
  /** Whether the files show that it runs on this node. */
  readonly runs?: boolean;
  /** Whether a file asks for it, or it waits for no variable. A condition in the code may still keep it from running. */
  readonly isRequested?: boolean;
  /** Whether it is a topology, and no code starts `Cluster.Supervisor`. */
  readonly isUnstarted?: boolean;
  /** Whether the files show that its lookup returns this deployment's nodes, and that it dials the names which they have. */
  readonly findsPeers?: boolean;
}

export interface ReleaseContainer extends FilePlace {
  readonly platform: 'kubernetes' | 'compose' | 'fly' | 'ecs';
  readonly environment: string;
  /** Of the workload, or of the Compose service. */
  readonly name: string | undefined;
  readonly hostname: string | undefined;
  /** Whether a template or a patch that was not read may add settings, so that no default is certain. */
  readonly isOpen: boolean;
  /** The least number. On Fly.io it is `min_machines_running`. */
  readonly replicas: number | undefined;
  /** Differs from `replicas` under an autoscaler. */
  readonly maxReplicas?: number | undefined;
  readonly autoscalerPlace: FilePlace | undefined;
  /** Whether the autoscaler is KEDA's, whose fields have other names. */
  readonly isKeda?: boolean;
  /** The setting with which Fly.io stops idle Machines. */
  readonly idleStop: FilePlace | undefined;
  readonly rollout: Rollout;
  /** The directories that outlive the container, and that no other node has. */
  readonly volumes: readonly string[];
  /** Whether it may have more: those of ECS are not read, and in Compose a variable can decide who shares one. */
  readonly hasUnknownVolumes: boolean;
  readonly isCloudFormation: boolean;
  readonly pod: ReleasePod | undefined;
  readonly service: ReleaseService | undefined;
  /** Fly.io's `internal_port`, if the file has only one for HTTP. */
  readonly port?: string | undefined;
}

export interface ReleaseService {
  readonly networks: readonly string[];
  readonly listsVariables: boolean;
  /** The keys whose values come from a YAML anchor. A key that is written in the service replaces such a value whole. */
  readonly inherited?: readonly string[];
}

/** How a deploy replaces the nodes, in the platform's own words. A value that a template supplies is `?`. */
export interface Rollout {
  readonly place: FilePlace;
  readonly strategy?: string | undefined;
  /** `maxUnavailable`, Fly.io's `max_unavailable`, or Swarm's `parallelism`. */
  readonly unavailable?: string | undefined;
  readonly surge?: string | undefined;
  readonly minReadySeconds?: string | undefined;
  /** The command of each probe or health check that can hold a deploy. Empty for one that runs no command. */
  readonly probes: readonly string[];
}

export interface ReleasePod {
  readonly kind: string;
  readonly container: string | undefined;
  readonly namespace: string | undefined;
  readonly serviceName: string | undefined;
  /** Whether `podManagementPolicy` is `Parallel`. */
  readonly isParallel: boolean;
  /** Whether a chart's value or an overlay supplies `replicas`. */
  readonly hasSuppliedReplicas?: boolean;
  readonly labels: Readonly<Record<string, string>> | undefined;
  /** The variable that passes each field of the pod, such as `status.podIP`. */
  readonly fields: Readonly<Record<string, string>>;
  readonly headless: { readonly path: string; readonly name: string; readonly isEarly: boolean; readonly hasPorts: boolean } | undefined;
}

/** What `check` and doctor would say after a change, as sentences with their places. */
export interface ChangeOutlook {
  /** The new errors and warnings in the changed files and in those that connect the nodes, other than the obstacles. */
  readonly findings: readonly (FilePlace & { readonly rule: string; readonly text: string })[];
  /** Doctor's contradictions. `message` is `text` without the place and the rule. */
  readonly obstacles: readonly { readonly text: string; readonly isNew: boolean; readonly rule: string; readonly message: string }[];
  /** Whether the change adds the first sign of a cluster, which turns on rules for code that was not checked. */
  readonly becomesCluster: boolean;
}
