/** Simulates node discovery (DNS or Kubernetes): controls which peers the nodes find and when they connect. */
import type { Label } from '../../history/drill';
import { bootingTimeoutMs } from '../../nodes/boot-stall';
import type { LabNode } from '../../nodes/node';
import { type NoArgument, request } from '../../nodes/protocol';
import { applicationMembers, ignoreNodeExit, isAlive, type Member } from './member';
import type { Recorder } from './recorder';

const advertise = request<{ members: readonly string[] }, null>('Netsplit.Cluster', 'advertise');
const join = request<NoArgument, null>('Netsplit.Cluster', 'join');
const keepConnected = request<NoArgument, null>('Netsplit.Cluster', 'keep_connected');
export const usesDiscoveryLibrary = request<NoArgument, boolean>('Netsplit.Cluster', 'discovers?');

/** Connects a node to the peers that it can discover. Errors are ignored, since later looks reveal a missing connection. */
export async function joinPeers(node: LabNode): Promise<void> {
  await node.call(join, {}, bootingTimeoutMs).catch(() => {});
}

export class Discovery {
  #advertised: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly members: ReadonlyMap<Label, Member>,
    private readonly recorder: Recorder,
  ) {}

  runOnEach(members: readonly Member[], work: (node: LabNode) => Promise<unknown>): Promise<unknown> {
    return this.recorder.race(Promise.all(members.map((member) => ignoreNodeExit(member, work(member.node)))));
  }

  /** Sends the list of discoverable nodes to running nodes and `newcomers`. Sends are queued, so that an older list cannot arrive last. */
  advertise(newcomers: readonly Member[] = []): Promise<unknown> {
    const send = () => {
      const running = [...this.members.values()].filter(({ state }) => state === 'booting' || state === 'up');
      const members = applicationMembers(this.members)
        .filter((member) => member.isDiscoverable && isAlive(member))
        .map(({ node }) => node.name);
      return this.runOnEach([...running, ...newcomers], (node) => node.call(advertise, { members }));
    };
    this.#advertised = this.#advertised.then(send, send);
    return this.#advertised;
  }

  async makeDiscoverable(members: readonly Member[]): Promise<void> {
    if (members.every(({ isDiscoverable }) => isDiscoverable)) return;
    for (const member of members) member.isDiscoverable = true;
    await this.advertise();
  }

  async keepConnected(member: Member): Promise<void> {
    await this.makeDiscoverable([member]);
    await ignoreNodeExit(member, member.node.call(keepConnected, {}));
  }

  /** Connects the nodes before the application starts, unless it uses a discovery library: then they connect when that library starts. */
  async connectEarly(members: readonly Member[]): Promise<void> {
    if (await members[0]?.node.call(usesDiscoveryLibrary, {})) return;
    await this.makeDiscoverable(members);
    const connecting = members.map(async ({ node }) => {
      await joinPeers(node);
      await node.call(keepConnected, {});
    });
    await Promise.all(connecting);
  }
}
