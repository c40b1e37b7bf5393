/** What each platform is asked for, what it returns, and the lines that both its files and the requirements' examples have. */

import type { Discovery, NodeName, ReleaseNode } from '../../../core/libraries/release-setup';
import { indented } from '../text';
import type { CodeFile, DeploymentFacts } from '../types';
import type { Strategy } from './topology';

export interface Cluster {
  readonly app: string;
  /** The namespace of the project's modules. */
  readonly module: string;
  /** The part of the node names before the `@`. */
  readonly basename: string;
  /** Whether a store ties its data to the node's name. */
  readonly isStable: boolean;
  /** The environment variables of the stores' directories. */
  readonly disks: readonly string[];
  readonly nodes: number;
  /** How many of the nodes the stores need. */
  readonly members: number;
  /** The node names that the user has written into the configuration. */
  readonly listed: readonly string[] | undefined;
  /** Whether the configuration takes the nodes from `CLUSTER_NODES` in production. */
  readonly readsNodes?: boolean;
  /** The project's discovery, if it stays. */
  readonly kept: Discovery | undefined;
  /** The name that the user's files give to the node. */
  readonly name: NodeName | undefined;
  readonly facts: DeploymentFacts;
  /** The release as the user's files start it on this platform. The plan is for the first. */
  readonly deployed: readonly ReleaseNode[];
  /** The text of that node's manifest. */
  readonly manifest: string;
}

export interface Layout {
  /** The node's host, as shell text. */
  readonly host: string;
  /** Set if that host has no dot, and so needs short names. */
  readonly isShort?: true;
  /** A variable that only this platform sets. The start script's lines apply only where it is set. */
  readonly marker?: string;
  /** The DNS name that lists the addresses of all nodes, as shell text. */
  readonly query?: string | undefined;
  /** Whether `query` names a Kubernetes Service. */
  readonly isService?: true;
  /** Absent where the nodes are found by `query`, or else by the DNS name in `CLUSTER_DNS`. */
  readonly strategy?: Strategy | undefined;
  /** The names of the members as shell text, if they are known before the first deploy. */
  readonly names?: readonly string[] | undefined;
  readonly manifests?: readonly CodeFile[];
  /** The steps that complete those manifests. */
  readonly notes?: readonly string[];
}

/** Where a store's directory is on the volume: `/data/ra` for `RA_DATA_DIR`. */
export function directoryFor(variable: string, volume = '/data'): string {
  return `${volume}/${variable.replace(/_.*/, '').toLowerCase()}`;
}

export function isSet({ deployed }: Cluster, variable: string): boolean {
  return deployed[0]?.variables.some(([name]) => name === variable) ?? false;
}

/** A container on two networks has two addresses. */
export const firstAddress = "$(hostname -i | cut -d' ' -f1)";

/** Joins the parts that are present into lines. */
export function lines(...parts: readonly (string | false | undefined)[]): string {
  return parts.map((part) => (part ? `${part.trimEnd()}\n` : '')).join('');
}

/** A YAML key with an indented value, or nothing if the value is empty. */
export function block(key: string, ...parts: readonly (string | false | undefined)[]): string {
  const value = lines(...parts);
  return value && `${key}:\n${indented(value)}`;
}

export const ipv6Line = `# The private network of Fly.io has only IPv6.\nexport ERL_AFLAGS="-proto_dist inet6_tcp \${ERL_AFLAGS:-}"`;

export const newCookie = '"$(openssl rand -hex 32)"';

export const createCookieSecret = (workload: string, namespaceFlag = ''): string =>
  `kubectl create secret generic ${workload}-cookie${namespaceFlag} --from-literal=cookie=${newCookie}`;

/** How long a rollout pauses after each new pod. */
export const syncSeconds = 30;

/** Only for pods with the startup probe: Kubernetes 1.33 ignores `minReadySeconds` beside it. */
export const parallelPolicy = `# A member that waits for a majority must not hold back the others.
# Deploy only while all pods are ready: a rollout stops the next one even if another is down.
podManagementPolicy: Parallel`;

export const recreating = (change: string): string =>
  `Kubernetes cannot change ${change} of a running StatefulSet: delete it with \`--cascade=orphan\`, and apply it again.`;

export const diskOwner = block('securityContext', '# Lets a user other than root write to the disk.', 'fsGroup: 65534');

export const volumeClaim = (name: string): string => `volumeClaimTemplates:
  - metadata:
      name: ${name}
    spec:
      accessModes: [ReadWriteOnce]
      resources:
        requests:
          storage: 10Gi`;

export function headlessService(name: string, namespace: string | undefined, labels: Readonly<Record<string, string>>): string {
  const selector = Object.entries(labels).map(
    ([key, value]) => `${key}: ${/^(?:[\d.]|(?:true|false|yes|no|on|off|null)$)/i.test(value) ? `"${value}"` : value}`,
  );
  return lines(
    'apiVersion: v1',
    'kind: Service',
    block('metadata', `name: ${name}`, namespace && `namespace: ${namespace}`),
    block(
      'spec',
      'clusterIP: None',
      '# Nodes must find each other before they are ready.\npublishNotReadyAddresses: true',
      block('selector', ...selector),
      block('ports', '- name: epmd\n  port: 4369'),
    ),
  );
}
