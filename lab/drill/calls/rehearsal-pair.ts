/**
 * The two temporary nodes on which `--explore` tries calls. A single node would fail writes that need a replica, and miss arguments that
 * crash a peer.
 */
import { setTimeout as delay } from 'node:timers/promises';
import type { NodeGroup } from '../../group';
import type { Label } from '../../history/drill';
import { hasBootStalled } from '../../nodes/boot-stall';
import { type LabNode, start } from '../../nodes/node';
import { type NoArgument, request } from '../../nodes/protocol';
import { joinPeers, usesDiscoveryLibrary } from '../cluster/discovery';
import type { ProjectTraits } from '../cluster/traits';

const stop = request<NoArgument, null>('Netsplit.Node', 'stop');

const bootTimeoutMs = 30_000;

export class RehearsalPair {
  constructor(
    private readonly group: NodeGroup,
    private readonly names: ReadonlyMap<Label, string>,
    private readonly first: LabNode,
    private second: LabNode | undefined,
    private readonly traits: ProjectTraits,
    private readonly signal: AbortSignal,
  ) {}

  /**
   * Starts the first node, then the second once the first has booted or is waiting for a peer. If only the second fails, the first
   * continues alone.
   */
  async start(): Promise<void> {
    const { first, second } = this;
    await this.#introduce([]);
    const booted = first.call(start, {}, bootTimeoutMs);
    if (!second) return void (await booted);
    if (!(await hasBootStalled(first, booted, this.signal))) await booted;
    await delay(this.traits.bootGapMs, undefined, { signal: this.signal });
    const joined = this.#join(second).catch(async () => {
      this.second = undefined;
      await second.end('SIGKILL');
    });
    await Promise.all([booted, joined]);
    await delay(this.traits.warmUpMs, undefined, { signal: this.signal });
  }

  async restart(): Promise<void> {
    for (const node of this.#nodes.reverse()) await node.call(stop, {}, bootTimeoutMs);
    await this.start();
  }

  get #nodes(): LabNode[] {
    return this.second ? [this.first, this.second] : [this.first];
  }

  async #join(node: LabNode): Promise<void> {
    await this.#introduce([...this.names.keys()]);
    if (!(await node.call(usesDiscoveryLibrary, {}))) await joinPeers(node);
    await node.call(start, {}, bootTimeoutMs);
    await joinPeers(node);
  }

  async #introduce(reachable: readonly Label[]): Promise<void> {
    for (const node of this.#nodes) this.group.relay.route(node.label, reachable.length > 0 ? node.port : undefined);
    await Promise.all(this.#nodes.map((node) => this.group.introduce(node, this.names, reachable)));
  }
}
