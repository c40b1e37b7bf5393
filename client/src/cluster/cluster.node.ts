/** What the nodes of the local cluster report, and the extension's part in a cut: see `client/local-cluster/cut.exs`. */
import { EventEmitter, once } from 'node:events';
import type { Variables } from '../../../core/lab/variables';
import { joinWithAnd } from '../../../core/text/words';
import type { HealReport, Owner } from './owner.node';

/** The names in the comments of generated code, so that nodes which are started by hand have the same data. */
export const names = ['a', 'b', 'c'];
export const nodeOf = (name: string): string => `${name}@127.0.0.1`;

/** A node reports after it has suspended `:global`, set its cookies and changed its links, and then at the end. */
const waitsPerChange = 3;
const stepMs = 15_000;

interface RunningNode {
  readonly owner: Owner;
  /** Undefined until the application has booted. */
  pages?: readonly string[];
  /** The visible nodes that it is connected to. */
  peers: readonly string[];
  /** The reason of each application that has exited. */
  readonly exits: Map<string, string>;
}

export class Cluster extends EventEmitter<{ change: []; healed: [HealReport] }> {
  readonly nodes = new Map<string, RunningNode>();
  /** The name of the node that is cut off. A cut lasts while any node runs. */
  cutOff: string | undefined;
  /** The node that runs the asset watchers. */
  private builder: RunningNode | undefined;
  /** Starts, cuts and heals take turns. */
  private last: Promise<unknown> = Promise.resolve();

  /** Follows a node that is about to start. Returns its variables. */
  add(name: string, owner: Owner): Variables {
    const node: RunningNode = { owner, peers: [], exits: new Map() };
    const on = (word: string, change: (...words: string[]) => unknown) =>
      owner.reports.on(word, (...words) => {
        change(...words);
        this.chooseBuilder();
        this.emit('change');
      });
    on('pages', (...pages) => (node.pages = pages));
    on('exited', (application, ...reason) => node.exits.set(application, reason.join(' ')));
    on('started', (application) => node.exits.delete(application));
    on('peers', (...peers) => this.nodes.set(name, Object.assign(node, { peers })));
    on('gone', () => {
      if (this.nodes.get(name) === node) this.nodes.delete(name);
      if (this.nodes.size === 0) this.cutOff = undefined;
    });
    owner.messages.on('healed', (report) => this.emit('healed', report));
    return { NETSPLIT_OWNER: owner.address, ...(this.cutOff && { NETSPLIT_CUT_OFF: nodeOf(this.cutOff) }) };
  }

  /** The watchers stay on their node until they have ended with it, or with its endpoints. */
  private chooseBuilder(): void {
    const able = [...this.nodes.values()].filter(({ pages, exits }) => pages && (pages.length > 0 || exits.size === 0));
    if (this.builder && able.includes(this.builder)) return;
    this.builder?.owner.send('watchers off');
    [this.builder] = able;
    this.builder?.owner.send('watchers on');
  }

  get down(): readonly string[] {
    return names.filter((name) => !this.nodes.has(name));
  }

  /** Whether each running node is connected to all the others that run. */
  get isConnected(): boolean {
    const running = [...this.nodes.keys()];
    return [...this.nodes].every(([name, { peers }]) => running.every((other) => other === name || peers.includes(nodeOf(other))));
  }

  /** A handshake that is under way would get past the cookies, so a cut needs all links up. */
  get canCut(): boolean {
    return !this.cutOff && this.down.length === 0 && this.isConnected;
  }

  inTurn(work: () => Promise<void>): Promise<void> {
    const done = this.last.then(work);
    this.last = done.catch(() => undefined);
    return done;
  }

  cut(name: string): Promise<void> {
    return this.inTurn(async () => {
      if (!this.canCut) throw new Error('Nothing was cut, because the three nodes are not connected.');
      // A further node's `:global` is not suspended, and would disconnect the majority's nodes from each other.
      const peers = new Set([...this.nodes.values()].flatMap((node) => node.peers));
      const others = [...peers].filter((peer) => !names.map(nodeOf).includes(peer));
      if (others.length > 0)
        throw new Error(
          `Nothing was cut: with ${joinWithAnd(others)} connected, a cut would also part the majority. Stop such a node, or attach it hidden: iex --hidden --name ${others[0]} --remsh ${nodeOf(name)}`,
        );
      await this.change(name, `cut ${nodeOf(name)}`);
    });
  }

  heal(): Promise<void> {
    return this.inTurn(() => this.change(undefined, ['heal', ...[...this.nodes.keys()].map(nodeOf)].join(' ')));
  }

  /** The others go on without a node that does not reply, so that their `:global` resumes. That node takes its steps later. */
  private async change(cutOff: string | undefined, command: string): Promise<void> {
    this.cutOff = cutOff;
    const silent = new Set<string>();
    const nodes = [...this.nodes];
    for (const line of [command, ...Array<string>(waitsPerChange).fill('next')])
      await Promise.all(
        nodes.map(async ([name, { owner }]) => {
          owner.send(line);
          if (this.nodes.has(name) && !silent.has(name) && !(await hasReplied(owner))) silent.add(name);
        }),
      );
    this.emit('change');
    if (silent.size > 0)
      throw new Error(`No reply from ${joinWithAnd([...silent].map(nodeOf))}. If a terminal shows the BREAK menu, enter “c” there.`);
  }
}

/** A node that exits has nothing left to do. */
async function hasReplied({ reports }: Owner): Promise<boolean> {
  const ended = new AbortController();
  const timer = setTimeout(() => ended.abort(), stepMs);
  const replies = ['done', 'gone'].map((word) => once(reports, word, { signal: ended.signal }).then(() => true));
  const result = await Promise.race(replies).catch(() => false);
  clearTimeout(timer);
  ended.abort();
  return result;
}
