/** What each platform is asked for, and what it returns. */

import type { Discovery, NodeName, ReleaseNode } from '../../../core/libraries/release-setup';
import type { CodeFile, DeploymentFacts, ManualEdit } from '../types';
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
  /** A variable that only this platform sets. The start script's lines apply only where it is set. */
  readonly marker?: string;
  /** Matches the hosts that the platform can give to a node with a stable name. */
  readonly stableHosts?: RegExp | undefined;
  /** The DNS name that lists the addresses of all nodes, as shell text. */
  readonly query?: string | undefined;
  /** Whether `query` names a Kubernetes Service. */
  readonly isService?: true;
  /** Absent where the nodes are found by `query`. */
  readonly strategy?: Strategy | undefined;
  /** The names of the members as shell text, if they are known before the first deploy. */
  readonly names?: readonly string[] | undefined;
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

export function isSet({ deployed }: Cluster, variable: string, node = deployed[0]): boolean {
  return node?.variables.some(([name]) => name === variable) ?? false;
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
  return value && `${key}:\n${value.replace(/^(?=.)/gm, '  ')}`;
}
