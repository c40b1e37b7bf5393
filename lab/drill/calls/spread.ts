/** Compares the results of a drill's reads across nodes: whether they agree, and to which nodes a change propagates. */
import type { Label } from '../../history/drill';
import type { Cluster } from '../cluster/cluster';
import type { Member } from '../cluster/member';
import type { DrillCaller } from './caller';

/** For each read, a digest of what each node answers. */
type ReadDigests = ReadonlyMap<number, ReadonlyMap<Label, string>>;

/** The pauses between the reads that wait for a change to reach every node. */
const pollDelaysMs = [20, 80, 300, 600];

export class PropagationProbe {
  /**
   * Change/read pairs for which a node of the same version did not see the change. They are assumed to be node-local, and not awaited
   * again.
   */
  readonly #local = new Set<string>();

  constructor(
    private readonly cluster: Cluster,
    private readonly caller: DrillCaller,
  ) {}

  async compare(keys: readonly number[]): Promise<void> {
    const [first, second] = [await this.#answers(keys), await this.#answers(keys)];
    for (const [call, answers] of second) {
      const isSteady = [...answers].every(([label, answer]) => first.get(call)?.get(label) === answer);
      if (isSteady && new Set(answers.values()).size > 1) this.cluster.record({ type: 'disagreement', call });
    }
  }

  /** Makes each change on `member`, then reads on all nodes and records where the change became visible. */
  async follow(member: Member, key: number, i: number): Promise<void> {
    const from = member.node.label;
    let now = await this.#answers([key]);
    for (const change of this.caller.withRole('change')) {
      if ((await this.caller.make(member, [{ call: change, key }], i)).length === 0) continue;
      const before = now;
      const shown = () =>
        [...now].flatMap(([call, answers]) => {
          const seen = [...answers.keys()].filter((label) => answers.get(label) !== before.get(call)?.get(label));
          const unseen = [...answers.keys()].filter((label) => !seen.includes(label));
          return seen.includes(from) && !this.#local.has(`${change} ${call}`) ? [{ change, call, from, seen, unseen }] : [];
        });
      for (const pause of pollDelaysMs) {
        await this.cluster.sleep(pause);
        now = await this.#answers([key]);
        if (shown().every(({ unseen }) => unseen.length === 0)) break;
      }
      for (const spread of shown()) {
        this.cluster.record({ type: 'spread', ...spread });
        if (spread.unseen.some((label) => this.cluster.member(label).version === member.version))
          this.#local.add(`${change} ${spread.call}`);
      }
      // Repeat a node-local change, such as a cache write, on every node: a later removal is observable only on nodes that have the entry.
      if (![...now.keys()].some((call) => this.#local.has(`${change} ${call}`))) continue;
      for (const other of this.cluster.members) if (other !== member) await this.caller.make(other, [{ call: change, key }], i);
      now = await this.#answers([key]);
    }
  }

  async #answers(keys: readonly number[]): Promise<ReadDigests> {
    const reads = this.caller.forKeys(this.caller.withRole('read'), keys);
    const answers = new Map<number, Map<Label, string>>();
    for (const member of this.cluster.members) {
      const { label } = member.node;
      for (const { call, answer } of await this.caller.make(member, reads, 1)) {
        const byNode = answers.get(call) ?? new Map<Label, string>();
        answers.set(call, byNode.set(label, `${byNode.get(label) ?? ''} ${answer}`));
      }
    }
    return answers;
  }
}
