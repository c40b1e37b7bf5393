/** A node of a cluster, from one boot to its exit. A restart creates a new member. */
import { consoleLabel, type DrillEvent, type Label, type NodeState } from '../../history/drill';
import type { Version } from '../../history/versions';
import type { LabNode } from '../../nodes/node';
import { AgentError } from '../../nodes/vm';

export type ExitCause = Pick<Extract<DrillEvent, { type: 'node' }>, 'reason' | 'place'>;

/** A node and its state, which is `loaded` while the VM runs but the application has not been started. */
export interface Member {
  readonly node: LabNode;
  /** The version that the node runs. Set only in a deploy. */
  readonly version?: Version | undefined;
  state: NodeState | 'loaded';
  /**
   * Whether the node is advertised to its peers while it is alive. Set before the boot if the application has no discovery library, and
   * otherwise when that library starts, or the boot succeeds or stalls.
   */
  isDiscoverable?: boolean;
  /** Resolves once the outcome of the boot has been recorded. */
  booted?: Promise<void>;
  /**
   * Set if this node's boot failed or hung. Thrown if that turns out to be bad input, e.g. if the application fails on a single node too.
   */
  bootError?: Error;
  exit?: ExitCause;
}

export const isAlive = ({ state }: Member): boolean => ['loaded', 'booting', 'up', 'frozen', 'stopping'].includes(state);

/** Returns all members except the console, sorted by label. */
export function applicationMembers(members: ReadonlyMap<Label, Member>): readonly Member[] {
  return [...members.values()].filter(({ node }) => node.label !== consoleLabel).sort((a, b) => a.node.label.localeCompare(b.node.label));
}

/** Awaits `call`, ignoring every error except an `AgentError` from a live node. A node may exit at any time, which the timeline records. */
export async function ignoreNodeExit(member: Member, call: Promise<unknown>): Promise<void> {
  await call.catch((error) => (error instanceof AgentError && isAlive(member) ? Promise.reject(error) : undefined));
}
