/** The nodes of one cluster among several: they have their own cookie, relay and scratch databases, and can restart. */
import { randomBytes } from 'node:crypto';
import { rm } from 'node:fs/promises';
import type { Copy } from './database/isolation';
import { diskError } from './nodes/explain';
import { type Installation, introduce, LabNode, prepareVm } from './nodes/node';
import type { Project } from './nodes/project';
import { Relay } from './nodes/relay';
import type { Run } from './nodes/run';

export class NodeGroup {
  readonly relay = new Relay();
  readonly #cookie = randomBytes(24).toString('hex');
  readonly #installations = new Map<string, Installation>();
  readonly #boots: Promise<LabNode>[] = [];

  constructor(
    private readonly run: Run,
    private readonly project: Project,
    private readonly databases: Copy,
    private readonly members: readonly string[],
  ) {}

  /** Boots a VM without starting the application; if `isBare`, without its code. A label that was used before keeps its files. */
  async boot(label: string, name: string, isBare = false): Promise<LabNode> {
    try {
      const identity = { name, cookie: this.#cookie, members: this.members };
      const installation = this.#installations.get(label) ?? prepareVm(this.run, this.project, label, [], identity);
      this.#installations.set(label, installation);
      const booting = LabNode.boot(
        this.run,
        this.project,
        label,
        name,
        isBare ? { ...installation, loadInto: async () => null } : installation,
      );
      this.#boots.push(booting);
      const node = await booting;
      if (!isBare) await this.databases.guard(node.vm, 'node');
      return node;
    } catch (error) {
      throw diskError(error);
    }
  }

  /** Lets a node reach these labels through the relay. The other nodes in `names` are known to it, but out of reach. */
  async introduce(node: LabNode, names: ReadonlyMap<string, string>, reachable: readonly string[]): Promise<void> {
    const ports = [...names].map(async ([label, name]) => {
      const isReachable = label !== node.label && reachable.includes(label);
      return [name, isReachable ? await this.relay.port(node.label, label) : null] as const;
    });
    await node.call(introduce, { ports: new Map(await Promise.all(ports)) });
  }

  /** Halts the nodes, and removes their files and databases. */
  async close(): Promise<void> {
    await Promise.allSettled(this.#boots.map(async (booting) => (await booting).stop()));
    this.relay.close();
    // After an abort the run removes the rest.
    if (this.run.signal.aborted) return;
    await Promise.allSettled([
      this.databases.drop(),
      ...[...this.#installations.values()].map(({ home }) => rm(home, { recursive: true, force: true })),
    ]);
  }
}
