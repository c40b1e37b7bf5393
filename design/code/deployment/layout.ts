/** What each platform is asked for, and what it returns. */
import type { CodeFile, DeploymentFacts, ManualEdit } from '../types';
import type { Discovery, NodeName } from './existing';
import type { NodeList, Strategy } from './topology';

export interface Cluster {
  readonly app: string;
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
  /** Whether the user's configuration takes the nodes from `CLUSTER_NODES` in production. */
  readonly readsNodes?: boolean;
  /** The project's discovery, if it stays. */
  readonly kept: Discovery | undefined;
  /** The name that the user's files give to the node. */
  readonly name: NodeName | undefined;
  readonly facts: DeploymentFacts;
  /** The user's own deployment files, without comments. */
  readonly launchers: ReadonlyMap<string, string>;
}

export interface Layout {
  /** The node's host, as shell text. */
  readonly host: string;
  /** Matches the hosts that the platform can give to a node with a stable name. */
  readonly stableHosts?: RegExp;
  /** The DNS name that lists the addresses of all nodes, as shell text. */
  readonly query?: string | undefined;
  /** Whether `query` names a Kubernetes Service. */
  readonly isService?: true;
  /** Absent where the nodes are found by `query`. */
  readonly strategy?: Strategy | undefined;
  readonly members: (count: number) => NodeList;
  /** The names of the members as shell text, if they are known before the first deploy. */
  readonly names?: readonly string[];
  readonly manifests: readonly CodeFile[];
  readonly manual: readonly ManualEdit[];
  readonly notes: readonly string[];
  /** How to set `RELEASE_COOKIE`. */
  readonly cookie: string;
}

/** Where a store's directory is on the volume: `/data/ra` for `RA_DATA_DIR`. */
export function directoryFor(variable: string, volume = '/data'): string {
  return `${volume}/${variable.replace(/_.*/, '').toLowerCase()}`;
}

export function isSet({ launchers }: Cluster, variable: string): boolean {
  return [...launchers.values()].some((text) => new RegExp(`(?<![\\w{($])${variable}\\b`).test(text));
}

/** Joins the parts that are present into lines. */
export function lines(...parts: readonly (string | false | undefined)[]): string {
  return parts.map((part) => (part ? `${part.trimEnd()}\n` : '')).join('');
}

/** A YAML key with an indented value, or nothing if the value is empty. */
export function block(key: string, ...parts: readonly (string | false | undefined)[]): string {
  const value = lines(...parts);
  return value && `${key}:\n${value.replace(/^(?=.)/gm, '  ')}`;
}
