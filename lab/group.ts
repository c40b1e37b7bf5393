/** The nodes of one cluster among several: they have their own cookie, relay and scratch databases, and can restart. */
import { randomBytes } from 'node:crypto';
import { rm } from 'node:fs/promises';
import type { Copy } from './database/isolation';
import { diskError } from './nodes/explain';
import { type Installation, introduce, LabNode, prepareVm } from './nodes/node';
import type { Project } from './nodes/project';
import { Relay } from './nodes/relay';
import type { Run } from './nodes/run';
import type { WorkingCopy } from './nodes/working-copy';

export class NodeGroup {
  readonly relay = new Relay();
  readonly #cookie = randomBytes(24).toString('hex');
  readonly #installations = new Map<string, Promise<Installation>>();
  readonly #boots: Promise<LabNode>[] = [];

  constructor(
    private readonly run: Run,
    private readonly project: Project,
    private readonly databases: Copy,
    private readonly members: readonly string[],
    /** One for each label that will boot. */
    private readonly copies: readonly WorkingCopy[],
  ) {}

  /** Boots a VM without starting the application; if `isBare`, without its code. A label that was used before keeps its files. */
  async boot(label: string, name: string, isBare = false): Promise<LabNode> {
    try {
      const booting = this.#install(label, name).then((installation) =>
        LabNode.boot(this.run, this.project, label, name, isBare ? { ...installation, loadInto: async () => null } : installation),
      );
      this.#boots.push(booting);
      const node = await booting;
      if (!isBare) await this.databases.guard(node.vm, 'node');
      return node;
    } catch (error) {
      throw diskError(error);
    }
  }

  #install(label: string, name: string): Promise<Installation> {
    const known = this.#installations.get(label);
    if (known) return known;
    const copy = this.copies[this.#installations.size];
    if (!copy) throw new Error(`The group was opened without files for node ${label}.`);
    const installation = prepareVm(this.run, this.project, label, [], { name, cookie: this.#cookie, members: this.members }, copy);
    this.#installations.set(label, installation);
    return installation;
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
    await Promise.allSettled([this.databases.drop(), ...this.copies.map(({ home }) => rm(home, { recursive: true, force: true }))]);
  }
}
