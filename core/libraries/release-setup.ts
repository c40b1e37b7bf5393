/** What doctor has read about a project's releases, as plain data for the wizard. Paths are relative to the wizard's folder. */

export interface ReleaseSetup {
  readonly nodes: readonly ReleaseNode[];
  /** The paths of all deployment files. */
  readonly paths: readonly string[];
  /** The manifests that doctor leaves out because it cannot parse them. */
  readonly unparsedPaths?: readonly string[];
  /** Whether any file has a Kubernetes workload, whatever it runs. */
  readonly hasWorkloads: boolean;
  /** Doctor's contradictions, and what it cannot tell. Empty if the files show that the nodes meet. */
  readonly doubts: readonly string[];
  /** The Compose files that run the project, also beside another platform. */
  readonly composePaths?: readonly string[];
  /** From `.tool-versions` and the images that build the release. */
  readonly elixirPins?: readonly ElixirPin[];
}

export interface ElixirPin {
  readonly path: string;
  readonly version: string;
}

export type HostForm = 'address' | 'long' | 'short' | 'unknown';

/** One release in one environment. Here and below, a value is undefined if it is missing, computed, or comes from a template. */
export interface ReleaseNode {
  readonly release: string | undefined;
  /** The path of `env.sh.eex`, whether or not it exists. */
  readonly script: string;
  /** The file that keeps that script from running: it starts Mix, or builds the release without `rel`. */
  readonly scriptIgnoredBy: string | undefined;
  /** The file that starts the application with Mix, which ignores the `RELEASE_` variables. */
  readonly mixStart: string | undefined;
  /** The path of `bin/RELEASE` in the container, if its command shows it. */
  readonly executable: string | undefined;
  readonly name: NodeName | undefined;
  readonly distribution: { readonly path: string; readonly mode: string | undefined } | undefined;
  /** The file that selects IPv6. */
  readonly ipv6: string | undefined;
  /** The file that sets the cookie, or names a source that may. */
  readonly cookie: { readonly path: string; readonly isSure: boolean } | undefined;
  readonly variables: readonly (readonly [name: string, path: string])[];
  /** How many nodes `CLUSTER_NODES` lists. */
  readonly listedCount: number;
  readonly discovery: readonly Discovery[];
  /** Only a container that the files show to run the release. */
  readonly container: ReleaseContainer | undefined;
}

export interface NodeName {
  readonly path: string;
  /** The lines that assign `RELEASE_NODE`, if that file is a script. */
  readonly lines: readonly number[];
  readonly basename: string | undefined;
  readonly host: HostForm;
  /** As doctor shows it, such as `<pod IP>`. */
  readonly hostText: string;
  readonly literal: string | undefined;
}

export interface Discovery {
  readonly library: 'dns_cluster' | 'libcluster' | 'other';
  /** `address` is `app@<IP address>`, and `pod` a StatefulSet's DNS name. `any` lets nodes announce their names. */
  readonly dials: 'address' | 'pod' | 'list' | 'any' | 'unknown';
  readonly path?: string;
  readonly basename?: string | undefined;
  /** The Kubernetes Service that it looks up. */
  readonly service?: string | undefined;
  /** The environment variable that holds its DNS name. */
  readonly variable?: string | undefined;
  /** Whether a source that cannot be read, such as a Secret, may set that variable. */
  readonly mayBeSet?: boolean;
}

export interface ReleaseContainer {
  readonly platform: 'kubernetes' | 'compose' | 'fly' | 'ecs';
  readonly environment: string;
  readonly path: string;
  /** Of the workload, or of the Compose service. */
  readonly name: string | undefined;
  readonly hostname: string | undefined;
  /** Its own `RELEASE_NODE`, which the start script may override. */
  readonly nodeName: string | undefined;
  readonly replicas: number | undefined;
  /** Differs from `replicas` under an autoscaler. */
  readonly maxReplicas?: number | undefined;
  /** The file of the autoscaler that targets the workload. */
  readonly autoscaler: string | undefined;
  /** A directory that outlives the container. In a pod, only one from a claim template. */
  readonly volume: string | undefined;
  readonly pod: ReleasePod | undefined;
}

export interface ReleasePod {
  readonly kind: string;
  readonly container: string | undefined;
  readonly namespace: string | undefined;
  readonly serviceName: string | undefined;
  readonly labels: Readonly<Record<string, string>> | undefined;
  /** The keys of the container and of the pod's `securityContext`. */
  readonly keys: readonly string[];
  /** The variable that passes each field of the pod, such as `status.podIP`. */
  readonly fields: Readonly<Record<string, string>>;
  readonly headless: { readonly path: string; readonly name: string; readonly isEarly: boolean; readonly hasPorts: boolean } | undefined;
}

/** What `check` and doctor would say after a change, as sentences with their places. */
export interface ChangeOutlook {
  /** The new errors and warnings, other than the obstacles. */
  readonly findings: readonly string[];
  /** Doctor's contradictions. */
  readonly obstacles: readonly { readonly text: string; readonly isNew: boolean }[];
}
