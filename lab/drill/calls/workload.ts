/**
 * Calls `write` repeatedly on every node that is up, with one periodic write in flight per node. Each write gets a unique counter value.
 */

import { type Label, noReplyAnswer } from '../../history/drill';
import { type WriteOutcome, write } from '../cluster/agent';
import type { Cluster } from '../cluster/cluster';
import type { Member } from '../cluster/member';

/** Longer than the 5 s default of a call, so that the application's own timeouts fire first. */
const writeTimeoutMs = 6000;
const replyTimeoutMs = 60_000;

export class Workload {
  /** When each node's last acknowledged write began. */
  readonly acknowledged = new Map<Label, number>();
  /** The result of the latest unacknowledged write. */
  lastAnswer: string | undefined;
  #isPaused = true;
  readonly #pending = new Map<Member, Promise<void>>();

  constructor(
    private readonly cluster: Cluster,
    private readonly nextValue: () => number,
    private readonly intervalMs: number,
  ) {}

  /** The write loop. Rejects when the cluster stops. */
  async run(): Promise<never> {
    for (;;) {
      for (const member of this.#isPaused ? [] : this.cluster.members) {
        if (member.state !== 'up' || this.#pending.has(member)) continue;
        this.#pending.set(
          member,
          this.#write(member).finally(() => this.#pending.delete(member)),
        );
      }
      await this.cluster.sleep(this.intervalMs);
    }
  }

  resume(): void {
    this.#isPaused = false;
  }

  /** Pauses the write loop, and waits for its writes in flight. */
  async pause(): Promise<void> {
    this.#isPaused = true;
    await this.answered();
  }

  /** Returns when the writes that are under way now have ended. */
  async answered(): Promise<void> {
    await this.cluster.race(Promise.all(this.#pending.values()));
  }

  /** Makes one extra write, outside the periodic loop. */
  writeOn(member: Member): Promise<void> {
    return this.cluster.race(this.#write(member));
  }

  async #write({ node }: Member): Promise<void> {
    const [since, value] = [this.cluster.now(), this.nextValue()];
    const { acknowledged, ...failure } = await node
      .call(write, { i: value, timeoutMs: writeTimeoutMs }, replyTimeoutMs)
      .catch((): WriteOutcome => ({ acknowledged: false, answer: noReplyAnswer }));
    if (acknowledged) this.acknowledged.set(node.label, since);
    else this.lastAnswer = failure.answer;
    const outcome = acknowledged ? 'acknowledged' : 'indeterminate';
    this.cluster.record({ type: 'write', since, node: node.label, value, outcome, ...failure });
  }
}
