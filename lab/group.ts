/** The nodes of one cluster among several: they have their own cookie, relay and scratch databases, and can restart. */
import { randomBytes } from 'node:crypto';
import { rm } from 'node:fs/promises';
import type { DatabaseCopy } from './database/isolation';
import { DatabaseLinks } from './database/links';
import { scriptLabel } from './history/script';
import type { Version } from './history/versions';
import { diskError } from './nodes/explain';
import type { Fence } from './nodes/fence';
import { LabNode, type PreparedVm, prepareVm, setPeersRequest } from './nodes/node';
import type { Project } from './nodes/project';
import { Relay } from './nodes/relay';
import type { Run } from './nodes/run';
import type { WorkingCopy } from './nodes/working-copy';

/** One version of the application. */
export interface Release {
  readonly project: Project;
  readonly databases: DatabaseCopy;
}

export class NodeGroup {
  readonly relay = new Relay();
  readonly databaseLinks: DatabaseLinks;
  readonly #cookie = randomBytes(24).toString('hex');
  readonly #files = new Map<string, WorkingCopy>();
  readonly #boots: Promise<LabNode>[] = [];

  constructor(
    private readonly run: Run,
    private readonly releases: { readonly new: Release; readonly old?: Release },
    private readonly members: readonly string[],
    /** One working copy for each node that will boot. */
    private readonly copies: readonly WorkingCopy[],
    readonly fence: Fence,
  ) {
    this.databaseLinks = new DatabaseLinks(run);
  }

  get hasDatabase(): boolean {
    return this.releases.new.databases.routes.length > 0;
  }

  /**
   * Boots a VM without starting the application. With `isBare`, the application's code is not loaded either. A reused label keeps its
   * files.
   */
  async boot(label: string, name: string, isBare = false, version: Version = 'new'): Promise<LabNode> {
    const release = this.releases[version];
    if (!release) throw new Error('The group was opened without an old version.');
    const { project, databases } = release;
    try {
      const booting = this.#install(project, label, name).then((installation) =>
        LabNode.boot(this.run, project, label, name, isBare ? { ...installation, loadInto: async () => null } : installation, this.fence),
      );
      this.#boots.push(booting);
      const node = await booting;
      if (isBare) return node;
      await this.databaseLinks.attach(node, databases);
      await databases.guard(node.vm, 'node');
      return node;
    } catch (error) {
      throw diskError(error);
    }
  }

  async #install(project: Project, label: string, name: string): Promise<PreparedVm> {
    const copy = this.#files.get(label) ?? this.copies[this.#files.size];
    if (!copy) throw new Error(`The group was opened without files for node ${label}.`);
    this.#files.set(label, copy);
    await copy.switchTo(this.run, project);
    const { members } = this;
    // The VM that runs a drill's script is not a cluster member. Give it `NETSPLIT_NODE=a`, since the user's configuration may accept only
    // the labels of members.
    const configuredAs = label === scriptLabel ? 'a' : label;
    return prepareVm(this.run, project, configuredAs, [], { name, cookie: this.#cookie, members, clusterSize: members.length }, copy);
  }

  /** Discards what a node has written. Its VM must have exited. */
  async resetFiles(label: string): Promise<void> {
    const copy = this.#files.get(label);
    await copy?.reset(this.run).catch((error) => Promise.reject(diskError(error)));
  }

  /** Runs the new version's migrations while the nodes serve. Returns why they failed, if they did. */
  migrate(): Promise<string | undefined> {
    return this.releases.new.databases.migrate().catch((error) => Promise.reject(diskError(error)));
  }

  lockHolders(): Promise<readonly string[]> {
    return this.databaseLinks.lockHolders(this.releases.new.databases);
  }

  /** Lets `node` connect to the `reachable` labels through the relay. It learns the other `names` too, but cannot connect to them. */
  async introduce(node: LabNode, names: ReadonlyMap<string, string>, reachable: readonly string[]): Promise<void> {
    const ports = [...names].map(async ([label, name]) => {
      const isReachable = label !== node.label && reachable.includes(label);
      return [name, isReachable ? await this.relay.port(node.label, label) : null] as const;
    });
    await node.call(setPeersRequest, { ports: new Map(await Promise.all(ports)) });
  }

  /** Halts the nodes, and removes their files and databases. */
  async close(): Promise<void> {
    await Promise.allSettled(this.#boots.map(async (booting) => (await booting).stop()));
    this.relay.close();
    this.databaseLinks.close();
    // After an abort, the run's own cleanup removes the databases and files.
    if (this.run.signal.aborted) return;
    const drops = Object.values(this.releases).map(({ databases }) => databases.drop());
    await Promise.allSettled([...drops, ...this.copies.map(({ home }) => rm(home, { recursive: true, force: true }))]);
  }
}
